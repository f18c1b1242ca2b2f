package io.quorate.region.api;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Tag;
import io.quorate.tso.api.Timestamp;

/// What stood in the way of a key.
public sealed interface KeyError {
    /// Another transaction's lock.
    @Tag(1)
    record Locked(LockInfo lock) implements KeyError {}

    /// A version committed at `conflictCommit`, after the floor that the mutation allows.
    @Tag(2)
    record WriteConflict(ByteSlice key, Timestamp conflictStart, Timestamp conflictCommit)
            implements KeyError {}

    /// A key that must not exist does.
    @Tag(3)
    record AlreadyExists(ByteSlice key) implements KeyError {}

    /// Prewrite expected a pessimistic lock of this transaction and found none, or the pending
    /// version under that lock was lost.
    @Tag(4)
    record PessimisticLockNotFound(ByteSlice key) implements KeyError {}

    /// This transaction was rolled back, by a resolver or by itself.
    @Tag(5)
    record RolledBack(ByteSlice key) implements KeyError {}

    /// This transaction is committed already.
    @Tag(6)
    record Committed(Timestamp commit) implements KeyError {}

    /// A reader pushed the transaction: it may not commit before `minCommit`.
    @Tag(7)
    record CommitTooEarly(ByteSlice key, Timestamp minCommit) implements KeyError {}

    /// A one-phase or async commit would lie after the schema lease.
    @Tag(8)
    record CommitTooLate(Timestamp maxCommit) implements KeyError {}

    /// Commit or heartbeat found no lock of this transaction, and no commit of it either.
    @Tag(9)
    record LockNotFound(ByteSlice key) implements KeyError {}

    /// The transaction started before `safePoint`: it may not write any more, and what became of it may
    /// be forgotten.
    @Tag(11)
    record TooOld(Timestamp safePoint) implements KeyError {}

    /// The wait for a lock took longer than allowed; `lock` is what it waited for last.
    @Tag(10)
    record WaitTimeout(LockInfo lock) implements KeyError {}
}
