package io.quorate.tests.sim.statements;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Shortcut;
import io.quorate.raftstore.wire.RaftBatch;
import io.quorate.region.RegionStoreOptions;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionLocation;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.testing.SimulatedDisk;
import io.quorate.testing.LongTier;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.schema.Scenario;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Large scans read each region on one of its replicas. Node 1 leads all regions.
final class ScanReplicasTest {
    private static final String FOLLOWER_READS = "quorate_region_follower_reads_total";
    private static final String CACHED_BYTES = "quorate_region_memo_bytes";
    private static final String SUM = "SELECT sum(v)::int FROM t";
    private static final int REGIONS = 6;
    private static final int SMALL_ROWS = 60;
    private static final int LARGE_ROWS = 102_000;
    private static final Duration PROMPTLY = Duration.ofMillis(100);

    private final Scenario cluster = new Scenario();

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void eachNodeReadsTheSameThirdEachTime() {
        cluster.cluster().storeBy(RegionStoreOptions.of(3));
        createTable(6_000);
        cluster.world.decline(Shortcut.LEADER_SCAN);
        assertEachNodeCachesAThirdOf(6_000);
    }

    @Test
    @LongTier
    void onlyLargeScansAndTheirStagesAreSpread() {
        cluster.cluster().storeBy(RegionStoreOptions.of(3));
        Scenario.Connection gateway = createTable(LARGE_ROWS);
        gateway.run("CREATE TABLE small AS SELECT i AS n FROM generate_series(1, 200) i");
        gateway.run("ANALYZE small");
        assertEachNodeCachesAThirdOf(LARGE_ROWS);

        List<Long> served = ofEachNode(FOLLOWER_READS);
        assertThat(gateway.query("SELECT count(*) FROM small")).isEqualTo("200");
        assertThat(gateway.query(SUM + " WHERE id >= 15000 AND id < 55000")).isEqualTo("40000");
        assertThat(gateway.query("SELECT id FROM t WHERE id % 1000 = 999 LIMIT 1"))
                .isEqualTo("999");
        assertThat(gateway.query("SELECT v FROM t WHERE id = 50000")).isEqualTo("1");
        assertThat(ofEachNode(FOLLOWER_READS)).isEqualTo(served);

        gateway.run("SET distributed_queries = on");
        assertThat(gateway.query("SELECT count(*) FROM t JOIN small ON v = n"))
                .isEqualTo(String.valueOf(LARGE_ROWS));
        assertThat(cluster.metric(1, "quorate_sql_stage_tasks_total")).isGreaterThanOrEqualTo(6);
        assertThat(cluster.metric(1, "quorate_sql_stage_failures_total")).isZero();
        for (int node = 2; node <= 3; node++) {
            assertThat(cluster.metric(node, FOLLOWER_READS)).isGreaterThan(served.get(node - 1));
        }
    }

    @Test
    void aFollowerThatLagsSeesEveryAcknowledgedWrite() {
        Scenario.Connection gateway = createSpreadTable();
        cluster.world.network().delay(new NodeId(1), new NodeId(3), Duration.ofMillis(2));
        for (int round = 1; round <= 10; round++) {
            for (int id = 0; id < SMALL_ROWS; id += SMALL_ROWS / REGIONS) {
                gateway.run("UPDATE t SET v = v + 1 WHERE id = " + id);
            }
            assertThat(gateway.query(SUM)).isEqualTo(String.valueOf(SMALL_ROWS + round * REGIONS));
        }
        assertEachFollowerHasRead(20);
    }

