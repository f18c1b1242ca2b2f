package io.quorate.txn.internal;

/// A transaction that looks for duplicates of inserted keys only at the end of a statement, or at its commit.
public interface InsertChecks {
    /// Throws the error of the first key that the running statement has inserted and that its snapshot shows. Takes no
    /// lock.
    void checkInserts();
}
