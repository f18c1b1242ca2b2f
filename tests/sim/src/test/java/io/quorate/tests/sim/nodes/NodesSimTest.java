package io.quorate.tests.sim.nodes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.GroupStatus;
import io.quorate.region.SplitConfig;
import io.quorate.testing.LongTier;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.SqlConversation;
import io.quorate.tests.sim.Statements;
import io.quorate.tests.sim.bank.BankOpening;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// What an operator does to a cluster of five nodes, through SQL and without faults.
class NodesSimTest extends SqlOnNodes {
    private static final NodeId FOURTH = new NodeId(4);
    private static final NodeId FIFTH = new NodeId(5);

    NodesSimTest() {
        super(SplitConfig.STANDARD);
    }

    @Test
    void fiveReplicasOutliveTwoNodes() {
        assertThat(sql(1, "ALTER TABLE t SET (replicas = 5)"))
                .isEqualTo("22023 5 replicas need 5 nodes, but the cluster has 3");
        join(FOURTH, FIFTH);
        run(1, "ALTER TABLE t SPLIT AT (50)");
        run(4, "ALTER TABLE t SET (replicas = 5)");
        run(4, "TRUNCATE t");
        run(4, "INSERT INTO t VALUES (1), (2)");
        assertThat(sql(5, "SELECT reloptions::text FROM pg_class WHERE relname = 't'"))
                .isEqualTo("{replicas=5}");
        assertThat(sql(2, "ALTER NODE 1 DECOMMISSION"))
                .contains("55000", "5 replicas need 5 nodes, and 4 would remain");
        // The region of the truncated rows' first half goes back to three.
        await(
                "the oracle, the catalog and the table have five voters",
                () -> voters().equals(List.of(5, 5, 3, 5)));

        cluster.retire(new NodeId(1));
        cluster.retire(new NodeId(2));
        await(
                "the table is written",
                () -> sql(5, "INSERT INTO t VALUES (3) ON CONFLICT DO NOTHING").isEmpty());
        assertThat(sql(4, "SELECT count(*) FROM t")).isEqualTo("3");
    }

    @Test
    void replicasGoBackToThreeAndBadValuesChangeNothing() {
        join(FOURTH, FIFTH);
        run(1, "CREATE TABLE u (id INT) WITH (replicas = 4, fillfactor = 70)");
        await("four voters", () -> voters().equals(List.of(4, 4)));
        for (String value : List.of("2", "-1", "many", "3.5", "4, replicas = 4")) {
            assertThat(sql(1, "ALTER TABLE u SET (replicas = " + value + ")")).startsWith("22023");
        }
        assertThat(sql(1, "CREATE TEMP TABLE v (id INT) WITH (replicas = 4)")).startsWith("0A000");
        run(1, "BEGIN", "ALTER TABLE u SET (replicas = 5)", "ROLLBACK");
        assertThat(sql(2, "SELECT reloptions::text FROM pg_class WHERE relname = 'u'"))
                .isEqualTo("{fillfactor=70,replicas=4}");
        run(1, "ALTER TABLE u RESET (replicas)");
        await("three voters", () -> voters().equals(List.of(3, 3)));
    }

    @Test
    void aLeaderIsTransferredToANodeWithoutAReplicaAndStays() {
        join(FOURTH);
        run(1, "ALTER TABLE t SPLIT AT (20), (40), (60), (80)");
        run(2, "ALTER TABLE t TRANSFER LEADER TO 4");
        world.runFor(Duration.ofSeconds(45));
        assertThat(status(FOURTH).leaders()).isGreaterThanOrEqualTo(5);
        assertThat(voters()).containsOnly(3);
    }

    @Test
    void aDecommissionNeedsLiveNodesAndCanBeCancelled() {
        assertThat(sql(1, "ALTER NODE 7 DECOMMISSION")).isEqualTo("42704 node 7 does not exist");
        assertThat(sql(1, "BEGIN", "ALTER NODE 3 DECOMMISSION")).startsWith("25001");
        join(FOURTH);
        run(1, "ALTER NODE 3 DECOMMISSION");
        assertThat(sql(1, "SHOW NODES")).contains("3 n3 zone0 decommissioning live");
        run(1, "ALTER NODE 3 RECOMMISSION");
        world.runFor(Duration.ofSeconds(10));
        cluster.retire(new NodeId(2));
        await(
                "node 2 is missed",
                () -> sql(1, "SHOW NODES").contains("2 n2 zone0 active unreachable"));
        assertThat(sql(1, "ALTER NODE 3 DECOMMISSION"))
                .contains("3 live nodes, and 2 would remain");
        run(1, "ALTER NODE 2 DECOMMISSION");
        await("node 2 is removed", () -> sql(4, "SHOW NODES").contains("2 n2 zone0 removed"));
        assertThat(voters()).containsOnly(3);
        assertThat(sql(4, "SELECT count(*) FROM t")).isEqualTo("100");
    }

