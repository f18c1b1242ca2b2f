package io.quorate.region.replica.state;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.raftstore.api.Membership;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.codec.RegionCodecs;
import io.quorate.region.merge.MergeState;
import io.quorate.region.mvcc.Retention;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the family STATE holds of the regions: a descriptor and an applied mark for each; from when on they
/// are there, its members, how far it looks back, and its part in merges. Of a
/// region that was merged away only a tombstone stays.
public final class RegionRecords {
    private static final int VERSION = 1;
    private static final int APPLIED_VERSION = 2;
    private static final int DESCRIPTOR_PREFIX = 'd';
    private static final int APPLIED_PREFIX = 'a';
    private static final int MEMBERS_PREFIX = 'm';
    private static final int RETENTION_PREFIX = 'r';

    /// Earlier releases wrote this record, which is only deleted.
    private static final int SWEPT_PREFIX = 's';

    private static final int MERGE_PREFIX = 'g';
    private static final int CHANGE_FLOOR_PREFIX = 'i';
    private static final int TOMBSTONE_PREFIX = 't';
    private static final ByteSlice STORE_BIRTH = ByteSlice.of('b');

    private RegionRecords() {}

    /// Up to which entry of its log a region's data reaches.
    ///
    /// @param unswept how many records of WRITE were put since the last collection that covered them all
    /// @param newest the greatest timestamp of such a record
    public record Applied(long index, long term, long unswept, Timestamp newest) {
        /// Where the log of every region begins. Not at zero: a replica that has none of the data a
        /// region was born with must not believe that the log alone would give it everything.
        public static final Applied BIRTH = new Applied(5, 5, 0, Timestamp.ZERO);

        /// The same with more records, or with none.
        public Applied withWritten(long records, Timestamp newestRecord) {
            return new Applied(index, term, records, newestRecord);
        }

        /// Returns whether the region has had a record at or after a timestamp, also in a file.
        public boolean hasRecordSince(Timestamp oldest) {
            return newest.isAfter(Timestamp.ZERO) && !newest.isBefore(oldest);
        }
    }

    /// How far a region has been written and collected.
    public record Progress(RegionDescriptor descriptor, Applied applied, Retention retention) {}

    /// Reads the progress of all regions of a store, as of one moment.
    public static List<Progress> readProgress(EngineSnapshot now) {
        List<Progress> regions = new ArrayList<>();
        for (RegionDescriptor region : readDescriptors(now)) {
            ByteSlice applied = now.get(Family.STATE, key(APPLIED_PREFIX, region.id()));
            regions.add(
                    new Progress(
                            region,
                            decodeApplied(
                                    Check.present(applied, "each region has an applied mark")),
                            decodeRetention(
                                    now.get(Family.STATE, key(RETENTION_PREFIX, region.id())))));
        }
        return regions;
    }

    /// All regions of a store, in the order of their ids.
    public static List<RegionDescriptor> readDescriptors(StorageEngine engine) {
        try (EngineSnapshot now = engine.snapshot()) {
            return readDescriptors(now);
        }
    }

    private static List<RegionDescriptor> readDescriptors(EngineSnapshot snapshot) {
        ByteSlice prefix = ByteSlice.of(DESCRIPTOR_PREFIX);
        List<RegionDescriptor> regions = new ArrayList<>();
        try (EngineSnapshot.Cursor cursor =
                snapshot.cursor(Family.STATE, prefix, prefix.prefixEnd())) {
            for (cursor.seekToFirst(); cursor.valid(); cursor.next()) {
                regions.add(decodeDescriptor(cursor.value()));
            }
        }
        return regions;
    }

    public static boolean exists(StorageEngine engine, RegionId region) {
        return engine.get(Family.STATE, key(DESCRIPTOR_PREFIX, region)) != null;
    }

    public static @Nullable RegionDescriptor descriptor(StorageEngine engine, RegionId region) {
        ByteSlice bytes = engine.get(Family.STATE, key(DESCRIPTOR_PREFIX, region));
        return bytes == null ? null : decodeDescriptor(bytes);
    }

