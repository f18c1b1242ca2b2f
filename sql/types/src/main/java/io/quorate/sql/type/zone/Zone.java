package io.quorate.sql.type.zone;

import java.time.ZoneId;

/// The rules of a time zone. Times are seconds since 1970-01-01, and offsets seconds east of Greenwich. Immutable.
public sealed interface Zone permits RegionZone, PosixZone {
    /// A zone of tzdb, or a fixed offset.
    static Zone of(ZoneId id) {
        return new RegionZone(id);
    }

    int offsetAt(long utcSeconds);

    /// The offset of a time on the wall clock. In the hour that summer time skips it is the one before the change; in
    /// the hour that comes twice, the one after.
    int offsetOfLocal(long localSeconds);

    /// The offset without summer time.
    int standardOffsetAt(long utcSeconds);

    /// `PST`, or `+03` where the clock has no name.
    String abbreviationAt(long utcSeconds);

    /// Whether the offset is the same at all times.
    boolean isFixed();
}
