package io.quorate.sql.exec.join;

import io.quorate.sql.exec.runtime.GroupKey;
import io.quorate.sql.exec.runtime.Groups;
import io.quorate.sql.exec.runtime.JoinKeys;
import io.quorate.sql.function.Accumulator;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.value.HeapSize;
import java.util.Arrays;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// As [NumberedEntries], for keys of any values.
final class KeyedEntries {
    private static final int FIRST_KEYS = 16;
    private static final Accumulator[] NO_CALLS = {};

    private final SqlType[] types;
    private final Groups keys;

    /// The last row of each key.
    private int[] lasts = new int[FIRST_KEYS];

    KeyedEntries(SqlType[] types) {
        this.types = types;
        keys = new Groups(types, 0);
    }

    /// For each row at the most, without what its values lead to besides numbers.
    static long bytesOf(int values) {
        return Groups.bytesOf(values, 0) + 2 * Integer.BYTES + values * HeapSize.of(Long.MAX_VALUE);
    }

    /// @return the row before it with the same key; -1 if there is none
    int add(@Nullable Object[] values, int row) {
        int hash = GroupKey.hash(types, values);
        int key = keys.find(hash, values);
        if (key >= 0) {
            int before = lasts[key];
            lasts[key] = row;
            return before;
        }
        key = keys.add(hash, values, NO_CALLS);
        if (key == lasts.length) {
            lasts = Arrays.copyOf(lasts, 2 * key);
        }
        lasts[key] = row;
        return -1;
    }

    /// The last row with the key; -1 if there is none.
    int last(@Nullable Object[] values) {
        int key = keys.find(GroupKey.hash(types, values), values);
        return key < 0 ? -1 : lasts[key];
    }

    /// The numbers that a value of the keys has.
    JoinKeys.Numbers numbers(int position) {
        return new JoinKeys.Numbers() {
            @Override
            public int count() {
                return keys.size();
            }

            @Override
            public void forEach(LongConsumer taker) {
                for (int key = 0; key < keys.size(); key++) {
                    if (keys.value(key, position) instanceof Long number) {
                        taker.accept(number);
                    }
                }
            }
        };
    }
}
