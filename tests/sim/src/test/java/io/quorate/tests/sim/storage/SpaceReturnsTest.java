package io.quorate.tests.sim.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.env.Disk.DiskFile;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.region.SplitConfig;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.engine.RocksEngine;
import io.quorate.region.internal.maintenance.ReplicaCheck;
import io.quorate.sim.SimDisk;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.tests.sim.SqlConversation;
import io.quorate.txn.api.GarbageConfig;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// When old versions and dropped tables leave RocksDB, through restarts, steps of the clocks and a
/// full disk.
final class SpaceReturnsTest {
    private static final int WINDOW_SECONDS = 40;
    private static final NodeId GATEWAY = Cluster.NODES.getFirst();
    private static final NodeId SMALL = Cluster.NODES.getLast();
    private static final long SMALL_DISK_BYTES = 8 << 20;

    /// A value of 4 KB that does not compress.
    private static final String NOISE =
            "(SELECT string_agg(md5(random()::text || id || n), '') FROM generate_series(1, 128) n)";

    private final SimWorld world = new SimWorld(1);
    private final Engines engines =
            new Engines(new GarbageConfig(WINDOW_SECONDS * 1_000L, 2_000_000_000L));

    /// Each outlives the restarts of its node, as if it were flushed before them.
    private final Map<NodeId, RocksEngine> stores = new TreeMap<>();

    @TempDir private Path directory = Path.of("");
    private Cluster cluster;

    /// Whether the small node's writes wait, as they do once RocksDB has run out of space.
    private boolean isEngineStopped;

    @BeforeEach
    void start() {
        Cluster.Layout layout =
                new Cluster.Layout(
                        PlacementConfig.STANDARD,
                        1,
                        SplitConfig.STANDARD,
                        (env, _) -> engineOf(env));
        cluster = new Cluster(world, Cluster.Switches.NONE, layout, engines::start);
        cluster.collectNoGarbage();
        awaitOpen();
        run("CREATE TABLE t (id int PRIMARY KEY, v text)");
        pass(5);
    }

    @AfterEach
    void stop() {
        assertThat(world.halts()).isEmpty();
        world.close();
        stores.values().forEach(RocksEngine::close);
    }

    @Test
    void aDroppedTableGoesAfterOneWindowThoughNoNodeRunsThatLong() {
        insertNoise(300);
        stores.values().forEach(RocksEngine::flush);
        assertThat(fileBytes(GATEWAY)).isGreaterThan(1 << 20);
        run("DROP TABLE t");

        pass(WINDOW_SECONDS * 2 / 3);
        assertThat(fileBytes(GATEWAY)).isGreaterThan(1 << 20);
        stopFor(Duration.ZERO);
        // The engine frees files every ten seconds.
        pass(WINDOW_SECONDS - 2);

        assertThat(Cluster.NODES).allMatch(node -> fileBytes(node) < 256 << 10);
    }

    @Test
    void twoStepsOfTheClocksLeaveTheWindowAlone() {
        run("INSERT INTO t VALUES (1, 'kept')");
        pass(3);
        Instant before = now();
        pass(3);
        run("DELETE FROM t");

        for (int step = 0; step < 2; step++) {
            for (NodeId node : Cluster.NODES) {
                world.machine(node).clock().jumpMillis(Duration.ofDays(2).toMillis());
            }
            pass(8);
        }

        assertThat(countAt(before)).isEqualTo(1);
    }

    @Test
    void anOutageDelaysCollectionByItsLength() {
        Instant early = now();
        writeFor(WINDOW_SECONDS - 5);
        Instant late = now();
        pass(3);

        stopFor(Duration.ofMinutes(2));
        writeFor(WINDOW_SECONDS / 2);

        assertThat(countAt(late)).isEqualTo(WINDOW_SECONDS - 5);
        assertThatThrownBy(() -> countAt(early)).hasMessageContaining("snapshot too old");
    }

    @Test
    void aFollowerThatIsFullOfHistoryDeletesItAndCatchesUp() throws IOException {
        world.machine(SMALL).disk().limitBytes(SMALL_DISK_BYTES);
        insertNoise(25);
        Env env = cluster.node(GATEWAY).env();
        SqlConversation reader = world.call(env, () -> engines.converse(cluster.node(GATEWAY)));
        world.run(
                env,
                () -> {
                    reader.execute("BEGIN ISOLATION LEVEL REPEATABLE READ");
                    reader.execute("SELECT count(*) FROM t");
                });
        updateAndSettle(100);
        // RocksDB compacts in real time, so the same writes leave more or less room. A node that
        // needs a snapshot by then takes no more writes, so the disk has to shrink too.
        for (int round = 0; round < 10 && !(isFull() && isBehind()); round++) {
            world.machine(SMALL).disk().limitBytes(SMALL_DISK_BYTES - round * (256L << 10));
            updateAndSettle(10);
        }
        assertThat(isFull())
                .as("the disk is full, with %s bytes of files", fileBytes(SMALL))
                .isTrue();
        assertThat(isBehind()).as("the node is behind").isTrue();

        isEngineStopped = true;
        world.run(env, reader::close);
        passOnSmallDisk(Duration.ofSeconds(WINDOW_SECONDS + 20));
        assertThat(sweepLagSeconds()).isPositive();

        isEngineStopped = false;
        for (int second = 0; second < 5 * WINDOW_SECONDS && (isFull() || isBehind()); second++) {
            passOnSmallDisk(Duration.ofSeconds(1));
        }

        assertThat(isFull()).as("the disk is full").isFalse();
        assertThat(isBehind()).as("the node is behind").isFalse();
        run("ADMIN CHECK REPLICAS");
        assertThat(cluster.everCounted(ReplicaCheck.MISMATCHES)).isZero();
        world.machine(Cluster.NODES.get(1)).kill();
        pass(5);
        run("UPDATE t SET v = 'written by the other two'");
    }

