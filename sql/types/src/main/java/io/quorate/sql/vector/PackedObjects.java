package io.quorate.sql.vector;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.encoding.ValueEncoding;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Objects. Where few of them differ each stands there once, as it is; otherwise all do, as their bytes.
final class PackedObjects implements PackedColumn {
    private static final int OWN_BYTES = 96;

    /// As many as a byte can tell apart, with the one that is not there.
    private static final int DIFFERENT_MAX = 255;

    /// What an object takes beside its bytes.
    private static final int OBJECT_BYTES = 64;

    private final SqlType type;

    /// The encoded values one after the other; of shared ones nothing.
    private final ByteSlice encoded;

    /// Where each value ends; of shared ones nothing.
    private final int[] ends;

    /// Null first; empty where values are encoded.
    private final @Nullable Object[] shared;

    /// The place of each value among the shared ones; where they are encoded, 0 for null.
    private final byte[] places;

    private final long valueBytes;
    private final long bytes;

    private PackedObjects(
            SqlType type,
            ByteSlice encoded,
            int[] ends,
            @Nullable Object[] shared,
            byte[] places,
            long valueBytes,
            long bytes) {
        this.type = type;
        this.encoded = encoded;
        this.ends = ends;
        this.shared = shared;
        this.places = places;
        this.valueBytes = valueBytes;
        this.bytes = bytes;
    }

    static PackedObjects of(Column column, int count) {
        byte[] places = new byte[count];
        int[] ends = new int[count];
        ByteWriter all = new ByteWriter();
        Map<ByteSlice, Integer> known = new HashMap<>();
        List<@Nullable Object> shared = new ArrayList<>();
        shared.add(null);
        long sharedBytes = 0;
        for (int row = 0; row < count; row++) {
            Object value = column.get(row);
            if (value != null) {
                int start = all.length();
                ValueEncoding.encode(column.type(), value, all);
                places[row] = 1;
                if (shared.size() <= DIFFERENT_MAX) {
                    ByteSlice key =
                            ByteSlice.copyOf(all.backingArray(), start, all.length() - start);
                    Integer place = known.putIfAbsent(key, shared.size());
                    if (place == null) {
                        place = shared.size();
                        shared.add(value);
                        sharedBytes += OBJECT_BYTES + 2L * key.length();
                    }
                    places[row] = place.byteValue();
                }
            }
            ends[row] = all.length();
        }
        if (shared.size() <= DIFFERENT_MAX) {
            return new PackedObjects(
                    column.type(),
                    ByteSlice.EMPTY,
                    new int[0],
                    shared.toArray(),
                    places,
                    all.length(),
                    OWN_BYTES + count + sharedBytes);
        }
        return new PackedObjects(
                column.type(),
                ByteSlice.copyOf(all.backingArray(), 0, all.length()),
                ends,
                new Object[0],
                places,
                all.length(),
                OWN_BYTES + count + (long) Integer.BYTES * count + all.length());
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public long valueBytes() {
        return valueBytes;
    }

    @Override
    public void unpack(int from, int count, Column into) {
        for (int row = 0; row < count; row++) {
            into.set(row, value(from + row));
        }
    }

    private @Nullable Object value(int row) {
        if (shared.length > 0) {
            return shared[places[row] & 0xff];
        }
        return places[row] == 0
                ? null
                : ValueEncoding.decode(
                        type, encoded.slice(row == 0 ? 0 : ends[row - 1], ends[row]));
    }
}
