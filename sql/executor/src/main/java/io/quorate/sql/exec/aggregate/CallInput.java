package io.quorate.sql.exec.aggregate;

import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.function.Accumulator;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.ValueUses;
import org.jspecify.annotations.Nullable;

/// What an aggregate takes from each row.
final class CallInput {
    private final PlanNode.GroupedCall grouped;
    private final Evaluator[] arguments;
    private final @Nullable Object[] values;
    private final @Nullable Evaluator filter;
    private final Frame frame;
    private boolean isShared;
    private boolean takesShared;

    CallInput(PlanNode.GroupedCall grouped, Frame frame) {
        this.grouped = grouped;
        this.arguments = frame.evaluators(grouped.arguments());
        if (ValueUses.onlyCounts(grouped.call())) {
            arguments[0] = arguments[0].leavingUnread();
        }
        this.values = new Object[arguments.length];
        this.filter = frame.optionalEvaluator(grouped.filter());
        this.frame = frame;
    }

    PlanNode.GroupedCall grouped() {
        return grouped;
    }

    /// Returns the inputs of a node's calls.
    static CallInput[] allOf(PlanNode.Aggregate node, Frame frame) {
        return node.calls().stream()
                .map(call -> new CallInput(call, frame))
                .toArray(CallInput[]::new);
    }

    /// Evaluates the filter and the arguments once for all grouping sets. Once this has been called, it
    /// has to be called for each row.
    void share(@Nullable Object[] row) {
        isShared = false;
        takesShared = takes(row);
        if (takesShared) {
            arguments(row);
        }
        isShared = true;
    }

    boolean takes(@Nullable Object[] row) {
        return isShared ? takesShared : filter == null || filter.holds(frame, row);
    }

    /// Valid until the next call.
    @Nullable Object[] arguments(@Nullable Object[] row) {
        return isShared ? values : Evaluator.all(arguments, frame, row, values);
    }

    Accumulator newAccumulator() {
        return grouped.call().resolved().newAccumulator(frame.context().call());
    }
}
