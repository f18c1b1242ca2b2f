package io.quorate.sql.exec.distributed;

import io.quorate.common.check.Check;
import io.quorate.region.api.KeyRange;
import io.quorate.sql.algebra.AggregateCall;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.GroupingSets;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.exec.runtime.Stages;
import io.quorate.sql.exec.scan.Gathering;
import io.quorate.sql.plan.Fragment;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.RowOrigin;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.row.Keys;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Cuts a part of a plan into stages: below each side of a join, and between grouping rows where they are
/// and putting the groups together. A small side of a join is copied to wherever the other side's rows are.
final class StageCutter {

    private final Stages.Gateway gateway;
    private final int copies;
    private final List<Stage> stages = new ArrayList<>();
    private boolean isPossible = true;

    private StageCutter(Stages.Gateway gateway, int copies) {
        this.gateway = gateway;
        this.copies = copies;
    }

    /// The stages, each behind its inputs; the part's rows are the outputs that no stage reads. Null where what regions are
    /// to be sent cannot be computed.
    ///
    /// @param part of scans, joins by hash, groupings, UNION ALL, filters and projections
    /// @param tasks how many a stage has, about
    static @Nullable List<Stage> cut(PlanNode part, int tasks, Stages.Gateway gateway) {
        StageCutter cutter = new StageCutter(gateway, tasks);
        cutter.stages(part, List.of(), List.of());
        return cutter.isPossible ? cutter.stages : null;
    }

    /// A stage while its plan is made. A UNION ALL has one for each of its inputs, and the steps above it are repeated in
    /// each, up to the next shuffle.
    private record Draft(
            PlanNode plan,
            List<Stage.Source> inputs,
            @Nullable KeyRange table,
            double tableRows,
            boolean isLarge,
            boolean isAlone) {
        /// One that begins with a part of what earlier stages left.
        static Draft reading(List<Integer> stages, boolean isAlone) {
            return new Draft(
                    earlier(0, false),
                    List.of(new Stage.Source(stages, false)),
                    null,
                    0,
                    false,
                    isAlone);
        }

        Draft with(PlanNode newPlan) {
            return new Draft(newPlan, inputs, table, tableRows, isLarge, isAlone);
        }
    }

    /// Adds the stages that end with a step; answers their numbers.
    private List<Integer> stages(PlanNode node, List<Scalar> keys, List<SqlType> keyTypes) {
        // Only tasks know the values of parameters in keys.
        if (isIndexed(node)
                && keys.stream().allMatch(key -> key.expr() instanceof Expr.ColumnRef)) {
            return atGateway(node, keys, keyTypes);
        }
        return add(within(node), node, keys, keyTypes);
    }

    private List<Integer> atGateway(PlanNode node, List<Scalar> keys, List<SqlType> keyTypes) {
        stages.add(new Stage(node, node, List.of(), null, 0, false, keys, keyTypes, false, true));
        return List.of(stages.size() - 1);
    }

    /// Whether all its rows come from index scans, which the gateway performs.
    private static boolean isIndexed(PlanNode node) {
        return node instanceof PlanNode.IndexScan
                || (node instanceof PlanNode.SetOperation
                        && node.inputs().stream().allMatch(StageCutter::isIndexed));
    }

    private List<Integer> add(
            List<Draft> drafts,
            @Nullable PlanNode origin,
            List<Scalar> keys,
            List<SqlType> keyTypes) {
        List<Integer> numbers = new ArrayList<>();
        for (Draft draft : drafts) {
            numbers.add(stages.size());
            stages.add(
                    new Stage(
                            draft.plan(),
                            origin,
                            draft.inputs(),
                            draft.table(),
                            draft.tableRows(),
                            draft.isLarge(),
                            keys,
                            keyTypes,
                            draft.isAlone(),
                            false));
        }
        return numbers;
    }

    /// The step as tasks carry it out.
    private List<Draft> within(PlanNode node) {
        if (isIndexed(node)) {
            return List.of(Draft.reading(stages(node, List.of(), List.of()), false));
        }
        return switch (node) {
            case PlanNode.Gather gather -> List.of(table(gather));
            case PlanNode.Filter filter ->
                    above(
                            filter.input(),
                            input -> new PlanNode.Filter(input, filter.condition(), filter.rows()));
            case PlanNode.Project project ->
                    above(
                            project.input(),
                            input ->
                                    new PlanNode.Project(
                                            input, project.expressions(), project.rows()));
            case PlanNode.SetOperation union ->
                    union.inputs().stream().flatMap(input -> within(input).stream()).toList();
            case PlanNode.HashJoin join -> join(join);
            case PlanNode.Aggregate aggregate -> List.of(aggregate(aggregate));
            default -> throw Check.unreachable("the planner knows what can be done in stages");
        };
    }

    private List<Draft> above(PlanNode input, UnaryOperator<PlanNode> step) {
        return within(input).stream().map(draft -> draft.with(step.apply(draft.plan()))).toList();
    }

