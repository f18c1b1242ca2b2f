package io.quorate.sql.sequence;

import io.quorate.common.error.QuorateException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Detects a remote owner that keeps answering far more slowly than the stored counter can be read. It is then on a slow node or
/// behind a slow link, and its caller should take the sequence over. Races between threads only shift that decision.
final class OwnerLatency {
    private static final Logger log = LoggerFactory.getLogger(OwnerLatency.class);

    private static final long SLOW_NANOS_MIN = 50_000_000L;
    private static final int SLOW_FACTOR = 8;

    /// Answers must stay slow for this long. One slow write of the counter is no reason to move.
    private static final long STREAK_NANOS = 1_000_000_000L;

    private final AtomicBoolean isComparing = new AtomicBoolean();
    private volatile long streakStartNanos;
    private volatile long fastestNanos;
    private volatile boolean isInStreak;
    private volatile boolean isStreakLong;
    private volatile boolean isSlow;

    void answered(long askedNanos, long nowNanos) {
        long tookNanos = nowNanos - askedNanos;
        if (tookNanos < SLOW_NANOS_MIN) {
            isInStreak = false;
        } else if (!isInStreak) {
            streakStartNanos = nowNanos;
            fastestNanos = tookNanos;
            isInStreak = true;
        } else {
            fastestNanos = Math.min(fastestNanos, tookNanos);
            isStreakLong = askedNanos - streakStartNanos >= STREAK_NANOS;
        }
    }

    /// Compares each long streak with a new read. An earlier read may itself have waited for the slow node, as a region's leader.
    /// The read runs in the background, so that no caller waits for it or fails with it.
    ///
    /// @param timedRead reads the counter, and returns how many nanoseconds that took
    boolean isSlow(Executor background, LongSupplier timedRead) {
        if (isStreakLong && !isSlow && isComparing.compareAndSet(false, true)) {
            long answerNanos = fastestNanos;
            isStreakLong = false;
            isInStreak = false;
            background.execute(() -> compare(answerNanos, timedRead));
        }
        return isSlow;
    }

    private void compare(long answerNanos, LongSupplier timedRead) {
        try {
            if (answerNanos >= SLOW_FACTOR * timedRead.getAsLong()) {
                isSlow = true;
            }
        } catch (QuorateException failure) {
            log.debug("a sequence keeps its slow owner, since its counter cannot be read", failure);
        } finally {
            isComparing.set(false);
        }
    }
}
