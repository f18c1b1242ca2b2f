package io.quorate.sql.type.datetime;

import io.quorate.sql.type.SessionFormat;
import java.time.LocalDate;
import java.time.Month;
import java.time.Year;

/// Reads dates and timestamps in the forms that programs write, `2004-10-19`, `2004-10-19T10:23:54Z` and
/// `2004-10-19 10:23:54.5+02`, which mean the same under every `DateStyle`. Every other text, invalid ones
/// included, is [DateTimeParser]'s.
final class IsoDateTime {
    /// What no date and no timestamp is.
    static final long NONE = Long.MIN_VALUE + 1;

    private static final int DATE_LENGTH = 10;
    private static final int SECONDS_LENGTH = 19;
    private static final int FRACTION_DIGITS_MAX = 6;

    private IsoDateTime() {}

    /// Days since 2000-01-01, or [#NONE].
    static long date(String text) {
        return text.length() == DATE_LENGTH ? dateAtStart(text) : NONE;
    }

    /// The wall clock as written, or with `hasZone` the instant in UTC; or [#NONE].
    static long timestamp(String text, boolean hasZone, SessionFormat format) {
        int length = text.length();
        if (length < SECONDS_LENGTH
                || (text.charAt(10) != ' ' && text.charAt(10) != 'T')
                || text.charAt(13) != ':'
                || text.charAt(16) != ':') {
            return NONE;
        }
        long days = dateAtStart(text);
        int hour = twoDigits(text, 11);
        int minute = twoDigits(text, 14);
        int second = twoDigits(text, 17);
        if (days == NONE || hour < 0 || hour > 23 || minute < 0 || minute > 59) {
            return NONE;
        }
        int position = SECONDS_LENGTH;
        long micros = 0;
        if (position < length && text.charAt(position) == '.') {
            int end = position + 1;
            while (end < length && DateTimeToken.isDigit(text.charAt(end))) {
                micros = micros * 10 + text.charAt(end) - '0';
                end++;
            }
            int digits = end - position - 1;
            if (digits > FRACTION_DIGITS_MAX) {
                return NONE;
            }
            for (int i = digits; i < FRACTION_DIGITS_MAX; i++) {
                micros *= 10;
            }
            position = end;
        }
        boolean hasOffset = position < length;
        long offsetMicros = hasOffset ? offsetMicros(text, position) : 0;
        if (second < 0 || second > 59 || offsetMicros == NONE) {
            return NONE;
        }
        long local =
                days * DateTimes.MICROS_PER_DAY
                        + hour * DateTimes.MICROS_PER_HOUR
                        + minute * DateTimes.MICROS_PER_MINUTE
                        + second * DateTimes.MICROS_PER_SECOND
                        + micros;
        if (!hasZone) {
            return local;
        }
        return hasOffset ? local - offsetMicros : DateTimes.toUtc(local, format.zone());
    }

    /// `Z`, `+02` or `+02:30` at the end of the text, or [#NONE].
    private static long offsetMicros(String text, int at) {
        int length = text.length() - at;
        char sign = text.charAt(at);
        if (length == 1 && sign == 'Z') {
            return 0;
        }
        boolean hasMinutes = length == 6 && text.charAt(at + 3) == ':';
        if ((sign != '+' && sign != '-') || (length != 3 && !hasMinutes)) {
            return NONE;
        }
        int hours = twoDigits(text, at + 1);
        int minutes = hasMinutes ? twoDigits(text, at + 4) : 0;
        if (hours < 0 || hours > 15 || minutes < 0 || minutes > 59) {
            return NONE;
        }
        long micros = hours * DateTimes.MICROS_PER_HOUR + minutes * DateTimes.MICROS_PER_MINUTE;
        return sign == '-' ? -micros : micros;
    }

    private static long dateAtStart(String text) {
        int century = twoDigits(text, 0);
        int yearOfCentury = twoDigits(text, 2);
        int month = twoDigits(text, 5);
        int day = twoDigits(text, 8);
        int year = century * 100 + yearOfCentury;
        boolean fits =
                text.charAt(4) == '-'
                        && text.charAt(7) == '-'
                        && century >= 0
                        && yearOfCentury >= 0
                        && year > 0
                        && month > 0
                        && month <= 12
                        && day > 0
                        && day <= Month.of(month).length(Year.isLeap(year));
        return fits ? DateTimes.fromLocalDate(LocalDate.of(year, month, day)) : NONE;
    }

    /// Below 0 where one is no digit.
    private static int twoDigits(String text, int at) {
        char tens = text.charAt(at);
        char ones = text.charAt(at + 1);
        return DateTimeToken.isDigit(tens) && DateTimeToken.isDigit(ones)
                ? (tens - '0') * 10 + ones - '0'
                : -1;
    }
}
