package io.quorate.common.metrics;

import java.util.function.LongSupplier;

/// The total time that threads have waited at one [Limiter]. Waits that are under way count too, so
/// the total grows by the number of waiting threads each second. Thread-safe.
public final class WaitTime {
    private final LongSupplier clockNanos;

    // Guarded by this.
    private int waiters;
    private long totalNanos;
    private long countedUntilNanos;

    /// One wait, which ends when it is closed.
    public interface Wait extends AutoCloseable {
        @Override
        void close();
    }

    WaitTime(LongSupplier clockNanos) {
        this.clockNanos = clockNanos;
    }

    public Wait begin() {
        addWaiters(1);
        return () -> addWaiters(-1);
    }

    public synchronized long totalNanos() {
        addWaiters(0);
        return totalNanos;
    }

    private synchronized void addWaiters(int count) {
        long nowNanos = clockNanos.getAsLong();
        totalNanos += waiters * (nowNanos - countedUntilNanos);
        countedUntilNanos = nowNanos;
        waiters += count;
    }
}
