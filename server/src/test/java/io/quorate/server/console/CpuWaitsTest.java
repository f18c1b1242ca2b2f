package io.quorate.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.internal.NodeHistory.CpuStep;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CpuWaitsTest {
    /// Node 1 is starved and then idle, and node 2 is busy with its own work.
    private final CpuWaits waits =
            new CpuWaits(
                    List.of(
                            new CpuStep(100_000, 1, 10_000, 200_000, 3_800_000),
                            new CpuStep(110_000, 1, 10_000, 50_000, 90_000),
                            new CpuStep(100_000, 2, 10_000, 9_000_000, 4_000_000)),
                    10);

    @Test
    void onlyAStarvedGatewayExplainsASlowRun() {
        assertThat(waits.starvedPercent(1, 103, 2_000)).isEqualTo(95);
        assertThat(waits.starvedPercent(1, 101, 8_500)).as("a longer run").isNull();
        assertThat(waits.starvedPercent(1, 113, 120)).as("an idle node").isNull();
        assertThat(waits.starvedPercent(2, 103, 2_000)).as("a busy node").isNull();
        assertThat(waits.starvedPercent(3, 103, 0)).as("a node without figures").isNull();
    }

    @Test
    void theChartHasTheTimePerSecondWhereItIsKnown() {
        assertThat(waits.millisPerSecond(1, 100)).isEqualTo(380);
        assertThat(waits.millisPerSecond(2, 110)).isNull();
    }
}
