package io.quorate.txn;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Clock;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.HeldLock;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.DuplicateError;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.Transaction;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.buffer.MutationBuffer;
import io.quorate.txn.buffer.MutationBuffer.Write;
import io.quorate.txn.buffer.SpillFile;
import io.quorate.txn.buffer.WriteHorizon;
import io.quorate.txn.call.ValueBudget;
import io.quorate.txn.commit.AbortReason;
import io.quorate.txn.commit.CommitLimit;
import io.quorate.txn.commit.CommitOutcome;
import io.quorate.txn.commit.CommitPlan;
import io.quorate.txn.lock.Conflicts;
import io.quorate.txn.read.LockedRows;
import io.quorate.txn.read.ProgramPieces;
import io.quorate.txn.read.ReadSet;
import io.quorate.txn.read.SnapshotCursor;
import io.quorate.txn.read.SnapshotReader;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A transaction as its session uses it: which snapshot a statement reads, what it wrote, what it
/// locked. The protocol with the regions is elsewhere.
///
/// Timestamps are drawn as late as may be: the start with the first statement, a READ COMMITTED
/// snapshot with the first read of its statement.
final class PercolatorTransaction implements Transaction {
    private static final TransactionOptions READ_ONLY =
            new TransactionOptions(Isolation.READ_COMMITTED, LockMode.OPTIMISTIC, true, true, 0);

    private static final TransactionOptions STALE =
            new TransactionOptions(Isolation.REPEATABLE_READ, LockMode.OPTIMISTIC, true, false, 0);

    /// Keys whose locks a statement owes are locked when there are so many, or else at its end.
    private static final int OWED_MAX = 1 << 15;

    private final Services services;
    private final TransactionOptions options;
    private final boolean pessimistic;
    private final MutationBuffer buffer;
    private final TransactionLocks locks;

    /// The locks that the running statement owes: on what it inserted, and where it changed a key.
    private final SortedMap<ByteSlice, RowLock> owed = new TreeMap<>();

    /// Null unless the commit validates reads.
    private final @Nullable ReadSet reads;

    private final List<Savepoint> savepoints = new ArrayList<>(0);
    private final LongAdder keysRead = new LongAdder();

    private record Savepoint(int writes, TransactionLocks.Mark locks) {}

    private volatile @Nullable TransactionAge age;

    /// The snapshot of all statements, where that is not the start timestamp.
    private @Nullable Timestamp imported;

    /// The latest timestamp given to [#overwrite].
    private Timestamp readElsewhere = Timestamp.ZERO;

    private @Nullable Timestamp read;
    private @Nullable SnapshotReader reader;

    private int statementMark;

    /// What the running statement read without a snapshot.
    private @Nullable Prefetched prefetched;

    /// Whether a statement did. The start timestamp is then drawn only when it is needed.
    private boolean hasPrefetched;

    private record Prefetched(ByteSlice key, @Nullable ByteSlice value) {}

    /// Whether it locked, or [depends on][#dependOn], a version that may be newer than every timestamp we drew.
    private boolean lockedAhead;

    private volatile boolean ended;

    /// Also read by threads that fetch ahead.
    private volatile boolean readsNearby;

    PercolatorTransaction(Services services, TransactionOptions options) {
        this.services = services;
        this.options = options;
        this.buffer =
                new MutationBuffer(
                        services.memory(), () -> new SpillFile(services.env().disk(), start()));
        this.locks = new TransactionLocks(services, options, buffer, this::age);
        this.reads =
                options.isolation() == Isolation.SERIALIZABLE && !options.readOnly()
                        ? new ReadSet(services.memory())
                        : null;

        this.pessimistic = options.lockMode() == LockMode.PESSIMISTIC && !options.autocommit();
    }

    /// One that reads at a given timestamp; it draws none, and nobody waits for its end.
    static PercolatorTransaction at(Timestamp snapshot, Services services) {
        PercolatorTransaction reading = new PercolatorTransaction(services, READ_ONLY);
        reading.read = snapshot;
        return reading;
    }

