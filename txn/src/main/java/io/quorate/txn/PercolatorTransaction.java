package io.quorate.txn;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Clock;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.DuplicateError;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.Transaction;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.buffer.KeyNumbers;
import io.quorate.txn.buffer.MutationBuffer;
import io.quorate.txn.buffer.MutationBuffer.Write;
import io.quorate.txn.buffer.WriteHorizon;
import io.quorate.txn.commit.AbortReason;
import io.quorate.txn.commit.CommitLimit;
import io.quorate.txn.commit.CommitOutcome;
import io.quorate.txn.commit.CommitPlan;
import io.quorate.txn.lock.Conflicts;
import io.quorate.txn.lock.KeepAlive;
import io.quorate.txn.lock.LockRequest;
import io.quorate.txn.lock.LockTable;
import io.quorate.txn.read.ProgramPieces;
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
import java.util.function.Function;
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

    private static final long ABSENT = 1;
    private static final long DELETED = 2;
    private static final long NOT_NOTED = -1;

    /// Inserted keys are locked so many at a time.
    private static final int LOCKED_MAX = 1 << 15;

    private final Services services;
    private final TransactionOptions options;
    private long lockTimeoutMillis;

    private final boolean pessimistic;

    /// What the running statement inserted and [#endStatement] will lock: [#ABSENT] where the key must not
    /// exist, or [#DELETED] by this transaction.
    private final KeyNumbers inserted = new KeyNumbers();

    private final MutationBuffer buffer;
    private final LockTable locks = new LockTable();
    private final LongAdder keysRead = new LongAdder();

    /// Keys to be locked at commit, in OPTIMISTIC mode, with the timestamp they were read at.
    private final KeyNumbers noted = new KeyNumbers();

    private volatile @Nullable TransactionAge age;

    /// The snapshot of all statements, where that is not the start timestamp.
    private @Nullable Timestamp imported;

    /// The latest timestamp given to [#overwrite].
    private Timestamp readElsewhere = Timestamp.ZERO;

    private @Nullable Timestamp read;
    private @Nullable SnapshotReader reader;
    private @Nullable Timestamp parentStart;
    private int statementMark;

    /// Whether a lock was raised to a version that is newer than every timestamp we drew.
    private boolean lockedAhead;

    private volatile boolean ended;

    /// Also read by threads that fetch ahead.
    private volatile boolean readsNearby;

    PercolatorTransaction(Services services, TransactionOptions options) {
        this.services = services;
        this.options = options;
        this.lockTimeoutMillis = options.lockTimeoutMillis();
        this.buffer = new MutationBuffer(services.memory());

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
        if (options.isolation() == Isolation.REPEATABLE_READ) {
            return imported == null ? start() : imported;
        }
        if (read == null) {
            read = age == null ? start() : services.oracle().next();
        }
        return read;
    }

    @Override
    public void setLockTimeout(long millis) {
        lockTimeoutMillis = millis;
    }

    @Override
    public void setFollowerReads(boolean allowed) {
        readsNearby = allowed;
    }

    @Override
    public void beginStatement() {
        checkRunning();
        inserted.clear();
        statementMark = buffer.mark();
        newSnapshot();
    }

    @Override
    public void restartStatement() {
        checkRunning();
        inserted.clear();
        buffer.rollbackTo(statementMark);
        newSnapshot();
    }

    private void newSnapshot() {
        if (age == null) {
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
        return own != null ? own.value() : reader().get(key);
    }

    @Override
    public Map<ByteSlice, ByteSlice> getAll(List<ByteSlice> keys) {
        checkRunning();
        SortedSet<ByteSlice> theirs = new TreeSet<>();
        for (ByteSlice key : keys) {
            if (buffer.get(key) == null) {
                theirs.add(key);
            }
        }
        Map<ByteSlice, ByteSlice> found =
                theirs.isEmpty() ? Map.of() : reader().getAll(new ArrayList<>(theirs));
        Map<ByteSlice, ByteSlice> values = LinkedHashMap.newLinkedHashMap(keys.size());
        for (ByteSlice key : keys) {
            Write own = buffer.get(key);
            ByteSlice value = own != null ? own.value() : found.get(key);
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
            Timestamp snapshot = readTimestamp();
            Supplier<Timestamp> source =
                    services.faults().readLatest() ? services.oracle()::next : () -> snapshot;
            reader =
                    new SnapshotReader(
                            services.calls(),
                            services.resolver(),
                            source,
                            keysRead,
                            () -> readsNearby);
        }
        return reader;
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
            if (buffer.isWrittenSince(key, horizon.mark())) {
                return null;
            }
            // A later statement may have locked a version that the view does not see.
            boolean refresh =
                    options.isolation() == Isolation.READ_COMMITTED && locks.forUpdate(key) != null;
            while (true) {
                try {
                    ByteSlice seen = refresh ? get(key) : null;
                    if (refresh) {
                        newSnapshot();
                    }
                    LockedRow row = PercolatorTransaction.this.lock(List.of(key), wait).getFirst();
                    ByteSlice value = row.value();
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
        parentStart = parent.hasTouched(KeyRange.ALL) ? parent.start() : null;
    }

    @Override
    public boolean isOptimistic() {
        return !pessimistic;
    }

    @Override
    public List<LockedRow> lock(List<ByteSlice> keys, WaitPolicy wait) {
        checkWritable();
        Map<ByteSlice, LockedRow> rows = pessimistic ? lockNow(keys, wait) : note(keys);
        List<LockedRow> inOrder = new ArrayList<>(keys.size());
        for (ByteSlice key : keys) {
            LockedRow row = Check.present(rows.get(key), "every asked key has a row");
            Write own = buffer.get(key);
            inOrder.add(own != null && !row.skipped() ? new LockedRow(false, own.value()) : row);
        }
        return inOrder;
    }

    /// Locks what is not locked yet; a key that is was locked before and cannot have changed since.
    private Map<ByteSlice, LockedRow> lockNow(List<ByteSlice> keys, WaitPolicy wait) {
        SortedSet<ByteSlice> fresh = new TreeSet<>();
        SortedSet<ByteSlice> held = new TreeSet<>();
        for (ByteSlice key : keys) {
            (locks.forUpdate(key) == null ? fresh : held).add(key);
        }
        SortedMap<ByteSlice, LockedRow> rows = new TreeMap<>();
        if (!fresh.isEmpty()) {
            rows.putAll(lockFresh(new ArrayList<>(fresh), wait, null));
        }
        if (!held.isEmpty()) {
            Map<ByteSlice, ByteSlice> values = reader().getAll(new ArrayList<>(held));
            held.forEach(key -> rows.put(key, new LockedRow(false, values.get(key))));
        }
        return rows;
    }

    @Override
    public @Nullable ByteSlice lockNewest(ByteSlice key) {
        checkWritable();
        if (!pessimistic) {
            ByteSlice value = get(key);
            if (value != null) {
                note(key);
            }
            return value;
        }
        boolean inOneStep =
                options.isolation() == Isolation.READ_COMMITTED
                        && buffer.get(key) == null
                        && locks.forUpdate(key) == null;
        if (!inOneStep) {
            return get(key) == null ? null : lock(List.of(key), WaitPolicy.WAIT).getFirst().value();
        }
        // Any timestamp will do: the lock is raised to the version that it finds.
        Timestamp least = read == null ? start() : read;
        LockedRow row =
                Check.present(
                        lockFresh(List.of(key), least, true, WaitPolicy.WAIT, null).get(key),
                        "the asked key has a row");
        keysRead.increment();
        Timestamp lockedAt = locks.forUpdate(key);
        if (lockedAt != null && lockedAt.isAfter(least)) {
            lockedAhead = true;
            read = null;
            reader = null;
        }
        return row.value();
    }

    private SortedMap<ByteSlice, LockedRow> lockFresh(
            List<ByteSlice> keys,
            WaitPolicy wait,
            @Nullable Function<ByteSlice, QuorateException> duplicate) {
        return lockFresh(keys, readTimestamp(), false, wait, duplicate);
    }

    private SortedMap<ByteSlice, LockedRow> lockFresh(
            List<ByteSlice> keys,
            Timestamp forUpdate,
            boolean newest,
            WaitPolicy wait,
            @Nullable Function<ByteSlice, QuorateException> duplicate) {
        keys.forEach(buffer::countLock);
        TransactionAge running = age();
        LockRequest request =
                new LockRequest(
                        running.start(),
                        parentStart == null ? running.start() : parentStart,
                        forUpdate,
                        newest,
                        options.isolation() == Isolation.READ_COMMITTED,
                        wait,
                        lockTimeoutMillis,
                        () -> running.millis() + KeepAlive.FIRST_TTL_MILLIS,
                        duplicate);
        try {
            return services.locker().lock(locks, keys, request);
        } finally {
            ByteSlice primary = locks.primary();
            if (primary != null) {
                services.keepAlive().watch(running.start(), primary, running::millis);
            }
        }
    }

    private Map<ByteSlice, LockedRow> note(List<ByteSlice> keys) {
        keys.forEach(this::note);
        Map<ByteSlice, ByteSlice> values = reader().getAll(new ArrayList<>(new TreeSet<>(keys)));
        SortedMap<ByteSlice, LockedRow> rows = new TreeMap<>();
        keys.forEach(key -> rows.put(key, new LockedRow(false, values.get(key))));
        return rows;
    }

    private void note(ByteSlice key) {
        if (noted.get(key, NOT_NOTED) == NOT_NOTED) {
            buffer.countLock(key);
            noted.put(key, readTimestamp().value());
        }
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
    }

    @Override
    public void overwrite(ByteSlice key, @Nullable ByteSlice value, Timestamp readAt) {
        checkWritable();
        buffer.put(key, value, null, readAt);
        readElsewhere = Timestamp.max(readElsewhere, readAt);
    }

    /// A key that must not exist at commit must still not, whatever is written over it.
    private void write(ByteSlice key, @Nullable ByteSlice value) {
        Write before = buffer.get(key);
        Timestamp lockedAt = locks.forUpdate(key);
        Timestamp floor = lockedAt == null ? floorOver(before) : lockedAt;
        buffer.put(key, value, before == null ? null : before.duplicate(), floor);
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
        if (pessimistic) {
            if (locks.forUpdate(key) == null) {
                inserted.put(key, before == null ? ABSENT : DELETED);
            } else if (before == null && reader().get(key) != null) {
                throw duplicate.of(key, value);
            }
        }
        buffer.put(key, value, atCommit, floorOver(before));
    }

    @Override
    public void endStatement() {
        checkRunning();
        lockInserted(ABSENT);
        lockInserted(DELETED);
        inserted.clear();
    }

    /// Locks what the statement inserted, the keys of a region in one go: those that must not exist,
    /// or those that this transaction deleted before.
    private void lockInserted(long kind) {
        List<ByteSlice> keys = new ArrayList<>();
        for (ByteSlice key : inserted.keys()) {
            if (inserted.get(key, 0) == kind && locks.forUpdate(key) == null) {
                keys.add(key);
                if (keys.size() == LOCKED_MAX) {
                    lockInserted(keys, kind);
                    keys = new ArrayList<>();
                }
            }
        }
        if (!keys.isEmpty()) {
            lockInserted(keys, kind);
        }
    }

    private void lockInserted(List<ByteSlice> keys, long kind) {
        lockFresh(keys, WaitPolicy.WAIT, kind == ABSENT ? this::duplicateOf : null);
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
        return buffer.mark();
    }

    @Override
    public void rollbackTo(int savepoint) {
        checkRunning();
        inserted.clear();
        buffer.rollbackTo(savepoint);
        statementMark = Math.min(statementMark, savepoint);
        if (age != null) {
            services.locker().giveBackUnheard(locks, age.start());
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
        return buffer.hasWritesIn(range) || locks.mayHaveIn(range) || noted.hasKeysIn(range);
    }

    // Ending.

    @Override
    public Timestamp commit(Supplier<Timestamp> maxCommit) {
        checkRunning();
        CommitLimit limit = new CommitLimit(maxCommit);
        if (buffer.isEmpty()) {
            try {
                verifyLocks();
                return start();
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

    /// Locks are lost with their leader. A prewrite would notice; without writes, they are requested
    /// again at their original timestamps, which leaves no record for others to conflict with.
    private void verifyLocks() {
        if (locks.isEmpty()) {
            return;
        }
        SortedMap<Timestamp, List<ByteSlice>> byTimestamp = new TreeMap<>();
        for (ByteSlice key : locks.held()) {
            byTimestamp
                    .computeIfAbsent(
                            Check.present(locks.forUpdate(key), "the key is held"),
                            _ -> new ArrayList<>())
                    .add(key);
        }
        try {
            byTimestamp.forEach((at, keys) -> lockFresh(keys, at, false, WaitPolicy.NOWAIT, null));
        } catch (QuorateException error) {
            if (error.code() == ErrorCode.NEWER_ROW
                    || error.code() == ErrorCode.LOCK_NOT_AVAILABLE) {
                throw Conflicts.rolledBack(
                        "a row lock was lost and another transaction took it", false);
            }
            throw error;
        }
    }

    @Override
    public void rollback() {
        if (!ended) {
            ended = true;
            buffer.release();
            if (age != null) {
                // All of them, whatever they were raised to.
                services.committer().giveBackLocks(age.start(), Timestamp.MAX, locks.held());
                if (!locks.perhaps().isEmpty()) {
                    services.committer().giveBackLocks(age.start(), Timestamp.MAX, locks.perhaps());
                }
            }
            stopRunning();
        }
    }

    /// Lets garbage collection pass the snapshot.
    private void stopRunning() {
        if (age != null) {
            services.running().ended(age.start());
        }
        if (imported != null) {
            services.running().ended(imported);
        }
    }

    private CommitPlan plan(CommitLimit limit) {
        List<Mutation> mutations = WriteSet.of(buffer, locks, noted);
        ByteSlice primary = locks.primary();
        if (primary == null) {
            primary = mutations.getFirst().key();
        }
        if (services.faults().lostSecondary()) {
            ByteSlice only = primary;
            mutations = mutations.stream().filter(one -> one.key().equals(only)).toList();
        }
        TransactionAge running = age();
        return new CommitPlan(
                running.start(),
                primary,
                mutations,
                commitAfter(),
                !locks.isEmpty(),
                limit,
                lockTimeoutMillis,
                running::millis);
    }

    /// What the commit has to lie after. A region that computes it goes just past what it is told; the
    /// oracle would not know of a commit that goes just past another computed one, and would still
    /// give out timestamps before it. Hence a fresh one.
    private Timestamp commitAfter() {
        return lockedAhead ? services.oracle().next() : latestForUpdate();
    }

    private Timestamp latestForUpdate() {
        Timestamp latest = read == null ? start() : Timestamp.max(start(), read);
        return Timestamp.max(Timestamp.max(latest, readElsewhere), locks.latestForUpdate());
    }

    private QuorateException errorOf(AbortReason reason) {
        boolean rerun = options.autocommit();
        return switch (reason) {
            case AbortReason.Conflict(ByteSlice key) -> Conflicts.newerRow(key, rerun);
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

    private QuorateException duplicateOf(ByteSlice key) {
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
