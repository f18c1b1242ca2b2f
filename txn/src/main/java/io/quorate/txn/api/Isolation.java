package io.quorate.txn.api;

/// How much a transaction sees of others.
public enum Isolation {
    /// Each statement has its own snapshot.
    READ_COMMITTED,
    /// One snapshot for all statements; a write to a row changed since is refused with 40001.
    REPEATABLE_READ,
    /// As [#REPEATABLE_READ]; the commit of a writer also fails with 40001 if anything that it read has changed.
    SERIALIZABLE
}
