package io.quorate.tests.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Clients that change the schema at the same time.
@ExtendWith(ClusterExtension.class)
class SchemaChangesTest {
    private static final int CLIENTS = 4;
    private static final int TABLES = 5;

    private final TestCluster cluster;

    SchemaChangesTest(TestCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void changesAtTheSameTimeWaitForEachOther()
            throws SQLException, InterruptedException, ExecutionException {
        try (ExecutorService clients = Executors.newFixedThreadPool(CLIENTS)) {
            List<Future<?>> running = new ArrayList<>();
            for (int client = 0; client < CLIENTS; client++) {
                String prefix = "ddl_" + client + "_";
                running.add(
                        clients.submit(() -> {
                            makeTables(prefix);
                            return null;
                        }));
            }
            for (Future<?> each : running) {
                each.get();
            }
        }
        try (Connection connection = cluster.connect()) {
            assertThat(
                            Rows.query(
                                    connection,
                                    "SELECT count(*) FROM pg_tables WHERE tablename ~ '^ddl_'"))
                    .containsExactly(String.valueOf(CLIENTS * TABLES));
        }
    }

    /// Half of the tables in a transaction that wrote before.
    private void makeTables(String prefix) throws SQLException {
        try (Connection connection = cluster.connect()) {
            for (int i = 0; i < TABLES; i++) {
                connection.setAutoCommit(i % 2 == 0);
                if (i % 2 == 1) {
                    Rows.execute(connection, "INSERT INTO " + prefix + (i - 1) + " VALUES (1)");
                }
                Rows.execute(connection, "CREATE TABLE " + prefix + i + " (id int PRIMARY KEY)");
                if (i > 0) {
                    Rows.execute(connection, "CREATE INDEX ON " + prefix + (i - 1) + " (id)");
                }
                if (!connection.getAutoCommit()) {
                    connection.commit();
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"'made_again'", "('{made_again}'::regclass[])[1]"})
    void aPreparedStatementFindsASequenceThatWasMadeAgain(String name) throws SQLException {
        String sql = "SELECT nextval(" + name + ") + %d";
        try (Connection connection = cluster.connect(Map.of("prepareThreshold", "1"));
                Connection other = cluster.connect();
                PreparedStatement next = connection.prepareStatement(sql.formatted(0))) {
            Rows.execute(
                    connection,
                    "DROP SEQUENCE IF EXISTS made_first, made_again; CREATE SEQUENCE made_again");
            // The plan cache learns the text without its literals.
            for (int i = 1; i <= 3; i++) {
                Rows.query(connection, sql.formatted(i));
            }
            assertThat(Rows.all(next.executeQuery())).containsExactly("4");
            Rows.execute(
                    other,
                    "ALTER SEQUENCE made_again RENAME TO made_first",
                    "CREATE SEQUENCE made_again START 100");
            assertThat(Rows.all(next.executeQuery())).containsExactly("100");
        }
    }
}
