package io.quorate.sql.vector;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.type.TypeKind;
import org.jspecify.annotations.Nullable;

/// Values of a column in little room, quickly put into a [Column] again. Immutable.
public sealed interface PackedColumn
        permits PackedNumbers, PackedDecimals, PackedDictionary, PackedObjects {
    /// About as much memory as it takes.
    long bytes();

    /// Puts `count` values from one on into a column of the same type, from its row `at` on.
    void unpack(int from, int count, Column into, int at);

    /// The first `count` values.
    static PackedColumn of(Column column, int count) {
        if (column.isNumber()) {
            return PackedNumbers.of(column, count);
        }
        @Nullable ByteSlice[] values = new ByteSlice[count];
        for (int row = 0; row < count; row++) {
            values[row] = column.encoded(row);
        }
        PackedDictionary dictionary = PackedDictionary.of(column.type(), values);
        if (dictionary != null && dictionary.isCompact()) {
            return dictionary;
        }
        PackedDecimals decimals =
                column.type().kind() == TypeKind.NUMERIC ? PackedDecimals.of(values) : null;
        if (decimals != null) {
            return decimals;
        }
        return dictionary == null ? new PackedObjects(values) : dictionary;
    }
}
