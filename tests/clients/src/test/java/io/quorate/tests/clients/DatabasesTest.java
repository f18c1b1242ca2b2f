package io.quorate.tests.clients;

import static io.quorate.tests.clients.Rows.execute;
import static io.quorate.tests.clients.Rows.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/// Databases as a driver sees them, across nodes.
@ExtendWith(ClusterExtension.class)
@Timeout(120)
class DatabasesTest {
    private final TestCluster cluster;

    DatabasesTest(TestCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void forceEndsTheSessionsOfOtherNodes() throws SQLException {
        try (Connection admin = connect(0, "postgres")) {
            execute(admin, "CREATE DATABASE forced");
            try (Connection idle = connect(1, "forced");
                    Connection writing = connect(2, "forced")) {
                execute(writing, "CREATE TABLE t (i int)", "BEGIN", "INSERT INTO t VALUES (1)");
                assertThat(
                                query(
                                        admin,
                                        "SELECT count(*) FROM pg_stat_activity WHERE datname = 'forced'"))
                        .containsExactly("2");
                execute(admin, "DROP DATABASE forced WITH (FORCE)");
                assertThat(idle.isValid(0)).isFalse();
                assertThat(writing.isValid(0)).isFalse();
            }
            assertThat(refusal("forced")).isEqualTo("3D000");
        }
    }

    @Test
    void settingsAndOptionsApplyToNewSessions() throws SQLException {
        try (Connection admin = connect(0, "template1")) {
            execute(
                    admin,
                    "CREATE DATABASE tuned",
                    "ALTER DATABASE tuned SET app.colour = 'red'",
                    "ALTER DATABASE tuned SET application_name = 'default'",
                    "ALTER DATABASE tuned RENAME TO renamed");
            try (Connection session = connect(2, "renamed")) {
                execute(session, "SET app.colour = 'blue'", "RESET app.colour");
                assertThat(
                                query(
                                        session,
                                        "SELECT current_database(), current_setting('app.colour')"))
                        .containsExactly("renamed|red");
                assertThat(query(session, "SHOW application_name"))
                        .as("the client's own setting wins")
                        .containsExactly("PostgreSQL JDBC Driver");
            }
            execute(admin, "ALTER DATABASE renamed ALLOW_CONNECTIONS false");
            assertThat(refusal("renamed")).isEqualTo("55000");
            assertThat(refusal("tuned")).isEqualTo("3D000");
            execute(admin, "DROP DATABASE renamed");
        }
    }

    private String refusal(String database) {
        return assertThrows(SQLException.class, () -> connect(1, database).close()).getSQLState();
    }

    private Connection connect(int node, String database) throws SQLException {
        return cluster.connect(
                "jdbc:postgresql://127.0.0.1:" + cluster.ports().get(node) + "/" + database,
                Map.of());
    }
}
