package io.quorate.tests.sim.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.schema.Gateways;
import org.junit.jupiter.api.Test;

/// The pause of the keys that a split gives to a new region, in simulated time.
final class SplitPauseSimTest {
    private static final int SPLITS = 10;
    private static final long TICK_NANOS = 50_000_000L;

    /// The candidate asks before the followers have applied the split. It must not have to ask again.
    @Test
    void aNewRegionElectsItsLeaderAtItsFirstTick() {
        try (SimWorld world = new SimWorld(1)) {
            Gateways gateways = new Gateways(world);
            SimRandom random = world.random("client");
            world.run(
                    world.env(),
                    () ->
                            gateways.retry(
                                    random,
                                    (_, sql) -> {
                                        sql.execute("CREATE TABLE t (id int PRIMARY KEY)");
                                        long began = world.nowNanos();
                                        for (int i = 1; i <= SPLITS; i++) {
                                            sql.execute("ALTER TABLE t SPLIT AT (" + i + ")");
                                            sql.execute("INSERT INTO t VALUES (" + i + ")");
                                        }
                                        assertThat((world.nowNanos() - began) / SPLITS)
                                                .isLessThan(TICK_NANOS * 3 / 2);
                                        return true;
                                    }));
        }
    }
}
