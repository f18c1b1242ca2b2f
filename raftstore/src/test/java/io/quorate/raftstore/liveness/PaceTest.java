package io.quorate.raftstore.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/// Store 1 compares itself with stores 2 and 3.
class PaceTest {
    private static final long SECOND = 1_000_000_000L;
    private static final SupportTimes TIMES = SupportTimes.lasting(3 * SECOND / 2);

    private final Pace pace = new Pace(TIMES);

    @Test
    void stuckStoreIsBehindOnlyPeersThatAreFast() {
        waitThreeSeconds(false);
        hear(0L, 2 * SECOND);

        assertThat(pace.isBetterOff(2)).isTrue();
        assertThat(pace.isBetterOff(3)).isFalse();
    }

    @Test
    void severalSyncsInARowAreNoHang() {
        waitThreeSeconds(true);
        hear(0L, 0L);

        assertThat(pace.isBetterOff(2)).isFalse();
    }

    @Test
    void stragglerLengthensTimeoutsOnlyWhenAMajorityNeedsIt() {
        hear(0L, 5 * SECOND);
        assertThat(pace.isStraggler(3)).isTrue();
        assertThat(pace.slowness().slackNanos()).isZero();

        pace.answered(3, 5 * SECOND, 2 * SECOND, 2 * SECOND);
        update(2 * SECOND);
        assertThat(pace.slowness().silentNodes()).containsExactly(2);
        assertThat(pace.slowness().slackNanos()).isGreaterThan(10 * SECOND);
    }

    private void waitThreeSeconds(boolean advances) {
        for (int beat = 0; beat < 10; beat++) {
            pace.probeWaited(TIMES.askNanos(), advances);
        }
    }

    private void hear(long lagOfTwo, long lagOfThree) {
        pace.answered(2, lagOfTwo, 0, 0);
        pace.answered(3, lagOfThree, 0, 0);
        update(0);
    }

    private void update(long nowNanos) {
        pace.compare(nowNanos, false);
        pace.measure(List.of(2L, 3L), () -> false);
    }
}
