package io.quorate.sql.exec.dml;

import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The last steps of an INSERT's input, if they call a user's volatile function. They are computed for each row just before
/// it is inserted, so that the function sees the rows before it.
///
/// @param source the rest of the input, which is read first
/// @param steps in the order in which they apply
record LateProjections(PlanNode source, List<List<Scalar>> steps) {
    /// Null if there are none. A subquery must not see the new rows, so it ends the steps.
    static @Nullable LateProjections of(PlanNode input) {
        List<List<Scalar>> steps = new ArrayList<>(0);
        PlanNode source = input;
        while (source instanceof PlanNode.Project project
                && project.expressions().stream().allMatch(each -> each.subplans().isEmpty())) {
            steps.addFirst(project.expressions());
            source = project.input();
        }
        boolean isNeeded =
                steps.stream()
                        .flatMap(List::stream)
                        .map(Scalar::expr)
                        .anyMatch(each -> Exprs.callsRoutine(each) && Exprs.isVolatile(each));
        return isNeeded ? new LateProjections(source, steps) : null;
    }

    @Nullable Object[] apply(@Nullable Object[] sourceRow, Frame frame) {
        @Nullable Object[] row = sourceRow;
        for (List<Scalar> step : steps) {
            row = Evaluator.all(frame.evaluators(step), frame, row);
        }
        return row;
    }
}
