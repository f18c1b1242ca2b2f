package io.quorate.txn;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.Snapshots.Snapshot;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.buffer.MutationBuffer;
import io.quorate.txn.buffer.VisibleWrites;
import io.quorate.txn.buffer.WriteHorizon;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.Transaction.FollowedRow;
import io.quorate.txn.internal.Transaction.LockedRow;
import io.quorate.txn.read.MoveMarkers;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// What a cursor reads after its statement has ended: that statement's snapshot, and the writes up to then.
final class CursorView implements Transaction.View {
    private final Isolation isolation;
    private final StatementStack statements;
    private final PercolatorStatement statement;
    private final StatementView view;
    private final VisibleWrites visible;
    private final MutationBuffer buffer;
    private final TransactionLocks locks;

    private final WriteHorizon horizon;
    private final int hiddenAtStart;
    private final Snapshot snapshot;
    private final MoveMarkers markers;

    CursorView(PercolatorTransaction transaction, PercolatorStatement statement) {
        TransactionParts parts = transaction.parts();
        this.isolation = parts.options().isolation();
        this.statements = transaction.statements();
        this.statement = statement;
        this.view = statement.snapshotView();
        this.visible = statement.visibleWrites();
        this.buffer = parts.buffer();
        this.locks = parts.locks();

        this.snapshot = view.snapshot();

        this.markers = parts.moveMarkers();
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
    public @Nullable FollowedRow follow(
            ByteSlice key, RowLock mode, WaitPolicy wait, Predicate<ByteSlice> isReachable) {
        boolean wasHeld = locks.held(key) != null;
        Found found = lockNewest(key, mode, wait, false);
        if (found == null) {
            return null;
        }
        ByteSlice value = found.value();
        if (!found.isLater() || (wasHeld && value != null && value.equals(seenValue(key)))) {
            return value == null ? null : new FollowedRow(key, value, false);
        }
        ByteSlice current = key;
        MoveMarkers.Move move = markers.firstMove(key, snapshot.timestamp(), found.at());
        while (move != null) {
            current = move.newKey();
            found = isReachable.test(current) ? lockNewest(current, mode, wait, true) : null;
            if (found == null) {
                return null;
            }
            move = markers.firstMove(current, move.after(), found.at());
        }
        return found.value() == null ? null : new FollowedRow(current, found.value(), true);
    }

    /// What a key holds under its lock.
    ///
    /// @param value null if it has no row
    /// @param at the snapshot at which it was locked
    /// @param isLater whether that is not the cursor's
    private record Found(@Nullable ByteSlice value, Timestamp at, boolean isLater) {}

    private @Nullable ByteSlice seenValue(ByteSlice key) {
        return view.<@Nullable ByteSlice>at(snapshot, () -> statement.get(key));
    }

    /// Returns null if the key is skipped, or the transaction has written it since the cursor was opened.
    ///
    /// @param hasChanged whether the key is known to have a version after the cursor's snapshot
    private @Nullable Found lockNewest(
            ByteSlice key, RowLock mode, WaitPolicy wait, boolean hasChanged) {
        if (buffer.isWrittenSince(key, horizon.mark())) {
            return null;
        }
        // A later statement may have locked a version that the view does not see.
        boolean refresh =
                hasChanged || (isolation == Isolation.READ_COMMITTED && locks.held(key) != null);
        while (true) {
            boolean refreshes = refresh;
            try {
                return view.<@Nullable Found>at(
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
    private @Nullable Found tryLock(ByteSlice key, RowLock mode, WaitPolicy wait, boolean refresh) {
        if (refresh) {
            view.renew();
            // A lock on a key without a row would hold up its insert.
            if (!locks.holds(key, mode) && statement.get(key) == null) {
                return new Found(null, view.timestamp(), true);
            }
        }
        LockedRow row = statement.lock(List.of(key), mode, wait).getFirst();
        if (row.skipped()) {
            return null;
        }
        ByteSlice value =
                mode == RowLock.KEY_SHARE && row.value() != null ? statement.get(key) : row.value();
        return new Found(value, view.timestamp(), refresh);
    }
}
