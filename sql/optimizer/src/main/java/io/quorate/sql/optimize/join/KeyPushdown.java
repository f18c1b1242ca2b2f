package io.quorate.sql.optimize.join;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.optimize.metadata.Column;
import io.quorate.sql.optimize.metadata.Equality;
import io.quorate.sql.optimize.option.PlannerRule;
import io.quorate.sql.optimize.rel.JoinBlock;
import io.quorate.sql.optimize.rel.LogicalKeys;
import io.quorate.sql.optimize.rel.LogicalScan;
import io.quorate.sql.optimize.rel.MultiJoin;
import io.quorate.sql.optimize.rel.Nodes;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Sort;
import org.apache.calcite.rel.logical.LogicalJoin;
import org.jspecify.annotations.Nullable;

/// Restricts a subtree to the rows that match some join keys, by joining the keys to its tables.
///
/// Every conjunct equates one column of the keys with an expression over the subtree, and reads the keys' row followed
/// by the subtree's. The keys are distinct, so a row matches at most one and the join adds no rows. The restricted
/// subtree returns exactly the rows that match a key.
public final class KeyPushdown {
    /// A table that keys reach.
    ///
    /// @param conjuncts over the keys' row followed by the table's
    public record Target(LogicalScan scan, List<Expr> conjuncts) {}

    private final int keyWidth;
    private final boolean movesOuterJoins;

    public KeyPushdown(int keyWidth, Set<PlannerRule> rules) {
        this.keyWidth = keyWidth;
        this.movesOuterJoins = rules.contains(PlannerRule.MOVE_OUTER_JOINS);
    }

    /// The tables that some of the conjuncts reach.
    public List<Target> targets(RelNode node, List<Expr> conjuncts) {
        RelNode logical = Nodes.logical(node);
        if (logical instanceof LogicalScan scan) {
            return conjuncts.stream().allMatch(each -> isFixed(scan, each))
                    ? List.of()
                    : List.of(new Target(scan, conjuncts));
        }
        List<Target> targets = new ArrayList<>();
        for (int input = 0; input < logical.getInputs().size(); input++) {
            List<Expr> passed = passed(logical, input, conjuncts);
            if (!passed.isEmpty()) {
                targets.addAll(targets(logical.getInput(input), passed));
            }
        }
        return targets;
    }

    /// Whether the scan already reads only one value of the compared column.
    private boolean isFixed(LogicalScan scan, Expr conjunct) {
        int column = comparedColumn(conjunct);
        return column >= 0 && new Column(scan, column).constant() != null;
    }

    /// The subtree with the keys joined as far down as all conjuncts pass. Join ordering takes them further, into a
    /// join's inputs.
    public RelNode restrict(RelNode node, LogicalKeys keys, List<Expr> conjuncts) {
        RelNode logical = Nodes.logical(node);
        if (isJoin(logical)
                || logical.getInputs().isEmpty()
                || passed(logical, 0, conjuncts).size() < conjuncts.size()) {
            RelNode joined = new JoinBlock(MultiJoin.of(List.of(keys, node), conjuncts), -1);
            return Nodes.project(joined, Nodes.columns(node, keyWidth));
        }
        List<RelNode> inputs = new ArrayList<>();
        for (RelNode input : logical.getInputs()) {
            inputs.add(restrict(input, keys, passed(logical, inputs.size(), conjuncts)));
        }
        return logical.copy(logical.getTraitSet(), inputs);
    }

    private static boolean isJoin(RelNode logical) {
        return logical instanceof MultiJoin || logical instanceof LogicalJoin;
    }

    /// The conjuncts that can be evaluated on one input instead, over that input's row.
    private List<Expr> passed(RelNode logical, int input, List<Expr> conjuncts) {
        return conjuncts.stream()
                .map(conjunct -> below(logical, input, conjunct))
                .filter(Objects::nonNull)
                .toList();
    }

