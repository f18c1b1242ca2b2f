package io.quorate.sql.optimize;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.AggregateCall;
import io.quorate.sql.algebra.BoundStatement;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rels;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.algebra.WindowCall;
import io.quorate.sql.algebra.WindowFrame;
import io.quorate.sql.catalog.MaterializedQuery;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TablePart;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// Chooses how each relation is computed.
final class PhysicalPlanner {
    private final Statistics statistics;
    private final Set<PlannerRule> rules;
    private final ScalarCompiler compiler;
    private final JoinPlanner joins;
    private final OrderedPlans orderedPlans;
    private final RegionWork regionWork;
    private final StageWork stageWork;

    /// @param rules those to plan by
    /// @param stages what several nodes are to carry out
    /// @param subqueries plans the queries in expressions and on lateral sides, from their beginning
    /// @param changes plans the statements in WITH that change rows
    PhysicalPlanner(
            Statistics statistics,
            Set<PlannerRule> rules,
            StageChoice stages,
            ScalarCompiler.SubqueryPlanner subqueries,
            Function<BoundStatement, PlanNode> changes) {
        this.statistics = statistics;
        this.rules = rules;
        this.compiler = new ScalarCompiler(subqueries);
        this.joins = new JoinPlanner(this, compiler);
        this.orderedPlans = new OrderedPlans(this, joins, compiler, new PlanCost(statistics));
        this.regionWork = new RegionWork(compiler, statistics);
        this.stageWork = new StageWork(regionWork, stages);
        this.subqueries = subqueries;
        this.changes = changes;
    }

    private final ScalarCompiler.SubqueryPlanner subqueries;
    private final Function<BoundStatement, PlanNode> changes;

    Statistics statistics() {
        return statistics;
    }

    ScalarCompiler compiler() {
        return compiler;
    }

    boolean uses(PlannerRule rule) {
        return rules.contains(rule);
    }

    PlanNode plan(Rel rel) {
        return plan(rel, null);
    }

    /// @param wanted the columns that matter to whoever reads the rows, the others may be NULL; null
    ///     for all
    PlanNode plan(Rel rel, @Nullable BitSet wanted) {
        return stageWork.spread(planHere(rel, wanted));
    }

    private PlanNode planHere(Rel rel, @Nullable BitSet wanted) {
        return switch (rel) {
            case Rel.Scan scan -> scan(scan, List.of(), wanted);
            case Rel.Filter filter when filter.input() instanceof Rel.Scan scan ->
                    scan(scan, Exprs.conjuncts(filter.condition()), wanted);
            case Rel.Filter filter ->
                    filter(
                            filter,
                            plan(filter.input(), and(wanted, Exprs.slots(filter.condition()))));
            case Rel.Values values ->
                    new PlanNode.Values(
                            values.rows().stream().map(compiler::compileAll).toList(),
                            values.types(),
                            values.rows().size());
            case Rel.Project project -> project(project, wanted);
            case Rel.ProjectSet project -> {
                PlanNode input = plan(project.input(), slots(project.expressions()));
                yield new PlanNode.ProjectSet(
                        input, compiler.compileAll(project.expressions()), input.rows() * 10);
            }
            case Rel.Join join -> joins.plan(join, wanted);
            case Rel.Lateral lateral -> lateral(lateral, plan(lateral.left()));
            case Rel.Aggregate aggregate -> aggregate(aggregate, wanted);
            case Rel.Window window -> window(window);
            case Rel.Sort sort -> {
                PlanNode ordered = orderedPlans.withoutSort(sort, wanted, null);
                if (ordered != null) {
                    yield ordered;
                }
                PlanNode input = plan(sort.input(), and(wanted, slotsOf(sort)));
                yield new PlanNode.Sort(input, sort.keys(), input.rows());
            }
            case Rel.Limit limit -> limit(limit, wanted);
            case Rel.Distinct distinct -> {
                PlanNode input = plan(distinct.input());
                List<SqlType> types = distinct.input().types();
                yield new PlanNode.Distinct(
                        input,
                        distinct.slots(),
                        distinct.slots().stream().map(types::get).toList(),
                        input.rows());
            }
            case Rel.SetOperation operation -> {
                PlanNode left = plan(operation.left());
                PlanNode right = plan(operation.right());
                double rows =
                        operation.kind() == Rel.SetKind.UNION
                                ? left.rows() + right.rows()
                                : left.rows();
                yield new PlanNode.SetOperation(
                        operation.kind(), operation.all(), left, right, operation.types(), rows);
            }
            case Rel.TableFunction function ->
                    new PlanNode.FunctionScan(
                            function.alias(),
                            compiler.compileAll(function.calls()),
                            function.ordinality(),
                            100);
            case Rel.With with -> with(with);
            case Rel.Change change -> changes.apply(change.statement());
            case Rel.CommonScan scan ->
                    new PlanNode.CommonScan(scan.id(), scan.name(), scan.rows());
            case Rel.Recursive recursive ->
                    new PlanNode.Recursive(
                            recursive.id(),
                            recursive.name(),
                            recursive.all(),
                            plan(recursive.base()),
                            plan(recursive.step()),
                            recursive.types(),
                            100);
            case Rel.LockRows lock -> {
                PlanNode input = plan(lock.input());
                yield new PlanNode.LockRows(input, lock.targets(), input.rows());
            }
        };
    }

