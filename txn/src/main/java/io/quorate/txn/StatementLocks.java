package io.quorate.txn;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Shortcut;
import io.quorate.region.api.HeldLock;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.Snapshots.Snapshot;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.buffer.LockLog;
import io.quorate.txn.buffer.MutationBuffer;
import io.quorate.txn.buffer.MutationBuffer.Write;
import io.quorate.txn.buffer.VisibleWrites;
import io.quorate.txn.call.ValueBudget;
import io.quorate.txn.internal.StatementAccess;
import io.quorate.txn.internal.StatementAccess.RowState;
import io.quorate.txn.internal.Transaction.LockedRow;
import io.quorate.txn.lock.Conflicts;
import io.quorate.txn.read.LockedRows;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Locks rows for one statement: decides which keys need a request and at what timestamp, and returns the locked values.
/// [TransactionLocks] keeps what is held.
///
/// A held lock rules out conflicting commits only after its own timestamp. A function or trigger locks at a later snapshot
/// than its calling statement, so a statement relies on a lock only if that [covers][#covers] its snapshot. Otherwise it
/// requests the lock again, in place of the read of the row.
final class StatementLocks {
    /// Deferred locks are taken when there are this many, or else at the end of the statement.
    private static final int DEFERRED_MAX = 1 << 15;

    /// The most bytes of rows that are read at a time to compare two versions.
    private static final long COMPARED_BYTES_MAX = 4 << 20;

    private final TransactionParts parts;
    private final TransactionLifetime lifetime;
    private final MutationBuffer buffer;
    private final TransactionLocks locks;
    private final StatementView view;
    private final VisibleWrites visible;
    private final StatementReads reads;

    /// Is told of the newer rows that the locks meet.
    private RestartableRun run;

    /// The locks that the statement has yet to take: on what it inserted, and where it changed a key.
    /// They are in the order of the writes.
    private final Map<ByteSlice, RowLock> deferred = new LinkedHashMap<>();

    /// The rows that [#lockLatest] or an upsert has locked at a later timestamp than the snapshot. Null if there are none.
    private @Nullable LockLog rechecked;

    /// A snapshot that has the locked version of each rechecked row.
    private @Nullable Snapshot afterRechecks;

    StatementLocks(
            TransactionParts parts,
            StatementView view,
            VisibleWrites visible,
            StatementReads reads,
            RestartableRun run) {
        this.parts = parts;
        this.view = view;
        this.visible = visible;
        this.reads = reads;
        this.run = run;
        lifetime = parts.lifetime();
        buffer = parts.buffer();
        locks = parts.locks();
    }

    RestartableRun run() {
        return run;
    }

    /// Runs work in which a newer row throws NEWER_ROW at once, and does not make the run stale.
    void outsideRun(Runnable work) {
        RestartableRun own = run;
        run = new RestartableRun();
        try {
            work.run();
        } finally {
            run = own;
        }
    }

    /// Runs work in which a newer row does not make the run stale. The work takes its other locks, and then throws NEWER_ROW.
    /// Requires [#rechecksRows].
    void apartFromRun(Runnable work) {
        RestartableRun own = run;
        run = own.standIn();
        try {
            run.runPart(work);
        } finally {
            run = own;
        }
    }

    boolean rechecksRows() {
        return run.rechecksRows()
                && parts.isPessimistic()
                && parts.options().isolation() == Isolation.READ_COMMITTED;
    }

    /// See [StatementAccess#lockLatest].
    List<RowState> lockLatest(List<ByteSlice> keys, RowLock mode, WaitPolicy wait) {
        RestartableRun own = run;
        RestartableRun standIn = own.standIn();
        BitSet present;
        run = standIn;
        try {
            present = lockPresent(keys, mode, wait);
        } finally {
            run = own;
        }
        List<RowState> states = new ArrayList<>(keys.size());
        for (int i = 0; i < keys.size(); i++) {
            states.add(present.get(i) ? RowState.UNCHANGED : RowState.MISSING);
        }
        if (standIn.isStale()) {
            Snapshot latest = view.forCheck(Timestamp.MAX);
            afterRechecks = latest;
            compare(keys, states, mode, latest);
            if (mayHaveMoved(keys, states, latest)) {
                run.markStale();
            }
        }
        return states;
    }

