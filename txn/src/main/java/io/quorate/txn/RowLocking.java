package io.quorate.txn;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Shortcut;
import io.quorate.region.api.HeldLock;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.Transaction.LockedRow;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.buffer.MutationBuffer;
import io.quorate.txn.buffer.MutationBuffer.Write;
import io.quorate.txn.call.ValueBudget;
import io.quorate.txn.read.LockedRows;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Locks rows for statements: decides which keys need a request and at what timestamp, and returns the locked values.
/// [TransactionLocks] keeps what is held.
final class RowLocking {
    /// Deferred locks are taken when there are this many, or else at the end of the statement.
    private static final int DEFERRED_MAX = 1 << 15;

    private final Services services;
    private final TransactionOptions options;
    private final TransactionLifetime lifetime;
    private final Snapshots snapshots;
    private final MutationBuffer buffer;
    private final TransactionLocks locks;
    private final TransactionReads reads;

    /// The locks that the running statement has yet to take: on what it inserted, and where it changed a key.
    private SortedMap<ByteSlice, RowLock> deferred = new TreeMap<>();

    RowLocking(
            Services services,
            TransactionOptions options,
            TransactionLifetime lifetime,
            Snapshots snapshots,
            MutationBuffer buffer,
            TransactionLocks locks,
            TransactionReads reads) {
        this.services = services;
        this.options = options;
        this.lifetime = lifetime;
        this.snapshots = snapshots;
        this.buffer = buffer;
        this.locks = locks;
        this.reads = reads;
    }

    boolean isPessimistic() {
        return options.lockMode() == LockMode.PESSIMISTIC && !options.autocommit();
    }

    List<LockedRow> lock(List<ByteSlice> keys, RowLock mode, WaitPolicy wait) {
        return lock(keys, mode, wait, false);
    }

    BitSet lockInOrder(List<ByteSlice> keys, RowLock mode) {
        BitSet present = new BitSet();
        int start = 0;
        while (start < keys.size()) {
            int end = start + 1;
            while (end < keys.size()
                    && (!isPessimistic() || shareRequest(keys.get(end - 1), keys.get(end)))) {
                end++;
            }
            for (LockedRow row : lock(keys.subList(start, end), mode, WaitPolicy.WAIT, true)) {
                present.set(start++, row.value() != null);
            }
        }
        return present;
    }

    /// A request takes keys in ascending order, all with the same lock to upgrade.
    private boolean shareRequest(ByteSlice key, ByteSlice next) {
        return key.compareTo(next) < 0 && Objects.equals(locks.held(key), locks.held(next));
    }

    private List<LockedRow> lock(
            List<ByteSlice> keys, RowLock mode, WaitPolicy wait, boolean inOrder) {
        lifetime.checkWritable();
        Set<ByteSlice> inserted = takeInserted(keys, mode);
        SortedSet<ByteSlice> fresh = new TreeSet<>();
        SortedSet<ByteSlice> fromSnapshot = new TreeSet<>();
        for (ByteSlice key : keys) {
            if (!isPessimistic()) {
                locks.note(key, mode, snapshots.timestamp());
            }
            (isPessimistic() && !locks.holds(key, mode) ? fresh : fromSnapshot).add(key);
        }
        Map<ByteSlice, LockedRow> taken =
                fresh.isEmpty()
                        ? Map.of()
                        : locks.takeRows(
                                fresh, new HeldLock(mode, snapshots.timestamp()), wait, inOrder);
        // A stale run goes on with the values of its snapshot.
        fresh.stream().filter(key -> !taken.containsKey(key)).forEach(fromSnapshot::add);
        fromSnapshot.removeAll(inserted);
        // What a lock protects needs no validation, and KEY SHARE must not conflict with an update
        // there either.
        ValueBudget budget = ValueBudget.ofLocks();
        Map<ByteSlice, ByteSlice> values =
                fromSnapshot.isEmpty()
                        ? Map.of()
                        : snapshots
                                .unvalidatedReader()
                                .getAll(new ArrayList<>(fromSnapshot), budget);
        if (taken.size() < fresh.size() && locks.runs().isRerun()) {
            // Inserts could make every run of an upsert stale, unless it holds the keys that it
            // found free.
            fresh.removeIf(key -> values.get(key) != null || locks.holds(key, mode));
            locks.takeKeys(fresh, new HeldLock(mode, snapshots.timestamp()), wait, null);
        }
        List<LockedRow> rows = new ArrayList<>(keys.size());
        for (ByteSlice key : keys) {
            LockedRow row = taken.getOrDefault(key, new LockedRow(false, values.get(key)));
            if (row.value() == null) {
                // KEY SHARE does not keep an absent row from being inserted.
                reads.countAsRead(key);
            }
            Write own = buffer.get(key);
            rows.add(
                    own != null && !row.skipped()
                            ? new LockedRow(false, budget.keep(own.value()))
                            : row);
        }
        return new LockedRows(keys, rows, mode, this::lockedValue);
    }

