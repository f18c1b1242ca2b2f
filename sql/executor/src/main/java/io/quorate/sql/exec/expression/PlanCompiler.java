package io.quorate.sql.exec.expression;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.catalog.part.TriggerDescriptor.Event;
import io.quorate.sql.exec.runtime.Batching;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Evaluators;
import io.quorate.sql.exec.runtime.GroupedSubquery;
import io.quorate.sql.plan.ConversionPlan;
import io.quorate.sql.plan.DistanceBound;
import io.quorate.sql.plan.GroupedPlan;
import io.quorate.sql.plan.IndexAccess;
import io.quorate.sql.plan.LateGroupedPlan;
import io.quorate.sql.plan.PartitionGuard;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.plan.Subplan;
import io.quorate.sql.plan.TableKeys;
import io.quorate.sql.plan.ViewSearch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Compiles every expression of a plan, including those of its subqueries and referential actions.
public final class PlanCompiler {
    private final IdentityHashMap<Scalar, Evaluator> compiled = new IdentityHashMap<>(8);
    private final IdentityHashMap<LateGroupedPlan, GroupedSubquery> grouped =
            new IdentityHashMap<>(0);

    /// Foreign keys may form cycles.
    private final Set<TableKeys> visited = new HashSet<>();

    /// The partitions of a referenced table share these.
    private final Set<PlanNode> searches = Collections.newSetFromMap(new IdentityHashMap<>(0));

    private final Batching batching = new Batching();
    private final ValueLoadPlanner valueLoads = new ValueLoadPlanner();
    private final Demands demands = new Demands();

    /// The nodes that have exactly one source of side effects in or below them.
    private final Set<PlanNode> withOneEffect = Collections.newSetFromMap(new IdentityHashMap<>(8));

    /// How many nodes and expressions with side effects were met so far.
    private int effects;

    /// How many of those only read or compute a common table.
    private int commonTables;

    /// The expressions that were met so far, in order.
    private final List<Scalar> met = new ArrayList<>();

    /// The nodes that are read to their end, and could look ahead if the common tables below them have no side effects.
    private final List<PlanNode> overCommonTables = new ArrayList<>(0);

    /// The ids of the recursions around the current node. Their working tables are complete before they are read.
    private final Set<Integer> workingTables = new HashSet<>();

    /// The nodes that may call a volatile routine, in or below them.
    private final Set<PlanNode> withRoutineCalls =
            Collections.newSetFromMap(new IdentityHashMap<>(0));

    /// How many calls of volatile routines were met so far, and common tables, which may hide one.
    private int routineCalls;

    /// See [Evaluators#goesRowByRow].
    private final Set<PlanNode> rowByRow = Collections.newSetFromMap(new IdentityHashMap<>(0));

    /// Whether an expression so far [uses session state][BatchingRules#usesSessionState].
    private boolean usesSessionState;

    private boolean changesSettings;
    private boolean callsVolatileRoutine;
    private boolean hasVolatileExpression;

    private PlanCompiler() {}

    public static Evaluators compile(List<PlanNode> roots) {
        return compile(roots, List.of());
    }

    /// @param generated columns that are computed besides
    public static Evaluators compile(
            List<PlanNode> roots, List<PlanNode.GeneratedColumn> generated) {
        PlanCompiler compiler = new PlanCompiler();
        roots.forEach(compiler.valueLoads::addQuery);
        roots.forEach(root -> compiler.node(root, Demands.Demand.ALL));
        compiler.generated(generated);
        if (compiler.effects == compiler.commonTables) {
            compiler.overCommonTables.forEach(compiler.batching::addLookaheadIfDrained);
        }
        if (compiler.callsVolatileRoutine) {
            compiler.rowByRow.addAll(compiler.withRoutineCalls);
        }
        return compiler.evaluators(
                compiler.changesSettings ? new Batching() : compiler.batching,
                compiler.rowByRow.isEmpty() ? Set.of() : compiler.rowByRow);
    }

    /// Compiles the plan of a stage's tasks, which has no side effects.
    public static Evaluators compileStage(PlanNode root) {
        PlanCompiler compiler = new PlanCompiler();
        compiler.valueLoads.addStage(root);
        compiler.node(root, Demands.Demand.ALL);
        return compiler.evaluators(compiler.batching, Set.of());
    }

    /// The expressions of a table's constraints and referential actions.
    public static Evaluators compile(PlanNode.ChangedTable table) {
        return new PlanCompiler().table(table).evaluators(new Batching(), Set.of());
    }

