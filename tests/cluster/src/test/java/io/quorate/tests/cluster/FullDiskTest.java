package io.quorate.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.StorageEngines;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.server.cli.QuorateCommand;
import io.quorate.tools.bank.NodeProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// The disk of one node runs full while clients write. The others go on, the node says what is wrong,
/// and has everything once there is room again.
final class FullDiskTest {
    private static final int NODES = 3;
    private static final int SMALL = 0;
    private static final int DISK_MEBIBYTES = 128;
    private static final int WRITES = 200;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory = Path.of("");

    @Test
    @EnabledIfSystemProperty(named = "quorate.full", matches = "true")
    void clusterOutlivesAFullDisk() throws IOException, SQLException, InterruptedException {
        try (TemporaryDisk disk = new TemporaryDisk(directory.resolve("node-1"), DISK_MEBIBYTES);
                NodeProcesses nodes =
                        new NodeProcesses(QuorateCommand.class.getName(), NODES, directory, null);
                Workload workload = new Workload(nodes.urls(), directory.resolve("acknowledged"))) {
            assertThat(nodes.directoryOf(SMALL)).isEqualTo(disk.directory());
            String another = nodes.urls().getLast();
            Sql.execute(another, "CREATE TABLE bulk (id BIGINT PRIMARY KEY, filler TEXT)");
            workload.start();
            disk.fill();
            AtomicLong id = new AtomicLong();
            Await.until(
                    "the node says that its disk is full",
                    () -> {
                        insertMebibyte(another, id.getAndIncrement());
                        return nodes.said(SMALL).contains("disk full");
                    });
            workload.awaitWrites(WRITES);
            disk.relieve();
            if (!nodes.isRunning(SMALL)) {
                nodes.restart(SMALL);
                nodes.awaitReady(SMALL);
            }
            workload.awaitWrites(WRITES);
            workload.stop();
            workload.check(nodes.urls().get(SMALL));
        }
    }

    @Test
    void engineResumesAfterAFlushFoundNoRoom() throws IOException {
        try (TemporaryDisk disk = new TemporaryDisk(directory.resolve("engine"), DISK_MEBIBYTES)) {
            // RocksDB's library stays mapped from the first engine's directory, which could not be
            // unmounted.
            StorageEngines.rocks(directory.resolve("first"), 8 << 20).close();
            try (StorageEngine engine = StorageEngines.rocks(disk.directory(), 8 << 20)) {
                List<ByteSlice> keys = List.of(ByteSlice.utf8("before"), ByteSlice.utf8("after"));
                put(engine, keys.getFirst());
                disk.fill();
                assertThatThrownBy(engine::flush).hasMessageContaining("disk full");
                assertThat(engine.health()).isEqualTo(StorageEngine.Health.DISK_FULL);
                disk.relieve();
                put(engine, keys.getLast());
                engine.flush();
                assertThat(engine.health()).isEqualTo(StorageEngine.Health.OK);
                keys.forEach(key -> assertThat(engine.persisted(Family.WRITE, key)).isEqualTo(key));
            }
        }
    }

    private static void put(StorageEngine engine, ByteSlice key) {
        EngineBatch batch = new EngineBatch();
        batch.put(Family.WRITE, key, key);
        engine.write(batch);
    }

    private static void insertMebibyte(String url, long id) throws SQLException {
        Sql.execute(url, "INSERT INTO bulk VALUES (" + id + ", repeat('quorate ', 131072))");
    }
}
