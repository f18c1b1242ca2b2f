package io.quorate.sql.type.value;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.RangeTypes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeErrors;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.TypedValue;
import io.quorate.sql.type.datetime.DateTimes;
import io.quorate.sql.type.numeric.NumberText;

/// The values of a type between two bounds, or none at all. Ranges of whole numbers and days are kept
/// from an inclusive to an exclusive bound, so that equal sets are equal values.
///
/// @param type the range type
/// @param isEmpty the bounds mean nothing then
public record Range(SqlType type, boolean isEmpty, RangeBound lower, RangeBound upper)
        implements TypedValue, Comparable<Range> {
    /// 22000 where the lower bound is above the upper one.
    public static Range of(SqlType type, RangeBound lower, RangeBound upper) {
        Range range = between(type, lower, upper);
        if (range.isEmpty || !RangeTypes.isDiscrete(type)) {
            return range;
        }
        return between(
                type,
                lower.inclusive() ? lower : next(type, lower),
                upper.inclusive() ? next(type, upper) : upper);
    }

    public static Range empty(SqlType type) {
        return new Range(
                type, true, new RangeBound(null, false, true), new RangeBound(null, false, false));
    }

    private static Range between(SqlType type, RangeBound lower, RangeBound upper) {
        int order = RangeBound.compareValues(RangeTypes.elementOf(type), lower, upper);
        if (order > 0) {
            throw new QuorateException(
                    ErrorCode.DATA_EXCEPTION,
                    "range lower bound must be less than or equal to range upper bound");
        }
        return order == 0 && !(lower.inclusive() && upper.inclusive())
                ? empty(type)
                : new Range(type, false, lower, upper);
    }

    /// The same cut by way of the next value. No end has one, nor has an infinite date.
    private static RangeBound next(SqlType type, RangeBound bound) {
        SqlType subtype = RangeTypes.elementOf(type);
        if (bound.value() == null) {
            return bound;
        }
        long value = (Long) bound.value();
        if (subtype.kind() == TypeKind.DATE) {
            if (!DateTimes.isDateFinite(value)) {
                return bound;
            }
            DateTimes.checkDate(value + 1);
        } else if (value == NumberText.maximum(subtype)) {
            throw TypeErrors.outOfRange(subtype);
        }
        return new RangeBound(value + 1, !bound.inclusive(), bound.lower());
    }

    /// The empty range is before all others; else by the lower bounds, then by the upper ones.
    @Override
    public int compareTo(Range other) {
        if (isEmpty || other.isEmpty) {
            return Boolean.compare(other.isEmpty, isEmpty);
        }
        int order = compare(lower, other.lower);
        return order != 0 ? order : compare(upper, other.upper);
    }

    int hash() {
        return isEmpty ? 1 : 31 * hash(lower) + hash(upper);
    }

    private int hash(RangeBound bound) {
        Object value = bound.value();
        int hash = value == null ? 0 : Datums.hash(RangeTypes.elementOf(type), value);
        return 2 * hash + (bound.inclusive() ? 1 : 0);
    }

    public boolean holds(Object value) {
        return !isEmpty
                && compare(lower, new RangeBound(value, true, true)) <= 0
                && compare(upper, new RangeBound(value, true, false)) >= 0;
    }

    public boolean contains(Range other) {
        return other.isEmpty
                || !isEmpty && compare(lower, other.lower) <= 0 && compare(upper, other.upper) >= 0;
    }

    public boolean overlaps(Range other) {
        return !isEmpty
                && !other.isEmpty
                && compare(lower, other.upper) <= 0
                && compare(other.lower, upper) <= 0;
    }

    /// Whether it ends where the other has not begun.
    public boolean isBefore(Range other) {
        return !isEmpty && !other.isEmpty && compare(upper, other.lower) < 0;
    }

    /// Whether it does not go on beyond the end of the other.
    public boolean endsWithin(Range other) {
        return !isEmpty && !other.isEmpty && compare(upper, other.upper) <= 0;
    }

    /// Whether it does not begin before the other.
    public boolean beginsWithin(Range other) {
        return !isEmpty && !other.isEmpty && compare(lower, other.lower) >= 0;
    }

    /// Whether there is neither a value between the two nor one in both.
    public boolean isAdjacentTo(Range other) {
        return !isEmpty && !other.isEmpty && (meet(upper, other.lower) || meet(other.upper, lower));
    }

    private boolean meet(RangeBound end, RangeBound start) {
        int order = RangeBound.compareValues(RangeTypes.elementOf(type), end, start);
        if (order == 0) {
            return end.inclusive() != start.inclusive();
        }
        return order < 0
                && RangeTypes.isDiscrete(type)
                && of(type, end.turned(), start.turned()).isEmpty;
    }

    /// What is in both.
    public Range intersection(Range other) {
        if (!overlaps(other)) {
            return empty(type);
        }
        return of(
                type,
                compare(lower, other.lower) >= 0 ? lower : other.lower,
                compare(upper, other.upper) <= 0 ? upper : other.upper);
    }

    /// The smallest range with all of both, and what is between them.
    public Range merged(Range other) {
        if (isEmpty || other.isEmpty) {
            return isEmpty ? other : this;
        }
        return of(
                type,
                compare(lower, other.lower) < 0 ? lower : other.lower,
                compare(upper, other.upper) > 0 ? upper : other.upper);
    }

    /// 22000 where there is something between the two.
    public Range union(Range other) {
        if (!isEmpty && !other.isEmpty && !overlaps(other) && !isAdjacentTo(other)) {
            throw notContiguous("union");
        }
        return merged(other);
    }

    /// 22000 where two pieces are left.
    public Range minus(Range other) {
        if (!overlaps(other)) {
            return this;
        }
        Range below = before(other);
        Range above = after(other);
        if (!below.isEmpty && !above.isEmpty) {
            throw notContiguous("difference");
        }
        return below.isEmpty ? above : below;
    }

    /// The part below the beginning of a range that overlaps.
    Range before(Range other) {
        return compare(lower, other.lower) < 0
                ? of(type, lower, other.lower.turned())
                : empty(type);
    }

    /// The part above the end of a range that overlaps.
    Range after(Range other) {
        return compare(upper, other.upper) > 0
                ? of(type, other.upper.turned(), upper)
                : empty(type);
    }

    private int compare(RangeBound left, RangeBound right) {
        return RangeBound.compare(RangeTypes.elementOf(type), left, right);
    }

    private static QuorateException notContiguous(String what) {
        return new QuorateException(
                ErrorCode.DATA_EXCEPTION, "result of range " + what + " would not be contiguous");
    }
}
