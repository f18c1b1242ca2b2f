package io.quorate.sql.optimize.search;

import io.quorate.common.check.Check;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.physical.GatherStages;
import io.quorate.sql.optimize.physical.operator.PhysicalOperator;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.physical.operator.PlanOutput;
import io.quorate.sql.optimize.physical.operator.Requirement;
import io.quorate.sql.optimize.rel.QuorateRel;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.plan.Convention;
import org.apache.calcite.plan.DeriveMode;
import org.apache.calcite.plan.RelOptCluster;
import org.apache.calcite.plan.RelOptPlanner;
import org.apache.calcite.plan.RelOptRule;
import org.apache.calcite.plan.RelTraitSet;
import org.apache.calcite.rel.PhysicalNode;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.metadata.RelMetadataQuery;
import org.jspecify.annotations.Nullable;

/// A physical operator under one requirement, as a node of Volcano's memo.
final class PhysicalRel extends QuorateRel implements PhysicalNode {
    static final Convention CONVENTION = new Convention.Impl("PHYSICAL", PhysicalRel.class);

    /// A logical node with the same rows.
    private final RelNode logical;

    private final PhysicalOperator operator;
    private final Requirement required;
    private @Nullable Cost cost;

    private PhysicalRel(
            RelNode sibling,
            RelTraitSet traits,
            List<RelNode> inputs,
            PhysicalOperator operator,
            Requirement required) {
        super(sibling.getCluster(), traits, inputs, sibling.getRowType());
        logical = sibling instanceof PhysicalRel physical ? physical.logical : sibling;
        this.operator = operator;
        this.required = required;
    }

    /// Null if the operator cannot meet the requirement.
    ///
    /// @param sibling any node with the same rows
    static @Nullable PhysicalRel of(
            RelNode sibling, PhysicalOperator operator, Requirement required) {
        List<Requirement> requirements = operator.requirements(required);
        if (requirements == null) {
            return null;
        }
        RelOptCluster cluster = sibling.getCluster();
        List<RelNode> inputs = new ArrayList<>();
        for (RelNode input : operator.inputs(required)) {
            RelTraitSet traits = traits(cluster, requirements.get(inputs.size()));
            inputs.add(
                    RelOptRule.convert(
                            input,
                            operator instanceof GatherStages
                                    ? traits.replace(Site.STAGES)
                                    : traits));
        }
        return new PhysicalRel(sibling, traits(cluster, required), inputs, operator, required);
    }

    /// Null if the operator can run only at the gateway.
    private @Nullable PhysicalRel inStages(RelTraitSet traits) {
        if (operator.stagedCost() == null) {
            return null;
        }
        List<RelNode> inputs =
                operator.inputs().stream().map(input -> RelOptRule.convert(input, traits)).toList();
        return new PhysicalRel(this, traits, inputs, operator, Requirement.NONE);
    }

    static RelTraitSet traits(RelOptCluster cluster, Requirement required) {
        RelTraitSet traits = cluster.traitSet().replace(CONVENTION);
        return required.equals(Requirement.NONE)
                ? traits
                : traits.replace(new Collation(required.order(), required.accuracy()))
                        .replace(new RowGoal(required.fraction()));
    }

    /// @param chosen a tree that Volcano has extracted
    static PlanOutput build(RelNode chosen, PlanBuilder builder) {
        PhysicalRel node = (PhysicalRel) chosen;
        List<PlanOutput> inputs = new ArrayList<>();
        for (RelNode input : node.getInputs()) {
            inputs.add(build(input, builder));
        }
        return node.operator.build(node.required, inputs, builder);
    }

    @Override
    public @Nullable RelNode passThrough(RelTraitSet traits) {
        if (traits.contains(Site.STAGES)) {
            return inStages(traits);
        }
        Collation collation = Check.present(traits.getTrait(Collation.DEFINITION), "a collation");
        RowGoal goal = Check.present(traits.getTrait(RowGoal.DEFINITION), "a row goal");
        Requirement requirement =
                new Requirement(collation.keys(), goal.fraction(), collation.accuracy());
        return traits.getConvention() == CONVENTION ? of(this, operator, requirement) : null;
    }

    /// Calcite asks when it logs a plan.
    @Override
    public double estimateRowCount(RelMetadataQuery metadata) {
        return metadata.getRowCount(logical);
    }

    @Override
    public DeriveMode getDeriveMode() {
        return DeriveMode.PROHIBITED;
    }

    @Override
    public Cost computeSelfCost(RelOptPlanner planner, RelMetadataQuery metadata) {
        if (cost == null) {
            cost =
                    getTraitSet().contains(Site.STAGES)
                            ? Check.present(operator.stagedCost(), "the operator can run in stages")
                            : operator.cost(required);
        }
        return cost;
    }

    @Override
    public RelNode copy(RelTraitSet traits, List<RelNode> inputs) {
        return new PhysicalRel(this, traits, inputs, operator, required);
    }
}
