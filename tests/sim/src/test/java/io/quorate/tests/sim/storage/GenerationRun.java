package io.quorate.tests.sim.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Tasks;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.raftstore.api.SnapshotConfig;
import io.quorate.region.SplitConfig;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.FamilyRanges;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.layout.Generation;
import io.quorate.region.layout.VersionEngine;
import io.quorate.region.layout.VersionSnapshot;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.tests.sim.LeaderMover;
import io.quorate.tests.sim.SlowReads;
import io.quorate.tests.sim.Statements;
import io.quorate.tests.sim.bank.BankOpening;
import io.quorate.txn.api.GarbageConfig;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/// One seed: writers change rows while the stores begin and drop generations under splits,
/// merges, Raft snapshots and crashes.
final class GenerationRun implements AutoCloseable {
    private static final long WINDOW_MILLIS = 2_000;
    private static final String MERGES = "quorate_region_merges_total";
    private static final String INGESTED = "quorate_region_ingested_pages_total";

    private final SimWorld world;
    private final SimRandom random;
    private final Engines engines = new Engines(new GarbageConfig(WINDOW_MILLIS, 250_000_000L));
    private final Cluster cluster;
    private final Map<NodeId, StorageEngine> stores = new TreeMap<>();
    private final List<ModelledRows> tables = new ArrayList<>();
    private final List<Tasks.Task> writers = new ArrayList<>();

    /// What has yet to happen.
    private final Set<String> missing = new TreeSet<>();

    private boolean isWriting = true;

    GenerationRun(long seed) {
        world = new SimWorld(seed);
        world.varyShortcuts();
        random = world.random("generations");
        SplitConfig splits = new SplitConfig(2_000_000, 0, 200_000_000L, 2_000_000_000L);
        cluster =
                new Cluster(
                        world,
                        Cluster.Switches.NONE,
                        new Cluster.Layout(PlacementConfig.STANDARD, 1, splits, this::observed),
                        engines::start);
        cluster.collectNoGarbage();
        SlowReads.bySeed(world, cluster);
        cluster.sendSnapshotsBy(new SnapshotConfig(64 << 20, 333, 64 << 10, 64 << 20, 4, 60_000));
        cluster.mergeBy(_ -> (_, _, _) -> true);
        awaitOpen();
    }

    void startWriters() {
        for (String prefix : List.of("w0/", "w1/")) {
            ModelledRows table = new ModelledRows(world, cluster, prefix, missing::remove);
            tables.add(table);
            world.run(world.env(), table::change);
            writers.add(world.env().tasks().start(prefix, () -> write(table)));
        }
        await(
                "all stores begin generations",
                () -> stores.values().stream().allMatch(GenerationRun::usesGenerations));
    }

    /// Goes on until everything has happened.
    void disturb() {
        missing.addAll(List.of(MERGES, INGESTED, "snapshot", "replica check"));
        missing.addAll(List.of("old read", "incremental export"));
        for (NodeId node : Cluster.NODES) {
            missing.add("drop on " + node);
            missing.add("read across generations on " + node);
        }
        Map<String, Long> before = new TreeMap<>();
        List.of(MERGES, INGESTED).forEach(name -> before.put(name, cluster.everCounted(name)));
        for (int round = 0; round < 3 || !missing.isEmpty(); round++) {
            assertThat(round).as("rounds without %s", missing).isLessThan(30);
            split();
            moveLeader();
            readFor(random.between(1_000, 4_000));
            compareChecksums();
            crash(Cluster.NODES.get(random.nextInt(3)));
            before.forEach((name, count) -> {
                if (cluster.everCounted(name) > count) {
                    missing.remove(name);
                }
            });
        }
    }

    /// Stops the writers. Only the live rows may stay.
    void finish() {
        isWriting = false;
        world.run(world.env(), () -> writers.forEach(Tasks.Task::join));
        await(
                "all history expires",
                () -> stores.values().stream().allMatch(this::hasOnlyLiveRows));
        world.run(world.env(), () -> tables.forEach(ModelledRows::checkPresent));
        cluster.running().forEach(this::compareReads);
        await("all replicas are compared", this::compareChecksums);
        stores.values().forEach(this::checkValues);
        assertThat(cluster.everCounted("quorate_region_replica_rebuilds_total")).isZero();
        assertThat(world.halts()).isEmpty();
    }

    @Override
    public void close() {
        world.close();
    }

    private void write(ModelledRows table) {
        while (isWriting) {
            switch (random.nextInt(40)) {
                case 0 -> {
                    if (table.keys().size() < 200 || missing.contains(INGESTED)) {
                        table.append();
                    }
                }
                case 1, 2, 3 -> table.checkPast();
                case 4, 5, 6, 7, 8, 9, 10, 11 -> table.lockAndChange();
                default -> table.change();
            }
            // A long pause leaves regions that are not collected again.
            long pauseMillis = random.between(0, random.chance(0.02) ? 3 * WINDOW_MILLIS : 300);
            world.env().tasks().sleepNanos(pauseMillis * 1_000_000);
        }
    }

    /// Lets time pass, and has a node compare its reads every few hundred milliseconds.
    private void readFor(long millis) {
        long endNanos = world.nowNanos() + millis * 1_000_000;
        while (world.nowNanos() < endNanos) {
            world.runFor(Duration.ofMillis(random.between(100, 900)));
            compareReads(anyNode());
        }
    }

