package io.quorate.sql.optimize.physical;

import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.cost.CostModel;
import io.quorate.sql.optimize.distribute.BranchLimits;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.physical.operator.PhysicalOperator;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.physical.operator.PlanOutput;
import io.quorate.sql.optimize.physical.operator.Requirement;
import io.quorate.sql.optimize.rel.SortSpec;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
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
        if (!topN || spec.limit() == null) {
            PlanNode sort = new PlanNode.Sort(below, keys, below.rows());
            return new PlanOutput(
                    PresortedLimit.limited(sort, spec, rows, builder), input.columns());
        }
        Scalar limit = builder.compile(spec.limit());
        Scalar offset = builder.compileOptional(spec.offset());
        PlanNode ranked =
                new BranchLimits(builder.pushdown(), limit, offset, rows).unordered(below, keys);
        return new PlanOutput(
                new PlanNode.TopRows(ranked, keys, limit, offset, rows), input.columns());
    }
}
