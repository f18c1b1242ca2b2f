package io.quorate.txn.collect;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A union of key ranges, with lookups in logarithmic time.
final class RangeSet {
    /// Disjoint and not empty.
    private final TreeMap<ByteSlice, KeyRange> byStart = new TreeMap<>();

    void add(KeyRange range) {
        if (range.isEmpty()) {
            return;
        }
        KeyRange union = range;
        for (KeyRange met = overlapping(union); met != null; met = overlapping(union)) {
            byStart.remove(met.start());
            union = span(union, met);
        }
        byStart.put(union.start(), union);
    }

    boolean isEmpty() {
        return byStart.isEmpty();
    }

    int size() {
        return byStart.size();
    }

    /// Returns the members in the order of their keys.
    List<KeyRange> ranges() {
        return List.copyOf(byStart.values());
    }

    /// Returns the set of all other keys.
    RangeSet complement() {
        RangeSet gaps = new RangeSet();
        ByteSlice from = ByteSlice.EMPTY;
        for (KeyRange member : byStart.values()) {
            gaps.add(new KeyRange(from, member.start()));
            ByteSlice end = member.end();
            if (end == null) {
                return gaps;
            }
            from = end;
        }
        gaps.add(new KeyRange(from, null));
        return gaps;
    }

    boolean intersects(KeyRange range) {
        return overlapping(range) != null;
    }

    /// The member that contains a key; null if none does.
    @Nullable KeyRange containing(ByteSlice key) {
        Map.Entry<ByteSlice, KeyRange> floor = byStart.floorEntry(key);
        return floor != null && floor.getValue().contains(key) ? floor.getValue() : null;
    }

    private @Nullable KeyRange overlapping(KeyRange range) {
        ByteSlice end = range.end();
        Map.Entry<ByteSlice, KeyRange> last =
                end == null ? byStart.lastEntry() : byStart.lowerEntry(end);
        return last == null || last.getValue().intersect(range).isEmpty() ? null : last.getValue();
    }

    private static KeyRange span(KeyRange one, KeyRange other) {
        ByteSlice start = one.start().compareTo(other.start()) <= 0 ? one.start() : other.start();
        ByteSlice end = one.end();
        return new KeyRange(start, end != null && other.contains(end) ? other.end() : end);
    }
}
