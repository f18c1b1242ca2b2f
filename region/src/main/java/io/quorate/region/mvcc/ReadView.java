package io.quorate.region.mvcc;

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
public record ReadView(
        Timestamp read,
        List<Timestamp> resolved,
        List<CommittedTxn> committed,
        boolean ignoreLocks) {
    public ReadView(Timestamp read, List<Timestamp> resolved) {
        this(read, resolved, List.of(), false);
    }

    /// As if no transaction were known to be committed.
    ReadView opaque() {
        return committed.isEmpty() ? this : new ReadView(read, resolved, List.of(), ignoreLocks);
    }

    /// Whether the reader has to learn the fate of the lock's transaction first.
    public boolean isBlockedBy(LockRecord lock) {
        return lock.hidesVersionFrom(read)
                && !ignoreLocks
                && !resolved.contains(lock.start())
                && !isCommitted(lock);
    }

    /// Whether the lock holds the newest value that is visible. Nobody else can have changed the key since
    /// it was taken, nor before its transaction's commit is written down.
    boolean seesThrough(LockRecord lock) {
        return lock.hidesVersionFrom(read) && !ignoreLocks && isCommitted(lock);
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
