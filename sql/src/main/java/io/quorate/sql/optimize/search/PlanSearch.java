package io.quorate.sql.optimize.search;

import io.quorate.common.check.Check;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.cost.CostedPlan;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.metadata.StatementScope;
import io.quorate.sql.optimize.option.PlannerRule;
import io.quorate.sql.optimize.physical.Implementations;
import io.quorate.sql.optimize.physical.PlanBuilder;
import io.quorate.sql.optimize.physical.Requirement;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.optimize.rel.ToCalcite;
import java.util.List;
import java.util.Set;
import org.apache.calcite.plan.ConventionTraitDef;
import org.apache.calcite.plan.RelOptCluster;
import org.apache.calcite.plan.RelOptCost;
import org.apache.calcite.plan.volcano.VolcanoPlanner;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Sort;

/// Finds the cheapest physical plan of one query.
public final class PlanSearch {
    private final VolcanoPlanner planner = new ExhaustivePlanner();
    private final RelOptCluster cluster;
    private final Set<PlannerRule> rules;

    public PlanSearch(Set<PlannerRule> rules, StatementScope scope) {
        this.rules = rules;
        planner.setTopDownOpt(true);
        planner.addRelTraitDef(ConventionTraitDef.INSTANCE);
        planner.addRelTraitDef(Collation.DEFINITION);
        planner.addRelTraitDef(RowGoal.DEFINITION);
        this.cluster = ToCalcite.newCluster(planner);
        Metadata.install(cluster, scope);
    }

    /// The cluster in which the query's nodes must be made.
    public RelOptCluster cluster() {
        return cluster;
    }

    public CostedPlan cheapest(RelNode logical, boolean firstRowOnly, PlanBuilder builder) {
        Implementations implementations = new Implementations(rules, builder.pushdown(), logical);
        if (Nodes.any(logical, node -> node.getInputs().size() > 1)) {
            boolean mayStopEarly =
                    firstRowOnly
                            || Nodes.any(
                                    logical,
                                    node -> node instanceof Sort sort && sort.fetch != null);
            planner.addRule(new JoinOrderRule(rules, implementations.inputCosts(), mayStopEarly));
        }
        planner.addRule(new ImplementationRule(implementations));
        Requirement required =
                firstRowOnly
                        ? new Requirement(List.of(), 1 / Metadata.rows(logical))
                        : Requirement.NONE;
        RelNode root = planner.changeTraits(logical, PhysicalRel.traits(cluster, required));
        planner.setRoot(root);
        RelNode chosen = planner.findBestExp();
        RelOptCost cost = planner.getCost(chosen, cluster.getMetadataQuery());
        return new CostedPlan(
                builder.inOrder(PhysicalRel.build(chosen, builder)),
                (Cost) Check.present(cost, "a chosen plan has a cost"));
    }

    /// Branch-and-bound would save nothing here: each group has a handful of candidates, and their inputs are
    /// needed by the others anyway.
    private static final class ExhaustivePlanner extends VolcanoPlanner {
        ExhaustivePlanner() {
            super(Cost.FACTORY, null);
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
