package io.quorate.sql.optimize.physical;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.cost.CostModel;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.physical.operator.PhysicalOperator;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.physical.operator.PlanOutput;
import io.quorate.sql.optimize.physical.operator.Requirement;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.optimize.rel.SortSpec;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.jspecify.annotations.Nullable;

/// Sorts both inputs by the join's keys and merges them. It is considered only in place of a disabled
/// hash join, which would cost less.
///
/// @param join the same join by hashing, for its keys
/// @param inputs its sides under their sorts, which an index may spare
record SortMergeJoin(HashJoin join, List<RelNode> inputs) implements PhysicalOperator {
    static SortMergeJoin of(HashJoin join) {
        JoinSides sides = join.sides();
        List<Expr> outerKeys = join.keys().stream().map(HashJoin.Key::outer).toList();
        List<Expr> innerKeys =
                join.keys().stream()
                        .map(key -> Exprs.shift(key.inner(), -sides.outerWidth()))
                        .toList();
        return new SortMergeJoin(
                join, List.of(sorted(sides.outer(), outerKeys), sorted(sides.inner(), innerKeys)));
    }

    /// A sort takes only columns, so other keys are added to the rows below it, and removed above it.
    private static RelNode sorted(RelNode input, List<Expr> keys) {
        List<Expr> columns = Nodes.columns(input, 0);
        List<SortKey> order = new ArrayList<>();
        for (Expr key : keys) {
            if (key instanceof Expr.ColumnRef column) {
                order.add(ascending(column.slot(), key.type()));
            } else {
                order.add(ascending(columns.size(), key.type()));
                columns.add(key);
            }
        }
        SortSpec spec = new SortSpec(order, null, null);
        return columns.size() == Nodes.width(input)
                ? Nodes.sort(input, spec)
                : Nodes.project(
                        Nodes.sort(Nodes.project(input, columns), spec), Nodes.columns(input, 0));
    }

    private static SortKey ascending(int slot, SqlType type) {
        return new SortKey(slot, type, false, false);
    }

    @Override
    public @Nullable List<Requirement> requirements(Requirement required) {
        return required.isOrdered() ? null : List.of(Requirement.NONE, Requirement.NONE);
    }

    @Override
    public Cost cost(Requirement required) {
        return CostModel.mergeJoin(
                join.sides().outerRows(required), Metadata.rows(join.sides().inner()));
    }

    @Override
    public PlanOutput build(Requirement required, List<PlanOutput> inputs, PlanBuilder builder) {
        List<SortKey> order = new ArrayList<>();
        join.keys().forEach(key -> order.add(ascending(order.size(), key.type())));
        return MergeJoin.merged(join.build(required, inputs, builder), order);
    }
}
