package io.quorate.region.replica.state;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.EngineSnapshot.Cursor;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.LockRecord;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.layout.VersionEngine;
import io.quorate.region.mvcc.ChangedKeys;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The keys that a replica has changed, by commit timestamp, so that an incremental export reads only those. Each applied
/// batch adds one record to STATE, and collection removes the old ones. The index is local to the replica.
///
/// The invariant: in every snapshot of the engine, each PUT and DELETE in the replica's range that is committed after its
/// *floor* and after its `collected` has an item of its own, or lies in a span. That item or span is in a record whose
/// timestamp is not before the commit. Further items do no harm.
///
/// | Versions arrive by | Why the invariant holds |
/// |---|---|
/// | A batch | Its record is in the same atomic write |
/// | A file | Its span is written first. A crash that loses the span has the entry applied again |
/// | A split or merge | Its batch has copies of the newest records, and a floor at the newest one that it leaves out |
/// | A snapshot | The floor rises to the snapshot's newest timestamp before reads are admitted |
/// | A release that wrote no floor | The floor begins at the replica's newest timestamp |
public final class ChangeIndex {
    /// Bounds the time for which a split or merge copies records, and so holds up the log. Each record counts
    /// with its bytes and [#RECORD_COST]. That allows 25,000 single changes, or 100,000 in batches.
    private static final int COPY_COST_MAX = 4 << 20;

    private static final int RECORD_COST = 128;

    private static final int PREFIX = 'c';
    private static final int VERSION = 1;
    private static final int KEY_BYTES = 1 + 3 * Long.BYTES;

    private final VersionEngine engine;
    private final RegionId region;

    /// Raised before the unlisted versions are visible.
    private volatile Timestamp floor;

    /// Owned by the applying thread.
    private boolean isFloorStored;

    /// @param newest the timestamp of the replica's newest record
    public ChangeIndex(VersionEngine engine, RegionId region, Timestamp newest) {
        this.engine = engine;
        this.region = region;
        Timestamp stored = RegionRecords.changeFloor(engine, region);
        isFloorStored = stored != null;
        floor = stored == null ? newest : stored;
    }

    /// Adds to a batch the list of the keys that it changes.
    ///
    /// @param index of its last log entry
    public void addKeysOf(EngineBatch batch, long index) {
        int bytes = 1;
        long newest = 0;
        for (EngineBatch.Write write : batch.writes()) {
            if (isChange(write)) {
                bytes += write.key().length();
                newest = Math.max(newest, VersionKey.timestampValue(write.key()));
            }
        }
        if (newest == 0) {
            return;
        }
        // The lengths take less room than the timestamps that are left out.
        ByteWriter spans = new ByteWriter(bytes);
        spans.putByte(VERSION);
        for (EngineBatch.Write write : batch.writes()) {
            if (isChange(write)) {
                spans.putBytes(VersionKey.prefixOf(write.key()));
                spans.putBytes(ByteSlice.EMPTY);
            }
        }
        add(batch, new Timestamp(newest), index, spans);
    }

    private static boolean isChange(EngineBatch.Write write) {
        ByteSlice record = write.value();
        return write.family() == Family.WRITE && record != null && WriteRecord.isChange(record);
    }

    /// Lists the keys of a file, before it is ingested.
    ///
    /// @param keys null if they are unknown
    public void addFile(@Nullable KeyRange keys, Timestamp commit, long index) {
        EngineBatch batch = new EngineBatch();
        if (keys == null || keys.end() == null) {
            raiseFloor(batch, commit);
        } else {
            ByteWriter span = newRecord();
            new Item(VersionKey.prefix(keys.start()), VersionKey.prefix(keys.end())).writeTo(span);
            add(batch, commit, index, span);
        }
        engine.write(batch);
    }

    /// Declares that versions up to a timestamp may be unlisted once a batch is written.
    public void raiseFloor(EngineBatch batch, Timestamp newest) {
        floor = Timestamp.max(floor, newest);
        isFloorStored = true;
        RegionRecords.putChangeFloor(batch, region, floor);
    }

