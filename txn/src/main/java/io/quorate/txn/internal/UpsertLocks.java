package io.quorate.txn.internal;

import io.quorate.common.bytes.ByteSlice;
import java.util.List;

/// The locks by which one INSERT … ON CONFLICT decides whether its rows exist.
///
/// It waits for one row at a time, holding the earlier rows and no later one, so upserts of sorted rows do not deadlock.
/// At READ COMMITTED the lookup of a row that has changed is repeated on a newer snapshot, before the next row is locked.
public interface UpsertLocks {
    enum Outcome {
        /// The result of the lookup holds, and the rows may be written.
        DECIDED,
        /// The rows are locked for the next run of the statement, and this one need not write them.
        STALE,
        /// Nothing is locked. Look up fewer rows.
        CONTENDED
    }

    /// Runs a lookup that reads and locks, perhaps several times.
    ///
    /// @param isOneRow whether it may wait; then it is never CONTENDED
    Outcome decide(boolean isOneRow, Runnable lookup);

    /// Locks keys that a read has found absent. For one that exists by now it takes no lock, and throws as for a newer row.
    ///
    /// @param keys in ascending order
    void lockAbsent(List<ByteSlice> keys);

    /// As [ConstraintAccess#awaitWriters], for rows to skip. A later run of the statement does not wait for them again,
    /// since it holds the keys of later rows.
    ///
    /// @param keys in ascending order
    void awaitWriters(List<ByteSlice> keys);
}