    private @Nullable Expr below(RelNode logical, int input, Expr conjunct) {
        if (isJoin(logical)) {
            return belowJoin(logical, input, conjunct);
        }
        if (logical instanceof Sort sort) {
            return Nodes.spec(sort).isLimited() ? null : conjunct;
        }
        int column = comparedColumn(conjunct);
        boolean passes;
        switch (Nodes.requireOperator(logical)) {
            case Rel.Project project -> {
                return substituted(conjunct, project.expressions());
            }
            case Rel.ProjectSet project -> {
                return column >= 0 && project.expressions().get(column) instanceof Expr.ColumnRef
                        ? substituted(conjunct, project.expressions())
                        : null;
            }
            case Rel.Aggregate aggregate -> {
                return aggregate.sets().isPlain()
                                && column >= 0
                                && column < aggregate.groups().size()
                        ? substituted(conjunct, aggregate.groups())
                        : null;
            }
            // The filter may guard an expression that can fail.
            case Rel.Filter _ -> passes = column >= 0;
            case Rel.SetOperation operation ->
                    passes =
                            column >= 0
                                    || (operation.kind() == Rel.SetKind.UNION && operation.all());
            case Rel.Distinct distinct -> passes = distinct.slots().contains(column);
            case Rel.Window window ->
                    passes =
                            window.partition().stream()
                                    .anyMatch(key ->
                                            key instanceof Expr.ColumnRef each
                                                    && each.slot() == column);
            case Rel.Lateral lateral ->
                    passes =
                            (lateral.kind() == JoinKind.INNER || lateral.kind() == JoinKind.LEFT)
                                    && Exprs.slots(conjunct).length()
                                            <= keyWidth + Nodes.width(logical.getInput(0));
            default -> passes = false;
        }
        return passes ? conjunct : null;
    }

    private @Nullable Expr belowJoin(RelNode logical, int input, Expr conjunct) {
        if (logical instanceof MultiJoin join && join.isClosed()) {
            return null;
        }
        int first =
                logical instanceof MultiJoin join
                        ? join.firstSlot(input)
                        : input == 0 ? 0 : Nodes.width(logical.getInput(0));
        if (logical instanceof LogicalJoin join) {
            boolean padded =
                    input == 0
                            ? join.getJoinType().generatesNullsOnLeft()
                            : join.getJoinType().generatesNullsOnRight();
            // The equality of a column rejects the padded rows.
            if (!movesOuterJoins || (padded && comparedColumn(conjunct) < 0)) {
                return null;
            }
        }
        BitSet slots = Exprs.slots(conjunct);
        slots.clear(0, keyWidth);
        return slots.nextSetBit(0) >= keyWidth + first
                        && slots.length() <= keyWidth + first + Nodes.width(logical.getInput(input))
                ? Exprs.mapSlots(conjunct, slot -> slot < keyWidth ? slot : slot - first)
                : null;
    }

    /// The subtree's column that the conjunct compares as it is, so that it holds for all or none of the values that a
    /// grouping takes as equal; -1 if it compares another expression.
    private int comparedColumn(Expr conjunct) {
        Equality equality = Equality.of(conjunct);
        if (equality != null && equality.slot() < keyWidth) {
            equality = equality.mirrored();
        }
        return equality == null ? -1 : equality.slot() - keyWidth;
    }

    /// Returns a conjunct over the keys and a projection as one over the keys and the projection's input.
    public static Expr substituted(Expr conjunct, int keyWidth, List<Expr> columns) {
        return Exprs.rewrite(
                conjunct,
                each ->
                        each instanceof Expr.ColumnRef column && column.slot() >= keyWidth
                                ? Exprs.shift(columns.get(column.slot() - keyWidth), keyWidth)
                                : each);
    }

    private @Nullable Expr substituted(Expr conjunct, List<Expr> columns) {
        Expr below = substituted(conjunct, keyWidth, columns);
        return Exprs.containsSubquery(below) ? null : below;
    }
}
