package io.quorate.tests.cluster.logging;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.testing.LongTier;
import io.quorate.tests.cluster.GrowingCluster;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The log of a node process.
@LongTier
final class JsonLogTest {
    @Test
    void theLevelChangesAtOnceAndHidesNoAuditLine(@TempDir Path directory) throws Exception {
        try (GrowingCluster cluster = new GrowingCluster(directory, 1)) {
            cluster.start(
                    1,
                    "--id",
                    "1",
                    "--peers",
                    "1=" + cluster.address(1),
                    "--no-http",
                    "--log-format",
                    "json");
            cluster.awaitServing(1, 1);
            try (Connection connection = DriverManager.getConnection(cluster.url(1));
                    Statement sql = connection.createStatement()) {
                sql.execute("ALTER SYSTEM SET log_min_messages = error");
                sql.execute("ALTER SYSTEM SET log_statement = ddl");
                sql.execute("ALTER SYSTEM SET log_min_duration_statement = 0");
                sql.execute("CREATE ROLE \"a\nb\" PASSWORD 'secret'");
                assertThat(cluster.said(1))
                        .contains("slow statement")
                        .doesNotContain("schema learned");
                sql.execute("ALTER SYSTEM SET log_min_messages = debug");
                sql.execute("CREATE ROLE ann PASSWORD 'secret'");
                sql.execute("ALTER SYSTEM RESET ALL");
            }
            cluster.stop(1);
            assertThat(cluster.said(1))
                    .contains("schema learned")
                    .doesNotContain("secret", "node stopped");
            ObjectMapper mapper = new ObjectMapper();
            List<String> statements = new ArrayList<>();
            for (String line :
                    cluster.said(1)
                            .lines()
                            .filter(each -> !each.startsWith("Quorate node"))
                            .toList()) {
                statements.add(mapper.readTree(line).at("/fields/statement").asText());
            }
            assertThat(statements).contains("CREATE ROLE \"a\nb\" PASSWORD ?");

            cluster.start(1, "--log-format", "json", "--hold-version", "1");
            assertThat(cluster.awaitExit(1)).isEqualTo(1);
            assertThat(mapper.readTree(cluster.said(1)).get("message").asText())
                    .contains("--hold-version is 2 to");
        }
    }
}