    /// Returns the positions of the keys that are locked and have a row.
    private BitSet lockPresent(List<ByteSlice> keys, RowLock mode, WaitPolicy wait) {
        if (wait == WaitPolicy.WAIT) {
            return lockInOrder(keys, mode);
        }
        BitSet present = new BitSet();
        int position = 0;
        for (LockedRow row : lock(keys, mode, wait)) {
            present.set(position++, !row.skipped() && row.value() != null);
        }
        return present;
    }

    /// Corrects the states of rows that were taken to be unchanged, by their versions at a snapshot after their locks.
    private void compare(
            List<ByteSlice> keys, List<RowState> states, RowLock mode, Snapshot latest) {
        long bytesMax = keys.size() == 1 ? Long.MAX_VALUE : COMPARED_BYTES_MAX;
        List<@Nullable ByteSlice> seen = reads.get(keys, bytesMax);
        List<@Nullable ByteSlice> newest =
                seen == null
                        ? null
                        : view.<@Nullable List<@Nullable ByteSlice>>at(
                                latest, () -> reads.get(keys, bytesMax));
        if (seen == null || newest == null) {
            int half = keys.size() / 2;
            compare(keys.subList(0, half), states.subList(0, half), mode, latest);
            compare(
                    keys.subList(half, keys.size()),
                    states.subList(half, keys.size()),
                    mode,
                    latest);
            return;
        }
        for (int i = 0; i < keys.size(); i++) {
            ByteSlice key = keys.get(i);
            ByteSlice value = newest.get(i);
            HeldLock held = locks.held(key);
            if (states.get(i) == RowState.MISSING
                    || (mode == RowLock.KEY_SHARE && locks.noted(key) != null)) {
                continue;
            }
            if (value == null || held == null || !held.mode().covers(mode)) {
                states.set(i, RowState.MISSING);
                continue;
            }
            noteRechecked(key, held);
            states.set(i, value.equals(seen.get(i)) ? RowState.UNCHANGED : RowState.CHANGED);
        }
    }

    /// Notes that the statement has read the keys which it locked since a mark at a later snapshot than its own.
    void noteRechecked(int mark, Snapshot later) {
        if (afterRechecks == null || later.timestamp().isAfter(afterRechecks.timestamp())) {
            afterRechecks = later;
        }
        for (int position = mark; position < locks.table().mark(); position++) {
            LockLog.Entry entry = locks.table().entryAt(position);
            noteRechecked(entry.key(), entry.lock());
        }
    }

    private void noteRechecked(ByteSlice key, HeldLock held) {
        if (rechecked == null) {
            rechecked = new LockLog();
        }
        rechecked.put(key, held);
    }

    /// Whether one of the rows may have another key by now. A row that seems changed may be one that has taken its old key.
    private boolean mayHaveMoved(List<ByteSlice> keys, List<RowState> states, Snapshot latest) {
        SortedSet<ByteSlice> suspects = new TreeSet<>();
        for (int i = 0; i < keys.size(); i++) {
            if (states.get(i) != RowState.UNCHANGED) {
                suspects.add(keys.get(i));
            }
        }
        return parts.moveMarkers().hasAnyMoved(suspects, view.timestamp(), latest.timestamp());
    }

    /// See [StatementAccess#atLockedVersion].
    <T extends @Nullable Object> T atLockedVersion(@Nullable ByteSlice rowKey, Supplier<T> work) {
        Snapshot later = laterSnapshot();
        return later != null
                        && (rowKey == null
                                || (rechecked != null && rechecked.get(rowKey) != null)
                                || covers(rowKey, RowLock.SHARE))
                ? view.at(later, work)
                : work.get();
    }

    /// See [StatementAccess#endRechecks].
    void endRechecks() {
        Snapshot later = laterSnapshot();
        if (later != null) {
            view.choose(later.timestamp());
        }
    }

