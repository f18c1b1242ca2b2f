package io.quorate.sql.vector;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.BitSet;

/// Numbers as their distances from the smallest one, each in as many bits as the largest needs.
final class PackedNumbers implements PackedColumn {
    private static final VarHandle LONGS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final int OWN_BYTES = 96;

    /// A wider value could span nine bytes, so it takes all 64 bits.
    private static final int UNALIGNED_BITS_MAX = Long.SIZE - Byte.SIZE;

    private final long smallest;
    private final int bits;

    /// Has eight spare bytes, so that one read of a `long` gets any value.
    private final byte[] packed;

    private final BitSet nulls;

    /// @param numbers any value for the rows in `nulls`
    PackedNumbers(long[] numbers, BitSet nulls, int count) {
        this.nulls = nulls;
        long low = Long.MAX_VALUE;
        long high = Long.MIN_VALUE;
        for (int row = 0; row < count; row++) {
            if (!nulls.get(row)) {
                low = Math.min(low, numbers[row]);
                high = Math.max(high, numbers[row]);
            }
        }
        smallest = low;
        int needed = low > high ? 0 : Long.SIZE - Long.numberOfLeadingZeros(high - low);
        bits = needed > UNALIGNED_BITS_MAX ? Long.SIZE : needed;
        packed = new byte[count * bits / Byte.SIZE + Long.BYTES];
        long pending = 0;
        for (int row = 0, bit = 0; row < count; row++, bit += bits) {
            int shift = bit % Byte.SIZE;
            pending |= nulls.get(row) ? 0 : (numbers[row] - low) << shift;
            LONGS.set(packed, bit / Byte.SIZE, pending);
            int finishedBits = (shift + bits) / Byte.SIZE * Byte.SIZE;
            pending = finishedBits == Long.SIZE ? 0 : pending >>> finishedBits;
        }
    }

    static PackedNumbers of(Column column, int count) {
        BitSet nulls = new BitSet(0);
        for (int row = 0; row < count; row++) {
            if (column.isNull(row)) {
                nulls.set(row);
            }
        }
        return new PackedNumbers(column.numbers(), nulls, count);
    }

    @Override
    public long bytes() {
        return (long) OWN_BYTES + packed.length + nulls.size() / Byte.SIZE;
    }

    @Override
    public void unpack(int from, int count, Column into, int at) {
        into.setNulls(null, 0, count, at);
        unpackOver(from, count, into, at);
    }

    /// Writes the numbers and NULLs into rows that are already marked as having a value.
    void unpackOver(int from, int count, Column into, int at) {
        long[] numbers = into.numbers();
        long mask = bits == Long.SIZE ? -1 : (1L << bits) - 1;
        for (int row = 0, bit = from * bits; row < count; row++, bit += bits) {
            long word = (long) LONGS.get(packed, bit >>> 3);
            numbers[at + row] = smallest + (word >>> (bit & 7) & mask);
        }
        for (int row = nulls.nextSetBit(from);
                row >= 0 && row < from + count;
                row = nulls.nextSetBit(row + 1)) {
            into.setNull(at + row - from);
        }
    }
}
