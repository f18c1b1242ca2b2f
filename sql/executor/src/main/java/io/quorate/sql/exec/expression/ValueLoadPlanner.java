package io.quorate.sql.exec.expression;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.exec.runtime.ValueLoads;
import io.quorate.sql.plan.GroupedPlan;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.plan.ValueUses;
import io.quorate.sql.row.NeededValues;
import io.quorate.sql.row.NeededValues.Need;
import io.quorate.sql.row.TableRows;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// Decides where the long values of a plan are loaded. This is the only place that lets one stay unread.
///
/// It walks down from a root, whose consumer needs all values, and tells each node what its
/// consumer needs. There are three kinds of nodes:
///
/// | Kind | Needs of its inputs | Who loads the consumer's values |
/// |---|---|---|
/// | Passes on each row, as a projection does | Its own and its consumer's | A node below it |
/// | Drops or holds rows, as a join or a sort does | Its own | An operator behind it |
/// | Scans a table | | The scan |
///
/// An expression reads an unread value itself, so a need of an expression that is missing here only
/// costs time. An operator that takes a value out of a row without an expression, as a sort takes
/// its keys, must have it listed. Needing all values is always right.
final class ValueLoadPlanner {
    /// A join is taken to repeat the rows of an input if it has this many times as many.
    private static final double REPEATING_FACTOR = 2;

    private final ValueLoads loads = new ValueLoads();

    /// What the readers of each common table need, by its id.
    private final Map<Integer, NeededValues> ofCommonTables = new HashMap<>(0);

    ValueLoads loads() {
        return loads;
    }

    /// Plans a statement or a subquery, whose rows have all their values.
    void addQuery(PlanNode root) {
        visit(root, NeededValues.ALL);
    }

    /// Plans the tasks of a stage. A later stage or the gateway loads the values that they pass on.
    void addStage(PlanNode root) {
        visit(root, NeededValues.NONE);
    }

    /// Plans the search for the rows that a referential action changes.
    void addTargets(PlanNode search) {
        visit(search, NeededValues.NONE);
    }

    /// Plans a subquery for all arguments. Only the matches that are asked for load their values.
    void addGrouped(GroupedPlan grouped) {
        visit(grouped.plan(), slots(IntStream.range(0, grouped.keys().size()).boxed().toList()));
        addQuery(grouped.rest());
    }

    /// Plans the filter and the scan that may run in place of a scan which is planned already.
    void addSplitScan(PlanNode scan, PlanNode.Filter split) {
        if (visit(split.input(), ValueUses.of(split.condition()))) {
            loads.add(scan, loads.neededOf(scan), true);
        }
    }

    /// Plans a node and its inputs. Returns whether its rows may have unread values.
    private boolean visit(PlanNode node, NeededValues needed) {
        return switch (node) {
            case PlanNode.IndexScan scan when scan.access().nearest() != null ->
                    defers(node, needed, leavesUnread(scan.table(), NeededValues.NONE));
            case PlanNode.Scan scan -> passes(node, needed, leavesUnread(scan.table(), needed));
            case PlanNode.Gather gather -> passes(node, needed, visit(gather.scan(), needed));
            case PlanNode.CommonScan scan -> {
                ofCommonTables.merge(scan.id(), needed, NeededValues::plus);
                yield defers(node, needed, true);
            }

            case PlanNode.Project project -> project(project, needed);
            case PlanNode.Materialize _, PlanNode.LockRows _ ->
                    passes(node, needed, visitInputs(node, needed));
            case PlanNode.SetOperation operation when operation.isAppend() ->
                    passes(node, needed, visitInputs(node, needed));
            case PlanNode.MergeAppend append ->
                    passes(node, needed, visitInputs(node, needed.plus(keys(append.keys()))));
            case PlanNode.With with -> with(with, needed);

            case PlanNode.Filter filter -> defers(filter, needed, ValueUses.of(filter.condition()));
            case PlanNode.Limit limit -> defers(limit, needed, NeededValues.NONE);
            case PlanNode.Sort sort -> defers(sort, needed, keys(sort.keys()));
            case PlanNode.TopRows top -> defers(top, needed, keys(top.keys()));
            case PlanNode.IncrementalSort sort -> defers(sort, needed, keys(sort.keys()));
            case PlanNode.PageSort sort -> defers(sort, needed, uses(sort.keys()));
            case PlanNode.Distinct distinct -> defers(distinct, needed, slots(distinct.slots()));
            case PlanNode.Window window -> defers(window, needed, usesOf(window));
            case PlanNode.HashJoin join ->
                    defers(node, needed, join(join, needed, NeededValues.NONE));
            case PlanNode.MergeJoin merge ->
                    defers(node, needed, join(merge.join(), needed, NeededValues.NONE));
            case PlanNode.NestedLoop join ->
                    defers(node, needed, loop(join, needed, NeededValues.NONE));
            case PlanNode.OrderedJoin ordered -> defers(node, needed, ordered(ordered, needed));
            case PlanNode.LookupJoin join -> defers(node, needed, lookup(join, needed));
            case PlanNode.BatchedJoin join -> defers(node, needed, batched(join, needed));
            case PlanNode.LateralJoin join -> defers(node, needed, lateral(join, needed));

            case PlanNode.ProjectSet project -> consumes(node, uses(project.expressions()));
            case PlanNode.Aggregate aggregate -> consumes(node, usesOf(aggregate));
            case PlanNode.StreamAggregate stream -> consumes(node, usesOf(stream.aggregate()));
            case PlanNode.FinalAggregate whole -> visit(whole.aggregate(), needed);
            case PlanNode.Update update ->
                    change(
                            update,
                            update.table(),
                            0,
                            new ValueUses().addAll(update.values()).addAll(update.returning()));
            case PlanNode.Delete delete ->
                    change(delete, delete.table(), 0, new ValueUses().addAll(delete.returning()));
            case PlanNode.Merge merge ->
                    change(merge, merge.table(), merge.sourceWidth(), usesOf(merge));
            case PlanNode.Insert _, PlanNode.SetOperation _, PlanNode.Recursive _ ->
                    consumes(node, NeededValues.ALL);

            case PlanNode.Staged staged -> {
                // Tasks plan their own loads, so any value that a scan leaves unread may arrive.
                visit(staged.input(), NeededValues.NONE);
                yield defers(node, needed, scansLongValues(staged));
            }
            case PlanNode.Given _ -> defers(node, needed, true);
            case PlanNode.PartialAggregate _ -> loadsAll(node);
            case PlanNode.ViewScan _,
                    PlanNode.Values _,
                    PlanNode.FunctionScan _,
                    PlanNode.BatchKeys _ ->
                    false;
        };
    }

