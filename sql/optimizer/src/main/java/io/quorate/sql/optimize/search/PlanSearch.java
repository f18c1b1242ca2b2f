package io.quorate.sql.optimize.search;

import io.quorate.common.check.Check;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.cost.CostModel;
import io.quorate.sql.optimize.cost.CostedPlan;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.metadata.StatementScope;
import io.quorate.sql.optimize.option.PlannerRule;
import io.quorate.sql.optimize.physical.Implementations;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.physical.operator.Requirement;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.optimize.rel.ToCalcite;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.apache.calcite.plan.Contexts;
import org.apache.calcite.plan.ConventionTraitDef;
import org.apache.calcite.plan.RelOptCluster;
import org.apache.calcite.plan.RelOptCost;
import org.apache.calcite.plan.volcano.VolcanoPlanner;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Sort;

/// Finds the cheapest physical plan of one query.
public final class PlanSearch {
    private final VolcanoPlanner planner;
    private final RelOptCluster cluster;
    private final Set<PlannerRule> rules;

    private final boolean withStages;

    /// The result of a search.
    private record Chosen(RelNode tree, Cost cost) {}

    /// @param logical makes the query's logical plan in a cluster
    public static CostedPlan cheapest(
            Function<RelOptCluster, RelNode> logical,
            boolean firstRowOnly,
            Set<PlannerRule> rules,
            int joinCollapseLimit,
            StatementScope scope,
            PlanBuilder builder) {
        ToCalcite.Options options =
                new ToCalcite.Options(
                        rules.contains(PlannerRule.INDEX_ONLY_SCAN), joinCollapseLimit);
        Chosen chosen =
                new PlanSearch(rules, options, scope, false).search(logical, firstRowOnly, builder);
        // Stages double the candidates, and cannot beat a plan that costs less than starting them.
        if (builder.distribution().isByCost() && CostModel.STAGES_START.isLt(chosen.cost())) {
            chosen =
                    new PlanSearch(rules, options, scope, true)
                            .search(logical, firstRowOnly, builder);
        }
        return new CostedPlan(
                builder.inOrder(PhysicalRel.build(chosen.tree(), builder)), chosen.cost());
    }

    private PlanSearch(
            Set<PlannerRule> rules,
            ToCalcite.Options options,
            StatementScope scope,
            boolean withStages) {
        this.planner = new ExhaustivePlanner(options);
        this.rules = rules;
        this.withStages = withStages;
        planner.setTopDownOpt(true);
        planner.addRelTraitDef(ConventionTraitDef.INSTANCE);
        planner.addRelTraitDef(Collation.DEFINITION);
        planner.addRelTraitDef(RowGoal.DEFINITION);
        if (withStages) {
            planner.addRelTraitDef(Site.DEFINITION);
        }
        this.cluster = ToCalcite.newCluster(planner);
        Metadata.install(cluster, scope);
    }

    private Chosen search(
            Function<RelOptCluster, RelNode> query, boolean firstRowOnly, PlanBuilder builder) {
        RelNode logical = query.apply(cluster);
        Implementations implementations = new Implementations(rules, builder.pushdown(), logical);
        if (Nodes.any(logical, node -> node.getInputs().size() > 1)) {
            boolean mayStopEarly =
                    firstRowOnly
                            || Nodes.any(
                                    logical,
                                    node -> node instanceof Sort sort && sort.fetch != null);
            planner.addRule(new JoinOrderRule(rules, implementations.inputCosts(), mayStopEarly));
        }
        planner.addRule(
                new ImplementationRule(
                        withStages ? implementations::withStages : implementations::of));
        Requirement required =
                firstRowOnly
                        ? new Requirement(List.of(), 1 / Metadata.rows(logical))
                        : Requirement.NONE;
        RelNode root = planner.changeTraits(logical, PhysicalRel.traits(cluster, required));
        planner.setRoot(root);
        RelNode chosen = planner.findBestExp();
        RelOptCost cost = planner.getCost(chosen, cluster.getMetadataQuery());
        return new Chosen(
                chosen, ((Cost) Check.present(cost, "a chosen plan has a cost")).withoutDisabled());
    }

    /// Branch-and-bound would save nothing here: each group has a handful of candidates, and their inputs are
    /// needed by the others anyway.
    private static final class ExhaustivePlanner extends VolcanoPlanner {
        ExhaustivePlanner(ToCalcite.Options options) {
            super(Cost.FACTORY, Contexts.of(options));
        }

        @Override
        protected RelOptCost getLowerBound(RelNode node) {
            return Cost.ZERO;
        }

        @Override
        protected RelOptCost upperBoundForInputs(RelNode node, RelOptCost upperBound) {
            return Cost.INFINITE;
        }
    }
}
