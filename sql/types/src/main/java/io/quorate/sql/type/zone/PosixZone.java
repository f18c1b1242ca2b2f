package io.quorate.sql.type.zone;

import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.Year;
import java.time.ZoneOffset;
import java.time.temporal.TemporalAdjusters;
import java.util.Locale;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A zone written like the `TZ` variable of POSIX: `UTC+3`, or `CET-1CEST,M3.5.0,M10.5.0/3` with the days on which
/// summer time begins and ends. Its offsets are written west of Greenwich.
///
/// `java.time` cannot stand in: a `ZoneId` needs registered rules, and those cannot name a day of the year.
public final class PosixZone implements Zone {
    private static final int NAME_LENGTH_MAX = 255;
    private static final int SECONDS_PER_HOUR = 3600;
    private static final int SECONDS_PER_DAY = 24 * SECONDS_PER_HOUR;
    private static final int CHANGE_SECONDS_MAX = 7 * SECONDS_PER_DAY - 1;

    /// Those of the United States since 2007.
    private static final String DEFAULT_START = "M3.2.0";

    private static final String DEFAULT_END = "M11.1.0";

    private static final String TIME = "[+-]?\\d{1,3}(?::[0-5]?\\d){0,2}";
    private static final String NAME = "<[^>]*>|[^0-9,+<-]";
    private static final Pattern ZONE =
            Pattern.compile(
                    "(%1$s*)(%2$s)(?:(%1$s+)(%2$s)?(?:,([^,]+),([^,]+))?)?".formatted(NAME, TIME));
    private static final Pattern CHANGE =
            Pattern.compile(
                    "(?:M(0?[1-9]|1[0-2])\\.([1-5])\\.([0-6])|(J)?(\\d{1,3}))(?:/(%s))?"
                            .formatted(TIME));

    private record Clock(String name, int offset) {}

    /// @param seconds after that day's midnight, on the clock that is in use until then
    private record Change(IntFunction<LocalDate> dayInYear, int seconds) {
        long utcSeconds(int year, Clock before) {
            return dayInYear.apply(year).toEpochDay() * SECONDS_PER_DAY + seconds - before.offset();
        }
    }

    private record Summer(Clock clock, Change start, Change end) {}

    private final Clock standard;
    private final @Nullable Summer summer;

    private PosixZone(Clock standard, @Nullable Summer summer) {
        this.standard = standard;
        this.summer = summer;
    }

    /// Null if the text has another form, or a number in it is out of range.
    public static @Nullable PosixZone parse(String text) {
        if (text.length() > NAME_LENGTH_MAX) {
            return null;
        }
        Matcher zone = ZONE.matcher(text.toUpperCase(Locale.ROOT));
        Clock standard = zone.matches() ? clock(zone.group(1), -seconds(zone.group(2))) : null;
        if (standard == null || zone.group(3) == null) {
            return standard == null ? null : new PosixZone(standard, null);
        }
        int offset =
                zone.group(4) == null
                        ? standard.offset() + SECONDS_PER_HOUR
                        : -seconds(zone.group(4));
        Clock clock = clock(zone.group(3), offset);
        Change start = change(zone.group(5) == null ? DEFAULT_START : zone.group(5));
        Change end = change(zone.group(6) == null ? DEFAULT_END : zone.group(6));
        return clock == null || start == null || end == null
                ? null
                : new PosixZone(standard, new Summer(clock, start, end));
    }

    @Override
    public int offsetAt(long utcSeconds) {
        return clockAt(utcSeconds).offset();
    }

    /// In a gap and in an overlap alike, the rule picks the smaller offset.
    @Override
    public int offsetOfLocal(long localSeconds) {
        int other = summer == null ? standard.offset() : summer.clock().offset();
        int smaller = Math.min(standard.offset(), other);
        int larger = Math.max(standard.offset(), other);
        boolean isLarger =
                offsetAt(localSeconds - smaller) == larger
                        && offsetAt(localSeconds - larger) == larger;
        return isLarger ? larger : smaller;
    }

    @Override
    public int standardOffsetAt(long utcSeconds) {
        return standard.offset();
    }

    @Override
    public String abbreviationAt(long utcSeconds) {
        return clockAt(utcSeconds).name();
    }

    @Override
    public boolean isFixed() {
        return summer == null;
    }

    /// Returns the offset of the zone's clock with that name; null if it has none.
    public @Nullable Integer offsetOfClock(String name) {
        if (standard.name().equalsIgnoreCase(name)) {
            return standard.offset();
        }
        return summer != null && summer.clock().name().equalsIgnoreCase(name)
                ? summer.clock().offset()
                : null;
    }

    /// The latest change decides, which may belong to a neighboring year. Of two at once, summer time wins.
    private Clock clockAt(long utcSeconds) {
        if (summer == null) {
            return standard;
        }
        int thisYear = LocalDate.ofEpochDay(Math.floorDiv(utcSeconds, SECONDS_PER_DAY)).getYear();
        long lastStart = Long.MIN_VALUE;
        long lastEnd = Long.MIN_VALUE;
        for (int year = thisYear - 1; year <= thisYear + 1; year++) {
            long start = summer.start().utcSeconds(year, standard);
            long end = summer.end().utcSeconds(year, summer.clock());
            lastStart = start <= utcSeconds ? start : lastStart;
            lastEnd = end <= utcSeconds ? end : lastEnd;
        }
        return lastStart >= lastEnd ? summer.clock() : standard;
    }

    private static @Nullable Clock clock(String name, int offset) {
        return Math.abs(offset) > ZoneOffset.MAX.getTotalSeconds()
                ? null
                : new Clock(
                        name.startsWith("<") ? name.substring(1, name.length() - 1) : name, offset);
    }

    /// `Mm.w.d` is a weekday of a month, where week 5 is the last. `Jn` counts the days from 1 and skips February 29;
    /// `n` counts all days from 0.
    private static @Nullable Change change(String text) {
        Matcher change = CHANGE.matcher(text);
        if (!change.matches()) {
            return null;
        }
        int seconds = change.group(6) == null ? 2 * SECONDS_PER_HOUR : seconds(change.group(6));
        if (Math.abs(seconds) > CHANGE_SECONDS_MAX) {
            return null;
        }
        if (change.group(1) != null) {
            int month = Integer.parseInt(change.group(1));
            int week = Integer.parseInt(change.group(2));
            DayOfWeek weekday = DayOfWeek.SUNDAY.plus(Integer.parseInt(change.group(3)));
            return new Change(
                    year ->
                            LocalDate.of(year, month, 1)
                                    .with(
                                            TemporalAdjusters.dayOfWeekInMonth(
                                                    week == 5 ? -1 : week, weekday)),
                    seconds);
        }
        int day = Integer.parseInt(change.group(5));
        if (change.group(4) == null) {
            return day > 365
                    ? null
                    : new Change(year -> Year.of(year).atDay(1).plusDays(day), seconds);
        }
        int commonYear = 2001;
        return day < 1 || day > 365
                ? null
                : new Change(year -> LocalDate.ofYearDay(commonYear, day).withYear(year), seconds);
    }

    /// `[+-]h[:m[:s]]`.
    private static int seconds(String time) {
        int seconds = 0;
        int unit = SECONDS_PER_HOUR;
        for (String field : time.split(":")) {
            seconds += unit * Math.abs(Integer.parseInt(field));
            unit /= 60;
        }
        return time.startsWith("-") ? -seconds : seconds;
    }
}
