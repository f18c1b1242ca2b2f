package io.quorate.tests.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.raftstore.internal.health.HealthReport.Level;
import io.quorate.server.cli.QuorateCommand;
import io.quorate.server.status.ClusterStatus;
import io.quorate.testing.LongTier;
import io.quorate.tests.cluster.Await;
import io.quorate.tests.cluster.Http;
import io.quorate.tests.cluster.Sql;
import io.quorate.tests.cluster.Subprocess;
import io.quorate.tools.bank.cluster.NodeProcesses;
import io.quorate.tools.bank.cluster.PeerRelays;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Slow disks and bad links on three real processes. `home` leads everything when a test begins, and `a` and `b` are the
/// other nodes. The simulator checks how soon leaders move; these tests print it.
@Timeout(600)
@EnabledOnOs(OS.LINUX)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@LongTier
final class PartialFailuresTest {
    private static final String MAIN = QuorateCommand.class.getName();
    private static final List<Integer> ALL = List.of(1, 2, 3);

    private PeerRelays links;
    private SlowDisks disks;
    private NodeProcesses nodes;
    private long updates;
    private int home;
    private int a;
    private int b;

    @BeforeAll
    void start(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws IOException, SQLException {
        disks = new SlowDisks(directory);
        nodes =
                new NodeProcesses(
                        arguments -> disks.wrap(NodeProcesses.commandLine(MAIN, arguments)),
                        3,
                        directory,
                        null,
                        true);
        links = nodes.links();
        Sql.execute(url(1), "CREATE TABLE counter (id int PRIMARY KEY, n bigint)");
        Sql.execute(url(1), "INSERT INTO counter VALUES (1, 0), (2, 0), (3, 0)");
        Sql.execute(url(1), "ALTER TABLE counter SPLIT AT (2)");
        assertServe(ALL);
    }

    @BeforeEach
    void findHome() {
        Await.until(
                "the cluster is healthy, and one node leads",
                180,
                () -> {
                    ClusterStatus status = status(1);
                    home = onlyLeader(status);
                    return home != 0
                            && status.level() == Level.HEALTHY
                            && ALL.stream()
                                    .allMatch(node -> status.get(node, "avoided_for") == null);
                });
        a = home == 1 ? 2 : 1;
        b = home == 3 ? 2 : 3;
    }

    @AfterEach
    void repair() throws IOException {
        links.heal();
        for (int node : ALL) {
            disks.delay(node, Duration.ZERO);
        }
    }

    @AfterAll
    void stop() {
        nodes.close();
    }

    @Test
    void aClusterOfSlowDisksStaysUp() throws Exception {
        for (int millis : List.of(700, 1500)) {
            for (int node : ALL) {
                disks.delay(node, Duration.ofMillis(millis));
            }
            for (int round = 0; round < 4; round++) {
                assertServe(ALL);
            }
            for (int node : ALL) {
                assertThat(get(node, "/health/ready")).startsWith("200");
                assertThat((Double) status(home).get(node, "sync_ms")).isGreaterThan(0.9 * millis);
            }
            assertThat(onlyLeader(status(home))).as("no node is better off").isEqualTo(home);
        }
        String status = quorate(3, "status", "--check");
        for (int node : ALL) {
            assertThat(status).contains("the disk of node " + node + " is slow");
            assertThat(nodes.said(node - 1)).containsPattern("WARN.*disk.*slow");
        }
    }

    @Test
    void aDrainIsRefusedWhileTheOtherNodesAreDisconnected() throws Exception {
        String broken = "the link between nodes " + a + " and " + b + " is broken";
        links.cut(a, b);
        assertThat(status(home).riskOfStopping(home)).as("at once").isEqualTo(broken);
        assertThat(quorate(3, "status", "--check")).contains("degraded", broken);
        assertThat(quorate(1, "drain", "" + home)).contains("not safe", broken);
        assertServe(ALL);
    }

    @Test
    void aDrainFailsIfALinkBreaksMeanwhile() throws Exception {
        FutureTask<String> drain = new FutureTask<>(() -> quorate(1, "drain", "" + home));
        try (Connection client = DriverManager.getConnection(url(home));
                Statement statement = client.createStatement()) {
            statement.execute("BEGIN");
            Thread.startVirtualThread(drain);
            Await.until("the drain waits", () -> get(home, "/health/ready").contains("draining"));
            links.cut(a, b);
        }
        String output = drain.get();
        quorate(0, "drain", "" + home, "--cancel");
        assertThat(output).contains("not safe", "is broken").doesNotContain("can be stopped");
    }

    @Test
    void leadersMoveToTheNodeThatReachesBothOthers() throws Exception {
        links.cut(home, a);
        awaitTimed("leaders move after a cut", () -> onlyLeader(status(b)) == b);
        assertServe(ALL);
        for (int node : ALL) {
            Await.until(
                    "node " + node + " is ready",
                    () -> get(node, "/health/ready").startsWith("200"));
        }
        Sql.execute(url(a), "CREATE TABLE made_during_cut (id int PRIMARY KEY)");
        Sql.execute(url(home), "DROP TABLE made_during_cut");
        assertThat(onlyLeader(status(b))).isEqualTo(b);
    }

    @Test
    void leadersLeaveANodeWithSlowLinks() throws Exception {
        links.delay(home, a, Duration.ofMillis(200));
        links.delay(home, b, Duration.ofMillis(200));
        awaitTimed(
                "leaders leave slow links",
                () -> Objects.equals(status(a).get(home, "leaders"), 0));
        for (int round = 0; round < 5; round++) {
            assertServe(ALL);
        }
        assertThat(get(home, "/health/primary")).startsWith("503");
        ClusterStatus status = status(a);
        assertThat(status.get(home, "leaders")).isEqualTo(0);
        assertThat(status.get(home, "avoided_for")).isEqualTo("slow links");
        assertThat((Double) status.get(home, "round_trip_ms")).isGreaterThanOrEqualTo(400);
        assertThat(
                        Sql.longs(
                                url(a),
                                "SELECT from_node FROM quorate_internal.links WHERE round_trip_ms >= 400 AND to_node = "
                                        + home))
                .containsExactly((long) a, (long) b);
    }

    @Test
    void aNodeWithAStalledDiskSaysSoAndEnds() throws Exception {
        disks.stall(home);
        awaitTimed(
                "a stall is reported",
                () -> Objects.equals(status(a).get(home, "liveness"), "stalled"));
        assertThat(get(home, "/health/ready")).contains("503", "stalled");
        assertServe(List.of(a, b));
        awaitTimed("the node ends", () -> !nodes.isRunning(home - 1));
        List<Long> witnesses =
                Sql.longs(
                        url(a),
                        "SELECT node FROM quorate_internal.events WHERE message LIKE '%node "
                                + home
                                + "%stalled%'");
        repair();
        nodes.restart(home - 1);
        nodes.awaitReady(home - 1);
        assertThat(nodes.said(home - 1)).containsPattern("node halts.*stalled");
        assertThat(witnesses).as("an event outlasts the node").isNotEmpty();
        assertServe(ALL);
    }

    @Test
    void theErrorOfAnIsolatedNodeNamesTheMissingOnes() {
        links.cut(a, home);
        links.cut(a, b);
        assertThatThrownBy(() -> Sql.longs(url(a), "SELECT sum(n) FROM counter"))
                .hasFieldOrPropertyWithValue("SQLState", "57P03")
                .hasMessageContainingAll("node " + home + " does not answer", "Try another node");
    }

    /// Each node writes and reads without an error, and sees all earlier writes.
    private void assertServe(List<Integer> gateways) throws SQLException {
        for (int node : gateways) {
            Sql.execute(url(node), "UPDATE counter SET n = n + 1 WHERE id = " + node);
            updates++;
            assertThat(Sql.longs(url(node), "SELECT sum(n) FROM counter")).containsExactly(updates);
        }
    }

    private static void awaitTimed(String what, Await.Condition condition) {
        long beganNanos = System.nanoTime();
        Await.until(what, condition);
        System.out.printf("%s: %.1f s%n", what, (System.nanoTime() - beganNanos) / 1e9);
    }

    /// 0 unless one node leads all groups.
    private static int onlyLeader(ClusterStatus status) {
        return ALL.stream()
                .filter(node ->
                        status.get(node, "leaders") instanceof Integer led
                                && led > 0
                                && led.equals(status.get(node, "replicas")))
                .findFirst()
                .orElse(0);
    }

    private ClusterStatus status(int gateway) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url(gateway))) {
            return ClusterStatus.read(connection);
        }
    }

    /// Runs a command against the home, checks its exit status and returns its output.
    private String quorate(int exitStatus, String... arguments) throws IOException {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.add("--url=" + url(home));
        return Subprocess.run(exitStatus, new ProcessBuilder(NodeProcesses.commandLine(MAIN, all)));
    }

    private String get(int node, String path) {
        return Http.get(nodes.httpPort(node - 1), path);
    }

    private String url(int node) {
        return nodes.urls().get(node - 1);
    }
}
