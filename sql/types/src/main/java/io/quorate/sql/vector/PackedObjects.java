package io.quorate.sql.vector;

import io.quorate.common.bytes.ByteSlice;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// Objects in their stored encoding, one after the other.
final class PackedObjects implements PackedColumn {
    private static final int OWN_BYTES = 96;

    private final ByteSlice encoded;

    /// Where each value starts, and where the last one ends.
    private final int[] offsets;

    private final BitSet nulls = new BitSet(0);

    PackedObjects(@Nullable ByteSlice[] values) {
        offsets = new int[values.length + 1];
        for (int row = 0; row < values.length; row++) {
            ByteSlice value = values[row];
            offsets[row + 1] = offsets[row] + (value == null ? 0 : value.length());
        }
        byte[] all = new byte[offsets[values.length]];
        for (int row = 0; row < values.length; row++) {
            ByteSlice value = values[row];
            if (value == null) {
                nulls.set(row);
            } else {
                value.copyTo(all, offsets[row]);
            }
        }
        encoded = ByteSlice.wrap(all);
    }

    @Override
    public long bytes() {
        return OWN_BYTES
                + (long) Integer.BYTES * offsets.length
                + nulls.size() / Byte.SIZE
                + encoded.length();
    }

    @Override
    public void unpack(int from, int count, Column into, int at) {
        into.setEncoded(at, count, encoded, offsets, from);
        for (int row = nulls.nextSetBit(from);
                row >= 0 && row < from + count;
                row = nulls.nextSetBit(row + 1)) {
            into.setNull(at + row - from);
        }
    }
}
