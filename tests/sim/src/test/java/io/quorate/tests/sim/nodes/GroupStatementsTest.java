package io.quorate.tests.sim.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.internal.PlacementRule;
import io.quorate.raftstore.internal.PlacementRules;
import io.quorate.region.SplitConfig;
import io.quorate.region.api.KeyRange;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.SqlConversation;
import java.util.List;
import java.util.NavigableMap;
import org.junit.jupiter.api.Test;

/// What SQL tells placement about co-location groups and zones, and how it places groups by hand.
class GroupStatementsTest extends SqlOnNodes {
    GroupStatementsTest() {
        super(SplitConfig.STANDARD);
    }

    @Test
    void theRulesChangeOnlyWithTheGroups() {
        assertThat(rules().colocations()).isEmpty();
        createShop();
        PlacementRules rules = rules();
        assertThat(rules.colocations()).hasSize(1);
        assertThat(rules.colocations().getFirst().members()).hasSize(4);
        run(1, "CREATE TABLE other (id int PRIMARY KEY)", "ALTER TABLE lines ADD note text");
        assertThat(rules()).isSameAs(rules);
        run(1, "TRUNCATE lines");
        assertThat(rules()).isNotSameAs(rules);
    }

    @Test
    void aTableThatAFullGroupLeavesOutGetsAWarning() {
        String create = "CREATE TABLE %s (id int PRIMARY KEY%s) WITH (colocation_group = shop)";
        StringBuilder indexed = new StringBuilder();
        for (int column = 1; column < 32; column++) {
            indexed.append(", c%1$d int, UNIQUE (id, c%1$d)".formatted(column));
        }
        for (int table = 0; table < 8; table++) {
            assertThat(notices(create.formatted("wide" + table, indexed))).isEmpty();
        }
        assertThat(notices(create.formatted("extra", "")))
                .containsExactly(
                        "table \"extra\" stays out of co-location group \"shop\" while the group would exceed 256 tables and indexes");
    }

    @Test
    void keysAndParametersDecideWhoIsInAGroup() {
        createShop();
        run(
                1,
                "CREATE INDEX nulls_first ON lines (tenant NULLS FIRST, abs(n)) WHERE n > 0",
                "CREATE INDEX descending ON lines (tenant DESC)",
                "CREATE INDEX sharded ON lines (tenant) WITH (hash_buckets = 2)",
                "CREATE TABLE hashed (id int PRIMARY KEY WITH (hash_buckets = 2) REFERENCES tenants)",
                "CREATE INDEX computed ON lines ((tenant + 1))",
                "CREATE TABLE second (id int, tenant int REFERENCES tenants, PRIMARY KEY (id, tenant))",
                "CREATE TABLE keyless (tenant int REFERENCES tenants)",
                "CREATE TABLE words (w text, n int, PRIMARY KEY (w, n))",
                "CREATE INDEX by_locale ON words (w COLLATE \"de-x-icu\")",
                "CREATE TABLE notes (w varchar(9), n int, PRIMARY KEY (w, n), FOREIGN KEY (w, n) REFERENCES words)");
        String words = "\nwords notes words";
        assertThat(members()).isEqualTo("tenants by_day lines nulls_first orders tenants" + words);

        run(1, "ALTER TABLE orders SET (colocate = off)");
        assertThat(members()).isEqualTo("lines lines nulls_first" + words);
        run(
                1,
                "ALTER TABLE orders RESET (colocate)",
                "DROP INDEX nulls_first",
                "ALTER TABLE lines SET (colocation_group = 'shop')");
        assertThat(notices("CREATE TABLE log (tenant int, n int) WITH (colocation_group = shop)"))
                .containsExactly(
                        "table \"log\" stays out of co-location group \"shop\" while it has no primary key");
        assertThat(notices("ALTER TABLE notes SET (colocation_group = shop)").getFirst())
                .contains("the type or collation of its first key column");
        run(
                1,
                "ALTER TABLE notes RESET (colocation_group)",
                "ALTER TABLE log ADD PRIMARY KEY (tenant, n)");
        assertThat(members()).isEqualTo("shop by_day lines log orders tenants" + words);
        run(1, "CREATE ROLE ann", "ALTER TABLE log OWNER TO ann", "DROP TABLE notes, words");
        assertThat(members()).isEqualTo("shop by_day lines orders tenants");

        run(
                1,
                "DROP TABLE lines, orders, hashed",
                "CREATE TABLE events (tenant int REFERENCES tenants, day int, PRIMARY KEY (tenant, day)) PARTITION BY LIST (day)",
                "CREATE TABLE day1 PARTITION OF events FOR VALUES IN (1)",
                "CREATE TABLE day2 PARTITION OF events FOR VALUES IN (2) WITH (colocate = on)",
                "CREATE TABLE marks (tenant int PRIMARY KEY, day int, FOREIGN KEY (tenant, day) REFERENCES events)");
        assertThat(members()).isEqualTo("tenants day1 day2 marks tenants");
        run(1, "ALTER TABLE tenants SET (colocate = off)");
        assertThat(members()).isEqualTo("events day1 day2 marks");
        run(1, "ALTER TABLE tenants RESET (colocate)", "ALTER TABLE events SET (colocate = off)");
        assertThat(members()).isEqualTo("tenants day2 tenants");
        run(
                1,
                "BEGIN",
                "CREATE INDEX by_tenant ON events (tenant)",
                "ALTER INDEX by_tenant SPLIT AT (3)",
                "COMMIT");
        assertThat(regions("events")).contains("day1@day1_tenant_idx/3 null", "day2/3 [3,)");
        assertThat(regions("tenants")).containsExactly("tenants (,3)", "tenants/3 [3,)");

        for (String bad :
                List.of(
                        "leader_zone = ''",
                        "colocate = on, colocate = off",
                        "colocation_group = " + "'" + "x".repeat(256) + "'")) {
            assertThat(sql(1, "ALTER TABLE t SET (" + bad + ")")).startsWith("22023");
        }
        assertThat(sql(1, "CREATE TEMP TABLE mine (id int) WITH (colocate = off)"))
                .startsWith("0A000");
    }

