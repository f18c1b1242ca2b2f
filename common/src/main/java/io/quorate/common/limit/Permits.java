package io.quorate.common.limit;

import io.quorate.common.env.Env;
import io.quorate.common.metrics.Limiter;
import java.util.Comparator;

/// A fixed number of equal permits in a [PermitQueue]. Urgent requests are served first.
/// Thread-safe.
public final class Permits {
    /// The request is whether it is urgent.
    private final PermitQueue<Boolean> queue;

    private static final class Count implements PermitQueue.Resource<Boolean> {
        private int free;

        Count(int free) {
            this.free = free;
        }

        @Override
        public boolean isExhausted() {
            return free == 0;
        }

        @Override
        public void take(Boolean isUrgent) {
            free--;
        }

        @Override
        public void giveBack(Boolean isUrgent) {
            free++;
        }
    }

    public Permits(Env env, Limiter limiter, int count) {
        queue = new PermitQueue<>(env, limiter, new Count(count), Comparator.reverseOrder());
    }

    /// Takes a permit if one is free.
    public boolean tryAcquire() {
        return queue.tryAcquire(false);
    }

    /// Waits for a permit however long that takes. Throws QUERY_CANCELED.
    public void acquire() {
        queue.acquire(false);
    }

    /// Waits for a permit. Returns false after the timeout, or if the caller's work is cancelled.
    public boolean acquire(boolean isUrgent, long timeoutNanos) {
        return queue.acquire(isUrgent, timeoutNanos);
    }

    public void release() {
        queue.release(false);
    }
}
