package io.quorate.tests.sim.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.region.SplitConfig;
import io.quorate.sim.FaultPlan;
import io.quorate.sim.Faults;
import io.quorate.testing.LongTier;
import io.quorate.testing.Scaled;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.HaltJudge;
import io.quorate.tests.sim.SeedRunner;
import io.quorate.tests.sim.nodes.LoadedCluster.Limit;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Leaders spread while their node is short of capacity, and only then.
@Scaled
class ScaleSimTest {
    /// Any region with a few requests a second is busy enough to split.
    private static final SplitConfig BY_LOAD = new SplitConfig(1 << 30, 3, 1_000_000_000L);

    @Test
    void leadersSpreadUnderLoadStayAndComeBack() {
        try (LoadedCluster loaded = new LoadedCluster(1, Limit.CPU, 10, SplitConfig.STANDARD)) {
            loaded.split(6);
            loaded.world.runFor(Duration.ofSeconds(20));
            assertThat(loaded.leaders()).hasSize(1);
            loaded.load(4);
            loaded.await(
                    "each node leads two of the six, and the home also the oracle and the first region",
                    80,
                    () ->
                            loaded.cluster.running().stream()
                                    .map(node -> LoadedCluster.statusOf(node).leaders())
                                    .sorted()
                                    .toList()
                                    .equals(List.of(2, 2, 4)));
            long transfers = loaded.transfers();
            assertThat(loaded.commitsPerSecond(40)).isGreaterThan(24);
            assertThat(loaded.transfers()).isEqualTo(transfers);
            loaded.load(0);
            loaded.awaitOneLeader(35);
        }
    }

    /// Prints the figures of `docs/internals/measurements.md`.
    @ParameterizedTest
    @EnumSource(names = {"CPU", "STORAGE"})
    @LongTier
    void twelveNodesCommitMoreThanThreeTimesWhatThreeDo(Limit limit) {
        new SeedRunner(1, 3).run(seed -> growFromThreeToTwelve(seed, limit));
    }

    private static void growFromThreeToTwelve(long seed, Limit limit) {
        int clients = limit == Limit.CPU ? 16 : 4;
        int rowsPerSecond = limit == Limit.CPU ? 15 : 50;
        try (LoadedCluster loaded =
                new LoadedCluster(seed, limit, rowsPerSecond, SplitConfig.STANDARD)) {
            loaded.split(48);
            loaded.awaitOneLeader(5);
            loaded.load(clients);
            loaded.world.runFor(Duration.ofSeconds(limit == Limit.CPU ? 100 : 15));
            double three = loaded.commitsPerSecond(20);
            assertThat(three).as("%s", loaded).isGreaterThan(45 * 0.9);

            loaded.load(0);
            loaded.growTo(12);
            loaded.world.runFor(Duration.ofSeconds(30));
            loaded.awaitOneLeader(60);
            loaded.load(clients);
            loaded.world.runFor(Duration.ofSeconds(limit == Limit.CPU ? 100 : 40));
            if (limit == Limit.CPU) {
                loaded.awaitRest();
            }
            long transfers = loaded.transfers();
            double twelve = loaded.commitsPerSecond(limit == Limit.CPU ? 60 : 20);
            System.out.printf(
                    "%s, seed %d: %.0f commits a second on 3 nodes, %.0f on 12%n",
                    limit, seed, three, twelve);
            assertThat(twelve).as("%s", loaded).isGreaterThanOrEqualTo(3.2 * three);
            // A store whose applier falls a second behind loses its leaders by election, so
            // saturated storage is never steady.
            if (limit == Limit.CPU) {
                assertThat(loaded.transfers())
                        .as("transfers under a steady load")
                        .isEqualTo(transfers);
            }

            loaded.load(0);
            loaded.awaitOneLeader(180);
        }
    }

    @Test
    void aBusyRegionSplitsOnlyIfAnotherHostTakesHalf() {
        try (LoadedCluster loaded = new LoadedCluster(1, Limit.CPU, 10, BY_LOAD)) {
            Cluster.NODES.forEach(node ->
                    loaded.world
                            .machine(node)
                            .shareProcessorOf(loaded.world.machine(Cluster.NODES.getFirst())));
            loaded.load(1);
            loaded.world.runFor(Duration.ofSeconds(45));
            assertThat(loaded.cluster.automaticSplits()).isZero();
            assertThat(loaded.leaders()).hasSize(1);
        }
        try (LoadedCluster loaded = new LoadedCluster(1, Limit.CPU, 10, BY_LOAD)) {
            loaded.load(1);
            loaded.await("a half moves", 60, () -> loaded.leaders().size() > 1);
            assertThat(loaded.cluster.automaticSplits()).isPositive();
        }
    }

    @Test
    @LongTier
    void faultsDuringMovesLoseNothingAndLeadersEndTogether() {
        new SeedRunner(1, 10).run(ScaleSimTest::moveThroughFaults);
    }

    /// The faults begin as the first leaders spread and the first regions split, and end after the load has gone.
    private static void moveThroughFaults(long seed) {
        try (LoadedCluster loaded = new LoadedCluster(seed, Limit.CPU, 10, BY_LOAD)) {
            loaded.split(3);
            loaded.growTo(seed % 2 == 0 ? 5 : 3);
            loaded.load(2);
            loaded.await("leaders spread", 60, () -> loaded.leaders().size() > 1);
            FaultPlan plan = FaultPlan.drawn(loaded.world.random("faults"), Duration.ofSeconds(40));
            Faults faults =
                    new Faults(
                            loaded.world,
                            loaded.cluster.running().stream().map(Cluster.Node::id).toList(),
                            plan);
            faults.start();
            loaded.world.runFor(Duration.ofSeconds(20));
            loaded.load(0);
            loaded.await("the faults end", 90, () -> faults.over() && loaded.cluster.isOpen());
            loaded.world.runFor(Duration.ofSeconds(5));
            loaded.awaitOneLeader(120);
            HaltJudge.judge(loaded.world, plan);
            loaded.assertNoCommitIsLost();
        }
    }
}