    /// Adds to the batch of a split the indexes of the new regions. The engine must have all earlier entries.
    public void handOver(EngineBatch batch, List<RegionDescriptor> born) {
        // No entry of a new region has the index 0.
        Timestamp copiedSince = copyInto(batch, born, 0);
        born.forEach(heir -> RegionRecords.putChangeFloor(batch, heir.id(), copiedSince));
    }

    /// Adds to the batch of a merge the index of its source. The batch must have no earlier changes, whose record
    /// could get the key of a copy.
    ///
    /// @param newest the timestamp of the source's newest record
    /// @param index of the merge's log entry
    public void takeOver(EngineBatch batch, RegionDescriptor source, Timestamp newest, long index) {
        RegionDescriptor heir =
                new RegionDescriptor(region, source.epoch(), source.range(), source.replicas());
        raiseFloor(
                batch,
                new ChangeIndex(engine, source.id(), newest).copyInto(batch, List.of(heir), index));
    }

    /// Gives other regions the newest items of their ranges, in one record for each timestamp. Returns the
    /// timestamp after which the copies are complete.
    private Timestamp copyInto(EngineBatch batch, List<RegionDescriptor> heirs, long index) {
        NavigableMap<ByteSlice, RegionDescriptor> byStart = new TreeMap<>();
        heirs.forEach(heir -> byStart.put(heir.range().start(), heir));
        Map<ByteSlice, ByteWriter> copies = new LinkedHashMap<>();
        Timestamp copiedSince = floor;
        try (EngineSnapshot now = engine.snapshot();
                Cursor records = recordsSince(now, floor)) {
            long cost = 0;
            for (records.seekToLast(); records.valid(); records.previous()) {
                Timestamp newest = new Timestamp(records.key().getLong(1 + Long.BYTES));
                ByteSlice items = records.value();
                cost += (long) RECORD_COST + items.length();
                if (cost > COPY_COST_MAX) {
                    copiedSince = newest;
                    break;
                }
                forEachItem(
                        items,
                        item -> {
                            for (RegionDescriptor heir : item.ownersAmong(byStart)) {
                                item.writeTo(
                                        copies.computeIfAbsent(
                                                key(heir.id(), newest, index), _ -> newRecord()));
                            }
                        });
            }
        }
        copies.forEach((key, items) -> batch.put(Family.STATE, key, items.intoSlice()));
        return copiedSince;
    }

    /// Returns whether the index has all changes after a timestamp. The answer also holds for a snapshot that
    /// was taken before.
    public boolean isCompleteSince(Timestamp since) {
        return !since.isBefore(floor);
    }

    /// Reads the changes in a range between two timestamps. A lock that may yet be committed up to `until` counts
    /// as a change, so the result holds for later snapshots too.
    ///
    /// @param snapshot has each version of the range up to `until`, or its lock
    /// @param since not before the replica's `collected`
    /// @param listBytesMax the result is [ChangedKeys#ALL] if the records since then are longer
    public ChangedKeys read(
            EngineSnapshot snapshot,
            KeyRange range,
            Timestamp since,
            Timestamp until,
            long listBytesMax) {
        if (!isCompleteSince(since)) {
            return ChangedKeys.ALL;
        }
        ChangedKeys.Builder changed = new ChangedKeys.Builder();
        try (Cursor records = recordsSince(snapshot, since)) {
            long bytes = 0;
            for (records.seekToFirst(); records.valid(); records.next()) {
                ByteSlice items = records.value();
                bytes += (long) KEY_BYTES + items.length();
                if (bytes > listBytesMax || changed.isFull()) {
                    return ChangedKeys.ALL;
                }
                forEachItem(items, item -> item.addTo(changed, range));
            }
        }
        try (Cursor locks = snapshot.cursor(Family.LOCK, range.start(), range.end())) {
            for (locks.seekToFirst(); locks.valid() && !changed.isFull(); locks.next()) {
                Cancellation.step();
                for (LockRecord lock : LockRecord.decodeAll(locks.value())) {
                    if (lock.hidesVersionFrom(until)) {
                        changed.add(locks.key());
                    }
                }
            }
        }
        return changed.build();
    }

