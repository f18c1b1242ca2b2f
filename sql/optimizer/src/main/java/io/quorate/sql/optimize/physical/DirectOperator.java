package io.quorate.sql.optimize.physical;

import io.quorate.common.check.Check;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rels;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.cost.CostModel;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.physical.operator.PhysicalOperator;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.physical.operator.PlanOutput;
import io.quorate.sql.optimize.physical.operator.Requirement;
import io.quorate.sql.plan.PlanNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.jspecify.annotations.Nullable;

/// A logical operator that has a single implementation and no say in the order of its input.
record DirectOperator(RelNode node, Rel operator) implements PhysicalOperator {
    @Override
    public List<RelNode> inputs() {
        return node.getInputs();
    }

    @Override
    public @Nullable List<Requirement> requirements(Requirement required) {
        List<Requirement> requirements =
                new ArrayList<>(
                        Collections.nCopies(
                                inputs().size(),
                                isPipelined() ? required.unordered() : Requirement.NONE));
        if (operator instanceof Rel.With) {
            requirements.set(requirements.size() - 1, required);
            return requirements;
        }
        return required.isOrdered() ? null : requirements;
    }

    /// Whether it returns rows before it has read all of its input.
    private boolean isPipelined() {
        return switch (operator) {
            case Rel.ProjectSet _ -> true;
            case Rel.SetOperation operation -> operation.kind() == Rel.SetKind.UNION;
            default -> false;
        };
    }

    @Override
    public Cost cost(Requirement required) {
        double rows = inputs().stream().mapToDouble(Metadata::rows).sum();
        double read = isPipelined() ? rows * required.fraction() : rows;
        return switch (operator) {
            case Rel.SetOperation _ when !isAppend() -> CostModel.hashing(read);
            default -> CostModel.pipelined(Metadata.rows(node) * required.fraction());
        };
    }

    private boolean isAppend() {
        return operator instanceof Rel.SetOperation union
                && union.kind() == Rel.SetKind.UNION
                && union.all();
    }

    @Override
    public @Nullable Cost stagedCost() {
        return isAppend() ? CostModel.stagedAppend() : null;
    }

    @Override
    public PlanOutput build(Requirement required, List<PlanOutput> outputs, PlanBuilder builder) {
        List<PlanNode> inputs = outputs.stream().map(builder::inOrder).toList();
        return PlanOutput.of(build(inputs, Metadata.rows(node), builder));
    }

    private PlanNode build(List<PlanNode> inputs, double rows, PlanBuilder builder) {
        return switch (operator) {
            case Rel.Values values ->
                    new PlanNode.Values(
                            values.mapCells(builder::compile),
                            List.copyOf(values.types()),
                            values.rows().size());
            case Rel.TableFunction function ->
                    new PlanNode.FunctionScan(
                            function.alias(),
                            builder.compileAll(function.calls()),
                            function.ordinality(),
                            rows);
            case Rel.ProjectSet project ->
                    new PlanNode.ProjectSet(
                            inputs.getFirst(), builder.compileAll(project.expressions()), rows);

            case Rel.SetOperation operation ->
                    new PlanNode.SetOperation(
                            operation.kind(),
                            operation.all(),
                            inputs.get(0),
                            inputs.get(1),
                            operation.types(),
                            rows);
            case Rel.With with -> with(with, inputs);
            case Rel.CommonScan scan ->
                    new PlanNode.CommonScan(scan.id(), scan.name(), scan.types().size(), rows);
            case Rel.Recursive recursive ->
                    new PlanNode.Recursive(
                            recursive.id(),
                            recursive.locales(),
                            recursive.name(),
                            recursive.all(),
                            inputs.get(0),
                            inputs.get(1),
                            List.copyOf(recursive.types()),
                            rows);
            case Rel.Change change -> builder.changes().apply(change.statement());
            case Rel.Scan _,
                    Rel.SecuredScan _,
                    Rel.Filter _,
                    Rel.Project _,
                    Rel.Join _,
                    Rel.Lateral _,
                    Rel.Aggregate _,
                    Rel.Distinct _,
                    Rel.Window _,
                    Rel.LockRows _,
                    Rel.Sort _,
                    Rel.Limit _ ->
                    throw Check.unreachable("the operator has implementations of its own");
        };
    }

    private static PlanNode with(Rel.With with, List<PlanNode> inputs) {
        List<PlanNode.CommonPlan> tables = new ArrayList<>();
        for (Rel.CommonTable table : with.tables()) {
            tables.add(
                    new PlanNode.CommonPlan(
                            table.id(),
                            table.name(),
                            inputs.get(tables.size()),
                            runsOnce(table.rel())));
        }
        return new PlanNode.With(tables, inputs.getLast(), inputs.getLast().rows());
    }

    /// A volatile WITH query that depends on nothing around it is not repeated with its subquery.
    private static boolean runsOnce(Rel query) {
        return Rels.isVolatile(query)
                && !Rels.isCorrelated(query)
                && Rels.outerTables(query).isEmpty();
    }
}
