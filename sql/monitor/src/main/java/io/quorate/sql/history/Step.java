package io.quorate.sql.history;

import java.util.List;

/// The entries of one series for one stretch of time.
///
/// @param startMillis since 1970, by the clock of the node that recorded it
record Step(Series series, long startMillis, long millis, List<Entry> entries) {
    /// The length of a step when it is recorded.
    static final long SHORTEST_MILLIS = 10_000;

    /// The start of the step of this length that contains a time.
    static long startOf(long timeMillis, long stepMillis) {
        return timeMillis - Math.floorMod(timeMillis, stepMillis);
    }

    Step withEntries(List<Entry> others) {
        return new Step(series, startMillis, millis, others);
    }

    long bytes() {
        return entries.stream().mapToLong(Entry::bytes).sum();
    }
}
