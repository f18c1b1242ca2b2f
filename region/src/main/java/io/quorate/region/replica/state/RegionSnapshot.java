package io.quorate.region.replica.state;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.raftstore.api.Membership;
import io.quorate.raftstore.api.SnapshotSource;
import io.quorate.region.api.BulkLoad;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.codec.RegionCodecs;
import io.quorate.region.format.FamilyRanges;
import io.quorate.region.merge.MergeState;
import io.quorate.region.mvcc.Retention;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// All of a region, out of one snapshot of the engine. Its label is the region's descriptor and how far
/// it looks back; its content the keys of the three families of data, described in
/// `docs/internals/rpc.md`.
public final class RegionSnapshot implements SnapshotSource {
    private static final int VERSION = 1;
    private static final int PIECE_BYTES = 64 << 10;

    /// In this order they travel. The ordinals of families are persisted elsewhere; here the place in
    /// this list is.
    private static final List<Family> FAMILIES = List.of(Family.DEFAULT, Family.LOCK, Family.WRITE);

    /// What is said of a snapshot before it is sent.
    public record Label(
            RegionDescriptor region,
            Retention retention,
            long unswept,
            Timestamp newest,
            MergeState mergeState) {
        private static final int VERSION = 3;

        ByteSlice encode() {
            ByteWriter out = new ByteWriter();
            out.putByte(VERSION);
            RegionCodecs.DESCRIPTOR.write(region, out);
            out.putLong(retention.safePoint().value());
            out.putLong(retention.collected().value());
            out.putVarLong(unswept);
            out.putLong(newest.value());
            mergeState.write(out);
            return out.toSlice();
        }

        /// Decodes a label. Version 2 has no merge state.
        public static Label decode(ByteSlice bytes) {
            ByteReader in = new ByteReader(bytes);
            int version = in.getByte();
            if (version < 2 || version > VERSION) {
                throw new CorruptBytes("label of a region's snapshot of version " + version);
            }
            RegionDescriptor region = RegionCodecs.DESCRIPTOR.read(in);
            Label label =
                    new Label(
                            region,
                            new Retention(new Timestamp(in.getLong()), new Timestamp(in.getLong())),
                            in.getVarLong(),
                            new Timestamp(in.getLong()),
                            version == 2 ? MergeState.MANUAL : MergeState.read(in));
            in.expectEnd();
            return label;
        }
    }

    private final EngineSnapshot engine;
    private final RegionDescriptor region;
    private final Label label;
    private final RegionRecords.Applied applied;
    private final Membership members;
    private final AtomicBoolean closed = new AtomicBoolean();

    public RegionSnapshot(
            EngineSnapshot engine, Label label, RegionRecords.Applied applied, Membership members) {
        this.engine = engine;
        this.region = label.region();
        this.label = label;
        this.applied = applied;
        this.members = members;
    }

    /// Removes all data in a range. Where there is none, the engine is spared a range tombstone.
    public static void clear(StorageEngine engine, KeyRange range) {
        clear(engine, range, engine::deleteRange);
    }

    /// As [#clear], for keys that nobody will ask for again.
    public static void discard(StorageEngine engine, KeyRange range) {
        clear(engine, range, engine::discardRange);
    }

    private interface RangeDeletion {
        void run(Family family, ByteSlice lower, @Nullable ByteSlice upper);
    }

    private static void clear(StorageEngine engine, KeyRange range, RangeDeletion deletion) {
        if (range.isEmpty()) {
            return;
        }
        try (EngineSnapshot now = engine.snapshot()) {
            for (Family family : FAMILIES) {
                if (now.countBytes(family, lower(family, range), upper(family, range), 1) > 0) {
                    deletion.run(family, lower(family, range), upper(family, range));
                }
            }
        }
    }

    /// Writes the content of a snapshot into the engine.
    public static void write(StorageEngine engine, SnapshotSource snapshot) {
        try (Content content = snapshot.open();
                BulkLoad load = engine.bulkLoad()) {
            for (ByteSlice pieces = content.next(); pieces != null; pieces = content.next()) {
                ByteReader in = new ByteReader(pieces);
                while (in.remaining() > 0) {
                    readPiece(in, load);
                }
            }
            load.finish();
        }
    }

    @Override
    public long index() {
        return applied.index();
    }

    @Override
    public long term() {
        return applied.term();
    }

    @Override
    public Membership members() {
        return members;
    }

    @Override
    public ByteSlice label() {
        return label.encode();
    }

    @Override
    public Content open() {
        return new Pass();
    }

    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            engine.close();
        }
    }

    /// One way through the families.
    private final class Pass implements Content {
        private int family;
        private EngineSnapshot.@Nullable Cursor cursor;

        @Override
        public @Nullable ByteSlice next() {
            while (family < FAMILIES.size()) {
                EngineSnapshot.Cursor at = standing();
                if (at.valid()) {
                    return piece(at);
                }
                at.close();
                cursor = null;
                family++;
            }
            return null;
        }

        @Override
        public void close() {
            if (cursor != null) {
                cursor.close();
                cursor = null;
            }
        }

        private EngineSnapshot.Cursor standing() {
            EngineSnapshot.Cursor at = cursor;
            if (at == null) {
                Family of = FAMILIES.get(family);
                at = engine.cursor(of, lower(of, region.range()), upper(of, region.range()));
                at.seekToFirst();
                cursor = at;
            }
            return at;
        }

        private ByteSlice piece(EngineSnapshot.Cursor at) {
            ByteWriter body = new ByteWriter(PIECE_BYTES);
            int count = 0;
            while (at.valid() && body.length() < PIECE_BYTES) {
                body.putBytes(at.key());
                body.putBytes(at.value());
                count++;
                at.next();
            }
            ByteWriter piece = new ByteWriter(body.length() + 16);
            piece.putByte(VERSION);
            piece.putByte(family);
            piece.putVarInt(count);
            piece.putRaw(body.toSlice());
            return piece.toSlice();
        }
    }

    private static void readPiece(ByteReader in, BulkLoad load) {
        int version = in.getByte();
        if (version != VERSION) {
            throw new CorruptBytes("a piece of a region of version " + version);
        }
        int place = in.getByte();
        if (place >= FAMILIES.size()) {
            throw new CorruptBytes("a piece of a region of family " + place);
        }
        int count = in.getCount();
        for (int i = 0; i < count; i++) {
            load.put(FAMILIES.get(place), in.getBytes(), in.getBytes());
        }
    }

    private static ByteSlice lower(Family family, KeyRange range) {
        return FamilyRanges.of(family, range).start();
    }

    private static @Nullable ByteSlice upper(Family family, KeyRange range) {
        return FamilyRanges.of(family, range).end();
    }
}
