package io.quorate.sql.optimize.physical.aggregate;

import io.quorate.sql.algebra.AggregateCall;
import io.quorate.sql.algebra.AggregateCall.Order;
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
import io.quorate.sql.optimize.rel.LogicalScan;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.jspecify.annotations.Nullable;

/// Computes min and max over a table, or a UNION ALL of tables, from one row each: the first in the order of the argument.
///
/// @param inputs for each call, the rows in which its argument is not NULL
public record MinMaxAggregate(RelNode node, Rel.Aggregate aggregate, List<RelNode> inputs)
        implements PhysicalOperator {
    /// Null for any other aggregate.
    public static @Nullable MinMaxAggregate of(RelNode node, Rel.Aggregate aggregate) {
        if (!aggregate.groups().isEmpty()
                || !aggregate.sets().isPlain()
                || aggregate.calls().isEmpty()
                || !aggregate.calls().stream().allMatch(MinMaxAggregate::isMinOrMax)) {
            return null;
        }
        List<RelNode> inputs = new ArrayList<>();
        for (AggregateCall call : aggregate.calls()) {
            RelNode present =
                    filtered(node.getInput(0), new Expr.IsNull(call.arguments().getFirst(), true));
            if (present == null) {
                return null;
            }
            inputs.add(present);
        }
        return new MinMaxAggregate(node, aggregate, inputs);
    }

    /// A copy of the node whose scans have another conjunct; null unless it only scans, projects and appends.
    private static @Nullable RelNode filtered(RelNode node, Expr conjunct) {
        RelNode logical = Nodes.logical(node);
        if (logical instanceof LogicalScan scan) {
            return scan.read().conjuncts().stream().anyMatch(Exprs::isVolatile)
                    ? null
                    : scan.with(scan.read().and(List.of(conjunct)));
        }
        Expr below =
                switch (Nodes.operator(logical)) {
                    case Rel.Project project
                            when project.expressions().stream().noneMatch(Exprs::hasSideEffects) ->
                            Exprs.replaceColumns(conjunct, project.expressions());
                    case Rel.SetOperation union
                            when union.kind() == Rel.SetKind.UNION && union.all() ->
                            conjunct;
                    case null, default -> null;
                };
        List<RelNode> inputs = new ArrayList<>();
        for (RelNode input : logical.getInputs()) {
            RelNode copy = below == null ? null : filtered(input, below);
            if (copy == null) {
                return null;
            }
            inputs.add(copy);
        }
        return below == null ? null : logical.copy(logical.getTraitSet(), inputs);
    }

    private static boolean isMinOrMax(AggregateCall call) {
        String name = call.function().name();
        return (name.equals("min") || name.equals("max"))
                && call.filter() == null
                && call.order().isEmpty()
                && !Exprs.hasSideEffects(call.arguments().getFirst());
    }

    @Override
    public @Nullable List<Requirement> requirements(Requirement required) {
        List<Requirement> requirements = new ArrayList<>();
        for (AggregateCall call : aggregate.calls()) {
            boolean max = call.function().name().equals("max");
            requirements.add(
                    new Requirement(
                            List.of(new Order(call.arguments().getFirst(), max, max)),
                            1 / Metadata.rows(inputs.get(requirements.size()))));
        }
        return required.isOrdered() ? null : requirements;
    }

    @Override
    public Cost cost(Requirement required) {
        return CostModel.accumulating(inputs.size());
    }

    @Override
    public PlanOutput build(Requirement required, List<PlanOutput> plans, PlanBuilder builder) {
        PlanNode extremes = first(plans.getFirst(), builder);
        for (PlanOutput plan : plans.subList(1, plans.size())) {
            extremes =
                    new PlanNode.SetOperation(
                            Rel.SetKind.UNION,
                            true,
                            extremes,
                            first(plan, builder),
                            List.copyOf(Nodes.types(inputs.getFirst())),
                            extremes.rows() + 1);
        }
        return PlanOutput.of(HashAggregate.over(extremes, aggregate, 1, builder));
    }

    private static PlanNode first(PlanOutput plan, PlanBuilder builder) {
        Scalar one = builder.compile(new Expr.Constant(1L, SqlType.INT8));
        return new PlanNode.Limit(builder.inOrder(plan), one, null, 1);
    }
}
