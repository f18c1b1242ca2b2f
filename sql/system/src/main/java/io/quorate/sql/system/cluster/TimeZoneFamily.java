package io.quorate.sql.system.cluster;

import static io.quorate.sql.catalog.Schema.PG_CATALOG;

import io.quorate.sql.system.pgcatalog.Contents;
import io.quorate.sql.system.view.RowSet;
import io.quorate.sql.type.datetime.DateTimes;
import io.quorate.sql.type.datetime.Interval;
import io.quorate.sql.type.datetime.Zones;

/// The time zones, and the abbreviations that dates are read with.
public final class TimeZoneFamily {
    private TimeZoneFamily() {}

    public static void register(Contents contents) {
        contents.ofSession(
                PG_CATALOG,
                "pg_timezone_names",
                (context, rows) ->
                        Zones.clocks(context.nowMicros())
                                .forEach(clock -> add(rows, clock).set("name", clock.name())));
        contents.ofSession(
                PG_CATALOG,
                "pg_timezone_abbrevs",
                (context, rows) ->
                        Zones.abbreviations(context.nowMicros())
                                .forEach(clock -> add(rows, clock)));
    }

    private static RowSet.Row add(RowSet rows, Zones.Clock clock) {
        long micros = clock.offsetSeconds() * DateTimes.MICROS_PER_SECOND;
        return rows.row()
                .set("abbrev", clock.abbreviation())
                .set("utc_offset", new Interval(0, 0, micros))
                .set("is_dst", clock.isSummer());
    }
}
