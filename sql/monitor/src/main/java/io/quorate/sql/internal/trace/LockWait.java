package io.quorate.sql.internal.trace;

import io.quorate.common.codec.Fixed;
import io.quorate.common.trace.Wait;
import org.jspecify.annotations.Nullable;

/// A [Wait] with the names of its lock and its holder.
///
/// @param relationOid 0 if the lock belongs to no relation that exists
/// @param relation empty likewise
/// @param key as in `accounts/42`, or the name of a lock on no relation; empty if it is unknown
/// @param holderProcessId 0 if it is unknown
public record LockWait(
        Wait.Kind kind,
        long relationOid,
        String relation,
        String key,
        long nanos,
        int queueLength,
        @Fixed int holderProcessId,
        @Nullable Holder holder) {
    /// The transaction that held a lock.
    ///
    /// @param statements those that may have taken the lock
    /// @param nanos how long it had lasted when it ended, or when it was looked up
    public record Holder(Origin origin, String statements, long nanos) {}

    LockWait withoutKey() {
        return new LockWait(
                kind, relationOid, relation, "", nanos, queueLength, holderProcessId, holder);
    }
}
