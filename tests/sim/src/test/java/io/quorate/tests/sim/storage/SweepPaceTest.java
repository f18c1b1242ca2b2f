package io.quorate.tests.sim.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Priority;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.region.RegionStoreOptions;
import io.quorate.region.SplitConfig;
import io.quorate.region.api.StorageEngine;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.tests.sim.SqlConversation;
import io.quorate.txn.api.GarbageConfig;
import io.quorate.txn.api.Graveyard;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Old versions are deleted as fast as steady updates replace them, although each page of a purge
/// takes time.
final class SweepPaceTest {
    private static final int WINDOW_SECONDS = 40;
    private static final int ROWS = 1_000;
    private static final int ROWS_PER_SECOND = 100;
    private static final String SWEPT = "quorate_region_swept_versions_total";
    private static final String LAG = "quorate_region_sweep_lag_seconds";

    private final SimWorld world = new SimWorld(1);
    private final Engines engines = new Engines();
    private Duration pageTime = Duration.ofSeconds(1);
    private Cluster cluster;
    private Env gateway;
    private SqlConversation session;
    private int seconds;

    @BeforeEach
    void start() {
        Cluster.Layout layout =
                new Cluster.Layout(
                        PlacementConfig.STANDARD, 1, SplitConfig.STANDARD, this::withSlowPages);
        cluster = new Cluster(world, Cluster.Switches.NONE, layout, this::startNode);
        cluster.storeBy(RegionStoreOptions.of(Cluster.NODES.size()));
        cluster.logInSegmentsOf(1 << 20);
        cluster.collectNoGarbage();
        assertThat(world.runUntil(cluster::isOpen, Duration.ofMinutes(1))).isTrue();
        Cluster.Node node = cluster.node(Cluster.NODES.getFirst());
        gateway = node.env();
        session = world.call(gateway, () -> engines.converse(node));
        run("CREATE TABLE t (id int PRIMARY KEY, n int DEFAULT 0)");
        run("INSERT INTO t SELECT generate_series(0, %d)".formatted(ROWS - 1));
    }

    @AfterEach
    void stop() {
        world.close();
    }

    @Test
    void noVersionIsStoredTwoWindowsAfterItWasReplaced() {
        while (seconds < 5 * WINDOW_SECONDS) {
            updateForASecond();
            for (NodeId node : Cluster.NODES) {
                assertThat(metric(node, SWEPT))
                        .as("deleted on %s after %d s", node, seconds)
                        .isGreaterThanOrEqualTo(ROWS_PER_SECOND * (seconds - 2L * WINDOW_SECONDS));
                assertThat(metric(node, LAG)).isLessThan(WINDOW_SECONDS / 2);
            }
        }
    }

    @Test
    void theLagRisesWhileASweepIsTooSlowAndThenFalls() {
        NodeId node = Cluster.NODES.getFirst();
        pageTime = Duration.ofSeconds(15);
        while (seconds < 3 * WINDOW_SECONDS) {
            updateForASecond();
        }
        assertThat(metric(node, LAG)).isGreaterThan(WINDOW_SECONDS / 2);

        pageTime = Duration.ZERO;
        assertThat(world.runUntil(() -> metric(node, LAG) == 0, Duration.ofMinutes(2))).isTrue();
        assertThat(metric(node, SWEPT)).isGreaterThan(ROWS_PER_SECOND * WINDOW_SECONDS);
    }

    private void updateForASecond() {
        int first = seconds++ * ROWS_PER_SECOND % ROWS;
        run(
                "UPDATE t SET n = n + 1 WHERE id >= %d AND id < %d"
                        .formatted(first, first + ROWS_PER_SECOND));
        world.runFor(Duration.ofSeconds(1));
    }

    private void run(String statement) {
        world.run(gateway, () -> session.execute(statement));
    }

    private long metric(NodeId node, String name) {
        return cluster.node(node).env().metrics().snapshot().get(name);
    }

    private void startNode(Cluster.Node node) {
        engines.start(node);
        node.transactions()
                .collectGarbage(
                        () -> Cluster.NODES,
                        new GarbageConfig(WINDOW_SECONDS * 1_000L, 2_000_000_000L),
                        Graveyard.NONE);
    }

    /// Each page of a sweep takes one snapshot of the engine, as bulk work.
    private StorageEngine withSlowPages(Env env, StorageEngine engine) {
        InvocationHandler handler =
                (_, method, arguments) -> {
                    if (method.getName().equals("snapshot")
                            && Priority.current() == Priority.BULK) {
                        env.tasks().sleepNanos(pageTime.toNanos());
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
