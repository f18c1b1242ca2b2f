package io.quorate.sql.vector;

/// Values of a column in little room, quickly put into a [Column] again. Immutable.
public sealed interface PackedColumn permits PackedNumbers, PackedObjects {
    /// About as much memory as it takes.
    long bytes();

    /// How long its values are one by one.
    long valueBytes();

    /// Puts `count` values from one on into the front of a column of the same type.
    void unpack(int from, int count, Column into);

    /// The first `count` values.
    static PackedColumn of(Column column, int count) {
        return column.isNumber()
                ? PackedNumbers.of(column, count)
                : PackedObjects.of(column, count);
    }
}
