package io.quorate.sql.session.runner;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.sql.exec.Execution;
import io.quorate.txn.internal.Transaction;
import org.jspecify.annotations.Nullable;

/// The rows of a query that locks or changes rows, for a DDL statement. The query has run to its end, because a conflict
/// makes it run again.
final class FinishedQuery implements Execution {
    private final StatementResult result;
    private @Nullable Object @Nullable [] row;

    FinishedQuery(StatementResult result) {
        this.result = result;
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        return result.fetch(1, fetched -> row = fetched) ? row : null;
    }

    @Override
    public long estimatedRows() {
        return 0;
    }

    @Override
    public long affectedRows() {
        return result.affectedRows();
    }

    @Override
    public void expect(int rows) {
        // All rows have been read.
    }

    @Override
    public @Nullable ByteSlice onlyKey() {
        return null;
    }

    @Override
    public void lockThrough(Transaction.View view) {
        throw Check.unreachable("its rows are locked");
    }

    @Override
    public void close() {
        result.close();
    }
}