    /// An inserted key counts as checked once its lock is held, and a function or trigger may lock it before the inserting
    /// statement does. Returns the keys that it checked.
    private Set<ByteSlice> takeInserted(List<ByteSlice> keys, RowLock mode) {
        if (!isPessimistic() || !mode.covers(RowLock.NO_KEY_UPDATE)) {
            return Set.of();
        }
        SortedSet<ByteSlice> unchecked = new TreeSet<>();
        for (ByteSlice key : keys) {
            if (buffer.mustNotExist(key) && !locks.holds(key, RowLock.NO_KEY_UPDATE)) {
                unchecked.add(key);
            }
        }
        takeAbsent(unchecked, mode);
        return unchecked;
    }

    /// Locks keys, given in order, and fails for one that exists.
    private void takeAbsent(Collection<ByteSlice> keys, RowLock mode) {
        if (!keys.isEmpty()) {
            locks.takeKeys(
                    keys,
                    new HeldLock(mode, snapshots.timestamp()),
                    WaitPolicy.WAIT,
                    key -> reads.duplicateOf(key, options.autocommit()));
        }
    }

    private @Nullable ByteSlice lockedValue(ByteSlice key) {
        Write own = buffer.get(key);
        return own != null ? own.value() : snapshots.unvalidatedReader().get(key);
    }

    @Nullable ByteSlice lockNewest(ByteSlice key, RowLock mode) {
        lifetime.checkWritable();
        if (!isPessimistic()) {
            ByteSlice value = reads.get(key);
            if (value != null) {
                locks.note(key, mode, snapshots.timestamp());
            }
            return value;
        }
        boolean inOneStep =
                options.isolation() == Isolation.READ_COMMITTED
                        && buffer.get(key) == null
                        && locks.held(key) == null
                        && services.env().allows(Shortcut.LOCK_NEWEST);
        if (!inOneStep) {
            if (reads.get(key) != null) {
                return lock(List.of(key), mode, WaitPolicy.WAIT).getFirst().value();
            }
            if (buffer.get(key) == null && locks.held(key) != null) {
                // A client retries after a lost lock, but not if its locked row seems to be
                // missing.
                locks.verify(List.of(key));
            }
            return null;
        }
        // The lock is raised to the version that it finds. No commit appears below it afterwards,
        // so it must not be older than the statement's table locks.
        Timestamp read = snapshots.timestampIfChosen();
        Timestamp least =
                read == null ? Timestamp.max(lifetime.start(), services.oracle().lastSeen()) : read;
        ByteSlice value = locks.takeNewest(key, new HeldLock(mode, least));
        snapshots.countKeyRead();
        HeldLock held = locks.held(key);
        if (held != null && held.since().isAfter(least)) {
            snapshots.markAheadOfOracle();
            snapshots.renew();
        }
        return value;
    }

    void changesKeyOf(ByteSlice key) {
        lifetime.checkWritable();
        if (isPessimistic()) {
            defer(key, RowLock.UPDATE);
        } else {
            locks.note(key, RowLock.UPDATE, snapshots.timestamp());
        }
    }

    void defer(ByteSlice key, RowLock mode) {
        if (!locks.holds(key, mode)) {
            deferred.merge(key, mode, RowLock::orStronger);
            if (deferred.size() >= DEFERRED_MAX) {
                takeDeferred();
            }
        }
    }

    /// Takes the deferred locks, the keys of a region in one request.
    void takeDeferred() {
        if (deferred.isEmpty()) {
            return;
        }
        for (RowLock mode : List.of(RowLock.NO_KEY_UPDATE, RowLock.UPDATE)) {
            List<ByteSlice> absent = new ArrayList<>();
            List<ByteSlice> others = new ArrayList<>();
            deferred.forEach((key, wanted) -> {
                if (wanted == mode && !locks.holds(key, mode)) {
                    (buffer.mustNotExist(key) ? absent : others).add(key);
                }
            });
            takeAbsent(absent, mode);
            if (!others.isEmpty()) {
                locks.takeKeys(
                        others, new HeldLock(mode, snapshots.timestamp()), WaitPolicy.WAIT, null);
            }
        }
        deferred.clear();
    }

    /// The writes that needed the deferred locks are rolled back.
    void discardDeferred() {
        deferred.clear();
    }

    /// Puts the deferred locks aside; the result brings them back.
    Runnable suspend() {
        if (deferred.isEmpty()) {
            return this::discardDeferred;
        }
        SortedMap<ByteSlice, RowLock> suspended = deferred;
        deferred = new TreeMap<>();
        return () -> deferred = suspended;
    }
}