    /// One that reads this node's replicas at a closed timestamp. It asks no other node to begin.
    static PercolatorTransaction stale(Timestamp snapshot, Services services) {
        PercolatorTransaction reading = new PercolatorTransaction(services, STALE);
        reading.readsNearby = true;
        reading.beginAt(snapshot);
        return reading;
    }

    /// One that reads at a given timestamp and may write.
    static PercolatorTransaction importing(
            Timestamp snapshot, Services services, TransactionOptions options) {
        Check.that(
                options.isolation() != Isolation.READ_COMMITTED, "one snapshot for all statements");
        PercolatorTransaction transaction = new PercolatorTransaction(services, options);
        transaction.imported = snapshot;
        services.running().began(snapshot);
        return transaction;
    }

    // Snapshots.

    @Override
    public @Nullable Timestamp startedAt() {
        TransactionAge begun = age;
        return begun == null || ended ? null : begun.start();
    }

    @Override
    public Timestamp start() {
        return age().start();
    }

    @Override
    public Timestamp readTimestamp() {
        if (options.isolation() != Isolation.READ_COMMITTED) {
            return imported == null ? start() : imported;
        }
        if (read == null) {
            read = age == null ? start() : services.oracle().next();
        }
        return read;
    }

    @Override
    public void setLockTimeout(long millis) {
        locks.setTimeout(millis);
    }

    @Override
    public void setFollowerReads(boolean allowed) {
        readsNearby = allowed;
    }

    @Override
    public void beginStatement() {
        checkRunning();
        owed.clear();
        statementMark = buffer.mark();
        newSnapshot();
    }

    @Override
    public void restartStatement() {
        checkRunning();
        owed.clear();
        buffer.rollbackTo(statementMark);
        newSnapshot();
    }

    @Override
    public void runRestartable(int attempt, Runnable statement) {
        locks.runs().run(attempt, statement);
    }

    @Override
    public boolean mayLeaveOut(ByteSlice key, RowLock mode) {
        return locks.runs().keepsToLocked() && !locks.holds(key, mode);
    }

    private void newSnapshot() {
        prefetched = null;
        if (age == null && !hasPrefetched) {
            read = start();
        } else if (options.isolation() == Isolation.READ_COMMITTED) {
            read = null;
            reader = null;
        }
    }

    private TransactionAge age() {
        if (age != null) {
            return age;
        }
        checkRunning();
        return beginAt(services.oracle().next());
    }

    private TransactionAge beginAt(Timestamp start) {
        Clock clock = services.env().clock();
        TransactionAge begun = new TransactionAge(services.oracle(), clock, start, clock.nanos());
        age = begun;
        services.running().began(start);
        return begun;
    }

    // Reading.

    @Override
    public @Nullable ByteSlice get(ByteSlice key) {
        checkRunning();
        Write own = buffer.get(key);
        if (own != null) {
            return own.value();
        }
        Prefetched known = prefetched;
        return known != null && read == null && known.key().equals(key)
                ? known.value()
                : reader().get(key);
    }

    @Override
    public boolean prefetchNewest(ByteSlice key) {
        checkRunning();
        if (options.isolation() != Isolation.READ_COMMITTED || read != null || readsNearby) {
            return false;
        }
        if (buffer.get(key) == null) {
            List<@Nullable ByteSlice> newest =
                    SnapshotReader.newest(services.calls(), key, services.oracle().lastSeen());
            if (newest == null) {
                return false;
            }
            keysRead.increment();
            prefetched = new Prefetched(key, newest.getFirst());
            lockedAhead = true;
        }
        hasPrefetched = true;
        return true;
    }

    @Override
    public Map<ByteSlice, ByteSlice> getAll(List<ByteSlice> keys) {
        return getAll(keys, ValueBudget.unlimited());
    }

