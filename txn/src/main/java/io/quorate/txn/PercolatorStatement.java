package io.quorate.txn;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.DuplicateError;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.buffer.VisibleWrites;
import io.quorate.txn.internal.ConstraintAccess;
import io.quorate.txn.internal.ScanOptions;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.Transaction.LockedRow;
import io.quorate.txn.internal.Transaction.Nesting;
import io.quorate.txn.internal.Transaction.Program;
import io.quorate.txn.internal.Transaction.ProgramCursor;
import io.quorate.txn.internal.Transaction.RowCursor;
import io.quorate.txn.internal.TxnStatement;
import io.quorate.txn.lock.Conflicts;
import java.util.BitSet;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One statement of a [PercolatorTransaction], with all state that lasts only as long as it does.
///
/// | Part | Owns |
/// |---|---|
/// | [StatementView] | The snapshot |
/// | [VisibleWrites] | Which of the transaction's writes the statement sees, and which its routines made |
/// | [StatementReads] | The prefetched rows |
/// | [StatementLocks] | The locks that it has yet to take, and its [RestartableRun] |
/// | [StatementWrites] | The checks of its writes |
///
/// Buffered writes and held locks belong to the transaction. So this is what happens when a READ COMMITTED statement meets a newer row:
///
/// 1. [#lock] takes the lock all the same, and marks the run as stale.
/// 2. The statement goes on at its snapshot to lock its other rows. It asks [#isRunStale], and fires no more triggers.
/// 3. [#checkWrites] throws NEWER_ROW.
/// 4. The caller restarts it. That takes back its writes and those of its triggers. The regions keep the locks.
/// 5. The [next][#next] handle reads a new snapshot, after which the locked rows cannot have changed. It requests the locks that it
///    needs again, and releases the others before it waits and when it ends. It takes the newer rows from [KeptRows].
/// 6. The third run keeps its snapshot: it [locks the newest versions][#lockLatest], and rechecks those that have changed.
///
/// A trigger's statements are [children][#child]. One that meets a newer row goes through these steps by itself.
final class PercolatorStatement implements TxnStatement {
    private final PercolatorTransaction transaction;
    private final TransactionParts parts;
    private final StatementView view;
    private final VisibleWrites visible;
    private final StatementReads reads;
    private final StatementLocks locking;
    private final StatementWrites writes;

    /// See [#setPlanCheck].
    private BooleanSupplier isPlanValid = () -> true;

    /// The first statement of a transaction.
    PercolatorStatement(PercolatorTransaction transaction, TransactionParts parts) {
        this(
                transaction,
                new StatementView(parts),
                new VisibleWrites(parts.buffer()),
                new RestartableRun());
    }

    private PercolatorStatement(
            PercolatorTransaction transaction,
            StatementView view,
            VisibleWrites visible,
            RestartableRun run) {
        this.transaction = transaction;
        this.view = view;
        this.visible = visible;
        parts = transaction.parts();
        reads = new StatementReads(parts, view, visible, run);
        locking = new StatementLocks(parts, view, visible, reads, run);
        writes = new StatementWrites(parts, view, visible, locking);
    }

    /// The statement after this one, or its next run.
    PercolatorStatement next() {
        return new PercolatorStatement(
                transaction, view.copy(), new VisibleWrites(parts.buffer()), locking.run().next());
    }

    /// The first statement of a routine that this one calls.
    PercolatorStatement child(Nesting nesting) {
        view.refuseRecent();
        if (nesting == Nesting.SAME_VIEW) {
            return new PercolatorStatement(
                    transaction, view, visible.withoutOwn(), new RestartableRun());
        }
        if (parts.options().isolation() == Isolation.READ_COMMITTED) {
            parts.snapshots().noteNestedSnapshots();
        }
        return new PercolatorStatement(
                transaction, view.copy(), new VisibleWrites(parts.buffer()), new RestartableRun());
    }

    // Running.

    @Override
    public void runRestartable(int attempt, Runnable statement) {
        RestartableRun run = locking.run();
        TransactionLocks locks = parts.locks();
        TransactionLocks.Mark before = locks.mark();
        try {
            view.runChecked(
                    () -> requireValidPlan(run),
                    () -> run.run(attempt, before.held(), () -> runAndCheckKeptRows(statement)));
        } catch (QuorateException error) {
            if (Restart.needsNewSnapshot(error)
                    && parts.isPessimistic()
                    && !parts.lifetime().hasEnded()) {
                locks.setAside(before);
            }
            throw error;
        }
        // The root releases those of a leaf that cannot.
        if (attempt > 0 && locks.table().canRelease()) {
            locks.releaseLeftovers();
        }
    }

    private void runAndCheckKeptRows(Runnable statement) {
        try {
            statement.run();
        } catch (QuorateException error) {
            if (error.code().mayDependOnRows()) {
                reads.checkKeptRows();
            }
            throw error;
        }
        reads.checkKeptRows();
    }

    private void requireValidPlan(RestartableRun run) {
        if (!isPlanValid.getAsBoolean()) {
            // A function's exception handler may catch the error.
            run.markStale();
            throw Restart.STALE_PLAN.mark(Conflicts.newerRow(true));
        }
    }

    @Override
    public void checkWrites() {
        parts.lifetime().checkRunning();
        // Keys that were computed from outdated rows are not worth a lock.
        locking.run().requireCurrent();
        if (writes.isBlind()) {
            constraints().runCheck(locking::takeDeferred);
        } else {
            locking.takeDeferred();
        }
    }

    /// The transaction has rolled back to a savepoint.
    void noteRollback() {
        locking.discardDeferred();
        visible.noteRollback();
    }

    @Override
    public boolean isRunStale() {
        return locking.run().isStale();
    }

