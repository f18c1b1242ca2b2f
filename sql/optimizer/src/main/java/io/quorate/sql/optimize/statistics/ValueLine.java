package io.quorate.sql.optimize.statistics;

import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.datetime.DateTimes;
import io.quorate.sql.type.numeric.Numeric;
import org.jspecify.annotations.Nullable;

/// Where values stand on a line, so that one can guess how much lies between two of them. Values of
/// different types may stand on the same.
enum ValueLine {
    NUMBERS,
    /// In microseconds.
    TIMES;

    /// Null for types whose values have an order, but no distance that matters.
    static @Nullable ValueLine of(SqlType type) {
        return switch (type.kind()) {
            case INT2, INT4, INT8, NUMERIC, FLOAT4, FLOAT8 -> NUMBERS;
            case DATE, TIMESTAMP, TIMESTAMPTZ -> TIMES;
            default -> null;
        };
    }

    static boolean haveBoth(SqlType left, SqlType right) {
        ValueLine line = of(left);
        return line != null && line == of(right);
    }

    /// Whether every value of one type has its place in another, so that a cast changes no order.
    static boolean isWidening(SqlType from, SqlType to) {
        return haveBoth(from, to) && precision(from) <= precision(to);
    }

    private static int precision(SqlType type) {
        return switch (type.kind()) {
            case INT2, INT4, INT8, DATE -> 0;
            default -> 1;
        };
    }

    /// @param type of the value, which is on a line
    static double place(SqlType type, Object value) {
        return switch (type.kind()) {
            case NUMERIC -> ((Numeric) value).toDouble();
            case DATE -> (double) (Long) value * DateTimes.MICROS_PER_DAY;
            default -> ((Number) value).doubleValue();
        };
    }
}