    @Test
    void aNodeThatResignsLeadsNothingAndIsNotMissed() {
        run(1, "ALTER TABLE t SPLIT AT (50)");
        run(1, "ALTER TABLE t TRANSFER LEADER TO 1");
        world.runFor(Duration.ofSeconds(2));
        Cluster.Node first = cluster.node(new NodeId(1));
        long began = world.nowNanos();
        world.run(first.env(), () -> first.raft().resign(5_000_000_000L));
        assertThat(groups().filter(GroupStatus::leading).map(GroupStatus::leader))
                .doesNotContain(first.id());
        cluster.retire(first.id());
        assertThat(sql(2, "INSERT INTO t VALUES (0), (101)")).isEmpty();
        assertThat(Duration.ofNanos(world.nowNanos() - began)).isLessThan(Duration.ofMillis(500));
    }

    @Test
    void garbageCollectionWaitsForTheTransactionsOfANewNode() {
        join(FOURTH);
        Cluster.Node fourth = cluster.node(FOURTH);
        SqlConversation reader = world.call(fourth.env(), () -> engines.converse(fourth));
        execute(
                fourth,
                reader,
                "CREATE TEMP TABLE own AS SELECT 1 AS x",
                "BEGIN ISOLATION LEVEL REPEATABLE READ",
                "SELECT 1 FROM t");
        run(1, "DELETE FROM t");
        world.runFor(Duration.ofSeconds(20));
        assertThat(execute(fourth, reader, "SELECT (SELECT count(*) FROM t), x FROM own"))
                .isEqualTo("100 1");
    }

    @Test
    void theClusterVersionRisesWhenTheLastOldNodeIsUpgradedOrRemoved() {
        VersionRange old = VersionRange.SUPPORTED;
        VersionRange next = new VersionRange(old.newest(), old.newest() + 1);
        assertThat(cluster.node(new NodeId(1)).env().clusterVersion()).isEqualTo(old.newest());
        join(FOURTH);
        restartAs(1, next);
        restartAs(2, next);
        restartAs(1, old);
        restartAs(3, next);
        restartAs(1, next);
        cluster.retire(FOURTH);
        world.runFor(Duration.ofSeconds(5));
        assertThat(maps().map(ClusterMap::version))
                .as("a node that is down")
                .containsOnly(old.newest());

        run(1, "ALTER NODE 4 DECOMMISSION");
        await("the version rises", () -> maps().allMatch(map -> map.version() == next.newest()));

        Cluster.Node first = cluster.node(new NodeId(1));
        assertThat(first.env().clusterVersion()).isEqualTo(next.newest());
        world.run(
                first.env(),
                () ->
                        assertThatThrownBy(() -> first.tso().registry().admit("old", "", old))
                                .hasMessageContaining(
                                        "the cluster runs at version " + next.newest()));
        VersionRange afterNext = new VersionRange(next.newest(), next.newest() + 1);
        for (int node = 1; node <= 3; node++) {
            assertThat(maps().map(ClusterMap::version)).containsOnly(next.newest());
            restartAs(node, afterNext);
        }
        assertThat(maps().map(ClusterMap::version)).containsOnly(afterNext.newest());
        assertThat(sql(2, "SELECT count(*) FROM t")).isEqualTo("101");
    }

    /// Prints the figure of `docs/internals/measurements.md`.
    @Test
    @LongTier
    void aNewNodeHasItsShareOf300RegionsInFiveMinutes() {
        Cluster.Node first = cluster.node(new NodeId(1));
        for (int i = 1; i < 300; i++) {
            ByteSlice key = ByteSlice.utf8("z%03d".formatted(i));
            world.run(
                    first.env(),
                    () ->
                            Statements.patiently(
                                    first.env(), () -> new BankOpening(first).split(key)));
        }
        long began = world.nowNanos();
        join(FOURTH);
        await(
                "its share",
                Duration.ofMinutes(5),
                // The node that leads keeps 64 more than the others.
                () -> status(FOURTH).replicas() >= 0.9 * (900 - 64) / 4);
        System.out.println(
                status(FOURTH)
                        + " after "
                        + Duration.ofNanos(world.nowNanos() - began).toSeconds()
                        + " s");
    }

    private void restartAs(int node, VersionRange versions) {
        cluster.restartAs(new NodeId(node), versions);
        await(
                "the others go on",
                () ->
                        sql(
                                        node % 3 + 1,
                                        "INSERT INTO t VALUES (0) ON CONFLICT (id) DO UPDATE SET id = 0")
                                .isEmpty());
        await(
                "all know its release",
                () ->
                        cluster.isOpen()
                                && maps().allMatch(map ->
                                        map.nodes()
                                                .get(new NodeId(node))
                                                .versions()
                                                .equals(versions)));
    }

    private Stream<ClusterMap> maps() {
        return cluster.running().stream().map(node -> node.tso().registry().map());
    }
}
