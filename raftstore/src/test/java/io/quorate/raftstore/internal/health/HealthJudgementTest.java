package io.quorate.raftstore.internal.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.internal.NodeHealth.State;
import io.quorate.raftstore.internal.ReplicaSet;
import io.quorate.raftstore.internal.health.HealthReport.Level;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HealthJudgementTest {
    @Test
    void aZoneWithAMajorityCannotBeLost() {
        Scene scene = new Scene("a", "a", "b").group(1, 2, 3).group(1, 2, 3);
        HealthReport report = scene.report();
        assertThat(report.level()).isEqualTo(Level.HEALTHY);
        assertThat(report.survivalPhrases())
                .containsExactly(
                        "survives the loss of: any one node, zone b",
                        "does not survive the loss of: zone a");
        assertThat(report.zoneLosses().getFirst().reason()).isEqualTo("2 regions could not commit");
        assertThat(scene.judge().criticalZones()).isOne();
    }

    @Test
    void eachPrefixOfAZoneCanBeLost() {
        Scene scene = new Scene("eu/a", "eu/b", "eu/c", "europe/a", "us/a", "").group(1, 4, 5);
        assertThat(scene.report().zoneLosses()).hasSize(8).allMatch(loss -> loss.reason() == null);
        assertThat(scene.group(1, 2, 3).report().survivalPhrases())
                .endsWith("does not survive the loss of: zone eu");
        assertThat(new Scene("eu/a", "eu/b", "eu/c").group(1, 2, 3).judge().criticalZones())
                .isZero();
    }

    @Test
    void theWeakestGroupDecidesHowManyNodesAreSpare() {
        Scene scene = new Scene("", "", "", "", "").group(1, 2, 3, 4, 5);
        assertThat(scene.report().survivalPhrases())
                .containsExactly("survives the loss of: any 2 nodes");
        assertThat(scene.group(1, 2, 3).report().spareNodes()).isOne();

        scene.sets.add(new ReplicaSet(ids(3, 4, 5), ids(3, 4), 1));
        assertThat(scene.report().survivalPhrases())
                .containsExactly(
                        "survives the loss of: node 1, node 2, node 5",
                        "does not survive the loss of: node 3, node 4");
    }

    @Test
    void aFullDiskKeepsTheNodesThatShareItsGroupsFromStopping() {
        Scene scene = new Scene("", "", "", "", "").group(1, 2, 3).group(3, 4, 5);
        scene.full.add(2);
        HealthReport report = scene.report();
        assertThat(report.level()).isEqualTo(Level.DEGRADED);
        assertThat(report.riskOfStopping(3))
                .isEqualTo("1 region could not commit, because the disk of node 2 is full");
        assertThat(scene.stoppable()).containsExactly(2, 4, 5);
    }

    @Test
    void aNodeMayStopWhenFullDisksHaveAlreadyStoppedTheWrites() {
        Scene scene = new Scene("", "", "").group(1, 2, 3);
        scene.full.addAll(List.of(1, 2, 3));
        assertThat(scene.report().reasons()).contains("full disks stop the writes to 1 region");
        assertThat(scene.report().spareNodes()).isZero();
        assertThat(scene.stoppable()).containsExactly(1, 2, 3);
    }

    @Test
    void onlyAnEndOfABrokenLinkCanBeLost() {
        Scene scene = new Scene("", "", "").group(1, 2, 3);
        scene.disconnected.putAll(Map.of(2, ids(3), 3, ids(2)));
        assertThat(scene.report().survivalPhrases())
                .endsWith("does not survive the loss of: node 1");
        assertThat(scene.stoppable()).containsExactly(2, 3);
    }

    @Test
    void groupsThatNobodyDescribesMayBeAnywhere() {
        assertThat(new Scene("a", "a", "b").report().survivalPhrases())
                .isEqualTo(new Scene("a", "a", "b").group(1, 2, 3).report().survivalPhrases());
        Scene scene = new Scene("a", "a", "b", "c");
        assertThat(scene.report().survivalPhrases())
                .containsExactly(
                        "survives the loss of: any one node, zone b, zone c",
                        "may not survive the loss of: zone a");
        scene.full.add(2);
        assertThat(scene.stoppable()).containsExactly(2);
    }

    @Test
    void threeSilentNodesMayHideAGroup() {
        Scene scene = new Scene("", "", "", "", "", "", "").group(1, 2, 3);
        List.of(5, 6).forEach(node -> scene.states.put(node, State.DEAD));
        assertThat(scene.report().spareNodes()).isOne();
        scene.states.put(7, State.DEAD);
        assertThat(scene.report().survivalPhrases())
                .singleElement()
                .asString()
                .startsWith("may not");
    }

    @Test
    void theOnlyNodeMayStopAlthoughItCannotBeLost() {
        Scene scene = new Scene("").group(1);
        assertThat(scene.report().survivalPhrases())
                .containsExactly("does not survive the loss of: node 1");
        assertThat(scene.stoppable()).containsExactly(1);
    }

    @Test
    void aLongCommitIsOnlySlowWhileNoMajorityCanBeMissing() {
        Scene scene = new Scene("", "", "", "", "");
        scene.full.add(1);
        scene.states.put(2, State.UNREACHABLE);
        assertThat(scene.judge().keepsMajorities()).isTrue();
        scene.states.put(3, State.STALLED);
        assertThat(scene.judge().keepsMajorities()).isFalse();
        assertThat(scene.judge().level()).isEqualTo(Level.DEGRADED);
        scene.states.put(4, State.DEAD);
        assertThat(scene.judge().level()).isEqualTo(Level.UNAVAILABLE);
    }

    private static List<NodeId> ids(int... nodes) {
        return IntStream.of(nodes).mapToObj(NodeId::new).toList();
    }

    /// Nodes from 1 on, in the given zones. Node 1 leads all groups; without any, none are known.
    private static final class Scene {
        final List<String> zones;
        final List<ReplicaSet> sets = new ArrayList<>();
        final Set<Integer> full = new HashSet<>();
        final Map<Integer, State> states = new HashMap<>();
        final Map<Integer, List<NodeId>> disconnected = new HashMap<>();

        Scene(String... zones) {
            this.zones = List.of(zones);
        }

        Scene group(int... voters) {
            sets.add(new ReplicaSet(ids(voters), ids(voters), 1));
            return this;
        }

        HealthJudgement judge() {
            List<HealthFacts.Member> members = new ArrayList<>();
            for (int node = 1; node <= zones.size(); node++) {
                List<ReplicaSet> led = node == 1 ? sets : List.of();
                members.add(
                        new HealthFacts.Member(
                                new NodeId(node),
                                zones.get(node - 1),
                                states.getOrDefault(node, State.LIVE),
                                full.contains(node),
                                disconnected.getOrDefault(node, List.of()),
                                0,
                                0,
                                sets.isEmpty() ? null : led,
                                full.contains(node) ? List.of("a disk is full") : List.of()));
            }
            return new HealthJudgement(new HealthFacts(members, false));
        }

        /// Also checks that a command reads the same report from the rows.
        HealthReport report() {
            HealthReport report = judge().report();
            assertThat(HealthReport.ofRows(report.rows())).isEqualTo(report);
            return report;
        }

        List<Integer> stoppable() {
            HealthReport report = report();
            return IntStream.rangeClosed(1, zones.size())
                    .filter(node -> report.riskOfStopping(node) == null)
                    .boxed()
                    .toList();
        }
    }
}
