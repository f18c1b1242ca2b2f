package io.quorate.raftstore.placement.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.internal.PlacementRules;
import io.quorate.raftstore.internal.PlacementRules.ZoneRule;
import io.quorate.raftstore.placement.report.GroupReport;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Preferred zones in a [ModelCluster], whose node N is in zone N modulo the number of zones.
class LeaderZonesTest {
    @ParameterizedTest
    @CsvSource({"3, 3", "6, 3", "5, 5", "10, 5"})
    void leadersGoToTheClustersZoneLeaveItWhileItIsDownAndReturn(int nodes, int zones) {
        ModelCluster cluster = new ModelCluster(1);
        cluster.addNodes(nodes, zones);
        cluster.addGroups(150, nodes, 1);
        cluster.rules = new PlacementRules(List.of(), "zone2", List.of());
        cluster.converge();
        assertThat(zonesOfLeaders(cluster)).containsExactly("zone2");

        for (int node = 2; node <= nodes; node += zones) {
            cluster.kill(node);
        }
        cluster.converge();
        assertThat(zonesOfLeaders(cluster)).doesNotContain("zone2");

        cluster.revive(2);
        cluster.converge();
        assertThat(cluster.leaders()).containsExactly(2);
    }

    @Test
    void leadersSpreadOnlyWithinTheirZone() {
        ModelCluster cluster = new ModelCluster(1);
        cluster.addNodes(9, 3);
        cluster.addGroups(30, 3, 10);
        cluster.capacity = 100;
        cluster.rules = new PlacementRules(List.of(), "zone1", List.of());
        cluster.converge();
        assertThat(cluster.leaders()).containsExactly(1, 4, 7);
    }

    @Test
    void aRegionIsSplitWhereTheZoneChangesAndNowhereElse() {
        ModelCluster cluster = new ModelCluster(1);
        cluster.addNodes(3, 3);
        cluster.addRegion();
        cluster.rules =
                new PlacementRules(
                        List.of(),
                        "zone0",
                        List.of(
                                rule(2, 3, "zone1"),
                                rule(3, 4, "zone1"),
                                rule(4, 5, "zone2"),
                                rule(6, 7, "zone0"),
                                rule(8, 9, "nowhere")));
        cluster.converge();
        assertThat(cluster.groups.stream().map(group -> group.keys().start()))
                .containsExactlyInAnyOrder(
                        ByteSlice.EMPTY, ByteSlice.of(2), ByteSlice.of(4), ByteSlice.of(5));
        assertThat(
                        List.of(1, 2, 3, 4, 5, 8).stream()
                                .map(key -> cluster.regionOf(ByteSlice.of(key)).leader().value()))
                .containsExactly(3, 1, 1, 2, 3, 3);
    }

    @Test
    void placementByHandWins() {
        ModelCluster cluster = new ModelCluster(1);
        cluster.addNodes(3, 3);
        cluster.addGroups(2, 3, 0);
        cluster.pin(cluster.groups.getFirst());
        cluster.rules = new PlacementRules(List.of(), "zone2", List.of());
        cluster.converge();
        assertThat(cluster.groups.stream().map(group -> group.leader().value()))
                .containsExactly(1, 2);
    }

    @Test
    void theHomeStaysWithTheLoadOfAPreferredZoneWhateverTheClientsDo() {
        ModelCluster cluster = new ModelCluster(1);
        cluster.addNodes(3, 3);
        cluster.addRegion();
        cluster.requests = Collections.nCopies(100, ByteSlice.of(2, 1));
        cluster.rules = new PlacementRules(List.of(), null, List.of(rule(2, 3, "zone1")));
        cluster.setStatements(2, 100);
        cluster.converge();
        assertThat(cluster.leaders()).containsExactly(1);
    }

    /// The right region cannot get its neighbour's replica on the full node.
    @Test
    void aLeaderStaysInItsZoneWhileItsMergeCannotBegin() {
        ModelCluster cluster = new ModelCluster(1);
        cluster.addNodes(6, 3);
        cluster.addRegion();
        cluster.splitAt(ByteSlice.of(5));
        cluster.moveReplica(ByteSlice.of(5), 2, 5);
        cluster.moveLeader(ByteSlice.of(5), 5);
        cluster.moveLeader(ByteSlice.of(1), 3);
        cluster.full.add(new NodeId(2));
        cluster.rules = new PlacementRules(List.of(), "zone2", List.of());
        cluster.pin(cluster.regionOf(ByteSlice.of(1)));
        cluster.mergesAt = _ -> true;
        cluster.converge();
        assertThat(cluster.regionOf(ByteSlice.of(5)).leader().value()).isEqualTo(5);
    }

    private static ZoneRule rule(int from, int to, String zone) {
        return new ZoneRule(new KeySpan(ByteSlice.of(from), ByteSlice.of(to)), zone);
    }

    private static List<String> zonesOfLeaders(ModelCluster cluster) {
        return cluster.groups.stream()
                .map(GroupReport::leader)
                .map(node -> cluster.record(node).zone())
                .distinct()
                .toList();
    }
}
