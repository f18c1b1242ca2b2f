package io.quorate.sql.optimize.physical.aggregate;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.cost.CostModel;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.physical.operator.PhysicalOperator;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.physical.operator.PlanOutput;
import io.quorate.sql.optimize.physical.operator.Requirement;
import io.quorate.sql.plan.PlanNode;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.jspecify.annotations.Nullable;

/// Groups an input that is ordered by the grouping keys. A LIMIT above it stops the input early.
public record StreamAggregate(RelNode node, Rel.Aggregate aggregate) implements PhysicalOperator {
    @Override
    public List<RelNode> inputs() {
        return node.getInputs();
    }

    @Override
    public @Nullable List<Requirement> requirements(Requirement required) {
        List<Expr> groups = aggregate.groups();
        if (!required.isWithin(groups.size())) {
            return null;
        }
        Requirement grouped =
                required.mapKeys(key -> Exprs.replaceColumns(key, groups)).withAdjacent(groups);
        return grouped == null ? null : List.of(grouped);
    }

    @Override
    public Cost cost(Requirement required) {
        return CostModel.streamAggregate(Metadata.rows(node.getInput(0)), Metadata.rows(node))
                .multiplyBy(required.fraction());
    }

    @Override
    public PlanOutput build(Requirement required, List<PlanOutput> inputs, PlanBuilder builder) {
        PlanNode.Aggregate whole =
                HashAggregate.over(
                        builder.inOrder(inputs.getFirst()),
                        aggregate,
                        Metadata.rows(node),
                        builder);
        return PlanOutput.of(new PlanNode.StreamAggregate(whole, whole.rows()));
    }
}
