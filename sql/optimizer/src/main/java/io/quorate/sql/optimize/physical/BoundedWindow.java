package io.quorate.sql.optimize.physical;

import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.WindowCall;
import io.quorate.sql.function.WindowFunction;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.metadata.RankBound;
import io.quorate.sql.optimize.physical.operator.Accuracy;
import io.quorate.sql.optimize.physical.operator.PhysicalOperator;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.physical.operator.PlanOutput;
import io.quorate.sql.optimize.physical.operator.Requirement;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.plan.PlanNode;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.jspecify.annotations.Nullable;

/// A filter with an upper bound on the row number or rank of the window below it. Without partitions, the window stops at
/// the first row beyond the bound.
record BoundedWindow(FilterRows filter, WindowRows rows, RankBound rank)
        implements PhysicalOperator {
    /// Null for any other filter.
    static @Nullable BoundedWindow of(FilterRows filter) {
        RankBound rank = RankBound.of(filter.node(), filter.condition());
        if (rank == null
                || !WindowRows.hasPlainKeys(rank.window())
                || !rank.window().calls().stream().allMatch(WindowCall::looksNearby)
                || Exprs.hasSideEffects(filter.condition())) {
            return null;
        }
        RelNode window = Nodes.logical(filter.node().getInput(0));
        return new BoundedWindow(
                filter, new WindowRows(window, rank.window(), WindowRows.Mode.PRESORTED), rank);
    }

    @Override
    public List<RelNode> inputs() {
        return rows.inputs();
    }

    @Override
    public @Nullable List<Requirement> requirements(Requirement required) {
        return rows.requirements(bounded(required));
    }

    @Override
    public Cost cost(Requirement required) {
        return rows.cost(bounded(required)).plus(filter.cost(bounded(required)));
    }

    /// A bound on a dense rank does not tell how many rows pass, so it has no page.
    private Requirement bounded(Requirement required) {
        boolean isDense =
                rank.window().calls().get(rank.call()).kind() == WindowFunction.Kind.DENSE_RANK;
        return new Requirement(
                required.order(),
                rank.fraction(Metadata.rows(rows.node())),
                isDense ? Accuracy.EXACT : Accuracy.ofLimit(rank.bound(), null));
    }

    @Override
    public PlanOutput build(Requirement required, List<PlanOutput> inputs, PlanBuilder builder) {
        PlanNode.RunCondition condition =
                new PlanNode.RunCondition(rank.call(), builder.compile(rank.bound()));
        PlanOutput ranked = rows.build(bounded(required), inputs.getFirst(), condition, builder);
        return filter.build(required, List.of(ranked), builder);
    }
}
