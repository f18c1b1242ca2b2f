package io.quorate.sql.function.datetime;

import static io.quorate.sql.function.registry.Args.doubleAt;
import static io.quorate.sql.function.registry.Args.intAt;
import static io.quorate.sql.function.registry.Args.intervalAt;
import static io.quorate.sql.function.registry.Args.longAt;
import static io.quorate.sql.function.registry.Args.textAt;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.function.Implementation;
import io.quorate.sql.function.registry.FunctionErrors;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.datetime.DateTimes;
import io.quorate.sql.type.datetime.Interval;
import io.quorate.sql.type.datetime.ZonedTime;
import io.quorate.sql.type.datetime.Zones;
import io.quorate.sql.type.encoding.TypeText;
import io.quorate.sql.type.zone.Zone;
import java.time.DateTimeException;
import java.time.LocalDate;
import org.jspecify.annotations.Nullable;

/// The clock, the making of dates and times from their parts, ages, zones.
public final class DateTimeFunctions {
    private DateTimeFunctions() {}

    public static void register(Registry registry) {
        registry.function("now", (c, a) -> c.transactionMicros());
        registry.function("statement_timestamp", (c, a) -> c.statementMicros());
        registry.function("clock_timestamp", (c, a) -> c.clockMicros());
        making(registry);
        zones(registry);
        ages(registry);
        registry.function("date_finite", (c, a) -> DateTimes.isDateFinite(longAt(a, 0)));
        registry.function("timestamp_finite", (c, a) -> DateTimes.isTimestampFinite(longAt(a, 0)));
        registry.function("interval_finite", (c, a) -> true);
        registry.function("timestamp_bin", (c, a) -> bin(a));
        registry.function("timestamptz_bin", (c, a) -> bin(a));
        registry.function("overlaps_timestamp", (c, a) -> overlaps(a));
        overlapping(registry);
        registry.function("overlaps_time", (c, a) -> overlaps(a));
    }

    /// Whether spans of time overlap, of which one or both are given by their length.
    private static void overlapping(Registry registry) {
        for (String type : new String[] {"time", "timestamp", "timestamptz"}) {
            for (int lengths = 1; lengths <= 3; lengths++) {
                boolean first = (lengths & 1) != 0;
                boolean second = (lengths & 2) != 0;
                String name =
                        "overlaps(%s,%s,%s,%s)"
                                .formatted(
                                        type,
                                        first ? "interval" : type,
                                        type,
                                        second ? "interval" : type);
                registry.function(
                        name,
                        (c, a) -> {
                            @Nullable Object[] spans = a.clone();
                            spans[1] = first ? end(c, type, a[0], a[1]) : a[1];
                            spans[3] = second ? end(c, type, a[2], a[3]) : a[3];
                            return overlaps(spans);
                        });
            }
        }
    }

    private static @Nullable Object end(
            CallContext context, String type, @Nullable Object start, @Nullable Object length) {
        if (start == null || length == null) {
            return null;
        }
        Interval interval = (Interval) length;
        return switch (type) {
            case "time" -> DateTimes.onClock((Long) start, interval.micros());
            case "timestamp" -> DateTimeArithmetic.add((Long) start, interval);
            default -> DateTimeArithmetic.addZoned((Long) start, interval, context.format().zone());
        };
    }

    /// `date_bin`: the beginning of the step that a time is in, counted from an origin.
    private static long bin(@Nullable Object[] a) {
        Interval step = intervalAt(a, 0);
        long time = longAt(a, 1);
        long origin = longAt(a, 2);
        if (!DateTimes.isTimestampFinite(time)) {
            return time;
        }
        if (!DateTimes.isTimestampFinite(origin)) {
            throw FunctionErrors.dateTimeOverflow("origin out of range");
        }
        if (step.months() != 0) {
            throw FunctionErrors.unsupported(
                    "timestamps cannot be binned into intervals containing months or years");
        }
        try {
            long micros =
                    Math.addExact(
                            Math.multiplyExact(DateTimes.MICROS_PER_DAY, step.days()),
                            step.micros());
            if (micros <= 0) {
                throw FunctionErrors.dateTimeOverflow("stride must be greater than zero");
            }
            return DateTimes.plusMicros(
                    time, -Math.floorMod(Math.subtractExact(time, origin), micros));
        } catch (ArithmeticException overflow) {
            throw FunctionErrors.dateTimeOverflow("interval out of range");
        }
    }

