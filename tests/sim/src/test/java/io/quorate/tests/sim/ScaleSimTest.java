package io.quorate.tests.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.region.SplitConfig;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.StorageEngine;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Transaction;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// Throughput against the number of nodes, where each node applies a fixed number of writes a second. Prints the
/// figures of `docs/benchmarks.md`.
@EnabledIfSystemProperty(named = "quorate.full", matches = "true")
class ScaleSimTest {
    private static final long ROW_NANOS = 20_000_000L;
    private static final int REGIONS = 48;
    private static final int CLIENTS_PER_NODE = 16;
    private static final Duration MEASURED = Duration.ofSeconds(10);

    private final SimWorld world = new SimWorld(1);
    private long committed;
    private int generation;

    @Test
    void twelveNodesCommitMoreThanThreeTimesWhatThreeDo() {
        try (world) {
            Cluster.Layout layout =
                    new Cluster.Layout(
                            PlacementConfig.STANDARD,
                            1,
                            SplitConfig.STANDARD,
                            ScaleSimTest::limited);
            Cluster cluster = new Cluster(world, Cluster.Switches.NONE, layout, _ -> {});
            assertThat(world.runUntil(cluster::isOpen, Duration.ofSeconds(30))).isTrue();
            Cluster.Node first = cluster.node(Cluster.NODES.getFirst());
            for (int region = 0; region < REGIONS; region++) {
                ByteSlice border = key(region, "");
                world.run(
                        first.env(),
                        () ->
                                Statements.patiently(
                                        first.env(), () -> new BankOpening(first).split(border)));
            }
            world.runFor(Duration.ofSeconds(45));
            long three = measure(cluster);

            Administrator administrator = new Administrator(world, cluster);
            for (int number = 4; number <= 12; number++) {
                NodeId spare = new NodeId(number);
                cluster.addSpare(spare);
                world.run(world.env(), () -> administrator.join(spare));
            }
            world.runFor(Duration.ofSeconds(150));
            long twelve = measure(cluster);
            System.out.println("commits a second: " + three + " on 3 nodes, " + twelve + " on 12");
            assertThat((double) twelve).isGreaterThanOrEqualTo(3.2 * three);
        }
    }

    /// Commits a second of clients that each insert one row at a time into a random region.
    private long measure(Cluster cluster) {
        int current = generation;
        for (Cluster.Node node : cluster.running()) {
            for (int client = 0; client < CLIENTS_PER_NODE; client++) {
                String name = current + "-" + node.id() + "-" + client;
                node.env()
                        .tasks()
                        .start(name, () -> insertWhile(node, name, () -> generation == current));
            }
        }
        world.runFor(Duration.ofSeconds(3));
        long before = committed;
        world.runFor(MEASURED);
        generation++;
        return (committed - before) / MEASURED.toSeconds();
    }

    private void insertWhile(Cluster.Node node, String name, BooleanSupplier goesOn) {
        SimRandom random = world.random(name);
        for (int row = 0; goesOn.getAsBoolean(); row++) {
            ByteSlice key = key(random.nextInt(REGIONS), name + "-" + row);
            Transaction transaction = node.transactions().begin(Statements.AUTOCOMMIT);
            try {
                Statements.run(transaction, () -> transaction.put(key, BankKeys.number(1)));
                transaction.commit(Timestamp.MAX);
                committed++;
            } catch (QuorateException error) {
                transaction.rollback();
                Statements.checkAborted(error);
            }
        }
    }

    private static ByteSlice key(int region, String row) {
        return ByteSlice.utf8("row/%02d/%s".formatted(region, row));
    }

    /// The engine takes a fixed time for each row, on the one thread that applies entries.
    private static StorageEngine limited(Env env, StorageEngine engine) {
        InvocationHandler handler =
                (_, method, arguments) -> {
                    if (arguments != null && arguments[0] instanceof EngineBatch batch) {
                        long rows =
                                batch.writes().stream()
                                        .filter(write ->
                                                write.family() == StorageEngine.Family.WRITE)
                                        .count();
                        env.tasks().sleepNanos(rows * ROW_NANOS);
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
