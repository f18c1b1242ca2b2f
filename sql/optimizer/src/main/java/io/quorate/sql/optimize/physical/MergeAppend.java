package io.quorate.sql.optimize.physical;

import io.quorate.common.check.Check;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.cost.CostModel;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.physical.operator.PhysicalOperator;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.physical.operator.PlanOutput;
import io.quorate.sql.optimize.physical.operator.Requirement;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.optimize.rel.SortSpec;
import io.quorate.sql.plan.PlanNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Union;
import org.jspecify.annotations.Nullable;

/// A UNION ALL that delivers an order by merging its branches. Each branch takes the order from an index, or is sorted.
record MergeAppend(RelNode node) implements PhysicalOperator {
    /// The pages of open branches grow as they are read. This many may be open, and be read to any length.
    private static final int LONG_BRANCHES_MAX = 16;

    /// What may be read of more branches together.
    private static final double ROWS_MAX = 50_000;

    /// The inputs of nested UNION ALLs; the node itself if it is none.
    static List<RelNode> branches(RelNode node) {
        List<RelNode> branches = new ArrayList<>();
        collect(node, branches);
        return branches;
    }

    private static void collect(RelNode node, List<RelNode> branches) {
        if (Nodes.logical(node) instanceof Union union && union.all) {
            union.getInputs().forEach(input -> collect(input, branches));
        } else {
            branches.add(node);
        }
    }

    @Override
    public List<RelNode> inputs() {
        return List.of();
    }

    @Override
    public List<RelNode> inputs(Requirement required) {
        if (!required.isOrdered()) {
            return List.of();
        }
        SortSpec spec = new SortSpec(keys(required), null, null);
        return branches(node).stream().map(branch -> Nodes.sort(branch, spec)).toList();
    }

    @Override
    public @Nullable List<Requirement> requirements(Requirement required) {
        if (!required.isOrdered()) {
            return List.of();
        }
        int branches = branches(node).size();
        // The sort of a branch must know whether it may be approximate.
        Requirement ofBranch =
                required.isApproximate() ? required.withoutPage() : required.unordered();
        return required.sortKeys() == null
                        || (branches > LONG_BRANCHES_MAX
                                && rowsRead(required) > ROWS_MAX
                                && BranchRanks.openMax(ranks(required)) > LONG_BRANCHES_MAX)
                ? null
                : Collections.nCopies(branches, ofBranch);
    }

    @Override
    public Cost cost(Requirement required) {
        return required.isOrdered()
                ? CostModel.mergeAppend(rowsRead(required), branches(node).size())
                : Cost.INFINITE;
    }

    private double rowsRead(Requirement required) {
        return Metadata.rows(node) * required.fraction();
    }

    @Override
    public PlanOutput build(Requirement required, List<PlanOutput> inputs, PlanBuilder builder) {
        return PlanOutput.of(
                new PlanNode.MergeAppend(
                        inputs.stream().map(builder::inOrder).toList(),
                        keys(required),
                        ranks(required),
                        Metadata.rows(node)));
    }

    private List<Integer> ranks(Requirement required) {
        return BranchRanks.of(branches(node), keys(required));
    }

    private static List<SortKey> keys(Requirement required) {
        return Check.present(required.sortKeys(), "the order is by columns");
    }
}
