package io.quorate.txn;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Demotion;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.DuplicateError;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.Transaction;
import io.quorate.txn.api.Transaction.LockedRow;
import io.quorate.txn.api.Transaction.Program;
import io.quorate.txn.api.Transaction.ProgramCursor;
import io.quorate.txn.api.Transaction.RowCursor;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.buffer.MutationBuffer;
import io.quorate.txn.buffer.NestedWrites;
import io.quorate.txn.buffer.SpillFile;
import io.quorate.txn.call.ValueBudget;
import io.quorate.txn.internal.ConstraintAccess;
import io.quorate.txn.internal.InternalTransaction;
import io.quorate.txn.internal.LeafTransactions.Receipt;
import io.quorate.txn.lock.Conflicts;
import io.quorate.txn.read.ReadSet;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A transaction as its session uses it. This class keeps the boundaries of statements and savepoints, and hands the
/// rest to its parts: [TransactionLifetime], [Snapshots], [TransactionReads], [RowLocking], [TransactionWrites] and
/// [TransactionEnd]. Each of them uses only those named before it.
final class PercolatorTransaction implements InternalTransaction {
    private static final TransactionOptions READ_ONLY =
            new TransactionOptions(Isolation.READ_COMMITTED, LockMode.OPTIMISTIC, true, true, 0);

    private static final TransactionOptions STALE =
            new TransactionOptions(Isolation.REPEATABLE_READ, LockMode.OPTIMISTIC, true, false, 0);

    private final TransactionParts parts;

    private final TransactionLifetime lifetime;
    private final MutationBuffer buffer;
    private final TransactionLocks locks;
    private final Snapshots snapshots;
    private final TransactionReads reads;
    private final RowLocking locking;
    private final TransactionWrites writes;
    private final TransactionEnd end;
    private final List<Savepoint> savepoints = new ArrayList<>(0);

    /// Where the running statement's writes begin in the buffer.
    private int statementMark;

    /// What statements inside the running one wrote; null for nothing.
    private @Nullable NestedWrites nestedWrites;

    /// What [#start] returns if the true start is a spare timestamp, which may precede earlier transactions of the session.
    private @Nullable Timestamp shownStart;

    /// See [#setPlanCheck].
    private BooleanSupplier isPlanValid = () -> true;

    private record Savepoint(int writes, TransactionLocks.Mark locks) {}

    PercolatorTransaction(Services services, TransactionOptions options) {
        this(services, options, true);
    }

    private PercolatorTransaction(Services services, TransactionOptions options, boolean maySpill) {
        ReadSet readSet =
                options.isolation() == Isolation.SERIALIZABLE && !options.readOnly()
                        ? new ReadSet(services.memory())
                        : null;

        lifetime = new TransactionLifetime(services, options.readOnly());
        buffer =
                new MutationBuffer(
                        services.memory(),
                        maySpill ? () -> new SpillFile(services.env().disk(), start()) : null);
        locks = new TransactionLocks(services, options, buffer, lifetime::age);
        snapshots = new Snapshots(services, options.isolation(), lifetime, readSet);
        reads = new TransactionReads(services, lifetime, snapshots, buffer, readSet);
        locking = new RowLocking(services, options, lifetime, snapshots, buffer, locks, reads);
        writes =
                new TransactionWrites(
                        services, options, lifetime, snapshots, buffer, locks, locking);
        end =
                new TransactionEnd(
                        services, options, lifetime, snapshots, buffer, locks, reads, writes);
        parts = new TransactionParts(options, lifetime, snapshots, buffer, locks, readSet);
    }

    /// For a [LeafTransaction]. It shares its start with its root, and so could not name a file.
    static PercolatorTransaction leaf(Services services, TransactionOptions options) {
        return new PercolatorTransaction(services, options, false);
    }

    /// One whose start and primary key another node chose.
    ///
    /// @param now its first snapshot
    static PercolatorTransaction whole(
            Services services, TransactionOptions options, Receipt receipt, Timestamp now) {
        PercolatorTransaction transaction = new PercolatorTransaction(services, options);
        transaction.lifetime.startAt(receipt.start());
        transaction.lifetime.importSnapshot(now);
        transaction.snapshots.choose(now);
        transaction.locks.fixTimeout(LeafTransaction.WAIT_MILLIS_MAX);
        transaction.shownStart = now;
        return transaction;
    }

    /// See [TransactionEnd#putReceipt].
    void putReceipt(ByteSlice key, ByteSlice value, Timestamp since) {
        end.putReceipt(key, value, since);
    }

    TransactionParts parts() {
        return parts;
    }

    /// One that reads at a given timestamp; it draws none, and does not hold garbage collection back.
    static PercolatorTransaction at(Timestamp snapshot, Services services) {
        PercolatorTransaction reading = new PercolatorTransaction(services, READ_ONLY);
        reading.snapshots.choose(snapshot);
        return reading;
    }

