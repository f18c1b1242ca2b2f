package io.quorate.tests.sim.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Tasks;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.raftstore.api.SnapshotConfig;
import io.quorate.region.SplitConfig;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.testing.MemoryEngine;
import io.quorate.region.testing.OldLayout;
import io.quorate.server.recovery.Recovery;
import io.quorate.server.recovery.Survivor;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.tests.sim.Statements;
import io.quorate.tests.sim.bank.BankOpening;
import io.quorate.txn.api.GarbageConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/// One seed: nodes crash under writers, and return with their rows in the layout of cluster version 3.
/// Each converts them, and then replays its log and catches up.
final class ConversionRun implements AutoCloseable {
    private static final NodeId RECOVERED = new NodeId(4);
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private static final List<String> COUNTERS =
            List.of(
                    "quorate_region_converted_bytes_total",
                    "quorate_region_merges_total",
                    "quorate_region_ingested_pages_total",
                    "quorate_region_swept_versions_total");

    private final SimWorld world;
    private final SimRandom random;
    private final Engines engines = new Engines(new GarbageConfig(2_000, 1_000_000_000L));
    private final Cluster cluster;

    private final List<ModelledRows> tables = new ArrayList<>();
    private final List<Tasks.Task> writers = new ArrayList<>();

    /// What has yet to happen .
    private final Set<String> missing = new TreeSet<>();

    private boolean isWriting = true;

    ConversionRun(long seed) {
        world = new SimWorld(seed);
        world.varyShortcuts();
        random = world.random("conversion");
        SplitConfig splits = new SplitConfig(2_000_000, 0, 200_000_000L, 2_000_000_000L);
        cluster =
                new Cluster(
                        world,
                        Cluster.Switches.NONE,
                        new Cluster.Layout(
                                PlacementConfig.STANDARD, 1, splits, (_, store) -> observed(store)),
                        engines::start);
        cluster.collectNoGarbage();
        cluster.sendSnapshotsBy(new SnapshotConfig(64 << 20, 333, 64 << 10, 64 << 20, 4, 60_000));
        cluster.mergeBy(_ -> (_, _, _) -> true);
        awaitOpen();
    }

    void startWriters() {
        for (String prefix : List.of("w0/", "w1/", "w2/")) {
            ModelledRows table = fill(prefix, 1);
            writers.add(world.env().tasks().start(prefix, () -> write(table)));
        }
        fill("w9/", 9);
    }

    /// Goes on until everything has happened.
    void disturb() {
        missing.addAll(COUNTERS);
        missing.addAll(
                List.of("split", "snapshot", "old read", "incremental export", "replica check"));
        Map<String, Long> before = new TreeMap<>();
        COUNTERS.forEach(name -> before.put(name, cluster.everCounted(name)));
        for (int round = 0; round < 4 || !missing.isEmpty(); round++) {
            assertThat(round).as("rounds without %s", missing).isLessThan(20);

            split();
            world.runFor(Duration.ofMillis(random.between(0, 4_000)));
            checkReplicas();
            crash(Cluster.NODES.get(random.nextInt(3)));
            before.forEach((name, count) -> {
                if (cluster.everCounted(name) > count) {
                    missing.remove(name);
                }
            });
        }
    }

    /// Loses two nodes, and starts a new cluster from the third one's files.
    void recover() {
        stopWriters();
        world.runFor(Duration.ofSeconds(12));
        for (NodeId node : Cluster.NODES) {
            world.machine(node).losePower();
            cluster.retire(node);
            world.machine(node).restart();
        }
        NodeId last = Cluster.NODES.getLast();
        OldLayout.rewrite(new MemoryEngine(cluster.storageOf(last)));
        cluster.addSpare(RECOVERED);
        Env target = world.machine(RECOVERED).env();
        Survivor survivor =
                new Survivor(last.toString(), world.machine(last).env(), () -> copyOf(last));
        world.run(
                target,
                () -> {
                    try (Recovery recovery = new Recovery(List.of(survivor), false)) {
                        recovery.carryOut(
                                target,
                                () -> new MemoryEngine(cluster.storageOf(RECOVERED)),
                                _ -> {});
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
        cluster.losePowerAndRestart(RECOVERED);
        cluster.admitted(RECOVERED, ClusterMap.EMPTY);
        awaitOpen();
        checkRows();
    }

    void finish() {
        stopWriters();
        checkRows();
        await("all replicas are compared", this::checkReplicas);
        assertThat(cluster.everCounted("quorate_region_replica_rebuilds_total")).isZero();
        assertThat(world.halts()).isEmpty();
    }

    @Override
    public void close() {
        world.close();
    }

    private StorageEngine copyOf(NodeId node) {
        return new MemoryEngine(cluster.storageOf(node).copy());
    }

    private ModelledRows fill(String prefix, int pages) {
        ModelledRows table = new ModelledRows(world, cluster, prefix, missing::remove);
        tables.add(table);
        world.run(
                world.env(),
                () -> {
                    for (int i = 0; i < pages; i++) {
                        table.append();
                    }
                    for (int i = 0; i < 15; i++) {
                        table.change();
                    }
                });
        return table;
    }

    private void write(ModelledRows table) {
        while (isWriting) {
            switch (random.nextInt(30)) {
                case 0 -> table.append();
                case 1, 2, 3, 4 -> table.checkPast();
                case 5 -> table.checkPresent();
                default -> table.change();
            }
            world.env().tasks().sleepNanos(random.between(0, 400_000_000));
        }
    }

    private void stopWriters() {
        isWriting = false;
        world.run(world.env(), () -> writers.forEach(Tasks.Task::join));
    }

    private void checkRows() {
        world.run(world.env(), () -> tables.forEach(ModelledRows::checkPresent));
    }

    private void split() {
        Cluster.Node node = cluster.running().getFirst();
        ByteSlice border = tables.get(random.nextInt(tables.size())).anyKey();
        world.run(
                node.env(),
                () -> Statements.patiently(node.env(), () -> new BankOpening(node).split(border)));
        missing.remove("split");
    }

    private void crash(NodeId node) {
        if (random.chance(0.5)) {
            world.machine(node).kill();
        } else {
            world.machine(node).losePower();
        }
        // After a long absence the others have compacted their logs.
        boolean isLong = missing.contains("snapshot");
        world.runFor(Duration.ofMillis(isLong ? 6_000 : random.between(0, 500)));
        OldLayout.rewrite(new MemoryEngine(cluster.storageOf(node)));
        cluster.restartAs(node, VersionRange.SUPPORTED);
        awaitOpen();
    }

    /// Whether all replicas could be compared. None may differ.
    private boolean checkReplicas() {
        boolean isComplete = ReplicaComparison.run(world, cluster, engines);
        if (isComplete) {
            missing.remove("replica check");
        }
        return isComplete;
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

    private void awaitOpen() {
        assertThat(world.runUntil(cluster::isOpen, MINUTE)).as("the nodes open").isTrue();
    }

    private void await(String what, BooleanSupplier condition) {
        for (int looks = 0; !condition.getAsBoolean(); looks++) {
            assertThat(looks).as("%s; halts: %s", what, world.halts()).isLessThan(300);
            world.runFor(Duration.ofMillis(200));
        }
    }
}
