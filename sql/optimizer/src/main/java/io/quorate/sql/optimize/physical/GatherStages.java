package io.quorate.sql.optimize.physical;

import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.cost.CostModel;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.physical.operator.PhysicalOperator;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.physical.operator.PlanOutput;
import io.quorate.sql.optimize.physical.operator.Requirement;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.jspecify.annotations.Nullable;

/// Has tasks on all nodes compute a node, and collects their rows at the gateway. They produce all rows before the
/// first is returned, so a LIMIT saves nothing.
public record GatherStages(RelNode node) implements PhysicalOperator {
    @Override
    public List<RelNode> inputs() {
        return List.of(node);
    }

    @Override
    public @Nullable List<Requirement> requirements(Requirement required) {
        return required.isOrdered() ? null : List.of(Requirement.NONE);
    }

    @Override
    public Cost cost(Requirement required) {
        return CostModel.gatherStages(Metadata.rows(node));
    }

    @Override
    public PlanOutput build(Requirement required, List<PlanOutput> inputs, PlanBuilder builder) {
        PlanOutput input = inputs.getFirst();
        return new PlanOutput(builder.distribution().staged(input.node()), input.columns());
    }
}
