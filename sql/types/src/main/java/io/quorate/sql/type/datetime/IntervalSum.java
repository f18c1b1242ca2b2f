package io.quorate.sql.type.datetime;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.TypeErrors;

/// The parts of an interval while it is read. Fractions of years go on as months, those of months as
/// days of a 30-day month, those of days as time. Each part is limited by itself: an
/// `ArithmeticException` says which text is too long.
final class IntervalSum {
    private int years;
    private int months;
    private int days;
    private long micros;

    void addYears(long value, double fraction, int unitYears) {
        years = Math.addExact(years, Math.toIntExact(Math.multiplyExact(value, (long) unitYears)));
        months =
                Math.addExact(months, Math.toIntExact((long) Math.rint(fraction * 12 * unitYears)));
    }

    void addMonths(long value, double fraction) {
        months = Math.addExact(months, Math.toIntExact(value));
        addDays(0, fraction, Interval.DAYS_PER_MONTH);
    }

    void addDays(long value, double fraction, int unitDays) {
        days = Math.addExact(days, Math.toIntExact(Math.multiplyExact(value, (long) unitDays)));
        double more = fraction * unitDays;
        int whole = (int) more;
        days = Math.addExact(days, whole);
        addFraction(more - whole, DateTimes.MICROS_PER_DAY);
    }

    void addTime(long value, double fraction, long unitMicros) {
        addMicros(Math.multiplyExact(value, unitMicros));
        addFraction(fraction, unitMicros);
    }

    /// A time like `2:03` takes the place of fractions of days behind it.
    void clearTime() {
        micros = 0;
    }

    void addMicros(long value) {
        micros = Math.addExact(micros, value);
    }

    /// Halves are rounded towards zero.
    private void addFraction(double fraction, long unitMicros) {
        double exact = fraction * unitMicros;
        long whole = (long) exact;
        double rest = exact - whole;
        addMicros(whole + (rest > 0.5 ? 1 : rest < -0.5 ? -1 : 0));
    }

    /// 22008 where years and months are too many together.
    Interval toInterval(boolean negated) {
        int sign = negated ? -1 : 1;
        long months =
                (long) Math.multiplyExact(this.years, sign) * 12
                        + Math.multiplyExact(this.months, sign);
        int days = Math.multiplyExact(this.days, sign);
        long micros = Math.multiplyExact(this.micros, (long) sign);
        if (months != (int) months) {
            throw outOfRange();
        }
        return new Interval((int) months, days, micros);
    }

    private static QuorateException outOfRange() {
        return TypeErrors.dateTimeOverflow("interval out of range");
    }
}