    public static Evaluators compile(ConversionPlan conversion) {
        PlanCompiler compiler = new PlanCompiler();
        compiler.scalars(conversion.columns());
        compiler.generated(conversion.generated());
        compiler.checks(conversion.checks());
        return compiler.evaluators(compiler.batching, Set.of());
    }

    public static Evaluators compileGenerated(List<PlanNode.GeneratedColumn> columns) {
        PlanCompiler compiler = new PlanCompiler();
        compiler.generated(columns);
        return compiler.evaluators(compiler.batching, Set.of());
    }

    private static Evaluators compileGrouped(GroupedPlan grouped) {
        PlanCompiler compiler = new PlanCompiler();
        compiler.valueLoads.addGrouped(grouped);
        compiler.node(grouped.plan());
        compiler.workingTables.add(GroupedPlan.MATCHES);
        compiler.node(grouped.rest());
        compiler.scalars(grouped.keys());
        return compiler.evaluators(compiler.batching, Set.of());
    }

    private Evaluators evaluators(Batching usedBatching, Set<PlanNode> usedRowByRow) {
        return new Evaluators(
                compiled,
                grouped,
                usedBatching,
                valueLoads.loads(),
                callsVolatileRoutine,
                hasVolatileExpression,
                usesSessionState,
                usedRowByRow);
    }

    private void node(PlanNode node) {
        node(node, Demands.Demand.UNKNOWN);
    }

    private void node(PlanNode node, Demands.Demand demand) {
        int effectsBefore = effects;
        int routineCallsBefore = routineCalls;
        int metBefore = met.size();
        parts(node, demand);
        if (node instanceof PlanNode.LockRows lock
                && lock.batched()
                && demand != Demands.Demand.UNKNOWN
                && effects == effectsBefore) {
            batching.addLocksAhead(lock);
        }
        planLookahead(node, demand, effects == effectsBefore);
        countEffects(node);
        switch (node) {
            case PlanNode.TableScan scan -> guard(scan.guard()).scalar(scan.filter());
            case PlanNode.Materialize shared -> guard(shared.guard());
            case PlanNode.IndexScan scan -> access(scan.access(), scan.filter());
            case PlanNode.ViewScan scan -> view(scan);
            case PlanNode.Values values -> values(values);
            case PlanNode.FunctionScan scan -> scalars(scan.calls());
            case PlanNode.Project project -> scalars(project.expressions());
            case PlanNode.ProjectSet project -> scalars(project.expressions());
            case PlanNode.Filter filter -> scalar(filter.condition());
            case PlanNode.HashJoin join -> join(join);
            case PlanNode.MergeJoin merge -> join(merge.join());
            case PlanNode.NestedLoop join -> scalar(join.condition());
            case PlanNode.OrderedJoin ordered -> {
                if (ordered.join() instanceof PlanNode.HashJoin join) {
                    join(join);
                } else {
                    scalar(((PlanNode.NestedLoop) ordered.join()).condition());
                }
            }
            case PlanNode.LookupJoin join ->
                    access(join.access(), join.filter()).scalar(join.residual());
            case PlanNode.BatchedJoin join ->
                    scalars(join.leftKeys()).scalars(join.rightKeys()).scalar(join.residual());
            case PlanNode.BatchKeys _ -> {}
            case PlanNode.LateralJoin join ->
                    scalars(join.arguments()).scalar(join.condition()).grouped(join.grouped());
            case PlanNode.Aggregate aggregate -> aggregate(aggregate);
            case PlanNode.StreamAggregate stream -> aggregate(stream.aggregate());
            case PlanNode.Gather gather -> {
                node(gather.scan());
                scalars(gather.arguments()).scalar(gather.limit()).scalar(gather.offset());
            }
            case PlanNode.FinalAggregate whole -> node(whole.aggregate());
            case PlanNode.Window window -> window(window);
            case PlanNode.Limit limit -> scalar(limit.limit()).scalar(limit.offset());
            case PlanNode.TopRows top -> scalar(top.limit()).scalar(top.offset());
            case PlanNode.IncrementalSort sort -> scalar(sort.limit()).scalar(sort.offset());
            case PlanNode.PageSort sort ->
                    scalars(sort.keys()).scalar(sort.limit()).scalar(sort.offset());
            case PlanNode.MergeAppend _ -> {}
            case PlanNode.Insert insert -> insert(insert);
            case PlanNode.Update update -> update(update);
            case PlanNode.Delete delete -> table(delete.table()).scalars(delete.returning());
            case PlanNode.Merge merge -> merge(merge);
            // Runs only at the regions, which compile the fragment.
            case PlanNode.PartialAggregate _ -> {}
            case PlanNode.Staged _, PlanNode.Given _, PlanNode.Sort _, PlanNode.Distinct _ -> {}
            case PlanNode.SetOperation _, PlanNode.With _, PlanNode.CommonScan _ -> {}
            case PlanNode.Recursive _, PlanNode.LockRows _ -> {}
        }
        if (effects == effectsBefore && valueLoads.loads().loadedBehind(node) != null) {
            batching.addLoadsAhead(
                    node,
                    met.subList(metBefore, met.size()).stream()
                            .allMatch(each -> Exprs.isImmutable(each.expr())));
        }
        if (effects == effectsBefore + 1) {
            withOneEffect.add(node);
        }
        routineCalls += node instanceof PlanNode.CommonScan ? 1 : 0;
        if (routineCalls > routineCallsBefore) {
            withRoutineCalls.add(node);
        }
    }

