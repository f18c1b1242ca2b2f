package io.quorate.server.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.quorate.server.node.LocalCluster;
import io.quorate.server.node.NodeFaults;
import io.quorate.server.node.QuorateNode;
import io.quorate.testing.DefaultTier;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A scrape reports readiness and health without writing to the cluster.
@DefaultTier
final class MetricsPageTest {
    private final MetricsPage page = new MetricsPage();

    @Test
    void aScrapeCommitsNothing(@TempDir Path data) {
        try (LocalCluster cluster =
                LocalCluster.start(
                        3,
                        data,
                        1,
                        NodeFaults.NONE,
                        (_, reason, cause) -> Assertions.fail(reason, cause))) {
            cluster.listen("127.0.0.1", 0, false);
            cluster.nodes().forEach(QuorateNode::prepareLogins);
            // Background work may commit on one node, but a scrape that commits would do so on all.
            assertThat(cluster.nodes())
                    .anySatisfy(node -> {
                        double before = commits(node);
                        scrape(node);
                        assertThat(commits(node)).isEqualTo(before);
                    });

            awaitLine(cluster.nodes().getFirst(), "quorate_server_ready 1");
            awaitLine(cluster.nodes().getFirst(), "quorate_server_cluster_health 0");
            awaitLine(cluster.nodes().getFirst(), "quorate_server_cluster_spare_nodes_count 1");
            assertThat(scrape(cluster.nodes().getLast())).doesNotContain("quorate_server_cluster");
        }
    }

    private void awaitLine(QuorateNode node, String line) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (!scrape(node).contains("\n" + line)) {
            assertThat(deadline - System.nanoTime()).as(line).isPositive();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
        }
    }

    private String scrape(QuorateNode node) {
        return new String(page.render(node.monitor(), "").body(), StandardCharsets.UTF_8);
    }

    private static double commits(QuorateNode node) {
        return node.monitor().metrics().stream()
                .filter(metric -> metric.getMetadata().getName().equals("quorate_txn_committed"))
                .map(metric -> ((CounterSnapshot) metric).getDataPoints().getFirst().getValue())
                .findFirst()
                .orElseThrow();
    }
}
