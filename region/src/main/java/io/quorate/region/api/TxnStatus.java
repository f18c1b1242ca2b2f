package io.quorate.region.api;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Tag;
import io.quorate.tso.api.Timestamp;
import java.util.List;

/// The fate of a transaction as its primary key tells it.
public sealed interface TxnStatus {
    /// It goes on; its commit will lie at `minCommit` or later.
    @Tag(1)
    record Live(LockInfo lock, Timestamp minCommit) implements TxnStatus {}

    /// The primary has an async commit lock: the locks of the other keys tell the rest.
    @Tag(6)
    record Async(LockInfo lock, List<ByteSlice> secondaries) implements TxnStatus {}

    /// One of its locks is queued, so the caller has to resolve the first lock of that key and ask again.
    @Tag(7)
    record Queued(LockInfo first) implements TxnStatus {}

    @Tag(2)
    record Committed(Timestamp commit) implements TxnStatus {}

    /// For ever, by a record.
    @Tag(3)
    record RolledBack() implements TxnStatus {}

    /// The primary's pessimistic lock is missing while a pessimistic lock was being resolved: it is gone
    /// without a record, and nothing of the transaction was prewritten there.
    @Tag(4)
    record PessimisticLockGone() implements TxnStatus {}

    /// There is no trace of it, and the question did not ask to make one.
    @Tag(5)
    record Missing() implements TxnStatus {}
}