    /// One that reads this node's replicas at a closed timestamp. It asks no other node to begin.
    static PercolatorTransaction stale(Timestamp snapshot, Services services) {
        PercolatorTransaction reading = new PercolatorTransaction(services, STALE);
        reading.setFollowerReads(true);
        reading.lifetime.startAt(snapshot);
        return reading;
    }

    /// One that reads at a given timestamp and may write.
    static PercolatorTransaction importing(
            Timestamp snapshot, Services services, TransactionOptions options) {
        Check.that(
                options.isolation() != Isolation.READ_COMMITTED, "one snapshot for all statements");
        PercolatorTransaction transaction = new PercolatorTransaction(services, options);
        transaction.lifetime.importSnapshot(snapshot);
        return transaction;
    }

    // Statements and savepoints.

    @Override
    public void beginStatement() {
        lifetime.checkRunning();
        if (locks.primary() != null) {
            Demotion.exempt(locks);
        }
        locking.discardDeferred();
        markStatement();
        isPlanValid = () -> true;
        reads.dropPrefetched();
        snapshots.renew();
    }

    /// The writes so far belong to earlier statements.
    void markStatement() {
        statementMark = buffer.mark();
        writes.setBlind(false);
        nestedWrites = null;
        buffer.hideNothing();
    }

    @Override
    public void restartStatement() {
        lifetime.checkRunning();
        locking.discardDeferred();
        buffer.rollbackTo(statementMark);
        markStatement();
        snapshots.renew();
    }

    @Override
    public Runnable restartPoint() {
        int mark = buffer.mark();
        return () -> {
            statementMark = mark;
            restartStatement();
        };
    }

    @Override
    public void runRestartable(int attempt, Runnable statement) {
        StatementRuns runs = locks.runs();
        BooleanSupplier isValid = isPlanValid;
        snapshots.runChecked(
                () -> {
                    if (!isValid.getAsBoolean()) {
                        // A function's exception handler may catch the error.
                        runs.markStale();
                        throw Conflicts.newerRow(true);
                    }
                },
                () -> runs.run(attempt, locks.table().mark(), statement));
    }

    @Override
    public void acceptRecentSnapshot(boolean isFresh) {
        snapshots.acceptRecent(isFresh);
    }

    @Override
    public void setPlanCheck(BooleanSupplier isValid) {
        isPlanValid = isValid;
    }

    @Override
    public boolean mayLeaveOut(ByteSlice key, RowLock mode) {
        return locks.runs().keepsToLocked() && !locks.holds(key, mode);
    }

    @Override
    public void endStatement() {
        lifetime.checkRunning();
        // Keys that were computed from outdated rows are not worth a lock.
        locks.runs().requireCurrent();
        constraints().runCheck(locking::takeDeferred);
    }

    @Override
    public <T> T beforeStatement(Supplier<T> read) {
        int hidden = buffer.hiddenFrom();
        buffer.hideSince(statementMark);
        try {
            return read.get();
        } finally {
            buffer.hideSince(hidden);
        }
    }

    @Override
    public Runnable suspendStatement(Nesting nesting) {
        lifetime.checkRunning();
        int mark = statementMark;
        int hidden = buffer.hiddenFrom();
        int entered = buffer.mark();
        NestedWrites earlier = nestedWrites;
        BooleanSupplier ownPlan = isPlanValid;
        snapshots.refuseRecent();
        Runnable resumeView = nesting == Nesting.SAME_VIEW ? () -> {} : snapshots.suspend();
        boolean wasBlind = writes.isBlind();
        Runnable resumeLocking = locking.suspend();
        Runnable resumeReads = reads.suspend();
        Runnable resumeRuns = locks.suspendRuns();
        if (nesting == Nesting.SAME_VIEW) {
            buffer.hideSince(Math.min(hidden, mark));
            nestedWrites = null;
        } else {
            markStatement();
        }
        return () -> {
            resumeRuns.run();
            resumeReads.run();
            resumeLocking.run();
            writes.setBlind(wasBlind);
            resumeView.run();
            isPlanValid = ownPlan;
            statementMark = mark;
            nestedWrites = earlier;
            buffer.hideSince(hidden);
            noteNestedWrites(entered, nesting == Nesting.OWN_VIEWS_HIDDEN);
        };
    }

    private void noteNestedWrites(int from, boolean hides) {
        if (buffer.mark() <= from) {
            return;
        }
        NestedWrites all = nestedWrites == null ? new NestedWrites() : nestedWrites;
        all.add(from, buffer.mark());
        nestedWrites = all;
        if (hides && all.covers(statementMark, buffer.mark())) {
            buffer.hideSince(Math.min(buffer.hiddenFrom(), statementMark));
        }
    }

