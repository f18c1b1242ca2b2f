package io.quorate.sql.optimize.physical.nearest;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.cost.CostModel;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.physical.operator.PhysicalOperator;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.physical.operator.PlanOutput;
import io.quorate.sql.optimize.physical.operator.Requirement;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.jspecify.annotations.Nullable;

/// Merges the branches of a UNION ALL, such as partitions, by a distance that is none of its columns.
public record ApproximateAppend(RelNode node, List<RelNode> branches) implements PhysicalOperator {
    @Override
    public List<RelNode> inputs() {
        return List.of();
    }

    @Override
    public List<RelNode> inputs(Requirement required) {
        return required.isOrdered() ? branches : List.of();
    }

    @Override
    public @Nullable List<Requirement> requirements(Requirement required) {
        return required.isOrdered() && !(required.isApproximate() && required.mayBeByDistance())
                ? null
                : Collections.nCopies(inputs(required).size(), required.withoutPage());
    }

    @Override
    public Cost cost(Requirement required) {
        return required.isOrdered()
                ? CostModel.mergeAppend(Metadata.rows(node) * required.fraction(), branches.size())
                : Cost.INFINITE;
    }

    @Override
    public PlanOutput build(Requirement required, List<PlanOutput> inputs, PlanBuilder builder) {
        List<Expr> columns = Nodes.columns(node, 0);
        List<Expr> withDistance = new ArrayList<>(columns);
        withDistance.add(required.order().getFirst().key());
        List<PlanNode> extended = new ArrayList<>();
        for (PlanOutput input : inputs) {
            extended.add(
                    new PlanNode.Project(
                            builder.asIs(input),
                            builder.compileAll(input.mapAll(withDistance)),
                            input.node().rows()));
        }
        double rows = Metadata.rows(node);
        PlanNode merged =
                new PlanNode.MergeAppend(
                        extended,
                        List.of(new SortKey(columns.size(), SqlType.FLOAT8, false, false)),
                        Collections.nCopies(extended.size(), PlanNode.MergeAppend.UNRANKED),
                        rows);
        return PlanOutput.of(new PlanNode.Project(merged, builder.compileAll(columns), rows));
    }
}
