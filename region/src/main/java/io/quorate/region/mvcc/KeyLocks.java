package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.RowLock;
import io.quorate.region.format.LockRecord;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// All locks of a key: at most one of each transaction, in compatible modes.
///
/// @param stored those in the engine
/// @param held those that only the leader has
public record KeyLocks(ByteSlice key, List<LockRecord> stored, List<LockRecord> held) {
    private static final Comparator<LockRecord> BY_START = Comparator.comparing(LockRecord::start);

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
        others.sort(BY_START);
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

    /// The prewritten PUT or DELETE, if there is one: its transaction may be committed already.
    public @Nullable LockRecord pendingWrite() {
        for (int i = 0; i < stored.size(); i++) {
            LockRecord lock = stored.get(i);
            if (lock.kind() == LockKind.PUT || lock.kind() == LockKind.DELETE) {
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
