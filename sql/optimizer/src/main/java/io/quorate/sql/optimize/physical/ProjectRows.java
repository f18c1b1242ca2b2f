package io.quorate.sql.optimize.physical;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.cost.CostModel;
import io.quorate.sql.optimize.distribute.Distribution;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.physical.operator.PhysicalOperator;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.physical.operator.PlanOutput;
import io.quorate.sql.optimize.physical.operator.Requirement;
import io.quorate.sql.optimize.range.Slots;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.plan.PlanNode;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.jspecify.annotations.Nullable;

/// A projection. One that only permutes columns is left to the operator above it.
record ProjectRows(RelNode node, List<Expr> expressions) implements PhysicalOperator {
    @Override
    public List<RelNode> inputs() {
        return node.getInputs();
    }

    @Override
    public @Nullable List<Requirement> requirements(Requirement required) {
        Requirement below =
                required.mapKeys(key -> Exprs.replaceColumns(key, expressions)).withoutConstants();
        return below.order().stream().anyMatch(each -> Exprs.hasSideEffects(each.key()))
                ? null
                : List.of(below);
    }

    @Override
    public Cost cost(Requirement required) {
        return CostModel.pipelined(isPermutation() ? 0 : Metadata.rows(node) * required.fraction());
    }

    @Override
    public @Nullable Cost stagedCost() {
        return expressions.stream().allMatch(Distribution::isPortable)
                ? CostModel.inTasks(cost(Requirement.NONE), 0)
                : null;
    }

    @Override
    public PlanOutput build(Requirement required, List<PlanOutput> inputs, PlanBuilder builder) {
        PlanOutput input = inputs.getFirst();
        List<Expr> mapped = input.mapAll(expressions);
        if (isPermutation()) {
            return new PlanOutput(input.node(), mapped);
        }
        PlanNode below = builder.asIs(input);
        return PlanOutput.of(new PlanNode.Project(below, builder.compileAll(mapped), below.rows()));
    }

    private boolean isPermutation() {
        int width = Nodes.width(node.getInput(0));
        return expressions.size() == width
                && expressions.stream().allMatch(Expr.ColumnRef.class::isInstance)
                && Slots.of(expressions).cardinality() == width;
    }
}
