package io.quorate.sql.optimize.physical;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.cost.CostModel;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.rel.SortSpec;
import io.quorate.sql.plan.PlanNode;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Sort;
import org.jspecify.annotations.Nullable;

/// Sorts at the gateway.
///
/// @param topN whether it keeps only the rows that the LIMIT can return
record SortRows(Sort node, SortSpec spec, boolean topN) implements PhysicalOperator {
    @Override
    public List<RelNode> inputs() {
        return node.getInputs();
    }

    @Override
    public @Nullable List<Requirement> requirements(Requirement required) {
        return spec.delivers(required.order()) ? List.of(Requirement.NONE) : null;
    }

    @Override
    public Cost cost(Requirement required) {
        double rows = Metadata.rows(node.getInput());
        return topN ? CostModel.topN(rows, rows * spec.fractionRead(rows)) : CostModel.sort(rows);
    }

    @Override
    public PlanOutput build(Requirement required, List<PlanOutput> inputs, PlanBuilder builder) {
        PlanOutput input = inputs.getFirst();
        List<SortKey> keys = input.mapKeys(spec.keys());
        PlanNode below = builder.asIs(input);
        double rows = Metadata.rows(node);
        Expr limit = spec.limit();
        return new PlanOutput(
                topN && limit != null
                        ? new PlanNode.TopRows(
                                below,
                                keys,
                                builder.compile(limit),
                                builder.compileOptional(spec.offset()),
                                rows)
                        : PresortedLimit.limited(
                                new PlanNode.Sort(below, keys, below.rows()), spec, rows, builder),
                input.columns());
    }
}
