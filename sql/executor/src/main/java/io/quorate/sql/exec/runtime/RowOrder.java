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
    private final boolean hasKeys;

    public RowOrder(List<SortKey> keys) {

        this.keys = keys.toArray(SortKey[]::new);
        hasKeys = keys.stream().allMatch(key -> KeyEncoding.isSimple(key.type()));
    }

    @Override
    public int compare(@Nullable Object[] left, @Nullable Object[] right) {
        Cancellation.step();
        for (SortKey key : keys) {
            Object first = left[key.slot()];
            Object second = right[key.slot()];
            int order;
            if (first == null || second == null) {
                if (first == second) {
                    continue;
                }
                order = (first == null) == key.nullsFirst() ? -1 : 1;
            } else {
                order = Datums.compare(key.type(), first, second);
                if (key.descending()) {
                    order = -order;
                }
            }
            if (order != 0) {
                return order;
            }
        }
        return 0;
    }

    @Override
    public boolean hasKeys() {
        return hasKeys;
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
