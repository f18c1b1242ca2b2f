package io.quorate.tests.sim.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.raftstore.api.RaftGroup;
import io.quorate.region.RegionStore;
import io.quorate.region.SplitConfig;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.FamilyRanges;
import io.quorate.region.layout.VersionEngine;
import io.quorate.sim.SimWorld;
import io.quorate.sql.type.SqlArray;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.tests.sim.SqlConversation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Replicas are compared by checksum, and one that differs is rebuilt. `RecoveryRun` checks sound ones under faults.
final class ReplicaCheckSimTest {
    private static final NodeId FIRST = new NodeId(1);
    private static final NodeId SECOND = new NodeId(2);
    private static final String CHECK = "ADMIN CHECK REPLICAS FROM TABLE t";
    private static final KeyRange ROWS = KeyRange.prefix(ByteSlice.utf8("t"));

    private final SimWorld world = new SimWorld(1);
    private final Engines engines = new Engines();
    private final Map<NodeId, StorageEngine> storage = new TreeMap<>();
    private final Cluster cluster =
            new Cluster(
                    world,
                    Cluster.Switches.NONE,
                    new Cluster.Layout(
                            PlacementConfig.STANDARD,
                            1,
                            SplitConfig.STANDARD,
                            (env, engine) -> {
                                storage.put(env.node(), engine);
                                return engine;
                            }),
                    engines::start);

    @AfterEach
    void close() {
        world.close();
        assertThat(world.halts()).isEmpty();
    }

    @Test
    void aFollowerAndALeaderThatDifferAreRebuilt() {
        open();
        assertThat(sql(CHECK)).containsExactly("consistent []");
        dropFirst(SECOND, Family.DEFAULT);
        assertThat(sql(CHECK)).containsExactly("rebuilding [2]");
        awaitRebuilt(SECOND);

        sql("ALTER TABLE t TRANSFER LEADER TO 1");
        dropFirst(FIRST, Family.WRITE);
        assertThat(sql(CHECK)).containsExactly("rebuilding [1]");
        awaitRebuilt(FIRST);
        assertThat(cluster.everCounted("quorate_region_replica_rebuilds_total")).isEqualTo(2);
    }

    @Test
    void withoutAMajorityNothingIsDropped() {
        open();
        dropFirst(SECOND, Family.DEFAULT);
        world.machine(new NodeId(3)).kill();
        assertThat(sql(CHECK)).containsExactly("inconsistent [1, 2]");
        assertThat(
                        sql(
                                "SELECT 0, severity, kind FROM quorate_internal.events WHERE message LIKE 'the replicas of region % differ'"))
                .containsExactly("warning storage");
        assertThat(cluster.everCounted("quorate_region_replica_rebuilds_total")).isZero();
        assertThat(sql("ADMIN COMPACT")).containsExactly("57P03");
    }

    @Test
    void theBackgroundFindsABadReplica() {
        open();
        dropFirst(SECOND, Family.WRITE);
        Cluster.NODES.forEach(
                node -> cluster.regionsOf(node).checkReplicasEvery(Duration.ofSeconds(5)));
        world.runFor(Duration.ofSeconds(11));
        assertThat(cluster.everCounted("quorate_region_replica_rebuilds_total")).isEqualTo(1);
        awaitRebuilt(SECOND);
    }

    @Test
    void garbageThatOnlySomeReplicasHaveDeletedIsNoDifference() {
        open();
        EngineBatch garbage = new EngineBatch();
        try (EngineSnapshot before = storageOf(SECOND).snapshot()) {
            for (Family family : List.of(Family.DEFAULT, Family.WRITE)) {
                FamilyRanges.forEach(
                        before, family, ROWS, (key, value) -> garbage.put(family, key, value));
            }
        }
        sql("UPDATE t SET body = body || 'x'");
        world.runFor(Duration.ofSeconds(1));
        for (int second = 0; second < 60 && count(SECOND, Family.DEFAULT) > 50; second++) {
            world.runFor(Duration.ofSeconds(1));
        }
        storageOf(SECOND).write(garbage);
        world.runFor(Duration.ofMillis(100));
        assertThat(count(SECOND, Family.DEFAULT)).isGreaterThan(count(FIRST, Family.DEFAULT));
        assertThat(sql(CHECK)).containsExactly("consistent []");
    }