    @Override
    public @Nullable Map<ByteSlice, ByteSlice> tryGetAll(List<ByteSlice> keys, long bytesMax) {
        ValueBudget budget = ValueBudget.stopping(bytesMax);
        Map<ByteSlice, ByteSlice> values = getAll(keys, budget);
        return budget.isStopped() ? null : values;
    }

    private Map<ByteSlice, ByteSlice> getAll(List<ByteSlice> keys, ValueBudget budget) {
        checkRunning();
        SortedSet<ByteSlice> theirs = new TreeSet<>();
        for (ByteSlice key : keys) {
            if (!buffer.shows(key)) {
                theirs.add(key);
            }
        }
        Map<ByteSlice, ByteSlice> found =
                theirs.isEmpty() ? Map.of() : reader().getAll(new ArrayList<>(theirs), budget);
        Map<ByteSlice, ByteSlice> values = LinkedHashMap.newLinkedHashMap(keys.size());
        for (ByteSlice key : keys) {
            Write own = buffer.get(key);
            ByteSlice value = own != null ? budget.keep(own.value()) : found.get(key);
            if (budget.isStopped()) {
                break;
            }
            if (value != null) {
                values.put(key, value);
            }
        }
        return values;
    }

    @Override
    public List<@Nullable List<KeyValue>> scanEach(List<KeyRange> ranges, int rowsMax) {
        checkRunning();
        return ranges.stream().anyMatch(buffer::hasWritesIn)
                ? Transaction.super.scanEach(ranges, rowsMax)
                : reader().scanEach(ranges, rowsMax);
    }

    @Override
    public RowCursor scan(KeyRange range, boolean reverse, int expectedRows) {
        checkRunning();
        return new SnapshotCursor(
                reader(), range, reverse, expectedRows, buffer.scan(range, reverse));
    }

    @Override
    public @Nullable ProgramCursor run(List<KeyRange> ranges, Program program) {
        checkRunning();
        return ranges.stream().anyMatch(buffer::hasWritesIn)
                ? null
                : new ProgramPieces(services.env(), reader(), ranges, program);
    }

    private SnapshotReader reader() {
        if (reader == null) {
            reader = newReader(reads);
        }
        return reader;
    }

    private SnapshotReader newReader(@Nullable ReadSet recorded) {
        Timestamp snapshot = readTimestamp();
        Supplier<Timestamp> source =
                services.faults().readLatest() ? services.oracle()::next : () -> snapshot;
        return new SnapshotReader(
                services.calls(),
                services.resolver(),
                source,
                keysRead,
                () -> readsNearby,
                recorded);
    }

    @Override
    public void countAsRead(KeyRange range) {
        if (reads != null) {
            reads.addDeclared(range);
        }
    }

    private void countAsRead(ByteSlice key) {
        if (reads != null) {
            reads.add(key);
        }
    }

    @Override
    public void excludeFromValidation(KeyRange range) {
        if (reads != null) {
            reads.exclude(range);
        }
    }

    @Override
    public long keysRead() {
        return keysRead.sum();
    }

    @Override
    public View view() {
        checkRunning();
        return new CursorView();
    }

    private final class CursorView implements View {
        private final Timestamp snapshot = readTimestamp();
        private final SnapshotReader snapshotReader = reader();
        private final WriteHorizon horizon = buffer.horizon();

        @Override
        public void read(Runnable action) {
            Timestamp outerRead = read;
            SnapshotReader outerReader = reader;
            read = snapshot;
            reader = snapshotReader;
            buffer.hideSince(horizon.mark());
            try {
                action.run();
            } finally {
                buffer.hideNothing();
                read = outerRead;
                reader = outerReader;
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
            boolean refresh =
                    options.isolation() == Isolation.READ_COMMITTED && locks.held(key) != null;
            while (true) {
                try {
                    ByteSlice seen = refresh ? get(key) : null;
                    if (refresh) {
                        newSnapshot();
                    }
                    LockedRow row =
                            PercolatorTransaction.this.lock(List.of(key), mode, wait).getFirst();
                    ByteSlice value =
                            mode == RowLock.KEY_SHARE && row.value() != null
                                    ? get(key)
                                    : row.value();
                    return row.skipped() || value == null
                            ? null
                            : new LatestRow(value, refresh && !value.equals(seen));
                } catch (QuorateException error) {
                    if (error.code() != ErrorCode.NEWER_ROW) {
                        throw error;
                    }
                    Cancellation.check();
                    refresh = true;
                } finally {
                    read = snapshot;
                    reader = snapshotReader;
                }
            }
        }
    }

