package io.quorate.tso.oracle;

import io.quorate.tso.api.Timestamp;
import java.util.concurrent.atomic.AtomicReference;

/// A timestamp that was handed out some real time ago. Its own milliseconds cannot tell that: the oracle's time may jump.
public final class AgedTimestamp {
    private final long ageNanos;
    private final AtomicReference<Samples> samples =
            new AtomicReference<>(new Samples(Timestamp.ZERO, Timestamp.ZERO, 0));

    private record Samples(Timestamp aged, Timestamp young, long youngNanos) {}

    public AgedTimestamp(long ageNanos) {
        this.ageNanos = ageNanos;
    }

    /// Takes note of a timestamp that was handed out by `nowNanos`. Returns an earlier one that is old enough, or zero.
    public Timestamp after(Timestamp fresh, long nowNanos) {
        return samples.updateAndGet(known ->
                        known.young().equals(Timestamp.ZERO)
                                        || nowNanos - known.youngNanos() >= ageNanos
                                ? new Samples(known.young(), fresh, nowNanos)
                                : known)
                .aged();
    }
}
