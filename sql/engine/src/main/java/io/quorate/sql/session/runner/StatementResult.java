package io.quorate.sql.session.runner;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.api.Portal.RowSink;
import io.quorate.sql.exec.Execution;
import io.quorate.sql.exec.spill.RowSource;
import io.quorate.txn.internal.Transaction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The rows of a statement that has begun, and what it holds for them.
public sealed interface StatementResult extends AutoCloseable
        permits StatementResult.Query, StatementResult.Change, ForwardedResult {
    /// Hands rows to the sink, all if `rowsMax` is 0. False if it has found that there are no more.
    boolean fetch(int rowsMax, RowSink sink);

    /// How many rows it changed.
    long affectedRows();

    /// Whether it would have changed as many rows without the pending versions that its transaction
    /// has locked.
    boolean isCountDurable();

    /// Whether later statements leave its remaining rows unchanged.
    boolean isStable();

    @Override
    void close();

    /// A query computes its rows as they are fetched.
    ///
    /// @param view what it reads if other statements may run in between
    record Query(StatementContext context, Execution execution, Transaction.@Nullable View view)
            implements StatementResult {
        @Override
        public boolean fetch(int rowsMax, RowSink sink) {
            if (rowsMax > 0) {
                execution.expect(rowsMax);
            }
            return view == null
                    ? copy(execution::next, rowsMax, sink)
                    : within(view::read, () -> copy(execution::next, rowsMax, sink));
        }

        @Override
        public long affectedRows() {
            return 0;
        }

        @Override
        public boolean isCountDurable() {
            return false;
        }

        @Override
        public boolean isStable() {
            return view != null;
        }

        @Override
        public void close() {
            try (context) {
                execution.close();
            }
        }
    }

    /// A change has run to its end before it shows a row, so that until then it could run again.
    record Change(
            StatementContext context,
            RowSource rows,
            long affectedRows,
            boolean isCountDurable,
            boolean isCommitted)
            implements StatementResult {
        @Override
        public boolean fetch(int rowsMax, RowSink sink) {
            // What is committed must not be reported as cancelled.
            return isCommitted
                    ? within(Cancellation::ignore, () -> copy(rows::next, rowsMax, sink))
                    : copy(rows::next, rowsMax, sink);
        }

        @Override
        public boolean isStable() {
            return true;
        }

        @Override
        public void close() {
            context.close();
        }
    }

    private static boolean within(Consumer<Runnable> scope, BooleanSupplier work) {
        boolean[] result = new boolean[1];
        scope.accept(() -> result[0] = work.getAsBoolean());
        return result[0];
    }

    private static boolean copy(
            Supplier<@Nullable Object @Nullable []> rows, int rowsMax, RowSink sink) {
        for (long count = 0; rowsMax <= 0 || count < rowsMax; count++) {
            @Nullable Object[] row = rows.get();
            if (row == null) {
                return false;
            }
            Cancellation.step();
            sink.row(row);
        }
        return true;
    }
}
