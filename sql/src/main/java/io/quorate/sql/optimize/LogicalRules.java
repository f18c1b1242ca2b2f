package io.quorate.sql.optimize;

import io.quorate.common.check.Check;
import io.quorate.sql.algebra.Rel;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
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

/// The rules that make a relation cheaper whatever the data: filters go down, projections together.
/// Rules that fold or simplify expressions are left out: they cost milliseconds, and the meaning of
/// an expression is ours alone.
final class LogicalRules {
    private static final RelBuilderFactory BUILDER =
            RelBuilder.proto(
                    Contexts.of(
                            RelFactories.DEFAULT_STRUCT,
                            RelBuilder.Config.DEFAULT
                                    .withSimplify(false)
                                    .withSimplifyLimit(false)
                                    .withSimplifyValues(false)
                                    .withPushJoinCondition(false)));

    /// After so many changes a relation is taken as it is then. The deepest statement that is parsed has some
    /// hundreds.
    private static final int MATCHES_MAX = 10_000;

    private final HepProgram program;

    /// @param rules those to keep to; others than these here are none of this class's
    LogicalRules(Set<PlannerRule> rules) {
        program = program(rules);
    }

    Rel apply(Rel rel) {
        HepPlanner planner = new HepPlanner(program);
        RelNode node = new ToCalcite(planner).convert(rel);
        planner.setRoot(node);
        return FromCalcite.convert(planner.findBestExp());
    }

    private static HepProgram program(Set<PlannerRule> rules) {
        Map<PlannerRule, RelOptRule> filters = new EnumMap<>(PlannerRule.class);
        filters.put(PlannerRule.MERGE_FILTERS, CoreRules.FILTER_MERGE);
        filters.put(PlannerRule.FILTER_BELOW_PROJECTION, CoreRules.FILTER_PROJECT_TRANSPOSE);
        filters.put(PlannerRule.FILTER_INTO_JOIN, filterIntoJoin());
        filters.put(PlannerRule.FILTER_BELOW_GROUPING, CoreRules.FILTER_AGGREGATE_TRANSPOSE);
        filters.put(PlannerRule.FILTER_BELOW_SET_OPERATION, CoreRules.FILTER_SET_OP_TRANSPOSE);
        Map<PlannerRule, RelOptRule> projections = new EnumMap<>(PlannerRule.class);
        projections.put(PlannerRule.MERGE_PROJECTIONS, CoreRules.PROJECT_MERGE);
        projections.put(PlannerRule.REMOVE_PROJECTIONS, CoreRules.PROJECT_REMOVE);
        filters.keySet().retainAll(rules);
        projections.keySet().retainAll(rules);
        List<RelOptRule> pushdown = withoutSimplification(filters.values());
        if (rules.contains(PlannerRule.TRANSPOSE_FILTERS)) {
            pushdown.add(new FilterTransposeRule());
        }
        return new HepProgramBuilder()
                .addMatchOrder(HepMatchOrder.TOP_DOWN)
                .addMatchLimit(MATCHES_MAX)
                .addRuleCollection(pushdown)
                .addRuleCollection(withoutSimplification(projections.values()))
                .build();
    }

    private static List<RelOptRule> withoutSimplification(Collection<RelOptRule> rules) {
        List<RelOptRule> configured = new ArrayList<>();
        for (RelOptRule rule : rules) {
            RelRule<?> configurable = (RelRule<?>) rule;
            configured.add(configurable.config.withRelBuilderFactory(BUILDER).toRule());
        }
        return configured;
    }

    /// The rule of that name in Calcite's own set: naming its class would drag an annotation into the
    /// compilation that Calcite does not ship.
    private static RelOptRule filterIntoJoin() {
        for (RelOptRule rule : Programs.RULE_SET) {
            if (rule.toString().equals("FilterIntoJoinRule")) {
                return rule;
            }
        }
        throw Check.unreachable("Calcite has a FilterIntoJoinRule");
    }
}
