package io.quorate.sql.session.runner;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.sql.exec.Execution;
import io.quorate.txn.internal.Transaction;
import org.jspecify.annotations.Nullable;

/// A query that computes each row in the view that it began with, as a cursor does. Between two rows, its parent
/// statement reads and writes outside that view.
final class QueryInView implements Execution {
    private final Execution query;
    private final Transaction.View view;
    private @Nullable Object @Nullable [] row;

    QueryInView(Execution query, Transaction.View view) {
        this.query = query;
        this.view = view;
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        view.read(() -> row = query.next());
        return row;
    }

    @Override
    public long estimatedRows() {
        return query.estimatedRows();
    }

    @Override
    public long affectedRows() {
        return query.affectedRows();
    }

    @Override
    public void expect(int rows) {
        query.expect(rows);
    }

    @Override
    public @Nullable ByteSlice onlyKey() {
        return query.onlyKey();
    }

    @Override
    public void lockThrough(Transaction.View other) {
        throw Check.unreachable("it locks no rows");
    }

    @Override
    public void close() {
        query.close();
    }
}
