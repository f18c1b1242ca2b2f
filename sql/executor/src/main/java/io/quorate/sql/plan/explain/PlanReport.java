package io.quorate.sql.plan.explain;

import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.type.ObjectNames;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What EXPLAIN says of a plan, made on the node that ran it.
///
/// @param steps lines of text, or one JSON object
public record PlanReport(List<String> steps, long keysRead, boolean hasStages) {
    public record Format(PlanPrinter.Style style, boolean isJson) {}

    /// @param meter null for a plan that did not run
    public static PlanReport of(
            PhysicalPlan plan, Format format, @Nullable Meter meter, ObjectNames names) {
        return new PlanReport(
                format.isJson()
                        ? List.of(PlanJson.steps(plan, format.style(), meter, names))
                        : PlanPrinter.text(plan, format.style(), meter, names),
                meter == null ? 0 : meter.keysRead(),
                meter != null && meter.hasStages());
    }
}