    /// The first key of a region that was merged away here; null for any other.
    public static @Nullable ByteSlice tombstone(StorageEngine engine, RegionId region) {
        ByteSlice bytes = engine.get(Family.STATE, key(TOMBSTONE_PREFIX, region));
        if (bytes == null) {
            return null;
        }
        ByteReader in = new ByteReader(bytes);
        expectVersion(in);
        ByteSlice start = in.getBytes();
        in.expectEnd();
        return start;
    }

    /// An id that was allocated when the store's data already existed; null if none is noted.
    public static @Nullable RegionId storeBirth(StorageEngine engine) {
        ByteSlice bytes = engine.get(Family.STATE, STORE_BIRTH);
        if (bytes == null) {
            return null;
        }
        ByteReader in = new ByteReader(bytes);
        expectVersion(in);
        RegionId id = new RegionId(in.getVarLong());
        in.expectEnd();
        return id;
    }

    public static void putStoreBirth(EngineBatch batch, @Nullable RegionId id) {
        if (id == null) {
            batch.delete(Family.STATE, STORE_BIRTH);
            return;
        }
        ByteWriter out = new ByteWriter();
        out.putByte(VERSION);
        out.putVarLong(id.value());
        batch.put(Family.STATE, STORE_BIRTH, out.toSlice());
    }

    static void putTombstone(EngineBatch batch, RegionDescriptor region) {
        ByteWriter out = new ByteWriter();
        out.putByte(VERSION);
        out.putBytes(region.range().start());
        batch.put(Family.STATE, key(TOMBSTONE_PREFIX, region.id()), out.toSlice());
    }

    public static void putMergeState(EngineBatch batch, RegionId region, MergeState state) {
        ByteWriter out = new ByteWriter();
        out.putByte(VERSION);
        state.write(out);
        batch.put(Family.STATE, key(MERGE_PREFIX, region), out.toSlice());
    }

    public static MergeState mergeState(StorageEngine engine, RegionId region) {
        ByteSlice bytes = engine.get(Family.STATE, key(MERGE_PREFIX, region));
        if (bytes == null) {
            return MergeState.MANUAL;
        }
        ByteReader in = new ByteReader(bytes);
        expectVersion(in);
        MergeState state = MergeState.read(in);
        in.expectEnd();
        return state;
    }

    /// A region as it is born: without a log.
    public static void putNewRegion(EngineBatch batch, RegionDescriptor region) {
        putDescriptor(batch, region);
        putApplied(batch, region.id(), Applied.BIRTH);
    }

    public static void putDescriptor(EngineBatch batch, RegionDescriptor region) {
        batch.put(Family.STATE, key(DESCRIPTOR_PREFIX, region.id()), encode(region));
    }

    static ByteSlice encode(RegionDescriptor region) {
        ByteWriter out = new ByteWriter();
        out.putByte(VERSION);
        RegionCodecs.DESCRIPTOR.write(region, out);
        return out.toSlice();
    }

    public static void putApplied(EngineBatch batch, RegionId region, Applied applied) {
        ByteWriter out = new ByteWriter(22);
        out.putByte(APPLIED_VERSION);
        out.putLong(applied.index());
        out.putLong(applied.term());
        out.putVarLong(applied.unswept());
        out.putLong(applied.newest().value());
        batch.put(Family.STATE, key(APPLIED_PREFIX, region), out.toSlice());
    }

    /// The members of the region's group, from the first change of them on.
    public static void putMembers(EngineBatch batch, RegionId region, Membership members) {
        ByteWriter out = new ByteWriter();
        Membership.CODEC.write(members, out);
        batch.put(Family.STATE, key(MEMBERS_PREFIX, region), out.toSlice());
    }

    public static @Nullable Membership members(StorageEngine engine, RegionId region) {
        ByteSlice bytes = engine.get(Family.STATE, key(MEMBERS_PREFIX, region));
        if (bytes == null) {
            return null;
        }
        ByteReader in = new ByteReader(bytes);
        Membership members = Membership.CODEC.read(in);
        in.expectEnd();
        return members;
    }

