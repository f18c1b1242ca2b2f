package io.quorate.tests.sim;

import io.quorate.region.codec.CommitNotice;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;

/// Loses commit notices between nodes, whatever the state of the network.
public final class LostNotices {
    private LostNotices() {}

    /// With two seeds of three, loses between 5 and 50 percent for the whole run.
    public static void bySeed(SimWorld world) {
        if (world.seed() % 3 != 2) {
            SimRandom random = world.random("lost notices");
            double share = random.between(5, 50) / 100.0;
            world.network()
                    .loseMessages(
                            message -> message instanceof CommitNotice && random.chance(share));
        }
    }

    public static void all(SimWorld world) {
        world.network().loseMessages(message -> message instanceof CommitNotice);
    }
}
