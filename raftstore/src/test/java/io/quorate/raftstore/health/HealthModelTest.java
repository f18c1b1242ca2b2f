package io.quorate.raftstore.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.RaftStore;
import io.quorate.raftstore.RaftStoreConfig;
import io.quorate.raftstore.api.NodeDirectory;
import io.quorate.raftstore.api.NodeStatus.Liveness;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.raftstore.internal.ClusterHealth;
import io.quorate.raftstore.internal.ClusterHealth.Fault;
import io.quorate.sim.DiskSpeed;
import io.quorate.sim.SimWorld;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What simulated stores without groups learn of each other. A node is dead after ten seconds.
class HealthModelTest {
    @AutoClose private final SimWorld world = new SimWorld(1);
    private final Map<Integer, RaftStore> stores = new TreeMap<>();

    @Test
    void allNodesKnowWhichDirectionIsCutAndNoneIsDead() {
        start(3);
        world.network().cut(id(1), id(2));
        run(20);
        for (RaftStore store : stores.values()) {
            assertThat(broken(store.clusterHealth())).containsExactly("1>2");
            assertThat(worseOff(store)).containsExactly(1, 2);
        }
        assertThat(stores.get(1).nodes().get(1).liveness()).isEqualTo(Liveness.UNREACHABLE);

        world.machine(id(2)).kill();
        run(15);
        assertThat(stores.get(1).nodes().get(1).liveness()).isEqualTo(Liveness.DEAD);
        assertThat(worseOff(stores.get(1))).isEmpty();
    }

    @Test
    void aProbeShowsACutAndItsRepairAtOnce() {
        start(3);
        world.network().partition(List.of(id(2)), List.of(id(3)));
        assertThat(broken(probe(1))).containsExactly("2>3", "3>2");
        assertThat(broken(probe(2))).contains("2>3");
        run(10);
        world.network().heal();
        assertThat(broken(probe(2))).isEmpty();
        assertThat(broken(probe(1))).isEmpty();
    }

    @Test
    void aCrashAndARestartAreNoFaultOfTheOthers() {
        start(3);
        world.machine(id(3)).kill();
        for (int step = 0; step < 80; step++) {
            world.runFor(Duration.ofMillis(100));
            assertThat(broken(stores.get(1).clusterHealth())).isEmpty();
        }
        world.machine(id(3)).restart();
        for (int second = 0; second < 10; second++) {
            run(1);
            assertThat(stores.get(1).clusterHealth().nodesWith(Fault.BROKEN_LINKS)).isEmpty();
        }
    }

    @Test
    void aNodeThatReachesOnlyAMinorityIsTheOneAtFault() {
        start(5);
        world.network().partition(List.of(id(5)), List.of(id(1), id(2), id(3)));
        run(12);
        assertThat(worseOff(stores.get(1))).containsExactly(5);
    }

    @Test
    void oneSlowLinkIsMeasuredAndCountsAgainstBothEnds() {
        start(3);
        world.network().delay(id(2), id(3), Duration.ofMillis(800));
        run(14);
        ClusterHealth health = stores.get(1).clusterHealth();
        assertThat(health.link(id(2), id(3)).roundTripMicros()).isBetween(1_500_000L, 1_700_000L);
        assertThat(broken(health)).isEmpty();
        assertThat(worseOff(stores.get(1))).containsExactly(2, 3);
        assertThat(broken(probe(1))).isEmpty();
    }

    @Test
    void aProbeKeepsABrokenLinkThatNeitherEndHasTested() {
        start(3);
        world.network().partition(List.of(id(2)), List.of(id(3)));
        run(8);
        world.network().delay(id(1), id(2), Duration.ofMillis(600));
        world.network().delay(id(1), id(3), Duration.ofMillis(600));
        run(8);
        assertThat(broken(probe(1))).containsExactly("2>3", "3>2");
        world.network().delay(id(1), id(2), Duration.ofMillis(900));
        world.network().delay(id(1), id(3), Duration.ofMillis(900));
        assertThat(broken(probe(1))).containsExactly("2>3", "3>2");
    }

    @Test
    void aPauseInTheMiddleOfASyncIsNoStall() {
        start(1);
        world.machine(id(1)).diskSpeed(DiskSpeed.syncing(Duration.ofSeconds(3)));
        run(2);
        assertThat(stores.get(1).clusterHealth().member(id(1)).vitals().pendingSyncMillis())
                .isPositive();
        world.machine(id(1)).pause();
        run(60);
        world.machine(id(1)).resume();
        run(10);
        assertThat(world.halts()).isEmpty();
    }

    @Test
    void withoutATimeoutAStalledNodeWaitsForItsDisk() {
        start(3);
        stores.get(1).healthModel().haltAfterStall(Duration.ZERO);
        world.machine(id(1)).stallDisk();
        run(60);
        assertThat(stores.get(1).clusterHealth().nodesWith(Fault.STALLED_DISK)).hasSize(1);
        world.machine(id(1)).resumeDisk();
        run(12);
        assertThat(stores.get(1).clusterHealth().member(id(1)).faults()).isEmpty();
        assertThat(world.halts()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 1", "3, 2", "3, 3"})
    void stalledNodesWaitUnlessAMajorityCanTakeOver(int count, int stalled) {
        start(count);
        IntStream.rangeClosed(1, stalled).forEach(node -> world.machine(id(node)).stallDisk());
        run(60);
        assertThat(stores.get(1).clusterHealth().nodesWith(Fault.STALLED_DISK)).hasSize(stalled);
        IntStream.rangeClosed(1, stalled).forEach(node -> world.machine(id(node)).resumeDisk());
        run(12);
        assertThat(stores.get(1).clusterHealth().nodesWith(Fault.STALLED_DISK)).isEmpty();
        assertThat(world.halts()).isEmpty();
    }

    @Test
    void membersThatDoNotAnswerAreCounted() {
        start(3);
        world.machine(id(3)).kill();
        run(8);
        assertThat(world.machine(id(1)).env().metrics().snapshot())
                .containsEntry("quorate_raftstore_members_count", 3L)
                .containsEntry("quorate_raftstore_missing_members_count", 1L);
    }

    private void start(int count) {
        List<NodeId> nodes = IntStream.rangeClosed(1, count).mapToObj(NodeId::new).toList();
        for (NodeId node : nodes) {
            world.machine(node)
                    .start(env -> {
                        RaftStore store = new RaftStore(env, RaftStoreConfig.standard(1));
                        store.place(
                                NodeDirectory.inMemory(node, nodes),
                                PlacementConfig.STANDARD.withMillis(1_000, 10_000),
                                _ -> {});
                        stores.put(node.value(), store);
                    });
            world.runFor(Duration.ofMillis(300));
        }
        run(5);
    }

    private ClusterHealth probe(int node) {
        return world.call(world.machine(id(node)).env(), stores.get(node)::probeHealth);
    }

    private void run(int seconds) {
        world.runFor(Duration.ofSeconds(seconds));
    }

    private static List<String> broken(ClusterHealth health) {
        return health.links().stream()
                .filter(link -> !link.isUp() && health.isUp(link.from()) && health.isUp(link.to()))
                .map(link -> link.from().value() + ">" + link.to().value())
                .toList();
    }

    private static List<Integer> worseOff(RaftStore store) {
        return store.clusterHealth().members().values().stream()
                .filter(member -> member.handicap() != null)
                .map(member -> member.id().value())
                .toList();
    }

    private static NodeId id(int node) {
        return new NodeId(node);
    }
}
