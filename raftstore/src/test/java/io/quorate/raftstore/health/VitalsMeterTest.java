package io.quorate.raftstore.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raftstore.internal.ClusterHealth.Vitals;
import io.quorate.raftstore.log.TimedDisk.Totals;
import org.junit.jupiter.api.Test;

class VitalsMeterTest {
    private static final long SECOND = 1_000_000_000L;
    private static final Totals IDLE = new Totals(0, 0, 0, 0, 0);
    private static final Totals SYNCING = new Totals(1, 0, 0, 0, 0);

    private final VitalsMeter meter = new VitalsMeter(IDLE);

    @Test
    void aSyncAgesOnlyWhileTheProcessRuns() {
        round(1, SYNCING);
        assertThat(round(1, SYNCING).pendingSyncMillis()).isEqualTo(1_000);
        assertThat(round(3_600, SYNCING).pendingSyncMillis()).isEqualTo(2_000);
    }

    @Test
    void aDiskThatIsNeverIdleButMakesProgressHasNotStalled() {
        for (int syncs = 1; syncs < 30; syncs++) {
            assertThat(round(1, new Totals(syncs + 1, syncs, syncs, syncs * SECOND, 0)))
                    .isEqualTo(new Vitals(1_000_000, 0, 0));
        }
    }

    @Test
    void theTimeOfLargeWritesIsNoLatency() {
        assertThat(round(1, new Totals(2, 2, 2, SECOND, 100 << 20)).syncMicros()).isZero();
    }

    @Test
    void onePauseIsIgnoredAndRepeatedOnesCount() {
        assertThat(round(10, IDLE).pauseMillis()).isZero();
        round(10, IDLE);
        assertThat(round(10, IDLE).pauseMillis()).isEqualTo(200);
    }

    private Vitals round(long elapsedSeconds, Totals disk) {
        meter.tick(SECOND, elapsedSeconds * SECOND, disk);
        return meter.endRound();
    }
}
