package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.region.api.KeyRange;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// An upper bound on the versions that were committed in a period: sorted distinct keys, and *spans*
/// in which any key may have changed. Immutable.
///
/// Outside the spans, a key that is not listed has no version in the period, and a key that is listed
/// once has at most one.
public final class ChangedKeys {
    public static final ChangedKeys NONE = new Builder().build();

    /// The bound that says nothing, so that a reader has to scan.
    public static final ChangedKeys ALL = new ChangedKeys(new Keys(0, 0), List.of(KeyRange.ALL));

    /// About what an entry of a map takes besides the bytes of its keys.
    private static final int ENTRY_BYTES = 112;

    private final Keys keys;

    /// Disjoint, by their starts.
    private final NavigableMap<ByteSlice, KeyRange> spans = new TreeMap<>();

    private final long bytes;

    private ChangedKeys(Keys keys, List<KeyRange> overlapping) {
        this.keys = keys;
        overlapping.stream().sorted(Comparator.comparing(KeyRange::start)).forEach(this::addSpan);
        bytes = keys.bytes() + spans.values().stream().mapToLong(ChangedKeys::bytesOf).sum();
    }

    /// Returns about how much memory this takes.
    public long bytes() {
        return bytes;
    }

    /// Counts the listed keys of a range.
    int countIn(KeyRange range) {
        return endOf(range) - keys.firstFrom(range.start());
    }

    /// Returns the first listed keys of a range.
    List<ByteSlice> keysIn(KeyRange range, int countMax) {
        List<ByteSlice> found = new ArrayList<>();
        int end = endOf(range);
        for (int at = keys.firstFrom(range.start()); at < end && found.size() < countMax; at++) {
            found.add(keys.get(at));
        }
        return found;
    }

    /// Returns the first key of a range that lies in a span; null if none does.
    @Nullable ByteSlice firstSpannedIn(KeyRange range) {
        ByteSlice first = isSpanned(range.start()) ? range.start() : spans.higherKey(range.start());
        return first != null && range.contains(first) ? first : null;
    }

    boolean isSpanned(ByteSlice key) {
        Map.Entry<ByteSlice, KeyRange> span = spans.floorEntry(key);
        return span != null && span.getValue().contains(key);
    }

    /// Returns whether a key is listed, and has at most one version in the period.
    boolean isListedOnce(ByteSlice key) {
        int at = keys.firstFrom(key);
        return at < keys.count
                && keys.get(at).equals(key)
                && !keys.repeated.get(at)
                && !isSpanned(key);
    }

    private int endOf(KeyRange range) {
        ByteSlice end = range.end();
        return end == null ? keys.count : keys.firstFrom(end);
    }

    /// Adds a span that begins before none of the earlier ones.
    private void addSpan(KeyRange span) {
        KeyRange last = spans.isEmpty() ? null : spans.lastEntry().getValue();
        if (last == null || !last.contains(span.start())) {
            spans.put(span.start(), span);
        } else if (!span.equals(span.intersect(last))) {
            spans.put(last.start(), new KeyRange(last.start(), span.end()));
        }
    }

    private static long bytesOf(KeyRange span) {
        return 2L * (ENTRY_BYTES + span.start().length());
    }

    /// Collects changes in any order. For one thread.
    public static final class Builder {
        /// More distinct keys than fit into this are not listed. That is 300,000 short ones.
        private static final long BYTES_MAX = 8 << 20;

        private static final long UNPACKED_BYTES_MAX = 4 << 20;

        /// Whether each key was added more than once.
        private final SortedMap<ByteSlice, Boolean> unpacked = new TreeMap<>();

        private final List<KeyRange> spans = new ArrayList<>();
        private Keys packed = new Keys(0, 0);
        private int unpackedKeyBytes;
        private long spanBytes;

        /// Adds one version of a key.
        public void add(ByteSlice key) {
            if (unpacked.merge(key, false, (_, _) -> true)) {
                return;
            }
            unpackedKeyBytes += key.length();
            if (unpackedKeyBytes + (long) ENTRY_BYTES * unpacked.size() >= UNPACKED_BYTES_MAX) {
                pack();
            }
        }

        /// Adds any number of versions in a range.
        public void addSpan(KeyRange span) {
            spans.add(span);
            spanBytes += bytesOf(span);
        }

        /// Returns whether so much was added that the result is [#ALL].
        public boolean isFull() {
            return packed.bytes() + spanBytes > BYTES_MAX;
        }

        public ChangedKeys build() {
            pack();
            return isFull() ? ALL : new ChangedKeys(packed, spans);
        }

        /// Merges the unpacked keys into the packed ones.
        private void pack() {
            Keys merged =
                    new Keys(
                            packed.count + unpacked.size(), packed.out.length() + unpackedKeyBytes);
            int at = 0;
            for (Map.Entry<ByteSlice, Boolean> added : unpacked.entrySet()) {
                ByteSlice key = added.getKey();
                for (; at < packed.count && packed.get(at).compareTo(key) < 0; at++) {
                    merged.add(packed.get(at), packed.repeated.get(at));
                }
                boolean isPacked = at < packed.count && packed.get(at).equals(key);
                merged.add(key, isPacked || added.getValue());
                at += isPacked ? 1 : 0;
            }
            for (; at < packed.count; at++) {
                merged.add(packed.get(at), packed.repeated.get(at));
            }
            packed = merged;
            unpacked.clear();
            unpackedKeyBytes = 0;
        }
    }

    /// Ascending keys in one array, each with a flag for more than one version.
    private static final class Keys {
        private final ByteWriter out;

        /// Where each key begins, and the last one ends.
        private final int[] offsets;

        private final BitSet repeated = new BitSet();
        private int count;

        Keys(int countMax, int bytesMax) {
            out = new ByteWriter(bytesMax);
            offsets = new int[countMax + 1];
        }

        void add(ByteSlice key, boolean isRepeated) {
            out.putRaw(key);
            repeated.set(count, isRepeated);
            offsets[++count] = out.length();
        }

        ByteSlice get(int at) {
            return ByteSlice.wrap(out.backingArray(), offsets[at], offsets[at + 1] - offsets[at]);
        }

        /// Returns the position of the first key at or after the given one.
        int firstFrom(ByteSlice key) {
            int low = 0;
            for (int high = count; low < high; ) {
                int middle = (low + high) >>> 1;
                if (get(middle).compareTo(key) < 0) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return low;
        }

        long bytes() {
            return out.length() + (long) Integer.BYTES * count;
        }
    }
}
