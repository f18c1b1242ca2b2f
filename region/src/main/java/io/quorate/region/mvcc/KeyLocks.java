package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.RowLock;
import io.quorate.region.format.LockRecord;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// All locks of a key, at most one of each transaction. Their modes are compatible, except that the
/// locks of the [queue][LockRecord] follow each other, and a row lock may be granted behind them.
///
/// @param stored those in the engine, in their stored order
/// @param held those that only the leader has
public record KeyLocks(ByteSlice key, List<LockRecord> stored, List<LockRecord> held) {
    /// Every prewrite logs the key's whole queue again, so these limits bound its entry.
    private static final int QUEUE_LOCKS_MAX = 64;

    private static final int QUEUE_BYTES_MAX = 16 << 10;

    /// Queued locks come last, because they cannot end before the first lock.
    private static final Comparator<LockRecord> BLOCKING_ORDER =
            Comparator.comparing(LockRecord::isQueued).thenComparing(LockRecord::start);

    /// The lock of the transaction that started then.
    public @Nullable LockRecord of(Timestamp start) {
        LockRecord inEngine = find(stored, start);
        LockRecord inMemory = find(held, start);
        Check.that(inEngine == null || inMemory == null, "a transaction has one lock on a key");
        return inEngine == null ? inMemory : inEngine;
    }

    public boolean isHeld(Timestamp start) {
        return find(held, start) != null;
    }

    /// Returns the first lock and the queued locks, in their order.
    public List<LockRecord> queue() {
        int end = 0;
        while (end < stored.size() && stored.get(end).isOfQueue()) {
            end++;
        }
        return end == stored.size() ? stored : stored.subList(0, end);
    }

    /// Returns the queued locks behind one of the key's locks.
    public List<LockRecord> behind(LockRecord lock) {
        if (stored.size() < 2 || !lock.isOfQueue()) {
            return List.of();
        }
        List<LockRecord> queue = queue();
        return queue.subList(queue.indexOf(lock) + 1, queue.size());
    }

    /// Whether no further lock may join the queue.
    public boolean isQueueFull() {
        List<LockRecord> queue = queue();
        return queue.size() >= QUEUE_LOCKS_MAX
                || queue.stream().mapToInt(LockRecord::estimatedBytes).sum() >= QUEUE_BYTES_MAX;
    }

    /// Returns the locks of the queue alone.
    public KeyLocks onlyQueue() {
        return new KeyLocks(key, queue(), List.of());
    }

    /// Returns all locks but those of the queue.
    public KeyLocks withoutQueue() {
        return new KeyLocks(key, stored.subList(queue().size(), stored.size()), held);
    }

    /// The locks of other transactions that conflict with a mode; null if there are none.
    public @Nullable LockInfo blocking(Timestamp start, RowLock mode) {
        if (stored.isEmpty() && held.isEmpty()) {
            return null;
        }
        List<LockRecord> others = new ArrayList<>(stored.size() + held.size());
        addConflicting(stored, start, mode, others);
        addConflicting(held, start, mode, others);
        if (others.isEmpty()) {
            return null;
        }
        others.sort(BLOCKING_ORDER);
        List<Timestamp> further = new ArrayList<>(others.size() - 1);
        for (int i = 1; i < others.size(); i++) {
            further.add(others.get(i).start());
        }
        return others.getFirst().info(key, List.copyOf(further));
    }

    private static void addConflicting(
            List<LockRecord> locks, Timestamp start, RowLock mode, List<LockRecord> found) {
        for (int i = 0; i < locks.size(); i++) {
            LockRecord lock = locks.get(i);
            if (!lock.belongsTo(start) && lock.mode().conflictsWith(mode)) {
                found.add(lock);
            }
        }
    }

    /// The first prewritten PUT or DELETE, if there is one: its transaction may be committed already.
    public @Nullable LockRecord pendingWrite() {
        for (int i = 0; i < stored.size(); i++) {
            LockRecord lock = stored.get(i);
            if (lock.changesValue()) {
                return lock;
            }
        }
        return null;
    }

    private static @Nullable LockRecord find(List<LockRecord> locks, Timestamp start) {
        for (int i = 0; i < locks.size(); i++) {
            if (locks.get(i).belongsTo(start)) {
                return locks.get(i);
            }
        }
        return null;
    }
}
