package io.quorate.sql.plan.explain;

import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import java.util.List;

/// A step of a plan in words.
///
/// @param label what it is to the step above, where that needs a name: `CTE w`, `SubPlan 1`
record PlanStep(
        String label,
        PlanNode node,
        List<Detail> details,
        List<PlanStep> steps,
        Estimate estimate) {
    /// Ends the label of a subplan that runs once for all rows.
    static final String FOR_ALL_ROWS = " for all rows";

    PlanStep projected(List<Scalar> expressions) {
        return new PlanStep(label, node, details, steps, estimate.projected(expressions));
    }

    /// `title: text`, or a list of texts.
    record Detail(String title, List<String> texts, boolean isList) {}
}
