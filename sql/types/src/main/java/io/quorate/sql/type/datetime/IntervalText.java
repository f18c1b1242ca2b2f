package io.quorate.sql.type.datetime;

import io.quorate.sql.type.SessionFormat.IntervalStyle;
import io.quorate.sql.type.Typmods;

/// Intervals as text, in the four styles of `IntervalStyle`, and fitted to the fields and digits of a
/// modifier.
///
/// | Style | |
/// |---|---|
/// | postgres | `1 year 2 mons -3 days +04:05:06` |
/// | postgres_verbose | `@ 1 year 2 mons -3 days 4 hours 5 mins 6 secs` |
/// | sql_standard | `+1-2 -3 +4:05:06` |
/// | iso_8601 | `P1Y2M-3DT4H5M6S` |
public final class IntervalText {
    /// An interval taken apart; every part has the sign of the one it comes from.
    private record Parts(
            int years, int months, long days, long hours, long minutes, long seconds, long micros) {
        static Parts of(Interval span) {
            long time = span.micros();
            return new Parts(
                    span.months() / 12,
                    span.months() % 12,
                    span.days(),
                    time / DateTimes.MICROS_PER_HOUR,
                    time / DateTimes.MICROS_PER_MINUTE % 60,
                    time / DateTimes.MICROS_PER_SECOND % 60,
                    time % DateTimes.MICROS_PER_SECOND);
        }

        boolean hasTime() {
            return hours != 0 || minutes != 0 || hasSeconds();
        }

        boolean hasSeconds() {
            return seconds != 0 || micros != 0;
        }
    }

    private IntervalText() {}

    /// Leaves out the fields that the modifier does not keep and rounds the seconds.
    public static Interval fit(Interval value, int typmod) {
        int fields = Typmods.intervalRange(typmod);
        int months = value.months();
        int days = value.days();
        long micros = value.micros();
        if (fields != Typmods.intervalRange(Typmods.NONE)) {
            if (fields == Typmods.INTERVAL_YEAR) {
                return new Interval(months / 12 * 12, 0, 0);
            }
            if ((fields & (Typmods.INTERVAL_DAY - 1)) == fields) {
                return new Interval(months, 0, 0);
            }
            if (fields == Typmods.INTERVAL_DAY) {
                micros = 0;
            } else if ((fields & (Typmods.INTERVAL_MINUTE | Typmods.INTERVAL_SECOND)) == 0) {
                micros = micros / DateTimes.MICROS_PER_HOUR * DateTimes.MICROS_PER_HOUR;
            } else if ((fields & Typmods.INTERVAL_SECOND) == 0) {
                micros = micros / DateTimes.MICROS_PER_MINUTE * DateTimes.MICROS_PER_MINUTE;
            }
        }
        micros = DateTimes.roundMicros(micros, Typmods.intervalPrecision(typmod));
        return new Interval(months, days, micros);
    }

    public static String format(Interval interval, IntervalStyle style) {
        Parts parts = Parts.of(interval);
        return switch (style) {
            case POSTGRES -> postgres(interval, parts);
            case POSTGRES_VERBOSE -> verbose(parts);
            case SQL_STANDARD -> sqlStandard(interval, parts);
            case ISO_8601 -> iso8601(parts);
        };
    }

    private static String postgres(Interval interval, Parts parts) {
        StringBuilder out = new StringBuilder();
        boolean before = appendPart(out, parts.years(), "year", false);
        before = appendPart(out, parts.months(), "mon", before);
        before = appendPart(out, parts.days(), "day", before);
        if (out.isEmpty() || parts.hasTime()) {
            if (!out.isEmpty()) {
                out.append(' ');
            }
            out.append(interval.micros() < 0 ? "-" : before ? "+" : "");
            DateTimeText.appendPadded(out, Math.abs(parts.hours()), 2);
            appendMinutesAndSeconds(out, parts);
        }
        return out.toString();
    }

    /// Answers whether the next part must show its plus sign: it does after a negative one.
    private static boolean appendPart(StringBuilder out, long value, String unit, boolean before) {
        if (value == 0) {
            return before;
        }
        if (!out.isEmpty()) {
            out.append(' ');
        }
        if (before && value > 0) {
            out.append('+');
        }
        out.append(value).append(' ').append(unit).append(value == 1 ? "" : "s");
        return value < 0;
    }

