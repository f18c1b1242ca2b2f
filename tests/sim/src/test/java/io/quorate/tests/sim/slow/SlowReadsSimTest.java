package io.quorate.tests.sim.slow;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.check.Check;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.RegionStoreOptions;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.testing.SimulatedDisk;
import io.quorate.sim.SimWorld;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.internal.NodeHistory.StorageStep;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.tests.sim.SqlConversation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Statements on a cluster whose rows are in no cache. Nothing else takes nearly as long as a read, so
/// simulated time counts the consecutive waits.
class SlowReadsSimTest {
    private static final Duration READ = Duration.ofMillis(100);
    private static final Duration STALL = Duration.ofSeconds(10);
    private static final int CLIENTS = 32;
    private static final String LEADER_CHANGES = "quorate_raftstore_leader_changes_total";

    private final SimWorld world = new SimWorld(1);
    private final Engines engines = new Engines();
    private final Cluster cluster = new Cluster(world, engines::start);
    private final Map<NodeId, SimulatedDisk> disks = new TreeMap<>();
    private final List<ErrorCode> errors = new ArrayList<>();
    private int finished;
    private boolean areRowsOnDisk;

    @BeforeEach
    void loadRows() {
        cluster.collectNoGarbage();
        // Without a row cache.
        cluster.storeBy(new RegionStoreOptions(5_000_000_000L, 1_000_000_000L, 1 << 20, 0, 1, 0));
        cluster.readFrom(env -> {
            SimulatedDisk disk =
                    new SimulatedDisk(
                            env,
                            READ.toNanos(),
                            (family, key) ->
                                    areRowsOnDisk
                                            && family == Family.WRITE
                                            && key.toUtf8().contains("cold"));
            disks.put(env.node(), disk);
            return disk;
        });
        assertThat(world.runUntil(cluster::isOpen, Duration.ofMinutes(1))).isTrue();
        world.runFor(Duration.ofSeconds(2));
        run(leader(), "CREATE TABLE t (id text PRIMARY KEY, tag text, n int)");
        run(leader(), "CREATE INDEX ON t (tag)");
        run(
                leader(),
                "INSERT INTO t SELECT 'cold' || i, 'cold' || i % 100, i FROM generate_series(0, 999) i");
        run(leader(), "ALTER TABLE t SPLIT AT ('cold2'), ('cold4'), ('cold6'), ('cold8')");
        run(leader(), "ANALYZE t");
        world.runFor(Duration.ofSeconds(10));
        areRowsOnDisk = true;
    }

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void manyClientsHaveTheirReadsInFlightTogether() {
        startClients(leader());

        assertThat(world.runUntil(() -> finished == CLIENTS, STALL)).isTrue();
        assertThat(errors).isEmpty();
        assertThat(diskOf(leader()).inFlightMax()).isGreaterThanOrEqualTo(24);
    }

    @Test
    void theKeysAndRegionsOfABatchAreReadInParallel() {
        assertThat(waitsOf("SELECT n FROM t WHERE tag = 'cold7'")).isBetween(2L, 3L);
        assertThat(
                        waitsOf(
                                "SELECT n FROM t WHERE tag IN ('cold1', 'cold2', 'cold3', 'cold4') LIMIT 99"))
                .isBetween(2L, 4L);
        assertThat(
                        waitsOf(
                                "INSERT INTO t SELECT 'cold' || i % 10 || '-' || i FROM generate_series(1, 30) i"))
                .isBetween(1L, 3L);
        assertThat(
                        waitsOf(
                                "SELECT n FROM t WHERE id IN ('cold10', 'cold11', 'cold12', 'cold13', 'cold14', 'cold15') FOR UPDATE"))
                .isBetween(1L, 3L);
    }

    @Test
    void aStallCostsNoElectionAndItsStatementsCanBeCancelled() {
        NodeId leader = leader();
        long leaderChanges = cluster.everCounted(LEADER_CHANGES);
        diskOf(leader).setReadNanos(STALL.toNanos());
        List<SqlConversation> sessions = startClients(leader);
        world.runFor(Duration.ofSeconds(1));
        List<SqlConversation> remote = startClients(follower());
        world.runFor(Duration.ofSeconds(1));
        assertThat(finished).isZero();

        world.run(cluster.node(leader).env(), () -> sessions.forEach(SqlConversation::cancel));
        world.run(cluster.node(follower()).env(), () -> remote.forEach(SqlConversation::cancel));
        world.runFor(Duration.ofSeconds(1));

        // Reads were quick before, so the first one runs inline, and has to end by itself.
        assertThat(errors).hasSize(2 * CLIENTS - 1).containsOnly(ErrorCode.QUERY_CANCELED);
        run(leader, "INSERT INTO t VALUES ('warm', 'warm', 1)");
        assertThat(finished).isEqualTo(2 * CLIENTS - 1);
        world.runFor(STALL);
        assertThat(finished).isEqualTo(2 * CLIENTS);
        assertThat(cluster.everCounted(LEADER_CHANGES)).isEqualTo(leaderChanges);
    }

