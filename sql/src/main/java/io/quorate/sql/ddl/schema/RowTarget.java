package io.quorate.sql.ddl.schema;

import io.quorate.txn.api.Transaction;

/// Where the rows of a load are written: into a transaction that commits them all at once, or piece by
/// piece where nobody can see them yet.
public interface RowTarget {
    /// To write the next row with, and whatever belongs to it.
    Transaction transaction();

    /// A row is written, with whatever belongs to it.
    void endRow();

    /// All rows are written. Where they were committed piece by piece, they are committed now.
    void finish();

    static RowTarget in(Transaction transaction) {
        return new RowTarget() {
            @Override
            public Transaction transaction() {
                return transaction;
            }

            @Override
            public void endRow() {}

            @Override
            public void finish() {}
        };
    }
}
