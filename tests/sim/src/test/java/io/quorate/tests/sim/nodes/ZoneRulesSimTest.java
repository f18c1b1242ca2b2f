package io.quorate.tests.sim.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.region.SplitConfig;
import io.quorate.sql.UncheckedSettings;
import io.quorate.tests.sim.Administrator;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.SqlConversation;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Five nodes in three sites, of which only `eu` has enough nodes for three replicas.
final class ZoneRulesSimTest extends SqlOnNodes {
    private static final List<String> ZONES =
            List.of("eu/a", "eu/b", "eu/c", "us/a", "ap/a", "eu/d");

    private static final String HOLDERS =
            "SELECT DISTINCT unnest(replicas) FROM quorate_internal.table_regions WHERE table_name = '%s' ORDER BY 1";

    private static final String CREATE_SLOT =
            "SELECT count(*) FROM pg_create_logical_replication_slot('reader', 'pgoutput')";

    ZoneRulesSimTest() {
        super(
                new Cluster.Layout(
                        PlacementConfig.STANDARD.withMillis(500, 10_000), 1, SplitConfig.STANDARD));
        cluster.nameZones(node -> ZONES.get(node.value() - 1));
    }

    @BeforeEach
    void joinOtherSites() {
        join(new NodeId(4), new NodeId(5));
    }

    @Test
    void theClusterSurvivesTheLossOfItsLargestSite() {
        await("the loss of eu is survived", () -> health().contains("zone loss eu survived"));

        Cluster.NODES.forEach(node -> world.machine(node).kill());

        await(
                "the other sites commit",
                () -> sql(4, "INSERT INTO t VALUES (0) ON CONFLICT DO NOTHING").isEmpty());
        assertThat(sql(5, "SELECT count(*) FROM t")).isEqualTo("101");
    }

    @Test
    void noStatementSetsARuleThatCannotBeMet() {
        run(
                4,
                "CREATE TABLE p (id int) PARTITION BY LIST (id) WITH (replica_zones = eu)",
                "CREATE TABLE p1 PARTITION OF p FOR VALUES IN (1)",
                "CREATE TABLE wide (id int) WITH (replicas = 5)");
        String rules = "SELECT table_name, replicas, replica_zones FROM quorate_internal.placement";
        String before = sql(4, rules);

        assertThat(sql(4, "CREATE TABLE a (id int) WITH (replica_zones = us)"))
                .isEqualTo(
                        "55000 the placement rule of table \"a\" cannot be met: 3 replicas need 3 nodes in \"us\", which has 1");
        for (String statement :
                List.of(
                        "CREATE TABLE a WITH (replica_zones = mars) AS SELECT 1",
                        "CREATE TABLE a (id int) WITH (replica_zones = eu, replicas = 4)",
                        "CREATE TABLE a (id int) PARTITION BY LIST (id) WITH (replica_zones = e)",
                        "CREATE TABLE a PARTITION OF p DEFAULT WITH (replicas = 4)",
                        "CREATE MATERIALIZED VIEW a WITH (replica_zones = 'us, ap') AS SELECT 1",
                        "ALTER TABLE t SET (replica_zones = 'eu/a')",
                        "ALTER TABLE p SET (replicas = 4)",
                        "ALTER TABLE p ATTACH PARTITION wide DEFAULT",
                        "ALTER DATABASE postgres SET replica_zones = us",
                        "ALTER DATABASE quorate SET replica_zones = eu",
                        "ALTER DATABASE quorate SET replicas = 4",
                        "ALTER SYSTEM SET replica_zones = us",
                        "ALTER SYSTEM SET replicas = 4")) {
            assertThat(sql(4, statement)).as(statement).startsWith("55000 the placement rule of");
        }
        assertThat(sql(4, rules)).isEqualTo(before);
    }

    @Test
    void theCommitRefusesARuleThatAConcurrentChangeHasMadeUnattainable() {
        Cluster.Node node = cluster.node(new NodeId(4));
        SqlConversation session = world.call(node.env(), () -> engines.converse(node));
        assertThat(execute(node, session, "BEGIN", "ALTER TABLE t SET (replica_zones = eu)"))
                .isEmpty();

        run(5, "ALTER SYSTEM SET replicas = 4");

        assertThat(execute(node, session, "COMMIT")).startsWith("55000 the placement rule of");
    }

    @Test
    void aChangeOfZonesReturnsWhenTheRowsAreThere() {
        await("the table is spread", () -> sql(4, HOLDERS.formatted("t")).contains("4"));

        run(4, "ALTER TABLE t SET (replica_zones = eu)");

        assertThat(sql(4, HOLDERS.formatted("t")).lines()).containsExactly("1", "2", "3");
        assertThat(sql(4, "ALTER TABLE t TRANSFER LEADER TO 4")).startsWith("55000");
    }

