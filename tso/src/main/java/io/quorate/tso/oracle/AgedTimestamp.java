package io.quorate.tso.oracle;

import io.quorate.tso.api.Timestamp;
import java.util.ArrayDeque;
import java.util.Deque;

/// A timestamp that was handed out some real time ago. Its own milliseconds cannot tell that: the oracle's time may jump.
public final class AgedTimestamp {
    private static final int SAMPLES_MAX = 32;

    private final long ageNanos;

    // Guarded by this.
    private final Deque<Sample> young = new ArrayDeque<>();
    private Timestamp aged = Timestamp.ZERO;

    private record Sample(Timestamp timestamp, long nanos) {}

    public AgedTimestamp(long ageNanos) {
        this.ageNanos = ageNanos;
    }

    /// Takes note of a timestamp that was handed out by `nowNanos`. Returns an earlier one that is old enough, or zero.
    public synchronized Timestamp after(Timestamp fresh, long nowNanos) {
        while (!young.isEmpty() && nowNanos - young.getFirst().nanos() >= ageNanos) {
            aged = Timestamp.max(aged, young.removeFirst().timestamp());
        }
        if (young.isEmpty() || nowNanos - young.getLast().nanos() >= ageNanos / SAMPLES_MAX) {
            young.addLast(new Sample(fresh, nowNanos));
        }
        return aged;
    }
}