    @Test
    void explainCountsTheBlocksOfLocalAndRemoteRegions() {
        String explain =
                "EXPLAIN (ANALYZE, BUFFERS) SELECT n FROM t WHERE id IN ('cold1', 'cold5', 'cold9')";
        for (NodeId gateway : List.of(leader(), follower())) {
            diskOf(leader()).evict();
            assertThat(run(gateway, explain))
                    .contains("Block Cache Hits: 0", "Disk Reads: 3", "Disk Read Time: 300.000 ms");
            assertThat(run(gateway, explain)).contains("Block Cache Hits: 3", "Disk Reads: 0");
            assertThat(run(gateway, explain.replace(", BUFFERS", "")))
                    .noneMatch(line -> line.startsWith("Disk"));
        }
        world.runFor(Duration.ofSeconds(1));
        // Background work reads too.
        long reads = cluster.everCounted("quorate_region_disk_reads_total");
        assertThat(reads).isGreaterThanOrEqualTo(6);
        assertThat(cluster.everCounted("quorate_region_disk_read_micros_total"))
                .isEqualTo(reads * READ.toNanos() / 1_000);
        assertThat(cluster.everCounted("quorate_region_block_cache_hits_total"))
                .isGreaterThanOrEqualTo(12);
    }

    @Test
    void theHistoryHasTheReadsOfANode() {
        Env env = cluster.node(leader()).env();
        QuorateSql engine = engines.of(env.node());
        world.run(env, () -> engine.startHistory(() -> false));
        run(env.node(), "SELECT n FROM t WHERE id IN ('cold1', 'cold5', 'cold9')");
        world.runFor(Duration.ofSeconds(30));

        long nowMillis = env.clock().wallMillis();
        List<StorageStep> steps =
                world.call(env, () -> engine.storageHistory(nowMillis - 60_000, nowMillis, 10_000));
        long reads = steps.stream().mapToLong(StorageStep::reads).sum();
        assertThat(reads).as("%s", steps).isGreaterThanOrEqualTo(3);
        assertThat(steps.stream().mapToLong(StorageStep::readMicros).sum())
                .isEqualTo(reads * READ.toNanos() / 1_000);
    }

    /// Counts the consecutive waits of a statement, on a node that knows that its reads are slow.
    private long waitsOf(String statement) {
        diskOf(leader()).evict();
        run(leader(), "SELECT n FROM t WHERE id = 'cold0'");
        world.runFor(Duration.ofMillis(300));
        long beganNanos = world.nowNanos();
        run(leader(), statement);
        return (world.nowNanos() - beganNanos) / READ.toNanos();
    }

    /// Has each client read another row.
    private List<SqlConversation> startClients(NodeId gateway) {
        Cluster.Node node = cluster.node(gateway);
        List<SqlConversation> sessions = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            sessions.add(world.call(node.env(), () -> engines.converse(node)));
        }
        for (SqlConversation session : sessions) {
            String query = "SELECT n FROM t WHERE id = 'cold" + sessions.indexOf(session) + "'";
            node.env().tasks().start("client", () -> execute(session, query));
        }
        return sessions;
    }

    private void execute(SqlConversation session, String query) {
        try (session) {
            assertThat(session.execute(query)).hasSize(1);
        } catch (QuorateException error) {
            errors.add(error.code());
        }
        finished++;
    }

    private List<String> run(NodeId gateway, String statement) {
        Cluster.Node node = cluster.node(gateway);
        return world.call(
                node.env(),
                () -> {
                    try (SqlConversation session = engines.converse(node)) {
                        return session.execute(statement).stream()
                                .map(row -> String.valueOf(row[0]))
                                .toList();
                    }
                });
    }

    private SimulatedDisk diskOf(NodeId node) {
        return Check.present(disks.get(node), "every node has a disk");
    }

    private NodeId leader() {
        return Check.present(
                cluster.running().getFirst().tso().leader(), "the oracle has a leader");
    }

    private NodeId follower() {
        return Cluster.NODES.stream()
                .filter(node -> !node.equals(leader()))
                .findFirst()
                .orElseThrow();
    }
}
