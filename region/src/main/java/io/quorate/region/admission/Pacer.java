package io.quorate.region.admission;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.metrics.Limiter;
import io.quorate.common.metrics.WaitTime;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/// Limits the rate of one class of writes while compactions are behind.
final class Pacer {
    /// The rate falls from the first to the second as the backlog grows.
    private static final double BYTES_PER_SECOND_MAX = 64 << 20;

    private static final double BYTES_PER_SECOND_MIN = 2 << 20;

    private final Env env;
    private final AtomicLong freeAtNanos;
    private final LongAdder delayed;
    private final WaitTime waitTime;

    Pacer(Env env) {
        this.env = env;
        freeAtNanos = new AtomicLong(env.clock().nanos());
        delayed = env.metrics().counter("quorate_region_delayed_writes_total");
        waitTime = env.metrics().waitTime(Limiter.COMPACTION_BACKLOG, env.clock()::nanos);
    }

    /// Waits for the write's turn. False, at once, if that would take too long.
    ///
    /// @param backlog from 0 to 1
    boolean admit(long bytes, double backlog, long waitNanosMax) {
        if (backlog == 0) {
            return true;
        }
        long nanos =
                (long)
                        (bytes
                                * 1e9
                                / Math.max(
                                        BYTES_PER_SECOND_MIN,
                                        BYTES_PER_SECOND_MAX * (1 - backlog)));
        while (true) {
            long now = env.clock().nanos();
            long freeAt = freeAtNanos.get();
            long wait = Math.max(0, freeAt - now);
            if (wait > waitNanosMax) {
                return false;
            }
            if (freeAtNanos.compareAndSet(freeAt, now + wait + Math.min(nanos, waitNanosMax))) {
                if (wait > 0) {
                    delayed.increment();
                    try (WaitTime.Wait _ = waitTime.begin()) {
                        Cancellation.sleep(env, wait);
                    }
                }
                return true;
            }
        }
    }
}
