package io.quorate.sql.history;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.row.Keys;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;

/// Groups neighbouring keys of [Series#KEY_RANGES], whose entries are sampled keys with the number of requests that each stands for.
/// No group spans two indexes.
final class KeyRanges {
    private static final int RANGES = 32;

    private KeyRanges() {}

    /// Replaces the samples by about so many with the same distribution: each group's median takes the group's weight.
    static List<Entry> thin(List<Entry> samples, long count) {
        long groupWeight = Math.ceilDiv(weightOf(samples), Math.max(1, count));
        List<Entry> thinned = new ArrayList<>();
        for (List<Entry> group : group(samples, Entry::weight, groupWeight)) {
            thinned.add(medianOf(group).withSums(List.of(weightOf(group))));
        }
        return thinned;
    }

    /// Divides distinct keys into the rows of a heat map, in key order. The ranges have equally many, but a hot key is alone.
    static List<List<Entry>> divide(Collection<Entry> keys) {
        long keysPerRange = Math.ceilDiv(keys.size(), RANGES);
        long hotWeight = weightOf(keys) / RANGES;
        return group(keys, key -> key.weight() > hotWeight ? keysPerRange : 1, keysPerRange);
    }

    /// A group ends when it has the given size. A key that has this size by itself is alone.
    private static List<List<Entry>> group(
            Collection<Entry> keys, ToLongFunction<Entry> sizeOf, long groupSize) {
        List<List<Entry>> groups = new ArrayList<>();
        ByteSlice lastIndex = null;
        long filled = 0;
        for (Entry each : keys.stream().sorted(Comparator.comparing(Entry::key)).toList()) {
            ByteSlice index = each.key().slice(0, Keys.INDEX_PREFIX_BYTES);
            long size = sizeOf.applyAsLong(each);
            if (!index.equals(lastIndex) || filled >= groupSize || size >= groupSize) {
                groups.add(new ArrayList<>());
                filled = 0;
            }
            groups.getLast().add(each);
            filled += size;
            lastIndex = index;
        }
        return groups;
    }

    private static Entry medianOf(List<Entry> group) {
        long left = weightOf(group) / 2;
        for (Entry each : group) {
            left -= each.weight();
            if (left < 0) {
                return each;
            }
        }
        return group.getLast();
    }

    private static long weightOf(Collection<Entry> entries) {
        return entries.stream().mapToLong(Entry::weight).sum();
    }
}
