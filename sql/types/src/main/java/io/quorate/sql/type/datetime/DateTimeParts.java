package io.quorate.sql.type.datetime;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeErrors;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/// Which parts of a date and a time a text has told so far. Each is told once.
final class DateTimeParts {
    enum Part {
        YEAR,
        MONTH,
        DAY,
        DAY_OF_YEAR,
        HOUR,
        MINUTE,
        SECOND,
        ZONE,
        SUMMER_TIME,
        HALF_OF_DAY,
        ERA,
        WEEKDAY,
        SPECIAL
    }

    private static final Set<Part> DATE = EnumSet.of(Part.YEAR, Part.MONTH, Part.DAY);
    private static final Set<Part> TIME = EnumSet.of(Part.HOUR, Part.MINUTE, Part.SECOND);

    private final SqlType type;
    private final String text;
    private final Set<Part> known = EnumSet.noneOf(Part.class);

    /// @param type of the value that is read, for the mistakes
    DateTimeParts(SqlType type, String text) {
        this.type = type;
        this.text = text;
    }

    /// 22007 where it was told before.
    void settle(Part part) {
        if (!known.add(part)) {
            throw invalid();
        }
    }

    void settleDate() {
        DATE.forEach(this::settle);
    }

    void settleTime() {
        TIME.forEach(this::settle);
    }

    boolean has(Part part) {
        return known.contains(part);
    }

    boolean hasDate() {
        return known.containsAll(DATE);
    }

    boolean hasNoDate() {
        return Collections.disjoint(known, DATE);
    }

    boolean hasTime() {
        return known.containsAll(TIME);
    }

    boolean hasNoTime() {
        return Collections.disjoint(known, TIME);
    }

    /// Whether a date is all there is, but for a zone.
    boolean hasOnlyDate() {
        Set<Part> others = EnumSet.copyOf(known);
        others.remove(Part.DAY_OF_YEAR);
        others.remove(Part.ZONE);
        return others.equals(DATE);
    }

    /// A whole number without a sign.
    int integer(String digits) {
        if (digits.isEmpty() || !digits.chars().allMatch(c -> DateTimeToken.isDigit((char) c))) {
            throw invalid();
        }
        try {
            return Integer.parseInt(digits);
        } catch (NumberFormatException tooLarge) {
            throw fieldOverflow(false);
        }
    }

    QuorateException invalid() {
        return new QuorateException(
                ErrorCode.INVALID_DATETIME_FORMAT,
                "invalid input syntax for type " + shownType() + ": \"" + text + "\"");
    }

    /// Here, and only here, PostgreSQL leaves `without time zone` out.
    private String shownType() {
        return switch (type.kind()) {
            case TIMESTAMPTZ -> "timestamp with time zone";
            case TIMETZ -> "time with time zone";
            default -> type.name();
        };
    }

    /// @param maybeDateStyle whether day and month may have been taken for each other
    QuorateException fieldOverflow(boolean maybeDateStyle) {
        QuorateException error =
                new QuorateException(
                        ErrorCode.DATETIME_FIELD_OVERFLOW,
                        "date/time field value out of range: \"" + text + "\"");
        return maybeDateStyle
                ? error.withHint("Perhaps you need a different \"datestyle\" setting.")
                : error;
    }

    QuorateException offsetOverflow() {
        return new QuorateException(
                ErrorCode.INVALID_TIME_ZONE_DISPLACEMENT_VALUE,
                "time zone displacement out of range: \"" + text + "\"");
    }

    /// @param what `date out of range` or the like
    QuorateException overflow(String what) {
        return TypeErrors.dateTimeOverflow(what + ": \"" + text + "\"");
    }
}
