package io.quorate.sql.optimize.physical;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.cost.CostModel;
import io.quorate.sql.optimize.distribute.Distribution;
import io.quorate.sql.optimize.metadata.Equality;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.physical.operator.PhysicalOperator;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.physical.operator.PlanOutput;
import io.quorate.sql.optimize.physical.operator.Requirement;
import io.quorate.sql.optimize.range.Slots;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.calcite.rel.RelNode;
import org.jspecify.annotations.Nullable;

/// Builds a hash table of the inner side and probes it with the outer one. Without equalities to hash by it is
/// a nested loop. Neither keeps the order of its input, because both may spill.
///
/// @param keys equalities whose first operand reads the outer side and whose second reads the inner one
/// @param isDisabled whether it is only for want of another method
record HashJoin(JoinSides sides, List<Key> keys, List<Expr> residual, boolean isDisabled)
        implements PhysicalOperator {
    /// Of two plans that cost the same, the one in the query's order wins.
    private static final double SWAP_PENALTY = 1.001;

    /// The operands of an equality, [widened][WidenedKeys#widened] to the type.
    record Key(Expr outer, Expr inner, SqlType type) {}

    /// @param hashes false for a nested loop in any case
    static HashJoin of(JoinSides sides, boolean hashes) {
        List<Key> keys = new ArrayList<>();
        List<Expr> residual = new ArrayList<>();
        for (Expr conjunct : sides.conjuncts()) {
            Key key = hashes ? key(conjunct, sides.outerWidth()) : null;
            if (key == null) {
                residual.add(conjunct);
            } else {
                keys.add(key);
            }
        }
        return new HashJoin(sides, keys, residual, false);
    }

    HashJoin disabledIf(boolean disabled) {
        return new HashJoin(sides, keys, residual, disabled);
    }

    /// Null unless the conjunct is an equality between the sides.
    static @Nullable Key key(Expr conjunct, int outerWidth) {
        if (!(conjunct instanceof Expr.Call call) || Exprs.isVolatile(call)) {
            return null;
        }
        SqlType type = Equality.hashType(call);
        if (type == null) {
            return null;
        }
        int outer = Slots.isOn(call.children().getFirst(), 0, outerWidth) ? 0 : 1;
        Key key =
                new Key(
                        WidenedKeys.widened(call.children().get(outer), type),
                        WidenedKeys.widened(call.children().get(1 - outer), type),
                        type);
        return Slots.isOn(key.outer(), 0, outerWidth)
                        && Slots.isOn(key.inner(), outerWidth, Integer.MAX_VALUE)
                ? key
                : null;
    }

    @Override
    public List<RelNode> inputs() {
        return List.of(sides.outer(), sides.inner());
    }

    @Override
    public @Nullable List<Requirement> requirements(Requirement required) {
        Requirement outer = sides.ofOuter(required);
        return outer == null || outer.isOrdered() ? null : List.of(outer, Requirement.NONE);
    }

    @Override
    public Cost cost(Requirement required) {
        double outerRows = sides.outerRows(required);
        double innerRows = Metadata.rows(sides.inner());
        Cost cost =
                keys.isEmpty()
                        ? CostModel.nestedLoop(outerRows, innerRows)
                        : CostModel.hashJoin(outerRows, innerRows);
        return (sides.isSwapped() ? cost.multiplyBy(SWAP_PENALTY) : cost).disabledIf(isDisabled);
    }

    @Override
    public @Nullable Cost stagedCost() {
        boolean broadcasts = sides.kind() != JoinKind.RIGHT && sides.kind() != JoinKind.FULL;
        return !keys.isEmpty()
                        && keys.stream()
                                .flatMap(key -> Stream.of(key.outer(), key.inner()))
                                .allMatch(Distribution::isPortable)
                        && sides.conjuncts().stream().allMatch(Distribution::isPortable)
                ? CostModel.stagedJoin(
                        cost(Requirement.NONE),
                        Metadata.rows(sides.outer()),
                        Metadata.rows(sides.inner()),
                        broadcasts)
                : null;
    }

    @Override
    public PlanOutput build(Requirement required, List<PlanOutput> inputs, PlanBuilder builder) {
        PlanOutput outer = inputs.get(0);
        PlanOutput inner = inputs.get(1);
        int outerWidth = sides.outerWidth();
        int innerWidth = Nodes.width(sides.inner());
        List<Expr> outerColumns = outer.columns(sides.outer(), 0);
        List<Expr> innerColumns = inner.columns(sides.inner(), outerWidth);
        List<Expr> both = Stream.concat(outerColumns.stream(), innerColumns.stream()).toList();
        Scalar condition =
                builder.condition(
                        residual.stream().map(each -> Exprs.replaceColumns(each, both)).toList());
        double rows = Metadata.rows(sides.node());
        PlanNode left = builder.asIs(outer);
        PlanNode right = builder.asIs(inner);
        List<Scalar> outerKeys = new ArrayList<>();
        List<Scalar> innerKeys = new ArrayList<>();
        for (Key key : keys) {
            outerKeys.add(builder.compile(outer.map(key.outer())));
            innerKeys.add(builder.compile(inner.map(Exprs.shift(key.inner(), -outerWidth))));
        }
        PlanNode plan =
                keys.isEmpty()
                        ? new PlanNode.NestedLoop(
                                sides.kind(), left, right, condition, outerWidth, innerWidth, rows)
                        : new PlanNode.HashJoin(
                                sides.kind(),
                                left,
                                right,
                                outerKeys,
                                innerKeys,
                                keys.stream().map(Key::type).toList(),
                                condition,
                                outerWidth,
                                innerWidth,
                                rows);
        return sides.output(plan, outerColumns, innerColumns);
    }
}
