package io.quorate.tests.sim.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Disk;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.region.SplitConfig;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.StorageEngine;
import io.quorate.sim.SimDisk;
import io.quorate.sql.AutomaticAnalyze;
import io.quorate.sql.QuorateSql;
import io.quorate.tests.sim.Administrator;
import io.quorate.tests.sim.Cluster;
import io.quorate.txn.internal.Transaction;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// A cluster with three nodes outside `eu` and three inside. It keeps searching the engines and the
/// Raft logs of those outside for a marker, which only rows that must stay in `eu` contain.
final class ZoneWatch implements AutoCloseable {
    /// Rows have the marker in upper case.
    static final String MARKER_IN_SQL = "confined";

    private static final String MARKER = MARKER_IN_SQL.toUpperCase(Locale.ROOT);
    private static final List<String> ZONES =
            List.of("us/a", "us/b", "ap/a", "eu/a", "eu/b", "eu/c");

    private static final KeyRange CLAIMS = KeyRange.prefix(ByteSlice.utf8("mxclaim:"));

    /// A replica lasts for several of the scheduler's rounds, so no search misses it.
    private static final int ROUND_MILLIS = 500;

    private final Map<NodeId, StorageEngine> engines = new TreeMap<>();
    private final Set<String> findings = new TreeSet<>();
    private final BackupCluster cluster;
    private final Cluster nodes;
    private boolean hasFoundLogInside;

    ZoneWatch(long seed) {
        Cluster.Layout layout =
                new Cluster.Layout(
                        PlacementConfig.STANDARD.withMillis(ROUND_MILLIS, 600_000),
                        1,
                        new SplitConfig(1 << 20, 0, 500_000_000L, 5_000_000_000L),
                        (env, engine) -> {
                            engines.put(env.node(), engine);
                            return engine;
                        });
        cluster =
                new BackupCluster(
                        seed,
                        layout,
                        each -> each.nameZones(node -> ZONES.get(node.value() - 1)),
                        (node, engine) -> {
                            node.raft().regionPlacement().follow(engine::placementRules);
                            // The catalog, which every node has, holds the sampled values.
                            AutomaticAnalyze.stop(engine);
                        });
        nodes = cluster.nodes();
        Administrator administrator = new Administrator(cluster.world, nodes);
        for (int number = 4; number <= ZONES.size(); number++) {
            NodeId spare = new NodeId(number);
            nodes.addSpare(spare);
            cluster.world.run(cluster.world.env(), () -> administrator.join(spare));
        }
        pass(Duration.ofSeconds(3));
        cluster.world.env().tasks().start("zone-watch", this::watch);
    }

    BackupCluster cluster() {
        return cluster;
    }

    List<String> run(String script) {
        return run(QuorateSql.DATABASE, script);
    }

    /// Runs a script, and asserts that no marker has left the zone so far.
    List<String> run(String database, String script) {
        List<String> rows = cluster.client(() -> cluster.sql(0, database, script));
        search();
        assertThat(findings).as("after %s", script).isEmpty();
        return rows;
    }

    /// Runs a script whose new storage begins in a region outside the zone.
    void runApart(String script) {
        moveAway();
        run(script);
    }

    /// Skips the storage numbers that lie in a region of an earlier statement.
    void moveAway() {
        Cluster.Node first = nodes.node(Cluster.NODES.getFirst());
        cluster.world.call(first.env(), () -> first.tso().meta().allocateIds(2_048));
    }

    Duration timeOf(String script) {
        long beginNanos = cluster.world.nowNanos();
        run(script);
        return Duration.ofNanos(cluster.world.nowNanos() - beginNanos);
    }

    void pass(Duration time) {
        cluster.world.runFor(time);
    }

    void kill(int node) {
        cluster.world.machine(new NodeId(node)).kill();
        pass(Duration.ofSeconds(5));
    }

    void restart(int node) {
        cluster.world.machine(new NodeId(node)).restart();
        pass(Duration.ofSeconds(5));
    }

    /// Lists the keys of the claims in the stored catalog.
    List<String> claims() {
        Cluster.Node first = nodes.node(Cluster.NODES.getFirst());
        return cluster.world.call(
                first.env(),
                () -> {
                    Transaction reader = first.transactions().readAt(first.tso().oracle().next());
                    List<String> keys = new ArrayList<>();
                    try (Transaction.RowCursor rows = reader.statement().scan(CLAIMS, false, 0)) {
                        for (KeyValue row = rows.next(); row != null; row = rows.next()) {
                            keys.add(row.key().toUtf8());
                        }
                    }
                    return keys;
                });
    }

    /// Asserts that the marker stays inside while regions settle, and that the search can find it.
    void assertRowsAreInside() {
        pass(Duration.ofSeconds(10));
        assertThat(findings).isEmpty();
        assertThat(isInEngine(new NodeId(4))).as("the marker is in an engine inside").isTrue();
        assertThat(hasFoundLogInside).as("the marker was in a log inside").isTrue();
    }

    private void watch() {
        while (true) {
            search();
            cluster.sleep(Duration.ofMillis(ROUND_MILLIS));
        }
    }

    private void search() {
        for (NodeId node : Cluster.NODES) {
            if (isInEngine(node)) {
                findings.add("the engine of " + node);
            }
            if (isInLog(node)) {
                findings.add("the log of " + node);
            }
        }
        hasFoundLogInside = hasFoundLogInside || isInLog(new NodeId(4));
    }

    private boolean isInEngine(NodeId node) {
        if (!cluster.world.machine(node).up()) {
            return false;
        }
        try (EngineSnapshot snapshot = Check.present(engines.get(node), "it is open").snapshot()) {
            for (StorageEngine.Family family : StorageEngine.Family.values()) {
                try (EngineSnapshot.Cursor cursor =
                        snapshot.cursor(family, ByteSlice.EMPTY, null)) {
                    for (cursor.seekToFirst(); cursor.valid(); cursor.next()) {
                        if (hasMarker(cursor.key().concat(cursor.value()).toByteArray())) {
                            return true;
                        }
                    }
                }
            }
        }
        return false;
    }

    /// Searches all files of a node. Its engine is in memory, so they are those of the Raft log.
    private boolean isInLog(NodeId node) {
        SimDisk disk = cluster.world.machine(node).disk();
        for (String path : disk.files()) {
            try (Disk.DiskFile file = disk.open(path)) {
                ByteBuffer content = ByteBuffer.allocate((int) file.size());
                file.read(content, 0);
                if (hasMarker(content.array())) {
                    return true;
                }
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
        return false;
    }

    private static boolean hasMarker(byte[] bytes) {
        return new String(bytes, ISO_8859_1).contains(MARKER);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
