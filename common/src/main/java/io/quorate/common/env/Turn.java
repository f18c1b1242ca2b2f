package io.quorate.common.env;

import io.quorate.common.env.scheduler.WorkClass;
import io.quorate.common.metrics.Limiter;
import io.quorate.common.metrics.WaitTime;

/// The turn of a virtual thread that computes for long: it ends each millisecond, so that others run, too,
/// and whoever wants to stop it is one of them. For one thread.
final class Turn {
    private static final long NANOS = 1_000_000;

    /// After a wait, bulk work computes for this long before it needs a CPU slot.
    private static final long FIRST_BULK_NANOS = 200_000;

    /// About what other threads spend on a byte, to read and decompress it and to send it.
    private static final long NANOS_PER_BYTE = 1;

    private final Env env;
    private long startNanos;
    private boolean isFirst;

    private final Pacing pacing;

    /// The start of the time that is not yet charged as maintenance, nor part of `unpaidNanos`.
    private long pacedNanos;

    private long unpaidNanos;

    /// Whether a wait has begun and not ended. A wait for a CPU slot has further waits inside.
    private boolean isWaiting;

    /// What work is charged as maintenance.
    enum Pacing {
        NOTHING,
        /// Its waits too, because other threads and nodes work for it meanwhile.
        ELAPSED_TIME,
        /// The time for which its thread computes, and the bytes that it reads.
        OWN_WORK
    }

    Turn(Env env, Pacing pacing) {
        this.env = env;
        this.pacing = pacing;
        begin();
        pacedNanos = startNanos;
    }

    /// The thread stops computing until the next [#begin].
    void beginWait() {
        if (pacing == Pacing.OWN_WORK && !isWaiting) {
            unpaidNanos += env.clock().nanos() - pacedNanos;
            isWaiting = true;
        }
    }

    void chargeBytes(long bytes) {
        if (pacing == Pacing.OWN_WORK) {
            unpaidNanos += bytes * NANOS_PER_BYTE;
        }
    }

    /// The thread did not compute until now.
    void begin() {
        startNanos = env.clock().nanos();
        isFirst = true;
        if (pacing == Pacing.OWN_WORK) {
            pacedNanos = startNanos;
            isWaiting = false;
        }
    }

    /// To be called now and then.
    void goOn() {
        if (pacing != Pacing.NOTHING) {
            pace();
        }
        long nanos = env.clock().nanos() - startNanos;
        if (nanos >= NANOS
                || (isFirst && nanos >= FIRST_BULK_NANOS && Priority.current().isBulk())) {
            // The rest may have been a pause of the process.
            Demotion.charge(Math.min(nanos, NANOS));
            next();
        }
    }

    /// Waits for a CPU slot, and begins the next turn.
    void next() {
        beginWait();
        try (WaitTime.Wait _ = countWait(Limiter.CPU_SLOTS)) {
            env.tasks().letOthersRun();
        }
        begin();
        isFirst = false;
    }

    /// Pauses maintenance that is ahead of its allowance. A thread that holds a latch has another work
    /// class, and does not pause.
    private void pace() {
        long stepNanos = unpaidNanos + env.clock().nanos() - pacedNanos;
        if (stepNanos >= NANOS && WorkClass.current() == Priority.BULK) {
            long pauseNanos = env.tasks().chargeMaintenance(stepNanos);
            if (pauseNanos > 0) {
                try (WaitTime.Wait _ = countWait(Limiter.MAINTENANCE)) {
                    Cancellation.sleep(env, pauseNanos);
                }
            }
            pacedNanos = env.clock().nanos();
            unpaidNanos = 0;
        }
    }

    private WaitTime.Wait countWait(Limiter limiter) {
        return env.metrics().waitTime(limiter, env.clock()::nanos).begin();
    }
}
