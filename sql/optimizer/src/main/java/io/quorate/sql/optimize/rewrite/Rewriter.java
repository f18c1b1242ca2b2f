package io.quorate.sql.optimize.rewrite;

import io.quorate.common.check.Check;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.option.PlannerRule;
import io.quorate.sql.optimize.statistics.Statistics;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.calcite.plan.Contexts;
import org.apache.calcite.plan.RelOptRule;
import org.apache.calcite.plan.RelRule;
import org.apache.calcite.plan.hep.HepMatchOrder;
import org.apache.calcite.plan.hep.HepPlanner;
import org.apache.calcite.plan.hep.HepProgram;
import org.apache.calcite.plan.hep.HepProgramBuilder;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.RelFactories;
import org.apache.calcite.rel.rules.CoreRules;
import org.apache.calcite.tools.Programs;
import org.apache.calcite.tools.RelBuilder;
import org.apache.calcite.tools.RelBuilderFactory;

/// Rewrites a logical plan in phases. Immutable and shared by all sessions.
///
/// No rule folds or simplifies an expression: Calcite's rules for that assume other semantics than
/// PostgreSQL's.
public final class Rewriter {
    /// A phase ends after this many rule firings. A budget in time would make plans irreproducible.
    private static final int FIRINGS_MAX = 10_000;

    private static final RelBuilderFactory BUILDER =
            RelBuilder.proto(
                    Contexts.of(
                            RelFactories.DEFAULT_STRUCT,
                            RelBuilder.Config.DEFAULT
                                    .withSimplify(false)
                                    .withSimplifyLimit(false)
                                    .withSimplifyValues(false)
                                    .withPushJoinCondition(false)));

    private final Set<PlannerRule> enabled;
    private final HepProgram untilInference;
    private final HepProgram afterInference;

    public Rewriter(Set<PlannerRule> enabled, Statistics statistics) {
        this.enabled = enabled;
        Decorrelation decorrelation = new Decorrelation(statistics, enabled);
        List<RelOptRule> subqueryRemoval =
                rules(
                        when(PlannerRule.UNNEST_SUBQUERIES, new SubqueryToJoinRule(decorrelation)),
                        when(
                                PlannerRule.DECORRELATE_LATERALS,
                                new LateralToJoinRule(decorrelation)));
        List<RelOptRule> pushdown =
                rules(
                        when(PlannerRule.MERGE_FILTERS, core(CoreRules.FILTER_MERGE)),
                        when(
                                PlannerRule.FILTER_BELOW_PROJECTION,
                                core(CoreRules.FILTER_PROJECT_TRANSPOSE)),
                        when(PlannerRule.FILTER_BELOW_PROJECTION, new VolatileGuardRule()),
                        when(PlannerRule.FILTER_INTO_JOIN, new OuterJoinReductionRule()),
                        when(PlannerRule.FILTER_INTO_JOIN, core(filterIntoJoin())),
                        when(PlannerRule.FILTER_INTO_JOIN, new FilterIntoMultiJoinRule()),
                        when(
                                PlannerRule.FILTER_BELOW_SET_OPERATION,
                                core(CoreRules.FILTER_SET_OP_TRANSPOSE)),
                        when(PlannerRule.TRANSPOSE_FILTERS, new FilterTransposeRule()),
                        when(PlannerRule.FILTER_INTO_JOIN, new AntiJoinRule()),
                        when(PlannerRule.MOVE_OUTER_JOINS, new JoinBelowLateralRule()),
                        List.of(new JoinConditionRule(), new MultiJoinRule()),
                        when(PlannerRule.MERGE_PROJECTIONS, core(CoreRules.PROJECT_MERGE)),
                        when(PlannerRule.REMOVE_PROJECTIONS, core(CoreRules.PROJECT_REMOVE)),
                        when(PlannerRule.PULL_UP_PROJECTIONS, new ProjectPullUpRule()),
                        when(PlannerRule.PULL_UP_PROJECTIONS, new QueryVectorRule()));

        this.untilInference = program(List.of(subqueryRemoval, pushdown));
        this.afterInference = program(List.of(pushdown));
    }

    public RelNode rewrite(RelNode root) {
        RelNode pushed = run(untilInference, root);
        RelNode inferred = new PredicateInference(enabled).apply(pushed);
        return new ColumnPruning(enabled)
                .apply(inferred == pushed ? pushed : run(afterInference, inferred));
    }

    private static RelNode run(HepProgram program, RelNode root) {
        HepPlanner planner = new HepPlanner(program, null, true, null, Cost.FACTORY);
        planner.setRoot(root);
        return planner.findBestExp();
    }

    private static HepProgram program(List<List<RelOptRule>> phases) {
        HepProgramBuilder program =
                new HepProgramBuilder()
                        .addMatchOrder(HepMatchOrder.TOP_DOWN)
                        .addMatchLimit(FIRINGS_MAX);
        phases.forEach(program::addRuleCollection);
        return program.build();
    }

    private List<RelOptRule> when(PlannerRule switchedOn, RelOptRule rule) {
        return enabled.contains(switchedOn) ? List.of(rule) : List.of();
    }

    @SafeVarargs
    private static List<RelOptRule> rules(List<RelOptRule>... groups) {
        List<RelOptRule> rules = new ArrayList<>();
        for (List<RelOptRule> group : groups) {
            rules.addAll(group);
        }
        return rules;
    }

    /// One of Calcite's rules, with expression simplification switched off.
    private static RelOptRule core(RelOptRule rule) {
        return ((RelRule<?>) rule).config.withRelBuilderFactory(BUILDER).toRule();
    }

    /// Found by name, because compiling against its class needs an annotation that Calcite does not ship.
    private static RelOptRule filterIntoJoin() {
        for (RelOptRule rule : Programs.RULE_SET) {
            if (rule.toString().equals("FilterIntoJoinRule")) {
                return rule;
            }
        }
        throw Check.unreachable("Calcite has a FilterIntoJoinRule");
    }
}
