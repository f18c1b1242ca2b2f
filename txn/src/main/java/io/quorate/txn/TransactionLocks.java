package io.quorate.txn;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Demotion;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.HeldLock;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.buffer.LockLog;
import io.quorate.txn.buffer.MutationBuffer;
import io.quorate.txn.internal.ReferenceLocks.Shares;
import io.quorate.txn.internal.Transaction.LockedRow;
import io.quorate.txn.lock.Conflicts;
import io.quorate.txn.lock.Dependencies;
import io.quorate.txn.lock.LockHolders;
import io.quorate.txn.lock.LockRequest;
import io.quorate.txn.lock.LockRequest.OnNewer;
import io.quorate.txn.lock.LockTable;
import io.quorate.txn.lock.LockWait;
import io.quorate.txn.lock.PessimisticLocker;
import io.quorate.txn.lock.TransactionAge;
import io.quorate.txn.reference.ReferenceAccess;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The row locks of one transaction: those it *holds* at the regions in pessimistic mode, and those it has *noted* for
/// its commit to check in optimistic mode. A KEY SHARE lock that the node itself has granted, on a reference table, is noted in
/// both modes, and the commit need not check it.
final class TransactionLocks {
    /// Locks are released so many at a time.
    private static final int RELEASED_MAX = 4_096;

    private static final int LOCK_TIMEOUT_PARTS = 4;

    private final Services services;
    private final MutationBuffer buffer;
    private final Supplier<TransactionAge> age;
    private final ReferenceAccess references;
    private final boolean rerunHelps;
    private final LockTable table = new LockTable();
    private final LockLog noted = new LockLog();
    private final Dependencies dependencies;

    private long timeoutMillis;

    private boolean isTimeoutFixed;

    /// The limits of a wait in a row's queue, if they are not just the timeout. See [#limitStalls].
    private LockWait.@Nullable Limits queueLimits;

    /// Whether [#withoutWaiting] runs.
    private boolean isTentative;

    /// Under which [LockHolders] knows the transaction; null before its first lock.
    private @Nullable Timestamp registeredStart;

    /// Whether leaves may have writes that the buffer lacks. Read by other threads.
    private volatile boolean hasLeaves;

    record Mark(int held, int noted, long bytes) {}

    /// @param buffer counts the memory
    /// @param age begins the transaction if need be
    TransactionLocks(
            Services services,
            TransactionOptions options,
            MutationBuffer buffer,
            Supplier<TransactionAge> age,
            ReferenceAccess references) {
        this.references = references;
        this.services = services;
        this.buffer = buffer;
        this.age = age;
        dependencies = new Dependencies(services.calls(), services.resolver());
        this.rerunHelps = options.isolation() == Isolation.READ_COMMITTED;
        this.timeoutMillis = options.lockTimeoutMillis();
    }

    long timeoutMillis() {
        return timeoutMillis;
    }

    void setTimeout(long millis) {
        if (!isTimeoutFixed) {
            timeoutMillis = millis;
        }
    }

    /// For a forwarded statement. Later calls of [#setTimeout] have no effect.
    void fixTimeout(long millis) {
        timeoutMillis = millis;
        isTimeoutFixed = true;
        queueLimits = null;
    }

    /// As [#fixTimeout], but a wait in a row's queue goes on while that advances.
    ///
    /// @param lockTimeoutMillis the client's. Its gateway waits that long again, so the wait here
    ///     takes only a part of it
    void limitStalls(long millis, long lockTimeoutMillis) {
        fixTimeout(millis);
        long totalMillis = Math.max(millis, lockTimeoutMillis / LOCK_TIMEOUT_PARTS);
        queueLimits = new LockWait.Limits(lockTimeoutMillis == 0 ? 0 : totalMillis, millis);
    }

    LockTable table() {
        return table;
    }

    Dependencies dependencies() {
        return dependencies;
    }

    ReferenceAccess references() {
        return references;
    }

    /// Makes these the locks of a leaf: its root keeps them alive and releases them, also those that are taken later.
    ///
    /// @param held the primary's first
    void borrow(List<LockLog.Entry> held) {
        table.borrow(!held.isEmpty());
        for (LockLog.Entry entry : held) {
            table.add(List.of(entry.key()), held.getFirst().key(), entry.lock());
        }
    }

