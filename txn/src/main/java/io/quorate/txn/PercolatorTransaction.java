package io.quorate.txn;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Demotion;
import io.quorate.common.env.Env;
import io.quorate.common.env.Trace;
import io.quorate.common.error.QuorateException;
import io.quorate.common.trace.Step;
import io.quorate.region.api.KeyRange;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.DuplicateError;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.api.TxnFaults;
import io.quorate.txn.buffer.MutationBuffer;
import io.quorate.txn.buffer.SpillFile;
import io.quorate.txn.internal.LeafTransactions.Receipt;
import io.quorate.txn.internal.ReferenceTable;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.Transaction.Nesting;
import io.quorate.txn.lock.LockedValues;
import io.quorate.txn.read.ReadSet;
import io.quorate.txn.reference.ReferenceAccess;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A transaction as its session uses it. It keeps what outlasts a statement ([TransactionParts]) and the savepoints. A
/// [PercolatorStatement] reads, locks and writes, and [TransactionEnd] commits.
final class PercolatorTransaction implements Transaction {
    private static final TransactionOptions READ_ONLY =
            new TransactionOptions(Isolation.READ_COMMITTED, LockMode.OPTIMISTIC, true, true, 0);

    private static final TransactionOptions STALE =
            new TransactionOptions(Isolation.REPEATABLE_READ, LockMode.OPTIMISTIC, true, false, 0);

    private final TransactionParts parts;

    private final TransactionLifetime lifetime;
    private final MutationBuffer buffer;
    private final TransactionLocks locks;
    private final Snapshots snapshots;
    private final ReadValidation validation;
    private final StatementStack statements;
    private final TransactionEnd end;
    private final List<Savepoint> savepoints = new ArrayList<>(0);

    /// See [#redefineReferenceTable].
    private final Map<Long, Optional<ReferenceTable>> redefined = new TreeMap<>();

    /// What [#start] returns if the true start is a spare timestamp, which may precede earlier transactions of the session.
    private @Nullable Timestamp shownStart;

    private record Savepoint(int writes, TransactionLocks.Mark locks) {}

    PercolatorTransaction(Services services, TransactionOptions options) {
        this(services, options, false);
    }

    private PercolatorTransaction(Services services, TransactionOptions options, boolean isLeaf) {
        ReadSet readSet =
                options.isolation() == Isolation.SERIALIZABLE && !options.readOnly()
                        ? new ReadSet(services.memory())
                        : null;

        lifetime = new TransactionLifetime(services, options.readOnly());
        buffer =
                new MutationBuffer(
                        services.memory(),
                        isLeaf ? null : () -> new SpillFile(services.env().disk(), start()));
        locks =
                new TransactionLocks(
                        services,
                        options,
                        buffer,
                        lifetime::age,
                        new ReferenceAccess(
                                services.copies(), lifetime::startedAt, this::hasExpired, isLeaf));
        snapshots = new Snapshots(services, lifetime, readSet);
        validation = new ReadValidation(services, lifetime, snapshots, buffer, readSet);
        parts =
                new TransactionParts(
                        services,
                        options,
                        lifetime,
                        snapshots,
                        buffer,
                        locks,
                        new LockedValues(services.env().clock()),
                        validation,
                        readSet);
        statements = new StatementStack(parts, new PercolatorStatement(this, parts));
        end = new TransactionEnd(parts, statements);
    }

    /// For a [LeafTransaction]. It shares its start with its root, and so could not name a file.
    static PercolatorTransaction leaf(Services services, TransactionOptions options) {
        return new PercolatorTransaction(services, options, true);
    }

