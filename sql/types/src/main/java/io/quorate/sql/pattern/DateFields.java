package io.quorate.sql.pattern;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.pattern.DateField.Calendar;
import io.quorate.sql.type.datetime.DateTimes;
import io.quorate.sql.type.zone.Zone;
import java.time.LocalDate;
import java.time.Year;
import java.util.EnumMap;
import java.util.Map;

/// The fields read from a text, and the time they say together. A field that is 0 counts as not
/// given, as in PostgreSQL.
final class DateFields {
    enum Slot {
        HOUR,
        MINUTE,
        SECOND,
        SECOND_OF_DAY,
        MILLISECOND,
        MICROSECOND,
        DAY_OF_WEEK,
        DAY,
        DAY_OF_YEAR,
        MONTH,
        YEAR,
        WEEK,
        WEEK_OF_MONTH,
        CENTURY,
        JULIAN_DAY,
        ZONE_HOURS,
        ZONE_MINUTES
    }

    private static final int ZONE_HOURS_MAX = 15;

    private final String text;
    private final Map<Slot, Integer> values = new EnumMap<>(Slot.class);
    private Calendar calendar = Calendar.ANY;
    private DateField current = DateField.FIXED;
    private int yearWidth;
    private boolean afternoon;

    boolean twelveHours;
    boolean beforeChrist;

    /// 0 without a time zone, else -1 or 1.
    int zoneSign;

    /// Digits after the second that count, 0 for all.
    int precision;

    // What the fields have come to.
    private int year;
    private int month = 1;
    private int day = 1;
    private boolean yearGiven;
    private boolean monthGiven;
    private boolean dayGiven;

    DateFields(String text) {
        this.text = text;
    }

    /// What is set next is read by this field. 22007 for weeks of one calendar in years of the other.
    void begin(DateField field) {
        current = field;
        Calendar used = field.calendar();
        if (used == Calendar.ANY) {
            return;
        }
        if (calendar != Calendar.ANY && calendar != used) {
            throw DateText.invalid("invalid combination of date conventions")
                    .withHint(
                            "Do not mix Gregorian and ISO week date conventions in a formatting"
                                    + " template.");
        }
        calendar = used;
    }

    void set(Slot slot, int value) {
        int before = get(slot);
        if (before != 0 && before != value) {
            throw DateText.invalid(
                            "conflicting values for \""
                                    + current.text()
                                    + "\" field in formatting string")
                    .withDetail(
                            "This value contradicts a previous setting for the same field type.");
        }
        values.put(slot, value);
    }

    void year(int value, int width) {
        set(Slot.YEAR, value);
        yearWidth = width;
    }

    void afternoon(boolean value) {
        afternoon = value;
        twelveHours = true;
    }

    private int get(Slot slot) {
        return values.getOrDefault(slot, 0);
    }

    long date() {
        time();
        return days();
    }

    long timestamp(Zone zone) {
        long time = time();
        long local = DateTimes.timestamp(days(), time);
        long utc =
                zoneSign == 0
                        ? DateTimes.toUtc(local, zone)
                        : DateTimes.checkTimestamp(
                                local - offsetSeconds() * DateTimes.MICROS_PER_SECOND);
        return precision == 0 ? utc : DateTimes.roundMicros(utc, precision);
    }

    ParsedDateTime parsed(ParsedDateTime.Kind kind) {
        long time = precision == 0 ? time() : DateTimes.roundMicros(time(), precision);
        if (kind == ParsedDateTime.Kind.DATE || !kind.hasDate()) {
            return new ParsedDateTime(kind, kind.hasDate() ? days() : 0, time, offsetSeconds());
        }
        long local = DateTimes.timestamp(days(), time);
        return new ParsedDateTime(
                kind, DateTimes.dayOf(local), DateTimes.microsOfDay(local), offsetSeconds());
    }

    private int offsetSeconds() {
        int hours = get(Slot.ZONE_HOURS);
        int minutes = get(Slot.ZONE_MINUTES);
        if (hours < 0 || hours > ZONE_HOURS_MAX || minutes < 0 || minutes >= 60) {
            throw new QuorateException(
                    ErrorCode.INVALID_TIME_ZONE_DISPLACEMENT_VALUE,
                    "time zone displacement out of range: \"" + text + "\"");
        }
        return zoneSign * (hours * 3600 + minutes * 60);
    }

    private long time() {
        int ofDay = get(Slot.SECOND_OF_DAY);
        int hour = get(Slot.HOUR) != 0 ? get(Slot.HOUR) : ofDay / 3600;
        int minute = get(Slot.MINUTE) != 0 ? get(Slot.MINUTE) : ofDay / 60 % 60;
        int second = get(Slot.SECOND) != 0 ? get(Slot.SECOND) : ofDay % 60;
        if (twelveHours) {
            if (hour < 1 || hour > 12) {
                throw DateText.invalid("hour \"" + hour + "\" is invalid for the 12-hour clock")
                        .withHint("Use the 24-hour clock, or give an hour between 1 and 12.");
            }
            hour = hour % 12 + (afternoon ? 12 : 0);
        }
        long micros = get(Slot.MILLISECOND) * 1000L + get(Slot.MICROSECOND);
        boolean valid = hour >= 0 && hour < 24 && minute >= 0 && minute < 60;
        valid &= second >= 0 && second < 60;
        if (!valid || micros < 0 || micros >= DateTimes.MICROS_PER_SECOND) {
            throw outOfRange();
        }
        return DateReader.microsOf(hour, minute, second, micros);
    }

