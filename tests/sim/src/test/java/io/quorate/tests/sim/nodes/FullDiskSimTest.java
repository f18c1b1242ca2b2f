package io.quorate.tests.sim.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Disk.DiskFile;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.SnapshotConfig;
import io.quorate.region.RegionStore;
import io.quorate.region.SplitConfig;
import io.quorate.sim.SimDisk;
import io.quorate.tests.sim.Cluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Another program fills the disks of one, two or all nodes.
final class FullDiskSimTest extends SqlOnNodes {
    private static final long DISK_BYTES = 4 << 20;
    private static final String FILLER = "filler";
    private static final String INSERT = "INSERT INTO t VALUES (0)";
    private static final String FULL = "53100";

    FullDiskSimTest() {
        super(SplitConfig.STANDARD);
        cluster.sendSnapshotsBy(new SnapshotConfig(64 << 20, 10_000, 4 << 10, 64 << 20, 4, 60_000));
    }

    @BeforeEach
    void limitDisks() {
        Cluster.NODES.forEach(node -> disk(node).limitBytes(DISK_BYTES));
        run(1, "CREATE TABLE old (v TEXT)", "INSERT INTO old VALUES ('a')");
        world.runFor(Duration.ofSeconds(1));
    }

    @AfterEach
    void noNodeHalted() {
        assertThat(world.halts()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void withoutAMajorityOnlyReadsAndSchemaChangesGoOn(int count) throws IOException {
        List<NodeId> full = Cluster.NODES.subList(0, count);
        fill(full);
        world.runFor(Duration.ofSeconds(12));
        for (int gateway = 1; gateway <= 3; gateway++) {
            assertThat(sql(gateway, INSERT)).startsWith(FULL);
            assertThat(sql(gateway, "SELECT count(*) FROM t")).isEqualTo("100");
        }
        assertThat(sql(1, "BEGIN", "UPDATE t SET id = -id", "COMMIT")).startsWith(FULL);
        assertThat(sql(2, "BEGIN", "CREATE TABLE c AS SELECT * FROM t", "COMMIT")).startsWith(FULL);
        assertThat(sql(3, "SELECT sum(id) FROM t")).isEqualTo("5050");
        run(1, "DROP TABLE old");
        run(3, "TRUNCATE t");
        relieve(full);
        run(2, INSERT);
        assertThat(sql(1, "SELECT count(*) FROM t")).isEqualTo("1");
        assertThat(sql(2, "TABLE old")).startsWith("42P01");
    }

    @Test
    void readsOutlastTheReserveAndARestart() throws IOException {
        useUpReserves();
        world.runFor(Duration.ofSeconds(20));
        assertThat(sql(1, INSERT)).startsWith(FULL);
        assertThat(sql(2, "DROP TABLE old")).startsWith(FULL);
        assertThat(sql(3, "SELECT count(*) FROM t")).isEqualTo("100");
        Cluster.NODES.forEach(node -> world.machine(node).kill());
        Cluster.NODES.forEach(node -> world.machine(node).restart());
        world.runFor(Duration.ofSeconds(10));
        assertThat(sql(3, "SELECT count(*) FROM t")).isEqualTo("100");
        relieve(Cluster.NODES);
        run(1, INSERT, "DROP TABLE old");
    }

    @Test
    void aLeaderWithRoomRefusesWhatNoFollowerCanStore() throws IOException {
        run(1, "ALTER TABLE t TRANSFER LEADER TO 2");
        fill(Cluster.NODES);
        List<NodeId> followers = List.of(Cluster.NODES.getFirst(), Cluster.NODES.getLast());
        while (followers.stream().anyMatch(node -> disk(node).exists("reserve"))) {
            fill(followers);
        }
        fill(followers);
        for (int gateway = 1; gateway <= 3; gateway++) {
            assertThat(sql(gateway, "DROP TABLE old")).startsWith(FULL);
            assertThat(sql(gateway, "INSERT INTO old SELECT 'b' FROM generate_series(1, 5000)"))
                    .startsWith(FULL);
            assertThat(sql(gateway, "SELECT count(*) FROM t")).isEqualTo("100");
        }
        relieve(Cluster.NODES);
        run(1, INSERT, "DROP TABLE old");
    }

    @Test
    void oneFullNodeFallsBehindAndLearnsOfADrop() throws IOException {
        NodeId full = Cluster.NODES.getFirst();
        fill(List.of(full));
        for (int i = 0; i < 40; i++) {
            run(1, "INSERT INTO old VALUES (repeat('x', 10000))");
        }
        run(2, "DROP TABLE old");
        long dropped = applied(Cluster.NODES.getLast());
        assertThat(applied(full)).isLessThan(dropped);
        await("the full node applies the drop", () -> applied(full) >= dropped);
        assertThat(cluster.node(full).raft().diskReserve().isLow()).isTrue();
        relieve(List.of(full));
        world.machine(Cluster.NODES.getLast()).kill();
        world.runFor(Duration.ofSeconds(10));
        run(1, INSERT);
    }

    @Test
    void aCommitThatTravelsAsFilesIsRefusedWholeOrReachesTheFullNode() throws IOException {
        String insert =
                "INSERT INTO t SELECT 1000 + 1000 * (n % 2) + n FROM generate_series(1, 300) n";
        run(1, "ALTER TABLE t SPLIT AT (2000)");
        fill(Cluster.NODES);
        assertThat(sql(1, insert)).startsWith(FULL);
        assertThat(sql(2, "SELECT count(*) FROM t")).isEqualTo("100");

        relieve(Cluster.NODES.subList(1, 3));
        run(1, insert);
        assertThat(cluster.everCounted("quorate_region_ingested_pages_total")).isPositive();

        relieve(Cluster.NODES.subList(0, 1));
        world.machine(Cluster.NODES.getLast()).kill();
        run(1, "ALTER TABLE t TRANSFER LEADER TO 1");
        assertThat(sql(1, "SELECT count(*) FROM t")).isEqualTo("400");
    }

    @Test
    void aFullAndALostNodeRefuseWrites() throws IOException {
        fill(List.of(Cluster.NODES.getFirst()));
        run(1, INSERT);
        world.machine(Cluster.NODES.getLast()).kill();
        world.runFor(Duration.ofSeconds(10));
        assertThat(sql(2, "DELETE FROM t")).startsWith(FULL);
        assertThat(sql(1, "SELECT count(*) FROM t")).isEqualTo("101");
    }

    @Test
    void withoutAReserveUsageCountsWaitForRoom() throws IOException {
        String scans = "SELECT seq_scan FROM pg_stat_user_tables WHERE relname = 'old'";
        useUpReserves();
        assertThat(sql(2, "TABLE old")).isEqualTo("a");
        assertThat(sql(2, scans)).isEqualTo("0");
        long before = applied(Cluster.NODES.getFirst());
        world.runFor(Duration.ofSeconds(15));
        assertThat(applied(Cluster.NODES.getFirst())).isEqualTo(before);
        relieve(Cluster.NODES);
        assertThat(sql(3, scans)).isEqualTo("1");
    }

    private void useUpReserves() throws IOException {
        while (Cluster.NODES.stream().anyMatch(node -> disk(node).exists("reserve"))) {
            fill(Cluster.NODES);
        }
        fill(Cluster.NODES);
    }

    private long applied(NodeId node) {
        GroupId region = RegionStore.FIRST_REGION.group();
        return cluster.node(node).raft().group(region).status().appliedIndex();
    }

    private void fill(List<NodeId> nodes) throws IOException {
        for (NodeId node : nodes) {
            try (DiskFile file = disk(node).open(FILLER)) {
                file.write(ByteBuffer.allocate((int) disk(node).freeBytes()), file.size());
            }
        }
        world.runFor(Duration.ofSeconds(1));
    }

    private void relieve(List<NodeId> nodes) throws IOException {
        for (NodeId node : nodes) {
            disk(node).delete(FILLER);
        }
        world.runFor(Duration.ofSeconds(2));
    }

    private SimDisk disk(NodeId node) {
        return world.machine(node).disk();
    }
}
