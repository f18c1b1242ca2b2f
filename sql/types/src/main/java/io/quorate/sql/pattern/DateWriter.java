package io.quorate.sql.pattern;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.pattern.DatePattern.Element;
import io.quorate.sql.type.datetime.DateTimes;
import io.quorate.sql.type.datetime.Interval;
import io.quorate.sql.type.zone.Zone;
import java.time.LocalDate;
import java.time.Month;
import java.time.format.TextStyle;
import java.util.Locale;

/// `to_char` of timestamps and intervals.
public final class DateWriter {
    private static final int NAME_WIDTH = 9;
    private static final int ROMAN_WIDTH = 4;

    private final DateParts parts;
    private final StringBuilder out = new StringBuilder();

    private DateWriter(DateParts parts) {
        this.parts = parts;
    }

    /// @param local finite
    public static String ofTimestamp(long local, String pattern) {
        return new DateWriter(DateParts.ofTimestamp(local, "", 0)).write(pattern);
    }

    /// @param utc finite
    public static String ofTimestamptz(long utc, Zone zone, String pattern) {
        return new DateWriter(DateParts.ofTimestamptz(utc, zone)).write(pattern);
    }

    public static String ofInterval(Interval interval, String pattern) {
        return new DateWriter(DateParts.ofInterval(interval)).write(pattern);
    }

    private String write(String pattern) {
        for (Element element : DatePattern.parse(pattern).elements()) {
            switch (element) {
                case Element.Literal literal -> out.appendCodePoint(literal.codePoint());
                case Element.Field field -> write(field);
            }
        }
        return out.toString();
    }

    private void write(Element.Field field) {
        switch (field.field()) {
            case AM, PM -> out.append(field.letters().apply(parts.hour() % 24 >= 12 ? "PM" : "AM"));
            case AM_DOTTED, PM_DOTTED ->
                    out.append(field.letters().apply(parts.hour() % 24 >= 12 ? "P.M." : "A.M."));
            case HOUR, HOUR_12 ->
                    number(field, parts.hour() % 12 == 0 ? 12 : parts.hour() % 12, 2, parts.hour());
            case HOUR_24 -> number(field, parts.hour(), 2);
            case MINUTE -> number(field, parts.minute(), 2);
            case SECOND -> number(field, parts.second(), 2);
            case FRACTION_1 -> fraction(field, 1);
            case FRACTION_2 -> fraction(field, 2);
            case FRACTION_3, MILLISECOND -> fraction(field, 3);
            case FRACTION_4 -> fraction(field, 4);
            case FRACTION_5 -> fraction(field, 5);
            case FRACTION_6, MICROSECOND -> fraction(field, 6);
            case SECOND_OF_DAY, SECOND_OF_DAY_5 ->
                    number(field, parts.micros() / DateTimes.MICROS_PER_SECOND, 0);
            case MONTH_ROMAN -> roman(field);
            case MONTH -> number(field, parts.month(), 2);
            case DAY -> number(field, parts.day(), 2, 0);
            case DAY_OF_YEAR -> number(field, parts.dayOfYear(), 3, 0);
            case WEEK -> number(field, (parts.dayOfYear() - 1) / 7 + 1, 2, 0);
            case WEEK_OF_MONTH -> number(field, (parts.day() - 1) / 7 + 1, 0);
            case QUARTER -> {
                if (parts.month() != 0) {
                    number(field, (parts.month() - 1) / 3 + 1, 0);
                }
            }
            case CENTURY -> century(field);
            case YEAR_COMMA -> {
                long year = parts.yearOfEra();
                digits(field, false, "%d,%03d".formatted(year / 1000, year % 1000));
            }
            case YEAR -> number(field, parts.yearOfEra(), 4);
            case YEAR_3 -> number(field, parts.yearOfEra() % 1000, 3, parts.yearOfEra());
            case YEAR_2 -> number(field, parts.yearOfEra() % 100, 2, parts.yearOfEra());
            case YEAR_1 -> number(field, parts.yearOfEra() % 10, 1, 0);
            case ZONE, OFFSET, OFFSET_HOURS, OFFSET_MINUTES -> zone(field);
            case FIXED -> {}
            case AD, BC, AD_DOTTED, BC_DOTTED, DAY_NAME, DAY_SHORT, DAY_OF_WEEK, MONTH_NAME ->
                    ofDate(field, date());
            case MONTH_SHORT, JULIAN_DAY, ISO_DAY_OF_YEAR, ISO_DAY_OF_WEEK, ISO_WEEK ->
                    ofDate(field, date());
            case ISO_YEAR, ISO_YEAR_3, ISO_YEAR_2, ISO_YEAR_1 -> ofDate(field, date());
        }
    }

    /// 22007 for a field that an interval has not.
    private LocalDate date() {
        LocalDate date = parts.date();
        if (date == null) {
            throw new QuorateException(
                            ErrorCode.INVALID_DATETIME_FORMAT,
                            "invalid format specification for an interval value")
                    .withHint("Intervals are not tied to specific calendar dates.");
        }
        return date;
    }