    @Test
    void aTablesZoneWinsOverItsDatabasesAndThatOverTheClusters() {
        createShop();
        assertThat(notices("ALTER SYSTEM SET leader_zone = 'world'"))
                .containsExactly("no node is in zone \"world\"; it has no effect until one is");
        assertThat(rules().cluster().leaderZone()).isEqualTo("world");
        assertThat(borders()).isEmpty();
        run(1, "ALTER DATABASE quorate SET leader_zone = 'eu'");
        assertThat(notices("SELECT 1")).isEmpty();
        assertThat(sql(2, "SHOW leader_zone")).isEqualTo("eu");
        assertThat(borders().values())
                .extracting(PlacementRule::leaderZone)
                .containsExactly("eu", "world");
        assertThat(sql(1, "SET leader_zone = 'us'")).startsWith("55P02");
        assertThat(sql(1, "ALTER ROLE quorate SET leader_zone = 'us'")).startsWith("55P02");
        assertThat(
                        sql(
                                1,
                                "CREATE ROLE ann",
                                "SET ROLE ann",
                                "ALTER DATABASE quorate SET leader_zone = 'us'"))
                .startsWith("42501");
        assertThat(sql(1, "SET ROLE ann", "ALTER TABLE t SET (leader_zone = 'us')"))
                .startsWith("42501");

        run(1, "ALTER TABLE lines SET (leader_zone = 'us')");
        assertThat(zones()).isEqualTo("lines us\norders us\nt eu\ntenants us");
        assertThat(members()).isEqualTo("tenants by_day lines orders tenants");
        run(1, "ALTER TABLE tenants SET (leader_zone = 'asia')");
        assertThat(zones()).isEqualTo("lines us\norders asia\nt eu\ntenants asia");
        assertThat(members()).isEqualTo("tenants by_day orders tenants");

        assertThat(borders().values())
                .extracting(PlacementRule::leaderZone)
                .containsExactly("eu", "asia", "us", "world");
        List<ByteSlice> starts = List.copyOf(borders().keySet());
        KeyRange eu = new KeyRange(starts.get(0), starts.get(1));
        KeyRange asia = new KeyRange(starts.get(1), starts.get(2));
        assertThat(engines.mergePolicyOf(new NodeId(1)).allows(eu, asia, false)).isFalse();
        run(
                1,
                "ALTER TABLE tenants RESET (leader_zone)",
                "ALTER TABLE lines RESET (leader_zone)",
                "ALTER DATABASE quorate RESET leader_zone");
        assertThat(engines.mergePolicyOf(new NodeId(1)).allows(eu, asia, false)).isTrue();
        assertThat(sql(2, "SHOW leader_zone")).isEqualTo("world");
    }