    @Test
    void theStatementsAreForSuperusersAndTables() {
        open();
        assertThat(sql("ADMIN COMPACT TABLE t", "ADMIN COMPACT")).isEmpty();
        assertThat(cluster.everCounted("quorate_region_manual_compactions_total")).isEqualTo(6);
        sql("CREATE VIEW v AS SELECT 1", "CREATE ROLE plain", "ALTER TABLE t OWNER TO plain");
        for (String command : List.of("ADMIN COMPACT", "ADMIN CHECK REPLICAS FROM")) {
            assertThat(sql(command + " TABLE missing")).containsExactly("42P01");
            assertThat(sql(command + " TABLE v")).containsExactly("42809");
            assertThat(sql("SET ROLE plain", command + " TABLE t")).containsExactly("42501");
        }
        sql("ALTER TABLE t SPLIT AT (10), (20)", "CREATE INDEX ON t (length(body))");
        assertThat(sql(CHECK)).hasSize(3).containsOnly("consistent []");
        assertThat(sql("ADMIN CHECK REPLICAS")).hasSize(4);
    }

    private void open() {
        assertThat(world.runUntil(cluster::isOpen, Duration.ofMinutes(1))).isTrue();
        assertThat(
                        sql(
                                "CREATE TABLE t (id INT PRIMARY KEY, body TEXT)",
                                "INSERT INTO t SELECT g, repeat('b', 10000) FROM generate_series(1, 50) g"))
                .isEmpty();
        world.runFor(Duration.ofMillis(500));
    }

    private void awaitRebuilt(NodeId node) {
        List<String> result = List.of();
        for (int second = 0; second < 60 && !result.equals(List.of("consistent []")); second++) {
            world.runFor(Duration.ofSeconds(1));
            result = count(node, Family.DEFAULT) == 50 ? sql(CHECK) : result;
        }
        assertThat(result).containsExactly("consistent []");
        assertThat(world.runUntil(() -> votersOn(node) == 3, Duration.ofMinutes(1))).isTrue();
        assertThat(
                        sql(
                                "ALTER TABLE t TRANSFER LEADER TO " + node.value(),
                                "SELECT 0, count(*), sum(length(body)) FROM t"))
                .containsExactly("50 500000");
    }

    private int votersOn(NodeId node) {
        RaftGroup group = cluster.node(node).raft().group(RegionStore.FIRST_REGION.group());
        return group == null ? 0 : group.status().voters().size();
    }

    /// Deletes the first stored key of the table on one node, behind the back of its log.
    private void dropFirst(NodeId node, Family family) {
        EngineBatch batch = new EngineBatch();
        batch.delete(family, keys(node, family).getFirst());
        storageOf(node).write(batch);
    }

    private int count(NodeId node, Family family) {
        return keys(node, family).size();
    }

    private List<ByteSlice> keys(NodeId node, Family family) {
        List<ByteSlice> keys = new ArrayList<>();
        try (EngineSnapshot now = storageOf(node).snapshot()) {
            FamilyRanges.forEach(now, family, ROWS, (key, _) -> keys.add(key));
        }
        return keys;
    }

    private StorageEngine storageOf(NodeId node) {
        return new VersionEngine(Objects.requireNonNull(storage.get(node)));
    }

    /// The second and third columns of the last statement's rows, or the first error's SQLSTATE.
    private List<String> sql(String... statements) {
        Cluster.Node node = cluster.node(FIRST);
        return world.call(
                node.env(),
                () -> {
                    try (SqlConversation session = engines.converse(node)) {
                        List<@Nullable Object[]> rows = List.of();
                        for (String statement : statements) {
                            rows = session.execute(statement);
                        }
                        return rows.stream()
                                .map(row ->
                                        row[1]
                                                + " "
                                                + (row[2] instanceof SqlArray nodes
                                                        ? Arrays.toString(nodes.toArray())
                                                        : row[2]))
                                .toList();
                    } catch (QuorateException error) {
                        return List.of(error.sqlState());
                    }
                });
    }
}