    private boolean visitInputs(PlanNode node, NeededValues needed) {
        boolean hasUnread = false;
        for (PlanNode input : node.inputs()) {
            hasUnread |= visit(input, needed);
        }
        return hasUnread;
    }

    /// Records a node whose own rows have the needed values.
    private boolean passes(PlanNode node, NeededValues needed, boolean hasUnread) {
        loads.add(node, hasUnread ? needed : NeededValues.ALL, false);
        return hasUnread;
    }

    private boolean defers(PlanNode.Single node, NeededValues needed, NeededValues own) {
        return defers(node, needed, visit(node.input(), own));
    }

    /// Records a node that leaves the needed values to an operator behind it.
    private boolean defers(PlanNode node, NeededValues needed, boolean hasUnread) {
        loads.add(node, hasUnread ? needed : NeededValues.ALL, hasUnread);
        return hasUnread && !needed.isAll();
    }

    /// Plans a node that returns no unread value.
    private boolean consumes(PlanNode node, NeededValues own) {
        visitInputs(node, own);
        return false;
    }

    /// Plans a node within which no value stays unread.
    private boolean loadsAll(PlanNode node) {
        loads.add(node, NeededValues.ALL, false);
        node.inputs().forEach(this::loadsAll);
        return false;
    }

    private static boolean scansLongValues(PlanNode node) {
        return switch (node) {
            case PlanNode.Gather gather -> scansLongValues(gather.scan());
            case PlanNode.Scan scan -> leavesUnread(scan.table(), NeededValues.NONE);
            default -> node.inputs().stream().anyMatch(ValueLoadPlanner::scansLongValues);
        };
    }

    private static boolean leavesUnread(TableRows table, NeededValues needed) {
        return !needed.isAll()
                && table.mayHaveLongValue(position -> needed.of(position) != Need.WHOLE);
    }

    private boolean project(PlanNode.Project project, NeededValues needed) {
        ValueUses uses = new ValueUses();
        boolean passesUnread = false;
        for (int slot = 0; slot < project.expressions().size(); slot++) {
            Expr expr = project.expressions().get(slot).expr();
            uses.add(expr, needed.of(slot));
            passesUnread |= needed.of(slot) != Need.WHOLE && ValueUses.passesValue(expr);
        }
        return passes(project, needed, visit(project.input(), uses.needed()) && passesUnread);
    }

    /// A common table loads what its readers are known to need, once for all of them. Each reader
    /// loads the rest.
    private boolean with(PlanNode.With with, NeededValues needed) {
        boolean hasUnread = visit(with.body(), needed);
        for (PlanNode.CommonPlan table : with.tables().reversed()) {
            visit(table.plan(), ofCommonTables.getOrDefault(table.id(), NeededValues.ALL));
        }
        return passes(with, needed, hasUnread);
    }

    private boolean ordered(PlanNode.OrderedJoin ordered, NeededValues needed) {
        NeededValues order = keys(ordered.order());
        return ordered.join() instanceof PlanNode.HashJoin join
                ? join(join, needed, order)
                : loop((PlanNode.NestedLoop) ordered.join(), needed, order);
    }

