package io.quorate.sql.exec.runtime;

import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.exec.spill.SortOrder;
import io.quorate.sql.type.encoding.KeyEncoding;
import io.quorate.sql.type.value.Datums;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The order of rows by sort keys.
public final class RowOrder implements SortOrder {
    /// Values begin with neither, whichever way round.
    private static final int NULL_FIRST = 0x00;

    private static final int NULL_LAST = 0xff;

    private final SortKey[] keys;

    public RowOrder(List<SortKey> keys) {

        this.keys = keys.toArray(SortKey[]::new);
    }

    @Override
    public int compare(@Nullable Object[] left, @Nullable Object[] right) {
        Cancellation.step();
        for (SortKey key : keys) {
            int order = compare(key, left[key.slot()], right[key.slot()]);
            if (order != 0) {
                return order;
            }
        }
        return 0;
    }

    /// Whether every row with this value of the first key sorts after the given row.
    public boolean startsAfter(@Nullable Object value, @Nullable Object[] row) {
        return compare(keys[0], value, row[keys[0].slot()]) > 0;
    }

    private static int compare(SortKey key, @Nullable Object first, @Nullable Object second) {
        if (first == null || second == null) {
            return first == second ? 0 : (first == null) == key.nullsFirst() ? -1 : 1;
        }
        int order = Datums.compare(key.type(), first, second);
        return key.descending() ? -order : order;
    }

    @Override
    public boolean hasKeys() {
        for (SortKey key : keys) {
            if (!KeyEncoding.isSimple(key.type())) {
                return false;
            }
        }
        return true;
    }

    @Override
    public void writeKey(@Nullable Object[] row, ByteWriter out) {
        for (SortKey key : keys) {
            Object value = row[key.slot()];
            if (value == null) {
                out.putByte(key.nullsFirst() ? NULL_FIRST : NULL_LAST);
                continue;
            }
            int start = out.length();
            KeyEncoding.encode(key.type(), value, out);
            if (key.descending()) {
                byte[] bytes = out.backingArray();
                for (int i = start; i < out.length(); i++) {
                    bytes[i] = (byte) ~bytes[i];
                }
            }
        }
    }
}
