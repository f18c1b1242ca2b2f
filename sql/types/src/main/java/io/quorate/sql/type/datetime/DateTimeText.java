package io.quorate.sql.type.datetime;

import io.quorate.common.codec.ByteWriter;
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

    public static void writeDate(long days, SessionFormat format, ByteWriter out) {
        if (!DateTimes.isDateFinite(days)) {
            putInfinity(days, out);
            return;
        }
        LocalDate date = DateTimes.toLocalDate(days);
        putDate(date, format, out);
        putEra(date, out);
    }

    public static void writeTime(long micros, ByteWriter out) {
        int seconds = (int) (micros / DateTimes.MICROS_PER_SECOND);
        out.putDigits(seconds / 3600, 2);
        out.putTwoDigits(':', seconds / 60 % 60);
        out.putTwoDigits(':', seconds % 60);
        int fraction = (int) (micros - seconds * DateTimes.MICROS_PER_SECOND);
        if (fraction != 0) {
            int digits = 6;
            for (; fraction % 10 == 0; fraction /= 10) {
                digits--;
            }
            out.putByte('.');
            out.putDigits(fraction, digits);
        }
    }

    public static void writeTimetz(ZonedTime time, ByteWriter out) {
        writeTime(time.micros(), out);
        writeOffset(time.offsetSeconds(), out);
    }

    public static void writeTimestamp(long micros, SessionFormat format, ByteWriter out) {
        if (!DateTimes.isTimestampFinite(micros)) {
            putInfinity(micros, out);
            return;
        }
        LocalDate date = DateTimes.toLocalDate(DateTimes.dayOf(micros));
        putDateAndTime(date, DateTimes.microsOfDay(micros), format, out);
        putEra(date, out);
    }

    public static void writeTimestamptz(long utcMicros, SessionFormat format, ByteWriter out) {
        if (!DateTimes.isTimestampFinite(utcMicros)) {
            putInfinity(utcMicros, out);
            return;
        }
        long offsetSeconds = DateTimes.offsetSeconds(utcMicros, format.zone());
        long local = utcMicros + offsetSeconds * DateTimes.MICROS_PER_SECOND;
        LocalDate date = DateTimes.toLocalDate(DateTimes.dayOf(local));
        putDateAndTime(date, DateTimes.microsOfDay(local), format, out);
        if (format.dateStyle() == DateStyle.ISO) {
            writeOffset((int) offsetSeconds, out);
        } else {
            out.putByte(' ');
            out.putUtf8(Zones.abbreviation(utcMicros, format.zone()));
        }
        putEra(date, out);
    }

    private static void putInfinity(long sign, ByteWriter out) {
        out.putUtf8(sign > 0 ? "infinity" : "-infinity");
    }

    private static void putDateAndTime(
            LocalDate date, long micros, SessionFormat format, ByteWriter out) {
        if (format.dateStyle() != DateStyle.POSTGRES) {
            putDate(date, format, out);
            out.putByte(' ');
            writeTime(micros, out);
            return;
        }
        String month = " " + date.getMonth().getDisplayName(TextStyle.SHORT, Locale.ROOT);
        out.putUtf8(date.getDayOfWeek().getDisplayName(TextStyle.SHORT, Locale.ROOT));
        if (format.dateOrder() == DateOrder.DMY) {
            out.putTwoDigits(' ', date.getDayOfMonth());
            out.putUtf8(month);
        } else {
            out.putUtf8(month);
            out.putTwoDigits(' ', date.getDayOfMonth());
        }
        out.putByte(' ');
        writeTime(micros, out);
        out.putByte(' ');
        out.putDigits(yearOfEra(date), 4);
    }

    private static void putDate(LocalDate date, SessionFormat format, ByteWriter out) {
        boolean dayFirst = format.dateOrder() == DateOrder.DMY;
        switch (format.dateStyle()) {
            case ISO -> {
                out.putDigits(yearOfEra(date), 4);
                out.putTwoDigits('-', date.getMonthValue());
                out.putTwoDigits('-', date.getDayOfMonth());
            }
            case POSTGRES -> putDate(date, dayFirst, '-', out);
            case SQL -> putDate(date, dayFirst, '/', out);
            case GERMAN -> putDate(date, true, '.', out);
        }
    }

    private static void putDate(LocalDate date, boolean dayFirst, char between, ByteWriter out) {
        out.putDigits(dayFirst ? date.getDayOfMonth() : date.getMonthValue(), 2);
        out.putTwoDigits(between, dayFirst ? date.getMonthValue() : date.getDayOfMonth());
        out.putByte(between);
        out.putDigits(yearOfEra(date), 4);
    }

    /// There is no year 0: the year before 1 is 1 BC.
    private static int yearOfEra(LocalDate date) {
        return date.getYear() > 0 ? date.getYear() : 1 - date.getYear();
    }

    private static void putEra(LocalDate date, ByteWriter out) {
        if (date.getYear() <= 0) {
            out.putUtf8(" BC");
        }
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

    static void writeOffset(int offsetSeconds, ByteWriter out) {
        int size = Math.abs(offsetSeconds);
        out.putByte(offsetSeconds < 0 ? '-' : '+');
        out.putDigits(size / 3600, 2);
        if (size % 3600 != 0) {
            out.putTwoDigits(':', size / 60 % 60);
            if (size % 60 != 0) {
                out.putTwoDigits(':', size % 60);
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
