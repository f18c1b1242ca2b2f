package io.quorate.tests.sim.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.raftstore.api.RaftGroup;
import io.quorate.region.SplitConfig;
import io.quorate.sim.SimRandom;
import io.quorate.testing.LongTier;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.SeedRunner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Nine nodes in three sites. Of the table `customer`, one partition is confined to `eu`, which has a node to spare, and one to `us`,
/// which has none. The table `t` is unrestricted.
@LongTier
final class SitesSimTest {
    private static final List<String> ZONES =
            List.of("eu/a", "us/a", "ap/a", "eu/b", "us/b", "ap/b", "eu/c", "us/c", "eu/a");

    @Test
    void partitionsStayInTheirSitesAndOtherTablesSurviveALostOne() {
        new SeedRunner(1, 3)
                .run(seed -> {
                    Sites sites = new Sites(seed);
                    try {
                        sites.start();
                        sites.splitAndMerge();
                        sites.replaceStorage();
                        sites.loseNodeWithSpare();
                        sites.loseNodeWithoutSpare();
                        sites.loseSite();
                    } finally {
                        sites.close();
                    }
                });
    }

    @Test
    void aRepairWaitsForADrainedNode() {
        Sites sites = new Sites(1);
        try {
            sites.start();
            sites.loseNodeBesideDrainedSpare();
        } finally {
            sites.close();
        }
    }

    private static final class Sites extends SqlOnNodes {
        private final SimRandom random = world.random("sites");
        private final Set<Integer> lost = new TreeSet<>();

        /// The sites whose partitions must have no replica elsewhere at any check.
        private final List<String> confined = new ArrayList<>();

        private int gateway = 3;

        Sites(long seed) {
            super(
                    seed,
                    new Cluster.Layout(
                            PlacementConfig.STANDARD.withMillis(500, 10_000),
                            1,
                            new SplitConfig(20_000, 0, 500_000_000L, 2_000_000_000L)));
            cluster.nameZones(node -> ZONES.get(node.value() - 1));
        }

        void start() {
            open();
            join(IntStream.rangeClosed(4, 9).mapToObj(NodeId::new).toArray(NodeId[]::new));
            run(
                    gateway,
                    "CREATE TABLE customer (site text, id int, name text, PRIMARY KEY (site, id)) PARTITION BY LIST (site)",
                    "CREATE TABLE eu PARTITION OF customer FOR VALUES IN ('eu') WITH (replica_zones = eu)",
                    "CREATE TABLE us PARTITION OF customer FOR VALUES IN ('us') WITH (replica_zones = us, leader_zone = 'us/b')",
                    "CREATE INDEX ON customer (site, name)");
            awaitRules();
        }

        void splitAndMerge() {
            int before = regions("eu");
            fill();
            awaitConfined("the partitions split", () -> regions("eu") > before + 2);
            run(gateway, "ALTER TABLE customer SCATTER");
            runConfined(Duration.ofSeconds(3));
            run(gateway, "ALTER TABLE customer TRANSFER LEADER TO DEFAULT", "DELETE FROM customer");
            awaitConfined("they merge", () -> regions("eu") <= before && regions("us") <= before);
        }

        void replaceStorage() {
            run(
                    gateway,
                    "TRUNCATE us",
                    "ALTER TABLE customer ALTER id TYPE bigint",
                    "CREATE INDEX ON eu (id)");
            awaitRules();
            fill();
        }

        void loseNodeWithSpare() {
            List<Integer> holders = holdersOf("eu");
            int node = holders.get(random.nextInt(holders.size()));
            kill(node);
            awaitConfined("its replicas are replaced", () -> !holdersOf("eu").contains(node));
            assertThat(sql(gateway, "SELECT count(*) FROM eu")).isEqualTo("300");
            assertThat(sql(gateway, "ALTER NODE " + holdersOf("eu").getFirst() + " DECOMMISSION"))
                    .contains("55000", "need 3 live nodes there, and 2 would remain");
        }

        void loseNodeBesideDrainedSpare() {
            List<Integer> holders = holdersOf("eu");
            List<Integer> spares = new ArrayList<>(nodesIn("eu"));
            spares.removeAll(holders);
            int node = holders.getLast();
            kill(node);
            runConfined(Duration.ofSeconds(6));
            Cluster.Node spare = cluster.node(new NodeId(spares.getFirst()));
            world.run(spare.env(), () -> spare.raft().resign(1_000_000_000L));
            runConfined(Duration.ofSeconds(30));
            assertThat(holdersOf("eu")).contains(node);
        }

