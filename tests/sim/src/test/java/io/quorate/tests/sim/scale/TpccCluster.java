package io.quorate.tests.sim.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.check.Check;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.region.RegionStoreOptions;
import io.quorate.region.SplitConfig;
import io.quorate.sim.LinkQuality;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.sql.QuorateSql;
import io.quorate.tests.sim.Administrator;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.tools.tpcc.Conditions;
import io.quorate.tools.tpcc.Loader;
import io.quorate.tools.tpcc.Scale;
import io.quorate.tools.tpcc.Terminal;
import io.quorate.tools.tpcc.TransactionType;
import io.quorate.txn.api.GarbageConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A cluster of nodes with a fixed capacity, and the workload on it. Warehouses and terminals grow with the nodes.
final class TpccCluster implements AutoCloseable {
    /// Of placement and of splits. A node commits one or two transactions in it.
    static final Duration ROUND = Duration.ofMillis(200);

    private static final int WAREHOUSES_PER_NODE = 4;
    private static final int TERMINALS_PER_WAREHOUSE = 3;

    /// Enough that two orders seldom want the same stock.
    private static final int ITEMS = 1_000;

    private static final int CUSTOMERS = 5;

    /// A fifth of what a node serves, as in a real cluster.
    private static final int REQUESTS_PER_SECOND_MAX = 70;

    static final int TICK_MILLIS = 100;

    /// Caches that hold the data, and few flushes.
    static final RegionStoreOptions STORES =
            new RegionStoreOptions(
                    5_000_000_000L, 10_000_000_000L, 4 << 20, 32 << 20, 256, 32 << 20);

    /// A local network, slowed as the nodes are, so that as many timestamps share a call as in a real cluster.
    private static final LinkQuality NETWORK =
            new LinkQuality(50_000L * Work.SLOWDOWN, 100_000L * Work.SLOWDOWN, 0, 0, 0, 0);

    final SimWorld world;
    final Cluster cluster;
    private final Engines engines = new Engines(GarbageConfig.STANDARD);
    private final Map<NodeId, NodeMeter> meters = new TreeMap<>();
    private final Scale scale;
    private long commits;
    private long retries;
    private int runningTerminals;
    private boolean isStopping;

    private interface Job {
        void run(SimClient client) throws SQLException, IOException;
    }

    TpccCluster(long seed, int nodes) {
        world = new SimWorld(seed);
        scale = new Scale(WAREHOUSES_PER_NODE * nodes, ITEMS, CUSTOMERS);
        PlacementConfig placement = PlacementConfig.STANDARD;
        Cluster.Layout layout =
                new Cluster.Layout(
                        placement.withMillis((int) ROUND.toMillis(), placement.goneMillis()),
                        1,
                        new SplitConfig(
                                SplitConfig.STANDARD.regionBytesMax(),
                                REQUESTS_PER_SECOND_MAX,
                                ROUND.toNanos()),
                        (env, engine) -> meterOf(env.node()).metered(engine));
        cluster = new Cluster(world, Cluster.Switches.NONE, layout, engines::start);
        cluster.wrapEnvs(this::metered);
        cluster.storeBy(STORES);
        cluster.collectNoGarbage();
        cluster.tickEvery(TICK_MILLIS);
        cluster.replicateBy(engines::policyOf);
        cluster.mergeBy(engines::mergePolicyOf);
        awaitOpen();
        Administrator administrator = new Administrator(world, cluster);
        for (int number = Cluster.NODES.size() + 1; number <= nodes; number++) {
            NodeId spare = new NodeId(number);
            cluster.addSpare(spare);
            world.run(world.env(), () -> administrator.join(spare));
        }
        awaitOpen();
    }

    /// Takes no processor time, so it gives placement no reason to act.
    void load() {
        runOnFirstNode(client -> {
            try (Connection connection = SimJdbc.connection(client)) {
                Loader.load(connection, client::copyIn, scale);
            }
        });
    }

    /// Deals out the terminals as a load balancer would: those of one warehouse connect to different nodes.
    void startTerminals() {
        world.network().quality(NETWORK);
        meters.values().forEach(NodeMeter::start);
        List<Cluster.Node> nodes = cluster.running();
        SimRandom seeds = world.random("terminals");
        runningTerminals = TERMINALS_PER_WAREHOUSE * scale.warehouses();
        for (int i = 0; i < runningTerminals; i++) {
            int number = i;
            long seed = seeds.nextLong();
            Cluster.Node node = nodes.get((number + number / scale.warehouses()) % nodes.size());
            Job job = client -> runTerminal(client, number, seed);
            node.env().tasks().start("terminal" + number, () -> run(node, job));
        }
    }

    void stopTerminals() {
        isStopping = true;
        assertThat(world.runUntil(() -> runningTerminals == 0, Duration.ofMinutes(2)))
                .as("the terminals end their transactions")
                .isTrue();
    }

    void assertConsistent() {
        runOnFirstNode(client -> {
            StringWriter report = new StringWriter();
            boolean holds = Conditions.check(SimJdbc.connection(client), new PrintWriter(report));
            assertThat(holds).as("%s", report).isTrue();
        });
        assertThat(world.halts()).isEmpty();
    }

    long commits() {
        return commits;
    }

    long retries() {
        return retries;
    }

    /// On all nodes so far.
    long count(Work work) {
        return meters.values().stream().mapToLong(meter -> meter.count(work)).sum();
    }

    @Override
    public void close() {
        world.close();
    }

    private void runTerminal(SimClient client, int number, long seed) throws SQLException {
        try (Terminal terminal = new Terminal(SimJdbc.connection(client), scale, number, seed)) {
            while (!isStopping) {
                Terminal.Completed done = terminal.runNext();
                retries += done.retries();
                if (done.type() != TransactionType.NEW_ORDER || done.order().isPresent()) {
                    commits++;
                }
            }
        }
        runningTerminals--;
    }

    private void runOnFirstNode(Job job) {
        Cluster.Node node = cluster.running().getFirst();
        world.run(node.env(), () -> run(node, job));
    }

    /// Any error but a conflict fails the test, as it ends a real run.
    private void run(Cluster.Node node, Job job) {
        try {
            job.run(
                    new SimClient(
                            engines.of(node.id())
                                    .open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of()),
                            meterOf(node.id())));
        } catch (SQLException | IOException failure) {
            throw new AssertionError(failure);
        }
    }

    private Env metered(Env machine) {
        NodeMeter meter = new NodeMeter(machine, world.machine(machine.node()).processor());
        meters.put(machine.node(), meter);
        return new MeteredEnv(machine, meter);
    }

    private NodeMeter meterOf(NodeId node) {
        return Check.present(meters.get(node), "a node that has started has a meter");
    }

    private void awaitOpen() {
        assertThat(world.runUntil(cluster::isOpen, Duration.ofMinutes(1))).isTrue();
    }
}
