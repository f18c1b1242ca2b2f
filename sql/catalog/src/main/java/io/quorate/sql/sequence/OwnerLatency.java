package io.quorate.sql.sequence;

/// Detects a remote owner that keeps answering far more slowly than the stored counter can be read. It is then on a slow node or
/// behind a slow link, and its caller should take the sequence over. Races between threads only shift that decision.
final class OwnerLatency {
    private static final long SLOW_NANOS_MIN = 50_000_000L;
    private static final int SLOW_FACTOR = 8;

    /// Answers must stay slow for this long. One slow write of the counter is no reason to move.
    private static final long STREAK_NANOS = 1_000_000_000L;

    private final long slowNanos;
    private volatile long streakStartNanos;
    private volatile boolean isInStreak;
    private volatile boolean isSlow;

    /// @param readNanos how long this node took to read the counter
    OwnerLatency(long readNanos) {
        slowNanos = Math.max(SLOW_NANOS_MIN, SLOW_FACTOR * readNanos);
    }

    void answered(long askedNanos, long nowNanos) {
        if (nowNanos - askedNanos < slowNanos) {
            isInStreak = false;
        } else if (!isInStreak) {
            streakStartNanos = nowNanos;
            isInStreak = true;
        } else if (askedNanos - streakStartNanos >= STREAK_NANOS) {
            isSlow = true;
        }
    }

    boolean isSlow() {
        return isSlow;
    }
}
