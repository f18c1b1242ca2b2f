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
import io.quorate.region.api.RegionId;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.layout.VersionEngine;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The keys that a replica has changed, by commit timestamp, so that an incremental export reads only those. Each applied
/// batch adds one record to STATE, and collection removes the old ones.
///
/// The index is local to the replica, and complete only after its *floor*. The floor rises whenever versions arrive without
/// their keys being listed: by a split, a merge or a snapshot, or under a release without the index.
public final class ChangeIndex {
    /// With more changes than this, a scan of the region costs no more than looking them up.
    private static final int SPANS_MAX = 32_768;

    private static final int PREFIX = 'c';
    private static final int VERSION = 1;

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
            ByteWriter span = new ByteWriter();
            span.putByte(VERSION);
            span.putBytes(VersionKey.prefix(keys.start()));
            span.putBytes(VersionKey.prefix(keys.end()));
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

    /// Spans of version keys, sorted by their starts, outside which nothing was committed after a timestamp.
    ///
    /// @param since not before the replica's `collected`
    public List<KeyRange> changedSince(EngineSnapshot snapshot, Timestamp since) {
        if (since.isBefore(floor)) {
            return List.of(KeyRange.ALL);
        }
        List<KeyRange> spans = new ArrayList<>();
        try (Cursor cursor =
                snapshot.cursor(Family.STATE, endOf(region, since), endOf(region, Timestamp.MAX))) {
            for (cursor.seekToFirst(); cursor.valid(); cursor.next()) {
                Cancellation.step();
                read(cursor.value(), spans);
                if (spans.size() > SPANS_MAX) {
                    return List.of(KeyRange.ALL);
                }
            }
        }
        spans.sort(Comparator.comparing(KeyRange::start));
        return spans;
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

    private static void read(ByteSlice list, List<KeyRange> spans) {
        ByteReader in = new ByteReader(list);
        int version = in.getByte();
        if (version != VERSION) {
            throw new CorruptBytes("list of changed keys of version " + version);
        }
        while (in.remaining() > 0) {
            ByteSlice start = in.getBytes();
            ByteSlice end = in.getBytes();
            spans.add(end.isEmpty() ? KeyRange.prefix(start) : new KeyRange(start, end));
        }
    }

    private static ByteSlice endOf(RegionId region, Timestamp newest) {
        return key(region, newest, Long.MAX_VALUE);
    }

    private static ByteSlice key(RegionId region, Timestamp newest, long index) {
        ByteWriter out = new ByteWriter(1 + 3 * Long.BYTES);
        out.putByte(PREFIX);
        out.putLong(region.value());
        out.putLong(newest.value());
        out.putLong(index);
        return out.intoSlice();
    }
}
