package io.quorate.server.backup.format;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Fixed;
import io.quorate.region.api.CompressedPage;
import io.quorate.region.api.KeyRange;
import java.util.List;

/// The position, checksum and key range of a stored block.
///
/// @param level 0 for a page, whose keys lie in one index or in the catalog. Any other block lists blocks of the level
///     below, and ends its file. Level 1 lists the pages of its own file
/// @param totals of the pages below it
/// @param first its first key, or a shorter key before a long one
/// @param last its last key, or a shorter key after a long one
public record Block(
        String file,
        long offset,
        int storedBytes,
        @Fixed int checksum,
        int level,
        Totals totals,
        ByteSlice first,
        ByteSlice last) {
    /// What a version takes in a region besides its key and value.
    public static final int VERSION_BYTES = CompressedPage.VERSION_BYTES;

    static final Codec<List<Block>> LIST = Codecs.list(Block.class);

    /// @param pageBytes before compression
    public record Totals(long versions, long storedBytes, long pageBytes, int pageBytesMax) {
        public static final Totals NONE = new Totals(0, 0, 0, 0);

        public static Totals of(List<Block> blocks) {
            return blocks.stream().map(Block::totals).reduce(NONE, Totals::plus);
        }

        public Totals plus(Totals other) {
            return new Totals(
                    versions + other.versions,
                    storedBytes + other.storedBytes,
                    pageBytes + other.pageBytes,
                    Math.max(pageBytesMax, other.pageBytesMax));
        }

        /// About the size in a region.
        public long restoredBytes() {
            return pageBytes + VERSION_BYTES * versions;
        }
    }

    long end() {
        return offset + storedBytes;
    }

    /// The blocks of a sorted list that may hold keys of a range.
    public static List<Block> meeting(List<Block> blocks, KeyRange range) {
        int from = 0;
        for (int high = blocks.size(); from < high; ) {
            int middle = (from + high) >>> 1;
            if (blocks.get(middle).meets(new KeyRange(range.start(), null))) {
                high = middle;
            } else {
                from = middle + 1;
            }
        }
        int to = from;
        while (to < blocks.size() && blocks.get(to).meets(range)) {
            to++;
        }
        return blocks.subList(from, to);
    }

    public boolean meets(KeyRange range) {
        ByteSlice end = range.end();
        return last.compareTo(range.start()) >= 0 && (end == null || first.compareTo(end) < 0);
    }
}
