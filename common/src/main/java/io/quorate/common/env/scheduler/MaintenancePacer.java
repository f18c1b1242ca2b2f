package io.quorate.common.env.scheduler;

import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/// Slows the maintenance of a process down while it serves statements on a busy machine.
///
/// CPU slots order the threads of one process. But a statement also waits for the kernel at each of
/// its wake-ups, on every node that it touches, and that wait grows sharply once no processor is
/// idle. So maintenance gets an *allowance*, which is the number of its threads that may work at
/// once on average. The allowance follows the idle time of the machine. Safe for several threads.
public final class MaintenancePacer {
    private static final long SAMPLE_NANOS = 200_000_000;

    /// The share of the processors that maintenance leaves idle.
    private static final double IDLE_SHARE = 0.35;

    /// The least allowance for each processor, so that maintenance ends under any load.
    private static final double ALLOWANCE_SHARE_MIN = 0.25;

    /// Fewer statements come from monitoring, and are no reason to slow anything down.
    private static final double STATEMENTS_PER_SECOND_MIN = 20;

    /// A longer step has mostly waited, and counts as this long.
    private static final long STEP_NANOS_MAX = 50_000_000;

    private final int processors;
    private final LongSupplier idleNanos;
    private final LongAdder statements = new LongAdder();
    private final ReentrantLock lock = new ReentrantLock();

    // Guarded by `lock`.
    private double allowance = Double.POSITIVE_INFINITY;
    private long paidUntilNanos;
    private long sampledNanos;
    private long sampledIdleNanos;
    private long workedNanos;

    /// @param idleNanos the idle time of all processors so far; negative if unknown
    MaintenancePacer(int processors, LongSupplier idleNanos, long nowNanos) {
        this.processors = processors;
        this.idleNanos = idleNanos;
        paidUntilNanos = nowNanos;
        sampledNanos = nowNanos;
        sampledIdleNanos = idleNanos.getAsLong();
    }

    /// Counts a statement of a client.
    public void noteStatement() {
        statements.increment();
    }

    /// Counts a step of maintenance that has just ended, and returns how long its thread must pause.
    public long charge(long stepNanos, long nowNanos) {
        long nanos = Math.min(stepNanos, STEP_NANOS_MAX);
        lock.lock();
        try {
            workedNanos += nanos;
            if (nowNanos - sampledNanos >= SAMPLE_NANOS) {
                adjust(nowNanos);
            }
            long aheadNanos =
                    Math.max(paidUntilNanos - nowNanos, -nanos) + (long) (nanos / allowance);
            paidUntilNanos = nowNanos + aheadNanos;
            return Math.max(0, aheadNanos);
        } finally {
            lock.unlock();
        }
    }

    /// Sets the allowance to what maintenance has used, plus half of the idle time that was to spare.
    private void adjust(long nowNanos) {
        double elapsedNanos = (double) (nowNanos - sampledNanos);
        long idle = idleNanos.getAsLong();
        double perSecond = (double) statements.sumThenReset() * 1e9 / elapsedNanos;
        if (perSecond < STATEMENTS_PER_SECOND_MIN || idle < 0 || sampledIdleNanos < 0) {
            allowance = Double.POSITIVE_INFINITY;
        } else {
            double used = Math.min(allowance, (double) workedNanos / elapsedNanos);
            double spare =
                    (double) (idle - sampledIdleNanos) / elapsedNanos - IDLE_SHARE * processors;
            allowance = Math.max(ALLOWANCE_SHARE_MIN * processors, used + spare / 2);
        }
        sampledNanos = nowNanos;
        sampledIdleNanos = idle;
        workedNanos = 0;
    }
}
