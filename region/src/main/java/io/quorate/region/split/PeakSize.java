package io.quorate.region.split;

import io.quorate.common.env.Clock;
import java.util.ArrayDeque;
import java.util.Deque;

/// Remembers the greatest recent size of a region. Old versions make a busy region grow until each
/// sweep, so its present size does not tell whether it will have to split. For any thread.
public final class PeakSize {
    private final Clock clock;

    /// Oldest and greatest first. Guarded by this object's monitor.
    private final Deque<Reading> readings = new ArrayDeque<>(0);

    private record Reading(long atNanos, long bytes) {}

    PeakSize(Clock clock) {
        this.clock = clock;
    }

    /// Notes the present size.
    public synchronized void note(long bytes) {
        while (!readings.isEmpty() && readings.getLast().bytes() <= bytes) {
            readings.removeLast();
        }
        readings.add(new Reading(clock.nanos(), bytes));
    }

    /// Returns the greatest size that was noted in the last `nanos`, or 0, and forgets earlier ones.
    public synchronized long within(long nanos) {
        long nowNanos = clock.nanos();
        readings.removeIf(reading -> nowNanos - reading.atNanos() > nanos);
        return readings.isEmpty() ? 0 : readings.getFirst().bytes();
    }
}
