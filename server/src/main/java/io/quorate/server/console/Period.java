package io.quorate.server.console;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A part of the stored history, divided into whole steps. Times are seconds since 1970.
record Period(long since, long until, long step) {
    static final String USAGE =
            "seconds is the length of the period, from 1 to 15 days' worth, and until is its end in seconds since 1970";

    private static final long SECONDS_MAX = Duration.ofDays(15).toSeconds();
    private static final List<Long> STEPS =
            List.of(10L, 30L, 60L, 300L, 900L, 1_800L, 3_600L, 10_800L, 21_600L);

    /// The period that a request names, by default the last ten minutes. Null if it is malformed.
    ///
    /// @param steps about how many are wanted at most
    static @Nullable Period of(Map<String, String> query, long now, int steps) {
        String length = query.getOrDefault("seconds", "600");
        String end = query.getOrDefault("until", Long.toString(now + 1));
        if (!length.matches("[1-9]\\d{0,6}")
                || !end.matches("\\d{1,10}")
                || Long.parseLong(length) > SECONDS_MAX) {
            return null;
        }
        long until = Long.parseLong(end);
        long since = until - Long.parseLong(length);
        long stepMin = Math.max((until - since) / steps, storedStep(now - since));
        long step =
                STEPS.stream().filter(each -> each >= stepMin).findFirst().orElse(STEPS.getLast());
        return new Period(
                Math.floorDiv(since, step) * step, Math.ceilDiv(until, step) * step, step);
    }

    /// The resolution at which history of this age is kept.
    private static long storedStep(long ageSeconds) {
        if (ageSeconds < Duration.ofHours(2).toSeconds()) {
            return 10;
        }
        return ageSeconds < Duration.ofDays(2).toSeconds() ? 300 : 3_600;
    }
}
