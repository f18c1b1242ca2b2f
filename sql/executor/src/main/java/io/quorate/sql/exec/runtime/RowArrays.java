package io.quorate.sql.exec.runtime;

import org.jspecify.annotations.Nullable;

/// Operations on rows, which are arrays of values.
public final class RowArrays {
    private RowArrays() {}

    /// A row followed by another.
    public static @Nullable Object[] joined(@Nullable Object[] left, @Nullable Object[] right) {
        @Nullable Object[] row = new Object[left.length + right.length];
        System.arraycopy(left, 0, row, 0, left.length);
        System.arraycopy(right, 0, row, left.length, right.length);
        return row;
    }
}
