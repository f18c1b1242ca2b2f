package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.CommittedTxn;
import io.quorate.region.format.LockRecord;
import io.quorate.tso.api.Timestamp;
import java.util.List;

/// From where a reader looks.
///
/// @param read versions committed up to this timestamp are visible
/// @param resolved start timestamps of transactions whose locks the reader may pass over, because
///     they commit later than `read`, or never
/// @param committed those that committed up to `read`: their locks count as what they will become
/// @param ignoreLocks pass over all locks: wrong, and only for showing so
/// @param decided each of these locks counts as its version
public record ReadView(
        Timestamp read,
        List<Timestamp> resolved,
        List<CommittedTxn> committed,
        boolean ignoreLocks,
        DecidedLocks decided) {
    public ReadView(
            Timestamp read,
            List<Timestamp> resolved,
            List<CommittedTxn> committed,
            boolean ignoreLocks) {
        this(read, resolved, committed, ignoreLocks, DecidedLocks.NONE);
    }

    public ReadView(Timestamp read, List<Timestamp> resolved) {
        this(read, resolved, List.of(), false);
    }

    public ReadView with(DecidedLocks locks) {
        return new ReadView(read, resolved, committed, ignoreLocks, locks);
    }

    /// The view without `committed`, for scans that cannot read through locks on unknown keys.
    ReadView opaque() {
        return committed.isEmpty()
                ? this
                : new ReadView(read, resolved, List.of(), ignoreLocks, decided);
    }

    /// Whether the reader has to learn the fate of the lock's transaction first.
    public boolean isBlockedBy(ByteSlice key, LockRecord lock) {
        return lock.hidesVersionFrom(read)
                && !ignoreLocks
                && !resolved.contains(lock.start())
                && !isCommitted(lock)
                && decided.commitOf(key, lock.start()) == null;
    }

    /// Whether the lock holds the newest value that is visible. Nobody else can have changed the key since
    /// it was taken, nor before its transaction's commit is written down.
    boolean seesThrough(ByteSlice key, LockRecord lock) {
        if (!lock.hidesVersionFrom(read) || ignoreLocks) {
            return false;
        }
        Timestamp commit = decided.commitOf(key, lock.start());
        return commit == null ? isCommitted(lock) : !commit.isAfter(read);
    }

    private boolean isCommitted(LockRecord lock) {
        for (CommittedTxn txn : committed) {
            if (lock.belongsTo(txn.start())) {
                return !txn.commit().isAfter(read);
            }
        }
        return false;
    }
}
