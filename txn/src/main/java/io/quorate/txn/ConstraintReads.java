package io.quorate.txn;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.HeldLock;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.buffer.MutationBuffer;
import io.quorate.txn.internal.ConstraintTransaction;
import io.quorate.txn.lock.Conflicts;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Implements [ConstraintTransaction].
///
/// The commit fails if a guarded key has a conflicting commit after its lock's timestamp. So a check must never read
/// below that timestamp: a held lock raises the check's snapshot, and a noted lock is lowered to it.
record ConstraintReads(TransactionParts parts, RowLocking locking, TransactionReads reads) {
    <T extends @Nullable Object> T atLatest(Supplier<T> check) {
        parts.lifetime().checkWritable();
        Snapshots snapshots = parts.snapshots();
        MutationBuffer buffer = parts.buffer();
        int hidden = buffer.hiddenFrom();
        buffer.hideNothing();
        try {
            for (Timestamp least = parts.locks().latestForUpdate(); ; least = Timestamp.MAX) {
                StatementView.Snapshot latest = snapshots.forCheck(least);
                try {
                    return snapshots.at(latest, check);
                } catch (QuorateException error) {
                    if (error.code() != ErrorCode.NEWER_ROW) {
                        throw error;
                    }
                }
                Cancellation.check();
            }
        } finally {
            buffer.hideSince(hidden);
        }
    }

    void guard(List<ByteSlice> keys, RowLock mode) {
        TransactionLocks locks = parts.locks();
        Timestamp read = parts.snapshots().timestamp();
        if (!locking.isPessimistic()) {
            keys.forEach(key -> locks.note(key, mode, read));
            return;
        }
        List<ByteSlice> missing = keys.stream().filter(key -> !locking.covers(key, mode)).toList();
        if (locks.takeDespiteNewer(missing, new HeldLock(mode, read))) {
            throw Conflicts.newerRow(true);
        }
    }

    void awaitWriters(List<ByteSlice> keys) {
        List<ByteSlice> open =
                keys.stream()
                        .filter(key ->
                                !parts.buffer().has(key) && !locking.covers(key, RowLock.SHARE))
                        .toList();
        if (!open.isEmpty()) {
            parts.locks().awaitWriters(open, parts.snapshots().timestamp());
        }
    }

    void requireVisible(ByteSlice key) {
        if (parts.options().isolation() != Isolation.READ_COMMITTED
                && !parts.buffer().has(key)
                && reads.get(key) == null) {
            throw Conflicts.newerRow(parts.options().autocommit());
        }
    }
}