    PlanNode filter(Rel.Filter filter, PlanNode input) {
        double selectivity =
                new Selectivity(KnownColumns.of(filter.input())).of(filter.condition());
        return new PlanNode.Filter(
                input,
                compiler.compile(filter.condition()),
                atLeastOne(input.rows() * selectivity));
    }

    /// What is wanted with these columns too.
    static @Nullable BitSet and(@Nullable BitSet wanted, BitSet others) {
        if (wanted == null) {
            return null;
        }
        BitSet all = (BitSet) wanted.clone();
        all.or(others);
        return all;
    }

    static BitSet slots(List<Expr> expressions) {
        BitSet slots = new BitSet();
        expressions.forEach(expression -> slots.or(Exprs.slots(expression)));
        return slots;
    }

    private static BitSet slotsOf(Rel.Sort sort) {
        BitSet slots = new BitSet();
        sort.keys().forEach(key -> slots.set(key.slot()));
        return slots;
    }

    private static double atLeastOne(double rows) {
        return Math.max(1, rows);
    }

    private @Nullable Scalar condition(List<Expr> conjuncts) {
        return conjuncts.isEmpty() ? null : compiler.compile(Exprs.and(conjuncts));
    }

    private static void refuseUnpopulated(TableDescriptor table) {
        MaterializedQuery query = table.query();
        if (query != null && !query.populated()) {
            throw new QuorateException(
                            ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "materialized view \"" + table.name() + "\" has not been populated")
                    .withHint("Use the REFRESH MATERIALIZED VIEW command.");
        }
    }

    private PlanNode scan(Rel.Scan scan, List<Expr> conjuncts, @Nullable BitSet wanted) {
        Relation relation = scan.relation();
        return switch (relation) {
            case SystemView view ->
                    new PlanNode.ViewScan(
                            view,
                            scan.alias(),
                            condition(conjuncts),
                            atLeastOne(100 * new Selectivity(_ -> null).of(Exprs.and(conjuncts))));
            case TableDescriptor table -> scan(scan, table, conjuncts, wanted);
            case TablePart part ->
                    throw Check.unreachable(
                            "the binder puts the table of a partition in its place");
            case ViewDescriptor view ->
                    throw Check.unreachable("the binder puts a view's query in its place");
        };
    }

    private PlanNode scan(
            Rel.Scan scan, TableDescriptor table, List<Expr> conjuncts, @Nullable BitSet wanted) {
        refuseUnpopulated(table);
        double tableRows = statistics.rows(table);
        Selectivity selectivity = new Selectivity(KnownColumns.of(table, 0));
        PlanNode indexed =
                uses(PlannerRule.INDEX_ACCESS)
                        ? indexScan(scan, conjuncts, List.of(), wanted)
                        : null;
        return indexed != null
                ? indexed
                : tableScan(
                        scan,
                        rows(table, wanted, conjuncts),
                        conjuncts,
                        wanted,
                        passed -> atLeastOne(tableRows * selectivity.of(Exprs.and(passed))));
    }

