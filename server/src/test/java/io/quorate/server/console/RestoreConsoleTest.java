package io.quorate.server.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.raftstore.internal.health.RecoveryPoint;
import io.quorate.server.backup.BackupJob;
import io.quorate.server.backup.BackupLocation;
import io.quorate.server.backup.JdbcGateways;
import io.quorate.server.backup.JobContext;
import io.quorate.server.backup.RestoreJob;
import io.quorate.server.backup.schedule.BackupSchedule;
import io.quorate.server.net.http.Request;
import io.quorate.server.status.ClusterStatus;
import io.quorate.sql.internal.login.ClientOrigin;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The recovery point, and the job of a whole cluster's restore, during which SQL clients cannot connect.
@Timeout(120)
final class RestoreConsoleTest {
    @TempDir private static Path backups;

    @BeforeAll
    static void backUp(@TempDir Path data) throws IOException, SQLException {
        try (ServedCluster source = new ServedCluster(data);
                Connection sql = source.connect(0, "quorate", "")) {
            ServedCluster.run(
                    sql, "CREATE TABLE t AS SELECT 7", "ALTER ROLE quorate PASSWORD 'secret'");
            new BackupJob(context(source, _ -> {}), BackupLocation.of(backups), 1)
                    .run(false, Duration.ZERO);
        }
    }

    @Test
    void theConsoleListsAndCancelsIt(@TempDir Path data) throws IOException, SQLException {
        try (ServedCluster target = new ServedCluster(data)) {
            Consumer<String> output =
                    line -> {
                        if (line.startsWith("restoring to")) {
                            cancelInConsole(target);
                        }
                    };
            assertThatThrownBy(() ->
                            new RestoreJob(
                                            context(target, output),
                                            BackupLocation.of(backups),
                                            false)
                                    .run(null))
                    .hasMessageContaining("due to user request");
            assertThatThrownBy(() -> target.connect(0, "quorate", ""))
                    .hasMessageContaining("a restore of this cluster is not finished");
            assertThat(restoreAndListJobs(target)).containsExactly("canceled", "succeeded");
        }
    }

    @Test
    void theOverviewAndTheStatusHaveTheRecoveryPoint(@TempDir Path data)
            throws IOException, SQLException {
        try (ServedCluster cluster = new ServedCluster(data.resolve("data"));
                Connection sql = cluster.connect(0, "quorate", "")) {
            assertThat(cluster.get("/api/overview").json().hasNonNull("recoveryPoint")).isFalse();
            Duration hour = Duration.ofHours(1);
            cluster.node(0)
                    .scheduleBackups(
                            new BackupSchedule(
                                    "backups",
                                    () -> BackupLocation.of(data.resolve("backups")),
                                    hour,
                                    hour,
                                    null));
            RecoveryPoint point;
            do {
                point = ClusterStatus.read(sql).recoveryPoint();
            } while (point.ageSeconds() == null);
            assertThat(
                            cluster.get("/api/overview")
                                    .json()
                                    .at("/recoveryPoint/ageSeconds")
                                    .isNumber())
                    .isTrue();
        }
    }

    /// The restore changes the password of its own user.
    private static List<String> restoreAndListJobs(ServedCluster target)
            throws IOException, SQLException {
        new RestoreJob(context(target, _ -> {}), BackupLocation.of(backups), false).run(null);
        try (Connection sql = target.connect(0, "quorate", "secret")) {
            assertThat(ServedCluster.run(sql, "TABLE t")).containsExactly("7");
            return ServedCluster.run(
                    sql,
                    "SELECT status FROM quorate_internal.jobs WHERE kind = 'restore' ORDER BY 1");
        }
    }

    private static void cancelInConsole(ServedCluster cluster) {
        try {
            assertThat(
                            cluster.post(
                                            "/api/login",
                                            "{\"user\": \"quorate\", \"password\": \"\"}")
                                    .status())
                    .isEqualTo(200);
            for (String page :
                    List.of("overview", "regions", "sizes", "statements", "transactions")) {
                assertThat(cluster.get("/api/" + page).status()).as(page).isEqualTo(200);
            }
            JsonNode job =
                    cluster.get("/api/jobs").json().findParents("kind").stream()
                            .filter(each -> each.get("kind").asText().equals("restore"))
                            .findFirst()
                            .orElseThrow();
            assertThat(cluster.post("/api/cancel-job", "{\"id\": \"all\"}").status())
                    .isEqualTo(400);
            Request remote =
                    new Request(
                            "POST",
                            "/api/cancel-job",
                            Map.of(),
                            Map.of(),
                            "",
                            new ClientOrigin(
                                    new InetSocketAddress("192.0.2.1", 1),
                                    false,
                                    false,
                                    false,
                                    new ClientOrigin.Certificate.Absent()));
            cluster.node(0).setInsecure(true);
            assertThat(new ConsoleApi(cluster.node(0)::monitor).apply(remote).status())
                    .isEqualTo(403);
            assertThat(cluster.post("/api/cancel-job", "{\"id\": " + job.get("id") + "}").json())
                    .isEmpty();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static JobContext context(ServedCluster cluster, Consumer<String> output) {
        return JobContext.standard(
                new JdbcGateways(List.of(cluster.url(1) + "?user=quorate&password=secret")),
                1,
                output);
    }
}
