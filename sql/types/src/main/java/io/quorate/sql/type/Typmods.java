package io.quorate.sql.type;

import java.util.List;

/// PostgreSQL's coding of type modifiers, which clients see in RowDescription and `atttypmod`.
public final class Typmods {
    public static final int NONE = -1;
    public static final int NUMERIC_PRECISION_MAX = 1000;
    public static final int NUMERIC_SCALE_MIN = -1000;
    public static final int NUMERIC_SCALE_MAX = 1000;
    public static final int LENGTH_MAX = 10_485_760;

    /// Of `vector(n)` and `halfvec(n)`, whose modifier is `n` itself.
    public static final int DIMENSIONS_MAX = 16_000;

    /// Seconds of an interval as they are.
    public static final int INTERVAL_FULL_PRECISION = 0xffff;

    public static final int INTERVAL_MONTH = 1 << 1;
    public static final int INTERVAL_YEAR = 1 << 2;
    public static final int INTERVAL_DAY = 1 << 3;
    public static final int INTERVAL_HOUR = 1 << 10;
    public static final int INTERVAL_MINUTE = 1 << 11;
    public static final int INTERVAL_SECOND = 1 << 12;

    private static final List<String> INTERVAL_FIELDS =
            List.of("year", "month", "day", "hour", "minute", "second");
    private static final int[] INTERVAL_BITS = {
        INTERVAL_YEAR, INTERVAL_MONTH, INTERVAL_DAY, INTERVAL_HOUR, INTERVAL_MINUTE, INTERVAL_SECOND
    };
    private static final int HEADER = 4;
    private static final int INTERVAL_FULL_RANGE = 0x7fff;

    private Typmods() {}

    /// `varchar(n)` and `char(n)`.
    public static int ofLength(int length) {
        return length + HEADER;
    }

    public static int length(int typmod) {
        return typmod - HEADER;
    }

    public static int ofNumeric(int precision, int scale) {
        return ((precision << 16) | (scale & 0x7ff)) + HEADER;
    }

    public static int numericPrecision(int typmod) {
        return ((typmod - HEADER) >> 16) & 0xffff;
    }

    /// -1000 to 1000.
    public static int numericScale(int typmod) {
        return (((typmod - HEADER) & 0x7ff) ^ 1024) - 1024;
    }

    /// `interval(p)`.
    public static int ofInterval(int precision) {
        return (INTERVAL_FULL_RANGE << 16) | precision;
    }

    /// `interval hour to second(p)` and the like.
    ///
    /// @param range the sum of `INTERVAL_YEAR` to `INTERVAL_SECOND` for the fields kept
    public static int ofInterval(int range, int precision) {
        return (range << 16) | precision;
    }

    /// As above, with the fields by their names.
    ///
    /// @param modifiers the precision of the seconds, if one is written
    public static int ofInterval(String fields, List<Integer> modifiers) {
        int precision =
                modifiers.isEmpty() ? INTERVAL_FULL_PRECISION : Math.min(modifiers.getFirst(), 6);
        return ofInterval(intervalRange(fields), precision);
    }

    /// The fields kept, all of them where nothing is said.
    public static int intervalRange(int typmod) {
        return typmod == NONE ? INTERVAL_FULL_RANGE : (typmod >> 16) & INTERVAL_FULL_RANGE;
    }

    /// `year to month` for the fields from the first to the last.
    private static int intervalRange(String fields) {
        List<String> ends = List.of(fields.split(" to "));
        int range = 0;
        for (int i = INTERVAL_FIELDS.indexOf(ends.getFirst());
                i <= INTERVAL_FIELDS.indexOf(ends.getLast());
                i++) {
            range |= INTERVAL_BITS[i];
        }
        return range;
    }

    /// The fields kept, as [#intervalRange] reads them; empty for all of them.
    public static String intervalFields(int typmod) {
        int range = intervalRange(typmod);
        if (range == INTERVAL_FULL_RANGE) {
            return "";
        }
        String first = "";
        String last = "";
        for (int i = 0; i < INTERVAL_BITS.length; i++) {
            if ((range & INTERVAL_BITS[i]) != 0) {
                last = INTERVAL_FIELDS.get(i);
                first = first.isEmpty() ? last : first;
            }
        }
        return first.equals(last) ? first : first + " to " + last;
    }

    /// The digits after the point of an interval's seconds, 6 where nothing is said.
    public static int intervalPrecision(int typmod) {
        int precision = typmod & 0xffff;
        return typmod == NONE || precision == INTERVAL_FULL_PRECISION ? 6 : precision;
    }
}
