package io.quorate.tests.sim;

import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.testing.SimulatedDisk;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;

/// Gives some runs engines whose reads wait, so that other work happens in the middle of a read.
public final class SlowReads {
    private static final int SEEDS_PER_CHOSEN = 5;

    private SlowReads() {}

    /// Chooses one seed in five, or each with `-Dquorate.slowReads=true`. To be called before the world runs.
    public static void bySeed(SimWorld world, Cluster cluster) {
        if (world.seed() % SEEDS_PER_CHOSEN != 3 && !Boolean.getBoolean("quorate.slowReads")) {
            return;
        }
        SimRandom random = world.random("slow reads");
        // Some disks are quick enough to change between inline reads and hand-overs.
        cluster.readFrom(env -> {
            int keysPerColdOne = 1 + random.nextInt(4);
            return new SimulatedDisk(
                    env,
                    random.between(100_000, 2_000_000),
                    (family, key) ->
                            family != Family.STATE && key.hashCode() % keysPerColdOne == 0);
        });
    }
}
