package io.quorate.sql.optimize.physical;

import io.quorate.common.check.Check;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.cost.CostModel;
import io.quorate.sql.optimize.distribute.RankKey;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.physical.operator.PhysicalOperator;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.physical.operator.PlanOutput;
import io.quorate.sql.optimize.physical.operator.Requirement;
import io.quorate.sql.optimize.physical.scan.SeqScan;
import io.quorate.sql.optimize.rel.SortSpec;
import io.quorate.sql.optimize.statistics.GroupCount;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Sort;
import org.jspecify.annotations.Nullable;

/// A top-N over a table: each region sends its own first rows, and the gateway ranks those.
record PushedTopN(Sort node, SortSpec spec, SeqScan scan) implements PhysicalOperator {
    @Override
    public List<RelNode> inputs() {
        return List.of();
    }

    @Override
    public @Nullable List<Requirement> requirements(Requirement required) {
        return spec.delivers(required.order()) ? List.of() : null;
    }

    @Override
    public Cost cost(Requirement required) {
        double matching = Metadata.rows(scan.scan());
        double kept = matching * spec.fractionRead(matching);
        double sent = Math.min(matching, kept * GroupCount.requests(scan.tableRows()));
        int columns = scan.scan().read().columns().cardinality();
        return CostModel.pushedScan(scan.chargedRows(), matching - sent, sent, columns)
                .plus(scan.surcharge(scan.tableRows()))
                .plus(CostModel.topN(sent, kept));
    }

    @Override
    public PlanOutput build(Requirement required, List<PlanOutput> inputs, PlanBuilder builder) {
        Scalar limit = builder.compile(Check.present(spec.limit(), "a top-N has a limit"));
        Scalar offset = builder.compileOptional(spec.offset());
        double rows = Metadata.rows(node);
        PlanNode input =
                builder.pushdown()
                        .top(
                                scan.build(builder),
                                RankKey.ofColumns(spec.keys()),
                                limit,
                                offset,
                                rows);
        return PlanOutput.of(new PlanNode.TopRows(input, spec.keys(), limit, offset, rows));
    }
}
