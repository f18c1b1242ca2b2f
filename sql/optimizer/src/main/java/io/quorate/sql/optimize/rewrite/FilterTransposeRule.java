package io.quorate.sql.optimize.rewrite;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.GuardedConditions;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.optimize.normalize.ConditionOrder;
import io.quorate.sql.optimize.rel.AlgebraRel;
import io.quorate.sql.optimize.rel.LogicalScan;
import io.quorate.sql.optimize.rel.NodeRule;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.optimize.rel.SideEffects;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Sort;
import org.apache.calcite.rel.logical.LogicalFilter;

/// Pushes conjuncts below lateral joins, sorts and row locks, and below groupings, windows and DISTINCT where
/// they keep or remove whole groups. They also go below a volatile filter that calls a more costly routine.
final class FilterTransposeRule extends NodeRule<LogicalFilter> {
    FilterTransposeRule() {
        super(LogicalFilter.class);
    }

    @Override
    protected List<RelNode> apply(LogicalFilter filter) {
        RelNode node = Nodes.logical(filter.getInput());
        Map<Integer, Expr> pushable = pushableColumns(node);
        if (pushable.isEmpty()) {
            return List.of();
        }
        List<Expr> below = new ArrayList<>();
        List<Expr> above = new ArrayList<>();
        for (Expr conjunct : Nodes.conjuncts(filter)) {
            BitSet slots = Exprs.slots(conjunct);
            if (!slots.isEmpty()
                    && slots.stream().allMatch(pushable::containsKey)
                    && mayPrecede(conjunct, node)) {
                below.add(
                        Exprs.rewrite(
                                conjunct,
                                each ->
                                        each instanceof Expr.ColumnRef column
                                                ? pushable.getOrDefault(column.slot(), each)
                                                : each));
            } else {
                above.add(conjunct);
            }
        }
        if (below.isEmpty()) {
            return List.of();
        }
        RelNode input = Nodes.filter(node.getInput(0), below);
        return List.of(Nodes.filter(over(input, node, below), above));
    }

    /// Puts a node on its filtered input. A row that a lock rechecks must pass the filter again.
    private static RelNode over(RelNode input, RelNode node, List<Expr> conjuncts) {
        if (node instanceof AlgebraRel algebra
                && algebra.operator() instanceof Rel.LockRows lock
                && lock.recheck() != null) {
            return Nodes.algebra(
                    new Rel.LockRows(lock.input(), lock.targets(), lock.recheck().and(conjuncts)),
                    List.of(input));
        }
        return node.copy(node.getTraitSet(), List.of(input));
    }

    private static boolean mayPrecede(Expr conjunct, RelNode node) {
        if (!(node instanceof AlgebraRel algebra
                && algebra.operator() instanceof Rel.Filter filter)) {
            return true;
        }
        return ConditionOrder.cost(conjunct)
                        < ConditionOrder.cost(Exprs.conjuncts(filter.condition()).getFirst())
                && (!GuardedConditions.mayFail(conjunct) || filtersScan(node));
    }

    /// The filters above a scan become one, in which a routine still [guards][GuardedConditions] the other conjuncts.
    private static boolean filtersScan(RelNode filter) {
        RelNode input = Nodes.logical(filter.getInput(0));
        return input instanceof LogicalScan
                || (input instanceof LogicalFilter && filtersScan(input));
    }

    /// The output columns that a pushed conjunct may read, each as an expression over the input.
    private static Map<Integer, Expr> pushableColumns(RelNode node) {
        if (node instanceof Sort sort) {
            return Nodes.spec(sort).isLimited() || SideEffects.in(sort)
                    ? Map.of()
                    : byPosition(Nodes.columns(sort, 0));
        }
        if (!(node instanceof AlgebraRel algebra)) {
            return Map.of();
        }
        return switch (algebra.operator()) {
            case Rel.Lateral lateral
                    when lateral.kind() == JoinKind.INNER || lateral.kind() == JoinKind.LEFT ->
                    byPosition(Nodes.columns(node.getInput(0), 0));
            case Rel.Filter filter when Exprs.callsRoutine(filter.condition()) ->
                    byPosition(Nodes.columns(node, 0));
            case Rel.LockRows _ -> byPosition(Nodes.columns(node, 0));
            case Rel.Aggregate aggregate
                    when aggregate.sets().isPlain()
                            && aggregate.groups().stream().noneMatch(Exprs::isVolatile) ->
                    byPosition(aggregate.groups());
            case Rel.Distinct distinct when !SideEffects.in(node) ->
                    partitionColumns(
                            distinct.slots().stream().map(Nodes.columns(node, 0)::get).toList());
            case Rel.Window window when !SideEffects.in(node) ->
                    partitionColumns(window.partition());
            default -> Map.of();
        };
    }

    private static Map<Integer, Expr> byPosition(List<Expr> columns) {
        Map<Integer, Expr> positions = new HashMap<>();
        columns.forEach(column -> positions.put(positions.size(), column));
        return positions;
    }

    private static Map<Integer, Expr> partitionColumns(List<Expr> keys) {
        Map<Integer, Expr> columns = new HashMap<>();
        for (Expr key : keys) {
            if (key instanceof Expr.ColumnRef column && equalMeansIdentical(column.type())) {
                columns.put(column.slot(), column);
            }
        }
        return columns;
    }

    /// A predicate can tell 1.0 from 1.00, and would split their partition.
    private static boolean equalMeansIdentical(SqlType type) {
        return switch (type.kind()) {
            case BOOL,
                    INT2,
                    INT4,
                    INT8,
                    OID,
                    TEXT,
                    VARCHAR,
                    BYTEA,
                    UUID,
                    ENUM,
                    DATE,
                    TIME,
                    TIMESTAMP,
                    TIMESTAMPTZ ->
                    true;
            default -> false;
        };
    }
}
