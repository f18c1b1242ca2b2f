package io.quorate.tests.sim.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.region.SplitConfig;
import io.quorate.sim.DiskSpeed;
import io.quorate.sim.LinkQuality;
import io.quorate.sim.SimWorld;
import io.quorate.sql.QuorateSql;
import io.quorate.tests.sim.Administrator;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.tests.sim.SqlConversation;
import io.quorate.tools.tpcc.Loader;
import io.quorate.tools.tpcc.Scale;
import io.quorate.txn.api.GarbageConfig;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Simulated nodes at equal distances. Only the links take time.
final class Sites implements AutoCloseable {
    static final String SENT = "quorate_network_sent_calls_total";
    static final String SERVED = "quorate_network_served_calls_total";

    final SimWorld world = new SimWorld(1);
    private final Engines engines = new Engines(GarbageConfig.STANDARD);
    private final Cluster cluster;
    private final int count;

    interface Job {
        void run() throws SQLException, IOException;
    }

    Sites(int count) {
        this(count, SplitConfig.STANDARD, _ -> {});
    }

    /// @param configuration changes the cluster before it runs
    Sites(int count, SplitConfig splits, Consumer<Cluster> configuration) {
        this.count = count;
        cluster = new Cluster(world, splits, engines::start);
        configuration.accept(cluster);
        cluster.collectNoGarbage();
        cluster.storeBy(TpccCluster.STORES);
        cluster.tickEvery(TpccCluster.TICK_MILLIS);
        setRoundTrip(Duration.ofMillis(1));
        awaitOpen();
        Administrator administrator = new Administrator(world, cluster);
        for (int node = Cluster.NODES.size() + 1; node <= count; node++) {
            NodeId spare = new NodeId(node);
            cluster.addSpare(spare);
            world.run(world.env(), () -> administrator.join(spare));
        }
        awaitOpen();
        cluster.running()
                .forEach(node -> world.machine(node.id()).diskSpeed(new DiskSpeed(0, 0, 0)));
    }

    void setRoundTrip(Duration time) {
        long oneWay = time.toNanos() / 2;
        world.network().quality(new LinkQuality(oneWay, oneWay, 0, 0, 0, 0));
    }

    /// The oracle's node for 0, and the others in turn.
    NodeId node(int afterOracle) {
        Cluster.Node any = cluster.running().getFirst();
        world.run(any.env(), () -> any.tso().oracle().next());
        return new NodeId((any.tso().leader().value() - 1 + afterOracle) % count + 1);
    }

    List<NodeId> nodes() {
        return cluster.running().stream().map(Cluster.Node::id).toList();
    }

    Env env(NodeId node) {
        return cluster.node(node).env();
    }

    SqlConversation converse(NodeId node) {
        return world.call(env(node), () -> engines.converse(cluster.node(node)));
    }

    /// For a thread of the node.
    SimClient connect(NodeId node) {
        return new SimClient(
                engines.of(node).open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of()),
                new NodeMeter(env(node), world.machine(node).processor()));
    }

    /// Runs each line as a statement on the oracle's node.
    void execute(String script) {
        NodeId node = node(0);
        SqlConversation sql = converse(node);
        run(node, () -> script.lines().forEach(sql::execute));
    }

    void run(NodeId node, Job job) {
        world.run(
                env(node),
                () -> {
                    try {
                        job.run();
                    } catch (SQLException | IOException failure) {
                        throw new AssertionError(failure);
                    }
                });
    }

    void loadTpcc(Scale scale) {
        NodeId node = node(0);
        run(
                node,
                () -> {
                    SimClient client = connect(node);
                    Loader.load(SimJdbc.connection(client), client::copyIn, scale);
                });
    }

    /// Lets every node learn the routes of these tables, and copy those that are reference tables. It also waits out the three
    /// seconds after a hand-over in which row locks take a Raft round.
    void settle(String... tables) {
        world.runFor(Duration.ofSeconds(2));
        for (NodeId node : nodes()) {
            SqlConversation sql = converse(node);
            run(node, () -> sql.execute("SET statement_forwarding = off"));
            for (String table : tables) {
                run(node, () -> sql.execute("TABLE " + table));
            }
        }
        world.runFor(Duration.ofSeconds(2));
    }

    /// The calls that some work causes, by node and service. Those of an equally long idle time are subtracted.
    ///
    /// @param metrics [#SENT], [#SERVED] or both
    Map<NodeId, Map<String, Long>> callsOf(Runnable work, String... metrics) {
        Map<NodeId, Map<String, Long>> calls = new TreeMap<>();
        long beganNanos = world.nowNanos();
        // (after the work - before it) - (after the idle time - after the work)
        addCounters(calls, -1, metrics);
        work.run();
        addCounters(calls, 2, metrics);
        world.runFor(Duration.ofNanos(world.nowNanos() - beganNanos));
        addCounters(calls, -1, metrics);
        calls.values().forEach(byService -> byService.values().removeIf(sum -> sum == 0));
        return calls;
    }

    private void addCounters(Map<NodeId, Map<String, Long>> calls, int factor, String... metrics) {
        for (NodeId node : nodes()) {
            Map<String, Long> sums = calls.computeIfAbsent(node, _ -> new TreeMap<>());
            for (String metric : metrics) {
                env(node)
                        .metrics()
                        .countersBy(metric, "service")
                        .forEach((service, counter) ->
                                sums.merge(service, factor * counter.sum(), Long::sum));
            }
        }
    }

    private void awaitOpen() {
        assertThat(world.runUntil(cluster::isOpen, Duration.ofMinutes(1))).isTrue();
    }

    @Override
    public void close() {
        assertThat(world.halts()).isEmpty();
        world.close();
    }
}
