package io.quorate.sql.exec.dml;

import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.type.LazyValue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Evaluates the SET list of an update.
final class Assignments {
    private Assignments() {}

    /// Sets the columns at some positions. A long value that is assigned to its own column stays unread.
    ///
    /// @param newRow a copy of the old row
    /// @param source the row that the values stand over
    static void apply(
            int[] positions,
            List<Scalar> values,
            @Nullable Object[] source,
            @Nullable Object[] newRow,
            Frame frame) {
        for (int i = 0; i < positions.length; i++) {
            Evaluator evaluator = frame.evaluator(values.get(i));
            if (newRow[positions[i]] instanceof LazyValue old) {
                Object value = evaluator.leavingUnread().evaluate(frame, source);
                newRow[positions[i]] = old.equals(value) ? old : LazyValue.resolve(value);
            } else {
                newRow[positions[i]] = evaluator.evaluate(frame, source);
            }
        }
    }
}
