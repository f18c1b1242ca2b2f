package io.quorate.sim.scheduler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.sim.SimRandom;
import io.quorate.sim.scheduler.Watchdog.Limits;
import io.quorate.sim.scheduler.Watchdog.Progress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class WatchdogTest {
    private static final long SECOND = 1_000_000_000L;

    private final Progress progress = new Progress(Limits.STANDARD);

    @Test
    void aStepOnABusyMachineMayTakeAnHour() {
        for (int check = 0; check < 720; check++) {
            assertThat(progress.check(true, 7, check * SECOND / 100)).isNull();
        }
    }

    @Test
    void eachStepHasItsOwnLimitOfCpuTime() {
        assertThat(progress.check(true, 7, 0)).isNull();
        assertThat(progress.check(true, 7, 29 * SECOND)).isNull();
        assertThat(progress.check(true, 8, 40 * SECOND)).isNull();
        assertThat(progress.check(false, 8, 90 * SECOND)).isNull();
        assertThat(progress.check(true, 8, 119 * SECOND)).isNull();
        assertThat(progress.check(true, 8, 120 * SECOND)).isEqualTo("no step for 30 s of CPU time");
    }

    @Test
    void aStepThatWaitsForEverIsAHang() {
        for (int check = 0; check < Limits.STANDARD.idleChecksMax(); check++) {
            assertThat(progress.check(true, 7, SECOND)).isNull();
        }
        assertThat(progress.check(true, 7, SECOND)).isEqualTo("no step and no CPU time for 120 s");
    }

    @Test
    void theLoopOfASimulatedThreadIsReportedWhileItRuns() {
        Scheduler scheduler = new Scheduler(1, new SimRandom(1), new Trace());
        Limits limits = new Limits(Duration.ofMillis(5), Duration.ofMillis(50), Integer.MAX_VALUE);
        CompletableFuture<String> reason = new CompletableFuture<>();
        scheduler.start(
                scheduler.incarnate("n1"),
                "loop",
                () -> {
                    while (!reason.isDone()) {
                        Thread.onSpinWait();
                    }
                });
        try (Watchdog watchdog = new Watchdog(scheduler, 1, limits)) {
            watchdog.reportTo(reason::complete);
            watchdog.running(true);
            // The run fails a moment after the report.
            assertThatThrownBy(
                            () -> {
                                while (true) {
                                    scheduler.run(() -> false, Long.MAX_VALUE);
                                }
                            })
                    .hasMessageStartingWith("the run hangs: no step for");
        }
        assertThat(reason.join()).endsWith("of CPU time");
    }
}
