package io.quorate.tests.sim.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.region.SplitConfig;
import io.quorate.server.monitor.NodeMonitor;
import io.quorate.server.monitor.Overview;
import io.quorate.sql.QuorateSql;
import io.quorate.tests.sim.Cluster;
import io.quorate.txn.internal.TransactionManager;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/// What the monitor of node 2 reports when other nodes fail, or commits are slow.
class NodeMonitorSimTest extends SqlOnNodes {
    private static final NodeId WATCHER = new NodeId(2);

    NodeMonitorSimTest() {
        super(SplitConfig.STANDARD);
    }

    @Test
    void theLossOfALeaderIsAnEventAndTheOverviewNeedsNoMajority() {
        Cluster.Node node = cluster.node(WATCHER);
        QuorateSql engine = engines.of(WATCHER);
        NodeMonitor monitor = startMonitor(node.transactions());
        sql(2, "SELECT 1", "SELECT count(*) FROM t");
        world.runFor(Duration.ofSeconds(5));
        world.machine(new NodeId(1)).kill();
        world.machine(new NodeId(3)).kill();
        world.runFor(Duration.ofSeconds(15));

        assertThat(world.call(node.env(), engine::clusterEvents))
                .filteredOn(event -> event.kind().equals("failover"))
                .singleElement()
                .asString()
                .contains("node 1 stopped answering while it led");
        List<Overview.Point> load = world.call(node.env(), () -> monitor.overview(300)).load();
        assertThat(load).hasSizeGreaterThanOrEqualTo(20);
        assertThat(load.stream().mapToLong(Overview.Point::statements).sum()).isEqualTo(2);
    }

    @Test
    void readinessTellsSlowFromDown() {
        AtomicLong delaySeconds = new AtomicLong(10);
        NodeMonitor monitor = startMonitor(delayed(delaySeconds));
        world.runFor(Duration.ofSeconds(3));
        assertStaysReady(monitor);
        world.machine(new NodeId(3)).kill();
        assertStaysReady(monitor);

        delaySeconds.set(45);
        await("a commit hangs", () -> whyNotReady(monitor).contains("within 30 s"));
        delaySeconds.set(10);
        await("a commit succeeds", () -> whyNotReady(monitor).isEmpty());

        world.machine(new NodeId(1)).kill();
        await("the node is down", Duration.ofSeconds(10), () -> !whyNotReady(monitor).isEmpty());
    }

    private void assertStaysReady(NodeMonitor monitor) {
        for (int check = 0; check < 8; check++) {
            long beganNanos = world.nowNanos();
            assertThat(whyNotReady(monitor)).isEmpty();
            assertThat(world.nowNanos() - beganNanos).isLessThan(Duration.ofSeconds(1).toNanos());
            world.runFor(Duration.ofSeconds(2));
        }
    }

    private String whyNotReady(NodeMonitor monitor) {
        return world.call(
                cluster.node(WATCHER).env(),
                () -> Objects.requireNonNullElse(monitor.whyNotReady(), ""));
    }

    /// Transactions that wait before they begin, as on an overloaded node with fast disks and links.
    private TransactionManager delayed(AtomicLong seconds) {
        Cluster.Node node = cluster.node(WATCHER);
        InvocationHandler delaying =
                (_, method, arguments) -> {
                    if (method.getName().equals("begin")) {
                        node.env().tasks().sleepNanos(Duration.ofSeconds(seconds.get()).toNanos());
                    }
                    return method.invoke(node.transactions(), arguments);
                };
        return (TransactionManager)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {TransactionManager.class},
                        delaying);
    }

    private NodeMonitor startMonitor(TransactionManager transactions) {
        Cluster.Node node = cluster.node(WATCHER);
        QuorateSql engine = engines.of(WATCHER);
        return world.call(
                node.env(),
                () ->
                        new NodeMonitor(
                                node.env(),
                                engine,
                                engine.startHistory(() -> false),
                                transactions,
                                node.tso().meta(),
                                () -> true,
                                () -> false,
                                () -> false,
                                () -> false));
    }
}
