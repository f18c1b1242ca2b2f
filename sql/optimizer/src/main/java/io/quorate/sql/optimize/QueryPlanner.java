package io.quorate.sql.optimize;

import com.google.common.base.Throwables;
import io.quorate.common.check.Check;
import io.quorate.common.error.QuorateException;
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
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.RecheckPlan;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.plan.ScalarCompiler;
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
    private final Map<PlanNode, Cost> costs = new IdentityHashMap<>(2);
    private final List<TableRead> reads = new ArrayList<>();
    private Cost totalCost = Cost.ZERO;
    private boolean usedCalcite;

    /// @param changes plans the statements in WITH that change rows
    /// @param expansion replaces tables with their partitions or inheritors
    QueryPlanner(
            Statistics statistics,
            Set<PlannerRule> rules,
            Supplier<Rewriter> rewriter,
            StageChoice stages,
            Function<BoundStatement, PlanNode> changes,
            UnaryOperator<Rel> expansion) {
        this.expansion = expansion;
        this.statistics = statistics;
        this.rules = rules;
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
        return new RecheckPlan(
                recheck,
                new LatePlanning(statistics, rules, rewriter, stages, Map.copyOf(commonTableRows)));
    }

    /// Plans expressions whose partitions are chosen, with a new planner each time.
    private record LatePlanning(
            Statistics statistics,
            Set<PlannerRule> rules,
            Supplier<Rewriter> rewriter,
            StageChoice stages,
            Map<Integer, Double> commonTableRows)
            implements Function<List<Expr>, List<Scalar>> {
        @Override
        public List<Scalar> apply(List<Expr> expressions) {
            QueryPlanner planner =
                    new QueryPlanner(
                            statistics,
                            rules,
                            rewriter,
                            stages,
                            _ -> {
                                throw Check.unreachable("a subquery changes no rows");
                            },
                            UnaryOperator.identity());
            planner.commonTableRows.putAll(commonTableRows);
            return planner.compiler().compileAll(expressions);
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
        return counted(optimize(query, false));
    }

    @Override
    public PlanNode planFirstRow(Rel query) {
        return counted(optimize(query, true));
    }

    private PlanNode counted(CostedPlan plan) {
        costs.put(plan.node(), plan.cost());
        totalCost = totalCost.plus(plan.cost());
        return plan.node();
    }

    @Override
    public CostedPlan lateral(Rel query) {
        CostedPlan plan = laterals.get(query);
        if (plan == null) {
            plan = optimize(query, false);
            laterals.put(query, plan);
            costs.put(plan.node(), plan.cost());
        }
        return plan;
    }

    @Override
    public Map<Integer, Double> commonTableRows() {
        return commonTableRows;
    }

    /// The executor switches to the decorrelated plan once the correlated one has cost as much.
    @Override
    public @Nullable GroupedPlan planGrouped(Rel query, boolean testsExistence, PlanNode single) {
        GroupedQuery grouped =
                rules.contains(PlannerRule.GROUP_SUBQUERIES)
                        ? GroupedQuery.of(query, testsExistence)
                        : null;
        if (grouped == null || !grouped.improves(single)) {
            return null;
        }
        CostedPlan all = optimize(grouped.all(), false);
        Cost once = Check.present(costs.get(single), "the subquery has been planned");
        return new GroupedPlan(
                all.node(),
                compiler().compileAll(grouped.keys()),
                grouped.keyTypes(),
                grouped.calls(),
                optimize(grouped.rest(), testsExistence).node(),
                Rels.outerTables(grouped.all()),
                GroupedQuery.searches(single),
                Math.round(all.cost().divideBy(once)),
                Math.max(1, Math.round(all.cost().rows() / 2)));
    }

    private CostedPlan optimize(Rel bound, boolean firstRowOnly) {
        boolean hasLocks = Rechecks.hasLocks(bound);
        Rel rechecked = hasLocks ? withRechecks(bound) : bound;
        picksForLocks |= hasLocks && Rechecks.picksForLocks(bound, statementTables);
        Rel query = QueryNormalizer.apply(expansion.apply(rechecked), rules);
        CostedPlan fast =
                rules.contains(PlannerRule.FAST_PATH) ? FastPath.plan(query, builder) : null;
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
