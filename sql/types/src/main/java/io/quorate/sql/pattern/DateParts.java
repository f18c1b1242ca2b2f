package io.quorate.sql.pattern;

import io.quorate.sql.type.datetime.DateTimes;
import io.quorate.sql.type.datetime.Interval;
import io.quorate.sql.type.datetime.Zones;
import io.quorate.sql.type.zone.Zone;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.format.TextStyle;
import java.time.temporal.IsoFields;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// What there is to be written of a timestamp or an interval.
///
/// @param date null of an interval
/// @param year of a date the year 0 is 1 BC
/// @param month 0 of an interval without months; negative parts of an interval stay so
/// @param micros the time of day, or of the interval
/// @param zone the abbreviation, empty without a time zone
record DateParts(
        @Nullable LocalDate date,
        int year,
        int month,
        int day,
        long micros,
        String zone,
        long offsetSeconds) {

    static DateParts ofTimestamp(long local, String zone, long offsetSeconds) {
        LocalDate date = DateTimes.toLocalDate(DateTimes.dayOf(local));
        return new DateParts(
                date,
                date.getYear(),
                date.getMonthValue(),
                date.getDayOfMonth(),
                DateTimes.microsOfDay(local),
                zone,
                offsetSeconds);
    }

    static DateParts ofTimestamptz(long utc, Zone zone) {
        long offsetSeconds = DateTimes.offsetSeconds(utc, zone);
        return ofTimestamp(
                utc + offsetSeconds * DateTimes.MICROS_PER_SECOND,
                Zones.abbreviation(utc, zone),
                offsetSeconds);
    }

    static DateParts ofInterval(Interval interval) {
        return new DateParts(
                null,
                interval.months() / 12,
                interval.months() % 12,
                interval.days(),
                interval.micros(),
                "",
                0);
    }

    boolean isInterval() {
        return date == null;
    }

    long hour() {
        return micros / DateTimes.MICROS_PER_HOUR;
    }

    long minute() {
        return micros / DateTimes.MICROS_PER_MINUTE % 60;
    }

    long second() {
        return micros / DateTimes.MICROS_PER_SECOND % 60;
    }

    long fraction() {
        return micros % DateTimes.MICROS_PER_SECOND;
    }

    /// Without a year 0: 1 BC counts as 1.
    long yearOfEra() {
        return isInterval() || year > 0 ? year : 1L - year;
    }

    /// Of an interval its days, months of 30 days.
    int dayOfYear() {
        return date == null ? (year * 12 + month) * 30 + day : date.getDayOfYear();
    }

    static int isoYear(LocalDate of) {
        return of.get(IsoFields.WEEK_BASED_YEAR);
    }

    static int isoWeek(LocalDate of) {
        return of.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR);
    }

    /// From the Monday of the first ISO week on.
    static int isoDayOfYear(LocalDate of) {
        return (isoWeek(of) - 1) * 7 + of.getDayOfWeek().getValue();
    }

    static String name(DayOfWeek day) {
        return day.getDisplayName(TextStyle.FULL, Locale.ENGLISH);
    }
}
