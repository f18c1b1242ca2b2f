package io.quorate.tests.cluster.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.StorageEngines;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.api.StorageEngine.Health;
import io.quorate.server.cli.QuorateCommand;
import io.quorate.testing.LongTier;
import io.quorate.tests.cluster.Await;
import io.quorate.tests.cluster.Sql;
import io.quorate.tests.cluster.Workload;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Real processes and a real engine on small file systems that run full.
@LongTier(minutes = 20)
final class FullDiskTest {
    private static final int NODES = 3;
    private static final int SMALL = 0;
    private static final int DISK_MEBIBYTES = 128;
    private static final int WRITES = 200;
    private static final long NOISE_ROWS = 128;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory = Path.of("");

    @Test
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

    /// Room comes back with garbage collection, so this takes a quarter of an hour.
    @Test
    void clientsFillAllDisksAndDropATable() throws IOException, SQLException {
        try (TemporaryDisk first = new TemporaryDisk(directory.resolve("node-1"), 384);
                TemporaryDisk second = new TemporaryDisk(directory.resolve("node-2"), 384);
                TemporaryDisk third = new TemporaryDisk(directory.resolve("node-3"), 384);
                NodeProcesses nodes =
                        new NodeProcesses(QuorateCommand.class.getName(), NODES, directory, null)) {
            List<TemporaryDisk> disks = List.of(first, second, third);
            String url = nodes.urls().getFirst();
            for (String table : List.of("dropped", "truncated", "later")) {
                Sql.execute(url, "CREATE TABLE " + table + " (v text)");
            }
            Sql.execute(url, "CREATE TABLE kept AS SELECT generate_series(1, 100) AS id");
            long batches = 0;
            while (insertNoise(url, batches % 2 == 0 ? "dropped" : "truncated")) {
                batches++;
            }
            // Only once: each time takes a part of the reserves, which DROP and TRUNCATE need.
            for (TemporaryDisk disk : disks) {
                disk.fill();
            }
            for (String each : nodes.urls()) {
                // Nodes that are short of space shrink their logs, which makes some room.
                Await.until("inserts are refused", 300, () -> !insertNoise(each, "truncated"));
                assertThat(Sql.longs(each, "SELECT count(*) FROM kept")).containsExactly(100L);
            }
            assertThat(Sql.longs(url, "SELECT count(*) FROM dropped"))
                    .containsExactly(NOISE_ROWS * ((batches + 1) / 2));
            nodes.kill(SMALL);
            nodes.restart(SMALL);
            nodes.awaitReady(SMALL);
            Sql.execute(url, "DROP TABLE dropped");
            Sql.execute(url, "TRUNCATE truncated");
            Await.until("the tables' space returns", 900, () -> hasLittleData(disks));
            Await.until("writes succeed", () -> insertNoise(url, "later"));
            for (int i = 0; i < 16; i++) {
                assertThat(insertNoise(url, "later")).isTrue();
            }
            assertThat(nodes.halts()).isEmpty();
        }
    }

    @Test
    void engineWaitsForRoomAndResumes() throws IOException {
        try (TemporaryDisk disk = new TemporaryDisk(directory.resolve("engine"), DISK_MEBIBYTES)) {
            // RocksDB's library stays mapped from the first engine's directory, which could not be
            // unmounted.
            StorageEngines.rocksWithin(directory.resolve("first"), 264 << 20).close();
            try (StorageEngine engine = StorageEngines.rocksWithin(disk.directory(), 264 << 20)) {
                ByteSlice before = ByteSlice.utf8("before");
                put(engine, before);
                disk.fill();
                CompletableFuture<Void> flush = CompletableFuture.runAsync(engine::flush);
                // RocksDB flushes a full memtable by itself, fails, and blocks the writer.
                ByteSlice large = ByteSlice.wrap(new byte[1 << 20]);
                Thread writer = Thread.ofPlatform().start(() -> fillMemtables(engine, large));
                Await.until("the engine stops", () -> engine.health() == Health.DISK_FULL);
                assertThat(flush).isNotDone();
                disk.relieve();
                Await.until("both go on", () -> flush.isDone() && !writer.isAlive());
                assertThat(flush).isCompleted();
                engine.flush();
                assertThat(engine.persisted(Family.WRITE, before)).isEqualTo(before);
                assertThat(engine.persisted(Family.DEFAULT, ByteSlice.utf8("9"))).isEqualTo(large);
            }
        }
    }

    private static void fillMemtables(StorageEngine engine, ByteSlice value) {
        for (int number = 0; number < 10; number++) {
            EngineBatch batch = new EngineBatch();
            batch.put(Family.DEFAULT, ByteSlice.utf8(String.valueOf(number)), value);
            engine.write(batch);
        }
    }

    /// Inserts 2 MB that hardly compress. False if that is refused for lack of room.
    private static boolean insertNoise(String url, String table) throws SQLException {
        try {
            Sql.execute(
                    url,
                    "INSERT INTO %s SELECT string_agg(md5(random()::text), '') FROM generate_series(0, %d) g GROUP BY g / 512"
                            .formatted(table, 512 * NOISE_ROWS - 1));
            return true;
        } catch (SQLException refused) {
            assertThat(refused.getSQLState()).as(refused.getMessage()).isEqualTo("53100");
            return false;
        }
    }

    private static boolean hasLittleData(List<TemporaryDisk> disks) {
        return disks.stream()
                .map(disk -> disk.directory().resolve("kv").toFile())
                .map(engine -> engine.listFiles((_, name) -> name.endsWith(".sst")))
                .allMatch(files -> Stream.of(files).mapToLong(File::length).sum() < 8 << 20);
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