    private void compareReads(Cluster.Node node) {
        ReplicaReads reads = new ReplicaReads(node, cluster.regionsOf(node.id()), WINDOW_MILLIS);
        StorageEngine store = Objects.requireNonNull(stores.get(node.id()));
        world.run(
                node.env(),
                () -> {
                    for (ModelledRows table : tables) {
                        List<Generation> closed = new VersionEngine(store).closedGenerations();
                        reads.compare(
                                table,
                                at -> {
                                    // Two closed generations and the open one are later.
                                    if (closed.size() > 1
                                            && at.isBefore(
                                                    closed.get(closed.size() - 2).newest())) {
                                        missing.remove("read across generations on " + node.id());
                                    }
                                });
                    }
                });
    }

    private boolean compareChecksums() {
        boolean isComplete = ReplicaComparison.run(world, cluster, engines);
        if (isComplete) {
            missing.remove("replica check");
        }
        return isComplete;
    }

    private void split() {
        Cluster.Node node = anyNode();
        ByteSlice border = tables.get(random.nextInt(tables.size())).anyKey();
        world.run(
                node.env(),
                () -> Statements.patiently(node.env(), () -> new BankOpening(node).split(border)));
    }

    private void moveLeader() {
        Cluster.Node node = anyNode();
        world.call(node.env(), () -> new LeaderMover(node, random).move());
    }

    private void crash(NodeId node) {
        if (random.chance(0.5)) {
            world.machine(node).kill();
        } else {
            world.machine(node).losePower();
        }
        // After a long absence the others have compacted their logs.
        boolean isLong = missing.contains("snapshot") || random.chance(0.2);
        world.runFor(Duration.ofMillis(isLong ? 6_000 : random.between(0, 500)));
        cluster.restartAs(node, VersionRange.SUPPORTED);
        awaitOpen();
        compareReads(cluster.node(node));
    }

    /// Returns whether a store has no history, no deletion marker and no lock of the tables.
    private boolean hasOnlyLiveRows(StorageEngine store) {
        VersionEngine engine = new VersionEngine(store);
        if (engine.historyBytes() > 0) {
            return false;
        }
        List<ByteSlice> others = new ArrayList<>();
        try (VersionSnapshot now = engine.snapshot()) {
            for (ModelledRows table : tables) {
                FamilyRanges.forEach(now, Family.LOCK, table.range(), (key, _) -> others.add(key));
                FamilyRanges.forEach(
                        now,
                        Family.WRITE,
                        table.range(),
                        (key, record) -> {
                            if (!WriteRecord.isPut(record)) {
                                others.add(key);
                            }
                        });
            }
        }
        return others.isEmpty();
    }

    /// Checks that a store has one record for each row, and no long value without its record.
    private void checkValues(StorageEngine store) {
        try (VersionSnapshot now = new VersionEngine(store).snapshot()) {
            for (ModelledRows table : tables) {
                List<ByteSlice> keys = new ArrayList<>();
                List<ByteSlice> referred = new ArrayList<>();
                List<ByteSlice> values = new ArrayList<>();
                FamilyRanges.forEach(
                        now,
                        Family.WRITE,
                        table.range(),
                        (key, record) -> {
                            keys.add(VersionKey.userKey(key));
                            if (WriteRecord.refersToValue(record)) {
                                referred.add(
                                        VersionKey.encode(
                                                keys.getLast(),
                                                WriteRecord.decode(record).start()));
                            }
                        });
                FamilyRanges.forEach(
                        now, Family.DEFAULT, table.range(), (key, _) -> values.add(key));
                assertThat(keys).isEqualTo(List.copyOf(table.history().getLast().rows().keySet()));
                assertThat(values).as("the stored long values").isEqualTo(referred);
            }
        }
    }

    private StorageEngine observed(Env env, StorageEngine store) {
        stores.put(env.node(), store);
        InvocationHandler handler =
                (_, method, arguments) -> {
                    if (method.getName().equals("bulkLoad") && usesGenerations(store)) {
                        missing.remove("snapshot");
                    }
                    if (method.getName().equals("discardRange")
                            && arguments[1] instanceof ByteSlice lower
                            && Generation.isInKeySpace(lower)
                            && lower.length() < Generation.PREFIX_BYTES) {
                        missing.remove("drop on " + env.node());
                    }
                    return method.invoke(store, arguments);
                };
        return (StorageEngine)
                Proxy.newProxyInstance(
                        StorageEngine.class.getClassLoader(),
                        new Class<?>[] {StorageEngine.class},
                        handler);
    }

    private static boolean usesGenerations(StorageEngine store) {
        return new VersionEngine(store).usesGenerations();
    }

    private Cluster.Node anyNode() {
        List<Cluster.Node> nodes = cluster.running();
        return nodes.get(random.nextInt(nodes.size()));
    }

    private void awaitOpen() {
        assertThat(world.runUntil(cluster::isOpen, Duration.ofMinutes(1)))
                .as("the nodes open")
                .isTrue();
    }

    private void await(String what, BooleanSupplier condition) {
        for (int checks = 0; !condition.getAsBoolean(); checks++) {
            assertThat(checks).as("%s; halts: %s", what, world.halts()).isLessThan(400);
            world.runFor(Duration.ofMillis(200));
        }
    }
}