    public static void putRetention(EngineBatch batch, RegionId region, Retention retention) {
        ByteWriter out = new ByteWriter(17);
        out.putByte(VERSION);
        out.putLong(retention.safePoint().value());
        out.putLong(retention.collected().value());
        batch.put(Family.STATE, key(RETENTION_PREFIX, region), out.toSlice());
    }

    public static Retention retention(StorageEngine engine, RegionId region) {
        return decodeRetention(engine.get(Family.STATE, key(RETENTION_PREFIX, region)));
    }

    private static Retention decodeRetention(@Nullable ByteSlice bytes) {
        if (bytes == null) {
            return Retention.ALL;
        }
        ByteReader in = new ByteReader(bytes);
        expectVersion(in);
        Retention retention =
                new Retention(new Timestamp(in.getLong()), new Timestamp(in.getLong()));
        in.expectEnd();
        return retention;
    }

    /// See [ChangeIndex].
    static void putChangeFloor(EngineBatch batch, RegionId region, Timestamp floor) {
        ByteWriter out = new ByteWriter(9);
        out.putByte(VERSION);
        out.putLong(floor.value());
        batch.put(Family.STATE, key(CHANGE_FLOOR_PREFIX, region), out.toSlice());
    }

    static void deleteChangeFloor(EngineBatch batch, RegionId region) {
        batch.delete(Family.STATE, key(CHANGE_FLOOR_PREFIX, region));
    }

    static @Nullable Timestamp changeFloor(StorageEngine engine, RegionId region) {
        ByteSlice bytes = engine.get(Family.STATE, key(CHANGE_FLOOR_PREFIX, region));
        if (bytes == null) {
            return null;
        }
        ByteReader in = new ByteReader(bytes);
        expectVersion(in);
        Timestamp timestamp = new Timestamp(in.getLong());
        in.expectEnd();
        return timestamp;
    }

    /// The records of a region that is gone from the store.
    public static void delete(EngineBatch batch, RegionId region) {
        batch.delete(Family.STATE, key(DESCRIPTOR_PREFIX, region));
        batch.delete(Family.STATE, key(APPLIED_PREFIX, region));
        batch.delete(Family.STATE, key(MEMBERS_PREFIX, region));
        batch.delete(Family.STATE, key(RETENTION_PREFIX, region));
        batch.delete(Family.STATE, key(SWEPT_PREFIX, region));
        batch.delete(Family.STATE, key(MERGE_PREFIX, region));
    }

    public static Applied applied(StorageEngine engine, RegionId region) {
        ByteSlice bytes = engine.get(Family.STATE, key(APPLIED_PREFIX, region));
        return decodeApplied(
                Check.present(bytes, "a region with a descriptor has an applied mark"));
    }

    /// What a crash would leave; null if not even the region.
    public static @Nullable Applied persistedApplied(StorageEngine engine, RegionId region) {
        ByteSlice bytes = engine.persisted(Family.STATE, key(APPLIED_PREFIX, region));
        return bytes == null ? null : decodeApplied(bytes);
    }

    static RegionDescriptor decodeDescriptor(ByteSlice bytes) {
        ByteReader in = new ByteReader(bytes);
        expectVersion(in);
        RegionDescriptor region = RegionCodecs.DESCRIPTOR.read(in);
        in.expectEnd();
        return region;
    }

    private static Applied decodeApplied(ByteSlice bytes) {
        ByteReader in = new ByteReader(bytes);
        int version = in.getByte();
        if (version != APPLIED_VERSION) {
            throw new CorruptBytes("applied mark of version " + version);
        }
        Applied applied =
                new Applied(
                        in.getLong(), in.getLong(), in.getVarLong(), new Timestamp(in.getLong()));
        in.expectEnd();
        return applied;
    }

    private static void expectVersion(ByteReader in) {
        int version = in.getByte();
        if (version != VERSION) {
            throw new CorruptBytes("region record of version " + version);
        }
    }

    private static ByteSlice key(int prefix, RegionId region) {
        ByteWriter out = new ByteWriter(9);
        out.putByte(prefix);
        out.putLong(region.value());
        return out.toSlice();
    }
}
