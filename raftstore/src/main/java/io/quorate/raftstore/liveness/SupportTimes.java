package io.quorate.raftstore.liveness;

import io.quorate.common.check.Check;

/// How long support lasts. The same on all stores of a cluster.
///
/// @param givenNanos from being asked, for whoever gives it
/// @param countedNanos from asking, for whoever gets it; less, because clocks differ in their rate
/// @param askNanos how often a store asks
public record SupportTimes(long givenNanos, long countedNanos, long askNanos) {
    /// Two clocks that each err by a tenth, one slow and one fast, are 1.1 / 0.9 apart.
    private static final double COUNTED = 0.8;

    private static final int ASKS = 5;

    public SupportTimes {
        Check.that(askNanos > 0 && askNanos < countedNanos, "support is renewed before it ends");
        Check.that(countedNanos < givenNanos, "nobody counts on all that was promised");
    }

    /// Support lasts for one and a half of it.
    long electionNanos() {
        return givenNanos * 2 / 3;
    }

    public static SupportTimes lasting(long nanos) {
        return new SupportTimes(nanos, (long) (COUNTED * nanos), nanos / ASKS);
    }
}
