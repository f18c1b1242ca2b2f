package io.quorate.sql.type.zone;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.Locale;

/// A zone whose rules the JDK has.
public record RegionZone(ZoneId id) implements Zone {
    private static final int SECONDS_PER_HOUR = 3600;
    private static final DateTimeFormatter SHORT_NAME =
            DateTimeFormatter.ofPattern("zzz", Locale.ENGLISH);

    @Override
    public int offsetAt(long utcSeconds) {
        return id.getRules().getOffset(Instant.ofEpochSecond(utcSeconds)).getTotalSeconds();
    }

    @Override
    public int offsetOfLocal(long localSeconds) {
        LocalDateTime local = LocalDateTime.ofEpochSecond(localSeconds, 0, ZoneOffset.UTC);
        ZoneRules rules = id.getRules();
        ZoneOffsetTransition change = rules.getTransition(local);
        if (change == null) {
            return rules.getOffset(local).getTotalSeconds();
        }
        return (change.isGap() ? change.getOffsetBefore() : change.getOffsetAfter())
                .getTotalSeconds();
    }

    @Override
    public int standardOffsetAt(long utcSeconds) {
        return id.getRules().getStandardOffset(Instant.ofEpochSecond(utcSeconds)).getTotalSeconds();
    }

    @Override
    public String abbreviationAt(long utcSeconds) {
        String name = SHORT_NAME.format(Instant.ofEpochSecond(utcSeconds).atZone(id));
        if (name.chars().allMatch(Character::isLetter) && !name.equals("Z")) {
            return name;
        }
        int seconds = offsetAt(utcSeconds);
        String offset = seconds == 0 ? "+00" : ZoneOffset.ofTotalSeconds(seconds).getId();
        if (seconds % SECONDS_PER_HOUR == 0) {
            return offset.substring(0, "+00".length());
        }
        return id instanceof ZoneOffset ? offset : offset.replace(":", "");
    }

    @Override
    public boolean isFixed() {
        return id.getRules().isFixedOffset();
    }
}
