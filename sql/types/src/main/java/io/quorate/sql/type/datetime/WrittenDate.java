package io.quorate.sql.type.datetime;

import io.quorate.sql.type.SessionFormat.DateOrder;
import io.quorate.sql.type.datetime.DateTimeParts.Part;
import java.time.LocalDate;
import java.time.YearMonth;

/// A date while it is read. Which part a number is follows from those known before it and from the second
/// half of `DateStyle`.
final class WrittenDate {
    private static final long JULIAN_OF_2000 = 2_451_545L;

    /// Beyond the range of dates; 400 divides it.
    private static final int YEAR_MAX = 10_000_000;

    private final DateTimeParts parts;
    private final DateOrder order;
    private int year;
    private int month;
    private int day;
    private int dayOfYear;
    private boolean monthHasName;
    private boolean yearIsShort;
    private boolean yearIsReckoned;
    private boolean beforeChrist;

    WrittenDate(DateTimeParts parts, DateOrder order) {
        this.parts = parts;
        this.order = order;
    }

    void setEra(boolean isBeforeChrist) {
        parts.settle(Part.ERA);
        beforeChrist = isBeforeChrist;
    }

    void setYear(int value) {
        parts.settle(Part.YEAR);
        year = value;
    }

    void setMonth(int value) {
        parts.settle(Part.MONTH);
        month = value;
    }

    void setDay(int value) {
        parts.settle(Part.DAY);
        day = value;
    }

    /// A number before a month's name that was taken for the month is its day.
    void setNamedMonth(int number) {
        boolean isDay =
                parts.has(Part.MONTH)
                        && !monthHasName
                        && !parts.has(Part.DAY)
                        && month >= 1
                        && month <= 31;
        if (isDay) {
            setDay(month);
        } else {
            parts.settle(Part.MONTH);
        }
        monthHasName = true;
        month = number;
    }

    /// @param days since 2000-01-01
    void setDays(long days) {
        parts.settleDate();
        LocalDate date = DateTimes.toLocalDate(days);
        year = date.getYear();
        month = date.getMonthValue();
        day = date.getDayOfMonth();
        yearIsReckoned = true;
    }

    /// @param days since the beginning of 4714 BC
    void setJulian(int days) {
        setDays(days - JULIAN_OF_2000);
    }

    /// `1999-01-08`, `8/jan/99`, `1999.008`; a month by its name goes before the numbers.
    void read(String date) {
        String[] fields = date.split("[^a-z0-9]+");
        boolean hasName = false;
        for (int i = 0; i < fields.length; i++) {
            if (!fields[i].isEmpty() && !Character.isDigit(fields[i].charAt(0))) {
                DateTimeWord word = DateTimeWord.find(fields[i]);
                if (word == null || word.kind() != DateTimeWord.Kind.MONTH) {
                    throw parts.invalid();
                }
                setMonth(word.value());
                hasName = true;
                fields[i] = "";
            }
        }
        for (String field : fields) {
            if (!field.isEmpty()) {
                readNumber(field, hasName);
            }
        }
        if (!parts.hasOnlyDate()) {
            throw parts.invalid();
        }
    }

    /// A number by itself, beside the words read so far.
    void readNumber(String number) {
        readNumber(number, monthHasName);
    }

    private void readNumber(String number, boolean hasName) {
        int value = parts.integer(number);
        boolean hasYear = parts.has(Part.YEAR);
        boolean hasMonth = parts.has(Part.MONTH);
        boolean hasDay = parts.has(Part.DAY);
        boolean isLong = number.length() > 2;
        if (hasYear && hasDay) {
            throw parts.invalid();
        }
        if (hasYear && !hasMonth && number.length() == 3 && value >= 1 && value <= 366) {
            parts.settle(Part.DAY_OF_YEAR);
            setMonth(1);
            setDay(1);
            dayOfYear = value;
        } else if (hasYear && hasMonth && hasName && isLong && yearIsShort) {
            // The first number was a day after all.
            setDay(year);
            year = value;
            yearIsShort = false;
        } else if (isYear(hasYear, hasMonth, hasDay, hasName, isLong)) {
            setYear(value);
            yearIsShort = !isLong;
        } else if (hasMonth || !hasYear && !hasDay && order == DateOrder.DMY) {
            setDay(value);
        } else {
            setMonth(value);
        }
    }

    private boolean isYear(
            boolean hasYear, boolean hasMonth, boolean hasDay, boolean hasName, boolean isLong) {
        if (hasYear || hasDay != hasMonth && !(hasMonth && hasName)) {
            return false;
        }
        return hasDay || isLong || order == DateOrder.YMD;
    }

    /// `19990108` and `990108`.
    void readJoined(String digits) {
        int length = digits.length();
        parts.settleDate();
        day = parts.integer(digits.substring(length - 2));
        month = parts.integer(digits.substring(length - 4, length - 2));
        year = parts.integer(digits.substring(0, length - 4));
        yearIsShort = length == 6;
    }

    /// The year is what was written only now that its era is known. 22008 for a day that there is not.
    void check() {
        if (parts.has(Part.YEAR) && !yearIsReckoned) {
            if (yearIsShort && !beforeChrist) {
                year += year < 70 ? 2000 : 1900;
            } else if (year == 0) {
                throw parts.fieldOverflow(false);
            }
            year = beforeChrist ? 1 - year : year;
        }
        if (Math.abs(year) > YEAR_MAX) {
            // Out of range whatever it is; a leap year stays one.
            year = year % 400 + Integer.signum(year) * YEAR_MAX;
        }
        if (parts.has(Part.DAY_OF_YEAR)) {
            LocalDate date = LocalDate.of(year, 1, 1).plusDays(dayOfYear - 1L);
            year = date.getYear();
            month = date.getMonthValue();
            day = date.getDayOfMonth();
        }
        boolean monthFits = !parts.has(Part.MONTH) || month >= 1 && month <= 12;
        if (!monthFits || parts.has(Part.DAY) && (day < 1 || day > 31)) {
            throw parts.fieldOverflow(true);
        }
        if (parts.hasDate() && day > YearMonth.of(year, month).lengthOfMonth()) {
            throw parts.fieldOverflow(false);
        }
    }

    /// Since 2000-01-01.
    long days() {
        return DateTimes.fromLocalDate(LocalDate.of(year, month, day));
    }
}
