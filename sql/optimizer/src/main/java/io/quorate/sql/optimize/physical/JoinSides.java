package io.quorate.sql.optimize.physical;

import io.quorate.sql.algebra.AggregateCall.Order;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.optimize.metadata.Dependencies;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.physical.operator.PlanOutput;
import io.quorate.sql.optimize.physical.operator.Requirement;
import io.quorate.sql.optimize.range.Slots;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.plan.PlanNode;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.jspecify.annotations.Nullable;

/// A logical join in one orientation. The outer side is read row by row; the inner one is held in memory or
/// looked up.
///
/// @param kind with the outer side as the left one
/// @param conjuncts over the outer row followed by the inner one
record JoinSides(
        RelNode node,
        JoinKind kind,
        RelNode outer,
        RelNode inner,
        List<Expr> conjuncts,
        boolean isSwapped) {
    static JoinSides of(RelNode node, Rel.Join join) {
        return new JoinSides(
                node,
                join.kind(),
                node.getInput(0),
                node.getInput(1),
                Exprs.conjuncts(join.condition()),
                false);
    }

    boolean canSwap() {
        return kind != JoinKind.SEMI && kind != JoinKind.ANTI;
    }

    JoinSides swapped() {
        JoinKind mirrored =
                kind == JoinKind.LEFT
                        ? JoinKind.RIGHT
                        : kind == JoinKind.RIGHT ? JoinKind.LEFT : kind;
        int outerWidth = outerWidth();
        int innerWidth = Nodes.width(inner);
        List<Expr> moved = new ArrayList<>();
        for (Expr conjunct : conjuncts) {
            moved.add(
                    Exprs.mapSlots(
                            conjunct,
                            slot -> slot < outerWidth ? slot + innerWidth : slot - outerWidth));
        }
        return new JoinSides(node, mirrored, /* outer= */ inner, /* inner= */ outer, moved, true);
    }

    int outerWidth() {
        return Nodes.width(outer);
    }

    /// The requirement on the outer side that gives the join's rows an order; null if the order reads the
    /// inner side, except for columns that its earlier keys determine.
    @Nullable Requirement ofOuter(Requirement required) {
        int first = isSwapped ? Nodes.width(inner) : 0;
        List<Order> order = new ArrayList<>();
        BitSet sorted = new BitSet();
        for (Order key : required.order()) {
            BitSet slots = Exprs.slots(key.key());
            if (slots.isEmpty() || Slots.isOn(key.key(), first, first + outerWidth())) {
                order.add(key);
                if (key.key() instanceof Expr.ColumnRef) {
                    sorted.or(slots);
                }
            } else {
                slots.andNot(Dependencies.determinedBy(node, sorted));
                if (!slots.isEmpty() || Exprs.isVolatile(key.key())) {
                    return null;
                }
            }
        }
        return new Requirement(order, outerFraction(required), required.accuracy().withoutPage())
                .mapKeys(key -> Exprs.shift(key, -first));
    }

    /// How many outer rows are read before the requirement is met.
    double outerRows(Requirement required) {
        return Metadata.rows(outer) * outerFraction(required);
    }

    /// Later joins may multiply the rows, so that a LIMIT needs less than one. The first of n still lies 1/(n + 1) into the input.
    private double outerFraction(Requirement required) {
        return required.fraction() == 1
                ? 1
                : Math.max(required.fraction(), 1 / (Metadata.rows(node) + 1));
    }

    /// @param outerColumns where the outer side's columns are in the plan's rows, and likewise the inner side's
    PlanOutput output(PlanNode plan, List<Expr> outerColumns, List<Expr> innerColumns) {
        List<Expr> columns = new ArrayList<>(isSwapped ? innerColumns : outerColumns);
        if (canSwap()) {
            columns.addAll(isSwapped ? outerColumns : innerColumns);
        }
        return new PlanOutput(plan, columns);
    }
}
