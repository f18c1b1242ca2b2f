package io.quorate.sql.type.datetime;

import io.quorate.sql.type.datetime.DateTimeParts.Part;

/// A time of day while it is read.
final class WrittenTime {
    private final DateTimeParts parts;
    private long hour;
    private long minute;
    private long second;
    private long micros;
    private boolean afternoon;

    WrittenTime(DateTimeParts parts) {
        this.parts = parts;
    }

    void setHour(int value) {
        parts.settle(Part.HOUR);
        hour = value;
    }

    void setMinute(int value) {
        parts.settle(Part.MINUTE);
        minute = value;
    }

    /// @param number with its fraction
    void setSecond(String number) {
        parts.settle(Part.SECOND);
        int point = number.indexOf('.');
        second = parts.integer(point < 0 ? number : number.substring(0, point));
        micros = fraction(number, point);
    }

    /// @param value since midnight
    void setMicros(long value) {
        parts.settleTime();
        micros = value;
    }

    void setHalfOfDay(boolean isAfternoon) {
        parts.settle(Part.HALF_OF_DAY);
        afternoon = isAfternoon;
    }

    /// `040506.7` and `0405`.
    void readJoined(String number) {
        int point = number.indexOf('.');
        String digits = point < 0 ? number : number.substring(0, point);
        int length = digits.length();
        if (length != 6 && length != 4) {
            throw parts.invalid();
        }
        parts.settleTime();
        hour = parts.integer(digits.substring(0, 2));
        minute = parts.integer(digits.substring(2, 4));
        second = length == 6 ? parts.integer(digits.substring(4)) : 0;
        micros = fraction(number, point);
    }

    /// `04:05`, `04:05:06.7`, and `05:06.7` without an hour.
    ///
    /// @param isFinal whether no word behind it can change the hour
    void read(String time, boolean isFinal) {
        int point = time.indexOf('.');
        String[] fields = (point < 0 ? time : time.substring(0, point)).split(":", -1);
        if (fields.length > 3 || point >= 0 && time.indexOf(':', point) >= 0) {
            throw parts.invalid();
        }
        for (int i = 1; i < fields.length; i++) {
            fields[i] = fields[i].isEmpty() ? "0" : fields[i];
        }
        boolean hasNoHour = fields.length == 2 && point >= 0;
        int first = hasNoHour ? 1 : 0;
        hour = hasNoHour ? 0 : parts.integer(fields[0]);
        minute = parts.integer(fields[1 - first]);
        second = fields.length + first > 2 ? parts.integer(fields[2 - first]) : 0;
        micros = fraction(time, point);
        if (isFinal || minute > 59 || second > 60) {
            check();
        }
        parts.settleTime();
    }

    /// Of a second, in microseconds; half to even, as PostgreSQL's floating point has it.
    ///
    /// @param point where it begins, below 0 for none
    private static long fraction(String number, int point) {
        return point < 0
                ? 0
                : (long) Math.rint(Double.parseDouble("0" + number.substring(point)) * 1_000_000);
    }

    void takeHalfOfDay() {
        if (!parts.has(Part.HALF_OF_DAY)) {
            return;
        }
        if (hour > 12) {
            throw parts.fieldOverflow(false);
        }
        hour = hour % 12 + (afternoon ? 12 : 0);
    }

    /// A day has 24 hours, and a minute may have 60 seconds.
    void check() {
        if (minute > 59 || second > 60 || hour > 24 || micros() > DateTimes.MICROS_PER_DAY) {
            throw parts.fieldOverflow(false);
        }
    }

    /// Since midnight.
    long micros() {
        return hour * DateTimes.MICROS_PER_HOUR
                + minute * DateTimes.MICROS_PER_MINUTE
                + second * DateTimes.MICROS_PER_SECOND
                + micros;
    }
}
