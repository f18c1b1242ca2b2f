package io.quorate.tests.sim.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.region.SplitConfig;
import io.quorate.server.monitor.NodeMonitor;
import io.quorate.server.monitor.Overview;
import io.quorate.sql.QuorateSql;
import io.quorate.tests.sim.Cluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What the monitor of node 2 reports when other nodes fail.
class NodeMonitorSimTest extends SqlOnNodes {
    private static final NodeId WATCHER = new NodeId(2);

    NodeMonitorSimTest() {
        super(SplitConfig.STANDARD);
    }

    @Test
    void theLossOfALeaderIsAnEventAndTheOverviewNeedsNoMajority() {
        Cluster.Node node = cluster.node(WATCHER);
        QuorateSql engine = engines.of(WATCHER);
        NodeMonitor monitor =
                world.call(
                        node.env(),
                        () ->
                                new NodeMonitor(
                                        node.env(),
                                        engine,
                                        engine.startHistory(() -> false),
                                        node.transactions(),
                                        node.tso().registry(),
                                        null,
                                        () -> true,
                                        () -> false,
                                        () -> false,
                                        () -> false));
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
}