    /// The snapshot after the rechecks; null if there were none, or the view has passed it.
    private @Nullable Snapshot laterSnapshot() {
        return afterRechecks != null && afterRechecks.timestamp().isAfter(view.timestamp())
                ? afterRechecks
                : null;
    }

    /// Whether the key is locked, and has no conflicting commit that the statement's view lacks. A snapshot that is yet to
    /// be chosen lacks none, and a stale run is discarded anyway.
    boolean covers(ByteSlice key, RowLock mode) {
        Timestamp snapshot = view.timestampIfChosen();
        return snapshot == null || run.isStale()
                ? locks.holds(key, mode)
                : locks.table().covers(key, mode, snapshot);
    }

    /// Before a write under a lock: makes the run stale unless the version in the statement's view is the newest.
    void requireNewest(ByteSlice key) {
        if (!covers(key, RowLock.SHARE)) {
            locks.takeKeys(
                    run,
                    List.of(key),
                    new HeldLock(RowLock.NO_KEY_UPDATE, view.timestamp()),
                    WaitPolicy.WAIT,
                    null);
        }
    }

    List<LockedRow> lock(List<ByteSlice> keys, RowLock mode, WaitPolicy wait) {
        return lock(keys, mode, wait, false);
    }

    BitSet lockInOrder(List<ByteSlice> keys, RowLock mode) {
        BitSet present = new BitSet();
        if (keys.size() == 1
                && view.showsNewestRow(keys.getFirst())
                && locks.holds(keys.getFirst(), mode)) {
            // See chooseNewest.
            present.set(0);
            return present;
        }
        int position = 0;
        for (List<ByteSlice> run :
                parts.isPessimistic() ? locks.ascendingRuns(keys) : List.of(keys)) {
            for (LockedRow row : lock(run, mode, WaitPolicy.WAIT, true)) {
                present.set(position++, row.value() != null);
            }
        }
        return present;
    }

    private List<LockedRow> lock(
            List<ByteSlice> keys, RowLock mode, WaitPolicy wait, boolean inOrder) {
        lifetime.checkWritable();
        takeInserted(keys, mode);
        SortedSet<ByteSlice> fresh = new TreeSet<>();
        SortedSet<ByteSlice> fromSnapshot = new TreeSet<>();
        for (ByteSlice key : keys) {
            if (!parts.isPessimistic()) {
                locks.note(key, mode, view.timestamp());
            }
            if (parts.isPessimistic()
                    && needsRequest(key, mode)
                    && !(mode == RowLock.KEY_SHARE && locks.tryShare(key, view.timestamp()))) {
                fresh.add(key);
            } else if (!visible.shows(key)) {
                fromSnapshot.add(key);
            }
        }
        Map<ByteSlice, LockedRow> taken =
                fresh.isEmpty()
                        ? Map.of()
                        : locks.takeRows(
                                run, fresh, new HeldLock(mode, view.timestamp()), wait, inOrder);
        KeptRows kept = run.keptRows();
        if (kept != null && !taken.isEmpty() && mode.covers(RowLock.SHARE)) {
            kept.confirm(taken, view.timestamp());
        }
        // A stale run goes on with the values of its snapshot.
        if (taken.size() < fresh.size()) {
            for (ByteSlice key : fresh) {
                if (!taken.containsKey(key) && !visible.shows(key)) {
                    fromSnapshot.add(key);
                }
            }
        }
        // What a lock protects needs no validation, and KEY SHARE must not conflict with an update
        // there either.
        ValueBudget budget = ValueBudget.ofLocks();
        Map<ByteSlice, ByteSlice> values =
                fromSnapshot.isEmpty()
                        ? Map.of()
                        : view.unvalidatedReader().getAll(new ArrayList<>(fromSnapshot), budget);
        if (taken.size() < fresh.size() && run.isRerun()) {
            // Inserts could make every run of an upsert stale, unless it holds the keys that it
            // found free.
            fresh.removeIf(key -> values.get(key) != null || locks.holds(key, mode));
            locks.takeKeys(run, fresh, new HeldLock(mode, view.timestamp()), wait, null);
        }
        List<LockedRow> rows = new ArrayList<>(keys.size());
        for (ByteSlice key : keys) {
            LockedRow row = taken.getOrDefault(key, new LockedRow(false, values.get(key)));
            if (row.value() == null) {
                // KEY SHARE does not keep an absent row from being inserted.
                parts.validation().countAsRead(key);
            }
            Write own = visible.get(key);
            rows.add(
                    own != null && !row.skipped()
                            ? new LockedRow(false, budget.keep(own.value()))
                            : row);
        }
        return new LockedRows(keys, rows, mode, this::lockedValue);
    }

