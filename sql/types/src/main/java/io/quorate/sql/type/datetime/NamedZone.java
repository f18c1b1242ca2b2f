package io.quorate.sql.type.datetime;

import io.quorate.sql.type.zone.Zone;

/// What a name for a time zone means.
///
/// @param isAbbreviation whether it stands for an offset, so that no date is needed
/// @param isStandard whether the clock never has summer time: `MSK` is Moscow's winter, whatever that was
///     in a year

public record NamedZone(Zone rules, boolean isAbbreviation, boolean isStandard) {
    static NamedZone ofFullName(Zone rules) {
        return new NamedZone(rules, false, false);
    }

    boolean needsDate() {
        return !isAbbreviation && !rules.isFixed();
    }

    /// East of Greenwich.
    public long offsetSeconds(long utcMicros) {
        return isStandard
                ? rules.standardOffsetAt(DateTimes.unixSeconds(utcMicros))
                : DateTimes.offsetSeconds(utcMicros, rules);
    }

    /// As [DateTimes#toLocal].
    public long toLocal(long utcMicros) {
        return DateTimes.isTimestampFinite(utcMicros)
                ? utcMicros + offsetSeconds(utcMicros) * DateTimes.MICROS_PER_SECOND
                : utcMicros;
    }

    /// As [DateTimes#toUtc].
    public long toUtc(long localMicros) {
        long instant = DateTimes.toUtc(localMicros, rules);
        return isStandard && DateTimes.isTimestampFinite(localMicros)
                ? DateTimes.checkTimestamp(
                        localMicros - offsetSeconds(instant) * DateTimes.MICROS_PER_SECOND)
                : instant;
    }
}
