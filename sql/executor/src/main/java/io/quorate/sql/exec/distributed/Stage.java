package io.quorate.sql.exec.distributed;

import io.quorate.common.check.Check;
import io.quorate.region.api.KeyRange;
import io.quorate.sql.algebra.ExprVersions;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.version.RequiredVersion;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A step of a query that its tasks can do without looking at each other's rows.
///
/// @param plan over one part of each input, or over part of a table: its leaves are [PlanNode.Given] with a
///     [io.quorate.sql.plan.RowOrigin]; or what the gateway carries out by itself
/// @param origin the step of the whole plan whose rows it gives, or some of them; null where these are not yet whole groups
/// @param table the rows that are read; null where there are inputs
/// @param tableRows how many of them are estimated to pass the scan's filter
/// @param isLarge whether the table's scan is spread over the replicas
/// @param keys over the rows of the plan: rows with equal ones are in the same part of the output
/// @param keyTypes by which the keys are compared
/// @param isAlone whether one task has to see all rows
/// @param isGateways whether the gateway carries it out by itself
record Stage(
        PlanNode plan,
        @Nullable PlanNode origin,
        List<Source> inputs,
        @Nullable KeyRange table,
        double tableRows,
        boolean isLarge,
        List<Scalar> keys,
        List<SqlType> keyTypes,
        boolean isAlone,
        boolean isGateways) {

    /// What earlier stages left: one, or one for each input of a UNION ALL.
    ///
    /// @param stages their numbers
    /// @param isCopied whether each task reads all of it, and not only its part
    record Source(List<Integer> stages, boolean isCopied) {}

    /// Adds the built-ins that a node must know to run a task. The fragment of a table has its own check.
    void addBuiltIns(RequiredVersion required) {
        keyTypes.forEach(required::add);
        add(keys.stream(), required);
        if (!isGateways) {
            add(plan, required);
        }
    }

    private static void add(PlanNode node, RequiredVersion required) {
        switch (node) {
            case PlanNode.Given _ -> {}
            case PlanNode.Filter filter -> add(Stream.of(filter.condition()), required);
            case PlanNode.Project project -> add(project.expressions().stream(), required);
            case PlanNode.HashJoin join -> {
                add(join.leftKeys().stream(), required);
                add(join.rightKeys().stream(), required);
                add(Stream.ofNullable(join.residual()), required);
            }
            case PlanNode.Aggregate aggregate -> {
                add(aggregate.groups().stream(), required);
                for (PlanNode.GroupedCall grouped : aggregate.calls()) {
                    ExprVersions.add(grouped.call().function(), required);
                    add(grouped.arguments().stream(), required);
                    add(Stream.ofNullable(grouped.filter()), required);
                }
            }
            default -> throw Check.unreachable("a stage has no other operators");
        }
        PhysicalPlan.partsOf(node).forEach(input -> add(input, required));
    }

    private static void add(Stream<Scalar> scalars, RequiredVersion required) {
        scalars.forEach(each -> ExprVersions.addTree(each.expr(), required));
    }
}
