package io.quorate.sql.optimize;

import com.google.common.base.Throwables;
import io.quorate.common.check.Check;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.algebra.BoundStatement;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rechecks;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rels;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.cost.CostedPlan;
import io.quorate.sql.optimize.distribute.Distribution;
import io.quorate.sql.optimize.distribute.RegionPushdown;
import io.quorate.sql.optimize.metadata.StatementScope;
import io.quorate.sql.optimize.normalize.QueryNormalizer;
import io.quorate.sql.optimize.option.PlannerRule;
import io.quorate.sql.optimize.option.StageChoice;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.range.TableRead;
import io.quorate.sql.optimize.rel.LogicalScan;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.optimize.rel.ToCalcite;
import io.quorate.sql.optimize.rewrite.GroupedQuery;
import io.quorate.sql.optimize.rewrite.Rewriter;
import io.quorate.sql.optimize.search.PlanSearch;
import io.quorate.sql.optimize.statistics.Statistics;
import io.quorate.sql.plan.GroupedPlan;
import io.quorate.sql.plan.LateGroupedPlan;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.RecheckPlan;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.plan.ScalarCompiler;
import io.quorate.sql.plan.Subplan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.calcite.rel.RelNode;
import org.jspecify.annotations.Nullable;

/// Plans the queries of one statement: its source, its subqueries and its lateral joins. Each is optimized by
/// itself, on the fast path or by Calcite.
final class QueryPlanner implements ScalarCompiler.SubqueryPlanner, StatementScope {
    private final Statistics statistics;
    private final Set<PlannerRule> rules;
    private final int joinCollapseLimit;
    private final Supplier<Rewriter> rewriter;
    private final StageChoice stages;
    private final PlanBuilder builder;
    private final UnaryOperator<Rel> expansion;
    private final Map<Integer, Double> commonTableRows = new HashMap<>();

    /// The common tables around the whole statement, by id.
    private final Map<Integer, Rel> statementTables = new HashMap<>();

    /// Whether a query so far picks rows, which it may pass to a correlated subquery that locks them.
    private boolean picksForLocks;

    private final Map<Rel, CostedPlan> laterals = new IdentityHashMap<>(2);
    private final Map<PlanNode, Run> runs = new IdentityHashMap<>(2);
    private final List<TableRead> reads = new ArrayList<>();
    private Cost totalCost = Cost.ZERO;
    private boolean usedCalcite;

    /// The cost of one run of each correlated query so far, except those that will stop scanning
    /// their tables for each row.
    private Cost costForEachRow = Cost.ZERO;

    /// What one run of a plan costs, and the subqueries without arguments in the plan.
    private record Run(Cost cost, List<Subplan> initPlans) {}

    /// @param changes plans the statements in WITH that change rows
    /// @param expansion replaces tables with their partitions or inheritors
    QueryPlanner(
            Statistics statistics,
            Set<PlannerRule> rules,
            int joinCollapseLimit,
            Supplier<Rewriter> rewriter,
            StageChoice stages,
            Function<BoundStatement, PlanNode> changes,
            UnaryOperator<Rel> expansion) {
        this.expansion = expansion;
        this.statistics = statistics;
        this.rules = rules;
        this.joinCollapseLimit = joinCollapseLimit;
        this.rewriter = rewriter;
        this.stages = stages;
        ScalarCompiler compiler = new ScalarCompiler(this, rules.contains(PlannerRule.HASH_LISTS));
        RegionPushdown pushdown = new RegionPushdown(compiler, statistics, rules);
        this.builder =
                new PlanBuilder(
                        compiler,
                        pushdown,
                        new Distribution(pushdown, stages),
                        changes,
                        this::planLater,
                        rules.contains(PlannerRule.BATCH_LOCKS));
    }

    Map<Integer, Rel> statementTables() {
        return statementTables;
    }

    @Nullable RecheckPlan planRecheck(Rel.@Nullable Recheck recheck) {
        return recheck == null ? null : planLater(recheck.mapExpressions(this::expandSubqueries));
    }