    // Locking.

    @Override
    public void waitOnBehalfOf(Transaction parent) {
        // Without locks it is in no cycle, and its snapshot must not be drawn early.
        locks.waitAs(parent.hasTouched(KeyRange.ALL) ? parent.start() : null);
    }

    @Override
    public boolean isOptimistic() {
        return !pessimistic;
    }

    @Override
    public List<LockedRow> lock(List<ByteSlice> keys, WaitPolicy wait) {
        List<LockedRow> rows = lock(keys, RowLock.UPDATE, wait);
        locks.keep();
        return rows;
    }

    @Override
    public List<LockedRow> lock(List<ByteSlice> keys, RowLock mode, WaitPolicy wait) {
        checkWritable();
        SortedSet<ByteSlice> fresh = new TreeSet<>();
        SortedSet<ByteSlice> known = new TreeSet<>();
        for (ByteSlice key : keys) {
            if (!pessimistic) {
                locks.note(key, mode, readTimestamp());
            }
            (pessimistic && !locks.holds(key, mode) ? fresh : known).add(key);
        }
        Map<ByteSlice, LockedRow> taken =
                fresh.isEmpty()
                        ? Map.of()
                        : locks.take(fresh, new HeldLock(mode, readTimestamp()), wait, null);
        // A stale run goes on with the values of its snapshot.
        fresh.stream().filter(key -> !taken.containsKey(key)).forEach(known::add);
        // What a lock protects needs no validation, and KEY SHARE must not conflict with an update
        // there either.
        ValueBudget budget = ValueBudget.ofLocks();
        Map<ByteSlice, ByteSlice> values =
                known.isEmpty()
                        ? Map.of()
                        : unvalidatedReader().getAll(new ArrayList<>(known), budget);
        List<LockedRow> inOrder = new ArrayList<>(keys.size());
        for (ByteSlice key : keys) {
            LockedRow row = taken.getOrDefault(key, new LockedRow(false, values.get(key)));
            if (row.value() == null) {
                // KEY SHARE does not keep an absent row from being inserted.
                countAsRead(key);
            }
            Write own = buffer.get(key);
            inOrder.add(
                    own != null && !row.skipped()
                            ? new LockedRow(false, budget.keep(own.value()))
                            : row);
        }
        return new LockedRows(keys, inOrder, mode, this::lockedValue);
    }

    private @Nullable ByteSlice lockedValue(ByteSlice key) {
        Write own = buffer.get(key);
        return own != null ? own.value() : unvalidatedReader().get(key);
    }

    private SnapshotReader unvalidatedReader() {
        return reads == null ? reader() : newReader(null);
    }

    @Override
    public @Nullable ByteSlice lockNewest(ByteSlice key) {
        return lockNewest(key, RowLock.UPDATE);
    }

    @Override
    public @Nullable ByteSlice lockNewest(ByteSlice key, RowLock mode) {
        checkWritable();
        if (!pessimistic) {
            ByteSlice value = get(key);
            if (value != null) {
                locks.note(key, mode, readTimestamp());
            }
            return value;
        }
        boolean inOneStep =
                options.isolation() == Isolation.READ_COMMITTED
                        && buffer.get(key) == null
                        && locks.held(key) == null;
        if (!inOneStep) {
            return get(key) == null
                    ? null
                    : lock(List.of(key), mode, WaitPolicy.WAIT).getFirst().value();
        }
        // The lock is raised to the version that it finds. No commit appears below it afterwards,
        // so it
        // must not be older than the statement's table locks.
        Timestamp least =
                read == null ? Timestamp.max(start(), services.oracle().lastSeen()) : read;
        ByteSlice value = locks.takeNewest(key, new HeldLock(mode, least));
        keysRead.increment();
        HeldLock held = locks.held(key);
        if (held != null && held.since().isAfter(least)) {
            lockedAhead = true;
            read = null;
            reader = null;
        }
        return value;
    }