    @Test
    void eachPartOfARuleComesFromTheNarrowestLevelThatSetsIt() {
        join(new NodeId(4), new NodeId(5));
        run(
                1,
                "ALTER SYSTEM SET replicas = 4",
                "ALTER SYSTEM SET leader_zone = 'us/a'",
                "ALTER DATABASE quorate SET replica_zones = us, zone0",
                "CREATE TABLE p (id int PRIMARY KEY) PARTITION BY LIST (id) WITH (replica_zones = ' eu , zone0, eu ')",
                "CREATE TABLE p1 PARTITION OF p FOR VALUES IN (1)",
                "CREATE TABLE p2 PARTITION OF p FOR VALUES IN (2) WITH (replica_zones = '*', replicas = 3)",
                "CREATE TABLE p3 (id int PRIMARY KEY)",
                "ALTER TABLE p ATTACH PARTITION p3 FOR VALUES IN (3)",
                "ALTER TABLE p3 SET (leader_zone = 'eu/b')",
                "ALTER TABLE p DETACH PARTITION p1");
        run(1, "BEGIN", "ALTER TABLE t SET (replica_zones = zone0)", "ROLLBACK");
        String inherited =
                "SELECT table_name, replicas, replica_zones, leader_zone FROM quorate_internal.placement ORDER BY 1";
        assertThat(sql(2, inherited).lines())
                .containsExactly(
                        "p1 4 eu,zone0 null",
                        "p2 3 null us/a",
                        "p3 4 eu,zone0 eu/b",
                        "t 4 us,zone0 us/a",
                        "null 4 null us/a");
        assertThat(sql(2, "SHOW replica_zones")).isEqualTo("us,zone0");
        run(1, "ALTER DATABASE quorate SET replicas = 5", "ALTER TABLE p RESET (replica_zones)");
        assertThat(sql(2, inherited).lines())
                .contains("p1 5 eu,zone0 null", "p3 5 us,zone0 null", "null 5 null us/a");
        assertThat(engines.policyOf(new NodeId(1)).replicasMax()).isEqualTo(5);
        run(1, "ALTER DATABASE quorate RESET ALL", "ALTER SYSTEM RESET replicas");
        assertThat(sql(2, inherited).lines()).contains("t 3 null us/a");
    }

    @Test
    void aRuleDividesAGroupAndBadOnesAreRefused() {
        createShop();
        assertThat(notices("ALTER TABLE lines SET (replica_zones = zone0)")).isEmpty();
        assertThat(members()).isEqualTo("tenants by_day orders tenants");
        String misplaced =
                "SELECT table_name, problem FROM quorate_internal.placement WHERE misplaced > 0";
        assertThat(sql(2, misplaced)).isEmpty();
        assertThat(sql(1, "CREATE ROLE ann", "SET ROLE ann", misplaced)).startsWith("42501");

        for (String bad :
                List.of(
                        "eu,",
                        "eu//a",
                        "/",
                        "*, eu",
                        "eu/*",
                        "z,".repeat(32) + "z",
                        "z".repeat(256))) {
            for (String statement :
                    List.of(
                            "ALTER TABLE t SET (replica_zones = '%s')",
                            "ALTER DATABASE quorate SET replica_zones = '%s'",
                            "ALTER SYSTEM SET replica_zones = '%s'")) {
                assertThat(sql(1, statement.formatted(bad))).startsWith("22023");
            }
        }
        assertThat(sql(1, "ALTER TABLE t SET (replica_zones = '')")).startsWith("22023");
        assertThat(sql(1, "ALTER SYSTEM SET replicas = 2")).startsWith("22023");
        assertThat(sql(1, "ALTER DATABASE quorate SET replicas = 4")).startsWith("22023");
        assertThat(sql(1, "SET replica_zones = eu")).startsWith("55P02");
        assertThat(sql(1, "ALTER ROLE ann SET replicas = 3")).startsWith("55P02");
        assertThat(sql(1, "CREATE TEMP TABLE mine (id int) WITH (replica_zones = eu)"))
                .startsWith("0A000");
    }

    @Test
    void splitAndScatterActOnWholeSlices() {
        createShop();
        run(
                2,
                "ALTER TABLE orders SPLIT AT (10), (20, 5)",
                "ALTER INDEX by_day SPLIT AT (20)",
                "ALTER TABLE tenants SPLIT AT (30), (40), (50000)",
                "ALTER INDEX by_id SPLIT AT (7)");
        assertThat(regions("lines"))
                .containsExactly(
                        "lines (,10)",
                        "lines/10 [10,20)",
                        "lines/20 [20,30)",
                        "lines/30 [30,40)",
                        "lines/40 [40,50000)");
        assertThat(regions("orders"))
                .hasSize(15)
                .contains("orders/20/5 [20,30)", "orders@by_id null", "orders@by_id/7 null");
        assertThat(sql(1, "ALTER INDEX by_id SPLIT AT (1, 2)")).startsWith("42601");
        assertThat(sql(1, "ALTER INDEX orders SPLIT AT (1)")).startsWith("42809");
        assertThat(sql(1, "ALTER INDEX missing SPLIT AT (1)")).startsWith("42P01");

        join(new NodeId(4));
        run(1, "ALTER TABLE orders SCATTER");
        String leaders =
                "SELECT string_agg(DISTINCT leader::text, '+') FROM quorate_internal.table_regions"
                        + " WHERE slice IS NOT NULL GROUP BY slice ORDER BY slice";
        assertThat(sql(3, leaders).lines()).containsExactly("1", "2", "3", "4", "1", "2");
        run(1, "ALTER TABLE lines SCATTER");
        assertThat(sql(3, leaders).lines()).containsExactly("1", "2", "3", "4", "1", "2");

        run(1, "CREATE ROLE ann", "ALTER TABLE lines OWNER TO ann");
        assertThat(notices("SET ROLE ann", "ALTER TABLE lines SPLIT AT (5)").getFirst())
                .startsWith("skipping 3 of the 4 members");
        assertThat(regions("lines")).contains("lines/5 (,10)");
        assertThat(regions("tenants")).hasSize(6);
        assertThat(sql(1, "SET ROLE ann", "ALTER INDEX by_day SPLIT AT (5)")).startsWith("42501");
    }

