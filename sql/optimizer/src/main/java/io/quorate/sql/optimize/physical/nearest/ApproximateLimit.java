package io.quorate.sql.optimize.physical.nearest;

import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.cost.CostModel;
import io.quorate.sql.optimize.distribute.Distribution;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.physical.operator.PhysicalOperator;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.physical.operator.PlanOutput;
import io.quorate.sql.optimize.physical.operator.Requirement;
import io.quorate.sql.optimize.rel.SortSpec;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.type.SqlType;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Sort;
import org.jspecify.annotations.Nullable;

/// Applies LIMIT and OFFSET to an input in approximate order, and sorts the rows that remain.
public record ApproximateLimit(Sort node, SortSpec spec) implements PhysicalOperator {
    /// Whether the only key could be a distance, with the nearest rows first.
    public static boolean fits(SortSpec spec) {
        if (spec.limit() == null || spec.keys().size() != 1) {
            return false;
        }
        SortKey key = spec.keys().getFirst();
        return key.type().sameTypeAs(SqlType.FLOAT8) && !key.descending() && !key.nullsFirst();
    }

    @Override
    public List<RelNode> inputs() {
        return node.getInputs();
    }

    @Override
    public @Nullable List<Requirement> requirements(Requirement required) {
        return spec.delivers(required.order())
                ? List.of(
                        new Requirement(
                                spec.order(),
                                spec.fractionRead(Metadata.rows(node.getInput())),
                                true))
                : null;
    }

    @Override
    public Cost cost(Requirement required) {
        return CostModel.sort(Metadata.rows(node));
    }

    @Override
    public PlanOutput build(Requirement required, List<PlanOutput> inputs, PlanBuilder builder) {
        PlanOutput input = inputs.getFirst();
        double rows = Metadata.rows(node);
        PlanNode limited =
                new PlanNode.Limit(
                        Distribution.rowByRow(builder.asIs(input)),
                        builder.compileOptional(spec.limit()),
                        builder.compileOptional(spec.offset()),
                        rows);
        return new PlanOutput(
                new PlanNode.Sort(limited, input.mapKeys(spec.keys()), rows), input.columns());
    }
}