    @Override
    public void changesKeyOf(ByteSlice key) {
        checkWritable();
        if (pessimistic) {
            owe(key, RowLock.UPDATE);
        } else {
            locks.note(key, RowLock.UPDATE, readTimestamp());
        }
    }

    private void owe(ByteSlice key, RowLock mode) {
        if (!locks.holds(key, mode)) {
            owed.merge(key, mode, RowLock::orStronger);
            if (owed.size() >= OWED_MAX) {
                lockOwed();
            }
        }
    }

    /// Takes the locks that the statement owes, the keys of a region in one request.
    private void lockOwed() {
        for (RowLock mode : List.of(RowLock.NO_KEY_UPDATE, RowLock.UPDATE)) {
            List<ByteSlice> absent = new ArrayList<>();
            List<ByteSlice> others = new ArrayList<>();
            owed.forEach((key, wanted) -> {
                if (wanted == mode && !locks.holds(key, mode)) {
                    (buffer.mustNotExist(key) ? absent : others).add(key);
                }
            });
            if (!absent.isEmpty()) {
                locks.take(
                        absent,
                        new HeldLock(mode, readTimestamp()),
                        WaitPolicy.WAIT,
                        this::duplicateOf);
            }
            if (!others.isEmpty()) {
                locks.take(others, new HeldLock(mode, readTimestamp()), WaitPolicy.WAIT, null);
            }
        }
        owed.clear();
    }

    // Writing.

    @Override
    public void put(ByteSlice key, ByteSlice value) {
        checkWritable();
        write(key, value);
    }

    @Override
    public void delete(ByteSlice key) {
        checkWritable();
        write(key, null);
        if (locks.held(key) != null) {
            owe(key, RowLock.UPDATE);
        }
    }

    @Override
    public void overwrite(ByteSlice key, @Nullable ByteSlice value, Timestamp readAt) {
        checkWritable();
        buffer.put(key, value, null, readAt);
        readElsewhere = Timestamp.max(readElsewhere, readAt);
    }

    @Override
    public void writeWithRow(ByteSlice key, @Nullable ByteSlice value, ByteSlice rowKey) {
        HeldLock row = locks.held(rowKey);
        if (options.isolation() != Isolation.READ_COMMITTED
                || read != null
                || row == null
                || !row.mode().covers(RowLock.NO_KEY_UPDATE)
                || locks.held(key) != null) {
            Transaction.super.writeWithRow(key, value, rowKey);
            return;
        }
        checkWritable();
        // The key's last writer wrote the row too, or was a backfill that ended before this node
        // learned of its index.
        Timestamp floor = Timestamp.max(row.since(), services.oracle().lastSeen());
        Write before = buffer.get(key);
        buffer.put(
                key,
                value,
                before == null ? null : before.duplicate(),
                before == null ? floor : Timestamp.min(before.floor(), floor));
    }

    /// A key that must not exist at commit must still not, whatever is written over it.
    private void write(ByteSlice key, @Nullable ByteSlice value) {
        Write before = buffer.get(key);
        HeldLock held = locks.held(key);
        Timestamp floor =
                held == null || held.mode() == RowLock.KEY_SHARE ? floorOver(before) : held.since();
        noteReplaced(key, before);
        buffer.put(key, value, before == null ? null : before.duplicate(), floor);
    }

    /// A put over this transaction's deletion replaces the row, which must still conflict with KEY SHARE. In
    /// pessimistic mode the deletion has seen to that.
    private void noteReplaced(ByteSlice key, @Nullable Write before) {
        if (!pessimistic && before != null && before.value() == null) {
            locks.note(key, RowLock.UPDATE, before.floor());
        }
    }