    /// One whose start and primary key another node chose.
    ///
    /// @param now its first snapshot
    static PercolatorTransaction whole(
            Services services, TransactionOptions options, Receipt receipt, Timestamp now) {
        PercolatorTransaction transaction = new PercolatorTransaction(services, options);
        transaction.lifetime.startAt(receipt.start());
        transaction.lifetime.importSnapshot(now);
        transaction.statement().snapshotView().choose(now);
        transaction.locks.limitStalls(
                LeafTransaction.STALL_MILLIS_MAX, options.lockTimeoutMillis());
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

    /// One that reads at a given timestamp; it draws none, and does not hold garbage collection back. Tasks read so on the
    /// leaders of their rows, and need no copies.
    static PercolatorTransaction at(Timestamp snapshot, Services services) {
        PercolatorTransaction reading = new PercolatorTransaction(services, READ_ONLY);
        reading.setReadsCopies(false);
        reading.statement().snapshotView().choose(snapshot);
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

    StatementStack statements() {
        return statements;
    }

    @Override
    public PercolatorStatement statement() {
        return statements.running();
    }

    @Override
    public PercolatorStatement beginStatement() {
        lifetime.checkRunning();
        if (locks.primary() != null) {
            Demotion.exempt(locks);
        }
        PercolatorStatement next = statements.replace();
        next.snapshotView().renew();
        return next;
    }

    @Override
    public void renewSnapshot() {
        if (lifetime.hasStarted() || snapshots.isStartDeferred()) {
            beginStatement();
        }
    }

    @Override
    public void restartStatement() {
        restartFrom(statement().visibleWrites().start());
    }

    @Override
    public Runnable restartPoint() {
        int mark = buffer.mark();
        return () -> restartFrom(mark);
    }

    private void restartFrom(int mark) {
        lifetime.checkRunning();
        buffer.rollbackTo(mark);
        beginStatement();
    }

    @Override
    public Runnable nest(Nesting nesting) {
        lifetime.checkRunning();
        return statements.nest(nesting);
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
        rollBack(savepoints.get(savepoint), savepoint + 1);
    }

    @Override
    public Runnable rollbackPoint() {
        Savepoint now = new Savepoint(buffer.mark(), locks.mark());
        int earlier = savepoints.size();
        return () -> rollBack(now, earlier);
    }

    private void rollBack(Savepoint target, int savepointsKept) {
        lifetime.checkRunning();
        keepSavepoints(savepointsKept);
        buffer.rollbackTo(target.writes());
        statement().noteRollback();
        locks.rollbackTo(target.locks(), startedAt(), validation::countUnlocked);
        if (!parts.services().faults().keeps(TxnFaults.Rule.SAVEPOINT_KEEPS_DEPENDENCIES)) {
            locks.dependencies().forget(key -> locks.held(key) == null);
        }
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
    public void acceptSpareStart() {
        lifetime.acceptSpareStart();
    }

    @Override
    public boolean hasSpareStart() {
        return lifetime.hasSpareStart();
    }

    @Override
    public void forbidAsyncCommit() {
        end.forbidAsyncCommit();
    }

    @Override
    public void dependOn(Timestamp commit) {
        Timestamp started = startedAt();
        if (started != null && commit.isAfter(started)) {
            snapshots.markAheadOfOracle();
        }
    }

    // Reads.

    @Override
    public void setFollowerReads(boolean allowed) {
        snapshots.setFollowerReads(allowed);
    }

    @Override
    public void setReadsCopies(boolean allowed) {
        snapshots.setReadsCopies(allowed);
    }

    @Override
    public void countAsRead(KeyRange range) {
        validation.countAsRead(range);
    }

    @Override
    public void reportDuplicatesBy(Function<ByteSlice, @Nullable DuplicateError> errors) {
        end.reportDuplicatesBy(errors);
    }

    @Override
    public void excludeFromValidation(KeyRange range) {
        validation.excludeFromValidation(range);
    }

    @Override
    public long keysRead() {
        return snapshots.keysRead();
    }

    // Locks and writes.

    @Override
    public void setLockTimeout(long millis) {
        locks.setTimeout(millis);
    }

    @Override
    public boolean isOptimistic() {
        return !parts.isPessimistic();
    }

    @Override
    public boolean hasReadPastStart() {
        Timestamp snapshot = statement().snapshotView().timestampIfChosen();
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
    public void checkLocks() {
        // A partial leaf's failed statement runs again in its root.
        if (!lifetime.hasEnded() && !locks.table().isPartial()) {
            locks.verify();
            if (isOptimistic() && !hasWrites()) {
                validation.verifyNoted(locks.notedByLock());
            }
        }
    }

    @Override
    public void releaseLeftoverLocks() {
        if (!lifetime.hasEnded()) {
            locks.releaseLeftovers();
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

    // Pending versions.

    @Override
    public void acceptPendingVersions(boolean accepts) {
        locks.dependencies().setAccepting(accepts);
    }

    @Override
    public boolean hasDependencies() {
        return !locks.dependencies().isEmpty();
    }

    @Override
    public void settle() {
        locks.dependencies().settle();
    }

    @Override
    public boolean hasLostDependency() {
        return locks.dependencies().isLost();
    }

    // Ending.

    @Override
    public void redefineReferenceTable(long id, @Nullable ReferenceTable table) {
        redefined.put(id, Optional.ofNullable(table));
    }

    @Override
    public Timestamp commit(Supplier<Timestamp> maxCommit) {
        lifetime.checkRunning();
        if (!hasWrites()) {
            return commitOrRollBack(maxCommit);
        }
        Env env = parts.services().env();
        Trace trace = Trace.current();
        long mark = trace.begin(env);
        try {
            return commitOrRollBack(maxCommit);
        } finally {
            trace.end(env, mark, Step.COMMIT);
        }
    }

    private Timestamp commitOrRollBack(Supplier<Timestamp> maxCommit) {
        try {
            ReferenceCommit.prepare(parts, redefined);
            return locks.references().commit(maxCommit, hasWrites(), end::commit);
        } catch (QuorateException error) {
            end.rollback();
            throw error;
        } finally {
            locks.references().release();
        }
    }

    @Override
    public void rollback() {
        try {
            end.rollback();
        } finally {
            locks.references().release();
        }
    }
}