    private Cursor recordsSince(EngineSnapshot snapshot, Timestamp since) {
        return snapshot.cursor(Family.STATE, endOf(region, since), endOf(region, Timestamp.MAX));
    }

    /// Deletes the index of a replica that is being removed. The floor goes first, in case a crash brings the replica back.
    public static void delete(StorageEngine engine, RegionId region) {
        EngineBatch batch = new EngineBatch();
        RegionRecords.deleteChangeFloor(batch, region);
        engine.write(batch);
        try (EngineSnapshot now = engine.snapshot()) {
            trim(engine, now, region, Timestamp.MAX);
        }
    }

    /// Deletes the lists of a region up to a timestamp, if a snapshot of the engine has any.
    public static void trim(
            StorageEngine engine, EngineSnapshot now, RegionId region, Timestamp until) {
        ByteSlice lower = key(region, Timestamp.ZERO, 0);
        ByteSlice upper = endOf(region, until);
        if (now.countBytes(Family.STATE, lower, upper, 1) > 0) {
            engine.deleteRange(Family.STATE, lower, upper);
        }
    }

    private void add(EngineBatch batch, Timestamp newest, long index, ByteWriter spans) {

        if (!isFloorStored) {
            raiseFloor(batch, floor);
        }
        batch.put(Family.STATE, key(region, newest, index), spans.intoSlice());
    }

    private static ByteWriter newRecord() {
        ByteWriter items = new ByteWriter();
        items.putByte(VERSION);
        return items;
    }

    private static void forEachItem(ByteSlice items, Consumer<Item> action) {
        ByteReader in = new ByteReader(items);
        int version = in.getByte();
        if (version != VERSION) {
            throw new CorruptBytes("list of changed keys of version " + version);
        }
        while (in.remaining() > 0) {
            Cancellation.step();
            action.accept(new Item(in.getBytes(), in.getBytes()));
        }
    }

    /// One version of a key, or a span, by version prefixes.
    ///
    /// @param end empty for a single key
    private record Item(ByteSlice start, ByteSlice end) {
        void writeTo(ByteWriter items) {
            items.putBytes(start);
            items.putBytes(end);
        }

        void addTo(ChangedKeys.Builder changed, KeyRange wanted) {
            ByteSlice key = VersionKey.userKeyOf(start);
            if (!end.isEmpty()) {
                changed.addSpan(new KeyRange(key, VersionKey.userKeyOf(end)));
            } else if (wanted.contains(key)) {
                changed.add(key);
            }
        }

        /// Returns the regions that have any of its keys.
        List<RegionDescriptor> ownersAmong(NavigableMap<ByteSlice, RegionDescriptor> byStart) {
            ByteSlice key = VersionKey.userKeyOf(start);
            List<RegionDescriptor> owners = new ArrayList<>(1);
            Map.Entry<ByteSlice, RegionDescriptor> first = byStart.floorEntry(key);
            if (first != null && first.getValue().range().contains(key)) {
                owners.add(first.getValue());
            }
            if (!end.isEmpty()) {
                owners.addAll(
                        byStart.subMap(key, false, VersionKey.userKeyOf(end), false).values());
            }
            return owners;
        }
    }

    private static ByteSlice endOf(RegionId region, Timestamp newest) {
        return key(region, newest, Long.MAX_VALUE);
    }

    private static ByteSlice key(RegionId region, Timestamp newest, long index) {
        ByteWriter out = new ByteWriter(KEY_BYTES);
        out.putByte(PREFIX);
        out.putLong(region.value());
        out.putLong(newest.value());
        out.putLong(index);
        return out.intoSlice();
    }
}
