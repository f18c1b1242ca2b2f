package io.quorate.tests.sim.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.region.SplitConfig;
import io.quorate.sim.SimMachine;
import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// A split that is applied after the router has stopped waiting for its first try.
@Scaled
class SlowSplitSimTest extends SqlOnNodes {
    private static final int STEP_MILLIS = Tier.size(3, 1);

    SlowSplitSimTest() {
        super(SplitConfig.STANDARD);
    }

    @Test
    void aSplitSucceedsWhenDisksStallDuringIt() {
        for (int millis = 0; millis < 12; millis += STEP_MILLIS) {
            for (int node = 1; node <= 3; node++) {
                SimMachine machine = world.machine(new NodeId(node));
                world.after(Duration.ofMillis(millis), machine::stallDisk);
                world.after(Duration.ofSeconds(3), machine::resumeDisk);
            }
            int key = 10 + millis;

            run(1 + millis % 2, "ALTER TABLE t SPLIT AT (" + key + ")");

            world.runFor(Duration.ofSeconds(3));
            assertThat(sql(3, "SHOW REGIONS FROM TABLE t")).contains("t/" + key);
        }
        assertThat(sql(3, "SELECT count(*) FROM t")).isEqualTo("100");
    }
}