        void loseNodeWithoutSpare() {
            int node = nodesIn("us").get(random.nextInt(3));
            kill(node);
            runConfined(Duration.ofSeconds(30));
            assertThat(
                            sql(
                                    gateway,
                                    "SELECT table_name FROM quorate_internal.placement WHERE misplaced > 0"))
                    .isEqualTo("us");
            assertThat(unmetRules())
                    .isNotEmpty()
                    .allMatch(text -> text.endsWith("in \"us\", which has 2"));

            lost.remove(node);
            cluster.restartAs(new NodeId(node), VersionRange.SUPPORTED);
            awaitRules();
            assertThat(sql(gateway, "SELECT count(*) FROM us")).isEqualTo("300");
        }

        void loseSite() {
            awaitConfined("the unrestricted data is in all sites", this::isUnrestrictedDataSpread);
            String site = List.of("eu", "us", "ap").get(random.nextInt(3));
            gateway = site.equals("ap") ? 2 : 3;
            nodesIn(site).stream().filter(node -> !lost.contains(node)).forEach(this::kill);
            await(
                    "the unrestricted table is written",
                    () ->
                            sql(gateway, "INSERT INTO t VALUES (0) ON CONFLICT DO NOTHING")
                                    .isEmpty());
            assertThat(sql(gateway, "SELECT count(*) FROM t")).isEqualTo("101");
        }

        private void fill() {
            run(
                    gateway,
                    "INSERT INTO customer SELECT site, id, repeat(id::text, 40) FROM unnest('{eu,us}'::text[]) site, generate_series(1, 300) id");
        }

        private void kill(int node) {
            lost.add(node);
            world.machine(new NodeId(node)).kill();
        }

        private void awaitRules() {
            String unmet = "SELECT sum(misplaced + led_elsewhere) FROM quorate_internal.placement";
            awaitConfined(
                    "all rules are met",
                    () -> sql(gateway, unmet).equals("0") && unmetRules().isEmpty());
            confined.clear();
            confined.addAll(List.of("eu", "us"));
        }

        private void runConfined(Duration time) {
            long end = world.nowNanos() + time.toNanos();
            awaitConfined("time passes", () -> world.nowNanos() >= end);
        }

        private void awaitConfined(String what, BooleanSupplier condition) {
            await(
                    what,
                    Duration.ofMinutes(2),
                    () -> {
                        for (String site : confined) {
                            assertThat(holdersOf(site))
                                    .as("the replicas of %s, until %s", site, what)
                                    .hasSizeGreaterThanOrEqualTo(3)
                                    .isSubsetOf(nodesIn(site));
                        }
                        return condition.getAsBoolean();
                    });
        }

        private boolean isUnrestrictedDataSpread() {
            RaftGroup oracle =
                    cluster.running().stream()
                            .flatMap(node -> Stream.ofNullable(node.raft().group(GroupId.ORACLE)))
                            .filter(group -> group.status().leading())
                            .findFirst()
                            .orElse(null);
            String unrestricted =
                    "SELECT array_to_string(replicas, ' ') FROM quorate_internal.table_regions"
                            + " WHERE table_name = 't' OR start_key IS NULL";
            return oracle != null
                    && coverAllSites(oracle.status().voters().stream().map(NodeId::value))
                    && sql(gateway, unrestricted)
                            .lines()
                            .allMatch(row ->
                                    coverAllSites(Stream.of(row.split(" ")).map(Integer::valueOf)));
        }

        private boolean coverAllSites(Stream<Integer> nodes) {
            return nodes.filter(node -> !lost.contains(node))
                            .map(node -> ZONES.get(node - 1).substring(0, 2))
                            .distinct()
                            .count()
                    == 3;
        }

        private List<String> unmetRules() {
            return cluster.running().stream()
                    .flatMap(node -> node.raft().unmetRules().values().stream())
                    .toList();
        }

        private int regions(String table) {
            return (int) sql(gateway, "SHOW REGIONS FROM TABLE " + table).lines().count();
        }

        /// The nodes with a replica of a table or its indexes.
        private List<Integer> holdersOf(String table) {
            String holders =
                    "SELECT DISTINCT unnest(replicas) FROM quorate_internal.table_regions WHERE table_name = '%s' ORDER BY 1"
                            .formatted(table);
            return sql(gateway, holders).lines().map(Integer::valueOf).toList();
        }

        private static List<Integer> nodesIn(String site) {
            return IntStream.rangeClosed(1, ZONES.size())
                    .filter(node -> ZONES.get(node - 1).startsWith(site))
                    .boxed()
                    .toList();
        }
    }
}