    private long days() {
        findYear();
        if (get(Slot.JULIAN_DAY) != 0) {
            use(DateTimes.toLocalDate(get(Slot.JULIAN_DAY) + DateTimes.DATE_MIN));
        }
        int dayOfYear = get(Slot.DAY_OF_YEAR);
        if (get(Slot.WEEK) != 0) {
            if (calendar == Calendar.ISO_WEEK) {
                int ofWeek = get(Slot.DAY_OF_WEEK);
                int fromMonday = ofWeek == 0 ? 0 : ofWeek == 1 ? 6 : ofWeek - 2;
                use(firstMonday().plusDays((get(Slot.WEEK) - 1) * 7L + fromMonday));
            } else {
                dayOfYear = (get(Slot.WEEK) - 1) * 7 + 1;
            }
        }
        int ofMonth =
                get(Slot.WEEK_OF_MONTH) != 0
                        ? (get(Slot.WEEK_OF_MONTH) - 1) * 7 + 1
                        : get(Slot.DAY);
        if (ofMonth != 0) {
            day = ofMonth;
            dayGiven = true;
        }
        if (get(Slot.MONTH) != 0) {
            month = get(Slot.MONTH);
            monthGiven = true;
        }
        if (dayOfYear != 0 && (month <= 1 || day <= 1)) {
            useDayOfYear(dayOfYear);
        }
        check();
        long days =
                DateTimes.fromLocalDate(LocalDate.of(year, 1, 1).plusMonths(month - 1L)) + day - 1;
        if (days < DateTimes.DATE_MIN || days > DateTimes.DATE_MAX) {
            throw new QuorateException(
                    ErrorCode.DATETIME_FIELD_OVERFLOW, "date out of range: \"" + text + "\"");
        }
        return days;
    }

    private void use(LocalDate date) {
        year = date.getYear();
        month = date.getMonthValue();
        day = date.getDayOfMonth();
        yearGiven = true;
        monthGiven = true;
        dayGiven = true;
    }

    /// Of the first week by ISO 8601, the one with the 4th of January.
    private LocalDate firstMonday() {
        LocalDate fourth = LocalDate.of(year, 1, 4);
        return fourth.minusDays(fourth.getDayOfWeek().getValue() - 1L);
    }

    /// The 21st century is 2001 to 2100, the 6th before Christ 600 to 501.
    private void findYear() {
        int written = get(Slot.YEAR);
        int century = beforeChrist ? -get(Slot.CENTURY) : get(Slot.CENTURY);
        if (written != 0 && century != 0 && yearWidth <= 2) {
            int inCentury = written % 100;
            if (inCentury == 0) {
                year = century * 100 + (century >= 0 ? 0 : 1);
            } else {
                year =
                        century >= 0
                                ? inCentury + (century - 1) * 100
                                : (century + 1) * 100 - inCentury + 1;
            }
        } else if (written != 0) {
            year = beforeChrist ? -written : written;
            year += year < 0 ? 1 : 0;
        } else if (century != 0) {
            year = century >= 0 ? (century - 1) * 100 + 1 : century * 100 + 1;
        }
        yearGiven = written != 0 || century != 0;
    }

    /// Gives month and day as far as they are not known.
    private void useDayOfYear(int dayOfYear) {
        if (year == 0 && !beforeChrist) {
            throw DateText.invalid("cannot calculate day of year without year information");
        }
        if (calendar == Calendar.ISO_WEEK) {
            use(firstMonday().plusDays(dayOfYear - 1L));
            return;
        }
        int before = 0;
        int found = 1;
        for (; found <= 12; found++) {
            int length = java.time.Month.of(found).length(Year.isLeap(year));
            if (dayOfYear <= before + length) {
                break;
            }
            before += length;
        }
        month = month <= 1 ? found : month;
        day = day <= 1 ? dayOfYear - before : day;
        monthGiven = true;
        dayGiven = true;
    }

    /// A day is checked against its month only where all of the date is given.
    private void check() {
        boolean valid = !monthGiven || month >= 1 && month <= 12;
        valid &= !dayGiven || day >= 1 && day <= 31;
        if (valid && yearGiven && monthGiven && dayGiven) {
            valid = day <= java.time.Month.of(month).length(Year.isLeap(year));
        }
        if (!valid) {
            throw outOfRange();
        }
    }

    private QuorateException outOfRange() {
        return new QuorateException(
                ErrorCode.DATETIME_FIELD_OVERFLOW,
                "date/time field value out of range: \"" + text + "\"");
    }
}