    @Override
    public void showNestedWrites() {
        buffer.hideNothing();
    }

    @Override
    public boolean isWrittenByNested(ByteSlice key) {
        return nestedWrites != null && buffer.isWrittenIn(key, nestedWrites);
    }

    @Override
    public int savepointCount() {
        return savepoints.size();
    }

    @Override
    public void keepSavepoints(int count) {
        while (savepoints.size() > count) {
            savepoints.removeLast();
        }
    }

    @Override
    public int savepoint() {
        lifetime.checkRunning();
        Savepoint now = new Savepoint(buffer.mark(), locks.mark());
        if (savepoints.isEmpty() || !savepoints.getLast().equals(now)) {
            savepoints.add(now);
        }
        return savepoints.size() - 1;
    }

    @Override
    public void rollbackTo(int savepoint) {
        lifetime.checkRunning();
        locking.discardDeferred();
        Savepoint target = savepoints.get(savepoint);
        savepoints.subList(savepoint + 1, savepoints.size()).clear();
        buffer.rollbackTo(target.writes());
        statementMark = Math.min(statementMark, target.writes());
        locks.rollbackTo(target.locks(), startedAt(), reads::countUnlocked);
    }

    // Timestamps.

    @Override
    public @Nullable Timestamp startedAt() {
        return lifetime.startedAt();
    }

    @Override
    public Timestamp start() {
        return shownStart != null ? shownStart : lifetime.start();
    }

    @Override
    public Timestamp readTimestamp() {
        return snapshots.timestamp();
    }

    @Override
    public void dependOn(Timestamp commit) {
        Timestamp started = startedAt();
        if (started != null && commit.isAfter(started)) {
            snapshots.markAheadOfOracle();
        }
    }

    // Reading.

    @Override
    public void setFollowerReads(boolean allowed) {
        snapshots.setFollowerReads(allowed);
    }

    @Override
    public @Nullable ByteSlice get(ByteSlice key) {
        if (nestedWrites != null) {
            buffer.markRead(key, nestedWrites);
        }
        return reads.get(key);
    }

    @Override
    public boolean prefetchNewest(ByteSlice key) {
        lifetime.checkRunning();
        return snapshots.chooseNewest(key, buffer.get(key) != null);
    }

    @Override
    public boolean prefetchLocked(ByteSlice key, RowLock mode) {
        return locking.prefetchLocked(key, mode);
    }

    @Override
    public Map<ByteSlice, ByteSlice> getAll(List<ByteSlice> keys) {
        return reads.getAll(keys, ValueBudget.unlimited());
    }

    @Override
    public @Nullable Map<ByteSlice, ByteSlice> tryGetAll(List<ByteSlice> keys, long bytesMax) {
        ValueBudget budget = ValueBudget.stopping(bytesMax);
        Map<ByteSlice, ByteSlice> values = reads.getAll(keys, budget);
        return budget.isStopped() ? null : values;
    }

    @Override
    public List<@Nullable List<KeyValue>> scanEach(List<KeyRange> ranges, int rowsMax) {
        lifetime.checkRunning();
        return ranges.stream().anyMatch(buffer::hasWritesIn)
                ? InternalTransaction.super.scanEach(ranges, rowsMax)
                : snapshots.reader().scanEach(ranges, rowsMax);
    }

    @Override
    public List<List<KeyValue>> scanFronts(List<KeyRange> ranges, int rows) {
        lifetime.checkRunning();
        return ranges.stream().anyMatch(buffer::hasWritesIn)
                ? InternalTransaction.super.scanFronts(ranges, rows)
                : snapshots.reader().scanFronts(ranges, rows, ValueBudget.unlimited());
    }

    @Override
    public @Nullable List<KeyValue> prefetch(List<ByteSlice> keys) {
        return reads.prefetch(keys);
    }

    @Override
    public List<@Nullable List<KeyValue>> prefetchEach(List<KeyRange> ranges, int rowsMax) {
        return reads.prefetchEach(ranges, rowsMax);
    }

    @Override
    public void dropPrefetched() {
        reads.dropPrefetched();
    }

    @Override
    public @Nullable List<@Nullable ByteSlice> tryGetEach(List<ByteSlice> keys, long bytesMax) {
        ValueBudget budget = ValueBudget.stopping(bytesMax);
        List<@Nullable ByteSlice> values = reads.getEach(keys, budget);
        return budget.isStopped() ? null : values;
    }

    @Override
    public List<RowCursor> scanAll(
            List<KeyRange> ranges, boolean reverse, int expectedRows, int frontRows) {
        return reads.scanAll(ranges, reverse, expectedRows, frontRows);
    }

