package io.quorate.common.internal;

import io.quorate.common.env.Clock;

/// Aligns periodic work to the wall clock. A node then wakes once for all its loops, and the lease renewals of all nodes can share
/// a sync of the oracle's log. A wrong clock costs only that saving.
public final class Cadence {
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long SECOND_MILLIS = 1_000;

    private Cadence() {}

    /// The pause before the next round: from half of the period to all of it. If it can, it ends on a multiple of the period, or
    /// on any whole second for a period of several. Periods that are neither whole seconds, nor whole milliseconds below one, are not aligned.
    public static long pauseNanos(Clock clock, long periodNanos) {
        long gridMillis = Math.clamp(periodNanos / NANOS_PER_MILLI, 1, SECOND_MILLIS);
        if (periodNanos % (gridMillis * NANOS_PER_MILLI) != 0) {
            return periodNanos;
        }
        long passedNanos = Math.floorMod(clock.wallMillis(), gridMillis) * NANOS_PER_MILLI;
        return Math.max(periodNanos / 2, periodNanos - passedNanos);
    }
}
