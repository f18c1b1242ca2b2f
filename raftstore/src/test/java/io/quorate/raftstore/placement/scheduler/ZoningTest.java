package io.quorate.raftstore.placement.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.internal.PlacementRule;
import io.quorate.raftstore.internal.PlacementRules;
import io.quorate.raftstore.placement.report.GroupReport;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Placement rules in a [ModelCluster]. Unless a test names the zones, node N is in zone N modulo their number.
class ZoningTest {
    private static final KeySpan TABLE = new KeySpan(ByteSlice.of(2), ByteSlice.of(7));
    private static final PlacementRule IN_EU = new PlacementRule(0, List.of("eu"), null);

    @ParameterizedTest
    @CsvSource({"3, 3", "6, 3", "5, 5", "10, 5"})
    void leadersGoToTheClustersZoneLeaveItWhileItIsDownAndReturn(int nodes, int zones) {
        ModelCluster cluster = new ModelCluster(1);
        cluster.addNodes(nodes, zones);
        cluster.addGroups(150, nodes, 1);
        cluster.rules = ledIn("zone2", Map.of());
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
        cluster.rules = ledIn("zone1", Map.of());
        cluster.converge();
        assertThat(cluster.leaders()).containsExactly(1, 4, 7);
    }

    @Test
    void aRegionIsSplitWhereTheZoneChangesAndNowhereElse() {
        ModelCluster cluster = new ModelCluster(1);
        cluster.addNodes(3, 3);
        cluster.addRegion();
        cluster.rules =
                ledIn(
                        "zone0",
                        Map.of(
                                2, "zone1", 3, "zone1", 4, "zone2", 5, "zone0", 8, "nowhere", 9,
                                "zone0"));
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
        cluster.rules = ledIn("zone2", Map.of());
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
        cluster.setRule(
                new KeySpan(ByteSlice.of(2), ByteSlice.of(3)),
                PlacementRule.DEFAULT.withLeaderZone("zone1"));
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
        cluster.rules = ledIn("zone2", Map.of());
        cluster.pin(cluster.regionOf(ByteSlice.of(1)));
        cluster.mergesAt = _ -> true;
        cluster.converge();
        assertThat(cluster.regionOf(ByteSlice.of(5)).leader().value()).isEqualTo(5);
    }

    @Test
    void aSlashSeparatesLevels() {
        ModelCluster cluster = new ModelCluster(1);
        cluster.addNodesIn("eu/a", "eu/b", "eu/c", "us/a");
        cluster.addRegion();
        cluster.rules = ledIn("us", Map.of());
        cluster.converge();
        assertThat(sitesOf(cluster, TABLE.start())).containsExactly("eu", "eu", "us");
        assertThat(cluster.regionOf(TABLE.start()).leader().value()).isEqualTo(4);
    }

