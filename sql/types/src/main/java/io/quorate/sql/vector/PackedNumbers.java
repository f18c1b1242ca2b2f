package io.quorate.sql.vector;

import org.jspecify.annotations.Nullable;

/// Numbers by their distance from the smallest one, in the narrowest of three arrays.
final class PackedNumbers implements PackedColumn {
    private static final int OWN_BYTES = 64;
    private static final long BYTE_MAX = 0xff;
    private static final long INT_MAX = 0xffff_ffffL;

    private final long smallest;
    private final byte @Nullable [] bytes;
    private final int @Nullable [] ints;
    private final long @Nullable [] longs;

    /// Null where there is none.
    private final boolean @Nullable [] nulls;

    private PackedNumbers(
            long smallest,
            byte @Nullable [] bytes,
            int @Nullable [] ints,
            long @Nullable [] longs,
            boolean @Nullable [] nulls) {

        this.smallest = smallest;
        this.bytes = bytes;
        this.ints = ints;
        this.longs = longs;
        this.nulls = nulls;
    }

    static PackedNumbers of(Column column, int count) {
        boolean[] nulls = null;
        long smallest = Long.MAX_VALUE;
        long largest = Long.MIN_VALUE;
        for (int row = 0; row < count; row++) {
            if (column.isNull(row)) {
                nulls = nulls == null ? new boolean[count] : nulls;
                nulls[row] = true;
            } else {
                smallest = Math.min(smallest, column.number(row));
                largest = Math.max(largest, column.number(row));
            }
        }
        // Negative where it is more than a number can hold.
        long distance = largest - smallest;
        if (smallest > largest || distance >= 0 && distance <= BYTE_MAX) {
            byte[] bytes = new byte[count];
            for (int row = 0; row < count; row++) {
                bytes[row] = (byte) (column.number(row) - smallest);
            }
            return new PackedNumbers(smallest, bytes, null, null, nulls);
        }
        if (distance >= 0 && distance <= INT_MAX) {
            int[] ints = new int[count];
            for (int row = 0; row < count; row++) {
                ints[row] = (int) (column.number(row) - smallest);
            }
            return new PackedNumbers(smallest, null, ints, null, nulls);
        }
        long[] longs = new long[count];
        for (int row = 0; row < count; row++) {
            longs[row] = column.number(row) - smallest;
        }
        return new PackedNumbers(smallest, null, null, longs, nulls);
    }

    @Override
    public long bytes() {
        return OWN_BYTES
                + (bytes == null ? 0 : bytes.length)
                + (ints == null ? 0 : (long) Integer.BYTES * ints.length)
                + (longs == null ? 0 : (long) Long.BYTES * longs.length)
                + (nulls == null ? 0 : nulls.length);
    }

    @Override
    public void unpack(int from, int rows, Column into, int at) {
        long[] numbers = into.numbers();
        if (bytes != null) {
            for (int row = 0; row < rows; row++) {
                numbers[at + row] = smallest + (bytes[from + row] & BYTE_MAX);
            }
        } else if (ints != null) {
            for (int row = 0; row < rows; row++) {
                numbers[at + row] = smallest + (ints[from + row] & INT_MAX);
            }
        } else if (longs != null) {
            for (int row = 0; row < rows; row++) {
                numbers[at + row] = smallest + longs[from + row];
            }
        }
        into.setNulls(nulls, from, rows, at);
    }
}
