package io.quorate.sql.plan.explain;

import io.quorate.sql.plan.PlanNode;
import java.util.List;

/// A step of a plan in words.
///
/// @param label what it is to the step above, where that needs a name: `CTE w`, `SubPlan 1`
record PlanStep(String label, PlanNode node, List<Detail> details, List<PlanStep> steps) {
    /// `title: text`, or a list of texts.
    record Detail(String title, List<String> texts, boolean isList) {}
}