    @Test
    void aRegionWithoutASpareNodeStaysInsideAndHealthSaysWhy() {
        run(4, "CREATE TABLE a WITH (replica_zones = eu) AS SELECT 1 AS id");

        world.machine(new NodeId(3)).kill();
        world.runFor(Duration.ofSeconds(25));
        run(4, "CREATE TABLE b WITH (replica_zones = eu) AS TABLE a");
        world.runFor(Duration.ofSeconds(5));

        assertThat(sql(4, HOLDERS.formatted("a")).lines()).containsExactly("1", "2", "3");
        assertThat(sql(4, HOLDERS.formatted("b")).lines()).isSubsetOf("1", "2", "3");
        assertThat(health())
                .contains("health null degraded", "needs 3 live nodes in \"eu\", which has 2");
        assertThat(sql(4, "ALTER NODE 3 DECOMMISSION")).startsWith("55000");
        assertThat(sql(4, "ALTER TABLE t SET (replica_zones = eu)")).startsWith("55000");

        // No group that lacks a replica in eu keeps a node of another site from recovering.
        cluster.restartAs(new NodeId(5), VersionRange.SUPPORTED);
        world.runFor(Duration.ofSeconds(5));
        await("node 5 is live", () -> !health().contains("node 5 is"));

        NodeId spare = new NodeId(6);
        cluster.addSpare(spare);
        world.run(world.env(), () -> new Administrator(world, cluster).join(spare));
        for (String table : List.of("a", "b")) {
            await(
                    "the new node holds " + table,
                    () -> sql(4, HOLDERS.formatted(table)).equals("1\n2\n6"));
        }
        run(4, "ALTER NODE 3 DECOMMISSION");
    }

    @Test
    void aDecommissionThatLosesItsSpareNodeWaitsAndHealthSaysWhy() {
        run(4, "CREATE TABLE a WITH (replica_zones = eu) AS SELECT 1 AS id");
        join(new NodeId(6));
        world.runFor(Duration.ofSeconds(10));
        List<String> holders = sql(4, HOLDERS.formatted("a")).lines().toList();
        int spare =
                IntStream.of(1, 2, 3, 6)
                        .filter(node -> !holders.contains(Integer.toString(node)))
                        .findFirst()
                        .orElseThrow();

        run(4, "ALTER NODE " + holders.getFirst() + " DECOMMISSION");
        world.machine(new NodeId(spare)).kill();
        world.runFor(Duration.ofSeconds(25));

        assertThat(sql(4, HOLDERS.formatted("a")).lines()).isSubsetOf("1", "2", "3", "6");
        assertThat(health()).contains("needs 3 live nodes in \"eu\", which has 2");
    }

    @Test
    void aStoredRuleThatCannotBeMetIsReportedAndKeepsItsTablesUsable() {
        run(4, "CREATE DATABASE shop");
        store("replica_zones", "mars");

        await("health reports it", () -> health().contains("in \"mars\", which has 0"));
        run(
                4,
                "ALTER TABLE t ALTER id TYPE bigint",
                "CREATE INDEX ON t (id)",
                "INSERT INTO t VALUES (0)");
        for (String statement :
                List.of(
                        "CREATE TABLE a (id int)",
                        "CREATE DATABASE copy TEMPLATE shop",
                        "ALTER NODE 5 DECOMMISSION")) {
            assertThat(sql(4, statement)).as(statement).startsWith("55000");
        }
        run(4, "DROP TABLE t");
        assertThat(sql(4, "FLASHBACK TABLE t TO BEFORE DROP")).startsWith("55000 the placement");

        run(4, "ALTER SYSTEM RESET replica_zones");
        sql(4, "FLASHBACK TABLE t TO BEFORE DROP");
        assertThat(sql(4, "SELECT count(*) FROM t")).isEqualTo("101");
        await("the cluster is healthy", () -> health().contains("health null healthy"));
    }

