package io.quorate.server.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.codec.Fixed;
import io.quorate.region.api.KeyRange;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.internal.ClockHistory;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The table of contents of one backup, with the checksums of its data.
///
/// @param parent the id of the backup that an incremental one follows; 0 for a full one
/// @param since the parent's timestamp; `at` for a full backup
/// @param nextId above all object ids at `at`
/// @param blocks in key order
/// @param clocks null if the cluster recorded none; such a manifest is written in version 1
record Manifest(
        @Fixed long id,
        @Fixed long parent,
        Timestamp since,
        Timestamp at,
        long nextId,
        List<Block> blocks,
        @Nullable ClockHistory clocks) {
    private static final ByteSlice MAGIC = ByteSlice.utf8("QBKM");
    private static final int VERSION = 2;
    private static final Codec<Manifest> WITHOUT_CLOCKS =
            Codecs.record(Manifest.class).without("clocks", null);
    private static final Codec<Manifest> WITH_CLOCKS =
            Codecs.record(Manifest.class).with("clocks", Codecs.of(ClockHistory.class));

    /// A stored page in a data file. Its keys belong to one index, or to the catalog.
    record Block(
            int file,
            long offset,
            int storedBytes,
            @Fixed int checksum,
            int pageBytes,
            int versions,
            ByteSlice first,
            ByteSlice last) {
        long end() {
            return offset + storedBytes;
        }

        boolean meets(KeyRange range) {
            ByteSlice end = range.end();
            return last.compareTo(range.start()) >= 0 && (end == null || first.compareTo(end) < 0);
        }
    }

    boolean isFull() {
        return parent == 0;
    }

    long storedBytes() {
        return blocks.stream().mapToLong(Block::storedBytes).sum();
    }

    /// The blocks of each data file, by its number.
    Map<Integer, List<Block>> files() {
        return blocks.stream()
                .collect(Collectors.groupingBy(Block::file, TreeMap::new, Collectors.toList()));
    }

    ByteSlice encode() {
        ByteWriter out = new ByteWriter();
        out.putRaw(MAGIC);
        out.putByte(clocks == null ? 1 : VERSION);
        (clocks == null ? WITHOUT_CLOCKS : WITH_CLOCKS).write(this, out);
        out.putInt(DataFile.checksum(out.backingArray(), out.length()));
        return out.intoSlice();
    }

    /// Throws [CorruptBytes] with what is wrong.
    static Manifest decode(byte[] bytes) {
        int length = bytes.length - Integer.BYTES;
        ByteSlice all = ByteSlice.wrap(bytes);
        if (length < MAGIC.length()
                || !all.startsWith(MAGIC)
                || new ByteReader(all.slice(length)).getInt() != DataFile.checksum(bytes, length)) {
            throw new CorruptBytes("fails its checksum");
        }
        ByteReader in = new ByteReader(all.slice(MAGIC.length(), length));
        int version = in.getByte();
        if (version < 1 || version > VERSION) {
            throw new CorruptBytes(
                    "has version " + version + ", and this release reads up to version " + VERSION);
        }
        return Codecs.decode(
                version == 1 ? WITHOUT_CLOCKS : WITH_CLOCKS, in.getRaw(in.remaining()));
    }
}
