package io.quorate.common.env.scheduler;

import java.util.function.DoubleSupplier;

/// A token bucket of CPU time, which holds bulk work to an allowance that need not be whole processors. For one thread at a
/// time.
public final class BulkCredit {
    /// Credit is saved up for this long.
    private static final long BURST_NANOS = 4_000_000;

    /// A longer turn has probably waited for the disk or the garbage collector.
    private static final long TURN_NANOS_MAX = 4_000_000;

    private final DoubleSupplier allowance;
    private double creditNanos;
    private long refilledNanos;

    /// @param allowance in processors; infinite for no limit
    public BulkCredit(DoubleSupplier allowance, long nowNanos) {
        this.allowance = allowance;
        refilledNanos = nowNanos;
    }

    /// Whether another bulk thread may begin a turn beside those that are `running`.
    public boolean admits(int running, long nowNanos) {
        double processors = allowance.getAsDouble();
        creditNanos =
                Double.isInfinite(processors)
                        ? 0
                        : Math.min(
                                processors * BURST_NANOS,
                                creditNanos + processors * (double) (nowNanos - refilledNanos));
        refilledNanos = nowNanos;
        return creditNanos >= 0 && running < processors;
    }

    public void charge(long turnNanos) {
        creditNanos -= (double) Math.min(turnNanos, TURN_NANOS_MAX);
    }
}
