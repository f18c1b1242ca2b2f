package io.quorate.txn.internal;

/// A transaction whose row locks can be lost with their leader, which it otherwise notices only at its commit.
public interface LockChecks {
    /// Fails with 40001 if another transaction has made use of a row that this one had locked. It sends every locked key to
    /// its region.
    void checkLocks();
}
