package io.quorate.sql.exec.runtime;

import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.value.Datums;
import io.quorate.sql.type.value.HeapSize;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Values as a key of a hash table, by the equality of their types; NULL equals NULL.
public final class GroupKey {
    private static final int OBJECT_BYTES = 24;

    private final SqlType[] types;
    private final @Nullable Object[] values;
    private final int hash;

    public GroupKey(SqlType[] types, @Nullable Object[] values) {
        this.types = types;
        this.values = values;
        hash = hash(types, values);
    }

    /// Equal for equal values.
    public static int hash(SqlType[] types, @Nullable Object[] values) {
        int sum = 1;
        for (int i = 0; i < types.length; i++) {
            sum = 31 * sum + hash(types[i], values[i]);
        }
        return sum;
    }

    /// Numbers are the most frequent keys, and equal for all types that have them as values.
    private static int hash(SqlType type, @Nullable Object value) {
        return value instanceof Long number
                ? number.hashCode()
                : value == null ? 0 : Datums.hash(type, value);
    }

    public @Nullable Object[] values() {
        return values;
    }

    /// With its values.
    public long heapBytes() {
        return OBJECT_BYTES + HeapSize.of(values);
    }

    /// Whether one of the values is NULL.
    public static boolean hasNull(@Nullable Object[] values) {
        for (Object value : values) {
            if (value == null) {
                return true;
            }
        }
        return false;
    }

    public static SqlType[] types(List<SqlType> types) {
        return types.toArray(SqlType[]::new);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof GroupKey that
                && hash == that.hash
                && equal(types, values, that.values, 0);
    }

    /// Whether values are equal to those that begin at a place of `others`.
    static boolean equal(
            SqlType[] types, @Nullable Object[] values, @Nullable Object[] others, int from) {
        for (int i = 0; i < types.length; i++) {
            Object left = values[i];
            Object right = others[from + i];
            if (left instanceof Long number) {
                if (!number.equals(right)) {
                    return false;
                }
            } else if (left == null || right == null) {
                if (left != right) {
                    return false;
                }
            } else if (!Datums.equal(types[i], left, right)) {
                return false;
            }
        }
        return true;
    }

    @Override
    public int hashCode() {
        return hash;
    }
}