    private static void making(Registry registry) {
        registry.function("make_date", (c, a) -> makeDate(intAt(a, 0), intAt(a, 1), intAt(a, 2)));
        registry.function(
                "make_time", (c, a) -> makeTime(intAt(a, 0), intAt(a, 1), doubleAt(a, 2)));
        registry.function(
                "timestamptz(date,time)",
                (c, a) ->
                        DateTimes.toUtc(
                                DateTimeArithmetic.dateAndTime(longAt(a, 0), longAt(a, 1)),
                                c.format().zone()));
        registry.function("make_timestamp", (c, a) -> makeTimestamp(a));
        registry.function(
                "make_timestamptz", (c, a) -> DateTimes.toUtc(makeTimestamp(a), c.format().zone()));
        registry.function(
                "make_timestamptz_at_timezone",
                (c, a) -> Zones.parseWritten(textAt(a, 6), c.format()).toUtc(makeTimestamp(a)));
        registry.function("make_interval", (c, a) -> makeInterval(a));
        registry.function("float8_timestamptz", (c, a) -> ofEpoch(doubleAt(a, 0)));
    }

    /// Infinite times are the same in every zone, even one that there is not.
    private static void zones(Registry registry) {
        registry.function(
                "timestamp_zone", finite((c, a) -> Zones.parse(textAt(a, 0)).toUtc(longAt(a, 1))));
        registry.function(
                "timestamptz_zone",
                finite((c, a) ->
                        DateTimes.checkTimestamp(Zones.parse(textAt(a, 0)).toLocal(longAt(a, 1)))));
        registry.function(
                "timestamp_izone",
                finite((c, a) ->
                        DateTimes.plusMicros(longAt(a, 1), -offsetMicros(intervalAt(a, 0)))));
        registry.function(
                "timestamptz_izone",
                finite((c, a) ->
                        DateTimes.plusMicros(longAt(a, 1), offsetMicros(intervalAt(a, 0)))));
    }

    private static Implementation finite(Implementation inner) {
        return (context, arguments) ->
                DateTimes.isTimestampFinite(longAt(arguments, 1))
                        ? inner.call(context, arguments)
                        : arguments[1];
    }

    private static void ages(Registry registry) {
        registry.function("timestamp_age", (c, a) -> age(longAt(a, 0), longAt(a, 1)));
        registry.function(
                "timestamptz_age",
                (c, a) -> {
                    Zone zone = c.format().zone();
                    return age(
                            DateTimes.toLocal(longAt(a, 0), zone),
                            DateTimes.toLocal(longAt(a, 1), zone));
                });
        registry.function("age(timestamp)", (c, a) -> age(today(c), longAt(a, 0)));
        registry.function(
                "age(timestamptz)",
                (c, a) -> age(today(c), DateTimes.toLocal(longAt(a, 0), c.format().zone())));
        registry.function("interval_justify_hours", (c, a) -> justifyHours(intervalAt(a, 0)));
        registry.function("interval_justify_days", (c, a) -> justifyDays(intervalAt(a, 0)));
        registry.function("interval_justify_interval", (c, a) -> justify(intervalAt(a, 0)));
    }

    /// Midnight of the transaction's day.
    private static long today(CallContext context) {
        long local = DateTimes.toLocal(context.transactionMicros(), context.format().zone());
        return DateTimes.dayOf(local) * DateTimes.MICROS_PER_DAY;
    }

    private static long makeDate(int year, int month, int day) {
        try {
            if (year == 0) {
                throw fieldOutOfRange("date", year, month, day);
            }
            LocalDate date = LocalDate.of(year < 0 ? year + 1 : year, month, day);
            return DateTimes.checkDate(DateTimes.fromLocalDate(date));
        } catch (DateTimeException invalid) {
            throw fieldOutOfRange("date", year, month, day);
        }
    }