    /// Since when nobody else may have written a key. What this transaction wrote there before came from an
    /// older snapshot, and the new value comes from that.
    private Timestamp floorOver(@Nullable Write before) {
        return before == null ? readTimestamp() : Timestamp.min(before.floor(), readTimestamp());
    }

    @Override
    public void insert(ByteSlice key, ByteSlice value, DuplicateError duplicate) {
        checkWritable();
        Write before = buffer.get(key);
        if (before != null && before.value() != null) {
            throw duplicate.of(key, value);
        }
        // A row that this transaction deleted is one that it knows to exist.
        DuplicateError atCommit = before == null ? duplicate : before.duplicate();
        if (before == null
                && locks.holds(key, RowLock.NO_KEY_UPDATE)
                && reader().get(key) != null) {
            throw duplicate.of(key, value);
        }
        noteReplaced(key, before);
        boolean isLocked = locks.holds(key, RowLock.NO_KEY_UPDATE);
        buffer.put(
                key,
                value,
                atCommit,
                before != null && isLocked ? before.floor() : floorOver(before));
        if (pessimistic) {
            owe(key, RowLock.NO_KEY_UPDATE);
        }
    }

    @Override
    public void endStatement() {
        checkRunning();
        // Keys that were computed from outdated rows are not worth a lock.
        locks.runs().requireCurrent();
        if (!owed.isEmpty()) {
            lockOwed();
        }
    }

    @Override
    public <T> T beforeStatement(Supplier<T> read) {
        buffer.hideSince(statementMark);
        try {
            return read.get();
        } finally {
            buffer.hideNothing();
        }
    }

    @Override
    public int savepoint() {
        checkRunning();
        Savepoint now = new Savepoint(buffer.mark(), locks.mark());
        if (savepoints.isEmpty() || !savepoints.getLast().equals(now)) {
            savepoints.add(now);
        }
        return savepoints.size() - 1;
    }

    @Override
    public void rollbackTo(int savepoint) {
        checkRunning();
        owed.clear();
        Savepoint target = savepoints.get(savepoint);
        savepoints.subList(savepoint + 1, savepoints.size()).clear();
        buffer.rollbackTo(target.writes());
        statementMark = Math.min(statementMark, target.writes());
        // The client has seen those rows, and no lock protects them any more.
        locks.rollbackTo(
                target.locks(),
                startedAt(),
                key -> {
                    if (reads != null) {
                        reads.addUncounted(key);
                    }
                });
    }

    @Override
    public void dependOn(Timestamp commit) {
        Timestamp started = startedAt();
        lockedAhead |= started != null && commit.isAfter(started);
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
        checkRunning();
        CommitLimit limit = new CommitLimit(maxCommit);
        if (buffer.isEmpty()) {
            try {
                locks.verify();
                return age == null && hasPrefetched ? services.oracle().lastSeen() : start();
            } finally {
                rollback();
            }
        }
        CommitPlan plan;
        CommitOutcome outcome;
        try {
            plan = plan(limit);
            services.calls().prepareCommit(plan.mutations(), buffer.requestBytes());
            outcome = services.committer().commit(plan);
        } catch (QuorateException unsent) {
            rollback();
            throw unsent;
        }
        ended = true;
        try {
            return switch (outcome) {
                case CommitOutcome.Committed(Timestamp commit) -> commit;
                case CommitOutcome.Aborted(AbortReason reason) -> throw errorOf(reason);
                case CommitOutcome.Unknown(String why) -> throw unknown(plan, why);
            };
        } finally {
            buffer.release();
            stopRunning();
        }
    }

    @Override
    public void rollback() {
        if (!ended) {
            ended = true;
            buffer.release();
            if (age != null) {
                locks.giveBackAll(age.start());
            }
            stopRunning();
        }
    }

    /// Lets go of the reads, and garbage collection pass the snapshot.
    private void stopRunning() {
        if (reads != null) {
            reads.release();
        }
        if (age != null) {
            services.running().ended(age.start());
        }
        if (imported != null) {
            services.running().ended(imported);
        }
    }

