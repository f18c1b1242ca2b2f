package io.quorate.txn;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.region.api.HeldLock;
import io.quorate.region.api.RowLock;
import io.quorate.region.internal.AttachedKeys;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.Snapshots.Snapshot;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.buffer.VisibleWrites;
import io.quorate.txn.internal.ConstraintAccess;
import io.quorate.txn.internal.UpsertLocks;
import io.quorate.txn.lock.Conflicts;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Implements [ConstraintAccess].
///
/// The commit fails if a guarded key has a conflicting commit after its lock's timestamp. So a check must never read
/// below that timestamp: a held lock raises the check's snapshot, and a noted lock is lowered to it.
record ConstraintReads(
        TransactionParts parts,
        StatementView view,
        VisibleWrites visible,
        StatementLocks locking,
        StatementReads reads,
        StatementWrites writes)
        implements ConstraintAccess {
    @Override
    public <T extends @Nullable Object> T atLatest(Supplier<T> check) {
        parts.lifetime().checkWritable();
        for (Timestamp least = parts.locks().latestForUpdate(); ; least = Timestamp.MAX) {
            Snapshot latest = view.forCheck(least);
            try {
                return view.at(latest, () -> visible.showingAll(check));
            } catch (QuorateException error) {
                if (Restart.of(error) != Restart.NEWER_ROW) {
                    throw error;
                }
            }
            Cancellation.check();
        }
    }

    @Override
    public void renewSnapshot() {
        locking.run().requireCurrent();
        locking.takeDeferred();
        reads.dropPrefetched();
        view.renew();
    }

    @Override
    public boolean keepsSnapshot() {
        return parts.options().isolation() != Isolation.READ_COMMITTED;
    }

    @Override
    public void noteDuplicate(ByteSlice entry) {
        if (parts.buffer().has(entry)) {
            return;
        }
        if (parts.validation().contradicts(entry)) {
            throw Conflicts.readChanged(parts.options().autocommit());
        }
        parts.validation().countAsRead(entry);
    }

    @Override
    public void guard(List<ByteSlice> keys, RowLock mode) {
        TransactionLocks locks = parts.locks();
        Timestamp read = view.timestamp();
        if (!parts.isPessimistic()) {
            keys.forEach(key -> locks.note(key, mode, read));
            return;
        }
        List<ByteSlice> missing = keys.stream().filter(key -> !locking.covers(key, mode)).toList();
        if (locks.takeDespiteNewer(missing, new HeldLock(mode, read))) {
            throw Conflicts.newerRow(true);
        }
    }

    @Override
    public void awaitWriters(List<ByteSlice> keys) {
        List<ByteSlice> open =
                keys.stream()
                        .filter(key ->
                                !parts.buffer().has(key) && !locking.covers(key, RowLock.SHARE))
                        .toList();
        if (!open.isEmpty()) {
            parts.locks().awaitWriters(open, view.timestamp());
        }
    }

    @Override
    public void requireVisible(ByteSlice key) {
        if (parts.options().isolation() != Isolation.READ_COMMITTED
                && !parts.buffer().has(key)
                && reads.get(key) == null) {
            throw Conflicts.newerRow(parts.options().autocommit());
        }
    }

    @Override
    public Supplier<@Nullable ByteSlice> followWrites() {
        return new Supplier<@Nullable ByteSlice>() {
            private int position = parts.buffer().mark();

            @Override
            public @Nullable ByteSlice get() {
                while (position < parts.buffer().mark()) {
                    ByteSlice key = parts.buffer().keyAt(position++);
                    if (!AttachedKeys.isAttached(key)) {
                        return key;
                    }
                }
                return null;
            }
        };
    }

    @Override
    public boolean withoutWaiting(Runnable work) {
        return parts.locks().withoutWaiting(work);
    }

    @Override
    public @Nullable ByteSlice getNewest(ByteSlice key) {
        return view.<@Nullable ByteSlice>at(view.forCheck(Timestamp.MAX), () -> reads.get(key));
    }

    @Override
    public @Nullable ByteSlice getUnvalidated(ByteSlice key) {
        return reads.getUnvalidated(key);
    }

    @Override
    public @Nullable ByteSlice getCommitted(ByteSlice key, Timestamp snapshot) {
        return parts.snapshots().unvalidatedReader(snapshot).get(key);
    }

    @Override
    public void requireUnchanged(ByteSlice key) {
        if (!parts.isPessimistic()
                && parts.snapshots().hasNestedSnapshots()
                && !Objects.equals(reads.get(key), getNewest(key))) {
            throw Conflicts.newerRow(true);
        }
    }

    @Override
    public UpsertLocks upsertLocks(boolean updates, boolean rechecks) {
        return new UpsertLocking(parts, view, locking, this, updates, rechecks);
    }

    @Override
    public void beginBlindInserts() {
        writes.setBlind(parts.options().isolation() == Isolation.READ_COMMITTED);
    }

    @Override
    public boolean lockOrRenew(Runnable work) {
        if (!locking.rechecksRows()) {
            work.run();
            return true;
        }
        try {
            locking.apartFromRun(work);
            return true;
        } catch (QuorateException error) {
            if (Restart.of(error) != Restart.NEWER_ROW) {
                throw error;
            }
        }
        renewSnapshot();
        return false;
    }

    @Override
    public void runCheck(Runnable check) {
        if (locking.rechecksRows()) {
            repeatOnNewerRow(() -> locking.apartFromRun(check));
        } else if (writes.isBlind()) {
            repeatOnNewerRow(check);
        } else {
            check.run();
        }
    }

    private void repeatOnNewerRow(Runnable check) {
        try {
            check.run();
        } catch (QuorateException error) {
            if (Restart.of(error) != Restart.NEWER_ROW) {
                throw error;
            }
            this.<@Nullable Void>atLatest(() -> {
                check.run();
                return null;
            });
        }
    }
}
