package io.quorate.sql.optimize.physical.aggregate;

import io.quorate.sql.algebra.AggregateCall;
import io.quorate.sql.algebra.AggregateCall.Order;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.cost.CostModel;
import io.quorate.sql.optimize.distribute.Distribution;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.physical.operator.PhysicalOperator;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.physical.operator.PlanOutput;
import io.quorate.sql.optimize.physical.operator.Requirement;
import io.quorate.sql.plan.PlanNode;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.jspecify.annotations.Nullable;

/// Groups rows in a hash table at the gateway.
public record HashAggregate(RelNode node, Rel.Aggregate aggregate) implements PhysicalOperator {
    /// @param aggregate over the rows of `input`
    static PlanNode.Aggregate over(
            PlanNode input, Rel.Aggregate aggregate, double rows, PlanBuilder builder) {
        List<PlanNode.GroupedCall> calls = new ArrayList<>();
        for (AggregateCall call : aggregate.calls()) {
            calls.add(
                    new PlanNode.GroupedCall(
                            call,
                            builder.compileAll(call.arguments()),
                            builder.compileAll(call.order().stream().map(Order::key).toList()),
                            builder.compileOptional(call.filter())));
        }
        return new PlanNode.Aggregate(
                input, builder.compileAll(aggregate.groups()), calls, aggregate.sets(), rows);
    }

    @Override
    public List<RelNode> inputs() {
        return node.getInputs();
    }

    @Override
    public @Nullable List<Requirement> requirements(Requirement required) {
        return required.isOrdered() ? null : List.of(Requirement.NONE);
    }

    @Override
    public Cost cost(Requirement required) {
        return cost(aggregate, Metadata.rows(node.getInput(0)));
    }

    static Cost cost(Rel.Aggregate aggregate, double rows) {
        return aggregate.groups().isEmpty()
                ? CostModel.accumulating(rows)
                : CostModel.hashing(rows * aggregate.sets().sets().size());
    }

    @Override
    public @Nullable Cost stagedCost() {
        return Distribution.isPortable(aggregate)
                ? CostModel.stagedAggregate(
                        cost(Requirement.NONE),
                        Metadata.rows(node.getInput(0)),
                        Metadata.rows(node))
                : null;
    }

    @Override
    public PlanOutput build(Requirement required, List<PlanOutput> inputs, PlanBuilder builder) {
        PlanOutput input = inputs.getFirst();
        Rel.Aggregate mapped = (Rel.Aggregate) aggregate.mapExpressions(input::map);
        return PlanOutput.of(
                builder.pushdown()
                        .aggregateOfRange(
                                over(builder.asIs(input), mapped, Metadata.rows(node), builder)));
    }
}
