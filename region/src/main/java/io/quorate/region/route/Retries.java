package io.quorate.region.route;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Slack;

/// The pauses of one request: short at first, doubling, each cut to a random part so that clients do
/// not come back together.
public final class Retries {
    private static final long FIRST_NANOS = 2_000_000L;
    private static final long MOST_NANOS = 100_000_000L;

    private final Env env;
    private final long timeoutNanos;
    private long beginNanos;
    private long nextNanos = FIRST_NANOS;

    public Retries(Env env, long timeoutNanos) {
        this.env = env;
        beginNanos = env.clock().nanos();
        this.timeoutNanos = timeoutNanos;
    }

    /// Starts the timeout again.
    public void restart() {
        beginNanos = env.clock().nanos();
    }

    public long spentNanos() {
        return env.clock().nanos() - beginNanos;
    }

    /// None for work that was cancelled.
    public long leftNanos() {
        return Cancellation.isWanted()
                ? 0
                : Math.max(0, Slack.stretch(env, timeoutNanos) - spentNanos());
    }

    /// False, at once, if the time is up.
    public boolean pause() {
        long left = leftNanos();
        if (left == 0) {
            return false;
        }
        long half = nextNanos / 2;
        long nanos = half + env.random().nextInt((int) half + 1);
        nextNanos = Math.min(nextNanos * 2, MOST_NANOS);
        Cancellation.sleep(env, Math.min(nanos, left));
        return leftNanos() > 0;
    }
}
