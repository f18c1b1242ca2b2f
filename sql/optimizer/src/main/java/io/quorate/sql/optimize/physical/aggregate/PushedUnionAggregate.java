package io.quorate.sql.optimize.physical.aggregate;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.physical.operator.PhysicalOperator;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.physical.operator.PlanOutput;
import io.quorate.sql.optimize.physical.operator.Requirement;
import io.quorate.sql.optimize.rel.LogicalScan;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.plan.PlanNode;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiFunction;
import org.apache.calcite.rel.RelNode;
import org.jspecify.annotations.Nullable;

/// An aggregate over a UNION ALL of tables, such as partitions: the regions of each compute partial results, and the
/// gateway combines them all.
///
/// @param parts the aggregate over each of the tables, from left to right
public record PushedUnionAggregate(
        RelNode node, Rel.Aggregate aggregate, List<PushedAggregate> parts)
        implements PhysicalOperator {
    /// Null unless the input only projects and appends scans that regions can aggregate.
    ///
    /// @param pushed gives the aggregate over one scan, or null
    public static @Nullable PushedUnionAggregate of(
            RelNode node,
            Rel.Aggregate aggregate,
            BiFunction<RelNode, Rel.Aggregate, @Nullable PushedAggregate> pushed) {
        List<PushedAggregate> parts = new ArrayList<>();
        return collect(node.getInput(0), aggregate, pushed, parts) && parts.size() > 1
                ? new PushedUnionAggregate(node, aggregate, parts)
                : null;
    }

    private static boolean collect(
            RelNode input,
            Rel.Aggregate aggregate,
            BiFunction<RelNode, Rel.Aggregate, @Nullable PushedAggregate> pushed,
            List<PushedAggregate> parts) {
        RelNode logical = Nodes.logical(input);
        if (logical instanceof LogicalScan) {
            PushedAggregate part = pushed.apply(logical, aggregate);
            return part != null && parts.add(part);
        }
        Rel below =
                switch (Nodes.operator(logical)) {
                    case Rel.Project project
                            when project.expressions().stream()
                                    .allMatch(PushedUnionAggregate::isSimple) ->
                            aggregate.mapExpressions(
                                    expr -> Exprs.replaceColumns(expr, project.expressions()));
                    case Rel.SetOperation union
                            when union.kind() == Rel.SetKind.UNION && union.all() ->
                            aggregate;
                    case null, default -> null;
                };
        return below instanceof Rel.Aggregate mapped
                && logical.getInputs().stream()
                        .allMatch(each -> collect(each, mapped, pushed, parts));
    }

    private static boolean isSimple(Expr expr) {
        return expr instanceof Expr.ColumnRef || expr instanceof Expr.Constant;
    }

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
        return parts.stream().map(part -> part.cost(required)).reduce(Cost.ZERO, Cost::plus);
    }

    @Override
    public PlanOutput build(Requirement required, List<PlanOutput> inputs, PlanBuilder builder) {
        PlanNode.Aggregate whole =
                HashAggregate.over(
                        rows(node.getInput(0), parts.iterator(), builder),
                        aggregate,
                        Metadata.rows(node),
                        builder);
        List<PlanNode.Gather> partial = new ArrayList<>();
        for (PushedAggregate part : parts) {
            if (!(part.build(required, inputs, builder).node()
                    instanceof PlanNode.FinalAggregate own)) {
                return PlanOutput.of(whole);
            }
            partial.addAll(own.parts());
        }
        return PlanOutput.of(new PlanNode.FinalAggregate(whole, partial, whole.rows()));
    }

    /// The rows themselves, for a run in which regions do not group them.
    private static PlanNode rows(
            RelNode input, Iterator<PushedAggregate> parts, PlanBuilder builder) {
        RelNode logical = Nodes.logical(input);
        if (logical instanceof LogicalScan) {
            return parts.next().scan().build(builder);
        }
        PlanNode first = rows(logical.getInput(0), parts, builder);
        if (Nodes.operator(logical) instanceof Rel.Project project) {
            return new PlanNode.Project(
                    first, builder.compileAll(project.expressions()), first.rows());
        }
        PlanNode second = rows(logical.getInput(1), parts, builder);
        return new PlanNode.SetOperation(
                Rel.SetKind.UNION,
                true,
                first,
                second,
                List.copyOf(Nodes.types(logical)),
                first.rows() + second.rows());
    }
}