    private void updateAndSettle(int updates) throws IOException {
        for (int update = 0; update < updates; update++) {
            run("UPDATE t SET v = " + NOISE);
            passOnSmallDisk(Duration.ofMillis(300));
        }
        passOnSmallDisk(Duration.ofSeconds(10));
    }

    private StorageEngine engineOf(Env env) {
        RocksEngine engine =
                stores.computeIfAbsent(
                        env.node(), node -> RocksEngine.open(directoryOf(node), 8 << 20));
        InvocationHandler handler =
                (_, method, arguments) -> {
                    while (isEngineStopped
                            && env.node().equals(SMALL)
                            && method.getName().equals("write")) {
                        env.tasks().sleepNanos(100_000_000L);
                    }
                    try {
                        return method.invoke(engine, arguments);
                    } catch (InvocationTargetException thrown) {
                        throw thrown.getCause();
                    }
                };
        Class<?>[] types = {StorageEngine.class};
        return (StorageEngine) Proxy.newProxyInstance(types[0].getClassLoader(), types, handler);
    }

    private long sweepLagSeconds() {
        return cluster.node(SMALL)
                .env()
                .metrics()
                .snapshot()
                .get("quorate_region_sweep_lag_seconds");
    }

    private boolean isFull() {
        return cluster.node(SMALL).raft().diskReserve().isLow();
    }

    private boolean isBehind() {
        return appliedEntries(SMALL) < appliedEntries(GATEWAY);
    }

    private long appliedEntries(NodeId node) {
        return cluster.regionsOf(GATEWAY).locate(KeyRange.ALL).stream()
                .map(location -> cluster.node(node).raft().group(location.region().id().group()))
                .mapToLong(group -> group == null ? 0 : group.status().appliedIndex())
                .sum();
    }

    /// Lets time pass, and then takes as much of the simulated disk as RocksDB's files have.
    private void passOnSmallDisk(Duration time) throws IOException {
        world.runFor(time);
        SimDisk disk = world.machine(SMALL).disk();
        try (DiskFile copy = disk.open("engine-files")) {
            long growth = Math.min(fileBytes(SMALL) - copy.size(), disk.freeBytes());
            if (growth < 0) {
                copy.truncate(copy.size() + growth);
            } else if (growth > 0) {
                copy.write(ByteBuffer.allocate((int) growth), copy.size());
            }
            copy.sync();
        }
    }

    private void insertNoise(int rows) {
        run("INSERT INTO t SELECT id, %s FROM generate_series(1, %s) id".formatted(NOISE, rows));
    }

    private void writeFor(int seconds) {
        for (int second = 0; second < seconds; second++) {
            run("INSERT INTO t SELECT count(*), '' FROM t");
            pass(1);
        }
    }

    private long countAt(Instant time) {
        return (Long) run("SELECT count(*) FROM t AS OF SYSTEM TIME '" + time + "'").getFirst()[0];
    }

    private void stopFor(Duration time) {
        Cluster.NODES.forEach(node -> world.machine(node).kill());
        world.runFor(time);
        Cluster.NODES.forEach(node -> world.machine(node).restart());
        pass(1);
        awaitOpen();
    }

    private void awaitOpen() {
        assertThat(world.runUntil(cluster::isOpen, Duration.ofMinutes(1))).isTrue();
    }

    private void pass(int seconds) {
        world.runFor(Duration.ofSeconds(seconds));
    }

    private Instant now() {
        return Instant.ofEpochMilli(world.machine(GATEWAY).clock().wallMillis());
    }

    private List<Object[]> run(String statement) {
        Cluster.Node node = cluster.node(GATEWAY);
        return world.call(
                node.env(),
                () -> {
                    try (SqlConversation sql = engines.converse(node)) {
                        return sql.execute(statement);
                    }
                });
    }

    private long fileBytes(NodeId node) {
        File[] files = directoryOf(node).toFile().listFiles((_, name) -> name.endsWith(".sst"));
        return Stream.of(Objects.requireNonNull(files)).mapToLong(File::length).sum();
    }

    private Path directoryOf(NodeId node) {
        return directory.resolve("store" + node.value());
    }
}
