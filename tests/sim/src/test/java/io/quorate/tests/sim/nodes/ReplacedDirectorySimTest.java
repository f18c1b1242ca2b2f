package io.quorate.tests.sim.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.NodeId;
import io.quorate.region.SplitConfig;
import io.quorate.tests.sim.Cluster;
import io.quorate.tso.internal.HoldFile;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/// Only one data directory acts as a node, whichever others start under its number.
class ReplacedDirectorySimTest {
    private static final NodeId FIRST = new NodeId(1);
    private static final NodeId SECOND = new NodeId(2);
    private static final NodeId THIRD = new NodeId(3);

    abstract static class Scenario extends SqlOnNodes {
        final List<String> refusals = new ArrayList<>();

        Scenario() {
            super(SplitConfig.STANDARD);
            cluster.onRefusal(refusal -> refusals.add(refusal.message()));
        }

        /// Rebuilds node 3. The result starts it on its former directory.
        Runnable rebuild() {
            Runnable startOnFormer = cluster.copyDisk(THIRD);
            cluster.loseDisk(world.machine(THIRD));
            await("node 3 is rebuilt", cluster::isWhole);
            return startOnFormer;
        }

        /// The former directory meets only node 2, and both lack the last commit.
        void assertLosesNoCommit(Runnable startOnFormer) {
            world.machine(SECOND).losePower();
            world.runFor(Duration.ofSeconds(5));
            run(1, "INSERT INTO t SELECT generate_series(101, 120)");
            world.machine(FIRST).losePower();
            startOnFormer.run();
            world.machine(SECOND).restart();
            world.runFor(Duration.ofSeconds(10));
            assertThat(voters()).as("groups with a leader").isEmpty();
            assertThat(refusals).singleElement().asString().contains("node 3 is out of date");

            world.machine(FIRST).restart();
            world.runFor(Duration.ofSeconds(5));
            assertThat(sql(2, "SELECT count(*) FROM t")).isEqualTo("120");
        }

        @Test
        void anEmptyDirectoryTakesNoNumberWithoutAMajority() {
            Runnable startOnOwn = cluster.copyDisk(THIRD);
            world.machine(SECOND).kill();
            // Node 1 still has its lease as the leader of the oracle.
            cluster.loseDisk(world.machine(THIRD));
            world.runFor(Duration.ofSeconds(10));
            assertThat(cluster.running()).extracting(Cluster.Node::id).containsExactly(FIRST);

            startOnOwn.run();
            world.runFor(Duration.ofSeconds(5));
            run(3, "INSERT INTO t VALUES (0)");
            assertThat(refusals).isEmpty();
        }
    }

    @Nested
    class InANewCluster extends Scenario {
        @Test
        void aReplacedDirectoryElectsNobodyAndRemembersItsRefusal() {
            assertLosesNoCommit(rebuild());
            world.network().partition(List.of(THIRD), List.of(FIRST, SECOND));
            cluster.losePowerAndRestart(THIRD);
            await("it refuses to start", () -> refusals.size() == 2);
        }

        @Test
        void aNodeThatMissedTheRebuildAcceptsOnlyTheReplacement() {
            NodeId absent = new NodeId(4);
            join(absent);
            world.machine(absent).kill();
            Runnable startOnFormer = cluster.copyDisk(THIRD);
            cluster.loseDisk(world.machine(THIRD));
            await("node 3 starts", cluster::isOpen);
            world.machine(FIRST).kill();
            world.machine(SECOND).kill();
            world.machine(absent).restart();
            world.runFor(Duration.ofSeconds(5));
            assertThat(cluster.node(absent).raft().clusterHealth().isUp(THIRD)).isTrue();

            cluster.losePowerAndRestart(absent);
            startOnFormer.run();
            await("the former directory is refused", () -> refusals.size() == 1);
        }
    }

    @Nested
    class InAnUpgrade extends Scenario {
        InAnUpgrade() {
            cluster.startAs(new VersionRange(6, 7));
        }

        @Test
        void aRebuildUnderAHoldIsRecorded() {
            world.run(
                    cluster.node(FIRST).env(),
                    () -> HoldFile.write(cluster.node(FIRST).env().disk(), 7));
            for (NodeId node : Cluster.NODES) {
                cluster.restartAs(node, VersionRange.SUPPORTED);
                await("the node is back", cluster::isWhole);
            }
            Runnable startOnFormer = rebuild();
            world.runFor(Duration.ofSeconds(2));
            assertThat(Cluster.NODES).allMatch(this::hasClaims);
            assertLosesNoCommit(startOnFormer);
        }

        private boolean hasClaims(NodeId node) {
            return world.machine(node).disk().exists("raft/claims");
        }
    }
}
