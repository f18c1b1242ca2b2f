package io.quorate.raftstore.founding;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.sim.LinkQuality;
import io.quorate.sim.SimMachine;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Nodes that start in any order, crash, lose messages and their disks while they found their cluster.
/// In all of it there is one charter, and an empty replica may vote only on a disk that never was
/// another one. `-Dquorate.seed=N` repeats one seed, `-Dquorate.seeds=N` runs more.
@Scaled
class FoundingSimTest {
    private static final int VOTERS_MAX = 3;

    @Test
    void aClusterIsFoundedOnceWhateverHappens() {
        forEachSeed(
                100,
                (world, random) -> {
                    Cluster cluster = new Cluster(world, 1 + random.nextInt(5));
                    for (int i = 0; i < 20; i++) {
                        cluster.disturb(random);
                        world.runFor(Duration.ofMillis(random.nextInt(600)));
                    }
                    cluster.calmDown();
                    cluster.awaitAll();
                    assertThat(cluster.charters).hasSize(1);
                });
    }

    /// From the moment on at which every node was there, one disk may be lost at any time, and the next
    /// one when its node found the cluster.
    @Test
    void aNodeThatLostItsDiskNeverFoundsAnotherCluster() {
        forEachSeed(
                50,
                (world, random) -> {
                    Cluster cluster = new Cluster(world, 3);
                    cluster.nodes.forEach(node -> world.machine(node).start(cluster::start));
                    world.runUntil(cluster::haveAllAgreed, Duration.ofMinutes(1));
                    for (int i = 0; i < 4; i++) {
                        NodeId lost = cluster.nodes.get(random.nextInt(3));
                        cluster.loseDisk(lost);
                        for (int j = 0; j < 6; j++) {
                            cluster.disturb(random);
                            world.runFor(Duration.ofMillis(random.nextInt(3_000)));
                        }
                        cluster.calmDown();
                        cluster.awaitAll();
                        assertThat(cluster.charters).hasSize(1);
                        assertThat(cluster.bornOn.get(lost))
                                .as("groups born at %s", lost)
                                .isFalse();
                    }
                });
    }

    /// The other case in the package's comment: nobody who is there knows of the cluster.
    @Test
    void nodesOfAnotherFoundingDoNotHearEachOther() {
        try (SimWorld world = new SimWorld(1)) {
            Cluster cluster = new Cluster(world, 3);
            cluster.nodes.forEach(node -> world.machine(node).start(cluster::start));
            cluster.awaitAll();
            Charter first = cluster.charters.first();
            cluster.nodes.forEach(node -> world.machine(node).losePower());
            for (NodeId node : cluster.nodes.subList(0, 2)) {
                world.machine(node).disk().wipe();
                world.machine(node).restart();
            }
            cluster.found.clear();
            assertThat(world.runUntil(() -> cluster.found.size() == 2, Duration.ofMinutes(1)))
                    .isTrue();
            world.machine(cluster.nodes.getLast()).restart();
            cluster.awaitAll();
            Charter second = cluster.found.get(cluster.nodes.getFirst());
            assertThat(second).isNotEqualTo(first);
            assertThat(cluster.found.get(cluster.nodes.getLast())).isEqualTo(first);
        }
    }

    private interface Run {
        void run(SimWorld world, SimRandom random);
    }

    private static void forEachSeed(int count, Run run) {
        for (long seed : Seeds.of(count, 20 * count)) {
            try (SimWorld world = new SimWorld(seed)) {
                run.run(world, world.random("test"));
                assertThat(world.halts()).isEmpty();
            } catch (AssertionError e) {
                throw new AssertionError("repeat with -Dquorate.seed=" + seed, e);
            }
        }
    }

    private static final class Cluster {
        private final SimWorld world;
        private final List<NodeId> nodes;
        private final TreeMap<NodeId, Archive> archives = new TreeMap<>();

        /// What each node found in its present life.
        private final TreeMap<NodeId, Charter> found = new TreeMap<>();

        /// Whether the first groups are born there.
        private final TreeMap<NodeId, Boolean> bornOn = new TreeMap<>();

        /// All that anybody ever found.
        private final TreeSet<Charter> charters =
                new TreeSet<>((one, other) -> Long.compare(one.id(), other.id()));

        Cluster(SimWorld world, int count) {
            this.world = world;
            nodes = IntStream.rangeClosed(1, count).mapToObj(NodeId::new).toList();
        }

        private void start(Env env) {
            NodeId node = env.node();
            found.remove(node);
            Archive archive = new Archive(env, nodes);
            archives.put(node, archive);
            env.network().serve(Question.SERVICE, (_, question) -> archive.answer(question));
            Charter charter = new Founder(env, nodes, VOTERS_MAX, archive).find();
            found.put(node, charter);
            charters.add(charter);
            bornOn.put(node, !charter.firstVoters(node, archive.disk()).isEmpty());
        }

        private boolean haveAllAgreed() {
            return archives.size() == nodes.size()
                    && archives.values().stream()
                            .map(Archive::notes)
                            .allMatch(notes -> notes.agreed() != null || notes.charter() != null);
        }

        private void loseDisk(NodeId node) {
            SimMachine machine = world.machine(node);
            if (machine.up()) {
                machine.losePower();
            }
            machine.disk().wipe();
            found.remove(node);
            machine.restart();
        }

        private void disturb(SimRandom random) {
            NodeId node = nodes.get(random.nextInt(nodes.size()));
            SimMachine machine = world.machine(node);
            switch (random.nextInt(5)) {
                case 0, 1 -> {
                    if (!machine.up()) {
                        machine.start(this::start);
                    }
                }
                case 2 -> {
                    if (machine.up()) {
                        machine.losePower();
                    }
                }
                case 3 ->
                        world.network()
                                .partition(
                                        List.of(node),
                                        nodes.stream().filter(n -> !n.equals(node)).toList());
                default -> {
                    world.network().heal();
                    world.network()
                            .quality(random.chance(0.5) ? LinkQuality.BAD : LinkQuality.GOOD);
                }
            }
        }

        private void calmDown() {
            world.network().heal();
            world.network().quality(LinkQuality.GOOD);
            for (NodeId node : nodes) {
                if (!world.machine(node).up()) {
                    world.machine(node).start(this::start);
                }
            }
        }

        private void awaitAll() {
            boolean all =
                    world.runUntil(() -> found.keySet().containsAll(nodes), Duration.ofMinutes(1));
            assertThat(all).as("all nodes find the cluster, so far %s", found).isTrue();
        }
    }
}
