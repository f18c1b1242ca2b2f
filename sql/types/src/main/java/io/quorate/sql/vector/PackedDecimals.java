package io.quorate.sql.vector;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.type.encoding.ShortDecimals;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// Values of type `numeric` that share one scale, such as prices, as their unscaled numbers.
record PackedDecimals(PackedNumbers unscaled, int scale) implements PackedColumn {
    /// Returns null unless all encoded values are [short][ShortDecimals] and have the same scale.
    static @Nullable PackedDecimals of(@Nullable ByteSlice[] values) {
        long[] numbers = new long[values.length];
        BitSet nulls = new BitSet(0);
        int scale = -1;
        for (int row = 0; row < values.length; row++) {
            ByteSlice value = values[row];
            if (value == null) {
                nulls.set(row);
            } else if (ShortDecimals.isShort(value)
                    && (scale < 0 || scale == ShortDecimals.scale(value))) {
                scale = ShortDecimals.scale(value);
                numbers[row] = ShortDecimals.unscaled(value);
            } else {
                return null;
            }
        }
        return new PackedDecimals(new PackedNumbers(numbers, nulls, values.length), scale);
    }

    @Override
    public long bytes() {
        return unscaled.bytes();
    }

    @Override
    public void unpack(int from, int count, Column into, int at) {
        into.markUnscaled(at, count, scale);
        unscaled.unpackOver(from, count, into, at);
    }
}
