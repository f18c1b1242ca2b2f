package io.quorate.sql.type.datetime;

import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SessionFormat.DateOrder;
import io.quorate.sql.type.SessionFormat.DateStyle;
import java.time.LocalDate;
import java.time.format.TextStyle;
import java.util.Locale;

/// Dates and times as text, in the four styles of `DateStyle`:
///
/// | Style | date | timestamptz |
/// |---|---|---|
/// | ISO | `2004-10-19` | `2004-10-19 10:23:54.5+02` |
/// | Postgres | `10-19-2004` | `Tue Oct 19 10:23:54.5 2004 CEST` |
/// | SQL | `10/19/2004` | `10/19/2004 10:23:54.5 CEST` |
/// | German | `19.10.2004` | `19.10.2004 10:23:54.5 CEST` |
///
/// With DMY the day comes before the month in Postgres and SQL. Years before Christ end in ` BC`.
public final class DateTimeText {
    private DateTimeText() {}

    public static String formatDate(long days, SessionFormat format) {
        if (!DateTimes.isDateFinite(days)) {
            return days > 0 ? "infinity" : "-infinity";
        }
        LocalDate date = DateTimes.toLocalDate(days);
        StringBuilder text = new StringBuilder(13);
        appendDate(text, date, format);
        return appendEra(text, date).toString();
    }

    public static String formatTime(long micros) {
        StringBuilder text = new StringBuilder(15);
        appendTime(text, micros);
        return text.toString();
    }

    public static String formatTimetz(ZonedTime time) {
        StringBuilder text = new StringBuilder(21);
        appendTime(text, time.micros());
        appendOffset(text, time.offsetSeconds());
        return text.toString();
    }

    public static String formatTimestamp(long micros, SessionFormat format) {
        if (!DateTimes.isTimestampFinite(micros)) {
            return micros > 0 ? "infinity" : "-infinity";
        }
        LocalDate date = DateTimes.toLocalDate(DateTimes.dayOf(micros));
        StringBuilder text = new StringBuilder(35);
        appendDateAndTime(text, date, DateTimes.microsOfDay(micros), format);
        return appendEra(text, date).toString();
    }

    public static String formatTimestamptz(long utcMicros, SessionFormat format) {
        if (!DateTimes.isTimestampFinite(utcMicros)) {
            return utcMicros > 0 ? "infinity" : "-infinity";
        }
        long offsetSeconds = DateTimes.offsetSeconds(utcMicros, format.zone());
        long local = utcMicros + offsetSeconds * DateTimes.MICROS_PER_SECOND;
        LocalDate date = DateTimes.toLocalDate(DateTimes.dayOf(local));
        StringBuilder text = new StringBuilder(35);
        appendDateAndTime(text, date, DateTimes.microsOfDay(local), format);
        if (format.dateStyle() == DateStyle.ISO) {
            appendOffset(text, offsetSeconds);
        } else {
            text.append(' ').append(Zones.abbreviation(utcMicros, format.zone()));
        }
        return appendEra(text, date).toString();
    }

    private static void appendDateAndTime(
            StringBuilder text, LocalDate date, long micros, SessionFormat format) {
        if (format.dateStyle() != DateStyle.POSTGRES) {
            appendDate(text, date, format);
            appendTime(text.append(' '), micros);
            return;
        }
        String month = date.getMonth().getDisplayName(TextStyle.SHORT, Locale.ROOT);
        text.append(date.getDayOfWeek().getDisplayName(TextStyle.SHORT, Locale.ROOT)).append(' ');
        if (format.dateOrder() == DateOrder.DMY) {
            appendPadded(text, date.getDayOfMonth(), 2);
            text.append(' ').append(month);
        } else {
            appendPadded(text.append(month).append(' '), date.getDayOfMonth(), 2);
        }
        appendTime(text.append(' '), micros);
        appendPadded(text.append(' '), yearOfEra(date), 4);
    }

    private static void appendDate(StringBuilder text, LocalDate date, SessionFormat format) {
        int year = yearOfEra(date);
        int month = date.getMonthValue();
        int day = date.getDayOfMonth();
        boolean dayFirst = format.dateOrder() == DateOrder.DMY;
        switch (format.dateStyle()) {
            case ISO -> {
                appendPadded(text, year, 4);
                appendPadded(text.append('-'), month, 2);
                appendPadded(text.append('-'), day, 2);
            }
            case POSTGRES -> appendDate(text, dayFirst, day, month, year, '-');
            case SQL -> appendDate(text, dayFirst, day, month, year, '/');
            case GERMAN -> appendDate(text, true, day, month, year, '.');
        }
    }

    private static void appendDate(
            StringBuilder text, boolean dayFirst, int day, int month, int year, char between) {
        appendPadded(text, dayFirst ? day : month, 2);
        appendPadded(text.append(between), dayFirst ? month : day, 2);
        appendPadded(text.append(between), year, 4);
    }

    /// There is no year 0: the year before 1 is 1 BC.
    private static int yearOfEra(LocalDate date) {
        return date.getYear() > 0 ? date.getYear() : 1 - date.getYear();
    }

    private static StringBuilder appendEra(StringBuilder text, LocalDate date) {
        return date.getYear() > 0 ? text : text.append(" BC");
    }

    private static void appendTime(StringBuilder text, long micros) {
        appendPadded(text, micros / DateTimes.MICROS_PER_HOUR, 2);
        appendPadded(text.append(':'), micros / DateTimes.MICROS_PER_MINUTE % 60, 2);
        appendPadded(text.append(':'), micros / DateTimes.MICROS_PER_SECOND % 60, 2);
        appendFraction(text, micros % DateTimes.MICROS_PER_SECOND);
    }

    /// Nothing for zero; no trailing zeros.
    static void appendFraction(StringBuilder text, long micros) {
        if (micros == 0) {
            return;
        }
        appendPadded(text.append('.'), micros, 6);
        while (text.charAt(text.length() - 1) == '0') {
            text.setLength(text.length() - 1);
        }
    }

    static void appendOffset(StringBuilder text, long offsetSeconds) {
        long size = Math.abs(offsetSeconds);
        appendPadded(text.append(offsetSeconds < 0 ? '-' : '+'), size / 3600, 2);
        if (size % 3600 != 0) {
            appendPadded(text.append(':'), size / 60 % 60, 2);
            if (size % 60 != 0) {
                appendPadded(text.append(':'), size % 60, 2);
            }
        }
    }

    public static void appendPadded(StringBuilder text, long value, int width) {
        if (width == 2 && value >= 0 && value < 100) {
            text.append((char) ('0' + value / 10)).append((char) ('0' + value % 10));
            return;
        }
        String digits = Long.toString(value);
        text.repeat('0', Math.max(0, width - digits.length())).append(digits);
    }
}
