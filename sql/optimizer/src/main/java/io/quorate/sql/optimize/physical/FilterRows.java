package io.quorate.sql.optimize.physical;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.cost.CostModel;
import io.quorate.sql.optimize.distribute.Distribution;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.physical.operator.PhysicalOperator;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.physical.operator.PlanOutput;
import io.quorate.sql.optimize.physical.operator.Requirement;
import io.quorate.sql.plan.PlanNode;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.jspecify.annotations.Nullable;

/// A filter at the gateway.
record FilterRows(RelNode node, Expr condition) implements PhysicalOperator {
    @Override
    public List<RelNode> inputs() {
        return node.getInputs();
    }

    @Override
    public List<Requirement> requirements(Requirement required) {
        return List.of(required.withoutPage());
    }

    @Override
    public Cost cost(Requirement required) {
        return CostModel.pipelined(Metadata.rows(node.getInput(0)) * required.fraction());
    }

    @Override
    public @Nullable Cost stagedCost() {
        return Distribution.isPortable(condition)
                ? CostModel.inTasks(cost(Requirement.NONE), 0)
                : null;
    }

    @Override
    public PlanOutput build(Requirement required, List<PlanOutput> inputs, PlanBuilder builder) {
        PlanOutput input = inputs.getFirst();
        return new PlanOutput(
                new PlanNode.Filter(
                        builder.asIs(input),
                        builder.compiler().filter(input.map(condition)),
                        Metadata.rows(node)),
                input.columns());
    }
}
