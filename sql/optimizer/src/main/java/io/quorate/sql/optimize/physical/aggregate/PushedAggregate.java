package io.quorate.sql.optimize.physical.aggregate;

import io.quorate.sql.algebra.Rel;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.cost.CostModel;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.physical.operator.PhysicalOperator;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.physical.operator.PlanOutput;
import io.quorate.sql.optimize.physical.operator.Requirement;
import io.quorate.sql.optimize.physical.scan.SeqScan;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.optimize.statistics.GroupCount;
import io.quorate.sql.plan.PlanNode;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.jspecify.annotations.Nullable;

/// An aggregate over a table: regions compute partial results, and the gateway combines them.
public record PushedAggregate(RelNode node, Rel.Aggregate aggregate, SeqScan scan)
        implements PhysicalOperator {
    @Override
    public List<RelNode> inputs() {
        return List.of();
    }

    @Override
    public @Nullable List<Requirement> requirements(Requirement required) {
        return required.isOrdered() ? null : List.of();
    }

    @Override
    public Cost cost(Requirement required) {
        double matching = Metadata.rows(scan.scan());
        double sent = GroupCount.inParts(Metadata.rows(node), matching, scan.tableRows());
        // Partial results take the place of the columns that they are computed from.
        int columns = Math.min(Nodes.width(node), scan.scan().read().columns().cardinality());
        return CostModel.pushedScan(scan.chargedRows(), matching - sent, sent, columns)
                .plus(scan.surcharge(scan.tableRows()))
                .plus(HashAggregate.cost(aggregate, sent));
    }

    @Override
    public PlanOutput build(Requirement required, List<PlanOutput> inputs, PlanBuilder builder) {
        PlanNode.Aggregate whole =
                HashAggregate.over(scan.build(builder), aggregate, Metadata.rows(node), builder);
        return PlanOutput.of(builder.pushdown().aggregate(whole));
    }
}