    /// Takes over the locks of a leaf.
    ///
    /// @param taken if the transaction has no primary yet, that one's first
    void adopt(List<LockLog.Entry> taken, ByteSlice primary, long forkedNanos) {
        taken.forEach(entry -> buffer.countLock(entry.key()));
        taken.forEach(entry -> table.add(List.of(entry.key()), primary, entry.lock()));
        services.keepAlive().watch(age.get(), primary, forkedNanos);
        register();
    }

    void setHasLeaves(boolean areRunning) {
        hasLeaves = areRunning;
    }

    private void register() {
        Demotion.exempt(this);
        if (registeredStart == null && !table.isBorrowed()) {
            registeredStart = age.get().start();
            services.holders()
                    .register(registeredStart, key -> hasLeaves || buffer.hasConcurrently(key));
        }
    }

    /// At the end of the transaction.
    void unregister() {
        Demotion.endExemption(this);
        if (registeredStart != null) {
            services.holders().unregister(registeredStart);
        }
    }

    List<LockLog.Entry> notedBefore(Mark mark) {
        return mark.noted() == 0
                ? List.of()
                : IntStream.range(0, mark.noted()).mapToObj(noted::entryAt).toList();
    }

    @Nullable HeldLock held(ByteSlice key) {
        return table.get(key);
    }

    @Nullable HeldLock noted(ByteSlice key) {
        return noted.get(key);
    }

    boolean holds(ByteSlice key, RowLock mode) {
        HeldLock held = table.get(key);
        return held != null && held.mode().covers(mode);
    }

    /// Whether the commit will find out if the key's value changed since it was locked.
    boolean protectsValue(ByteSlice key) {
        HeldLock note = noted.get(key);
        return holds(key, RowLock.SHARE) || (note != null && note.mode().covers(RowLock.SHARE));
    }

    @Nullable ByteSlice primary() {
        return table.primary();
    }

    Timestamp latestForUpdate() {
        return table.latestForUpdate();
    }

    boolean mayHaveIn(KeyRange range) {
        return table.mayHaveIn(range) || noted.hasKeysIn(range);
    }

    /// The keys whose locks the commit checks, in order, without those that pass a test. They are either all held or all noted.
    List<ByteSlice> keysBut(Predicate<ByteSlice> isLeftOut) {
        List<ByteSlice> keys = new ArrayList<>();
        for (ByteSlice key : table.isEmpty() ? noted.keys() : table.held()) {
            Cancellation.step();
            if (!isLeftOut.test(key) && !(table.isEmpty() && references.shares(key))) {
                keys.add(key);
            }
        }
        return keys;
    }

    /// @param read at which the row was read
    void note(ByteSlice key, RowLock mode, Timestamp read) {
        HeldLock before = noted.get(key);
        HeldLock after =
                before == null
                        ? new HeldLock(mode, read)
                        : new HeldLock(
                                mode.orStronger(before.mode()),
                                Timestamp.min(before.since(), read));
        if (!after.equals(before)) {
            buffer.countLock(key);
            noted.put(key, after);
        }
    }

    /// Takes KEY SHARE without a request, if this node can grant it.
    boolean tryShare(ByteSlice key, Timestamp read) {
        boolean isGranted = references.tryShare(key, read);
        if (isGranted) {
            note(key, RowLock.KEY_SHARE, read);
        }
        return isGranted;
    }

    /// Before the commit: takes those of the noted KEY SHARE locks that this node can grant.
    void shareNoted() {
        for (ByteSlice key : notedIn(RowLock.KEY_SHARE)) {
            references.tryShare(key, Check.present(noted.get(key), "the key is noted").since());
        }
    }

    /// The keys that are noted in exactly that mode, in order.
    List<ByteSlice> notedIn(RowLock mode) {
        return noted.isEmpty()
                ? List.of()
                : noted.keys().stream()
                        .filter(key ->
                                Check.present(noted.get(key), "the key is noted").mode() == mode)
                        .toList();
    }

    /// Locks keys, given in order, that are not held in that mode yet. Gives no rows for keys among which one has a
    /// newer version: the statement is stale then.
    ///
    /// A row that is gone is not locked. It may have moved, and a writer that moves it back would deadlock with the next run.
    ///
    /// @param inOrder whether no key is locked before the earlier ones, not even for a moment
    SortedMap<ByteSlice, LockedRow> takeRows(
            RestartableRun run,
            Collection<ByteSlice> keys,
            HeldLock wanted,
            WaitPolicy wait,
            boolean inOrder) {
        OnNewer onRerun = wait == WaitPolicy.SKIP_LOCKED ? OnNewer.SKIP : OnNewer.LOCK_EVERY_ROW;
        return take(run, keys, wanted, onRerun, wait, inOrder, null);
    }