    @Test
    void movingATableLeavesTheSliceBeforeItAlone() {
        createShop();
        run(
                1,
                "CREATE TABLE later (id int PRIMARY KEY)",
                "ALTER TABLE later SPLIT AT (1)",
                "ALTER TABLE orders SPLIT AT (10), (20)",
                "ALTER TABLE orders SCATTER",
                "CREATE TABLE last (id int PRIMARY KEY)",
                "ALTER TABLE last SPLIT AT (1)");
        String leaderless =
                "SELECT count(*) FROM quorate_internal.table_regions WHERE leader IS NULL";
        await("the new region elects a leader", () -> sql(1, leaderless).equals("0"));
        String leaders =
                "SELECT table_name, slice, leader FROM quorate_internal.table_regions WHERE table_name <> '%s'";
        for (String move : List.of("SCATTER", "TRANSFER LEADER TO 3")) {
            for (String table : List.of("later", "last")) {
                String before = sql(1, leaders.formatted(table));
                run(1, "ALTER TABLE " + table + " " + move);
                assertThat(sql(1, leaders.formatted(table))).as(move).isEqualTo(before);
            }
        }
    }

    @Test
    void oneMemberReleasesTheSlicesThatItScattered() {
        createShop();
        run(1, "ALTER TABLE orders SPLIT AT (10)", "ALTER TABLE orders SCATTER");
        String leaders = "SELECT count(DISTINCT leader) FROM quorate_internal.table_regions";
        assertThat(sql(1, leaders)).isEqualTo("2");
        run(1, "ALTER TABLE orders TRANSFER LEADER TO DEFAULT");
        await("the leaders gather", () -> sql(1, leaders).equals("1"));
    }

    /// The first key and the slice of each region.
    private List<String> regions(String table) {
        return sql(3, "SHOW REGIONS FROM TABLE " + table)
                .lines()
                .map(row -> row.split(" ", -1))
                .map(row -> row[1] + " " + row[row.length - 2])
                .toList();
    }

    /// A line for each group: its name, then its members.
    private String members() {
        return sql(
                2,
                "SELECT colocation_group, string_agg(member, ' ' ORDER BY member)"
                        + " FROM quorate_internal.colocation_groups, coalesce(index_name, table_name) member"
                        + " GROUP BY 1, root ORDER BY 1");
    }

    private String zones() {
        return sql(
                2,
                "SELECT DISTINCT table_name, leader_zone FROM quorate_internal.table_regions ORDER BY 1");
    }

    private List<String> notices(String... statements) {
        Cluster.Node node = cluster.node(new NodeId(1));
        return world.call(
                node.env(),
                () -> {
                    try (SqlConversation session = engines.converse(node)) {
                        List.of(statements).forEach(session::execute);
                        return session.takeNotices();
                    }
                });
    }

    private void createShop() {
        run(
                1,
                "CREATE TABLE tenants (id bigint PRIMARY KEY)",
                "CREATE TABLE orders (tenant int REFERENCES tenants, id int, day date,"
                        + " PRIMARY KEY (tenant, id))",
                "CREATE INDEX by_day ON orders (tenant, day)",
                "CREATE INDEX by_id ON orders (id)",
                "CREATE TABLE lines (tenant smallint, id int, n int, PRIMARY KEY (tenant, id, n),"
                        + " FOREIGN KEY (id, tenant) REFERENCES orders (id, tenant))");
    }

    private NavigableMap<ByteSlice, PlacementRule> borders() {
        return rules().bordersIn(new KeySpan(ByteSlice.EMPTY, null));
    }

    private PlacementRules rules() {
        return Check.present(engines.of(new NodeId(1)).placementRules(), "the node has a schema");
    }
}