    private CommitPlan plan(CommitLimit limit) {
        WriteSet writes = WriteSet.of(buffer, locks);
        ByteSlice held = locks.primary();
        ByteSlice primary = held == null ? writes.keys().getFirst() : held;
        if (services.faults().lostSecondary()) {
            writes = writes.only(primary);
        }
        List<KeyRange> unprotected =
                reads == null
                        ? List.of()
                        : reads.without(key -> buffer.has(key) || locks.protectsValue(key));
        TransactionAge running = age();
        return new CommitPlan(
                running.start(),
                primary,
                writes.mutations(),
                writes.keys(),
                unprotected,
                imported == null ? running.start() : imported,
                commitAfter(!unprotected.isEmpty()),
                held != null,
                limit,
                locks.timeoutMillis(),
                running::millis);
    }

    /// What the commit has to lie after. A region that computes it goes just past what it is told. That needs a fresh
    /// timestamp if the transaction spans statements: a snapshot taken between them, which has read other regions only,
    /// must not see the commit. It also does after a lock on a computed version: the oracle would not know of a commit
    /// that goes just past another computed one.
    ///
    /// @param validates whether the commit timestamp comes from the oracle in any case
    private Timestamp commitAfter(boolean validates) {
        return !validates && (lockedAhead || !options.autocommit())
                ? services.oracle().next()
                : latestForUpdate();
    }

    private Timestamp latestForUpdate() {
        Timestamp latest = read == null ? start() : Timestamp.max(start(), read);
        return Timestamp.max(Timestamp.max(latest, readElsewhere), locks.latestForUpdate());
    }

    private QuorateException errorOf(AbortReason reason) {
        boolean rerun = options.autocommit();
        return switch (reason) {
            case AbortReason.Conflict _ -> Conflicts.newerRow(rerun);
            case AbortReason.ReadChanged _ -> Conflicts.readChanged(rerun);
            case AbortReason.Exists(ByteSlice key) -> duplicateOf(key);
            case AbortReason.RolledBack(String why) -> Conflicts.rolledBack(why, rerun);
            case AbortReason.SchemaChanged() ->
                    Conflicts.rolledBack("a table it uses was altered meanwhile", false);
            case AbortReason.Failed(QuorateException error) ->
                    rerun && error.code() == ErrorCode.DEADLOCK_DETECTED
                            ? Conflicts.rolledBack(error.message(), true)
                            : error;
            case AbortReason.Unreachable _ when Cancellation.isWanted() -> Cancellation.error();
            case AbortReason.Unreachable(String why) ->
                    Conflicts.rolledBack("a region did not answer (" + why + ")", false);
        };
    }

    /// That the key exists is a read. If a SERIALIZABLE transaction has seen it absent, no serial order has both answers.
    private QuorateException duplicateOf(ByteSlice key) {
        if (reads != null && reads.contains(key) && reader().get(key) == null) {
            return Conflicts.readChanged(options.autocommit());
        }
        countAsRead(key);
        return Check.present(buffer.duplicateOf(key), "only an inserted key must not exist");
    }

    private static QuorateException unknown(CommitPlan plan, String why) {
        String token = new OutcomeToken(plan.start(), plan.primary()).text();
        return new QuorateException(
                        ErrorCode.TRANSACTION_RESOLUTION_UNKNOWN,
                        "whether the transaction committed is not known: " + why)
                .withDetail(token)
                .withHint("Ask later with SELECT quorate_txn_status('" + token + "').");
    }

    private void checkRunning() {
        if (ended) {
            throw new QuorateException(
                    ErrorCode.INVALID_TRANSACTION_STATE, "the transaction is over");
        }
    }

    private void checkWritable() {
        checkRunning();
        if (options.readOnly()) {
            throw new QuorateException(
                    ErrorCode.READ_ONLY_SQL_TRANSACTION, "the transaction is read-only");
        }
    }
}