    /// The residual condition reads its values itself, for the pairs whose keys match.
    private boolean join(PlanNode.HashJoin join, NeededValues needed, NeededValues order) {
        NeededValues ofPairs = needed.plus(ValueUses.of(join.residual()));
        boolean left = side(join, join.left(), uses(join.leftKeys()).plus(order), ofPairs);
        boolean right =
                side(join, join.right(), uses(join.rightKeys()), ofPairs.from(join.leftWidth()));
        return left || right;
    }

    private boolean loop(PlanNode.NestedLoop join, NeededValues needed, NeededValues order) {
        NeededValues tested = ValueUses.of(join.condition()).wholly();
        boolean left = side(join, join.left(), tested.plus(order), needed);
        boolean right =
                side(
                        join,
                        join.right(),
                        tested.from(join.leftWidth()),
                        needed.from(join.leftWidth()));
        return left || right;
    }

    private boolean lookup(PlanNode.LookupJoin join, NeededValues needed) {
        NeededValues ofPairs = needed.plus(ValueUses.of(join.residual()));
        return side(join, join.input(), uses(join.access().operands().toList()), ofPairs)
                || (!join.isIndexOnly() && leavesUnread(join.table(), NeededValues.NONE));
    }

    private boolean batched(PlanNode.BatchedJoin join, NeededValues needed) {
        NeededValues ofPairs = needed.plus(ValueUses.of(join.residual()));
        boolean left = side(join, join.left(), uses(join.leftKeys()), ofPairs);
        boolean right = visit(join.right(), uses(join.rightKeys()));
        return left || right;
    }

    private boolean lateral(PlanNode.LateralJoin join, NeededValues needed) {
        NeededValues ofPairs = needed.plus(ValueUses.of(join.condition()));
        boolean left = side(join, join.left(), uses(join.arguments()), ofPairs);
        boolean right = visit(join.right(), NeededValues.NONE);
        return left || right;
    }

    /// Plans an input of a join. If the join repeats its rows, their values are loaded before it.
    ///
    /// @param ofPairs what is needed of the input's columns in each joined row
    private boolean side(PlanNode join, PlanNode input, NeededValues own, NeededValues ofPairs) {
        boolean isRepeated = join.rows() > REPEATING_FACTOR * input.rows();
        return visit(input, isRepeated ? own.plus(ofPairs.wholly()) : own);
    }

    /// Plans the input of a change. The writer keeps an unread value of the target without copying it.
    ///
    /// @param targetSlot where the target's columns begin in the input's rows
    private boolean change(
            PlanNode node, PlanNode.ChangedTable target, int targetSlot, ValueUses uses) {
        int width = target.rows().table().columns().size();
        return consumes(
                node,
                target.rows().table().hasInsteadTriggers()
                        ? NeededValues.ALL
                        : uses.needed().without(targetSlot, targetSlot + width));
    }

    private static ValueUses usesOf(PlanNode.Merge merge) {
        ValueUses uses = new ValueUses().addAll(merge.returning());
        for (PlanNode.MergeBranch branch : merge.branches()) {
            uses.add(branch.condition());
            switch (branch.action()) {
                case PlanNode.MergeAction.Update update -> uses.addAll(update.values());
                case PlanNode.MergeAction.Insert insert -> uses.addAll(insert.row());
                case PlanNode.MergeAction.Delete _, PlanNode.MergeAction.Nothing _ -> {}
            }
        }
        return uses;
    }

    private static NeededValues usesOf(PlanNode.Aggregate aggregate) {
        ValueUses uses = new ValueUses().addAll(aggregate.groups());
        for (PlanNode.GroupedCall call : aggregate.calls()) {
            Need need = ValueUses.onlyCounts(call.call()) ? Need.REFERENCE : Need.WHOLE;
            call.arguments().forEach(argument -> uses.add(argument.expr(), need));
            uses.addAll(call.orderKeys()).add(call.filter());
        }
        return uses.needed();
    }

    private static NeededValues usesOf(PlanNode.Window window) {
        ValueUses uses = new ValueUses().addAll(window.partition()).addAll(window.orderKeys());
        for (PlanNode.FramedCall call : window.calls()) {
            uses.addAll(call.arguments()).add(call.filter());
        }
        return uses.needed();
    }

    private static NeededValues uses(List<Scalar> scalars) {
        return new ValueUses().addAll(scalars).needed();
    }

    private static NeededValues keys(List<SortKey> keys) {
        return slots(keys.stream().map(SortKey::slot).toList());
    }

    private static NeededValues slots(List<Integer> slots) {
        NeededValues.Builder whole = new NeededValues.Builder();
        slots.forEach(slot -> whole.add(slot, Need.WHOLE));
        return whole.build();
    }
}