    /// Partitions are chosen now, so that the statement locks them, and the later planning shares no state with this planner.
    private Expr expandSubqueries(Expr expr) {
        return Exprs.rewrite(
                expr,
                each ->
                        each instanceof Expr.Subquery subquery
                                ? subquery.withQuery(expanded(subquery), subquery.type())
                                : each);
    }

    private Rel expanded(Expr.Subquery subquery) {
        Rel query = subquery.query();
        return expansion.apply(subquery.arguments().isEmpty() ? withRechecks(query) : query);
    }

    private Rel withRechecks(Rel query) {
        return Rechecks.attach(query, statementTables, picksForLocks, this::expandSubqueries);
    }

    private RecheckPlan planLater(Rel.Recheck recheck) {
        return new RecheckPlan(recheck, latePlanning()::compileAll);
    }

    private LatePlanning latePlanning() {
        return new LatePlanning(
                statistics,
                rules,
                joinCollapseLimit,
                rewriter,
                stages,
                Map.copyOf(commonTableRows));
    }

    /// Plans expressions and queries whose partitions are chosen, with a new planner each time.
    private record LatePlanning(
            Statistics statistics,
            Set<PlannerRule> rules,
            int joinCollapseLimit,
            Supplier<Rewriter> rewriter,
            StageChoice stages,
            Map<Integer, Double> commonTableRows) {
        List<Scalar> compileAll(List<Expr> expressions) {
            return newPlanner().compiler().compileAll(expressions);
        }

        /// @param initPlans those of the plan for single arguments, whose results both plans share
        GroupedPlan plan(GroupedQuery query, boolean testsExistence, List<Subplan> initPlans) {
            QueryPlanner planner = newPlanner();
            planner.compiler().inherit(initPlans);
            CostedPlan all = planner.optimize(query.all(), false);
            Cost cost = all.cost().plus(planner.costForEachRow.multiplyBy(all.cost().rows()));
            return new GroupedPlan(
                    all.node(),
                    planner.compiler().compileAll(query.keys()),
                    query.keyTypes(),
                    query.calls(),
                    planner.optimize(query.rest(), testsExistence).node(),
                    cost.total(),
                    cost.rows());
        }

        private QueryPlanner newPlanner() {
            QueryPlanner planner =
                    new QueryPlanner(
                            statistics,
                            rules,
                            joinCollapseLimit,
                            rewriter,
                            stages,
                            _ -> {
                                throw Check.unreachable("a subquery changes no rows");
                            },
                            UnaryOperator.identity());
            planner.commonTableRows.putAll(commonTableRows);
            return planner;
        }
    }

    boolean uses(PlannerRule rule) {
        return rules.contains(rule);
    }

    ScalarCompiler compiler() {
        return builder.compiler();
    }

    Statistics statistics() {
        return statistics;
    }

    /// The scans of the queries that Calcite has optimized so far, with their conditions.
    List<TableRead> reads() {
        return reads;
    }

    private RelNode noteReads(RelNode node) {
        RelNode logical = Nodes.logical(node);
        if (logical instanceof LogicalScan scan) {
            reads.add(scan.read());
        }
        logical.getInputs().forEach(this::noteReads);
        return node;
    }

    /// How the queries so far were planned, and what one run of each costs.
    PhysicalPlan.Planning planning() {
        return new PhysicalPlan.Planning(
                usedCalcite ? PhysicalPlan.Path.CALCITE : PhysicalPlan.Path.FAST,
                totalCost.total());
    }

    @Override
    public PlanNode plan(Rel query) {
        return counted(planRun(query, false));
    }

    @Override
    public PlanNode planFirstRow(Rel query) {
        return counted(planRun(query, true));
    }

    private CostedPlan planRun(Rel query, boolean firstRowOnly) {
        int mark = compiler().mark();
        CostedPlan plan = optimize(query, firstRowOnly);
        runs.put(plan.node(), new Run(plan.cost(), compiler().initPlansSince(mark)));
        return plan;
    }

