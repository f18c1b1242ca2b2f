package io.quorate.tests.sim.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Priority;
import io.quorate.region.RegionStoreOptions;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.testing.SimulatedDisk;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Statements;
import io.quorate.tests.sim.bank.BankOpening;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Where leaders go when the rows in use exceed the cache of one node, and fit into those of three.
class CacheSpreadSimTest {
    private static final int REGIONS = 12;
    private static final int ROWS = 264;
    private static final int CLIENTS = 24;
    private static final long READ_NANOS = 400_000_000;
    private static final long THINK_NANOS = 400_000_000;

    private final SimWorld world = new SimWorld(1);
    private final SimRandom random = world.random("rows");
    private final Cluster cluster = new Cluster(world, _ -> {});
    private boolean areRowsOnDisk;
    private boolean areClientsStopped;

    @BeforeEach
    void loadRows() {
        cluster.collectNoGarbage();
        // Without a row cache.
        cluster.storeBy(new RegionStoreOptions(5_000_000_000L, 1_000_000_000L, 1 << 20, 0, 1, 0));
        cluster.readFrom(env ->
                new SimulatedDisk(
                        env,
                        READ_NANOS,
                        (family, key) ->
                                areRowsOnDisk
                                        && family == Family.WRITE
                                        && key.toUtf8().contains("row")));
        assertThat(world.runUntil(cluster::isOpen, Duration.ofMinutes(1))).isTrue();
        Cluster.Node node = cluster.running().getFirst();
        world.run(node.env(), () -> fill(node));
        world.runFor(Duration.ofSeconds(10));
        assertThat(leadingNodes()).isEqualTo(1);
        areRowsOnDisk = true;
    }

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void leadersSpreadUntilTheMissesEndAndStayUntilTheLoadFalls() {
        startClients(Priority.FOREGROUND);
        long missesBefore = readsWithin(Duration.ofSeconds(30));
        assertThat(leadingNodes()).as("a cache that fills moves no leaders").isEqualTo(1);

        world.runFor(Duration.ofSeconds(70));
        assertThat(leadingNodes()).isEqualTo(3);
        long transfers = transfers();
        world.runFor(Duration.ofMinutes(3));
        assertThat(readsWithin(Duration.ofSeconds(30))).isLessThan(missesBefore / 10);
        assertThat(transfers()).isEqualTo(transfers);

        areClientsStopped = true;
        world.runFor(Duration.ofMinutes(1));
        assertThat(leadingNodes()).isEqualTo(1);
    }

    @Test
    void bulkReadsMoveNoLeaders() {
        long transfers = transfers();
        startClients(Priority.BULK);

        Duration time = Duration.ofSeconds(90);
        assertThat(readsWithin(time) * READ_NANOS / time.toNanos())
                .as("reads in flight")
                .isGreaterThanOrEqualTo(5);
        assertThat(transfers()).isEqualTo(transfers);
    }

    private static void fill(Cluster.Node node) {
        Transaction writer = node.transactions().begin(Statements.AUTOCOMMIT);
        for (int row = 0; row < ROWS; row++) {
            ByteSlice key = key(row);
            Statements.run(writer, () -> writer.statement().put(key, ByteSlice.utf8("value")));
        }
        writer.commit(Timestamp.MAX);
        for (int row = 0; row < ROWS; row += ROWS / REGIONS) {
            ByteSlice boundary = key(row);
            Statements.patiently(node.env(), () -> new BankOpening(node).split(boundary));
        }
    }

    private void startClients(Priority priority) {
        Cluster.Node node = cluster.running().getFirst();
        for (int i = 0; i < CLIENTS; i++) {
            priority.start(node.env().tasks(), "client", () -> readRows(node));
        }
    }

    private void readRows(Cluster.Node node) {
        while (!areClientsStopped) {
            Transaction reader = node.transactions().begin(Statements.SNAPSHOT);
            ByteSlice key = key(random.nextInt(ROWS));
            Statements.run(reader, () -> assertThat(reader.statement().get(key)).isNotNull());
            reader.rollback();
            node.env().tasks().sleepNanos(THINK_NANOS);
        }
    }

    private static ByteSlice key(int row) {
        return ByteSlice.utf8("row/%03d".formatted(row));
    }

    private long readsWithin(Duration time) {
        long before = cluster.everCounted("quorate_region_disk_reads_total");
        world.runFor(time);
        return cluster.everCounted("quorate_region_disk_reads_total") - before;
    }

    private long transfers() {
        return cluster.everCounted("quorate_raftstore_placement_transfers_total");
    }

    private long leadingNodes() {
        return cluster.running().stream()
                .filter(node -> LoadedCluster.statusOf(node).leaders() > 0)
                .count();
    }
}