    /// KEY SHARE asks only whether the row exists, which the transaction's own write answers.
    private boolean needsRequest(ByteSlice key, RowLock mode) {
        return mode == RowLock.KEY_SHARE && visible.shows(key)
                ? !locks.holds(key, mode)
                : !covers(key, mode);
    }

    /// Checks inserted keys for duplicates. Such a key counts as checked once it is locked, and a function or trigger may
    /// lock it before the inserting statement does.
    private void takeInserted(List<ByteSlice> keys, RowLock mode) {
        if (!parts.isPessimistic() || !mode.covers(RowLock.NO_KEY_UPDATE)) {
            return;
        }
        SortedSet<ByteSlice> unchecked = new TreeSet<>();
        for (ByteSlice key : keys) {
            if (buffer.mustNotExist(key) && !covers(key, RowLock.NO_KEY_UPDATE)) {
                unchecked.add(key);
            }
        }
        takeAbsent(unchecked, mode);
    }

    /// Locks keys, given in order, and fails for one that exists.
    private void takeAbsent(Collection<ByteSlice> keys, RowLock mode) {
        if (!keys.isEmpty()) {
            locks.takeKeys(
                    run,
                    keys,
                    new HeldLock(mode, view.timestamp()),
                    WaitPolicy.WAIT,
                    key -> parts.validation().duplicateOf(key, parts.options().autocommit()));
        }
    }

    private @Nullable ByteSlice lockedValue(ByteSlice key) {
        Write own = visible.get(key);
        return own != null ? own.value() : view.unvalidatedReader().get(key);
    }

    @Nullable ByteSlice lockNewest(ByteSlice key, RowLock mode) {
        lifetime.checkWritable();
        if (!parts.isPessimistic()) {
            Timestamp snapshot = view.timestamp();
            ByteSlice value = reads.get(key);
            if (value != null) {
                locks.note(key, mode, snapshot);
            }
            return value;
        }
        if (!locksInOneStep(key)) {
            ByteSlice seen = reads.get(key);
            if (seen != null) {
                return covers(key, mode)
                        ? seen
                        : lock(List.of(key), mode, WaitPolicy.WAIT).getFirst().value();
            }
            if (visible.get(key) == null && locks.held(key) != null) {
                // A client retries after a lost lock, but not if its locked row seems to be
                // missing.
                locks.verify(List.of(key));
            }
            return null;
        }
        ByteSlice cached = parts.lockedValues().take(key, locks.held(key), mode);
        return cached != null ? cached : takeNewest(key, mode);
    }

    /// See [io.quorate.txn.internal.TxnStatement#chooseNewest].
    boolean chooseNewest(ByteSlice key, RowLock mode) {
        lifetime.checkWritable();
        if (!parts.isPessimistic() || !locksInOneStep(key)) {
            return false;
        }
        ByteSlice value = takeNewest(key, mode);
        HeldLock held = locks.held(key);
        if (value != null && held != null) {
            parts.lockedValues().put(key, held, value);
        }
        view.showNewest(key, value);
        return true;
    }

    private boolean locksInOneStep(ByteSlice key) {
        return parts.options().isolation() == Isolation.READ_COMMITTED
                && visible.get(key) == null
                && (locks.held(key) == null || view.timestampIfChosen() == null)
                && parts.services().env().allows(Shortcut.LOCK_NEWEST);
    }

