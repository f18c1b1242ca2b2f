package io.quorate.tests.sim.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.NodeStatus;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.region.SplitConfig;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.layout.NewestSection;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Administrator;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Statements;
import io.quorate.tests.sim.bank.BankKeys;
import io.quorate.tests.sim.bank.BankOpening;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/// A cluster whose nodes have a fixed capacity, with clients that insert single rows at random as fast as they can.
final class LoadedCluster implements AutoCloseable {
    /// The rows fall evenly into so many key ranges.
    private static final int RANGES = 48;

    enum Limit {
        /// A row takes processor time on its region's leader.
        CPU,
        /// A row takes time on the disk of every replica, which the appliers of a store share.
        STORAGE,
        /// Rows take no time, and regions have the sizes in `regionBytes`.
        SPACE
    }

    final SimWorld world;
    final Cluster cluster;

    /// By the regions' first keys, encoded as in the engine.
    final Map<ByteSlice, Long> regionBytes = new HashMap<>();

    private final Limit limit;
    private final long rowNanos;
    private final List<ByteSlice> committed = new ArrayList<>();
    private final SimRandom random;
    private final List<Integer> deck = new ArrayList<>();
    private int clientsPerNode;
    private int generation;
    private int clients;

    LoadedCluster(long seed, Limit limit, int rowsPerSecond, SplitConfig split) {
        world = new SimWorld(seed);
        random = world.random("ranges");
        this.limit = limit;
        rowNanos = 1_000_000_000L / rowsPerSecond;
        Cluster.Layout layout =
                new Cluster.Layout(PlacementConfig.STANDARD, 1, split, this::limited);
        cluster = new Cluster(world, Cluster.Switches.NONE, layout, this::startClients);
        cluster.collectNoGarbage();
        assertThat(world.runUntil(cluster::isOpen, Duration.ofSeconds(30))).isTrue();
    }

    /// @param regions divides 48
    void split(int regions) {
        Cluster.Node first = cluster.running().getFirst();
        for (int range = 0; range < RANGES; range += RANGES / regions) {
            ByteSlice border = key(range, "");
            world.run(
                    first.env(),
                    () ->
                            Statements.patiently(
                                    first.env(), () -> new BankOpening(first).split(border)));
        }
    }

    void growTo(int nodes) {
        Administrator administrator = new Administrator(world, cluster);
        for (int number = cluster.running().size() + 1; number <= nodes; number++) {
            NodeId spare = new NodeId(number);
            cluster.addSpare(spare);
            world.run(world.env(), () -> administrator.join(spare));
        }
        await("all nodes open", 30, cluster::isOpen);
    }

    /// Replaces the clients by so many on each node.
    void load(int perNode) {
        generation++;
        clientsPerNode = perNode;
        cluster.running().forEach(this::startClients);
    }

    double commitsPerSecond(int seconds) {
        int before = committed.size();
        world.runFor(Duration.ofSeconds(seconds));
        return (double) (committed.size() - before) / seconds;
    }

    /// The nodes that lead a region or the oracle, as each last counted.
    List<NodeId> leaders() {
        return cluster.running().stream()
                .filter(node -> statusOf(node).leaders() > 0)
                .map(Cluster.Node::id)
                .toList();
    }

    static NodeStatus statusOf(Cluster.Node node) {
        return node.raft().nodes().stream()
                .filter(each -> each.node().id().equals(node.id()))
                .findFirst()
                .orElseThrow();
    }

    long transfers() {
        return cluster.everCounted("quorate_raftstore_placement_transfers_total");
    }

    /// Until no leader has moved for three minutes. A gap near the margin for noise is closed only when the measured use
    /// happens to exceed it.
    void awaitRest() {
        long before = -1;
        for (int tries = 0; tries < 3 && before != transfers(); tries++) {
            before = transfers();
            world.runFor(Duration.ofMinutes(3));
        }
        assertThat(transfers()).as("leaders come to rest: %s", this).isEqualTo(before);
    }

    void awaitOneLeader(int seconds) {
        await("one node leads everything", seconds, () -> leaders().size() == 1);
    }