    /// The cheapest index scan with an order, or for an empty order one that beats a table scan; else null.
    @Nullable PlanNode indexScan(
            Rel.Scan scan,
            List<Expr> conjuncts,
            List<AggregateCall.Order> order,
            @Nullable BitSet wanted) {
        if (!(scan.relation() instanceof TableDescriptor table)) {
            return null;
        }
        AccessPaths paths =
                new AccessPaths(
                        compiler,
                        (index, rest) ->
                                !scan.withKey()
                                        && !index.primary()
                                        && rows(table, wanted, rest).isCoveredBy(index));
        AccessPaths.Path path =
                paths.cheapest(
                        table,
                        scan.hidden(),
                        conjuncts,
                        0,
                        AccessPaths::isRowless,
                        statistics.rows(table),
                        order);
        if (path == null) {
            return null;
        }
        Selectivity selectivity = new Selectivity(KnownColumns.of(table, 0));
        return new PlanNode.IndexScan(
                rows(table, wanted, path.rest()),
                scan.alias(),
                scan.withKey(),
                path.access(),
                condition(path.rest()),
                atLeastOne(path.rows() * selectivity.of(Exprs.and(path.rest()))));
    }

    /// The rows of a table, with what is wanted of them and what conditions ask for.
    private static TableRows rows(
            TableDescriptor table, @Nullable BitSet wanted, List<Expr> conditions) {
        return new TableRows(table, and(wanted, slots(conditions)));
    }

    /// What regions cannot ask of a row is asked here, and what stands behind it, so that all is asked in
    /// the same order.
    private PlanNode tableScan(
            Rel.Scan scan,
            TableRows table,
            List<Expr> conjuncts,
            @Nullable BitSet wanted,
            ToDoubleFunction<List<Expr>> rowsThatPass) {
        double rows = rowsThatPass.applyAsDouble(conjuncts);
        int portable =
                uses(PlannerRule.REGION_WORK) ? regionWork.portable(table.table(), conjuncts) : 0;
        boolean sparesRows = wanted != null || portable > 0;
        if (!uses(PlannerRule.REGION_WORK) || !sparesRows || scan.withKey()) {
            return new PlanNode.TableScan(
                    table, scan.alias(), scan.withKey(), condition(conjuncts), rows);
        }
        List<Expr> there = conjuncts.subList(0, portable);
        List<Expr> here = conjuncts.subList(portable, conjuncts.size());
        BitSet all = new BitSet();
        all.set(0, scan.types().size());
        BitSet given = wanted == null ? all : Check.present(and(wanted, slots(here)), "some are");
        PlanNode.TableScan part =
                new PlanNode.TableScan(
                        table,
                        scan.alias(),
                        false,
                        condition(there),
                        here.isEmpty() ? rows : rowsThatPass.applyAsDouble(there));
        PlanNode gathered = regionWork.scan(part, there, given);
        if (gathered == part) {
            return new PlanNode.TableScan(table, scan.alias(), false, condition(conjuncts), rows);
        }
        return here.isEmpty()
                ? gathered
                : new PlanNode.Filter(gathered, compiler.compile(Exprs.and(here)), rows);
    }

    private PlanNode project(Rel.Project project, @Nullable BitSet wanted) {
        List<Expr> expressions = needed(project.expressions(), wanted);
        PlanNode input = plan(project.input(), slots(expressions));
        boolean identity = expressions.size() == project.input().types().size();
        for (int i = 0; identity && i < expressions.size(); i++) {
            identity = expressions.get(i) instanceof Expr.ColumnRef column && column.slot() == i;
        }
        return identity
                ? input
                : new PlanNode.Project(input, compiler.compileAll(expressions), input.rows());
    }

    /// With NULL in the place of what nobody wants.
    static List<Expr> needed(List<Expr> expressions, @Nullable BitSet wanted) {
        if (wanted == null || wanted.cardinality() >= expressions.size()) {
            return expressions;
        }
        List<Expr> needed = new ArrayList<>();
        for (Expr expr : expressions) {
            needed.add(
                    wanted.get(needed.size()) || Exprs.hasSideEffects(expr)
                            ? expr
                            : Expr.Constant.nullOf(expr.type()));
        }
        return needed;
    }