    private static QuorateException fieldOutOfRange(String what, int year, int month, int day) {
        StringBuilder shown = new StringBuilder();
        shown.append(year).append(String.format("-%02d-%02d", month, day));
        return FunctionErrors.dateTimeOverflow(what + " field value out of range: " + shown);
    }

    private static long makeTime(int hour, int minute, double seconds) {
        boolean valid =
                hour >= 0
                        && minute >= 0
                        && minute < 60
                        && seconds >= 0
                        && seconds <= 60
                        && (hour < 24 || hour == 24 && minute == 0 && seconds == 0);
        if (!valid) {
            String shown =
                    String.format("%02d:%02d:", hour, minute)
                            + (seconds < 10 ? "0" : "")
                            + (seconds == Math.rint(seconds)
                                    ? Long.toString((long) seconds)
                                    : Double.toString(seconds));
            throw FunctionErrors.dateTimeOverflow("time field value out of range: " + shown);
        }
        return hour * DateTimes.MICROS_PER_HOUR
                + minute * DateTimes.MICROS_PER_MINUTE
                + (long) Math.rint(seconds * DateTimes.MICROS_PER_SECOND);
    }

    private static long makeTimestamp(@Nullable Object[] a) {
        return DateTimes.timestamp(
                makeDate(intAt(a, 0), intAt(a, 1), intAt(a, 2)),
                makeTime(intAt(a, 3), intAt(a, 4), doubleAt(a, 5)));
    }

    private static Interval makeInterval(@Nullable Object[] a) {
        try {
            long months = Math.addExact(longAt(a, 0) * 12, longAt(a, 1));
            long days = Math.addExact(longAt(a, 2) * 7, longAt(a, 3));
            double seconds = Math.rint(doubleAt(a, 6) * DateTimes.MICROS_PER_SECOND);
            long time =
                    longAt(a, 4) * DateTimes.MICROS_PER_HOUR
                            + longAt(a, 5) * DateTimes.MICROS_PER_MINUTE;
            if (Double.isNaN(seconds) || Math.abs(seconds) >= 0x1p63) {
                throw new ArithmeticException();
            }
            return new Interval(
                    Math.toIntExact(months),
                    Math.toIntExact(days),
                    Math.addExact(time, (long) seconds));
        } catch (ArithmeticException overflow) {
            throw FunctionErrors.dateTimeOverflow("interval out of range");
        }
    }

    private static long ofEpoch(double seconds) {
        if (Double.isNaN(seconds)) {
            throw FunctionErrors.dateTimeOverflow("timestamp cannot be NaN");
        }
        if (Double.isInfinite(seconds)) {
            return seconds > 0 ? DateTimes.TIMESTAMP_INFINITY : DateTimes.TIMESTAMP_MINUS_INFINITY;
        }
        double micros =
                Math.rint((seconds - DateTimes.EPOCH_SECONDS) * DateTimes.MICROS_PER_SECOND);
        if (micros < DateTimes.TIMESTAMP_MIN || micros >= DateTimes.TIMESTAMP_END) {
            throw FunctionErrors.dateTimeOverflow("timestamp out of range: \"" + seconds + "\"");
        }
        return (long) micros;
    }

    /// Whole seconds.
    static int offsetSeconds(Interval span) {
        if (span.months() != 0 || span.days() != 0) {
            throw FunctionErrors.invalidParameter(
                    "interval time zone \""
                            + TypeText.encode(SqlType.INTERVAL, span, SessionFormat.DEFAULT)
                            + "\" must not include months or days");
        }
        long seconds = span.micros() / DateTimes.MICROS_PER_SECOND;
        if (seconds != (int) seconds) {
            throw FunctionErrors.dateTimeOverflow("timestamp out of range");
        }
        return (int) seconds;
    }

    private static long offsetMicros(Interval span) {
        return offsetSeconds(span) * DateTimes.MICROS_PER_SECOND;
    }

