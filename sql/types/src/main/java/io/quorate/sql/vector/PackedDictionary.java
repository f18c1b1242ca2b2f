package io.quorate.sql.vector;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.encoding.ValueEncoding;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Objects of which few differ: each distinct one is decoded once, and a row has its number.
final class PackedDictionary implements PackedColumn {
    private static final int OWN_BYTES = 96;

    /// As many as a byte can tell apart, besides NULL.
    private static final int DISTINCT_MAX = 255;

    /// How often a value must occur on average.
    private static final int REPEATS_MIN = 4;

    /// What an object takes beside its bytes.
    private static final int OBJECT_BYTES = 64;

    private static final int COMPACT_ROW_BYTES_MAX = 10;

    /// NULL first.
    private final @Nullable Object[] distinct;

    private final byte[] numbers;
    private final long bytes;

    private PackedDictionary(SqlType type, List<ByteSlice> encoded, byte[] numbers) {
        this.numbers = numbers;
        distinct = new Object[encoded.size() + 1];
        long size = OWN_BYTES + (long) numbers.length;
        for (int i = 0; i < encoded.size(); i++) {
            // The copy keeps a value that shares its bytes from retaining its row.
            ByteSlice own = ByteSlice.wrap(encoded.get(i).toByteArray());
            distinct[i + 1] = ValueEncoding.decode(type, own);
            size += OBJECT_BYTES + Math.max(2L * own.length(), ValueSize.estimate(distinct[i + 1]));
        }
        bytes = size;
    }

    /// Null if too many of the encoded values differ.
    static @Nullable PackedDictionary of(SqlType type, @Nullable ByteSlice[] values) {
        int distinctMax = Math.min(DISTINCT_MAX, values.length / REPEATS_MIN);
        byte[] numbers = new byte[values.length];
        Map<ByteSlice, Integer> known = new LinkedHashMap<>();
        for (int row = 0; row < values.length; row++) {
            ByteSlice value = values[row];
            if (value != null && row > 0 && value.equals(values[row - 1])) {
                // Comparing costs less than hashing.
                numbers[row] = numbers[row - 1];
            } else if (value != null) {
                Integer number = known.putIfAbsent(value, known.size() + 1);
                if (known.size() > distinctMax) {
                    return null;
                }
                numbers[row] = (byte) (number == null ? known.size() : number);
            }
        }
        return new PackedDictionary(type, List.copyOf(known.keySet()), numbers);
    }

    /// Whether its decoded values add only a few bytes to each row.
    boolean isCompact() {
        return bytes <= (long) COMPACT_ROW_BYTES_MAX * numbers.length;
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public void unpack(int from, int count, Column into, int at) {
        for (int row = 0; row < count; row++) {
            into.set(at + row, distinct[numbers[from + row] & 0xff]);
        }
    }
}
