package io.quorate.raftstore.internal;

import io.quorate.common.env.Clock;

/// Computes how long writers must wait to keep a rate of bytes. Never waits itself. Thread-safe.
public final class TokenBucket {
    private static final double NANOS_PER_SECOND = 1e9;

    private final Clock clock;
    private final long burstNanos;
    private final long debtNanosMax;

    /// When all charged bytes have passed at their rates. Guarded by this.
    private long paidUntilNanos;

    /// @param burstNanos the unused time that later bytes may take
    /// @param debtNanosMax the longest wait; bytes beyond it are forgiven
    public TokenBucket(Clock clock, long burstNanos, long debtNanosMax) {
        this.clock = clock;
        this.burstNanos = burstNanos;
        this.debtNanosMax = debtNanosMax;
        paidUntilNanos = clock.nanos() - burstNanos;
    }

    /// Adds bytes to the debt, and returns the [debt][#debtNanos] before them.
    public synchronized long charge(long bytes, long bytesPerSecond) {
        long now = clock.nanos();
        long before = Math.max(paidUntilNanos - now, -burstNanos);
        long cost = (long) (bytes * NANOS_PER_SECOND / bytesPerSecond);
        paidUntilNanos = now + Math.min(before + cost, debtNanosMax);
        return Math.max(0, before);
    }

    /// Returns the time until all charged bytes have passed.
    public synchronized long debtNanos() {
        return Math.max(0, paidUntilNanos - clock.nanos());
    }
}
