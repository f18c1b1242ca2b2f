package io.quorate.region.closed;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.Disk;
import io.quorate.common.env.Disk.DiskFile;
import io.quorate.region.api.KeyRange;
import io.quorate.tso.api.Timestamp;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// For each key, a timestamp up to which the store's disk has all its versions or their locks; zero where that is unknown.
/// Recovery after the loss of a majority finds a consistent state by it. An older file is still true.
///
/// Two files are overwritten in turn, which takes one sync and no new disk space. A crash tears at most one.
///
/// @param sequence counts the saves
/// @param byStart each value holds up to the next key
public record ClosedRanges(long sequence, NavigableMap<ByteSlice, Timestamp> byStart) {
    public static final ClosedRanges NONE =
            new ClosedRanges(0, new TreeMap<>(Map.of(ByteSlice.EMPTY, Timestamp.ZERO)));

    private static final Logger log = LoggerFactory.getLogger(ClosedRanges.class);
    private static final int VERSION = 1;
    private static final String DIRECTORY = "raft";
    private static final int FILE_BYTES_MAX = 64 << 20;

    /// The timestamp that holds for all keys of a range.
    public Timestamp lowestIn(KeyRange range) {
        Timestamp lowest = Timestamp.MAX;
        ByteSlice first = Check.present(byStart.floorKey(range.start()), "all keys are covered");
        for (Map.Entry<ByteSlice, Timestamp> run : byStart.tailMap(first, true).entrySet()) {
            if (range.end() != null && run.getKey().compareTo(range.end()) >= 0) {
                break;
            }
            lowest = Timestamp.min(lowest, run.getValue());
        }
        return lowest;
    }

    /// The newer of the files that are whole; [#NONE] if neither is.
    public static ClosedRanges read(Disk disk) throws IOException {
        ClosedRanges even = read(disk, pathOf(0));
        ClosedRanges odd = read(disk, pathOf(1));
        return even.sequence > odd.sequence ? even : odd;
    }

    void write(Disk disk) throws IOException {
        ByteWriter content = new ByteWriter();
        content.putByte(VERSION);
        content.putLong(sequence);
        content.putVarInt(byStart.size());
        byStart.forEach((start, closed) -> {
            content.putBytes(start);
            content.putLong(closed.value());
        });
        ByteWriter out = new ByteWriter();
        out.putBytes(content.toSlice());
        out.putInt(checksumOf(content.toSlice()));
        boolean isNew = !disk.exists(pathOf(sequence));
        try (DiskFile file = disk.open(pathOf(sequence))) {
            file.write(ByteBuffer.wrap(out.toByteArray()), 0);
            file.sync();
        }
        if (isNew) {
            disk.syncDirectory(DIRECTORY);
        }
    }

    private static ClosedRanges read(Disk disk, String path) throws IOException {
        if (!disk.exists(path)) {
            return NONE;
        }
        try (DiskFile file = disk.open(path)) {
            byte[] bytes = new byte[(int) Math.min(file.size(), FILE_BYTES_MAX)];
            int length = file.read(ByteBuffer.wrap(bytes), 0);
            ByteReader in = new ByteReader(ByteSlice.wrap(bytes, 0, length));
            ByteSlice content = in.getBytes();
            if (in.getInt() != checksumOf(content)) {
                throw new CorruptBytes("it fails its checksum");
            }
            return decode(new ByteReader(content));
        } catch (CorruptBytes torn) {
            log.info("closed timestamps are not used file={} why=\"{}\"", path, torn.getMessage());
            return NONE;
        }
    }

    private static ClosedRanges decode(ByteReader in) {
        int version = in.getByte();
        if (version != VERSION) {
            throw new CorruptBytes("closed timestamps of version " + version);
        }
        long sequence = in.getLong();
        TreeMap<ByteSlice, Timestamp> byStart = new TreeMap<>(NONE.byStart);
        for (int left = in.getCount(); left > 0; left--) {
            byStart.put(in.getBytes(), new Timestamp(in.getLong()));
        }
        in.expectEnd();
        return new ClosedRanges(sequence, byStart);
    }

    private static int checksumOf(ByteSlice content) {
        CRC32C checksum = new CRC32C();
        checksum.update(content.asByteBuffer());
        return (int) checksum.getValue();
    }

    private static String pathOf(long sequence) {
        return DIRECTORY + "/closed-" + (sequence & 1);
    }

    /// Makes the successor of a save from ranges that cover all keys, in order. Joins neighbours with the same timestamp.
    static final class Builder {
        private final ClosedRanges before;
        private final TreeMap<ByteSlice, Timestamp> byStart = new TreeMap<>();

        Builder(ClosedRanges before) {
            this.before = before;
        }

        void add(KeyRange range, Timestamp closed) {
            Timestamp best = Timestamp.max(closed, before.lowestIn(range));
            if (byStart.isEmpty() || !byStart.lastEntry().getValue().equals(best)) {
                byStart.put(range.start(), best);
            }
        }

        ClosedRanges build() {
            return new ClosedRanges(before.sequence + 1, byStart);
        }
    }
}
