package io.quorate.sql.type.datetime;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads intervals in the forms of ISO 8601: `P1Y2M3DT4H5M6S`, `P0001-02-03T04:05:06` and
/// `P00010203T040506`.
final class IntervalIso {
    private static final Pattern NUMBER = Pattern.compile("-?(?:\\d+(?:\\.\\d*)?|\\.\\d+)");
    private static final double NUMBER_MAX = 1e15;

    private final String text;
    private final IntervalSum sum = new IntervalSum();
    private int position = 1;
    private long whole;
    private double fraction;

    /// How many digits the last number began with.
    private int digits;

    private IntervalIso(String text) {
        this.text = text;
    }

    /// Null for what is none; an `ArithmeticException` for what is too long.
    static @Nullable Interval parse(String text) {
        IntervalIso parser = new IntervalIso(text);
        boolean begins = text.length() > 1 && text.startsWith("P");
        return begins && parser.readDate() ? parser.sum.toInterval(false) : null;
    }

    private char next() {
        return position < text.length() ? text.charAt(position++) : 0;
    }

    private boolean readNumber() {
        Matcher number = NUMBER.matcher(text).region(position, text.length());
        if (!number.lookingAt()) {
            return false;
        }
        position = number.end();
        double value = Double.parseDouble(number.group());
        if (Math.abs(value) > NUMBER_MAX) {
            throw new ArithmeticException();
        }
        whole = (long) value;
        fraction = value - whole;
        String unsigned =
                number.group().startsWith("-") ? number.group().substring(1) : number.group();
        digits = unsigned.indexOf('.') < 0 ? unsigned.length() : unsigned.indexOf('.');
        return true;
    }

    private boolean readDate() {
        boolean isFirst = true;
        while (position < text.length()) {
            if (text.charAt(position) == 'T') {
                position++;
                return readTime();
            }
            if (!readNumber()) {
                return false;
            }
            char unit = next();
            switch (unit) {
                case 'Y' -> sum.addYears(whole, fraction, 1);
                case 'M' -> sum.addMonths(whole, fraction);
                case 'W' -> sum.addDays(whole, fraction, 7);
                case 'D' -> sum.addDays(whole, fraction, 1);
                case 'T', 0, '-' -> {
                    return isFirst && readPlainDate(unit);
                }
                default -> {
                    return false;
                }
            }
            isFirst = false;
        }
        return true;
    }

    /// Of eight digits, or years, months and days with hyphens between them.
    ///
    /// @param sign behind the first number, 0 at the end
    private boolean readPlainDate(char sign) {
        if (digits == 8 && sign != '-') {
            sum.addYears(whole / 10_000, 0, 1);
            sum.addMonths(whole / 100 % 100, 0);
            sum.addDays(whole % 100, fraction, 1);
            return sign == 0 || readTime();
        }
        sum.addYears(whole, fraction, 1);
        char behind = sign;
        for (int part = 1; part <= 2 && behind == '-'; part++) {
            if (!readNumber()) {
                return false;
            }
            if (part == 1) {
                sum.addMonths(whole, fraction);
            } else {
                sum.addDays(whole, fraction, 1);
            }
            behind = next();
        }
        return behind == 0 || behind == 'T' && readTime();
    }

    private boolean readTime() {
        boolean isFirst = true;
        while (position < text.length()) {
            if (!readNumber()) {
                return false;
            }
            char unit = next();
            switch (unit) {
                case 'H' -> sum.addTime(whole, fraction, DateTimes.MICROS_PER_HOUR);
                case 'M' -> sum.addTime(whole, fraction, DateTimes.MICROS_PER_MINUTE);
                case 'S' -> sum.addTime(whole, fraction, DateTimes.MICROS_PER_SECOND);
                case 0, ':' -> {
                    return isFirst && readPlainTime(unit);
                }
                default -> {
                    return false;
                }
            }
            isFirst = false;
        }
        return true;
    }

    /// Of six digits, or hours, minutes and seconds with colons between them.
    private boolean readPlainTime(char sign) {
        if (digits == 6 && sign == 0) {
            sum.addTime(whole / 10_000, 0, DateTimes.MICROS_PER_HOUR);
            sum.addTime(whole / 100 % 100, 0, DateTimes.MICROS_PER_MINUTE);
            sum.addTime(whole % 100, fraction, DateTimes.MICROS_PER_SECOND);
            return true;
        }
        sum.addTime(whole, fraction, DateTimes.MICROS_PER_HOUR);
        char behind = sign;
        for (long unit = DateTimes.MICROS_PER_MINUTE;
                unit >= DateTimes.MICROS_PER_SECOND && behind == ':';
                unit /= 60) {
            if (!readNumber()) {
                return false;
            }
            sum.addTime(whole, fraction, unit);
            behind = next();
        }
        return behind == 0;
    }
}
