package io.quorate.sql.type.datetime;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.SessionFormat.IntervalStyle;
import io.quorate.sql.type.Typmods;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reads intervals: `1 day 2:03:04 ago`, the SQL standard's `1-2` and `3 4:05`, and what
/// [IntervalIso] reads.
///
/// The tokens are read from the last to the first, so that a unit is known before its number. A number
/// without a unit takes the last field that the type keeps; before a time or hours it is days.
public final class IntervalParser {
    private enum Unit {
        MICROSECOND,
        MILLISECOND,
        SECOND,
        MINUTE,
        HOUR,
        DAY,
        WEEK,
        MONTH,
        /// A word that numbers do not go before: `quarter`, `ago`.
        NONE,
        YEAR,
        DECADE,
        CENTURY,
        MILLENNIUM
    }

    private static final Set<Unit> SECONDS =
            EnumSet.of(Unit.MICROSECOND, Unit.MILLISECOND, Unit.SECOND);
    private static final Set<Unit> TIME = EnumSet.range(Unit.MICROSECOND, Unit.HOUR);

    private final int range;
    private final IntervalSum sum = new IntervalSum();
    private final Set<Unit> known = EnumSet.noneOf(Unit.class);
    private @Nullable Unit unit;
    private boolean isNegative;
    private boolean isAgo;

    private IntervalParser(int range) {
        this.range = range;
    }

    /// 22007 for what is no interval, 22015 and 22008 for what is too long.
    public static Interval parse(String text, int typmod, IntervalStyle style) {
        IntervalParser parser = new IntervalParser(Typmods.intervalRange(typmod));
        Interval value;
        try {
            List<DateTimeToken> tokens = DateTimeToken.cut(text);
            value =
                    tokens != null && parser.read(tokens, style)
                            ? parser.sum.toInterval(parser.isAgo)
                            : IntervalIso.parse(text);
        } catch (ArithmeticException overflow) {
            throw outOfRange(text);
        }
        if (value == null) {
            throw new QuorateException(
                    ErrorCode.INVALID_DATETIME_FORMAT,
                    "invalid input syntax for type interval: \"" + text + "\"");
        }
        return IntervalText.fit(value, typmod);
    }

    static QuorateException outOfRange(String text) {
        return new QuorateException(
                ErrorCode.INTERVAL_FIELD_OVERFLOW,
                "interval field value out of range: \"" + text + "\"");
    }

    /// False where it is no interval in words.
    private boolean read(List<DateTimeToken> tokens, IntervalStyle style) {
        // The standard means a sign before the first part for all, unless others have theirs.
        isNegative =
                style == IntervalStyle.SQL_STANDARD
                        && !tokens.isEmpty()
                        && tokens.getFirst().text().startsWith("-")
                        && tokens.stream().skip(1).noneMatch(token -> isSigned(token.text()));
        for (int i = tokens.size() - 1; i >= 0; i--) {
            DateTimeToken token = tokens.get(i);
            boolean fits =
                    switch (token.kind()) {
                        case TIME -> readTime(token.text(), 1);
                        case SIGNED -> readSigned(token.text());
                        case DATE, NUMBER -> readNumber(token.text());
                        case WORD, SIGNED_WORD -> readUnit(token.text());
                    };
            if (!fits) {
                return false;
            }
        }
        return !known.isEmpty();
    }

    private static boolean isSigned(String token) {
        return token.startsWith("-") || token.startsWith("+");
    }

    private boolean settle(Set<Unit> units) {
        for (Unit each : units) {
            if (!known.add(each)) {
                return false;
            }
        }
        return true;
    }

    private boolean readSigned(String signed) {
        int sign = signed.startsWith("-") ? -1 : 1;
        return signed.indexOf(':') > 0 ? readTime(signed.substring(1), sign) : readNumber(signed);
    }

    /// `4:05` is hours and minutes, unless the range is `minute to second` or the second part has a fraction.
    private boolean readTime(String time, int sign) {
        int point = time.indexOf('.');
        String[] parts = (point < 0 ? time : time.substring(0, point)).split(":", -1);
        if (parts.length > 3 || point >= 0 && time.indexOf(':', point) >= 0) {
            return false;
        }
        boolean hasNoHour = parts.length == 2 && (point >= 0 || isMinuteToSecond());
        int first = hasNoHour ? 1 : 0;
        long hours = hasNoHour ? 0 : number(parts[0]);
        long minutes = number(parts[1 - first]);
        long seconds = parts.length + first > 2 ? number(parts[2 - first]) : 0;
        if (minutes > 59 || seconds > 60) {
            throw new ArithmeticException();
        }
        int direction = isNegative ? -1 : sign;
        sum.clearTime();
        sum.addTime(hours * direction, 0, DateTimes.MICROS_PER_HOUR);
        sum.addTime(minutes * direction, 0, DateTimes.MICROS_PER_MINUTE);
        double fraction = point < 0 ? 0 : Double.parseDouble("0" + time.substring(point));
        sum.addMicros((long) Math.rint(fraction * 1_000_000) * direction);
        sum.addTime(seconds * direction, 0, DateTimes.MICROS_PER_SECOND);
        unit = Unit.DAY;
        return settle(TIME);
    }

