package io.quorate.sql.type.datetime;

import java.time.Instant;
import java.time.ZoneId;

/// What a name for a time zone means.
///
/// @param isAbbreviation whether it stands for an offset, so that no date is needed
/// @param isStandard whether the clock never has summer time: `MSK` is Moscow's winter, whatever that was
///     in a year
public record NamedZone(ZoneId id, boolean isAbbreviation, boolean isStandard) {
    static NamedZone ofFullName(ZoneId id) {
        return new NamedZone(id, false, false);
    }

    boolean needsDate() {
        return !isAbbreviation && !id.getRules().isFixedOffset();
    }

    /// East of Greenwich.
    public long offsetSeconds(long utcMicros) {
        return isStandard
                ? id.getRules().getStandardOffset(instant(utcMicros)).getTotalSeconds()
                : DateTimes.offsetSeconds(utcMicros, id);
    }

    /// As [DateTimes#toLocal].
    public long toLocal(long utcMicros) {
        return DateTimes.isTimestampFinite(utcMicros)
                ? utcMicros + offsetSeconds(utcMicros) * DateTimes.MICROS_PER_SECOND
                : utcMicros;
    }

    /// As [DateTimes#toUtc].
    public long toUtc(long localMicros) {
        long instant = DateTimes.toUtc(localMicros, id);
        return isStandard && DateTimes.isTimestampFinite(localMicros)
                ? DateTimes.checkTimestamp(
                        localMicros - offsetSeconds(instant) * DateTimes.MICROS_PER_SECOND)
                : instant;
    }

    private static Instant instant(long utcMicros) {
        return Instant.ofEpochSecond(
                Math.floorDiv(utcMicros, DateTimes.MICROS_PER_SECOND) + DateTimes.EPOCH_SECONDS);
    }
}