    private void parts(PlanNode node, Demands.Demand demand) {
        if (node instanceof PlanNode.Recursive recursive) {
            workingTables.add(recursive.id());
            demands.forEachPart(node, demand, this::node);
            workingTables.remove(recursive.id());
        } else {
            demands.forEachPart(node, demand, this::node);
        }
    }

    private void planLookahead(PlanNode node, Demands.Demand demand, boolean isInputPure) {
        if (BatchingRules.looksAhead(node, isInputPure)) {
            batching.addLookahead(node);
        } else if (demand == Demands.Demand.ALL && BatchingRules.looksAhead(node, true)) {
            overCommonTables.add(node);
        }
        PlanNode.Filter split = BatchingRules.splitScan(node);
        if (split != null) {
            batching.addSplitScan(node, split);
            valueLoads.addSplitScan(node, split);
        }
    }

    private void countEffects(PlanNode node) {
        if (BatchingRules.hasEffects(node)
                && !(node instanceof PlanNode.CommonScan scan
                        && workingTables.contains(scan.id()))) {
            effects++;
            commonTables +=
                    node instanceof PlanNode.CommonScan || node instanceof PlanNode.Recursive
                            ? 1
                            : 0;
        }
    }

    /// Constants, of which there may be a million, need no evaluator.
    private void values(PlanNode.Values values) {
        for (List<Scalar> tuple : values.tuples()) {
            for (Scalar cell : tuple) {
                if (!(cell.expr() instanceof Expr.Constant)) {
                    scalar(cell);
                }
            }
        }
    }

    private PlanCompiler access(IndexAccess access, @Nullable Scalar filter) {
        scalars(access.operands().toList());
        IndexAccess.Nearest nearest = access.nearest();
        if (nearest != null) {
            scalar(nearest.indexed()).scalar(nearest.measurable());
            DistanceBound bound = nearest.bound();
            if (bound != null) {
                scalar(bound.condition()).scalars(bound.factors());
            }
        }
        IndexAccess.Recheck recheck = access.recheck();
        if (recheck != null) {
            scalar(recheck.condition());
        }
        return guard(access.guard()).scalar(filter);
    }

    private void view(PlanNode.ViewScan scan) {
        scalar(scan.filter()).scalars(scan.columnConditions());
        ViewSearch search = scan.search();
        if (search != null) {
            scalars(search.operands()).scalar(search.schema());
        }
    }

    private PlanCompiler guard(@Nullable PartitionGuard guard) {
        return guard == null ? this : scalars(guard.operands());
    }

    private void join(PlanNode.HashJoin join) {
        scalars(join.leftKeys()).scalars(join.rightKeys()).scalar(join.residual());
    }

    private void aggregate(PlanNode.Aggregate aggregate) {
        scalars(aggregate.groups());
        for (PlanNode.GroupedCall call : aggregate.calls()) {
            scalars(call.arguments()).scalars(call.orderKeys()).scalar(call.filter());
        }
    }

    private void window(PlanNode.Window window) {
        scalars(window.partition()).scalars(window.orderKeys());
        if (window.runCondition() != null) {
            scalar(window.runCondition().bound());
        }
        for (PlanNode.FramedCall call : window.calls()) {
            scalars(call.arguments()).scalar(call.filter());
            scalar(call.startOffset()).scalar(call.endOffset());
        }
    }

