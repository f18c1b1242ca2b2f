package io.quorate.sql.exec.spill;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;

/// Collects entries in one buffer and sorts them by key into a block for [KeyMerge]. The sort is stable.
///
/// It sorts `long`s that hold six bytes of a key and the entry's number, and then each group of ties by the next six.
final class KeyChunk {
    /// What an entry takes besides its bytes, until the chunk is sorted.
    static final int ENTRY_BYTES = 24;

    private static final int DIGIT_BYTES = 6;
    private static final int RADIX_COUNT_MIN = 256;
    private static final int NUMBER_BITS = 16;
    private static final int NUMBER_MASK = (1 << NUMBER_BITS) - 1;

    private final int sharedBytes;
    private final int bytesMax;
    private final ByteWriter entries = new ByteWriter();
    private int[] starts = new int[16];
    private int[] keyLengths = new int[16];
    private int count;

    /// Positions whose keys agree in their first `depth` bytes.
    private record Ties(int from, int to, int depth) {}

    KeyChunk(int sharedBytes, int bytesMax) {
        this.sharedBytes = sharedBytes;
        this.bytesMax = bytesMax;
    }

    void add(ByteSlice key, ByteSlice value, ByteSlice notes) {
        if (count + 1 == starts.length) {
            starts = Arrays.copyOf(starts, 2 * starts.length);
            keyLengths = Arrays.copyOf(keyLengths, starts.length);
        }
        KeyMerge.write(key, value, notes, entries);
        keyLengths[count++] = key.length();
        starts[count] = entries.length();
    }

    int count() {
        return count;
    }

    boolean isFull() {
        return count == NUMBER_MASK || entries.length() >= bytesMax;
    }

    /// Leaves the chunk empty.
    ByteSlice takeSorted() {
        long[] order = new long[count];
        Arrays.setAll(order, number -> number);
        Deque<Ties> unsorted = new ArrayDeque<>();
        unsorted.push(new Ties(0, count, commonBytes()));
        while (!unsorted.isEmpty()) {
            sort(order, unsorted.pop(), unsorted);
        }
        ByteWriter block = new ByteWriter(entries.length());
        for (long each : order) {
            int number = (int) each & NUMBER_MASK;
            block.putRaw(
                    entries.backingArray(), starts[number], starts[number + 1] - starts[number]);
        }
        count = 0;
        if (entries.length() > 2 * bytesMax) {
            entries.reset(bytesMax);
        } else {
            entries.clear();
        }
        return block.intoSlice();
    }

    /// The length of the prefix that all its keys have, such as the leading zeros of numbers.
    private int commonBytes() {
        byte[] bytes = entries.backingArray();
        int first = keyStart(0);
        int common = keyLengths[0];
        for (int number = 1; number < count && common > sharedBytes; number++) {
            int start = keyStart(number);
            common = Math.min(common, keyLengths[number]);
            int mismatch =
                    Arrays.mismatch(bytes, first, first + common, bytes, start, start + common);
            common = mismatch < 0 ? common : mismatch;
        }
        return common;
    }

    private int keyStart(int number) {
        return starts[number] + ByteWriter.varLongBytes(keyLengths[number]);
    }

    private void sort(long[] order, Ties ties, Deque<Ties> unsorted) {
        boolean hasBytes = false;
        for (int i = ties.from(); i < ties.to() && !hasBytes; i++) {
            hasBytes = keyLengths[(int) order[i] & NUMBER_MASK] > ties.depth();
        }
        for (int i = ties.from(); i < ties.to(); i++) {
            int number = (int) order[i] & NUMBER_MASK;
            // Keys that have all ended differ at most in trailing zeros.
            long digit = hasBytes ? digitOf(number, ties.depth()) : keyLengths[number];
            order[i] = ((digit << NUMBER_BITS) | number) ^ Long.MIN_VALUE;
        }
        if (ties.to() - ties.from() < RADIX_COUNT_MIN) {
            Arrays.sort(order, ties.from(), ties.to());
        } else {
            radixSort(order, ties.from(), ties.to());
        }
        int first = ties.from();
        for (int i = first + 1; hasBytes && i <= ties.to(); i++) {
            if (i == ties.to() || (order[i] ^ order[first]) >>> NUMBER_BITS != 0) {
                if (i - first > 1) {
                    unsorted.push(new Ties(first, i, ties.depth() + DIGIT_BYTES));
                }
                first = i;
            }
        }
    }

    /// Makes a stable pass for each byte in which the digits differ, from the last one. The numbers ascend already.
    private static void radixSort(long[] order, int from, int to) {
        long differing = 0;
        boolean isSorted = true;
        for (int i = from + 1; i < to; i++) {
            differing |= order[i] ^ order[from];
            isSorted &= order[i - 1] < order[i];
        }
        if (isSorted) {
            return;
        }
        long[] moved = new long[to - from];
        for (int shift = NUMBER_BITS; shift < Long.SIZE; shift += Byte.SIZE) {
            if (((differing >>> shift) & 0xff) == 0) {
                continue;
            }
            int[] places = new int[257];
            for (int i = from; i < to; i++) {
                places[byteOf(order[i], shift) + 1]++;
            }
            for (int i = 1; i < places.length; i++) {
                places[i] += places[i - 1];
            }
            for (int i = from; i < to; i++) {
                moved[places[byteOf(order[i], shift)]++] = order[i];
            }
            System.arraycopy(moved, 0, order, from, moved.length);
        }
    }

    private static int byteOf(long signed, int shift) {
        return (int) ((signed ^ Long.MIN_VALUE) >>> shift) & 0xff;
    }

    private long digitOf(int number, int depth) {
        int length = keyLengths[number];
        int start = keyStart(number);
        byte[] bytes = entries.backingArray();
        long digit = 0;
        for (int i = depth; i < depth + DIGIT_BYTES; i++) {
            digit = (digit << Byte.SIZE) | (i < length ? bytes[start + i] & 0xff : 0);
        }
        return digit;
    }
}
