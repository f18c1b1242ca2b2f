package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.CommittedTxn;
import io.quorate.region.api.RegionFaults;
import io.quorate.region.format.LockRecord;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// From where a reader looks.
///
/// @param read versions committed up to this timestamp are visible
/// @param resolved start timestamps of transactions whose locks the reader may pass over, because
///     they commit later than `read`, or never
/// @param committed those that committed up to `read`: their locks count as what they will become
/// @param decided each of these locks counts as its version
/// @param awaited for a read of the newest version that has waited for a lock: that lock's minimum
///     commit timestamp. Locks with a later one came after the read, and do not block it
public record ReadView(
        Timestamp read,
        List<Timestamp> resolved,
        List<CommittedTxn> committed,
        RegionFaults faults,
        DecidedLocks decided,
        Timestamp awaited) {
    public ReadView(
            Timestamp read,
            List<Timestamp> resolved,
            List<CommittedTxn> committed,
            RegionFaults faults) {
        this(read, resolved, committed, faults, DecidedLocks.NONE, Timestamp.MAX);
    }

    /// @param ignoreLocks pass over all locks: wrong, and only for showing so
    public ReadView(
            Timestamp read,
            List<Timestamp> resolved,
            List<CommittedTxn> committed,
            boolean ignoreLocks) {
        this(read, resolved, committed, new RegionFaults(ignoreLocks));
    }

    public ReadView(Timestamp read, List<Timestamp> resolved) {
        this(read, resolved, List.of(), RegionFaults.NONE);
    }

    public ReadView with(DecidedLocks locks) {
        return new ReadView(read, resolved, committed, faults, locks, awaited);
    }

    public ReadView awaiting(Timestamp minCommit) {
        return new ReadView(read, resolved, committed, faults, decided, minCommit);
    }

    /// The view without `committed`, for scans that cannot read through locks on unknown keys.
    ReadView opaque() {
        return committed.isEmpty()
                ? this
                : new ReadView(read, resolved, List.of(), faults, decided, awaited);
    }

    /// Returns the one of a key's encoded locks that the reader has to judge.
    ///
    /// In a queue, that is the last change that may commit up to `read`. If it is committed, it hides
    /// the locks ahead of it. A lock commits only after the one ahead, so the search ends at a lock
    /// that commits too late or never. It does not end at a lock that changes nothing.
    public LockRecord lockToJudge(ByteSlice key, ByteSlice stored) {
        List<LockRecord> locks = LockRecord.decodeAll(stored);
        LockRecord judged = locks.getFirst();
        if (locks.size() == 1
                || !faults.keeps(RegionFaults.Rule.READER_JUDGES_WHOLE_QUEUE)
                || !mayBeVisible(key, judged)) {
            return judged;
        }
        for (LockRecord lock : locks.subList(1, locks.size())) {
            if (!lock.isQueued() || !mayBeVisible(key, lock)) {
                break;
            }
            judged = lock.changesValue() ? lock : judged;
        }
        return judged;
    }

    /// Whether the reader has to learn the fate of the lock's transaction first.
    public boolean isBlockedBy(ByteSlice key, LockRecord lock) {
        return lock.hidesVersionFrom(read)
                && !faults.skipLockCheck()
                && !isPassed(lock)
                && commitOf(key, lock) == null;
    }

    /// Whether a [judged][#lockToJudge] lock holds the newest value that is visible. Nobody else can
    /// have changed the key since it was taken, nor before its transaction's commit is written down.
    boolean seesThrough(ByteSlice key, LockRecord lock) {
        if (!lock.hidesVersionFrom(read) || faults.skipLockCheck()) {
            return false;
        }
        Timestamp commit = commitOf(key, lock);
        return commit != null && !commit.isAfter(read);
    }

    private boolean mayBeVisible(ByteSlice key, LockRecord lock) {
        Timestamp commit = commitOf(key, lock);
        return commit == null
                ? !lock.minCommit().isAfter(read) && !isPassed(lock)
                : !commit.isAfter(read);
    }

    private boolean isPassed(LockRecord lock) {
        return resolved.contains(lock.start()) || lock.minCommit().isAfter(awaited);
    }

    /// Returns the commit timestamp of the lock's transaction; null if the reader knows of none.
    private @Nullable Timestamp commitOf(ByteSlice key, LockRecord lock) {
        for (CommittedTxn txn : committed) {
            if (lock.belongsTo(txn.start()) && !txn.commit().isAfter(read)) {
                return txn.commit();
            }
        }
        return decided.commitOf(key, lock.start());
    }
}
