package io.quorate.txn.read;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// All entries of one index, packed into blocks in memory. Immutable.
public final class IndexCopy {
    private final KeyRange range;
    private final List<Block> blocks;

    /// The position of each block's first entry, and then the number of entries.
    private final int[] starts;

    /// The copies that a node has.
    public interface Source {
        /// The copy of the key's index, if it equals the snapshot.
        @Nullable IndexCopy find(ByteSlice key, Timestamp snapshot);
    }

    /// Consecutive entries in one array.
    public static final class Block {
        private final byte[] data;

        /// Where each key and each value begins, and then the end.
        private final int[] offsets;

        public Block(List<KeyValue> entries) {
            offsets = new int[2 * entries.size() + 1];
            for (int i = 0; i < entries.size(); i++) {
                offsets[2 * i + 1] = offsets[2 * i] + entries.get(i).key().length();
                offsets[2 * i + 2] = offsets[2 * i + 1] + entries.get(i).value().length();
            }
            data = new byte[offsets[offsets.length - 1]];
            for (int i = 0; i < entries.size(); i++) {
                entries.get(i).key().copyTo(data, offsets[2 * i]);
                entries.get(i).value().copyTo(data, offsets[2 * i + 1]);
            }
        }

        public long heapBytes() {
            return data.length + (long) Integer.BYTES * offsets.length;
        }

        private KeyValue entry(int index) {
            return new KeyValue(field(2 * index), field(2 * index + 1));
        }

        private ByteSlice field(int index) {
            return ByteSlice.wrap(data, offsets[index], offsets[index + 1] - offsets[index]);
        }
    }

    /// @param blocks in key order, none of them empty
    public IndexCopy(KeyRange range, List<Block> blocks) {
        this.range = range;
        this.blocks = List.copyOf(blocks);
        starts = new int[blocks.size() + 1];
        for (int i = 0; i < blocks.size(); i++) {
            starts[i + 1] = starts[i] + blocks.get(i).offsets.length / 2;
        }
    }

    boolean encloses(KeyRange other) {
        return range.intersect(other).equals(other);
    }

    public @Nullable ByteSlice get(ByteSlice key) {
        int position = ceiling(key);
        KeyValue entry = position < size() ? entry(position) : null;
        return entry != null && entry.key().equals(key) ? entry.value() : null;
    }

    /// The first or last entries of a range, up to `limit`, and no more once they have `bytesMax`.
    SnapshotReader.Page page(KeyRange part, boolean reverse, int limit, long bytesMax) {
        int from = ceiling(part.start());
        int to = part.end() == null ? size() : ceiling(part.end());
        List<KeyValue> entries = new ArrayList<>();
        for (long bytes = 0; from < to && entries.size() < limit && bytes < bytesMax; ) {
            KeyValue entry = entry(reverse ? --to : from++);
            entries.add(entry);
            bytes += entry.key().length() + entry.value().length();
        }
        if (from >= to) {
            return new SnapshotReader.Page(entries, null);
        }
        ByteSlice last = entries.getLast().key();
        return new SnapshotReader.Page(
                entries,
                reverse
                        ? new KeyRange(part.start(), last)
                        : new KeyRange(last.successor(), part.end()));
    }

    /// The position of the first entry at or after a key.
    private int ceiling(ByteSlice key) {
        int low = 0;
        int high = size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (entry(middle).key().compareTo(key) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private KeyValue entry(int position) {
        int found = Arrays.binarySearch(starts, position);
        int block = found >= 0 ? found : ~found - 1;
        return blocks.get(block).entry(position - starts[block]);
    }

    private int size() {
        return starts[blocks.size()];
    }
}
