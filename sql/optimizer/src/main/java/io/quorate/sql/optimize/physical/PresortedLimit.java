package io.quorate.sql.optimize.physical;

import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.distribute.BranchLimits;
import io.quorate.sql.optimize.distribute.Distribution;
import io.quorate.sql.optimize.distribute.RegionPushdown;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.physical.nearest.LateRows;
import io.quorate.sql.optimize.physical.operator.Accuracy;
import io.quorate.sql.optimize.physical.operator.PhysicalOperator;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.physical.operator.PlanOutput;
import io.quorate.sql.optimize.physical.operator.Requirement;
import io.quorate.sql.optimize.rel.SortSpec;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Sort;
import org.jspecify.annotations.Nullable;

/// Takes the order of ORDER BY from its input, and stops reading it at the LIMIT.
///
/// @param isSearch whether a vector index may supply the first rows
record PresortedLimit(Sort node, SortSpec spec, boolean isSearch) implements PhysicalOperator {
    /// Applies the LIMIT and OFFSET, if there are any.
    static PlanNode limited(PlanNode input, SortSpec spec, double rows, PlanBuilder builder) {
        if (!spec.isLimited()) {
            return input;
        }
        Scalar limit = builder.compileOptional(spec.limit());
        Scalar offset = builder.compileOptional(spec.offset());
        return new PlanNode.Limit(
                limit == null
                        ? input
                        : RegionPushdown.limit(
                                new BranchLimits(builder.pushdown(), limit, offset, rows)
                                        .ordered(Distribution.rowByRow(input)),
                                limit,
                                offset,
                                rows),
                limit,
                offset,
                rows);
    }

    @Override
    public List<RelNode> inputs() {
        return node.getInputs();
    }

    @Override
    public @Nullable List<Requirement> requirements(Requirement required) {
        return spec.delivers(required.order()) ? List.of(ofInput(required)) : null;
    }

    /// The requirement on an input that has the whole order.
    Requirement ofInput(Requirement required) {
        if (spec.limit() == null) {
            return new Requirement(spec.order(), required.fraction(), accuracy(required));
        }
        // All pages of a search get the plan of the first. An exact page after an approximate one
        // would repeat rows.
        SortSpec costed = isSearch ? new SortSpec(spec.keys(), spec.limit(), null) : spec;
        return new Requirement(
                spec.order(),
                costed.fractionRead(Metadata.rows(node.getInput())),
                accuracy(required));
    }

    /// Without a LIMIT of its own, a sort is approximate only for a LIMIT above it.
    private Accuracy accuracy(Requirement required) {
        if (isSearch && spec.limit() != null) {
            return Accuracy.ofLimit(spec.limit(), spec.offset());
        }
        return isSearch && spec.offset() == null ? required.accuracy() : Accuracy.EXACT;
    }

    @Override
    public Cost cost(Requirement required) {
        return Cost.ZERO;
    }

    @Override
    public PlanOutput build(Requirement required, List<PlanOutput> inputs, PlanBuilder builder) {
        return finish(required, inputs.getFirst(), builder);
    }

    /// Applies the LIMIT and OFFSET to an ordered plan, and sorts any late rows into place. An
    /// operator above that has asked for an approximate order does so itself.
    PlanOutput finish(Requirement required, PlanOutput input, PlanBuilder builder) {
        if (!spec.isLimited()) {
            return required.isOrdered()
                    ? input
                    : LateRows.sorted(input, spec.order(), accuracy(required), builder);
        }
        double rows = Metadata.rows(node);
        PlanNode limited = limited(builder.asIs(input), spec, rows, builder);
        return new PlanOutput(
                isSearch && LateRows.occurIn(limited)
                        ? new PlanNode.Sort(limited, input.mapKeys(spec.keys()), rows)
                        : limited,
                input.columns());
    }
}
