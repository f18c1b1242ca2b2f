package io.quorate.tests.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.testing.LongTier;
import io.quorate.testing.Prerequisite;
import io.quorate.tests.cluster.Sql;
import io.quorate.tests.cluster.Subprocess;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// The shipped alert rules in a real Prometheus, against real processes.
@Timeout(600)
@EnabledOnOs(OS.LINUX)
@LongTier
final class AlertsTest {
    private static final String MAIN = QuorateCommand.class.getName();

    @TempDir private Path directory;
    private Prometheus prometheus;
    private NodeProcesses nodes;

    @BeforeEach
    void startPrometheus(@TempDir Path home) throws IOException {
        prometheus = new Prometheus(home);
    }

    @AfterEach
    void stop() throws IOException {
        try (Prometheus _ = prometheus;
                NodeProcesses _ = nodes) {
            if (nodes != null) {
                assertThat(nodes.halts()).isEmpty();
                assertThat(prometheus.rules())
                        .contains("\"health\":\"ok\"")
                        .doesNotContain("\"health\":\"err\"");
            }
        }
    }

    @Test
    void lostNodesRaiseAlertsEvenIfTheirTargetsVanish() throws IOException {
        startHealthy(3, UnaryOperator.identity());

        nodes.kill(2);
        prometheus.awaitFiring("QuorateNodeDown");
        scrapeFirst(2);
        prometheus.awaitFiring("QuorateMembersMissing");
        prometheus.await("absent(ALERTS{severity='critical'})");

        scrapeFirst(1);
        nodes.kill(1);
        prometheus.awaitFiring(
                "QuorateMajorityDown", "QuorateNoNodeReady", "QuorateRegionsUnavailable");

        nodes.kill(0);
        prometheus.awaitFiring("QuorateNodeDown");
        prometheus.awaitFiring("QuorateMajorityDown");
        scrapeFirst(0);
        prometheus.awaitFiring("QuorateNoTargets");

        // The only target answers, but waits for a majority.
        nodes.restart(0);
        scrapeFirst(1);
        prometheus.awaitFiring("QuorateNoNodeReady", "QuorateNodeNotReady");
    }

    @Test
    void wrongClocksRaiseAlerts() throws IOException {
        ShiftedClocks clocks = new ShiftedClocks(directory, 3);
        startHealthy(3, clocks::wrap);

        clocks.shift(1, 3);
        prometheus.awaitFiring("QuorateClockOffset");

        clocks.shift(1, 1, 2);
        prometheus.await("absent(ALERTS{alertname='QuorateClockOffset'})");
        prometheus.await("count(ALERTS{alertstate='firing', alertname='QuorateClockWrong'}) == 3");

        clocks.shift(0, 1, 2, 3);
        prometheus.await("absent(ALERTS{alertname='QuorateClockWrong'})");
        prometheus.awaitFiring("QuorateOracleOffset");
    }

    @Test
    void aFrozenVolumeRaisesAlertsAndEndsNoNode() throws IOException, SQLException {
        SlowDisks disks = new SlowDisks(directory);
        startHealthy(3, disks::wrap);

        for (int node = 1; node <= 3; node++) {
            disks.stall(node);
        }
        prometheus.awaitFiring("QuorateDiskStalled", "QuorateNoNodeReady");
        prometheus.await("count(quorate_raftstore_disk_pending_sync_millis > 25000) == 3");

        for (int node = 1; node <= 3; node++) {
            disks.delay(node, Duration.ZERO);
        }
        prometheus.await("sum(quorate_server_ready) == 3");
        Sql.execute(nodes.urls().getFirst(), "CREATE TABLE thawed AS SELECT 1");
    }

    @Test
    void aStandbyThatMissesATableRaisesAnAlert(@TempDir Path data)
            throws IOException, SQLException {
        startHealthy(1, UnaryOperator.identity());
        try (NodeProcesses primary = new NodeProcesses(MAIN, 1, data, null)) {
            String shop = primary.urls().getFirst().replaceFirst("/[^/]*$", "/shop?user=quorate");
            Sql.execute(primary.urls().getFirst(), "CREATE DATABASE shop");
            Sql.execute(shop, "CREATE TABLE sale (id int PRIMARY KEY)");
            List<String> create =
                    List.of(
                            "standby",
                            "create",
                            "--source=" + shop,
                            "--url=" + nodes.urls().getFirst(),
                            "--pg-bin=" + Prerequisite.POSTGRES15.require());
            Subprocess.run(0, new ProcessBuilder(NodeProcesses.commandLine(MAIN, create)));
            prometheus.await(
                    "timestamp(quorate_sql_subscriptions_incomplete) * 1000 > %d and quorate_sql_subscriptions_incomplete == 0"
                            .formatted(System.currentTimeMillis()));

            Sql.execute(shop, "CREATE TABLE refund (id int PRIMARY KEY)");
            prometheus.awaitFiring("QuorateSubscriptionIncomplete");
        }
    }

    /// Starts a cluster, and waits for several scrapes in which no alert fires or is pending. The machine's disk may really be low.
    private void startHealthy(int count, UnaryOperator<List<String>> wrapper) throws IOException {
        nodes =
                new NodeProcesses(
                        arguments -> wrapper.apply(NodeProcesses.commandLine(MAIN, arguments)),
                        count,
                        directory,
                        null,
                        false);
        scrapeFirst(count);
        prometheus.await(
                "sum(quorate_server_ready offset 7s) == %d unless count(count_over_time(ALERTS{alertname!='QuorateDiskLow'}[7s]))"
                        .formatted(count));
    }

    private void scrapeFirst(int count) throws IOException {
        prometheus.scrape(IntStream.range(0, count).mapToObj(nodes::httpPort).toList());
    }
}
