package io.quorate.sql.exec.dml;

import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.exec.spill.HeldRows;
import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A statement that changes rows: all of it when it is opened, then the rows of RETURNING.
public abstract class ChangeOperator implements Operator {
    /// How many keys are locked with one call.
    static final int LOCK_BATCH_KEYS = 512;

    /// Of the rows that wait for that call.
    static final long LOCK_BATCH_BYTES = 4 << 20;

    private final Frame frame;
    private final @Nullable List<Scalar> returning;
    private @Nullable HeldRows returned;
    private @Nullable RowSource giving;
    private long affected;
    private @Nullable Triggers triggers;

    ChangeOperator(Frame frame, @Nullable List<Scalar> returning) {
        this.frame = frame;
        this.returning = returning;
    }

    /// Makes the change, calling [#changed] for each row.
    abstract void change();

    /// Null if there are none. Their AFTER STATEMENT triggers are queued after [#change].
    final @Nullable Triggers triggersOf(PlanNode.ChangedTable table) {
        triggers = Triggers.of(table, frame);
        return triggers;
    }

    /// Counts a row.
    ///
    /// @param row what RETURNING stands over
    final void changed(@Nullable Object[] row) {
        affected++;
        if (returning != null) {
            @Nullable Object[] values =
                    frame.context().statement().beforeStatement(() -> returned(returning, row));
            HeldRows rows = returned;
            if (rows == null) {
                rows = frame.run().workspace().holdRows();
                returned = rows;
            }
            rows.add(values);
        }
    }

    /// Counts an updated row. RETURNING stands over the input's row with the new values, followed by the old values and key.
    final void updated(@Nullable Object[] input, @Nullable Object[] newRow) {
        if (returning == null) {
            changed(input);
            return;
        }
        @Nullable Object[] row = Arrays.copyOf(input, input.length + newRow.length + 1);
        System.arraycopy(input, 0, row, input.length, newRow.length + 1);
        System.arraycopy(newRow, 0, row, 0, newRow.length);
        changed(row);
    }

    private @Nullable Object[] returned(List<Scalar> expressions, @Nullable Object[] row) {
        @Nullable Object[] values = new Object[expressions.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = frame.evaluate(expressions.get(i), row);
        }
        return values;
    }

    final Frame frame() {
        return frame;
    }

    public final long affectedRows() {
        return affected;
    }

    @Override
    public final void open() {
        change();
        if (triggers != null) {
            triggers.end();
        }
    }

    @Override
    public final @Nullable Object @Nullable [] next() {
        if (giving == null && returned != null) {
            giving = returned.read();
        }
        return giving == null ? null : giving.next();
    }

    @Override
    public final void close() {
        if (returned != null) {
            returned.close();
        }
        returned = null;
        giving = null;
    }
}