    /// As [#takeRows], for keys that the statement needs with or without a row. From its second run on it locks all of them.
    ///
    /// @param duplicate the error for a key that exists; null where keys may exist
    void takeKeys(
            RestartableRun run,
            Collection<ByteSlice> keys,
            HeldLock wanted,
            WaitPolicy wait,
            @Nullable Function<ByteSlice, QuorateException> duplicate) {
        take(run, keys, wanted, OnNewer.LOCK_ALL, wait, false, duplicate);
    }

    private SortedMap<ByteSlice, LockedRow> take(
            RestartableRun run,
            Collection<ByteSlice> keys,
            HeldLock wanted,
            OnNewer onRerun,
            WaitPolicy wait,
            boolean inOrder,
            @Nullable Function<ByteSlice, QuorateException> duplicate) {
        for (ByteSlice key : keys) {
            buffer.countLock(key);
        }
        OnNewer onNewer = !rerunHelps ? OnNewer.FAIL : run.isRerun() ? onRerun : OnNewer.LOCK_ROWS;
        if (keys.size() == 1) {
            ByteSlice key = keys.iterator().next();
            return rowsOf(
                    run,
                    send(
                            List.of(key),
                            wanted,
                            table.get(key),
                            onNewer,
                            wait,
                            wait == WaitPolicy.WAIT && !isTentative,
                            duplicate));
        }
        SortedMap<ByteSlice, LockedRow> rows = new TreeMap<>();
        BiConsumer<List<ByteSlice>, Boolean> request =
                (some, isOrdered) -> {
                    PessimisticLocker.Result result =
                            send(
                                    some,
                                    wanted,
                                    table.get(some.getFirst()),
                                    onNewer,
                                    wait,
                                    isOrdered,
                                    duplicate);
                    rows.putAll(rowsOf(run, result));
                };
        Runnable atOnce = () -> byLock(keys).values().forEach(some -> request.accept(some, false));
        if (wait != WaitPolicy.WAIT || isTentative) {
            atOnce.run();
        } else if (inOrder || mayLoseLeftovers(keys, wanted.mode()) || !withoutWaiting(atOnce)) {
            rows.clear();
            ascendingRuns(keys).forEach(some -> request.accept(some, true));
        }
        return rows;
    }

    /// Whether a failed [#withoutWaiting] could release leftovers that precede the key to wait for.
    private boolean mayLoseLeftovers(Collection<ByteSlice> keys, RowLock mode) {
        return table.hasSetAside() && !keys.stream().allMatch(key -> table.isSetAside(key, mode));
    }

    /// Reports a request's result to the run, and returns the rows that the run may use.
    private static SortedMap<ByteSlice, LockedRow> rowsOf(
            RestartableRun run, PessimisticLocker.Result result) {
        run.locked(result);
        return result.metNewer() ? new TreeMap<>() : result.rows();
    }

    /// Runs work that takes locks in any order. If one would have to wait, all of them are released and the result is false:
    /// the caller then takes them in order, so that it never waits while it holds a later one.
    boolean withoutWaiting(Runnable work) {
        Mark before = mark();
        isTentative = true;
        try {
            work.run();
            return true;
        } catch (QuorateException error) {
            if (error.code() != ErrorCode.LOCK_NOT_AVAILABLE) {
                throw error;
            }
            releaseSince(before);
            return false;
        } finally {
            isTentative = false;
        }
    }

    /// Releases locks that nothing relies on yet. A partial leaf cannot tell them from its root's, and leaves the statement to that.
    void releaseSince(Mark mark) {
        if (table.mark() == mark.held()) {
            rollBackNoted(mark);
            buffer.uncountLocks(mark.bytes());
        } else if (table.isPartial()) {
            throw Conflicts.leafCannotRelease();
        } else {
            rollbackTo(mark, age.get().start(), _ -> {});
        }
    }

    /// Turns the locks since a mark into [leftovers][LockTable#setAside], for a statement that runs again.
    void setAside(Mark mark) {
        rollBackNoted(mark);
        buffer.uncountLocks(mark.bytes());
        table.setAside(mark.held());
    }