    PlanNode lateral(Rel.Lateral lateral, PlanNode left) {
        PlanNode right = subqueries.plan(lateral.right());
        return new PlanNode.LateralJoin(
                lateral.kind(),
                left,
                right,
                compiler.compileAll(lateral.arguments()),
                condition(Exprs.conjuncts(lateral.condition())),
                lateral.right().types().size(),
                atLeastOne(left.rows() * right.rows()));
    }

    /// Calls that nobody wants are not computed; the rows have NULL in their place.
    private PlanNode aggregate(Rel.Aggregate aggregate, @Nullable BitSet wanted) {
        List<AggregateCall> calls = new ArrayList<>();
        List<Expr> columns = new ArrayList<>();
        for (Expr group : aggregate.groups()) {
            columns.add(new Expr.ColumnRef(columns.size(), group.type()));
        }
        for (AggregateCall call : aggregate.calls()) {
            if (wanted == null
                    || wanted.get(columns.size())
                    || call.children().stream().anyMatch(Exprs::isVolatile)) {
                int slot = aggregate.groups().size() + calls.size();
                columns.add(new Expr.ColumnRef(slot, call.type()));
                calls.add(call);
            } else {
                columns.add(Expr.Constant.nullOf(call.type()));
            }
        }
        int spared = aggregate.calls().size() - calls.size();
        if (spared == 0) {
            return aggregate(aggregate);
        }
        for (int i = 0; i < aggregate.sets().questions().size(); i++) {
            columns.add(new Expr.ColumnRef(columns.size() - spared, SqlType.INT4));
        }
        PlanNode rest =
                aggregate(
                        new Rel.Aggregate(
                                aggregate.input(), aggregate.groups(), calls, aggregate.sets()));
        return new PlanNode.Project(rest, compiler.compileAll(columns), rest.rows());
    }

    private PlanNode aggregate(Rel.Aggregate aggregate) {
        BitSet wanted = slots(aggregate.groups());
        aggregate.calls().forEach(call -> wanted.or(slots(call.children())));
        PlanNode input =
                orderedPlans.aggregateInput(aggregate, wanted, plan(aggregate.input(), wanted));
        List<PlanNode.GroupedCall> calls = new ArrayList<>();
        for (AggregateCall call : aggregate.calls()) {
            Expr filter = call.filter();
            calls.add(
                    new PlanNode.GroupedCall(
                            call,
                            compiler.compileAll(call.arguments()),
                            compiler.compileAll(
                                    call.order().stream().map(AggregateCall.Order::key).toList()),
                            filter == null ? null : compiler.compile(filter)));
        }
        double rows = GroupCount.of(aggregate, input.rows());
        return regionWork.aggregate(
                new PlanNode.Aggregate(
                        input,
                        compiler.compileAll(aggregate.groups()),
                        calls,
                        aggregate.sets(),
                        rows * aggregate.sets().sets().size()));
    }

    private PlanNode window(Rel.Window window) {
        PlanNode input = plan(window.input());
        List<PlanNode.FramedCall> calls = new ArrayList<>();
        for (WindowCall call : window.calls()) {
            Expr filter = call.filter();
            calls.add(
                    new PlanNode.FramedCall(
                            call,
                            compiler.compileAll(call.arguments()),
                            filter == null ? null : compiler.compile(filter),
                            offset(call.frame().start()),
                            offset(call.frame().end())));
        }
        List<Expr> keys = window.order().stream().map(AggregateCall.Order::key).toList();
        return new PlanNode.Window(
                input,
                compiler.compileAll(window.partition()),
                compiler.compileAll(keys),
                window.order(),
                calls,
                window.input().types().size(),
                input.rows());
    }

    private @Nullable Scalar offset(WindowFrame.Bound bound) {
        Expr offset = bound.offset();
        return offset == null ? null : compiler.compile(offset);
    }

