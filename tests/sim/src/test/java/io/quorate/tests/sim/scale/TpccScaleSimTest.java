package io.quorate.tests.sim.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testing.LongTier;
import io.quorate.tests.sim.SeedRunner;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/// The workload starts on one leader, and placement alone makes it use the whole cluster.
///
/// `-Dquorate.nodes=6` runs only a cluster of that size, and `-Dquorate.progress=true` prints a line every twenty rounds.
@LongTier(minutes = 10)
class TpccScaleSimTest {
    private static final int STEP_ROUNDS = 20;

    /// Longer than placement waits between two steps: a new leader settles in 30 rounds, and spreading takes ten more.
    private static final int REST_ROUNDS = 60;

    /// A gap near the margin for noise is closed only when the measured use happens to exceed it, so a last step may come late.
    /// Placement that flaps keeps making such steps.
    private static final int LATE_STEPS_MAX = 2;

    private static final int CONVERGENCE_ROUNDS_MAX = 800;

    /// A smaller cluster is measured for longer, so that chance has as little part in its figure.
    private static final int MEASURED_NODE_ROUNDS = 720;

    private static final int MEASURED_ROUNDS_MIN = 160;

    /// The simulated disks of twelve nodes are on the heap.
    private static final long SEED_BYTES = 1_500L << 20;

    /// A time in which nothing moved.
    private record Rest(Progress from, Progress to) {}

    @Test
    void twelveNodesCommitAtLeastThreePointThreeTimesWhatThreeDo() {
        new SeedRunner(1, 10, SEED_BYTES).run(TpccScaleSimTest::compare);
    }

    private static void compare(long seed) {
        Integer only = Integer.getInteger("quorate.nodes");
        if (only != null) {
            commitsPerSecond(seed, only);
            return;
        }
        double three = commitsPerSecond(seed, 3);
        double twelve = commitsPerSecond(seed, 12);
        System.out.printf(
                Locale.ROOT,
                "seed %d: 12 nodes commit %.2f times what 3 do%n",
                seed,
                twelve / three);
        assertThat(twelve).isGreaterThanOrEqualTo(3.3 * three);
    }

    private static double commitsPerSecond(long seed, int nodes) {
        try (TpccCluster tpcc = new TpccCluster(seed, nodes)) {
            Progress empty = Progress.of(tpcc);
            tpcc.load();
            Progress start = awaitRest(tpcc, STEP_ROUNDS).to();
            assertThat(start.leadingNodes()).as("nodes that lead at the start").isOne();

            tpcc.startTerminals();
            Rest rest =
                    awaitRest(tpcc, Math.max(MEASURED_ROUNDS_MIN, MEASURED_NODE_ROUNDS / nodes));
            Progress rested = rest.from();
            Progress end = rest.to();
            tpcc.stopTerminals();
            tpcc.assertConsistent();

            System.out.printf(
                    Locale.ROOT,
                    "seed %d, %d nodes, at rest after %d rounds: %s%n  per commit: %s%n"
                            + "  %.0f simulated s and %d commits in %.0f s of CPU, of which %.0f s for the load%n",
                    seed,
                    nodes,
                    (rested.nanos() - start.nanos()) / TpccCluster.ROUND.toNanos(),
                    end.describeSince(rested),
                    end.workSince(rested),
                    (double) end.nanos() / 1e9,
                    end.commits(),
                    (double) (Progress.of(tpcc).cpuNanos() - empty.cpuNanos()) / 1e9,
                    (double) (start.cpuNanos() - empty.cpuNanos()) / 1e9);
            for (Work work : Work.values()) {
                assertThat(tpcc.count(work)).as("%s is charged", work).isPositive();
            }

            return end.commitsPerSecondSince(rested);
        }
    }

    /// Runs until no leader or replica has moved, and no region has split or merged, for so many rounds.
    private static Rest awaitRest(TpccCluster tpcc, int restRounds) {
        Progress now = Progress.of(tpcc);
        Progress from = now;
        int quietRounds = 0;
        int lateSteps = 0;
        for (int rounds = STEP_ROUNDS; quietRounds < restRounds; rounds += STEP_ROUNDS) {
            Progress before = now;
            now = step(tpcc, before);
            if (now.moves().equals(before.moves())) {
                quietRounds += STEP_ROUNDS;
                continue;
            }
            lateSteps += quietRounds >= REST_ROUNDS ? 1 : 0;
            quietRounds = 0;
            from = now;
            String state = now.describeSince(before);
            assertThat(lateSteps).as("late steps: %s", state).isLessThanOrEqualTo(LATE_STEPS_MAX);
            assertThat(rounds)
                    .as("rounds until placement rests: %s", state)
                    .isLessThanOrEqualTo(CONVERGENCE_ROUNDS_MAX);
        }
        return new Rest(from, now);
    }

    private static Progress step(TpccCluster tpcc, Progress before) {
        tpcc.world.runFor(TpccCluster.ROUND.multipliedBy(STEP_ROUNDS));
        Progress now = Progress.of(tpcc);
        if (Boolean.getBoolean("quorate.progress")) {
            System.out.printf(
                    "seed %d at %d s: %s%n",
                    tpcc.world.seed(), now.nanos() / 1_000_000_000L, now.describeSince(before));
        }
        return now;
    }
}