    /// See [PessimisticLocker#releaseLeftovers].
    void releaseLeftovers() {
        if (table.hasSetAside()) {
            services.locker().releaseLeftovers(table, age.get().start());
        }
    }

    /// Whether the key's lock, or its last upgrade, is from the statement's current run.
    boolean isTakenByRun(RestartableRun run, ByteSlice key) {
        return table.get(key) != null && run.hasTaken(table.positionOf(key));
    }

    /// Upgrades a lock of the current run without holding it during the wait, since a holder of KEY SHARE may still update
    /// the row. Releases it and all later locks, and takes them again at their timestamps. A commit in between is a conflict.
    void retakeForUpdate(RestartableRun run, ByteSlice key) {
        Mark from = new Mark(table.positionOf(key), noted.mark(), buffer.lockBytes());
        LockLog released = new LockLog();
        for (int position = from.held(); position < table.mark(); position++) {
            LockLog.Entry entry = table.entryAt(position);
            released.put(
                    entry.key(),
                    position == from.held()
                            ? new HeldLock(RowLock.UPDATE, entry.lock().since())
                            : entry.lock());
        }
        releaseSince(from);
        for (int next = 0; next < released.mark(); ) {
            HeldLock lock = released.entryAt(next).lock();
            SortedSet<ByteSlice> keys = new TreeSet<>();
            while (next < released.mark()
                    && keys.size() < RELEASED_MAX
                    && released.entryAt(next).lock().equals(lock)) {
                keys.add(released.entryAt(next++).key());
            }
            takeKeys(run, keys, lock, WaitPolicy.WAIT, null);
            buffer.uncountLocks(from.bytes());
        }
    }

    /// Waits for the transactions that have changed rows, given in order, and takes no lock. Throws if a row is gone.
    void awaitWriters(List<ByteSlice> keys, Timestamp snapshot) {
        Runnable probe =
                () -> {
                    if (send(
                                    keys,
                                    new HeldLock(RowLock.SHARE, snapshot),
                                    null,
                                    OnNewer.PROBE,
                                    WaitPolicy.WAIT,
                                    !isTentative,
                                    null)
                            .metNewer()) {
                        throw Conflicts.newerRow(rerunHelps);
                    }
                };
        if (isTentative || keys.size() == 1 || !withoutWaiting(probe)) {
            probe.run();
        }
    }

    /// Locks keys in their order, also those that have a newer conflicting commit. Returns whether any has one.
    boolean takeDespiteNewer(Collection<ByteSlice> keys, HeldLock wanted) {
        keys.forEach(buffer::countLock);
        boolean metNewer = false;
        for (Map.Entry<Optional<HeldLock>, List<ByteSlice>> some : byLock(keys).entrySet()) {
            HeldLock weaker = some.getKey().orElse(null);
            metNewer |=
                    send(
                                    some.getValue(),
                                    wanted,
                                    weaker,
                                    OnNewer.LOCK_ALL,
                                    WaitPolicy.WAIT,
                                    true,
                                    null)
                            .metNewer();
        }
        return metNewer;
    }

    /// Locks the newest version of a key that has no lock yet, if there is one, and returns it.
    @Nullable ByteSlice takeNewest(ByteSlice key, HeldLock least) {
        buffer.countLock(key);
        return Check.present(
                        send(
                                        List.of(key),
                                        least,
                                        table.get(key),
                                        OnNewer.READ,
                                        WaitPolicy.WAIT,
                                        true,
                                        null)
                                .rows()
                                .get(key),
                        "the asked key has a row")
                .value();
    }

    /// Locks are lost with their leader. A prewrite would notice; without writes, they are requested
    /// again at their original timestamps, which leaves no record for others to conflict with.
    void verify() {
        if (!table.isEmpty()) {
            verify(table.held());
        }
    }

    /// The same for some of the held keys.
    void verify(Collection<ByteSlice> heldKeys) {
        try {
            byLock(heldKeys)
                    .forEach((held, keys) ->
                            send(
                                    keys,
                                    held.orElseThrow(),
                                    null,
                                    OnNewer.FAIL,
                                    WaitPolicy.NOWAIT,
                                    false,
                                    null));
        } catch (QuorateException error) {
            if (error.code() == ErrorCode.SERIALIZATION_FAILURE
                    || error.code() == ErrorCode.LOCK_NOT_AVAILABLE) {
                throw Conflicts.lostLock();
            }
            throw error;
        }
    }