    private static void appendMinutesAndSeconds(StringBuilder out, Parts parts) {
        DateTimeText.appendPadded(out.append(':'), Math.abs(parts.minutes()), 2);
        DateTimeText.appendPadded(out.append(':'), Math.abs(parts.seconds()), 2);
        DateTimeText.appendFraction(out, Math.abs(parts.micros()));
    }

    /// The first part is shown without a sign; if it is negative, all signs are turned over and `ago` ends
    /// the text.
    private static String verbose(Parts parts) {
        StringBuilder out = new StringBuilder("@");
        long[] values = {
            parts.years(), parts.months(), parts.days(), parts.hours(), parts.minutes()
        };
        String[] units = {"year", "mon", "day", "hour", "min"};
        boolean ago = false;
        boolean isFirst = true;
        for (int i = 0; i < values.length; i++) {
            if (values[i] != 0) {
                ago = isFirst ? values[i] < 0 : ago;
                isFirst = false;
                long shown = ago ? -values[i] : values[i];
                out.append(' ').append(shown).append(' ').append(units[i]);
                out.append(shown == 1 ? "" : "s");
            }
        }
        if (parts.hasSeconds()) {
            boolean negative = parts.seconds() < 0 || parts.micros() < 0;
            ago = isFirst ? negative : ago;
            isFirst = false;
            out.append(negative == ago ? " " : " -");
            appendSeconds(out, parts);
            boolean isOne = Math.abs(parts.seconds()) == 1 && parts.micros() == 0;
            out.append(isOne ? " sec" : " secs");
        }
        return out.append(isFirst ? " 0" : "").append(ago ? " ago" : "").toString();
    }

    private static void appendSeconds(StringBuilder out, Parts parts) {
        out.append(Math.abs(parts.seconds()));
        DateTimeText.appendFraction(out, Math.abs(parts.micros()));
    }

    /// The standard knows years and months, or days and time, with one sign before them. What is no such
    /// interval shows all parts, each with its sign.
    private static String sqlStandard(Interval interval, Parts parts) {
        int months = interval.months();
        int days = interval.days();
        long time = interval.micros();
        if (months == 0 && days == 0 && time == 0) {
            return "0";
        }
        StringBuilder out = new StringBuilder();
        boolean hasNegative = months < 0 || days < 0 || time < 0;
        boolean hasPositive = months > 0 || days > 0 || time > 0;
        if (hasNegative && hasPositive || months != 0 && (days != 0 || time != 0)) {
            appendYearsAndMonths(out.append(months < 0 ? '-' : '+'), parts);
            out.append(days < 0 ? " -" : " +").append(Math.abs(parts.days()));
            out.append(time < 0 ? " -" : " +").append(Math.abs(parts.hours()));
            appendMinutesAndSeconds(out, parts);
            return out.toString();
        }
        out.append(hasNegative ? "-" : "");
        if (months != 0) {
            appendYearsAndMonths(out, parts);
            return out.toString();
        }
        out.append(days == 0 ? "" : Math.abs(parts.days()) + " ").append(Math.abs(parts.hours()));
        appendMinutesAndSeconds(out, parts);
        return out.toString();
    }

    private static void appendYearsAndMonths(StringBuilder out, Parts parts) {
        out.append(Math.abs(parts.years())).append('-').append(Math.abs(parts.months()));
    }

    private static String iso8601(Parts parts) {
        StringBuilder out = new StringBuilder("P");
        appendIso(out, parts.years(), 'Y');
        appendIso(out, parts.months(), 'M');
        appendIso(out, parts.days(), 'D');
        if (parts.hasTime()) {
            appendIso(out.append('T'), parts.hours(), 'H');
            appendIso(out, parts.minutes(), 'M');
        }
        if (parts.hasSeconds()) {
            out.append(parts.seconds() < 0 || parts.micros() < 0 ? "-" : "");
            appendSeconds(out, parts);
            out.append('S');
        }
        return out.length() == 1 ? "PT0S" : out.toString();
    }

    private static void appendIso(StringBuilder out, long value, char unit) {
        if (value != 0) {
            out.append(value).append(unit);
        }
    }
}