    /// A sort below, perhaps under a projection of its rows, keeps only what the limit lets through.
    private PlanNode limit(Rel.Limit limit, @Nullable BitSet wanted) {
        Expr count = limit.limit();
        Expr offset = limit.offset();
        Scalar skipped = offset == null ? null : compiler.compile(offset);
        if (count != null) {
            PlanNode ordered = orderedPlans.withoutSort(limit.input(), wanted, limit);
            if (ordered != null) {
                return new PlanNode.Limit(
                        ordered, compiler.compile(count), skipped, limited(count, ordered));
            }
        }
        boolean keepsTop = uses(PlannerRule.TOP_ROWS);
        if (keepsTop && count != null && limit.input() instanceof Rel.Sort sort) {
            return top(sort, compiler.compile(count), skipped, wanted);
        }
        if (keepsTop
                && count != null
                && limit.input() instanceof Rel.Project project
                && project.input() instanceof Rel.Sort sort
                && project.expressions().stream().noneMatch(Exprs::isVolatile)) {
            PlanNode top =
                    top(sort, compiler.compile(count), skipped, slots(project.expressions()));
            return new PlanNode.Project(
                    top, compiler.compileAll(project.expressions()), top.rows());
        }
        PlanNode all = plan(limit.input(), wanted);
        PlanNode input = count == null ? all : StageWork.rowByRow(all);
        Scalar kept = count == null ? null : compiler.compile(count);
        double rows = limited(count, input);
        return new PlanNode.Limit(
                kept == null ? input : RegionWork.limit(input, kept, skipped, rows),
                kept,
                skipped,
                rows);
    }

    /// A projection that only chooses columns waits for the rows that are kept: regions find these themselves then.
    private PlanNode top(
            Rel.Sort sort, Scalar count, @Nullable Scalar offset, @Nullable BitSet wanted) {
        if (sort.input() instanceof Rel.Project project
                && project.expressions().stream().allMatch(Expr.ColumnRef.class::isInstance)) {
            List<Expr> columns = project.expressions();
            List<SortKey> keys = new ArrayList<>();
            for (SortKey key : sort.keys()) {
                keys.add(key.withSlot(((Expr.ColumnRef) columns.get(key.slot())).slot()));
            }
            PlanNode top = top(new Rel.Sort(project.input(), keys), count, offset, slots(columns));
            return new PlanNode.Project(top, compiler.compileAll(columns), top.rows());
        }
        PlanNode input = plan(sort.input(), and(wanted, slotsOf(sort)));
        double rows = limited(count.expr(), input);
        return new PlanNode.TopRows(
                regionWork.top(input, sort.keys(), count, offset, rows),
                sort.keys(),
                count,
                offset,
                rows);
    }

    private static double limited(@Nullable Expr count, PlanNode input) {
        return count instanceof Expr.Constant constant && constant.value() instanceof Long rows
                ? Math.max(1, Math.min(rows, input.rows()))
                : input.rows();
    }

    private PlanNode with(Rel.With with) {
        List<PlanNode.CommonPlan> tables = new ArrayList<>();
        for (Rel.CommonTable table : with.tables()) {
            PlanNode plan = plan(withRows(table.rel(), tables));
            tables.add(
                    new PlanNode.CommonPlan(table.id(), table.name(), plan, runsOnce(table.rel())));
        }
        PlanNode body = plan(withRows(with.body(), tables));
        return new PlanNode.With(tables, body, body.rows());
    }

    /// A volatile WITH query that depends on nothing around it is not repeated with its subquery.
    private static boolean runsOnce(Rel query) {
        return Rels.isVolatile(query)
                && !Rels.isCorrelated(query)
                && Rels.outerTables(query).isEmpty();
    }

    /// The relation knowing how many rows to expect of common tables.
    private static Rel withRows(Rel rel, List<PlanNode.CommonPlan> tables) {
        return Rels.rewrite(
                rel,
                each -> {
                    for (PlanNode.CommonPlan table : tables) {
                        if (each instanceof Rel.CommonScan scan && scan.id() == table.id()) {
                            return scan.withRows(table.plan().rows());
                        }
                    }
                    return each;
                });
    }
}