    /// The keys that have a noted lock, in order, grouped by that lock.
    Map<HeldLock, List<ByteSlice>> notedByLock() {
        Map<HeldLock, List<ByteSlice>> groups = new LinkedHashMap<>();
        for (ByteSlice key : noted.keys()) {
            groups.computeIfAbsent(
                            Check.present(noted.get(key), "the key is noted"),
                            _ -> new ArrayList<>())
                    .add(key);
        }
        return groups;
    }

    Mark mark() {
        return new Mark(table.mark(), noted.mark(), buffer.lockBytes());
    }

    /// Releases or weakens what was locked since a mark.
    ///
    /// @param start null if the transaction has none yet
    /// @param released told each key concerned
    void rollbackTo(Mark mark, @Nullable Timestamp start, Consumer<ByteSlice> released) {
        rollBackNoted(mark).forEach(released);
        buffer.uncountLocks(mark.bytes());
        if (start == null) {
            return;
        }
        int target = mark.held();
        boolean isAnswered = true;
        do {
            table.rollbackTo(Math.max(target, table.mark() - RELEASED_MAX)).forEach(released);
            isAnswered = isAnswered && services.locker().giveBackUnheld(table, start);
        } while (table.mark() > target);
        if (table.isEmpty() && !table.isPartial()) {
            services.keepAlive().forget(start);
        }
    }

    /// Returns the keys concerned.
    private SortedSet<ByteSlice> rollBackNoted(Mark mark) {
        SortedSet<ByteSlice> keys = noted.rollbackTo(mark.noted());
        references.unshare(
                keys.stream().filter(key -> noted.get(key) == null),
                services.locker()::reportUnshared);
        return keys;
    }

    /// At the end of a transaction that prewrote nothing: all locks, whatever they were raised to.
    void giveBackAll(Timestamp start) {
        if (table.isBorrowed()) {
            if (!table.isPartial()) {
                services.keepAlive().forget(start);
            }
            return;
        }
        services.committer().giveBackLocks(start, table.held());
        if (!table.perhaps().isEmpty()) {
            services.committer().giveBackLocks(start, table.perhaps());
        }
    }

    /// Divides keys, in their order, into those that one request can take: ascending, and with the same lock to upgrade.
    List<List<ByteSlice>> ascendingRuns(Collection<ByteSlice> keys) {
        List<List<ByteSlice>> all = new ArrayList<>();
        ByteSlice last = null;
        for (ByteSlice key : keys) {
            if (last == null
                    || last.compareTo(key) >= 0
                    || !Objects.equals(table.get(last), table.get(key))) {
                all.add(new ArrayList<>());
            }
            all.getLast().add(key);
            last = key;
        }
        return all;
    }

    /// Groups keys by the lock that is held on them.
    private Map<Optional<HeldLock>, List<ByteSlice>> byLock(Collection<ByteSlice> keys) {
        Map<Optional<HeldLock>, List<ByteSlice>> groups = new LinkedHashMap<>();
        for (ByteSlice key : keys) {
            groups.computeIfAbsent(Optional.ofNullable(table.get(key)), _ -> new ArrayList<>())
                    .add(key);
        }
        return groups;
    }

    private PessimisticLocker.Result send(
            List<ByteSlice> keys,
            HeldLock wanted,
            @Nullable HeldLock upgraded,
            OnNewer onNewer,
            WaitPolicy wait,
            boolean inOrder,
            @Nullable Function<ByteSlice, QuorateException> duplicate) {
        register();
        TransactionAge running = age.get();
        LockRequest request =
                new LockRequest(
                        running.start(),
                        wanted.since(),
                        wanted.mode(),
                        upgraded,
                        onNewer,
                        wait,
                        inOrder,
                        queueLimits == null ? LockWait.Limits.total(timeoutMillis) : queueLimits,
                        running,
                        duplicate,

                        // No node has granted KEY SHARE since a lock was taken that is only
                        // verified.
                        wanted.equals(table.get(keys.getFirst()))
                                ? _ -> Shares.NONE
                                : references::stopSharing,
                        dependencies);
        return services.locker().lock(table, keys, request);
    }
}
