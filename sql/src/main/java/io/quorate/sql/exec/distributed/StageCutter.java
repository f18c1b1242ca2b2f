package io.quorate.sql.exec.distributed;

import io.quorate.common.check.Check;
import io.quorate.region.api.KeyRange;
import io.quorate.sql.algebra.AggregateCall;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.GroupingSets;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.plan.Fragment;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.RowOrigin;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.row.Keys;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Cuts a part of a plan into stages: below each side of a join, and between grouping rows where they are
/// and putting the groups together. A small side of a join is copied to wherever the other side's rows are.
final class StageCutter {

    private final Function<PlanNode.Gather, @Nullable Fragment> fragments;
    private final int copies;
    private final List<Stage> stages = new ArrayList<>();
    private boolean isPossible = true;

    private StageCutter(Function<PlanNode.Gather, @Nullable Fragment> fragments, int copies) {
        this.fragments = fragments;
        this.copies = copies;
    }

    /// The stages, each behind its inputs; the last one's output is the part's. Null where what regions are
    /// to be sent cannot be computed.
    ///
    /// @param part of scans, joins by hash, groupings, filters and projections
    /// @param tasks how many a stage has, about
    static @Nullable List<Stage> cut(
            PlanNode part, int tasks, Function<PlanNode.Gather, @Nullable Fragment> fragments) {
        StageCutter cutter = new StageCutter(fragments, tasks);
        cutter.stage(part, List.of(), List.of());
        return cutter.isPossible ? cutter.stages : null;
    }

    /// What is known of a stage while its plan is made.
    private static final class Draft {
        private final List<Stage.Source> inputs = new ArrayList<>();
        private @Nullable KeyRange table;
        private double tableRows;
        private boolean isAlone;
        private boolean isGateways;
    }

    /// Adds the stage that ends with a step; answers its number.
    private int stage(PlanNode node, List<Scalar> keys, List<SqlType> keyTypes) {
        Draft draft = new Draft();
        // Only tasks know the values of parameters in keys.
        draft.isGateways =
                node instanceof PlanNode.IndexScan
                        && keys.stream().allMatch(key -> key.expr() instanceof Expr.ColumnRef);
        return add(draft.isGateways ? node : within(node, draft), node, draft, keys, keyTypes);
    }

    private int add(
            PlanNode plan,
            @Nullable PlanNode origin,
            Draft draft,
            List<Scalar> keys,
            List<SqlType> keyTypes) {
        stages.add(
                new Stage(
                        plan,
                        origin,
                        draft.inputs,
                        draft.table,
                        draft.tableRows,
                        keys,
                        keyTypes,
                        draft.isAlone,
                        draft.isGateways));
        return stages.size() - 1;
    }

    /// The step as the stage's tasks carry it out.
    private PlanNode within(PlanNode node, Draft draft) {
        return switch (node) {
            case PlanNode.Gather gather -> table(gather, draft);
            case PlanNode.IndexScan scan ->
                    earlier(stage(scan, List.of(), List.of()), false, draft);
            case PlanNode.Filter filter ->
                    new PlanNode.Filter(
                            within(filter.input(), draft), filter.condition(), filter.rows());
            case PlanNode.Project project ->
                    new PlanNode.Project(
                            within(project.input(), draft), project.expressions(), project.rows());
            case PlanNode.HashJoin join -> join(join, draft);
            case PlanNode.Aggregate aggregate -> aggregate(aggregate, draft);
            default -> throw Check.unreachable("the planner knows what can be done in stages");
        };
    }

    private PlanNode join(PlanNode.HashJoin join, Draft draft) {
        PlanNode left;
        PlanNode right;
        if (isRightCopied(join)) {
            left = within(join.left(), draft);
            right = earlier(stage(join.right(), List.of(), List.of()), true, draft);
        } else {
            left = earlier(stage(join.left(), join.leftKeys(), join.keyTypes()), false, draft);
            right = earlier(stage(join.right(), join.rightKeys(), join.keyTypes()), false, draft);
        }
        return new PlanNode.HashJoin(
                join.kind(),
                left,
                right,
                join.leftKeys(),
                join.rightKeys(),
                join.keyTypes(),
                join.residual(),
                join.leftWidth(),
                join.rightWidth(),
                join.rows());
    }

    /// Whether fewer rows travel so. Right rows without a match must be seen by one task only.
    private boolean isRightCopied(PlanNode.HashJoin join) {
        double right = join.right().rows();
        return switch (join.kind()) {
            case INNER, LEFT, SEMI, ANTI -> copies * right < join.left().rows() + right;
            case RIGHT, FULL -> false;
        };
    }

    private PlanNode table(PlanNode.Gather gather, Draft draft) {
        TableDescriptor table = gather.scan().table().table();
        draft.table = Keys.ofIndex(table, table.primary());
        draft.tableRows = gather.rows();
        Fragment fragment = fragments.apply(gather);
        if (fragment == null) {
            isPossible = false;
            fragment = gather.fragment();
        }
        return new PlanNode.Given(
                new RowOrigin.Table(fragment, gather.positions(), table.columns().size()),
                gather.rows());
    }

    private static PlanNode earlier(int stage, boolean isCopied, Draft draft) {
        draft.inputs.add(new Stage.Source(stage, isCopied));
        return new PlanNode.Given(new RowOrigin.Earlier(draft.inputs.size() - 1, isCopied), 1);
    }

    private PlanNode aggregate(PlanNode.Aggregate aggregate, Draft draft) {
        List<SqlType> keyTypes =
                aggregate.groups().stream().map(group -> group.expr().type()).toList();
        draft.isAlone = keyTypes.isEmpty();
        boolean isDivisible =
                aggregate.calls().stream().allMatch(call -> PartialCalls.isDivisible(call.call()));
        if (!isDivisible) {
            int input = stage(aggregate.input(), aggregate.groups(), keyTypes);
            return with(
                    aggregate, earlier(input, false, draft), aggregate.groups(), aggregate.calls());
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
        Draft below = new Draft();
        PlanNode partial =
                with(aggregate, within(aggregate.input(), below), aggregate.groups(), first);
        int input = add(partial, null, below, keys, keyTypes);
        return with(aggregate, earlier(input, false, draft), keys, last);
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