    private void insert(PlanNode.Insert insert) {
        boolean isObserved =
                usesSessionState
                        && BatchingRules.observesRows(
                                insert.table(), Event.INSERT, insert.returning());
        table(insert.table()).scalars(insert.returning());
        if (isObserved) {
            rowByRow.add(insert);
            rowByRow.add(insert.input());
        } else if (insert.input() instanceof PlanNode.Project project
                && withOneEffect.contains(project)) {
            int position = BatchingRules.sequenceColumn(project);
            if (position >= 0) {
                batching.addSequenceColumn(insert, position);
            }
        }
        PlanNode.OnConflict conflict = insert.conflict();
        if (conflict != null) {
            scalars(conflict.values()).scalar(conflict.filter());
        }
    }

    private void update(PlanNode.Update update) {
        table(update.table()).scalars(update.values()).scalars(update.returning());
        if (BatchingRules.usesSessionState(update.values())
                && BatchingRules.observesRows(update.table(), Event.UPDATE, update.returning())) {
            rowByRow.add(update);
        }
    }

    private void merge(PlanNode.Merge merge) {
        table(merge.table()).scalars(merge.returning());
        for (PlanNode.MergeBranch branch : merge.branches()) {
            scalar(branch.condition());
            switch (branch.action()) {
                case PlanNode.MergeAction.Update update ->
                        mergeValues(merge, Event.UPDATE, update.values());
                case PlanNode.MergeAction.Insert insert ->
                        mergeValues(merge, Event.INSERT, insert.row());
                case PlanNode.MergeAction.Delete _, PlanNode.MergeAction.Nothing _ -> {}
            }
        }
    }

    private void mergeValues(PlanNode.Merge merge, Event event, List<Scalar> values) {
        scalars(values);
        if (BatchingRules.usesSessionState(values)
                && BatchingRules.observesRows(merge.table(), event, merge.returning())) {
            rowByRow.add(merge);
        }
    }

    private PlanCompiler table(PlanNode.ChangedTable table) {
        generated(table.generated());
        checks(table.checks());
        checks(table.viewChecks());
        if (table.members() != null && !visited.contains(table.keys())) {
            visited.add(table.keys());
            scalars(table.members().keys());
            table.stored().forEach(this::table);
        }
        if (visited.add(table.keys())) {
            for (TableKeys.Dependent dependent : table.keys().dependents()) {
                if (searches.add(dependent.rows())) {
                    valueLoads.addTargets(dependent.rows());
                    node(dependent.rows());
                }
                table(dependent.table())
                        .scalars(dependent.defaults())
                        .scalars(dependent.domainChecks());
            }
        }
        return this;
    }

    private void generated(List<PlanNode.GeneratedColumn> columns) {
        columns.forEach(column -> scalar(column.value()));
    }

    private void checks(List<PlanNode.NamedCheck> checks) {
        checks.forEach(check -> scalar(check.condition()));
    }

    private PlanCompiler scalars(@Nullable List<Scalar> scalars) {
        if (scalars != null) {
            scalars.forEach(this::scalar);
        }
        return this;
    }

    private PlanCompiler scalar(@Nullable Scalar scalar) {
        if (scalar == null) {
            return this;
        }
        met.add(scalar);
        if (Exprs.hasSideEffects(scalar.expr())) {
            effects++;
            hasVolatileExpression |= Exprs.isVolatile(scalar.expr());
            if (Exprs.callsRoutine(scalar.expr())) {
                callsVolatileRoutine = true;
                routineCalls++;
            }
        }
        if (compiled.containsKey(scalar)) {
            return this;
        }
        usesSessionState |= BatchingRules.usesSessionState(scalar.expr());
        changesSettings |= BatchingRules.changesSettings(scalar.expr());
        compiled.put(scalar, ExpressionCompiler.evaluatorOf(scalar));
        for (Subplan subplan : scalar.subplans()) {
            valueLoads.addQuery(subplan.plan());
            node(subplan.plan(), Demands.of(subplan.subquery()));
            grouped(subplan.grouped());
        }
        return this;
    }

    private void grouped(@Nullable LateGroupedPlan late) {
        if (late != null) {
            grouped.put(late, new GroupedSubquery(late, PlanCompiler::compileGrouped));
        }
    }
}
