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

    private final Env env;
    private long startNanos;
    private boolean isFirst;

    private final boolean isMaintenance;

    /// The end of the last step of maintenance, and of its pause.
    private long pacedNanos;

    Turn(Env env, boolean isMaintenance) {
        this.env = env;
        this.isMaintenance = isMaintenance;
        begin();
        pacedNanos = startNanos;
    }

    /// The thread did not compute until now.
    void begin() {
        startNanos = env.clock().nanos();
        isFirst = true;
    }

    /// To be called now and then.
    void goOn() {
        if (isMaintenance) {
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
        try (WaitTime.Wait _ = beginWait(Limiter.CPU_SLOTS)) {
            env.tasks().letOthersRun();
        }
        begin();
        isFirst = false;
    }

    /// Pauses maintenance that is ahead of its allowance. A step includes its waits, because other
    /// threads and nodes work for it meanwhile. A thread that holds a latch has another work class,
    /// and does not pause.
    private void pace() {
        long stepNanos = env.clock().nanos() - pacedNanos;
        if (stepNanos >= NANOS && WorkClass.current() == Priority.BULK) {
            long pauseNanos = env.tasks().chargeMaintenance(stepNanos);
            if (pauseNanos > 0) {
                try (WaitTime.Wait _ = beginWait(Limiter.MAINTENANCE)) {
                    Cancellation.sleep(env, pauseNanos);
                }
            }
            pacedNanos = env.clock().nanos();
        }
    }

    private WaitTime.Wait beginWait(Limiter limiter) {
        return env.metrics().waitTime(limiter, env.clock()::nanos).begin();
    }
}
