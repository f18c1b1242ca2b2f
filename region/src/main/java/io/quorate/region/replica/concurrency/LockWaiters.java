package io.quorate.region.replica.concurrency;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Promise;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.RegionError;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Statements that wait for other transactions' locks, per key in the order in which their transactions
/// began: so none loses its place by asking again. When a lock is removed the first in line is woken,
/// with those whose modes are compatible: they are the ones that can have the lock. A request for one key is
/// woken with the next place at that key's latch, ahead of newcomers that queued there while the holder committed.
public final class LockWaiters {
    private final ReentrantLock lock = new ReentrantLock();

    /// Guarded by `lock`.
    private final TreeMap<ByteSlice, List<Waiter>> queues = new TreeMap<>();

    /// How many queues there are, to spare the applying thread the lock when there are none.
    private volatile int waitedKeys;

    private final Latches latches;

    public LockWaiters(Latches latches) {
        this.latches = latches;
    }

    /// What a request waits for.
    public record Claim(Timestamp start, RowLock mode, Kind kind) {
        public enum Kind {
            ONE_KEY,
            SEVERAL_KEYS,
            /// It is woken also out of turn: if the holder committed, it has failed.
            PREWRITE,
            /// It keeps the place of a request that will probably be repeated.
            PLACEHOLDER
        }
    }

    /// How a wait ended.
    public sealed interface Wake {
        /// The lock is gone: try again.
        ///
        /// @param hasTurn whether others were left waiting for this one's sake
        /// @param latch reserved for the waiter, which has to use or release it
        record Released(boolean hasTurn, Latches.@Nullable Holding latch) implements Wake {}

        /// This replica cannot tell any more when the lock goes.
        record Rerouted(RegionError error) implements Wake {}
    }

    /// A statement in line.
    ///
    /// @param isBehindSharer whether a shared lock blocks it. It may stay blocked when one lock goes, or hold a lock
    ///     that those before it wait for; so it is woken every time and takes nobody's turn
    /// @param hasAdvanced set whenever a waiter before it gets its turn
    public record Waiter(
            ByteSlice key,
            Claim claim,
            boolean isBehindSharer,
            Promise<Wake> wake,
            AtomicBoolean hasAdvanced) {}

    /// Stands in line. Called under the key's latch, so that no removal is missed.
    public Waiter enlist(LockInfo blocking, Claim claim) {
        ByteSlice key = blocking.key();
        boolean isBehindSharer = blocking.mode().isShared() || !blocking.sharers().isEmpty();
        Waiter waiter =
                new Waiter(key, claim, isBehindSharer, new Promise<>(), new AtomicBoolean());
        lock.lock();
        try {
            List<Waiter> queue = queues.computeIfAbsent(key, _ -> new ArrayList<>(2));
            queue.removeIf(other ->
                    other.claim.kind == Claim.Kind.PLACEHOLDER
                            && other.claim.start.equals(claim.start));
            int place = queue.size();
            while (place > 0 && claim.start.isBefore(queue.get(place - 1).claim.start)) {
                place--;
            }
            queue.add(place, waiter);
            waitedKeys = queues.size();
        } finally {
            lock.unlock();
        }
        return waiter;
    }

    /// Leaves the line. A waiter that had been taken out of it has its [Wake.Released] by then.
    public void delist(Waiter waiter) {
        lock.lock();
        try {
            List<Waiter> queue = queues.get(waiter.key);
            if (queue != null) {
                queue.removeIf(other -> other == waiter);
                forgetIfEmpty(waiter.key, queue);
            }
        } finally {
            lock.unlock();
        }
    }

    /// Leaves the line like [#delist], but puts a placeholder there if others wait too. The
    /// placeholder takes the waiter's turn, and goes when the same transaction enlists again.
    ///
    /// @return the placeholder, which the caller has to delist; null if there is none
    public @Nullable Waiter stepOut(Waiter waiter) {
        lock.lock();
        try {
            List<Waiter> queue = queues.get(waiter.key);
            int place = queue == null ? -1 : queue.indexOf(waiter);
            if (queue == null || place < 0 || queue.size() == 1 || waiter.isBehindSharer) {
                delist(waiter);
                return null;
            }
            Claim kept = new Claim(waiter.claim.start, waiter.claim.mode, Claim.Kind.PLACEHOLDER);
            queue.set(
                    place,
                    new Waiter(waiter.key, kept, false, new Promise<>(), new AtomicBoolean()));
            return queue.get(place);
        } finally {
            lock.unlock();
        }
    }

    public boolean isEmpty() {
        return waitedKeys == 0;
    }

    public boolean isWaitedFor(ByteSlice key) {
        return queueLength(key) > 0;
    }

    public int queueLength(ByteSlice key) {
        lock.lock();
        try {
            return queues.getOrDefault(key, List.of()).size();
        } finally {
            lock.unlock();
        }
    }

    /// A lock of the key was removed or weakened.
    public void wakeFirst(ByteSlice key) {

        lock.lock();
        try {
            List<Waiter> queue = queues.get(key);
            if (queue != null) {
                wakeNext(queue);
                forgetIfEmpty(key, queue);
            }
        } finally {
            lock.unlock();
        }
    }

    /// Returns whether all waiters of a key are lock requests that conflict with a mode.
    public boolean areAllBlockedBy(ByteSlice key, RowLock mode) {
        lock.lock();
        try {
            return queues.getOrDefault(key, List.of()).stream()
                    .map(Waiter::claim)
                    .allMatch(claim ->
                            claim.kind != Claim.Kind.PREWRITE && claim.mode.conflictsWith(mode));
        } finally {
            lock.unlock();
        }
    }

    private void wakeNext(List<Waiter> queue) {
        List<Waiter> inTurn = new ArrayList<>();
        RowLock granted = null;
        for (Iterator<Waiter> each = queue.iterator(); each.hasNext(); ) {
            Waiter waiter = each.next();
            RowLock mode = waiter.claim.mode;
            if (!waiter.isBehindSharer && (granted == null || !granted.conflictsWith(mode))) {
                granted = granted == null ? mode : granted.orStronger(mode);
                inTurn.add(waiter);
                each.remove();
            } else if (waiter.isBehindSharer || waiter.claim.kind == Claim.Kind.PREWRITE) {
                waiter.wake.complete(new Wake.Released(false, null));
                each.remove();
            } else {
                waiter.hasAdvanced.set(true);
            }
        }
        for (Waiter waiter : inTurn) {
            boolean isOneKey = waiter.claim.kind == Claim.Kind.ONE_KEY;
            waiter.wake.complete(
                    new Wake.Released(true, isOneKey ? latches.reserve(waiter.key) : null));
        }
    }

    /// Ends all waits: leadership was lost, or the borders changed.
    public void rerouteAll(RegionError error) {
        List<Waiter> all = new ArrayList<>();
        lock.lock();
        try {
            queues.values().forEach(all::addAll);
            queues.clear();
            waitedKeys = 0;
        } finally {
            lock.unlock();
        }
        all.forEach(waiter -> waiter.wake.complete(new Wake.Rerouted(error)));
    }

    private void forgetIfEmpty(ByteSlice key, List<Waiter> queue) {
        if (queue.isEmpty()) {
            queues.remove(key);
            waitedKeys = queues.size();
        }
    }
}