    @Test
    void aSumIsConstantBesideTransfersAndSplits() {
        Scenario.Connection reader = createSpreadTable();
        String transfers =
                IntStream.range(0, 180)
                        .mapToObj(i ->
                                "UPDATE t SET v = v + CASE id WHEN %d THEN 1 ELSE -1 END WHERE id IN (%1$d, %d)"
                                        .formatted(i % 30, 30 + i * 7 % 30))
                        .collect(Collectors.joining("; "));
        List<Promise<String>> others =
                List.of(
                        cluster.connect(2).start(transfers),
                        cluster.connect(3).start(transfers),
                        cluster.connect(1)
                                .start(
                                        IntStream.range(0, REGIONS)
                                                .mapToObj(i ->
                                                        "ALTER TABLE t SPLIT AT (%d)"
                                                                .formatted(10 * i + 5))
                                                .collect(Collectors.joining("; "))));
        int scans = 0;
        for (; !others.stream().allMatch(Promise::isDone); scans++) {
            assertThat(reader.query(SUM)).isEqualTo(String.valueOf(SMALL_ROWS));
        }
        assertThat(others)
                .allSatisfy(result -> assertThat(result.peek()).doesNotStartWith("ERROR"));
        assertThat(scans).isGreaterThan(10);
        assertEachFollowerHasRead(10);
    }

    @Test
    void aTransactionKeepsItsSnapshotAndSeesItsOwnWrites() {
        Scenario.Connection reader = createSpreadTable();
        Scenario.Connection writer = cluster.connect(1);
        writer.run("BEGIN; UPDATE t SET v = 5 WHERE id < 30");
        assertThat(reader.query("BEGIN ISOLATION LEVEL REPEATABLE READ; " + SUM)).isEqualTo("60");
        assertEachFollowerHasRead(2);
        writer.run("COMMIT");
        assertThat(reader.query(SUM)).isEqualTo("60");
        assertThat(reader.query("UPDATE t SET v = 2 WHERE id >= 30; " + SUM)).isEqualTo("90");
        assertThat(reader.query("COMMIT; " + SUM)).isEqualTo("210");
    }

    @Test
    void serializableValidatesWhatFollowersHaveRead() {
        Scenario.Connection reader = createSpreadTable();
        Scenario.Connection writer = cluster.connect(2);
        reader.run("CREATE TABLE other (n int)");
        for (int id = 0; id < SMALL_ROWS; id += SMALL_ROWS / REGIONS) {
            reader.run("BEGIN ISOLATION LEVEL SERIALIZABLE; " + SUM);
            writer.run("UPDATE t SET v = 0 WHERE id = " + id);
            assertThat(reader.query("INSERT INTO other VALUES (1); COMMIT"))
                    .isEqualTo("ERROR 40001");
        }
        assertEachFollowerHasRead(12);
    }

    enum Outage {
        KILLED,
        PAUSED,
        CUT_OFF_FROM_THE_LEADER,
        STALLED_DISK
    }

    @ParameterizedTest
    @EnumSource
    void aFailedFollowerDelaysOneScanAndServesAgainAfterwards(Outage outage) {
        Scenario.Connection writer = createSpreadTable();
        Scenario.Connection reader = cluster.connect(2);
        reader.run("SET statement_forwarding = off; " + SUM);
        Runnable repair = breakNodeThree(outage);
        writer.run("UPDATE t SET v = 2");
        long served = cluster.metric(2, FOLLOWER_READS);

        assertThat(cluster.within(Duration.ofMillis(1_200), reader.start(SUM))).isEqualTo("120");
        assertThat(cluster.within(PROMPTLY, reader.start(SUM))).isEqualTo("120");
        assertThat(cluster.metric(2, FOLLOWER_READS)).isGreaterThanOrEqualTo(served + 4);

        repair.run();
        cluster.world.runFor(Duration.ofSeconds(15));
        served = cluster.metric(3, FOLLOWER_READS);
        assertThat(reader.query(SUM)).isEqualTo("120");
        assertThat(cluster.metric(3, FOLLOWER_READS)).isGreaterThanOrEqualTo(served + 2);
    }

