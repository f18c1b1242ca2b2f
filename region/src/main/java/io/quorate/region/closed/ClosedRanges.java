package io.quorate.region.closed;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.Disk;
import io.quorate.common.env.WholeFile;
import io.quorate.region.api.KeyRange;
import io.quorate.tso.api.Timestamp;
import java.io.IOException;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// For each key, a timestamp up to which the store's disk has all its versions or their locks; zero where that is unknown.
/// Recovery after the loss of a majority finds a consistent state by it. An older file is still true.
///
/// @param byStart each value holds up to the next key
public record ClosedRanges(NavigableMap<ByteSlice, Timestamp> byStart) {
    public static final ClosedRanges NONE = new Builder().build();

    private static final Logger log = LoggerFactory.getLogger(ClosedRanges.class);
    private static final int VERSION = 1;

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

    /// [#NONE] if there is no file, or a damaged one.
    public static ClosedRanges read(Disk disk) throws IOException {
        try {
            ByteSlice content = fileOn(disk).read();
            return content == null ? NONE : decode(new ByteReader(content));
        } catch (CorruptBytes damaged) {
            log.warn("the file of closed timestamps is not used why=\"{}\"", damaged.getMessage());
            return NONE;
        }
    }

    void write(Disk disk) throws IOException {
        ByteWriter out = new ByteWriter();
        out.putByte(VERSION);
        out.putVarInt(byStart.size());
        byStart.forEach((start, closed) -> {
            out.putBytes(start);
            out.putLong(closed.value());
        });
        fileOn(disk).replace(out);
    }

    private static ClosedRanges decode(ByteReader in) {
        int version = in.getByte();
        if (version != VERSION) {
            throw new CorruptBytes("closed timestamps of version " + version);
        }
        TreeMap<ByteSlice, Timestamp> byStart = new TreeMap<>(NONE.byStart);
        for (int left = in.getCount(); left > 0; left--) {
            byStart.put(in.getBytes(), new Timestamp(in.getLong()));
        }
        in.expectEnd();
        return new ClosedRanges(byStart);
    }

    private static WholeFile fileOn(Disk disk) {
        return new WholeFile(disk, "raft", "closed");
    }

    /// Takes ranges in the order of their first keys, and joins neighbours with the same timestamp. Of two that overlap,
    /// as during a split, the later one counts from its first key on.
    static final class Builder {
        private final TreeMap<ByteSlice, Timestamp> byStart =
                new TreeMap<>(Map.of(ByteSlice.EMPTY, Timestamp.ZERO));

        void add(KeyRange range, Timestamp closed) {
            from(range.start(), closed);
            ByteSlice end = range.end();
            if (end != null) {
                from(end, Timestamp.ZERO);
            }
        }

        ClosedRanges build() {
            return new ClosedRanges(byStart);
        }

        private void from(ByteSlice key, Timestamp closed) {
            byStart.tailMap(key, true).clear();
            if (byStart.isEmpty() || !byStart.lastEntry().getValue().equals(closed)) {
                byStart.put(key, closed);
            }
        }
    }
}
