package io.quorate.sql.exec.runtime;

import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.type.ValueSize;
import org.jspecify.annotations.Nullable;

/// A compiled expression. Without state of its own: shared by all runs.
@FunctionalInterface
public interface Evaluator {
    @Nullable Object evaluate(Frame frame, @Nullable Object[] row);

    /// Whether a condition holds: NULL does not.
    default boolean holds(Frame frame, @Nullable Object[] row) {
        return Boolean.TRUE.equals(evaluate(frame, row));
    }

    /// Returns the variant that does not read a long value which is its result, and returns the
    /// [io.quorate.sql.type.LazyValue] in its place.
    default Evaluator leavingUnread() {
        return this;
    }

    @Nullable Object[] NO_ROW = new Object[0];

    /// The values of all, over one row. Large ones count as statement memory while the rest is computed.
    static @Nullable Object[] all(Evaluator[] evaluators, Frame frame, @Nullable Object[] row) {
        return all(evaluators, frame, row, new Object[evaluators.length]);
    }

    /// As [#all(Evaluator[], Frame, Object[])], into `values`, which it returns.
    static @Nullable Object[] all(
            Evaluator[] evaluators,
            Frame frame,
            @Nullable Object[] row,
            @Nullable Object[] values) {
        long pinnedBytes = 0;
        long uncountedBytes = 0;
        try {
            for (int i = 0; i < evaluators.length; i++) {
                values[i] = evaluators[i].evaluate(frame, row);
                uncountedBytes += ValueSize.uncounted(values[i]);
                if (uncountedBytes >= StatementMemory.LARGE_BYTES) {
                    StatementMemory.pin(uncountedBytes);
                    pinnedBytes += uncountedBytes;
                    uncountedBytes = 0;
                }
            }
            return values;
        } finally {
            StatementMemory.unpin(pinnedBytes);
        }
    }

    /// Evaluates while an earlier operand stays alive.
    default @Nullable Object evaluateBeside(
            @Nullable Object operand, Frame frame, @Nullable Object[] row) {
        long bytes = ValueSize.uncounted(operand);
        if (bytes < StatementMemory.LARGE_BYTES) {
            return evaluate(frame, row);
        }
        StatementMemory.pin(bytes);
        try {
            return evaluate(frame, row);
        } finally {
            StatementMemory.unpin(bytes);
        }
    }
}
