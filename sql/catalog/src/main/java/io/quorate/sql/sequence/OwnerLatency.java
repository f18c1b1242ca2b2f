package io.quorate.sql.sequence;

import java.util.function.LongSupplier;

/// Detects a remote owner that keeps answering far more slowly than the stored counter can be read. It is then on a slow node or
/// behind a slow link, and its caller should take the sequence over. Races between threads only shift that decision.
final class OwnerLatency {
    private static final long SLOW_NANOS_MIN = 50_000_000L;
    private static final int SLOW_FACTOR = 8;

    /// Answers must stay slow for this long. One slow write of the counter is no reason to move.
    private static final long STREAK_NANOS = 1_000_000_000L;

    /// The streak doubles up to this length while reads are as slow as the answers, as between distant nodes.
    private static final long STREAK_NANOS_MAX = 8 * STREAK_NANOS;

    private volatile long streakNanos = STREAK_NANOS;
    private volatile long streakStartNanos;
    private volatile long fastestNanos;
    private volatile boolean isInStreak;
    private volatile boolean isStreakLong;
    private volatile boolean isSlow;

    void answered(long askedNanos, long nowNanos) {
        long tookNanos = nowNanos - askedNanos;
        if (tookNanos < SLOW_NANOS_MIN) {
            streakNanos = STREAK_NANOS;
            isInStreak = false;
        } else if (!isInStreak) {
            streakStartNanos = nowNanos;
            fastestNanos = tookNanos;
            isInStreak = true;
        } else {
            fastestNanos = Math.min(fastestNanos, tookNanos);
            isStreakLong = askedNanos - streakStartNanos >= streakNanos;
        }
    }

    /// Compares each long streak with a new read. An earlier read may itself have waited for the slow node, as a region's leader.
    ///
    /// @param timedRead reads the counter, and returns how many nanoseconds that took
    boolean isSlow(LongSupplier timedRead) {
        if (isStreakLong && !isSlow) {
            long answerNanos = fastestNanos;
            isStreakLong = false;
            isInStreak = false;
            streakNanos = Math.min(2 * streakNanos, STREAK_NANOS_MAX);
            if (answerNanos >= SLOW_FACTOR * timedRead.getAsLong()) {
                isSlow = true;
            }
        }
        return isSlow;
    }
}
