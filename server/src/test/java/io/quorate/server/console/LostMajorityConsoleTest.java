package io.quorate.server.console;

import static io.quorate.server.console.ServedCluster.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.testing.LongTier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The console of the one node that is left of three.
@Timeout(600)
@LongTier
final class LostMajorityConsoleTest {
    private static final List<String> PAGES =
            List.of("history", "statements", "slow-statements", "hot-spots", "traces", "spans");

    @Test
    void theRecordsShowByTheLastKnownPrivilegesAndWithoutKeys(@TempDir Path directory)
            throws IOException, SQLException {
        try (ServedCluster cluster = new ServedCluster(directory)) {
            String query = "?trace=" + traceAWaitForASecretKey(cluster);
            String early = headerOf(logIn(cluster, "quorate"));
            for (String page : List.of("slow-statements", "hot-spots", "spans")) {
                while (!cluster.get("/api/" + page + query, early).body().contains("s3cret")) {
                    Thread.onSpinWait();
                }
            }
            cluster.node(2).close();
            cluster.node(1).close();
            while (cluster.get("/api/hot-spots", early).json().toString().contains("s3cret")) {
                Thread.onSpinWait();
            }

            String late = headerOf(logIn(cluster, "quorate"));
            String ann = headerOf(logIn(cluster, "ann"));
            assertThat(logIn(cluster, "locked").status()).isEqualTo(401);
            for (String page : PAGES) {
                String path = "/api/" + page + query;
                assertThat(cluster.get(path, late).json().toString())
                        .as(page)
                        .contains("payroll")
                        .doesNotContain("s3cret");
                assertThat(cluster.get(path, ann).json().toString())
                        .as(page)
                        .doesNotContain("payroll");
                assertThat(cluster.get(path).status()).as(page).isEqualTo(401);
            }
            JsonNode history = cluster.get("/api/history", early).json();
            assertThat(history.get("warnings").toString())
                    .contains("the history of node 2 is missing", "keys are hidden");
            assertThat(history.findValues("cpu_wait_ms").stream().anyMatch(JsonNode::isNumber))
                    .isEqualTo(Files.exists(Path.of("/proc/self/schedstat")));
            assertThat(history.findValues("disk_reads")).isNotEmpty().allMatch(JsonNode::isNumber);
        }
    }

    /// Returns the id of the trace.
    private static String traceAWaitForASecretKey(ServedCluster cluster) throws SQLException {
        try (Connection holder = cluster.connect(0, "quorate", "");
                Connection waiter = cluster.connect(0, "quorate", "")) {
            String update = "UPDATE payroll SET n = 1 WHERE token = 's3cret'";
            run(
                    holder,
                    "CREATE TABLE payroll (token text PRIMARY KEY, n int)",
                    "INSERT INTO payroll VALUES ('s3cret', 0)",
                    "CREATE ROLE ann LOGIN PASSWORD 'secret' CONNECTION LIMIT 5",
                    "ALTER ROLE ann SET default_transaction_isolation = serializable",
                    "CREATE ROLE locked PASSWORD 'secret' IN ROLE pg_monitor",
                    "ALTER ROLE quorate PASSWORD 'secret'",
                    "BEGIN",
                    update);
            run(waiter, "SET lock_timeout = '1s'", "SET tracing = on");
            assertThatThrownBy(() -> run(waiter, update)).hasMessageContaining("lock");
            return run(
                            holder,
                            "COMMIT",
                            "SELECT trace_id FROM quorate_internal.traces WHERE query LIKE 'UPDATE%'")
                    .getFirst();
        }
    }

    private static ServedCluster.Reply logIn(ServedCluster cluster, String user)
            throws IOException {
        return cluster.post(
                "/api/login", "{\"user\": \"%s\", \"password\": \"secret\"}".formatted(user));
    }

    private static String headerOf(ServedCluster.Reply login) throws IOException {
        return "Authorization: Bearer " + login.json().get("token").asText();
    }
}