    private void ofDate(Element.Field field, LocalDate date) {
        boolean common = date.getYear() > 0;
        String day = DateParts.name(date.getDayOfWeek());
        Month month = date.getMonth();
        int isoYear = DateParts.isoYear(date);
        long ofEra = isoYear > 0 ? isoYear : 1L - isoYear;
        switch (field.field()) {
            case AD, BC -> out.append(field.letters().apply(common ? "AD" : "BC"));
            case AD_DOTTED, BC_DOTTED ->
                    out.append(field.letters().apply(common ? "A.D." : "B.C."));
            case DAY_NAME -> padded(field, day, NAME_WIDTH);
            case DAY_SHORT -> out.append(field.letters().apply(day.substring(0, 3)));
            case MONTH_NAME ->
                    padded(field, month.getDisplayName(TextStyle.FULL, Locale.ENGLISH), NAME_WIDTH);
            case MONTH_SHORT ->
                    out.append(
                            field.letters()
                                    .apply(
                                            month.getDisplayName(TextStyle.FULL, Locale.ENGLISH)
                                                    .substring(0, 3)));
            case DAY_OF_WEEK -> number(field, date.getDayOfWeek().getValue() % 7 + 1, 0);
            case ISO_DAY_OF_WEEK -> number(field, date.getDayOfWeek().getValue(), 0);
            case ISO_DAY_OF_YEAR -> number(field, DateParts.isoDayOfYear(date), 3, 0);
            case ISO_WEEK -> number(field, DateParts.isoWeek(date), 2, 0);
            case ISO_YEAR -> number(field, ofEra, 4);
            case ISO_YEAR_3 -> number(field, ofEra % 1000, 3);
            case ISO_YEAR_2 -> number(field, ofEra % 100, 2);
            case ISO_YEAR_1 -> number(field, ofEra % 10, 1);
            case JULIAN_DAY -> number(field, DateTimes.fromLocalDate(date) - DateTimes.DATE_MIN, 0);
            default -> throw new IllegalStateException(field.written());
        }
    }

    private void number(Element.Field field, long value, int width) {
        number(field, value, width, value);
    }

    /// @param signed what decides about one more place for the sign
    private void number(Element.Field field, long value, int width, long signed) {
        int places = signed < 0 ? width + 1 : width;
        String digits = Long.toString(Math.abs(value));
        int zeros = field.fill() ? 0 : places - digits.length() - (value < 0 ? 1 : 0);
        digits(field, value < 0, "0".repeat(Math.max(0, zeros)) + digits);
    }

    private void digits(Element.Field field, boolean negative, String digits) {
        out.append(negative ? "-" : "").append(digits);
        if (!field.ordinal().isEmpty()) {
            out.append(Ordinals.suffix(digits, field.ordinal()));
        }
    }

    private void fraction(Element.Field field, int digits) {
        long value = parts.fraction();
        for (int i = digits; i < 6; i++) {
            value /= 10;
        }
        String text = Long.toString(Math.abs(value));
        int zeros = digits - text.length() - (value < 0 ? 1 : 0);
        digits(field, value < 0, "0".repeat(Math.max(0, zeros)) + text);
    }

    private void padded(Element.Field field, String text, int width) {
        out.append(field.letters().apply(text));
        if (!field.fill() && !field.translated()) {
            out.repeat(' ', width - text.length());
        }
    }

    /// An interval of whole years has twelve months then.
    private void roman(Element.Field field) {
        if (parts.month() == 0 && parts.year() == 0) {
            return;
        }
        int month = parts.month() > 0 ? parts.month() : 13 + parts.month();
        if (parts.month() == 0) {
            month = parts.year() > 0 ? 12 : 1;
        }
        String roman = Ordinals.roman(month);
        out.append(field.letters().apply(roman));
        out.repeat(' ', field.fill() ? 0 : ROMAN_WIDTH - roman.length());
    }

    private void century(Element.Field field) {
        int year = parts.year();
        int century =
                parts.isInterval() ? year / 100 : year > 0 ? (year - 1) / 100 + 1 : year / 100 - 1;
        number(field, century, 2);
    }

    private void zone(Element.Field field) {
        date();
        long size = Math.abs(parts.offsetSeconds());
        String sign = parts.offsetSeconds() < 0 ? "-" : "+";
        switch (field.field()) {
            case ZONE ->
                    out.append(
                            field.letters() == DatePattern.Letters.LOWER
                                    ? parts.zone().toLowerCase(Locale.ROOT)
                                    : parts.zone());
            case OFFSET_HOURS -> out.append(sign).append("%02d".formatted(size / 3600));
            case OFFSET_MINUTES -> out.append("%02d".formatted(size / 60 % 60));
            default -> {
                out.append(sign).append((field.fill() ? "%d" : "%02d").formatted(size / 3600));
                if (size % 3600 != 0) {
                    out.append(":%02d".formatted(size / 60 % 60));
                }
            }
        }
    }
}