    private @Nullable ByteSlice takeNewest(ByteSlice key, RowLock mode) {
        HeldLock before = locks.held(key);
        // The lock is raised to the version that it finds. No commit appears below it afterwards,
        // so it must not be older than the statement's table locks.
        Timestamp read = view.timestampIfChosen();
        Timestamp least =
                read == null
                        ? Timestamp.max(
                                lifetime.startWithoutSnapshot(),
                                parts.services().oracle().lastSeen())
                        : read;
        ByteSlice value = locks.takeNewest(key, new HeldLock(mode, least));
        parts.snapshots().countKeysRead(1);
        if (value == null) {
            // The reply does not tell when the row was deleted.
            parts.snapshots().markAheadOfOracle();
            if (before != null) {
                locks.verify(List.of(key));
            }
        }
        HeldLock held = locks.held(key);
        if (held != null && held.since().isAfter(least)) {
            parts.snapshots().markAheadOfOracle();
            if (run.isRunning() && view.isUsed()) {
                // The run has read other rows at its snapshot. The next one has the lock.
                throw Conflicts.newerRow(true);
            }
            view.renew();
        }
        return value;
    }

    void changesKeyOf(ByteSlice key) {
        lifetime.checkWritable();
        if (parts.isPessimistic()) {
            defer(key, RowLock.UPDATE);
        } else {
            locks.note(key, RowLock.UPDATE, view.timestamp());
        }
    }

    void defer(ByteSlice key, RowLock mode) {
        if (!covers(key, mode)) {
            deferred.merge(key, mode, RowLock::orStronger);
            if (deferred.size() >= DEFERRED_MAX) {
                takeDeferred();
            }
        }
    }

    /// Takes the deferred locks, the keys of a region in one request.
    void takeDeferred() {
        if (!deferred.isEmpty()) {
            List<ByteSlice> keys = List.copyOf(deferred.keySet());
            Snapshot later = laterSnapshot();
            if (later == null) {
                takeInOrder(keys);
            } else {
                view.runAt(later, () -> takeInOrder(keys));
            }
            deferred.clear();
        }
    }

    /// Halves the keys until the one to wait for is alone.
    private void takeInOrder(List<ByteSlice> keys) {
        if (keys.size() == 1) {
            ByteSlice key = keys.getFirst();
            if (deferred.get(key) == RowLock.UPDATE && locks.isTakenByRun(run, key)) {
                if (locks.withoutWaiting(() -> takeAtOnce(keys))) {
                    return;
                }
                locks.retakeForUpdate(run, key);
            }
            takeAtOnce(keys);
        } else if (!locks.withoutWaiting(() -> takeAtOnce(keys))) {
            takeInOrder(keys.subList(0, keys.size() / 2));
            takeInOrder(keys.subList(keys.size() / 2, keys.size()));
        }
    }

    private void takeAtOnce(List<ByteSlice> keys) {
        List<ByteSlice> sorted = keys;
        if (keys.size() > 1) {
            sorted = new ArrayList<>(keys);
            sorted.sort(null);
        }
        takeInMode(sorted, RowLock.NO_KEY_UPDATE);
        takeInMode(sorted, RowLock.UPDATE);
    }

    /// Takes those of some deferred locks, given in order, that have this mode.
    private void takeInMode(List<ByteSlice> keys, RowLock mode) {
        List<ByteSlice> absent = new ArrayList<>();
        List<ByteSlice> others = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            ByteSlice key = keys.get(i);
            if (deferred.get(key) == mode && !covers(key, mode)) {
                (buffer.mustNotExist(key) ? absent : others).add(key);
            }
        }
        takeAbsent(absent, mode);
        if (!others.isEmpty()) {
            locks.takeKeys(
                    run, others, new HeldLock(mode, view.timestamp()), WaitPolicy.WAIT, null);
        }
    }

    /// The writes that needed the deferred locks are rolled back.
    void discardDeferred() {
        deferred.clear();
    }
}