    @Override
    public List<RowCursor> scanAllBackward(List<KeyRange> ranges, int rows) {
        return reads.scanAllBackward(ranges, rows);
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
    public void countAsRead(KeyRange range) {
        reads.countAsRead(range);
    }

    @Override
    public void excludeFromValidation(KeyRange range) {
        reads.excludeFromValidation(range);
    }

    @Override
    public long keysRead() {
        return snapshots.keysRead();
    }

    @Override
    public InternalView view() {
        lifetime.checkRunning();
        return new CursorView(parts, reads, locking, isPlanValid);
    }

    // Locking.

    @Override
    public void setLockTimeout(long millis) {
        locks.setTimeout(millis);
    }

    @Override
    public void waitOnBehalfOf(Transaction parent) {
        // Without locks it is in no cycle, and its snapshot must not be drawn early.
        locks.waitAs(parent.hasTouched(KeyRange.ALL) ? parent.start() : null);
    }

    @Override
    public boolean isOptimistic() {
        return !locking.isPessimistic();
    }

    @Override
    public List<LockedRow> lock(List<ByteSlice> keys, WaitPolicy wait) {
        List<LockedRow> rows = lock(keys, RowLock.UPDATE, wait);
        locks.keep();
        return rows;
    }

    @Override
    public List<LockedRow> lock(List<ByteSlice> keys, RowLock mode, WaitPolicy wait) {
        return locking.lock(keys, mode, wait);
    }

    @Override
    public BitSet lockInOrder(List<ByteSlice> keys, RowLock mode) {
        return locking.lockInOrder(keys, mode);
    }

    @Override
    public @Nullable ByteSlice lockNewest(ByteSlice key) {
        return lockNewest(key, RowLock.UPDATE);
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
    public ConstraintAccess constraints() {
        return new ConstraintReads(parts, locking, reads, writes);
    }

    // Writing.

    @Override
    public void put(ByteSlice key, ByteSlice value) {
        requireOwnVersionRead(key);
        showNestedWrites();
        writes.put(key, value);
    }

    @Override
    public void delete(ByteSlice key) {
        requireOwnVersionRead(key);
        showNestedWrites();
        writes.delete(key);
    }

    /// The statement's view lacks the versions that its functions and triggers write. It may replace one only after [#get].
    private void requireOwnVersionRead(ByteSlice key) {
        if (nestedWrites != null && buffer.isUnreadIn(key, nestedWrites)) {
            throw Conflicts.changedByNested();
        }
    }

    @Override
    public void overwrite(ByteSlice key, @Nullable ByteSlice value, Timestamp readAt) {
        showNestedWrites();
        writes.overwrite(key, value, readAt);
    }

    @Override
    public void writeWithRow(ByteSlice key, @Nullable ByteSlice value, ByteSlice rowKey) {
        showNestedWrites();
        writes.writeWithRow(key, value, rowKey);
    }

    @Override
    public void insert(ByteSlice key, ByteSlice value, DuplicateError duplicate) {
        showNestedWrites();
        writes.insert(key, value, duplicate);
    }

    @Override
    public boolean hasReadPastStart() {
        Timestamp snapshot = snapshots.timestampIfChosen();
        Timestamp written = Timestamp.max(locks.latestForUpdate(), buffer.latestFloor());
        return lifetime.hasStarted()
                && (snapshot == null ? written : Timestamp.max(snapshot, written)).isAfter(start());
    }

    @Override
    public void mapWrittenValues(BinaryOperator<ByteSlice> mapping) {
        buffer.mapValues(mapping);
    }

    @Override
    public boolean hasExpired() {
        return lifetime.hasStarted() && lifetime.age().isOverLimit();
    }

    @Override
    public Runnable suspendAgeLimit() {
        return lifetime.suspendAgeLimit();
    }

    @Override
    public boolean isRunStale() {
        return locks.runs().isStale();
    }

    @Override
    public void checkInserts() {
        writes.checkInsertsSince(statementMark);
    }

    @Override
    public void checkLocks() {
        // A leaf's failed statement runs again in its root.
        if (!lifetime.hasEnded() && !locks.table().isBorrowed()) {
            locks.verify();
            if (isOptimistic() && !hasWrites()) {
                locking.verifyNoted();
            }
        }
    }

    @Override
    public boolean hasWrites() {
        return !buffer.isEmpty();
    }

    @Override
    public long requestBytes() {
        return buffer.requestBytes();
    }

    @Override
    public boolean hasTouched(KeyRange range) {
        return buffer.hasWritesIn(range) || locks.mayHaveIn(range);
    }

    // Ending.

    @Override
    public Timestamp commit(Supplier<Timestamp> maxCommit) {
        return end.commit(maxCommit);
    }

    @Override
    public void rollback() {
        end.rollback();
    }
}
