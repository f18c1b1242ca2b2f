package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.common.internal.Cadence;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CadenceTest {
    @ParameterizedTest
    @CsvSource({
        "7000, 1000, 1000", "7003, 1000, 997", "7999, 1000, 500", "-990, 1000, 990",
        "7260, 250, 240", "7900, 60000, 59100", "7003, 1500, 1500", "7003, 0, 0"
    })
    void aPauseEndsOnTheGridWithinHalfToAllOfItsPeriod(
            long wallMillis, long periodMillis, long pauseMillis) {
        try (SimWorld world = new SimWorld(1)) {
            SimClock clock = world.machine(new NodeId(1)).clock();
            clock.jumpMillis(wallMillis - clock.wallMillis());

            assertThat(Cadence.pauseNanos(clock, periodMillis * 1_000_000))
                    .isEqualTo(pauseMillis * 1_000_000);
        }
    }
}
