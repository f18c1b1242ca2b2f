package io.quorate.txn;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.region.api.RowLock;
import io.quorate.txn.Snapshots.Snapshot;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.Transaction.LatestRow;
import io.quorate.txn.api.Transaction.LockedRow;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.buffer.MutationBuffer;
import io.quorate.txn.buffer.VisibleWrites;
import io.quorate.txn.buffer.WriteHorizon;
import io.quorate.txn.internal.TxnStatement;
import io.quorate.txn.lock.Conflicts;
import io.quorate.txn.read.MovedRows;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// What a cursor reads after its statement has ended: that statement's snapshot, and the writes up to then.
final class CursorView implements TxnStatement.InternalView {
    private final Isolation isolation;
    private final StatementStack statements;
    private final PercolatorStatement statement;
    private final StatementView view;
    private final VisibleWrites visible;
    private final MutationBuffer buffer;
    private final TransactionLocks locks;

    private final BooleanSupplier isPlanValid;
    private final WriteHorizon horizon;
    private final int hiddenAtStart;
    private Snapshot snapshot;
    private final MovedRows moved;

    /// Null while the view has its first snapshot.
    private MovedRows.@Nullable Window window;

    CursorView(
            PercolatorTransaction transaction,
            PercolatorStatement statement,
            BooleanSupplier isPlanValid) {
        TransactionParts parts = transaction.parts();
        this.isolation = parts.options().isolation();
        this.statements = transaction.statements();
        this.statement = statement;
        this.view = statement.snapshotView();
        this.visible = statement.visibleWrites();
        this.buffer = parts.buffer();
        this.locks = parts.locks();
        this.isPlanValid = isPlanValid;

        this.snapshot = view.snapshot();
        this.moved = new MovedRows(snapshot.timestamp(), parts.snapshots()::unvalidatedReader);
        this.horizon = buffer.horizon();
        this.hiddenAtStart = visible.hiddenFrom();
    }

    @Override
    public void read(Runnable action) {
        visible.forgetNested();
        visible.<@Nullable Void>before(
                Math.min(hiddenAtStart, horizon.mark()),
                () -> {
                    view.runAt(snapshot, () -> statements.resume(statement, action));
                    return null;
                });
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
                return view.<@Nullable LatestRow>at(
                        snapshot, () -> tryLock(key, mode, wait, refreshes));
            } catch (QuorateException error) {
                if (Restart.of(error) != Restart.NEWER_ROW) {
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
        ByteSlice seen = refresh ? statement.get(key) : null;
        if (refresh) {
            view.renew();
        }
        LockedRow row = statement.lock(List.of(key), mode, wait).getFirst();
        ByteSlice value =
                mode == RowLock.KEY_SHARE && row.value() != null ? statement.get(key) : row.value();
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
        view.renew();
        window = moved.next(snapshot.timestamp(), view.timestamp());
        snapshot = view.choose(window.after());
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
