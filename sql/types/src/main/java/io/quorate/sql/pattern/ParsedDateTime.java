package io.quorate.sql.pattern;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.datetime.DateTimes;
import io.quorate.sql.type.datetime.ZonedTime;
import io.quorate.sql.type.zone.Zone;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A date, time or timestamp whose type follows from the fields of its pattern. JSON paths compute with these.
///
/// @param days since 2000-01-01; 0 for a time
/// @param micros since midnight, on the clock that the text showed
/// @param offsetSeconds east of Greenwich; 0 without a time zone
public record ParsedDateTime(Kind kind, long days, long micros, int offsetSeconds) {
    public enum Kind {
        DATE("date"),
        TIME("time without time zone"),
        TIMETZ("time with time zone"),
        TIMESTAMP("timestamp without time zone"),
        TIMESTAMPTZ("timestamp with time zone");

        private final String typeName;

        Kind(String typeName) {
            this.typeName = typeName;
        }

        public String typeName() {
            return typeName;
        }

        boolean hasDate() {
            return this != TIME && this != TIMETZ;
        }

        boolean hasZone() {
            return this == TIMETZ || this == TIMESTAMPTZ;
        }
    }

    /// The session's time zone, for values without one.
    ///
    /// @param nowMicros selects the zone's offset for a time without a date
    public record LocalZone(Zone zone, long nowMicros) {}

    /// The order of two values; null if only one has a date. Without a `local` zone, 0A000 if only one has a time zone.
    public @Nullable Integer compare(ParsedDateTime other, @Nullable LocalZone local) {
        if (kind.hasDate() != other.kind.hasDate()) {
            return null;
        }
        if (!kind.hasZone() && !other.kind.hasZone()) {
            int order = Long.compare(days, other.days);
            return order != 0 ? order : Long.compare(micros, other.micros);
        }
        return kind.hasDate()
                ? Long.compare(instant(local), other.instant(local))
                : zonedTime(local).compareTo(other.zonedTime(local));
    }

    private long instant(@Nullable LocalZone local) {
        long clock = DateTimes.comparedAsTimestamp(days) + micros;
        return kind.hasZone()
                ? clock - offsetSeconds * DateTimes.MICROS_PER_SECOND
                : DateTimes.comparedAsInstant(clock, require(local, "timestamptz").zone());
    }

    private ZonedTime zonedTime(@Nullable LocalZone local) {
        if (kind.hasZone()) {
            return new ZonedTime(micros, offsetSeconds);
        }
        LocalZone given = require(local, "timetz");
        return ZonedTime.today(micros, given.zone(), given.nowMicros());
    }

    private LocalZone require(@Nullable LocalZone local, String target) {
        if (local == null) {
            throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "cannot convert value from %s to %s without time zone usage"
                                    .formatted(kind.name().toLowerCase(Locale.ROOT), target))
                    .withHint("Use *_tz() function for time zone support.");
        }
        return local;
    }

    /// The ISO 8601 form, with the offset that was read.
    public String isoText() {
        LocalDate date = DateTimes.toLocalDate(days);
        int year = date.getYear();
        StringBuilder text = new StringBuilder();
        if (kind.hasDate()) {
            text.append(
                    String.format(
                            Locale.ROOT,
                            "%04d-%02d-%02d",
                            year > 0 ? year : 1 - year,
                            date.getMonthValue(),
                            date.getDayOfMonth()));
        }
        if (kind != Kind.DATE) {
            text.append(kind.hasDate() ? "T" : "");
            text.append(
                    micros == DateTimes.MICROS_PER_DAY
                            ? "24:00:00"
                            : DateTimeFormatter.ISO_LOCAL_TIME.format(
                                    LocalTime.ofNanoOfDay(micros * 1000)));
        }
        if (kind.hasZone()) {
            int minutes = Math.abs(offsetSeconds) / 60;
            text.append(offsetSeconds < 0 ? '-' : '+');
            text.append(String.format(Locale.ROOT, "%02d:%02d", minutes / 60, minutes % 60));
        }
        return text.append(year > 0 ? "" : " BC").toString();
    }
}
