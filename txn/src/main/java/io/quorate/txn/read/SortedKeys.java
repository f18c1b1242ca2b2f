package io.quorate.txn.read;

import io.quorate.common.bytes.ByteSlice;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/// The distinct keys of a list in ascending order, and where each key of the list stands among them.
///
/// The keys of one read mostly share a prefix and differ in the next few bytes. So those bytes are sorted as numbers, each with
/// its key's position in the low bits, and whole keys are compared only among equal numbers.
public final class SortedKeys {
    private final List<ByteSlice> distinct;
    private final int[] places;

    public SortedKeys(List<ByteSlice> keys) {
        distinct = new ArrayList<>(keys.size());
        places = new int[keys.size()];
        long positionMask = (Long.highestOneBit(keys.size() | 1) << 1) - 1;
        int shared = sharedBytes(keys);
        long[] ranks = new long[keys.size()];
        for (int i = 0; i < ranks.length; i++) {
            // With the sign bit flipped, signed order is that of the unsigned bytes.
            ranks[i] = ((eightBytes(keys.get(i), shared) ^ Long.MIN_VALUE) & ~positionMask) | i;
        }
        Arrays.sort(ranks);
        int from = 0;
        while (from < ranks.length) {
            int to = from + 1;
            while (to < ranks.length && ((ranks[from] ^ ranks[to]) & ~positionMask) == 0) {
                to++;
            }
            if (to == from + 1) {
                add(keys, (int) (ranks[from] & positionMask));
            } else {
                addAlike(
                        keys,
                        Arrays.stream(ranks, from, to)
                                .mapToObj(rank -> (int) (rank & positionMask))
                                .sorted(Comparator.comparing(keys::get))
                                .toList());
            }
            from = to;
        }
    }

    public List<ByteSlice> distinct() {
        return distinct;
    }

    /// The index in [#distinct] of the key at a position of the given list.
    public int placeOf(int position) {
        return places[position];
    }

    private void add(List<ByteSlice> keys, int position) {
        places[position] = distinct.size();
        distinct.add(keys.get(position));
    }

    private void addAlike(List<ByteSlice> keys, List<Integer> positions) {
        for (int position : positions) {
            if (!distinct.isEmpty() && distinct.getLast().equals(keys.get(position))) {
                places[position] = distinct.size() - 1;
            } else {
                add(keys, position);
            }
        }
    }

    private static int sharedBytes(List<ByteSlice> keys) {
        ByteSlice shared = keys.isEmpty() ? ByteSlice.EMPTY : keys.getFirst();
        for (ByteSlice key : keys) {
            if (!key.startsWith(shared)) {
                int length = 0;
                while (length < key.length() && key.get(length) == shared.get(length)) {
                    length++;
                }
                shared = shared.slice(0, length);
            }
        }
        return shared.length();
    }

    /// Filled with zeros behind the key's end.
    private static long eightBytes(ByteSlice key, int from) {
        int count = Math.min(Long.BYTES, key.length() - from);
        long bytes = 0;
        for (int i = 0; i < count; i++) {
            bytes |= (key.get(from + i) & 0xffL) << (Byte.SIZE * (Long.BYTES - 1 - i));
        }
        return bytes;
    }
}
