package io.quorate.server.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.region.api.KeyRange;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.internal.ClockHistory;
import java.util.ArrayList;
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
        long id,
        long parent,
        Timestamp since,
        Timestamp at,
        long nextId,
        List<Block> blocks,
        @Nullable ClockHistory clocks) {
    private static final ByteSlice MAGIC = ByteSlice.utf8("QBKM");
    private static final int VERSION = 2;

    /// A stored page in a data file. Its keys belong to one index, or to the catalog.
    record Block(
            int file,
            long offset,
            int storedBytes,
            int checksum,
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
        out.putLong(id);
        out.putLong(parent);
        out.putLong(since.value());
        out.putLong(at.value());
        out.putVarLong(nextId);
        out.putVarInt(blocks.size());
        for (Block block : blocks) {
            out.putVarInt(block.file);
            out.putVarLong(block.offset);
            out.putVarInt(block.storedBytes);
            out.putInt(block.checksum);
            out.putVarInt(block.pageBytes);
            out.putVarInt(block.versions);
            out.putBytes(block.first);
            out.putBytes(block.last);
        }
        if (clocks != null) {
            clocks.write(out);
        }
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
        long id = in.getLong();
        long parent = in.getLong();
        Timestamp since = new Timestamp(in.getLong());
        Timestamp at = new Timestamp(in.getLong());
        long nextId = in.getVarLong();
        List<Block> blocks = new ArrayList<>();
        for (int left = in.getCount(); left > 0; left--) {
            blocks.add(
                    new Block(
                            in.getVarInt(),
                            in.getVarLong(),
                            in.getVarInt(),
                            in.getInt(),
                            in.getVarInt(),
                            in.getVarInt(),
                            in.getBytes(),
                            in.getBytes()));
        }
        ClockHistory clocks = version >= 2 ? ClockHistory.read(in) : null;
        in.expectEnd();
        return new Manifest(id, parent, since, at, nextId, blocks, clocks);
    }
}
