package io.quorate.sql.exec.aggregate;

import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.function.Accumulator;
import io.quorate.sql.plan.PlanNode;
import org.jspecify.annotations.Nullable;

/// What an aggregate takes from each row.
final class CallInput {
    private final PlanNode.GroupedCall grouped;
    private final Evaluator[] arguments;
    private final @Nullable Object[] values;
    private final @Nullable Evaluator filter;
    private final Frame frame;

    CallInput(PlanNode.GroupedCall grouped, Frame frame) {
        this.grouped = grouped;
        this.arguments = frame.evaluators(grouped.arguments());
        this.values = new Object[arguments.length];
        this.filter = frame.optionalEvaluator(grouped.filter());
        this.frame = frame;
    }

    PlanNode.GroupedCall grouped() {
        return grouped;
    }

    boolean takes(@Nullable Object[] row) {
        return filter == null || filter.holds(frame, row);
    }

    /// Valid until the next call.
    @Nullable Object[] arguments(@Nullable Object[] row) {
        return Evaluator.all(arguments, frame, row, values);
    }

    Accumulator newAccumulator() {
        return grouped.call().resolved().newAccumulator(frame.context().call());
    }
}