    /// Years, months, days and time between two wall clocks, as one would count them.
    private static Interval age(long later, long earlier) {
        if (!DateTimes.isTimestampFinite(later) || !DateTimes.isTimestampFinite(earlier)) {
            throw FunctionErrors.dateTimeOverflow("timestamp out of range");
        }
        if (later < earlier) {
            return age(earlier, later).negate();
        }
        LocalDate to = DateTimes.toLocalDate(DateTimes.dayOf(later));
        LocalDate from = DateTimes.toLocalDate(DateTimes.dayOf(earlier));
        long micros = DateTimes.microsOfDay(later) - DateTimes.microsOfDay(earlier);
        int days = to.getDayOfMonth() - from.getDayOfMonth();
        int months =
                (to.getYear() - from.getYear()) * 12 + to.getMonthValue() - from.getMonthValue();
        if (micros < 0) {
            micros += DateTimes.MICROS_PER_DAY;
            days--;
        }
        if (days < 0) {
            // A month is as long as the one in which the earlier day lies.
            days += from.lengthOfMonth();
            months--;
        }
        return new Interval(months, days, micros);
    }

    private static Interval justifyHours(Interval span) {
        long days = span.days() + span.micros() / DateTimes.MICROS_PER_DAY;
        long micros = span.micros() % DateTimes.MICROS_PER_DAY;
        if (days > 0 && micros < 0) {
            micros += DateTimes.MICROS_PER_DAY;
            days--;
        } else if (days < 0 && micros > 0) {
            micros -= DateTimes.MICROS_PER_DAY;
            days++;
        }
        return interval(span.months(), days, micros);
    }

    private static Interval justifyDays(Interval span) {
        long months = span.months() + (long) (span.days() / 30);
        int days = span.days() % 30;
        if (months > 0 && days < 0) {
            days += 30;
            months--;
        } else if (months < 0 && days > 0) {
            days -= 30;
            months++;
        }
        return interval(months, days, span.micros());
    }

    private static Interval justify(Interval span) {
        long allDays = span.days() + span.micros() / DateTimes.MICROS_PER_DAY;
        long months = span.months() + allDays / 30;
        long days = allDays % 30;
        long micros = span.micros() % DateTimes.MICROS_PER_DAY;
        if (months > 0 && (days < 0 || days == 0 && micros < 0)) {
            days += 30;
            months--;
        } else if (months < 0 && (days > 0 || days == 0 && micros > 0)) {
            days -= 30;
            months++;
        }
        if (days > 0 && micros < 0) {
            micros += DateTimes.MICROS_PER_DAY;
            days--;
        } else if (days < 0 && micros > 0) {
            micros -= DateTimes.MICROS_PER_DAY;
            days++;
        }
        return interval(months, days, micros);
    }

    private static Interval interval(long months, long days, long micros) {
        if (months != (int) months || days != (int) days) {
            throw FunctionErrors.dateTimeOverflow("interval out of range");
        }
        return new Interval((int) months, (int) days, micros);
    }

    /// Two spans that share an instant; a span that is one instant shares it with those that begin
    /// there. A null stands for an unknown end, so the answer may be known all the same.
    static @Nullable Object overlaps(@Nullable Object[] a) {
        @Nullable Object[] first = span(a[0], a[1]);
        @Nullable Object[] second = span(a[2], a[3]);
        if (first[0] == null || second[0] == null) {
            return null;
        }
        int order = compare(first[0], second[0]);
        if (order == 0) {
            return first[1] == null || second[1] == null ? null : (Object) true;
        }
        Object laterStart = order > 0 ? first[0] : second[0];
        Object earlierEnd = order > 0 ? second[1] : first[1];
        Object laterEnd = order > 0 ? first[1] : second[1];
        if (earlierEnd == null) {
            return null;
        }
        if (compare(laterStart, earlierEnd) < 0) {
            return true;
        }
        return laterEnd == null ? null : (Object) false;
    }

    /// From the earlier to the later of two times; an unknown one comes last.
    private static @Nullable Object[] span(@Nullable Object from, @Nullable Object to) {
        boolean turn = from == null || to != null && compare(from, to) > 0;
        return turn ? new @Nullable Object[] {to, from} : new @Nullable Object[] {from, to};
    }

    private static int compare(Object left, Object right) {
        return left instanceof ZonedTime time
                ? time.compareTo((ZonedTime) right)
                : Long.compare((Long) left, (Long) right);
    }
}
