package io.quorate.common.env.scheduler;

import java.util.function.LongSupplier;

/// How many processors bulk work may use. The allowance falls while less than an eighth of the processors is idle, and rises
/// otherwise. It never falls below what foreground work leaves, nor below a quarter of the processors.
final class BulkAllowance {
    private static final long SAMPLE_NANOS = 100_000_000;
    private static final double IDLE_SHARE = 0.125;
    private static final double SHARE_MIN = 0.25;

    /// A transaction's cost, with sockets, Raft and the log, as a multiple of the time in its own threads.
    private static final double FOREGROUND_COST = 3;

    /// Less than this is the node's housekeeping.
    private static final double FOREGROUND_PROCESSORS_MIN = 0.02;

    private final int processorsMax;
    private final LongSupplier processNanos;
    private volatile double processors;

    // Owned by the watchdog.
    private long sampledNanos;
    private long sampledForegroundNanos;
    private long sampledProcessNanos;

    /// @param processNanos the CPU time of this process, which shows a container's quota running out on an idle machine
    BulkAllowance(int processorsMax, LongSupplier processNanos, long nowNanos) {
        this.processorsMax = processorsMax;
        this.processNanos = processNanos;
        processors = processorsMax;
        sampledNanos = nowNanos;
    }

    /// Infinite while there is no limit.
    double processors() {
        double now = processors;
        return now < processorsMax ? now : Double.POSITIVE_INFINITY;
    }

    /// @param foregroundNanos the time in foreground threads so far
    /// @param idleProcessors of the machine
    void adjust(long nowNanos, long foregroundNanos, double idleProcessors) {
        long nanos = nowNanos - sampledNanos;
        if (nanos < SAMPLE_NANOS) {
            return;
        }
        long usedNanos = processNanos.getAsLong();
        double foreground = (double) (foregroundNanos - sampledForegroundNanos) / nanos;
        double idle =
                Math.min(
                        idleProcessors,
                        processorsMax - (double) (usedNanos - sampledProcessNanos) / nanos);
        double least =
                foreground < FOREGROUND_PROCESSORS_MIN
                        ? processorsMax
                        : Math.max(
                                SHARE_MIN * processorsMax,
                                processorsMax - FOREGROUND_COST * foreground);
        double wanted = processors + idle - IDLE_SHARE * processorsMax;
        processors = Math.clamp(wanted, least, processorsMax);
        sampledNanos = nowNanos;
        sampledForegroundNanos = foregroundNanos;
        sampledProcessNanos = usedNanos;
    }
}