    @Test
    void aLeaderMakesWayForThePreferredZoneOfItsSite() {
        ModelCluster cluster = threeSites(1);
        cluster.setRule(TABLE, PlacementRule.DEFAULT.withLeaderZone("eu/b"));
        cluster.converge();
        assertThat(cluster.regionOf(TABLE.start()).leader().value()).isEqualTo(4);
        assertThat(sitesOf(cluster, TABLE.start())).containsExactly("ap", "eu", "us");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void slicesStayInTheirSiteThroughLoadMergesAndALostNode(long seed) {
        ModelCluster cluster = threeSites(seed);
        Tenants tenants = new Tenants(3);
        cluster.rules = tenants.rules();
        cluster.setRule(TABLE, IN_EU);
        cluster.setStatements(2, 100);
        cluster.converge();
        cluster.invariant = () -> assertInEu(cluster);
        cluster.invariant.run();

        cluster.capacity = 100;
        cluster.requests =
                IntStream.range(0, 240).mapToObj(i -> Tenants.key(i % 3, i * 37 % 80)).toList();
        cluster.converge();
        assertThat(cluster.groups).hasSizeGreaterThan(5);
        cluster.kill(List.of(1, 4, 7, 9).get((int) (seed % 4)));
        cluster.converge();

        cluster.requests = List.of();
        cluster.mergesAt = key -> !key.equals(TABLE.start()) && !key.equals(TABLE.end());
        cluster.converge();
        assertThat(cluster.groups).hasSize(3);
        assertThat(sitesOf(cluster, ByteSlice.of(1))).containsExactly("ap", "eu", "us");
    }

    @ParameterizedTest
    @CsvSource({"2", "3"})
    void aRegionMovesIntoItsSiteWhileOneOfItsNodesIsDown(int down) {
        ModelCluster cluster = new ModelCluster(1);
        cluster.addNodesIn("us/a", "us/b", "eu/a", "eu/b", "eu/c");
        cluster.addRegion();
        cluster.moveLeader(TABLE.start(), 1);
        cluster.disconnect(down);
        cluster.setRule(TABLE, IN_EU);
        cluster.converge();
        assertThat(sitesOf(cluster, TABLE.start())).containsExactly("eu", "eu", "eu");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void slicesWithoutASpareNodeWaitInTheirSiteForOne(long seed) {
        ModelCluster cluster = threeSites(seed);
        cluster.kill(9);
        cluster.rules = new Tenants(3).rules();
        cluster.setRule(TABLE, IN_EU);
        cluster.capacity = 100;
        cluster.requests =
                IntStream.range(0, 240).mapToObj(i -> Tenants.key(i % 3, i * 37 % 80)).toList();
        cluster.converge();
        cluster.invariant = () -> assertInEu(cluster);

        NodeId lost = new NodeId(1 + 3 * (int) (seed % 3));
        cluster.kill(lost.value());
        cluster.converge();
        assertThat(cluster.regionOf(TABLE.start()).members().voters()).contains(lost);

        cluster.revive(9);
        cluster.converge();
        assertThat(cluster.groups).noneMatch(group -> group.members().contains(lost));
    }

    @ParameterizedTest
    @CsvSource({"mars, 0", "eu/c, 1", "eu/a, 2"})
    void aStoredRuleThatCannotBeMetCopiesOnlyIntoItsZones(String zone, int nodesInside) {
        ModelCluster cluster = threeSites(1);
        cluster.splitAt(TABLE.start());
        cluster.splitAt(TABLE.end());
        List<NodeId> before = cluster.regionOf(TABLE.start()).members().all();
        PlacementRule rule = new PlacementRule(0, List.of(zone), null);
        Predicate<NodeId> isInside = node -> rule.admits(cluster.record(node).zone());
        cluster.setRule(TABLE, rule);
        cluster.invariant =
                () ->
                        assertThat(cluster.regionOf(TABLE.start()).members().all())
                                .allMatch(isInside.or(before::contains));
        cluster.converge();
        cluster.kill(2);
        cluster.converge();

        assertThat(cluster.regionOf(TABLE.start()).members().voters())
                .hasSize(3)
                .filteredOn(isInside)
                .hasSize(nodesInside);
    }

    @Test
    void theDataOfADroppedTableStaysInItsSiteUntilItIsCollected() {
        ModelCluster cluster = threeSites(1);
        cluster.setRule(TABLE, IN_EU);
        cluster.groupBytes = _ -> 1_000;
        cluster.converge();

        cluster.rules =
                new PlacementRules(List.of(), PlacementRule.DEFAULT, Map.of(), List.of(TABLE));
        cluster.mergesAt = _ -> true;
        cluster.converge();
        assertThat(sitesOf(cluster, TABLE.start())).containsExactly("eu", "eu", "eu");

        cluster.groupBytes = _ -> 0;
        cluster.converge();
        assertThat(cluster.groups).hasSize(1);
    }

    @Test
    void theRuleWinsOverAPinAndOverTheClustersPreferredZone() {
        ModelCluster cluster = threeSites(1);
        cluster.splitAt(TABLE.start());
        cluster.splitAt(TABLE.end());
        cluster.moveLeader(TABLE.start(), 2);
        cluster.pin(cluster.regionOf(TABLE.start()));
        PlacementRule inUs = PlacementRule.DEFAULT.withLeaderZone("us");
        cluster.rules =
                new PlacementRules(
                        List.of(),
                        inUs,
                        Map.of(TABLE.start(), IN_EU, TABLE.end(), inUs),
                        List.of());
        cluster.converge();
        assertInEu(cluster);
    }

    @Test
    void theHomeMovesIntoTheZonesOfTheCluster() {
        ModelCluster cluster = threeSites(1);
        cluster.rules = new PlacementRules(List.of(), IN_EU, Map.of(), List.of());
        cluster.setStatements(2, 100);
        cluster.converge();
        assertInEu(cluster);
        assertThat(cluster.record(cluster.lastHome).zone()).startsWith("eu/");
    }

    private static ModelCluster threeSites(long seed) {
        ModelCluster cluster = new ModelCluster(seed);
        cluster.addNodesIn("eu/a", "us/a", "ap/a", "eu/b", "us/b", "ap/b", "eu/c", "us/c", "eu/a");
        cluster.addRegion();
        return cluster;
    }

    private static void assertInEu(ModelCluster cluster) {
        for (GroupReport group : cluster.groups) {
            KeySpan keys = group.keys();
            if (keys.endsAfter(TABLE.start()) && TABLE.endsAfter(keys.start())) {
                assertThat(sitesOf(cluster, keys.start())).containsOnly("eu");
            }
        }
    }

    private static List<String> sitesOf(ModelCluster cluster, ByteSlice key) {
        return cluster.regionOf(key).members().all().stream()
                .map(node -> cluster.record(node).zone().substring(0, 2))
                .sorted()
                .toList();
    }

    /// @param zones the preferred zone from each key on
    private static PlacementRules ledIn(String clusterZone, Map<Integer, String> zones) {
        Map<ByteSlice, PlacementRule> borders = new HashMap<>();
        zones.forEach((key, zone) ->
                borders.put(ByteSlice.of(key), PlacementRule.DEFAULT.withLeaderZone(zone)));
        return new PlacementRules(
                List.of(), PlacementRule.DEFAULT.withLeaderZone(clusterZone), borders, List.of());
    }

    private static List<String> zonesOfLeaders(ModelCluster cluster) {
        return cluster.groups.stream()
                .map(GroupReport::leader)
                .map(node -> cluster.record(node).zone())
                .distinct()
                .toList();
    }
}