    private boolean isMinuteToSecond() {
        return range == (Typmods.INTERVAL_MINUTE | Typmods.INTERVAL_SECOND);
    }

    private static long number(String digits) {
        return digits.isEmpty() ? 0 : parse(digits);
    }

    private static long parse(String digits) {
        try {
            return Long.parseLong(digits);
        } catch (NumberFormatException tooLong) {
            throw new ArithmeticException();
        }
    }

    /// `12`, `-1.5` and `1-2`, which is years and months.
    private boolean readNumber(String number) {
        int end = isSigned(number) ? 1 : 0;
        while (end < number.length() && DateTimeToken.isDigit(number.charAt(end))) {
            end++;
        }
        String rest = number.substring(end);
        boolean negative = number.startsWith("-") || isNegative;
        String digits = number.substring(isSigned(number) ? 1 : 0, end);
        long value = digits.isEmpty() ? 0 : parse(negative ? "-" + digits : digits);
        if (rest.startsWith("-")) {
            String months = rest.substring(1);
            if (!months.chars().allMatch(c -> DateTimeToken.isDigit((char) c))) {
                return false;
            }
            long more = number(months);
            if (more > 11) {
                throw new ArithmeticException();
            }
            sum.addMonths(
                    Math.addExact(Math.multiplyExact(value, 12L), negative ? -more : more), 0);
            unit = Unit.MONTH;
            return settle(EnumSet.of(Unit.MONTH));
        }
        if (!rest.isEmpty() && !rest.matches("\\.\\d*")) {
            return false;
        }
        double fraction = rest.length() < 2 ? 0 : Double.parseDouble("0" + rest);
        return add(unit == null ? defaultUnit() : unit, value, negative ? -fraction : fraction);
    }

    private boolean add(Unit of, long value, double fraction) {
        unit = of;
        switch (of) {
            case MICROSECOND -> sum.addTime(value, fraction, 1);
            case MILLISECOND -> sum.addTime(value, fraction, 1000);
            case SECOND -> sum.addTime(value, fraction, DateTimes.MICROS_PER_SECOND);
            case MINUTE -> sum.addTime(value, fraction, DateTimes.MICROS_PER_MINUTE);
            case HOUR -> {
                sum.addTime(value, fraction, DateTimes.MICROS_PER_HOUR);
                unit = Unit.DAY;
            }
            case DAY -> sum.addDays(value, fraction, 1);
            case WEEK -> sum.addDays(value, fraction, 7);
            case MONTH -> sum.addMonths(value, fraction);
            case NONE -> {
                return false;
            }
            case YEAR -> sum.addYears(value, fraction, 1);
            case DECADE -> sum.addYears(value, fraction, 10);
            case CENTURY -> sum.addYears(value, fraction, 100);
            case MILLENNIUM -> sum.addYears(value, fraction, 1000);
        }
        return settle(of == Unit.SECOND && fraction != 0 ? SECONDS : EnumSet.of(of));
    }

    private Unit defaultUnit() {
        if ((range & Typmods.INTERVAL_SECOND) != 0) {
            return Unit.SECOND;
        }
        if ((range & Typmods.INTERVAL_MINUTE) != 0) {
            return Unit.MINUTE;
        }
        if ((range & Typmods.INTERVAL_HOUR) != 0) {
            return Unit.HOUR;
        }
        if ((range & Typmods.INTERVAL_DAY) != 0) {
            return Unit.DAY;
        }
        return (range & Typmods.INTERVAL_MONTH) != 0 ? Unit.MONTH : Unit.YEAR;
    }

    private boolean readUnit(String word) {
        if (word.equals("ago")) {
            isAgo = true;
            unit = Unit.NONE;
            return true;
        }
        // Further characters are not looked at.
        unit =
                switch (word.length() > 10 ? word.substring(0, 10) : word) {
                    case "us", "usec", "usecs", "useconds", "microsecon" -> Unit.MICROSECOND;
                    case "ms", "msec", "msecs", "mseconds", "millisecon" -> Unit.MILLISECOND;
                    case "s", "sec", "secs", "second", "seconds" -> Unit.SECOND;
                    case "m", "min", "mins", "minute", "minutes" -> Unit.MINUTE;
                    case "h", "hr", "hrs", "hour", "hours" -> Unit.HOUR;
                    case "d", "day", "days" -> Unit.DAY;
                    case "w", "week", "weeks" -> Unit.WEEK;
                    case "mon", "mons", "month", "months" -> Unit.MONTH;
                    case "qtr", "quarter" -> Unit.NONE;
                    case "y", "yr", "yrs", "year", "years" -> Unit.YEAR;
                    case "dec", "decs", "decade", "decades" -> Unit.DECADE;
                    case "c", "cent", "century", "centuries" -> Unit.CENTURY;
                    case "mil", "mils", "millennia", "millennium" -> Unit.MILLENNIUM;
                    default -> null;
                };
        return unit != null;
    }
}