    void await(String what, int seconds, BooleanSupplier condition) {
        for (int second = 0; second < seconds && !condition.getAsBoolean(); second++) {
            world.runFor(Duration.ofSeconds(1));
        }
        assertThat(condition.getAsBoolean())
                .as("%s within %d s, seed %d: %s", what, seconds, world.seed(), this)
                .isTrue();
    }

    void assertNoCommitIsLost() {
        Cluster.Node node = cluster.running().getFirst();
        assertThat(committed).isNotEmpty();
        List<ByteSlice> keys = List.copyOf(committed);
        world.run(
                node.env(),
                () -> {
                    Transaction reader = node.transactions().begin(Statements.SNAPSHOT);
                    Statements.run(
                            reader,
                            () ->
                                    assertThat(keys)
                                            .allMatch(key -> reader.statement().get(key) != null));
                    reader.rollback();
                });
    }

    /// Each node's leaders, replicas and load.
    @Override
    public String toString() {
        return cluster.running().stream()
                .map(LoadedCluster::statusOf)
                .map(each -> each.leaders() + "/" + each.replicas() + "/" + each.load())
                .toList()
                .toString();
    }

    @Override
    public void close() {
        world.close();
    }

    private void startClients(Cluster.Node node) {
        int current = generation;
        for (int client = 0; client < clientsPerNode; client++) {
            String name = "client" + clients++;
            Runnable inserts =
                    () -> {
                        for (int row = 0; generation == current; row++) {
                            insert(node, key(nextRange(), name + "-" + row));
                        }
                    };
            node.env().tasks().start(name, inserts);
        }
    }

    /// Draws without replacement, for all clients together. A node here serves a thousand times fewer rows in a round than a
    /// real one, so independent draws would make its use vary by more than the margin that placement allows for noise.
    private int nextRange() {
        if (deck.isEmpty()) {
            IntStream.range(0, RANGES).forEach(deck::add);
        }
        Collections.swap(deck, random.nextInt(deck.size()), deck.size() - 1);
        return deck.removeLast();
    }

    private void insert(Cluster.Node node, ByteSlice key) {
        Transaction transaction = node.transactions().begin(Statements.AUTOCOMMIT);
        try {
            if (limit == Limit.CPU) {
                NodeId leader =
                        node.router()
                                .locationsOf(new KeyRange(key, key.successor()))
                                .getFirst()
                                .leader();
                world.machine(leader == null ? node.id() : leader)
                        .processor()
                        .compute(node.env(), rowNanos);
            }
            Statements.run(transaction, () -> transaction.statement().put(key, BankKeys.number(1)));
            transaction.commit(Timestamp.MAX);
            committed.add(key);
        } catch (QuorateException error) {
            transaction.rollback();
            if (!Statements.isUnknown(error)) {
                Statements.checkAborted(error);
            }
        }
    }

    static ByteSlice key(int range, String row) {
        return ByteSlice.utf8("row/%02d/%s".formatted(range, row));
    }

    private StorageEngine limited(Env env, StorageEngine engine) {
        if (limit == Limit.CPU) {
            return engine;
        }
        long[] diskFreeAtNanos = {0};
        InvocationHandler handler =
                (_, method, arguments) -> {
                    if (limit == Limit.SPACE) {
                        if (method.getName().equals("estimateBytes")
                                && arguments[0] == StorageEngine.Family.DEFAULT) {
                            return regionBytes.getOrDefault((ByteSlice) arguments[1], 0L);
                        }
                    } else if (arguments != null && arguments[0] instanceof EngineBatch batch) {
                        long rows =
                                batch.writes().stream()
                                        .filter(write ->
                                                write.family() == StorageEngine.Family.WRITE
                                                        && write.key()
                                                                .startsWith(
                                                                        NewestSection.key(
                                                                                ByteSlice.EMPTY)))
                                        .count();
                        if (rows > 0) {
                            diskFreeAtNanos[0] =
                                    Math.max(diskFreeAtNanos[0], world.nowNanos())
                                            + rows * rowNanos;
                            env.tasks().sleepNanos(diskFreeAtNanos[0] - world.nowNanos());
                        }
                    }
                    return method.invoke(engine, arguments);
                };
        return (StorageEngine)
                Proxy.newProxyInstance(
                        StorageEngine.class.getClassLoader(),
                        new Class<?>[] {StorageEngine.class},
                        handler);
    }
}
