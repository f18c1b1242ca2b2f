package io.quorate.sql.type.datetime;

import io.quorate.sql.type.ResourceLines;
import io.quorate.sql.type.zone.PosixZone;
import io.quorate.sql.type.zone.RegionZone;
import io.quorate.sql.type.zone.Zone;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The names that a time zone has for its own clocks, such as `CST` in Shanghai. The JDK's names
/// are not those of tzdb, so a file lists the ones that differ from the standard abbreviations.
final class OwnAbbreviations {
    private static final String STANDARD_TIME = "standard";
    private static final Map<Key, String> OFFSETS = read();

    private record Key(String zone, String abbreviation) {}

    private OwnAbbreviations() {}

    /// Returns what an abbreviation means in a zone. Returns null if the standard meaning applies.
    static @Nullable NamedZone find(String name, Zone zone) {
        return switch (zone) {
            case PosixZone posix -> {
                Integer offset = posix.offsetOfClock(name);
                yield offset == null ? null : fixed(offset);
            }
            case RegionZone region -> {
                String offset =
                        OFFSETS.get(new Key(region.id().getId(), name.toUpperCase(Locale.ROOT)));
                if (offset == null) {
                    yield null;
                }
                yield offset.equals(STANDARD_TIME)
                        ? new NamedZone(zone, true, true)
                        : fixed(Integer.parseInt(offset));
            }
        };
    }

    private static NamedZone fixed(int offsetSeconds) {
        return new NamedZone(Zone.of(ZoneOffset.ofTotalSeconds(offsetSeconds)), true, false);
    }

    private static Map<Key, String> read() {
        Map<Key, String> offsets = new HashMap<>();
        for (String[] row : ResourceLines.table(ResourceLines.class, "own-abbreviations.tsv")) {
            for (String zone : row[2].split(" ", -1)) {
                offsets.put(new Key(zone, row[0]), row[1]);
            }
        }
        return Map.copyOf(offsets);
    }
}
