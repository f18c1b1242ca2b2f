package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.tso.api.Timestamp;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/// For each key of a replica, an upper bound on the timestamps of its commit and rollback records. Most conflict checks
/// ask for a record of the last milliseconds, and the bound answers them without a search in the engine.
///
/// A record is reported before it enters the engine, and a reader asks after taking its snapshot. So the bound holds for
/// that snapshot.
public final class RecordTimes {
    private final Table table;

    /// The bound on the records that were not reported by key.
    private final AtomicLong floor = new AtomicLong();

    // The bounds for all keys of the replica. They spare encoding a key and reading its slot.
    private final AtomicLong latest = new AtomicLong();
    private final AtomicLong latestStart = new AtomicLong();

    /// The newest record by key hash, shared by the replicas of a store. A collision only raises a bound.
    public static final class Table {
        private static final int SLOTS = 1 << 15;

        /// Pairs of the latest record timestamp and the latest start timestamp.
        private final AtomicLongArray newest = new AtomicLongArray(2 * SLOTS);

        private void raise(int index, long timestamp) {
            long before = newest.get(index);
            while (before < timestamp && !newest.compareAndSet(index, before, timestamp)) {
                before = newest.get(index);
            }
        }

        private static int slotOf(ByteSlice prefix) {
            return 2 * (prefix.hashCode() & (SLOTS - 1));
        }
    }

    public RecordTimes(Table table) {
        this.table = table;
    }

    /// Reports one record, by its key in the WRITE family.
    ///
    /// @param record null if it is deleted
    public void add(ByteSlice versionKey, @Nullable ByteSlice record) {
        int slot = Table.slotOf(VersionKey.prefixOf(versionKey));
        long at = VersionKey.timestampValue(versionKey);
        long start = record == null ? at : WriteRecord.latestStart(record, at);
        table.raise(slot, at);
        table.raise(slot + 1, start);
        raise(latest, at);
        raise(latestStart, start);
    }

    private static void raise(AtomicLong bound, long value) {
        if (bound.get() < value) {
            bound.accumulateAndGet(value, Math::max);
        }
    }

    /// Reports records of unknown keys: those of the engine at a start, of a snapshot, a merged region or a file.
    public void addAll(Timestamp newest) {
        raise(floor, newest.value());
        raise(latest, newest.value());
        raise(latestStart, newest.value());
    }

    /// Whether all records of the replica lie before a timestamp.
    public boolean areAllBefore(Timestamp at) {
        return latest.get() < at.value();
    }

    /// Whether all records of the replica are of transactions that started before a timestamp.
    boolean haveAllStartedBefore(Timestamp start) {
        return latestStart.get() < start.value();
    }

    /// No record of the key with this version prefix is of a transaction that started later. A transaction that waited for a
    /// row finds commits after its start there, but mostly of older transactions.
    Timestamp startBound(ByteSlice prefix) {
        return new Timestamp(Math.max(floor.get(), table.newest.get(Table.slotOf(prefix) + 1)));
    }

    /// No record of the key with this version prefix is later.
    Timestamp bound(ByteSlice prefix) {
        return new Timestamp(Math.max(floor.get(), table.newest.get(Table.slotOf(prefix))));
    }
}
