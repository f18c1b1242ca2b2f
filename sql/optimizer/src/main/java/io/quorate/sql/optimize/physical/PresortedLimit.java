package io.quorate.sql.optimize.physical;

import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.distribute.BranchLimits;
import io.quorate.sql.optimize.distribute.Distribution;
import io.quorate.sql.optimize.distribute.RegionPushdown;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.physical.operator.Accuracy;
import io.quorate.sql.optimize.physical.operator.PhysicalOperator;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.physical.operator.PlanOutput;
import io.quorate.sql.optimize.physical.operator.Requirement;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.optimize.rel.SortSpec;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Filter;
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
            return new Requirement(
                    spec.order(), required.fraction(), accuracyWithoutLimit(required));
        }
        // All pages of a search get the plan of the first. An exact page after an approximate one
        // would repeat rows.
        SortSpec costed = isSearch ? new SortSpec(spec.keys(), spec.limit(), null) : spec;
        return new Requirement(
                spec.order(),
                costed.fractionRead(Metadata.rows(node.getInput())),
                accuracyWithLimit());
    }

    private Accuracy accuracyWithoutLimit(Requirement required) {
        if (!isSearch || !required.admitsApproximation()) {
            return Accuracy.EXACT;
        }
        return required.isOrdered() ? required.accuracy() : Accuracy.APPROXIMATE;
    }

    /// A scan fills the LIMIT by itself, unless a join or filter above it drops rows. Only the late
    /// rows can fill it then.
    private Accuracy accuracyWithLimit() {
        if (!isSearch) {
            return Accuracy.EXACT;
        }
        return Nodes.any(
                        node.getInput(),
                        each -> each instanceof Filter || each.getInputs().size() > 1)
                ? Accuracy.RESORTED
                : Accuracy.APPROXIMATE;
    }

    @Override
    public Cost cost(Requirement required) {
        return Cost.ZERO;
    }

    @Override
    public PlanOutput build(Requirement required, List<PlanOutput> inputs, PlanBuilder builder) {
        PlanOutput input = inputs.getFirst();
        return spec.isLimited() ? finish(builder.asIs(input), input, builder) : input;
    }

    /// Applies the LIMIT and OFFSET to a plan with the columns of `input`, and sorts any late rows
    /// into place.
    PlanOutput finish(PlanNode ordered, PlanOutput input, PlanBuilder builder) {
        double rows = Metadata.rows(node);
        PlanNode limited = limited(ordered, spec, rows, builder);
        return new PlanOutput(
                spec.limit() != null && accuracyWithLimit() == Accuracy.RESORTED
                        ? new PlanNode.Sort(limited, input.mapKeys(spec.keys()), rows)
                        : limited,
                input.columns());
    }
}
