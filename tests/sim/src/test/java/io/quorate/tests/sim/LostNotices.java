package io.quorate.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Shortcut;
import io.quorate.region.codec.CommitNotice;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import java.util.function.BooleanSupplier;

/// Loses commit notices between nodes, whatever the state of the network.
public final class LostNotices {
    private int count;

    private LostNotices(SimWorld world, BooleanSupplier losesNext) {
        world.network()
                .loseMessages(message -> {
                    boolean isLost = message instanceof CommitNotice && losesNext.getAsBoolean();
                    count += isLost ? 1 : 0;
                    return isLost;
                });
    }

    /// True for two seeds of three.
    public static boolean isChosen(long seed) {
        return seed % 3 != 2;
    }

    /// If the seed [is chosen][#isChosen], loses between 5 and 50 percent for the whole run.
    public static LostNotices bySeed(SimWorld world) {
        SimRandom random = world.random("lost notices");
        double share = random.between(5, 50) / 100.0;
        return new LostNotices(world, () -> isChosen(world.seed()) && random.chance(share));
    }

    /// Loses every notice, and has commits with one leader depend on a notice too.
    public static LostNotices all(SimWorld world) {
        world.decline(Shortcut.WHOLE_COMMIT);
        return new LostNotices(world, () -> true);
    }

    public int count() {
        return count;
    }

    /// The losses of a test's runs. A workload has none unless it commits in several regions that another node leads.
    public static final class Total {
        private int runs;
        private int runsWithLosses;
        private long lost;

        public synchronized void add(int lostInRun) {
            runs++;
            runsWithLosses += lostInRun > 0 ? 1 : 0;
            lost += lostInRun;
        }

        /// Fails if there were at least so many runs, and none lost a notice.
        public synchronized void judge(int runsMin) {
            System.out.printf(
                    "%d commit notices lost in %d of %d runs%n", lost, runsWithLosses, runs);
            if (runs >= runsMin) {
                assertThat(lost).as("lost commit notices").isPositive();
            }
        }
    }
}