    @Test
    void aGatewayLeavesItsOwnReplicaWhileItsDiskStalls() {
        AtomicBoolean isStalled = stallableDiskOnNodeTwo();
        createSpreadTable();
        Scenario.Connection reader = cluster.connect(2);
        reader.run("SET statement_forwarding = off");
        isStalled.set(true);

        assertThat(cluster.within(Duration.ofMillis(1_200), reader.start(SUM))).isEqualTo("60");
        assertThat(cluster.within(PROMPTLY, reader.start(SUM))).isEqualTo("60");
        assertThat(cluster.metric(2, "quorate_region_reads_total")).isPositive();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aScanThatTimesOutOnAStalledReplicaSendsTheNextOneElsewhere(int gateway) {
        AtomicBoolean isStalled = stallableDiskOnNodeTwo();
        createSpreadTable();
        Scenario.Connection reader = cluster.connect(gateway);
        reader.run("SET statement_forwarding = off; SET statement_timeout = 600");
        isStalled.set(true);

        assertThat(cluster.within(Duration.ofSeconds(1), reader.start(SUM)))
                .isEqualTo("ERROR 57014");
        // A call to another node lasts until its own timeout of one second.
        cluster.world.runFor(Duration.ofMillis(500));
        assertThat(cluster.within(PROMPTLY, reader.start(SUM))).isEqualTo("60");
    }

    @ParameterizedTest
    @ValueSource(strings = {"follower", "stale"})
    void followerReadsGoToTheLeaderUntilTheGatewaysDiskAnswers(String consistency) {
        AtomicBoolean isStalled = stallableDiskOnNodeTwo();
        cluster.followHistoryRetention();
        createTable(SMALL_ROWS);
        Scenario.Connection reader = cluster.connect(2);
        reader.run("SET read_consistency = " + consistency);
        String lookup = "SELECT v FROM t WHERE id = ";
        assertThat(reader.query(lookup + 1)).isEqualTo("1");
        isStalled.set(true);

        assertThat(cluster.within(Duration.ofMillis(1_200), reader.start(lookup + 2)))
                .isEqualTo("1");
        assertThat(cluster.within(PROMPTLY, reader.start(lookup + 3))).isEqualTo("1");

        isStalled.set(false);
        cluster.world.runFor(Duration.ofMinutes(1));
        long served = cluster.metric(2, FOLLOWER_READS);
        assertThat(reader.query(lookup + 4)).isEqualTo("1");
        assertThat(cluster.metric(2, FOLLOWER_READS)).isGreaterThan(served);
    }

    @Test
    void followerReadsLeaveAStalledDiskAlsoIfEachIsCancelledEarly() {
        AtomicBoolean isStalled = stallableDiskOnNodeTwo();
        createTable(SMALL_ROWS);
        Scenario.Connection reader = cluster.connect(2);
        reader.run("SET read_consistency = follower; SET statement_timeout = 600");
        String lookup = "SELECT v FROM t WHERE id = ";
        assertThat(reader.query(lookup + 1)).isEqualTo("1");
        isStalled.set(true);

        for (int id = 2; id <= 3; id++) {
            assertThat(cluster.within(Duration.ofSeconds(1), reader.start(lookup + id)))
                    .isEqualTo("ERROR 57014");
        }
        assertThat(cluster.within(Duration.ofSeconds(1), reader.start(lookup + 4))).isEqualTo("1");
    }

    /// Returns the switch that makes each read of a row take a minute.
    private AtomicBoolean stallableDiskOnNodeTwo() {
        AtomicBoolean isStalled = new AtomicBoolean();
        cluster.cluster()
                .readFrom(env ->
                        new SimulatedDisk(
                                env,
                                Duration.ofMinutes(1).toNanos(),
                                (family, _) ->
                                        isStalled.get()
                                                && env.node().value() == 2
                                                && family == Family.WRITE));
        return isStalled;
    }

    /// Returns what ends the outage.
    private Runnable breakNodeThree(Outage outage) {
        return switch (outage) {
            case KILLED -> {
                cluster.machine(3).kill();
                yield cluster.machine(3)::restart;
            }
            case PAUSED -> {
                cluster.machine(3).pause();
                yield cluster.machine(3)::resume;
            }
            case CUT_OFF_FROM_THE_LEADER -> {
                cluster.world.network().partition(List.of(new NodeId(1)), List.of(new NodeId(3)));
                yield cluster.world.network()::heal;
            }
            case STALLED_DISK -> {
                cluster.machine(3).stallDisk();
                yield cluster.machine(3)::resumeDisk;
            }
        };
    }

    /// The snapshot is closed on node 3, which therefore reads without catching up. The locks belong
    /// to more transactions than a reader can read through.
    @Test
    void aScanPassesLocksThatOnlyALaggingFollowerStillHas() {
        // An older snapshot keeps the garbage collector from resolving the locks.
        createTable(REGIONS * 100)
                .run("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT v FROM t WHERE id = 99");
        cluster.world.decline(Shortcut.LEADER_SCAN);
        Cluster.Node node = cluster.cluster().node(new NodeId(2));
        NodeId lagging = new NodeId(3);
        cluster.world.run(
                node.env(),
                () -> {
                    List<ByteSlice> keys = keysOfRegionReadBy(node, lagging, 100);
                    for (int i = 0; i < 40; i += 2) {
                        deleteLeavingLock(node, keys.get(i), keys.get(i + 1));
                    }
                });
        Scenario.Connection reader = cluster.connect(2);
        reader.run("SET statement_forwarding = off; BEGIN ISOLATION LEVEL REPEATABLE READ");
        reader.run("SELECT v FROM t WHERE id = 99");
        cluster.world.runFor(Duration.ofSeconds(3));
        cluster.world
                .network()
                .filterMessages((_, to, message) ->
                        to.equals(lagging) && message instanceof RaftBatch ? null : message);

        assertThat(cluster.within(PROMPTLY, reader.start(SUM))).isEqualTo("560");
        assertThat(cluster.metric(3, FOLLOWER_READS)).isBetween(20L, 100L);
    }

    /// Returns the keys of a region that has this scan replica and this many rows.
    private static List<ByteSlice> keysOfRegionReadBy(Cluster.Node node, NodeId replica, int rows) {
        Transaction reader = node.transactions().readAt(node.tso().oracle().next());
        for (RegionLocation location : node.router().askLeadersOf(KeyRange.ALL)) {
            List<ByteSlice> keys = new ArrayList<>();
            try (Transaction.RowCursor cursor =
                    reader.statement().scan(location.region().range(), false, 0)) {
                for (var row = cursor.next(); row != null; row = cursor.next()) {
                    keys.add(row.key());
                }
            }
            if (keys.size() == rows && replica.equals(node.router().scanReplicaOf(location))) {
                return keys;
            }
        }
        throw new AssertionError(replica + " reads no region of the table");
    }

    /// Deletes two rows of one region, as a coordinator does that dies once its primary is committed.
    private static void deleteLeavingLock(Cluster.Node node, ByteSlice primary, ByteSlice other) {
        Timestamp start = node.tso().oracle().next();
        List<Mutation> deletes =
                Stream.of(primary, other)
                        .map(key ->
                                new Mutation(
                                        LockKind.DELETE, key, ByteSlice.EMPTY, false, false, start))
                        .toList();
        send(
                node,
                primary,
                header ->
                        new RegionRequest.Prewrite(
                                header,
                                deletes,
                                primary,
                                start,
                                Timestamp.ZERO,
                                3_000,
                                false,
                                Timestamp.MAX,
                                CommitProtocol.TWO_PHASE,
                                List.of(),
                                0));
        Timestamp commit = node.tso().oracle().next();
        send(
                node,
                primary,
                header -> new RegionRequest.Commit(header, List.of(primary), start, commit));
    }

    private static void send(
            Cluster.Node node, ByteSlice key, Function<RegionHeader, RegionRequest> request) {
        assertThat(node.router().send(key, PROMPTLY.toNanos(), request))
                .isInstanceOfSatisfying(
                        SendResult.Answered.class,
                        sent -> assertThat(sent.answer().error()).isNull());
    }

    @Test
    void aDistantSiteNeitherServesScansNorSpreadsItsOwn() {
        for (int node = 1; node <= 2; node++) {
            cluster.world.network().delay(new NodeId(node), new NodeId(3), Duration.ofMillis(10));
        }
        assertThat(createSpreadTable().query(SUM)).isEqualTo("60");
        long served = cluster.metric(2, FOLLOWER_READS);
        assertThat(served).isGreaterThanOrEqualTo(REGIONS / 2);

        assertThat(cluster.connect(3).query("SET statement_forwarding = off; " + SUM))
                .isEqualTo("60");
        assertThat(ofEachNode(FOLLOWER_READS)).containsExactly(0L, served, 0L);
    }

    @Test
    void scansStayOnTheLeaderUntilAllNodesAreUpgraded() {
        cluster.startAs(new VersionRange(7, 7));
        assertThat(createSpreadTable().query(SUM)).isEqualTo("60");
        assertThat(ofEachNode(FOLLOWER_READS)).containsOnly(0L);

        cluster.upgrade();
        cluster.world.runFor(Duration.ofSeconds(5));
        assertThat(cluster.connect(1).query(SUM)).isEqualTo("60");
        assertThat(ofEachNode(FOLLOWER_READS)).anyMatch(reads -> reads > 0);
    }

    /// Creates a small table whose scans take the path of large ones.
    private Scenario.Connection createSpreadTable() {
        Scenario.Connection gateway = createTable(SMALL_ROWS);
        cluster.world.decline(Shortcut.LEADER_SCAN);
        return gateway;
    }

    /// Creates a table in regions of equal size, whose rows all have the value 1.
    private Scenario.Connection createTable(int rows) {
        Scenario.Connection gateway = cluster.connect(1);
        cluster.moveLeaderTo(1);
        gateway.run(
                "BEGIN; CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t SELECT i, 1 FROM generate_series(0, %d) i; COMMIT"
                        .formatted(rows - 1));
        gateway.run(
                IntStream.range(1, REGIONS)
                        .mapToObj(i -> "(" + i * rows / REGIONS + ")")
                        .collect(Collectors.joining(", ", "ALTER TABLE t SPLIT AT ", "")));
        gateway.run("ANALYZE t");
        cluster.world.runFor(Duration.ofSeconds(3));
        return gateway;
    }

    /// Scans from each gateway. A region that went to a second replica would be cached there too.
    private void assertEachNodeCachesAThirdOf(int rows) {
        assertThat(cluster.connect(1).query(SUM)).isEqualTo(String.valueOf(rows));
        long third = ofEachNode(CACHED_BYTES).stream().mapToLong(bytes -> bytes).sum() / 3;
        assertThat(third).isPositive();
        for (int node = 1; node <= 3; node++) {
            assertThat(cluster.connect(node).query("SET statement_forwarding = off; " + SUM))
                    .isEqualTo(String.valueOf(rows));
            assertThat(ofEachNode(CACHED_BYTES))
                    .allSatisfy(bytes -> assertThat(bytes).isBetween(third * 4 / 5, third * 6 / 5));
        }
    }

    private void assertEachFollowerHasRead(long timesMin) {
        assertThat(ofEachNode(FOLLOWER_READS).subList(1, 3)).allMatch(reads -> reads >= timesMin);
    }

    private List<Long> ofEachNode(String metric) {
        return IntStream.rangeClosed(1, 3).mapToObj(node -> cluster.metric(node, metric)).toList();
    }
}
