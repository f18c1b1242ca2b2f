package io.quorate.txn;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.region.api.HeldLock;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.Snapshots.Snapshot;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.UpsertLocks;
import io.quorate.txn.lock.Conflicts;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Implements [UpsertLocks].
final class UpsertLocking implements UpsertLocks {
    private final TransactionParts parts;
    private final TransactionLocks locks;
    private final StatementView view;
    private final StatementLocks locking;
    private final ConstraintReads constraints;
    private final boolean updates;
    private final boolean rechecks;
    private final RestartableRun run;

    /// The keys whose writers the last lookup has waited for.
    private List<ByteSlice> awaited = List.of();

    /// Where lookups read after a conflict; null for the statement's snapshot.
    private @Nullable Snapshot newer;

    UpsertLocking(
            TransactionParts parts,
            StatementView view,
            StatementLocks locking,
            ConstraintReads constraints,
            boolean updates,
            boolean rechecks) {
        this.constraints = constraints;
        this.parts = parts;
        this.locking = locking;
        this.updates = updates;
        this.rechecks = rechecks;
        locks = parts.locks();
        run = locking.run();
        this.view = view;
    }

    @Override
    public Outcome decide(boolean isOneRow, Runnable lookup) {
        if (!parts.isPessimistic()) {
            lookup.run();
            return Outcome.DECIDED;
        }
        TransactionLocks.Mark before = locks.mark();
        Runnable repeated = () -> repeat(lookup, before);
        if (isOneRow) {
            repeated.run();
        } else if (!locks.withoutWaiting(repeated)) {
            return Outcome.CONTENDED;
        }
        run.noteSkipped(awaited);
        if (newer == null) {
            return Outcome.DECIDED;
        }
        if (rechecks) {
            locking.noteRechecked(before.held(), newer);
            return Outcome.DECIDED;
        }
        if (updates) {
            run.markStale();
            return Outcome.STALE;
        }
        // One request spares each write its own check against the statement's snapshot.
        List<ByteSlice> taken =
                IntStream.range(before.held(), locks.table().mark())
                        .mapToObj(position -> locks.table().entryAt(position).key())
                        .toList();
        locking.lock(taken, RowLock.NO_KEY_UPDATE, WaitPolicy.WAIT);
        return Outcome.DECIDED;
    }

    /// DO UPDATE keeps the rows that it has locked, so each try gets further. DO NOTHING must hold no key of a row that it
    /// skips.
    private void repeat(Runnable lookup, TransactionLocks.Mark before) {
        while (!tryAt(newer == null ? view.snapshot() : newer, lookup)) {
            Cancellation.check();
            if (!updates) {
                locks.releaseSince(before);
            }
            newer = view.forCheck(Timestamp.MAX);
        }
    }

    /// False if the lookup has met a newer row.
    private boolean tryAt(Snapshot snapshot, Runnable lookup) {

        try {
            locking.outsideRun(() -> view.runAt(snapshot, lookup));
            return true;
        } catch (QuorateException error) {
            if (Restart.of(error) != Restart.NEWER_ROW) {
                throw error;
            }
            return false;
        }
    }

    @Override
    public void awaitWriters(List<ByteSlice> keys) {
        awaited = keys.stream().filter(key -> !run.wasSkipped(key)).toList();
        constraints.awaitWriters(awaited);
    }

    @Override
    public void lockAbsent(List<ByteSlice> keys) {
        HeldLock wanted = new HeldLock(RowLock.NO_KEY_UPDATE, view.timestamp());
        if (!parts.isPessimistic()) {
            keys.forEach(key -> locks.note(key, wanted.mode(), wanted.since()));
            return;
        }
        List<ByteSlice> free = new ArrayList<>();
        List<ByteSlice> deleted = new ArrayList<>();
        for (ByteSlice key : keys) {
            if (!locking.covers(key, wanted.mode())) {
                (parts.buffer().has(key) ? deleted : free).add(key);
            }
        }
        // The region still has the rows that this transaction has deleted.
        locking.lock(deleted, wanted.mode(), WaitPolicy.WAIT);
        boolean rerunHelps = parts.options().isolation() == Isolation.READ_COMMITTED;
        locks.takeKeys(
                locking.run(), free, wanted, WaitPolicy.WAIT, _ -> Conflicts.newerRow(rerunHelps));
    }
}
