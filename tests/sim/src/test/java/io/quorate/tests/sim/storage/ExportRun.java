package io.quorate.tests.sim.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Tasks;
import io.quorate.common.version.ClusterFeature;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.raftstore.api.SnapshotConfig;
import io.quorate.region.SplitConfig;
import io.quorate.region.api.StorageEngine;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.LeaderMover;
import io.quorate.tests.sim.SlowReads;
import io.quorate.tests.sim.Statements;
import io.quorate.tests.sim.bank.BankOpening;
import io.quorate.txn.api.GarbageConfig;
import io.quorate.txn.api.Graveyard;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/// One seed: backups export the rows of writers, under splits, merges, Raft snapshots, crashes, leader
/// changes, partitions and garbage collection. One seed in four begins at the last release's cluster
/// version, and upgrades node by node.
final class ExportRun implements AutoCloseable {
    private static final GarbageConfig GARBAGE = new GarbageConfig(8_000, 500_000_000L);
    private static final String REQUESTS = "quorate_region_backup_requests_total";
    private static final String INGESTED = "quorate_region_ingested_pages_total";

    private static final List<String> COUNTERS =
            List.of(
                    REQUESTS,
                    "quorate_region_follower_reads_total",
                    "quorate_region_merges_total",
                    INGESTED,
                    "quorate_region_swept_versions_total");

    private final SimWorld world;
    private final SimRandom random;
    private final Cluster cluster;
    private final Map<NodeId, VersionRange> releases = new TreeMap<>();
    private final List<ModelledRows> tables = new ArrayList<>();
    private final List<Tasks.Task> clients = new ArrayList<>();

    /// What has yet to happen.
    private final Set<String> missing = new TreeSet<>(COUNTERS);

    private boolean isRunning = true;

    ExportRun(long seed) {
        world = new SimWorld(seed);
        world.varyShortcuts();
        random = world.random("exports");
        SplitConfig splits = new SplitConfig(2_000_000, 0, 200_000_000L, 3_000_000_000L);
        cluster =
                new Cluster(
                        world,
                        Cluster.Switches.NONE,
                        new Cluster.Layout(
                                PlacementConfig.STANDARD, 1, splits, (_, store) -> observed(store)),
                        node ->
                                node.transactions()
                                        .collectGarbage(
                                                node.tso().meta()::currentNodes,
                                                GARBAGE,
                                                Graveyard.NONE));
        cluster.collectNoGarbage();
        int oldest = VersionRange.SUPPORTED.oldest();
        VersionRange release =
                seed % 4 == 2 ? new VersionRange(oldest, oldest) : VersionRange.SUPPORTED;
        if (!release.equals(VersionRange.SUPPORTED)) {
            cluster.startAs(release);
        }
        Cluster.NODES.forEach(node -> releases.put(node, release));
        SlowReads.bySeed(world, cluster);
        cluster.sendSnapshotsBy(new SnapshotConfig(64 << 20, 100, 64 << 10, 64 << 20, 4, 60_000));
        cluster.mergeBy(_ -> (_, _, _) -> true);
        awaitOpen();
        List.of("w0/", "w1/").forEach(this::startClients);
    }

    /// Goes on until everything has happened.
    void disturb() {
        missing.addAll(List.of("snapshot", "backup", "backup with base values", "locks left"));
        for (int round = 0; round < 4 || !missing.isEmpty(); round++) {
            assertThat(round).as("rounds without %s", missing).isLessThan(30);
            split();
            runBetween(0, 2_000);
            Cluster.Node mover = anyNode();
            world.call(mover.env(), () -> new LeaderMover(mover, random).move());
            runBetween(0, 2_000);
            cutLink();
            if (cluster.running().stream()
                    .noneMatch(node -> ClusterFeature.BACKUP_PAGES.isActive(node.env()))) {
                assertThat(cluster.everCounted(REQUESTS)).isZero();
            }
            crash(Cluster.NODES.get(round % 3));
            COUNTERS.stream()
                    .filter(name -> cluster.everCounted(name) > 0)
                    .forEach(missing::remove);
        }
    }

    void finish() {
        isRunning = false;
        world.run(world.env(), () -> clients.forEach(Tasks.Task::join));
        world.run(world.env(), () -> tables.forEach(ModelledRows::checkPresent));
        assertThat(world.halts()).isEmpty();
    }

    @Override
    public void close() {
        world.close();
    }

    private void startClients(String prefix) {
        ModelledRows table = new ModelledRows(world, cluster, prefix, missing::remove);
        tables.add(table);
        world.run(world.env(), table::append);
        repeat(prefix + "writer", () -> write(table), () -> random.between(0, 300));
        repeat(prefix + "backup", table::checkBackup, () -> random.between(0, 400));
    }

    private void write(ModelledRows table) {
        switch (random.nextInt(30)) {
            case 0 -> {
                if (table.keys().size() < 400 || missing.contains(INGESTED)) {
                    table.append();
                }
            }
            case 1, 2, 3, 4, 5 -> {
                table.changeLeavingLocks();
                table.checkBackup();
            }
            case 6, 7, 8 -> table.lockAndChange();
            default -> table.change();
        }
    }

    private void repeat(String name, Runnable step, LongSupplier pauseMillis) {
        Tasks tasks = world.env().tasks();
        clients.add(
                tasks.start(
                        name,
                        () -> {
                            while (isRunning) {
                                step.run();
                                tasks.sleepNanos(pauseMillis.getAsLong() * 1_000_000);
                            }
                        }));
    }

    private void split() {
        Cluster.Node node = anyNode();
        ByteSlice border = tables.get(random.nextInt(tables.size())).anyKey();
        world.run(
                node.env(),
                () -> Statements.patiently(node.env(), () -> new BankOpening(node).split(border)));
    }

    /// Lets one node lag behind another, while the third reaches both.
    private void cutLink() {
        int first = random.nextInt(3);
        world.network()
                .partition(
                        List.of(Cluster.NODES.get(first)),
                        List.of(Cluster.NODES.get((first + 1) % 3)));
        runBetween(0, 2_500);
        world.network().heal();
    }

    /// A node of the last release mostly returns as this one.
    private void crash(NodeId node) {
        if (random.chance(0.5)) {
            world.machine(node).kill();
        } else {
            world.machine(node).losePower();
        }
        // After a long absence the others have compacted their logs.
        runBetween(0, missing.contains("snapshot") || random.chance(0.3) ? 9_000 : 500);
        if (random.chance(0.8)) {
            releases.put(node, VersionRange.SUPPORTED);
        }
        cluster.restartAs(node, releases.get(node));
        awaitOpen();
    }

    private StorageEngine observed(StorageEngine store) {
        InvocationHandler handler =
                (_, method, arguments) -> {
                    if (method.getName().equals("bulkLoad")) {
                        missing.remove("snapshot");
                    }
                    return method.invoke(store, arguments);
                };
        return (StorageEngine)
                Proxy.newProxyInstance(
                        StorageEngine.class.getClassLoader(),
                        new Class<?>[] {StorageEngine.class},
                        handler);
    }

    private Cluster.Node anyNode() {
        List<Cluster.Node> nodes = cluster.running();
        return nodes.get(random.nextInt(nodes.size()));
    }

    private void runBetween(long minMillis, long maxMillis) {
        world.runFor(Duration.ofMillis(random.between(minMillis, maxMillis)));
    }

    private void awaitOpen() {
        assertThat(world.runUntil(cluster::isOpen, Duration.ofMinutes(1)))
                .as("the nodes open")
                .isTrue();
    }
}