    private PlanNode counted(CostedPlan plan) {
        totalCost = totalCost.plus(plan.cost());
        return plan.node();
    }

    @Override
    public CostedPlan lateral(Rel query) {
        CostedPlan plan = laterals.get(query);
        if (plan == null) {
            plan = planRun(query, false);
            laterals.put(query, plan);
        }
        return plan;
    }

    @Override
    public Map<Integer, Double> commonTableRows() {
        return commonTableRows;
    }

    @Override
    public @Nullable LateGroupedPlan planGrouped(
            Rel query, boolean testsExistence, PlanNode single) {
        Run run = Check.present(runs.get(single), "the subquery has been planned");
        GroupedQuery divided =
                rules.contains(PlannerRule.GROUP_SUBQUERIES)
                        ? GroupedQuery.of(query, testsExistence)
                        : null;
        boolean searches = GroupedQuery.searches(single);
        if (divided == null || divided.runsRoutineAhead(searches)) {
            costForEachRow = costForEachRow.plus(run.cost());
            return null;
        }
        if (searches) {
            costForEachRow = costForEachRow.plus(run.cost());
        }
        // Partitions are chosen now, so that the statement locks them.
        GroupedQuery grouped =
                new GroupedQuery(
                        expansion.apply(divided.all()),
                        divided.keys().stream().map(this::expandSubqueries).toList(),
                        divided.keyTypes(),
                        divided.calls(),
                        expansion.apply(divided.rest()));
        // The cached plan will keep the second one, but its size is fixed when it enters the cache.
        StatementMemory.addToPlan(bytesOf(grouped.all()) + bytesOf(grouped.rest()));
        LatePlanning later = latePlanning();
        // Holding rows is no cheaper than searching for them, unless the search reads others too.
        boolean isCounted = searches && grouped.calls().isEmpty();
        return new LateGroupedPlan(
                () -> later.plan(grouped, testsExistence, run.initPlans()),
                Rels.outerTables(grouped.all()),
                searches,
                isCounted ? 0 : run.cost().total(),
                run.cost().rows());
    }

    /// Estimates the memory of a query's plan from its operators and expressions.
    private static long bytesOf(Rel query) {
        List<Rel> operators = new ArrayList<>();
        Rels.walk(query, operators::add);
        long parts = operators.size();
        for (Rel operator : operators) {
            parts += Rels.expressions(operator).stream().mapToLong(QueryPlanner::nodesOf).sum();
        }
        return parts * StatementMemory.EXPRESSION_BYTES;
    }

    private static long nodesOf(Expr expr) {
        return 1 + expr.children().stream().mapToLong(QueryPlanner::nodesOf).sum();
    }

    private CostedPlan optimize(Rel bound, boolean firstRowOnly) {
        boolean hasLocks = Rechecks.hasLocks(bound);
        Rel rechecked = hasLocks ? withRechecks(bound) : bound;
        picksForLocks |= hasLocks && Rechecks.picksForLocks(bound, statementTables);
        Rel query = QueryNormalizer.apply(expansion.apply(rechecked), rules);
        CostedPlan fast =
                rules.contains(PlannerRule.FAST_PATH) ? FastPath.plan(query, builder, rules) : null;
        if (fast != null) {
            return fast;
        }
        usedCalcite = true;
        // First, so that all threads initialize Calcite's classes in the same order and cannot
        // deadlock there.
        Rewriter loaded = rewriter.get();
        try {
            return PlanSearch.cheapest(
                    cluster ->
                            noteReads(
                                    loaded.rewrite(
                                            new ToCalcite(cluster, statistics).convert(query))),
                    firstRowOnly,
                    rules,
                    joinCollapseLimit,
                    this,
                    builder);
        } catch (RuntimeException failure) {
            // Calcite wraps what a rule throws, such as a cancellation.
            for (Throwable cause : Throwables.getCausalChain(failure)) {
                if (cause instanceof QuorateException error) {
                    throw error;
                }
            }
            throw failure;
        }
    }
}