    @Override
    public void setPlanCheck(BooleanSupplier isValid) {
        isPlanValid = isValid;
    }

    // The view.

    @Override
    public Timestamp readTimestamp() {
        return view.timestamp();
    }

    @Override
    public void acceptRecentSnapshot(boolean isFresh) {
        view.acceptRecent(isFresh);
    }

    @Override
    public boolean chooseNewest(ByteSlice key, @Nullable RowLock lock) {
        parts.lifetime().checkRunning();
        return lock == null
                ? view.chooseNewest(key, visible.shows(key))
                : locking.chooseNewest(key, lock);
    }

    @Override
    public Transaction.View view() {
        parts.lifetime().checkRunning();
        return new CursorView(transaction, this);
    }

    @Override
    public <T extends @Nullable Object> T beforeStatement(Supplier<T> read) {
        return visible.before(visible.start(), read);
    }

    @Override
    public void showNestedWrites() {
        visible.showAll();
    }

    @Override
    public boolean isWrittenByNested(ByteSlice key) {
        return visible.isWrittenByNested(key);
    }

    // Reading.

    @Override
    public @Nullable List<@Nullable ByteSlice> get(List<ByteSlice> keys, long bytesMax) {
        return reads.get(keys, bytesMax);
    }

    @Override
    public @Nullable ByteSlice get(ByteSlice key) {
        visible.markRead(key);
        return reads.get(key);
    }

    @Override
    public List<@Nullable ByteSlice> getAttached(List<ByteSlice> keys) {
        return new AttachedReads(parts, view).get(keys);
    }

    @Override
    public void scanWithAttached(KeyRange range, BiConsumer<ByteSlice, ByteSlice> action) {
        new AttachedReads(parts, view).scan(range, action);
    }

    @Override
    public @Nullable List<List<KeyValue>> scan(List<KeyRange> ranges, int rowsMax, long bytesMax) {
        return reads.scan(ranges, rowsMax, bytesMax);
    }

    @Override
    public List<RowCursor> scan(List<KeyRange> ranges, ScanOptions options) {
        return reads.scan(ranges, options);
    }

    @Override
    public RowCursor scan(KeyRange range, boolean reverse, int expectedRows) {
        return reads.scan(range, reverse, expectedRows);
    }

    @Override
    public @Nullable ProgramCursor run(List<KeyRange> ranges, Program program) {
        return reads.run(ranges, program);
    }

    @Override
    public @Nullable List<KeyValue> prefetch(List<ByteSlice> keys) {
        return reads.prefetch(keys);
    }

    @Override
    public List<@Nullable List<KeyValue>> prefetch(List<KeyRange> ranges, int rowsMax) {
        return reads.prefetch(ranges, rowsMax);
    }

    @Override
    public void dropPrefetched() {
        reads.dropPrefetched();
    }

    // Locking.

    @Override
    public List<LockedRow> lock(List<ByteSlice> keys, RowLock mode, WaitPolicy wait) {
        return locking.lock(keys, mode, wait);
    }

    @Override
    public BitSet lockInOrder(List<ByteSlice> keys, RowLock mode) {
        return locking.lockInOrder(keys, mode);
    }

    @Override
    public @Nullable ByteSlice lockNewest(ByteSlice key, RowLock mode) {
        return locking.lockNewest(key, mode);
    }

    @Override
    public void changesKeyOf(ByteSlice key) {
        locking.changesKeyOf(key);
    }

    @Override
    public boolean validatesReads() {
        return parts.options().isolation() == Isolation.SERIALIZABLE && !parts.options().readOnly();
    }

    @Override
    public boolean rechecksRows() {
        return locking.rechecksRows();
    }

    @Override
    public List<RowState> lockLatest(List<ByteSlice> keys, RowLock mode, WaitPolicy wait) {
        return locking.lockLatest(keys, mode, wait);
    }

    @Override
    public <T extends @Nullable Object> T atLockedVersion(
            @Nullable ByteSlice rowKey, Supplier<T> work) {
        return locking.atLockedVersion(rowKey, work);
    }

    @Override
    public void endRechecks() {
        locking.endRechecks();
    }

    @Override
    public void noteLeaving(ByteSlice oldKey) {
        writes.noteLeaving(oldKey);
    }

    @Override
    public void noteMove(ByteSlice oldKey, ByteSlice newKey) {
        writes.noteMove(oldKey, newKey);
    }

    @Override
    public ConstraintAccess constraints() {
        return new ConstraintReads(parts, view, visible, locking, reads, writes);
    }

    // Writing.

    @Override
    public void put(ByteSlice key, ByteSlice value) {
        writes.put(key, value);
    }

    @Override
    public void insert(ByteSlice key, ByteSlice value, DuplicateError duplicate) {
        writes.insert(key, value, duplicate);
    }

    @Override
    public void delete(ByteSlice key) {
        writes.delete(key);
    }

    @Override
    public void overwrite(ByteSlice key, @Nullable ByteSlice value, Timestamp readAt) {
        writes.overwrite(key, value, readAt);
    }

    @Override
    public void writeWithRow(ByteSlice key, @Nullable ByteSlice value, ByteSlice rowKey) {
        writes.writeWithRow(key, value, rowKey);
    }

    @Override
    public void addWithRow(ByteSlice key, ByteSlice value, ByteSlice rowKey) {
        writes.addWithRow(key, value, rowKey);
    }

    @Override
    public void checkInserts() {
        writes.checkInserts();
    }

    // Its parts.

    @Override
    public Transaction transaction() {
        return transaction;
    }

    StatementView snapshotView() {
        return view;
    }

    VisibleWrites visibleWrites() {
        return visible;
    }

    StatementReads reads() {
        return reads;
    }

    boolean insertsBlindly() {
        return writes.isBlind();
    }
}
