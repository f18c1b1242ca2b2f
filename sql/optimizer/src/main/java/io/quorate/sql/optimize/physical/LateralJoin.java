package io.quorate.sql.optimize.physical;

import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.cost.CostedPlan;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.physical.operator.PhysicalOperator;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.physical.operator.PlanOutput;
import io.quorate.sql.optimize.physical.operator.Requirement;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.plan.PlanNode;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.jspecify.annotations.Nullable;

/// Runs a correlated subquery for each left row.
record LateralJoin(RelNode node, Rel.Lateral lateral) implements PhysicalOperator {
    @Override
    public List<RelNode> inputs() {
        return node.getInputs();
    }

    @Override
    public @Nullable List<Requirement> requirements(Requirement required) {
        return required.isWithin(Nodes.width(node.getInput(0)))
                ? List.of(required.withoutPage())
                : null;
    }

    @Override
    public Cost cost(Requirement required) {
        return right().cost().multiplyBy(Metadata.rows(node.getInput(0)) * required.fraction());
    }

    @Override
    public PlanOutput build(Requirement required, List<PlanOutput> inputs, PlanBuilder builder) {
        return PlanOutput.of(
                new PlanNode.LateralJoin(
                        lateral.kind(),
                        builder.inOrder(inputs.getFirst()),
                        right().node(),
                        builder.compiler().planLateral(lateral.right(), right().node()),
                        builder.compileAll(lateral.arguments()),
                        builder.condition(Exprs.conjuncts(lateral.condition())),
                        lateral.right().types().size(),
                        Metadata.rows(node)));
    }

    private CostedPlan right() {
        return Metadata.of(node).scope().lateral(lateral.right());
    }
}
