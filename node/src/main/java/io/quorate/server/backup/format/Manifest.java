package io.quorate.server.backup.format;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.codec.Fixed;
import io.quorate.common.codec.RecordCodec;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.internal.ClockHistory;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The description of one backup, and the roots of its index.
///
/// @param parent the id of the backup that an incremental one follows; 0 for a full one
/// @param since the parent's timestamp; `at` for a full backup
/// @param nextId above all object ids at `at`
/// @param blocks in key order
/// @param clocks null if the cluster recorded none
/// @param cluster the identity of the cluster that it was taken from; 0 if that had none
public record Manifest(
        BackupFormat format,
        @Fixed long id,
        @Fixed long parent,
        Timestamp since,
        Timestamp at,
        long nextId,
        List<Block> blocks,
        @Nullable ClockHistory clocks,
        @Fixed long cluster) {
    private static final ByteSlice MAGIC = ByteSlice.utf8("QBKM");

    /// By version, from 1.
    private static final List<Codec<Manifest>> CODECS =
            List.of(
                    flat().without("clocks", null),
                    flat().with("clocks", Codecs.of(ClockHistory.class)),
                    withoutCluster().without("format", BackupFormat.INDEXED),
                    Codecs.record(Manifest.class).without("format", BackupFormat.INDEXED));

    /// A page as versions 1 and 2 list it.
    record FlatBlock(
            int file,
            long offset,
            int storedBytes,
            @Fixed int checksum,
            int pageBytes,
            int versions,
            ByteSlice first,
            ByteSlice last) {
        Block block() {
            return new Block(
                    DataFile.flatName(file).intern(),
                    offset,
                    storedBytes,
                    checksum,
                    0,
                    new Block.Totals(versions, storedBytes, pageBytes, pageBytes),
                    first,
                    last);
        }
    }

    /// The layout of a checkpoint, and the base of versions 1 to 3.
    public static RecordCodec<Manifest> withoutCluster() {
        return Codecs.record(Manifest.class).without("cluster", 0L);
    }

    private static RecordCodec<Manifest> flat() {
        return withoutCluster()
                .without("format", BackupFormat.FLAT)
                .with(
                        "blocks",
                        Codecs.list(
                                Codecs.mapped(
                                        Codecs.of(FlatBlock.class),
                                        _ -> {
                                            throw Check.unreachable("a flat backup is only read");
                                        },
                                        FlatBlock::block)));
    }

    public boolean isFull() {
        return parent == 0;
    }

    /// Whether both backups name the same cluster, so that their timestamps lie on one history.
    public boolean sharesHistory(Manifest other) {
        return cluster != 0 && cluster == other.cluster;
    }

    /// Whether this backup has all changes from a full backup's timestamp up to its own.
    public boolean overlaps(Manifest full) {
        return sharesHistory(full) && !full.at.isBefore(since) && full.at.isBefore(at);
    }

    /// Whether this backup covers the timestamp after which a later one has the changes.
    public boolean reaches(Manifest later) {
        return sharesHistory(later) && later.since.isAfter(since) && !later.since.isAfter(at);
    }

    public Block.Totals totals() {
        return Block.Totals.of(blocks);
    }

    public Manifest with(List<Block> newBlocks, @Nullable ClockHistory newClocks) {
        return new Manifest(format, id, parent, since, at, nextId, newBlocks, newClocks, cluster);
    }

    public Manifest withCluster(long identity) {
        return new Manifest(format, id, parent, since, at, nextId, blocks, clocks, identity);
    }

    ByteSlice encode() {
        int version = cluster == 0 ? 3 : 4;
        ByteWriter out = new ByteWriter();
        out.putRaw(MAGIC);
        out.putByte(version);
        CODECS.get(version - 1).write(this, out);
        return out.intoSlice();
    }

    /// Throws [CorruptBytes] with what is wrong.
    static Manifest decode(ByteSlice bytes) {
        if (!bytes.startsWith(MAGIC)) {
            throw new CorruptBytes("has a wrong header");
        }
        ByteReader in = new ByteReader(bytes.slice(MAGIC.length()));
        int version = in.getByte();
        if (version < 1 || version > CODECS.size()) {
            throw new CorruptBytes(
                    "has version "
                            + version
                            + ", and this release reads up to version "
                            + CODECS.size());
        }
        return Codecs.decode(CODECS.get(version - 1), in.getRaw(in.remaining()));
    }
}
