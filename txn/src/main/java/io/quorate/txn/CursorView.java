package io.quorate.txn;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.RowLock;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.Transaction.LatestRow;
import io.quorate.txn.api.Transaction.LockedRow;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.buffer.MutationBuffer;
import io.quorate.txn.buffer.WriteHorizon;
import io.quorate.txn.internal.InternalTransaction;
import io.quorate.txn.lock.Conflicts;
import io.quorate.txn.read.MovedRows;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// What a cursor reads after its statement has ended: that statement's snapshot, and the writes up to then.
final class CursorView implements InternalTransaction.InternalView {
    private final Isolation isolation;
    private final Snapshots snapshots;
    private final MutationBuffer buffer;
    private final TransactionLocks locks;
    private final TransactionReads reads;
    private final RowLocking locking;
    private final BooleanSupplier isPlanValid;
    private final WriteHorizon horizon;
    private final int hiddenAtStart;
    private StatementView.Snapshot snapshot;
    private final MovedRows moved;

    /// Null while the view has its first snapshot.
    private MovedRows.@Nullable Window window;

    CursorView(
            TransactionParts parts,
            TransactionReads reads,
            RowLocking locking,
            BooleanSupplier isPlanValid) {
        this.isolation = parts.options().isolation();
        this.snapshots = parts.snapshots();
        this.buffer = parts.buffer();
        this.locks = parts.locks();
        this.isPlanValid = isPlanValid;
        this.reads = reads;
        this.locking = locking;
        this.snapshot = snapshots.snapshot();
        this.moved = new MovedRows(snapshot.timestamp(), snapshots::unvalidatedReader);
        this.horizon = buffer.horizon();
        this.hiddenAtStart = buffer.hiddenFrom();
    }

    @Override
    public void read(Runnable action) {
        int hidden = buffer.hiddenFrom();
        buffer.hideSince(Math.min(hiddenAtStart, horizon.mark()));
        try {
            snapshots.runAt(snapshot, action);
        } finally {
            buffer.hideSince(hidden);
        }
    }

    @Override
    public @Nullable LatestRow lock(ByteSlice key, WaitPolicy wait) {
        return lock(key, RowLock.UPDATE, wait);
    }

    @Override
    public @Nullable LatestRow lock(ByteSlice key, RowLock mode, WaitPolicy wait) {
        if (buffer.isWrittenSince(key, horizon.mark())) {
            return null;
        }
        // A later statement may have locked a version that the view does not see.
        boolean refresh = isolation == Isolation.READ_COMMITTED && locks.held(key) != null;
        while (true) {
            boolean refreshes = refresh;
            try {
                return snapshots.<@Nullable LatestRow>at(
                        snapshot, () -> tryLock(key, mode, wait, refreshes));
            } catch (QuorateException error) {
                if (error.code() != ErrorCode.NEWER_ROW) {
                    throw error;
                }
                Cancellation.check();
                refresh = true;
            }
        }
    }

    /// @param refresh whether to lock at a new snapshot instead of the cursor's
    private @Nullable LatestRow tryLock(
            ByteSlice key, RowLock mode, WaitPolicy wait, boolean refresh) {
        ByteSlice seen = refresh ? reads.get(key) : null;
        if (refresh) {
            snapshots.renew();
        }
        LockedRow row = locking.lock(List.of(key), mode, wait).getFirst();
        ByteSlice value =
                mode == RowLock.KEY_SHARE && row.value() != null ? reads.get(key) : row.value();
        if (!row.skipped() && value == null) {
            moved.noteGone(key);
        }
        return row.skipped() || value == null
                ? null
                : new LatestRow(value, refresh && !value.equals(seen));
    }

    @Override
    public boolean renewIfRowsAreGone() {
        if (moved.isEmpty() || isolation != Isolation.READ_COMMITTED) {
            return false;
        }
        snapshots.renew();
        window = moved.next(snapshot.timestamp(), snapshots.timestamp());
        snapshot = snapshots.choose(window.after());
        if (!isPlanValid.getAsBoolean()) {
            throw Conflicts.newerRow(false);
        }
        return true;
    }

    @Override
    public boolean isCandidate(ByteSlice key) {
        return window == null || moved.isWrittenIn(window, key);
    }
}