    @Test
    void noStatementPublishesRowsThatTheChangeLogWouldTakeOutOfTheirZones() {
        run(
                4,
                "CREATE SCHEMA listed",
                "CREATE TABLE p (id int) PARTITION BY LIST (id)",
                "CREATE TABLE q (id int) PARTITION BY LIST (id)",
                "CREATE TABLE q1 PARTITION OF q DEFAULT WITH (replica_zones = eu)",
                "CREATE TABLE a (id int) WITH (replica_zones = eu)",
                "CREATE PUBLICATION feed FOR TABLE t, p, TABLES IN SCHEMA listed");

        assertThat(sql(4, "CREATE PUBLICATION other FOR TABLE a"))
                .isEqualTo(
                        "55000 publication \"other\" would store rows of table \"a\" outside its replica_zones \"eu\"");
        for (String statement :
                List.of(
                        "CREATE PUBLICATION other FOR ALL TABLES",
                        "CREATE PUBLICATION other FOR TABLES IN SCHEMA public",
                        "CREATE PUBLICATION other FOR TABLE q WITH (publish_via_partition_root)",
                        "ALTER PUBLICATION feed ADD TABLE q",
                        "ALTER PUBLICATION feed SET TABLE a",
                        "ALTER TABLE t SET (replica_zones = eu)",
                        "ALTER TABLE a SET SCHEMA listed",
                        "ALTER TABLE q SET SCHEMA listed",
                        "ALTER TABLE p ATTACH PARTITION a DEFAULT",
                        "ALTER TABLE p ATTACH PARTITION q DEFAULT",
                        "CREATE TABLE p1 PARTITION OF p DEFAULT WITH (replica_zones = eu)",
                        "CREATE TABLE listed.b WITH (replica_zones = eu) AS SELECT 1",
                        "ALTER DATABASE quorate SET replica_zones = 'eu, us'")) {
            assertThat(sql(4, statement)).as(statement).startsWith("55000 publication");
        }
    }

    @Test
    void theCommitRefusesAPublicationOfATableThatWasConfinedMeanwhile() {
        Cluster.Node node = cluster.node(new NodeId(4));
        SqlConversation session = world.call(node.env(), () -> engines.converse(node));
        run(5, "ALTER SYSTEM SET replica_zones = eu", "ALTER TABLE t SET (replica_zones = eu)");
        assertThat(execute(node, session, "BEGIN", "CREATE PUBLICATION feed FOR TABLE t"))
                .isEmpty();

        run(5, "ALTER SYSTEM RESET replica_zones");

        assertThat(execute(node, session, "COMMIT")).startsWith("55000 publication");
    }

    @Test
    void aConfinedTableIsPublishedOnceTheChangeLogIsInItsZones() {
        run(4, "ALTER TABLE t SET (replica_zones = eu)", "ALTER SYSTEM SET replica_zones = eu");

        assertThat(sql(4, "SELECT sum(misplaced) FROM quorate_internal.placement")).isEqualTo("0");
        run(4, "CREATE PUBLICATION feed FOR ALL TABLES");
        assertThat(sql(4, CREATE_SLOT)).isEqualTo("1");
        assertThat(sql(4, "ALTER SYSTEM RESET replica_zones")).startsWith("55000 publication");
        assertThat(sql(4, "ALTER SYSTEM SET replica_zones = 'eu, us'"))
                .startsWith("55000 publication");
    }

    @Test
    void aStoredPublicationOfAConfinedTableKeepsTheTableUsableAndGetsNoSlot() {
        run(
                4,
                "ALTER SYSTEM SET replica_zones = eu",
                "ALTER TABLE t SET (replica_zones = eu)",
                "CREATE PUBLICATION feed FOR TABLE t");
        store("replica_zones", "*");

        run(
                4,
                "ALTER TABLE t ALTER id TYPE bigint",
                "INSERT INTO t VALUES (0)",
                "CREATE TABLE a (id int)",
                "ALTER PUBLICATION feed ADD TABLE a",
                "ALTER SYSTEM SET replica_zones = 'eu, us'");
        assertThat(sql(4, CREATE_SLOT)).startsWith("55000 publication");
        assertThat(sql(4, "SELECT count(*) FROM pg_replication_slots")).isEqualTo("0");
        assertThat(sql(4, "CREATE PUBLICATION other FOR TABLE t")).startsWith("55000 publication");

        run(4, "ALTER PUBLICATION feed DROP TABLE t");
        assertThat(sql(4, CREATE_SLOT)).isEqualTo("1");
    }

    @Test
    void aRangeOfAConfinedTableIsNotEstimatedAsEmpty() {
        run(4, "ALTER TABLE t SET (replica_zones = eu)", "ANALYZE t");

        assertThat(sql(4, "EXPLAIN SELECT * FROM t WHERE id BETWEEN 1 AND 100"))
                .contains("rows=11 ");
    }

    /// Stores a setting of the cluster unchecked, as an earlier release did.
    private void store(String name, String value) {
        NodeId node = new NodeId(4);
        world.run(
                cluster.node(node).env(),
                () -> UncheckedSettings.put(engines.of(node), name, value));
    }

    private String health() {
        return sql(4, "SHOW HEALTH");
    }
}
