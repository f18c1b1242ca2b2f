package io.quorate.sql.type.datetime;

import io.quorate.sql.type.zone.Zone;

/// A value of `time with time zone`: what a clock shows, and how far east of Greenwich it hangs.
///
/// @param micros since midnight, 24:00 included

public record ZonedTime(long micros, int offsetSeconds) implements Comparable<ZonedTime> {
    /// Of a time whose offset nobody wrote: that of the zone at this time of the day on which the
    /// transaction began.
    ///
    /// @param nowMicros when it began; microseconds since 2000-01-01 UTC
    public static ZonedTime today(long micros, Zone zone, long nowMicros) {
        long midnight = DateTimes.dayOf(DateTimes.toLocal(nowMicros, zone));
        return ofLocal(DateTimes.timestamp(midnight, 0) + micros, micros, zone);
    }

    /// @param local the wall clock, date and time
    static ZonedTime ofLocal(long local, long micros, Zone zone) {
        long offsetMicros = local - DateTimes.toUtc(local, zone);
        return new ZonedTime(micros, (int) (offsetMicros / DateTimes.MICROS_PER_SECOND));
    }

    /// The clock of a zone at an instant, which is finite.
    public static ZonedTime ofInstant(long instant, Zone zone) {
        int offsetSeconds = (int) DateTimes.offsetSeconds(instant, zone);
        long local = instant + offsetSeconds * DateTimes.MICROS_PER_SECOND;
        return new ZonedTime(DateTimes.microsOfDay(local), offsetSeconds);
    }

    /// What a clock in Greenwich shows; below zero or above 24 hours where the day is another one there.
    public long utcMicros() {
        return micros - offsetSeconds * DateTimes.MICROS_PER_SECOND;
    }

    /// The same moment on a clock elsewhere.
    public ZonedTime at(int newOffsetSeconds) {
        return new ZonedTime(utcMicros() + newOffsetSeconds * DateTimes.MICROS_PER_SECOND, 0)
                .onClock(newOffsetSeconds);
    }

    /// Later or earlier on the same clock, which goes round.
    public ZonedTime plusMicros(long added) {
        return new ZonedTime(DateTimes.onClock(micros, added), offsetSeconds);
    }

    private ZonedTime onClock(int offset) {
        return new ZonedTime(Math.floorMod(micros, DateTimes.MICROS_PER_DAY), offset);
    }

    /// By the moment; of the same one, the clock further east comes first.
    @Override
    public int compareTo(ZonedTime other) {
        int order = Long.compare(utcMicros(), other.utcMicros());
        return order != 0 ? order : Integer.compare(other.offsetSeconds, offsetSeconds);
    }
}
