package io.quorate.tests.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.PGConnection;

/// Statements that wait for a migration which changes their result columns, and an application that
/// runs through many migrations.
@ExtendWith(ClusterExtension.class)
class BesideMigrationTest {
    private static final String CHANGE =
            "ALTER TABLE migrated DROP title, ALTER id TYPE bigint,"
                    + " ADD views int DEFAULT 7, ADD tag text DEFAULT 'new'";

    private static final List<String> MIGRATIONS =
            List.of(
                    "ALTER TABLE migrated ADD c%d int DEFAULT 1",
                    "ALTER TABLE migrated ADD CHECK (n >= -%d)",
                    "ALTER TABLE migrated ALTER title TYPE text USING title || %d",
                    "ALTER TABLE migrated ADD u%d uuid DEFAULT gen_random_uuid()",
                    "ALTER TABLE migrated ADD UNIQUE (title), ALTER title SET DEFAULT %d");

    private final TestCluster cluster;
    private final Connection migration;

    BesideMigrationTest(TestCluster cluster) throws SQLException {
        this.cluster = cluster;
        migration = cluster.connect();
        Rows.execute(migration, "CREATE TABLE migrated (id int PRIMARY KEY, title text)");
        Rows.execute(migration, "INSERT INTO migrated VALUES (1)");
    }

    @AfterEach
    void dropTable() throws SQLException {
        try (migration) {
            Rows.execute(migration, "ROLLBACK; DROP TABLE migrated");
        }
    }

    @ParameterizedTest
    @CsvSource({"simple, 5", "extended, 5", "extended, 1"})
    void aNewStatementRunsOnTheNewDefinition(String protocol, String threshold) throws Exception {
        try (Connection client =
                        cluster.connect(
                                Map.of(
                                        "preferQueryMode",
                                        protocol,
                                        "prepareThreshold",
                                        threshold));
                PreparedStatement update =
                        client.prepareStatement("UPDATE migrated SET id = ? RETURNING *")) {
            // Outside a transaction the driver would hide the error by running it again.
            client.setAutoCommit(false);
            update.setInt(1, 2);
            assertThat(duringMigration(client, () -> rowsOf(update))).containsExactly("2|7|new");
        }
    }

    @ParameterizedTest
    @CsvSource({"simple", "extended"})
    void aStatementMayNameANewColumn(String protocol) throws Exception {
        try (Connection client = cluster.connect(Map.of("preferQueryMode", protocol))) {
            String update = "UPDATE migrated SET views = views + 1 RETURNING views";
            assertThat(duringMigration(client, () -> Rows.query(client, update)))
                    .containsExactly("8");
        }
    }

    @Test
    void aCursorRunsOnTheNewDefinition() throws Exception {
        try (Connection client = cluster.connect()) {
            Rows.execute(client, "BEGIN");
            List<String> rows =
                    duringMigration(
                            client,
                            () -> {
                                Rows.execute(
                                        client, "DECLARE c CURSOR FOR TABLE migrated FOR UPDATE");
                                return Rows.query(client, "FETCH ALL c");
                            });
            assertThat(rows).containsExactly("1|7|new");
            Rows.execute(client, "ROLLBACK");
        }
    }

    @Test
    void aPreparedStatementStillKeepsItsColumns() throws SQLException {
        try (Connection client = cluster.connect()) {
            Rows.execute(client, "PREPARE everything AS TABLE migrated");
            Rows.execute(migration, CHANGE);
            SQLException refused =
                    catchThrowableOfType(
                            SQLException.class, () -> Rows.execute(client, "EXECUTE everything"));
            assertThat(refused.getSQLState()).isEqualTo("0A000");
        }
    }

    @Test
    void requestsThatReadAndThenWriteSurviveTwentyMigrations() throws Exception {
        Rows.execute(migration, "ALTER TABLE migrated ADD n int DEFAULT 0");
        AtomicBoolean isOver = new AtomicBoolean();
        AtomicInteger committed = new AtomicInteger();
        List<FutureTask<Void>> clients =
                Stream.generate(() -> new FutureTask<Void>(() -> request(isOver, committed)))
                        .limit(3)
                        .toList();
        clients.forEach(Thread::startVirtualThread);
        try {
            for (int i = 0; i < 20; i++) {
                int before = committed.get();
                while (committed.get() == before && clients.stream().noneMatch(Future::isDone)) {
                    Thread.yield();
                }
                Rows.execute(
                        migration,
                        "BEGIN",
                        "CREATE TABLE IF NOT EXISTS migrated_log (id int)",
                        "INSERT INTO migrated_log VALUES (%d)".formatted(i),
                        MIGRATIONS.get(i % MIGRATIONS.size()).formatted(i),
                        "UPDATE migrated SET n = n",
                        "COMMIT");
            }
        } finally {
            isOver.set(true);
        }
        for (FutureTask<Void> client : clients) {
            client.get();
        }
        Rows.execute(migration, "DROP TABLE migrated_log");
        assertThat(Rows.query(migration, "SELECT n FROM migrated")).containsExactly("" + committed);
    }

    /// Runs transactions that read the table and then write it. None is repeated after an error.
    private Void request(AtomicBoolean isOver, AtomicInteger committed) throws SQLException {
        try (Connection client = cluster.connect();
                PreparedStatement read = client.prepareStatement("SELECT n FROM migrated");
                PreparedStatement write =
                        client.prepareStatement("UPDATE migrated SET n = n + 1")) {
            client.setAutoCommit(false);
            while (!isOver.get()) {
                assertThat(rowsOf(read)).hasSize(1);
                write.executeUpdate();
                client.commit();
                committed.incrementAndGet();
            }
        }
        return null;
    }

    private <T> T duringMigration(Connection client, Callable<T> work) throws Exception {
        Rows.execute(migration, "BEGIN", CHANGE);
        int pid = client.unwrap(PGConnection.class).getBackendPID();
        FutureTask<T> result = new FutureTask<>(work);
        Thread.ofVirtual().start(result);
        while (!result.isDone()
                && Rows.query(
                                migration,
                                "SELECT 1 FROM pg_locks WHERE NOT granted AND pid = " + pid)
                        .isEmpty()) {
            Thread.yield();
        }
        Rows.execute(migration, "COMMIT");
        return result.get();
    }

    private static List<String> rowsOf(PreparedStatement statement) throws SQLException {
        try (ResultSet rows = statement.executeQuery()) {
            return Rows.all(rows);
        }
    }
}
