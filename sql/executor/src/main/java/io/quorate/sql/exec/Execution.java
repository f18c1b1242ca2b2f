package io.quorate.sql.exec;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.txn.internal.Transaction;
import org.jspecify.annotations.Nullable;

/// One run of a plan. A change is done, whole, by the first call of [#next].
public interface Execution extends AutoCloseable {
    /// The next row, one value per column, or null after the last. The array is the caller's.
    @Nullable Object @Nullable [] next();

    /// How many rows were inserted, updated or deleted; for a query, returned. Final after the last
    /// row.
    long affectedRows();

    /// The planner's estimate of the rows of a query; 0 if there is none.
    long estimatedRows();

    /// Hints how many rows, at least one, are about to be pulled. Has no effect after the first row.
    void expect(int rows);

    /// The key of the only row that a query reads; null if it may read anything else. Reads nothing itself.
    @Nullable ByteSlice onlyKey();

    /// Makes FOR UPDATE recheck a concurrently changed row instead of restarting the statement.
    void lockThrough(Transaction.View view);

    @Override
    void close();
}
