package io.quorate.common.internal;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Slack;

/// The pauses between the attempts of one operation, and its timeout. Pauses double up to a maximum, and each is shortened by a random part of up to a
/// half, so that competing callers do not retry at the same moment. For one thread.
public final class Backoff {
    private final Env env;
    private final long maxNanos;
    private final long timeoutNanos;
    private long beganNanos;
    private long nextNanos;

    /// Without a timeout.
    public Backoff(Env env, long firstNanos, long maxNanos) {
        this(env, firstNanos, maxNanos, Long.MAX_VALUE);
    }

    /// @param timeoutNanos counted from now, and lengthened by the current [Slack] whenever it is checked
    public Backoff(Env env, long firstNanos, long maxNanos, long timeoutNanos) {
        Check.that(
                firstNanos > 0 && firstNanos <= maxNanos,
                "the first pause is positive and within the maximum");
        this.env = env;
        this.nextNanos = firstNanos;
        this.maxNanos = maxNanos;
        this.timeoutNanos = timeoutNanos;
        restartTimeout();
    }

    /// Throws QUERY_CANCELED if the caller's work is cancelled.
    public void pause() {
        pause(Long.MAX_VALUE);
    }

    /// As [#pause()], but no longer than `mostNanos`.
    public void pause(long mostNanos) {
        sleep(mostNanos);
        Cancellation.check();
    }

    /// Pauses within the timeout, and returns whether time is left for another attempt. After a cancel it returns false and does not throw.
    public boolean tryPause() {
        long leftNanos = leftNanos();
        if (leftNanos == 0) {
            return false;
        }
        sleep(leftNanos);
        return leftNanos() > 0;
    }

    /// Zero once the timeout has passed or the caller's work is cancelled.
    public long leftNanos() {
        return Cancellation.isWanted()
                ? 0
                : Math.max(0, Slack.stretch(env, timeoutNanos) - spentNanos());
    }

    public boolean hasTimedOut() {
        return spentNanos() >= Slack.stretch(env, timeoutNanos);
    }

    public long spentNanos() {
        return env.clock().nanos() - beganNanos;
    }

    public void restartTimeout() {
        beganNanos = env.clock().nanos();
    }

    /// Takes time that has passed for another reason out of the time spent.
    public void extendTimeout(long nanos) {
        beganNanos += nanos;
    }

    private void sleep(long mostNanos) {
        long half = nextNanos / 2;
        long nanos = half + (long) (env.random().nextDouble() * half);
        nextNanos = Math.min(maxNanos, nextNanos * 2);
        Cancellation.sleep(env, Math.max(1, Math.min(nanos, mostNanos)));
    }
}
