package io.quorate.sql.type.value;

import io.quorate.sql.type.SqlType;
import org.jspecify.annotations.Nullable;

/// One end of a range.
///
/// @param value null for none: the range is without an end there
/// @param inclusive whether the value itself is in the range; false where there is no value
/// @param lower whether the range begins here
public record RangeBound(@Nullable Object value, boolean inclusive, boolean lower) {
    public RangeBound {
        inclusive = inclusive && value != null;
    }

    public boolean isInfinite() {
        return value == null;
    }

    /// The other side of the same cut: what ended there begins here.
    RangeBound turned() {
        return new RangeBound(value, !inclusive, !lower);
    }

    /// By the values alone, `(1` being equal to `[1` and `1]`.
    static int compareValues(SqlType subtype, RangeBound left, RangeBound right) {
        if (left.value == null || right.value == null) {
            return Integer.compare(left.side(), right.side());
        }
        return Datums.compare(subtype, left.value, right.value);
    }

    /// By where the ranges begin and end: `1)` is before `[1`, which is as far as `1]`, which is before
    /// `(1`.
    static int compare(SqlType subtype, RangeBound left, RangeBound right) {
        int order = compareValues(subtype, left, right);
        return order != 0 ? order : Integer.compare(left.edge(), right.edge());
    }

    /// -1 for the end below all values, 1 for that above them.
    private int side() {
        return value != null ? 0 : lower ? -1 : 1;
    }

    /// Whether the cut is before the value (-1), on it or behind it.
    private int edge() {
        return inclusive || value == null ? 0 : lower ? 1 : -1;
    }
}