    private List<Draft> join(PlanNode.HashJoin join) {
        if (!isRightCopied(join)) {
            Draft left =
                    Draft.reading(stages(join.left(), join.leftKeys(), join.keyTypes()), false);
            List<Integer> right = stages(join.right(), join.rightKeys(), join.keyTypes());
            return List.of(joined(join, left, new Stage.Source(right, false)));
        }
        List<Draft> lefts = within(join.left());
        Stage.Source right = new Stage.Source(stages(join.right(), List.of(), List.of()), true);
        return lefts.stream().map(left -> joined(join, left, right)).toList();
    }

    private static Draft joined(PlanNode.HashJoin join, Draft left, Stage.Source right) {
        List<Stage.Source> inputs = new ArrayList<>(left.inputs());
        inputs.add(right);
        PlanNode plan =
                new PlanNode.HashJoin(
                        join.kind(),
                        left.plan(),
                        earlier(inputs.size() - 1, right.isCopied()),
                        join.leftKeys(),
                        join.rightKeys(),
                        join.keyTypes(),
                        join.residual(),
                        join.leftWidth(),
                        join.rightWidth(),
                        join.rows());
        return new Draft(
                plan, inputs, left.table(), left.tableRows(), left.isLarge(), left.isAlone());
    }

    /// Whether fewer rows travel so. Right rows without a match must be seen by one task only.
    private boolean isRightCopied(PlanNode.HashJoin join) {
        double right = join.right().rows();
        return switch (join.kind()) {
            case INNER, LEFT, SEMI, ANTI ->
                    Math.max(copies, branches(join.left())) * right < join.left().rows() + right;
            case RIGHT, FULL -> false;
        };
    }

    /// About how many drafts the step has. Each has a task at least.
    private static int branches(PlanNode node) {
        return switch (node) {
            case PlanNode.SetOperation union -> branches(union.left()) + branches(union.right());
            case PlanNode.Filter _, PlanNode.Project _, PlanNode.HashJoin _ ->
                    branches(node.inputs().getFirst());
            default -> 1;
        };
    }

    private Draft table(PlanNode.Gather gather) {
        if (gateway.isPruned(gather)) {
            // The gateway supplies its empty result.
            return Draft.reading(atGateway(gather, List.of(), List.of()), true);
        }
        TableDescriptor table = gather.scan().table().table();
        Fragment fragment = gateway.fragment(gather);
        if (fragment == null) {
            isPossible = false;
            fragment = gather.fragment();
        }
        PlanNode plan =
                new PlanNode.Given(
                        new RowOrigin.Table(fragment, gather.positions(), table.columns().size()),
                        gather.rows());
        return new Draft(
                plan,
                List.of(),
                Keys.ofIndex(table, table.primary()),
                gather.rows(),
                Gathering.isLarge(gather.scan()),
                false);
    }

    private static PlanNode earlier(int input, boolean isCopied) {
        return new PlanNode.Given(new RowOrigin.Earlier(input, isCopied), 1);
    }

    private Draft aggregate(PlanNode.Aggregate aggregate) {
        List<SqlType> keyTypes =
                aggregate.groups().stream().map(group -> group.expr().type()).toList();
        boolean isDivisible =
                aggregate.calls().stream().allMatch(call -> PartialCalls.isDivisible(call.call()));
        if (!isDivisible) {
            Draft rows =
                    Draft.reading(
                            stages(aggregate.input(), aggregate.groups(), keyTypes),
                            keyTypes.isEmpty());
            return rows.with(with(aggregate, rows.plan(), aggregate.groups(), aggregate.calls()));
        }
        List<Scalar> keys = new ArrayList<>();
        for (SqlType type : keyTypes) {
            keys.add(Scalar.of(new Expr.ColumnRef(keys.size(), type)));
        }
        List<PlanNode.GroupedCall> first = new ArrayList<>();
        List<PlanNode.GroupedCall> last = new ArrayList<>();
        for (PlanNode.GroupedCall grouped : aggregate.calls()) {
            AggregateCall call = grouped.call();
            first.add(
                    new PlanNode.GroupedCall(
                            PartialCalls.givingStates(call),
                            grouped.arguments(),
                            List.of(),
                            grouped.filter()));
            Expr state = new Expr.ColumnRef(keys.size() + last.size(), SqlType.BYTEA);
            last.add(
                    new PlanNode.GroupedCall(
                            PartialCalls.takingStates(call, state),
                            List.of(Scalar.of(state)),
                            List.of(),
                            null));
        }
        List<Draft> partial =
                above(
                        aggregate.input(),
                        input -> with(aggregate, input, aggregate.groups(), first));
        Draft states = Draft.reading(add(partial, null, keys, keyTypes), keyTypes.isEmpty());
        return states.with(with(aggregate, states.plan(), keys, last));
    }

    private static PlanNode with(
            PlanNode.Aggregate aggregate,
            PlanNode input,
            List<Scalar> groups,
            List<PlanNode.GroupedCall> calls) {
        return new PlanNode.Aggregate(
                input, groups, calls, GroupingSets.plain(groups.size()), aggregate.rows());
    }
}
