package io.quorate.sql.exec;

import io.quorate.sql.plan.PhysicalPlan;

/// Learns whether a one-row statement takes at most one round trip on its gateway, as an UPDATE by key inside a
/// transaction usually does. Forwarding it would save no round trip, and costs several times the CPU of a request to a region.
///
/// Only frequent statements are tried, since a trial that fails makes its client wait longer.
public final class GatewayRuns {
    /// Forwarded runs before the first trial.
    private static final int FIRST_TRIAL = 32;

    private static final int RUNS_BETWEEN_TRIALS = 4_096;

    /// What a run with several round trips costs, where a cheap one earns 1. Lock waits and lease renewals cause some.
    private static final int PENALTY = 8;

    private static final int CREDIT_MAX = 64;

    private final boolean isSmall;

    // Guarded by this.
    private int forwardedRunsLeft = FIRST_TRIAL;
    private int credit;

    GatewayRuns(PhysicalPlan plan, boolean isPointQuery) {
        isSmall = isPointQuery || (plan.writes() && plan.root().rows() <= 1);
    }

    /// Whether this run stays on the gateway, which then [reports][#record] its round trips.
    public boolean claim() {
        if (!isSmall) {
            return false;
        }
        synchronized (this) {
            if (forwardedRunsLeft == 0) {
                return true;
            }
            forwardedRunsLeft--;
            return false;
        }
    }

    public synchronized void record(long roundTrips) {
        credit = roundTrips <= 1 ? Math.min(CREDIT_MAX, credit + 1) : credit - PENALTY;
        if (credit < -PENALTY) {
            credit = 0;
            forwardedRunsLeft = RUNS_BETWEEN_TRIALS;
        }
    }
}
