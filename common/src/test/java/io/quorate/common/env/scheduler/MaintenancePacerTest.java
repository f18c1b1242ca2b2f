package io.quorate.common.env.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

/// Runs threads of maintenance on a modelled machine, in steps of a millisecond.
class MaintenancePacerTest {
    private static final long STEP_NANOS = 1_000_000;
    private static final int PROCESSORS = 8;
    private static final int THREADS = 8;

    private long nowNanos;
    private long idleNanos;
    private final long[] pausedUntilNanos = new long[THREADS];
    private final MaintenancePacer pacer = new MaintenancePacer(PROCESSORS, () -> idleNanos, 0);

    @Test
    void maintenanceTakesAllProcessorsOfANodeThatIsOnlyMonitored() {
        assertEquals(THREADS, processorsOfMaintenance(0, 5), 0.01);
    }

    @Test
    void maintenanceLeavesAThirdOfTheProcessorsIdleBesideStatements() {
        assertEquals(3.2, processorsOfMaintenance(2, 500), 0.2);
    }

    @Test
    void maintenanceGoesOnWhenStatementsSaturateTheMachine() {
        assertEquals(2, processorsOfMaintenance(PROCESSORS, 1_000), 0.05);
    }

    @Test
    void maintenanceSpeedsUpWhenTheLoadFalls() {
        processorsOfMaintenance(PROCESSORS, 1_000);
        assertEquals(4.2, processorsOfMaintenance(1, 100), 0.2);
        assertEquals(THREADS, processorsOfMaintenance(0, 0), 0.01);
    }

    @Test
    void aLongWaitDoesNotCauseALongPause() {
        processorsOfMaintenance(PROCESSORS, 1_000);
        assertTrue(pacer.charge(3_600_000 * STEP_NANOS, nowNanos) < 100 * STEP_NANOS);
    }

    @Test
    void aMachineWithUnknownIdleTimeIsNotPaced() {
        MaintenancePacer blind = new MaintenancePacer(PROCESSORS, () -> -1, 0);
        for (int step = 1; step < 2_000; step++) {
            blind.noteStatement();
            assertEquals(0, blind.charge(STEP_NANOS, step * STEP_NANOS));
        }
    }

    /// Returns how many threads work on average, after three seconds in which the pacer adapts.
    private double processorsOfMaintenance(int busyProcessors, int statementsPerSecond) {
        run(3_000, busyProcessors, statementsPerSecond);
        return run(5_000, busyProcessors, statementsPerSecond) / 5_000.0;
    }

    private long run(int steps, int busyProcessors, int statementsPerSecond) {
        long worked = 0;
        for (int step = 0; step < steps; step++) {
            if (step * statementsPerSecond % 1_000 < statementsPerSecond) {
                pacer.noteStatement();
            }
            long began = nowNanos;
            long working = Arrays.stream(pausedUntilNanos).filter(end -> end <= began).count();
            nowNanos += STEP_NANOS;
            idleNanos += Math.max(0, PROCESSORS - busyProcessors - working) * STEP_NANOS;
            worked += working;
            for (int thread = 0; thread < THREADS; thread++) {
                if (pausedUntilNanos[thread] <= began) {
                    pausedUntilNanos[thread] = nowNanos + pacer.charge(STEP_NANOS, nowNanos);
                }
            }
        }
        return worked;
    }
}
