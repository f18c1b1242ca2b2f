package io.quorate.tests.clients.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.tests.clients.ClusterExtension;
import io.quorate.tests.clients.Rows;
import io.quorate.tests.clients.TestCluster;
import java.io.IOException;
import java.io.StringReader;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.postgresql.PGConnection;
import org.postgresql.util.PSQLException;

/// COPY into a table that the same transaction made or emptied: its rows are committed before the
/// transaction is, and nobody may notice.
@ExtendWith(ClusterExtension.class)
class NewTableCopyTest {
    /// Enough for the sort to pack them.
    private static final int ROWS = 10_000;

    private final TestCluster cluster;

    NewTableCopyTest(TestCluster cluster) {
        this.cluster = cluster;
    }

    private static String rows(int from, int to) {
        StringBuilder rows = new StringBuilder();
        for (int i = from; i < to; i++) {
            rows.append(i).append("\tv").append(i).append('\n');
        }
        return rows.toString();
    }

    private static void copy(Connection connection, String table, String rows)
            throws SQLException, IOException {
        connection
                .unwrap(PGConnection.class)
                .getCopyAPI()
                .copyIn("COPY " + table + " FROM STDIN", new StringReader(rows));
    }

    private static String summary(Connection connection, String table) throws SQLException {
        return Rows.query(connection, "SELECT count(*), min(id), max(id), sum(id) FROM " + table)
                .getFirst();
    }

    private static String summaryOf(int from, int to) {
        return (to - from) + "|" + from + "|" + (to - 1) + "|" + (from + to - 1L) * (to - from) / 2;
    }

    @Test
    void theTransactionSeesItsRowsAndOthersSeeThemAfterTheCommit()
            throws SQLException, IOException {
        try (Connection connection = cluster.connect();
                Connection other = cluster.connect()) {
            Rows.execute(
                    connection,
                    "CREATE TABLE new_1 (id int PRIMARY KEY, v text UNIQUE)",
                    "INSERT INTO new_1 VALUES (-1, 'before')",
                    "BEGIN",
                    "TRUNCATE new_1");
            copy(connection, "new_1", rows(0, ROWS));
            assertThat(summary(connection, "new_1")).isEqualTo(summaryOf(0, ROWS));
            assertThat(summary(other, "new_1")).isEqualTo("1|-1|-1|-1");
            Rows.execute(connection, "UPDATE new_1 SET v = 'changed' WHERE id = 7");
            copy(connection, "new_1", rows(ROWS, 2 * ROWS));
            Rows.execute(connection, "COMMIT");
            assertThat(summary(other, "new_1")).isEqualTo(summaryOf(0, 2 * ROWS));
            assertThat(Rows.query(other, "SELECT id FROM new_1 WHERE v = 'changed'"))
                    .containsExactly("7");
        }
    }

    @Test
    void aRollbackLeavesNothing() throws SQLException, IOException {
        try (Connection connection = cluster.connect()) {
            Rows.execute(
                    connection,
                    "CREATE TABLE new_2 (id int, v text)",
                    "INSERT INTO new_2 VALUES (-1, 'before')",
                    "BEGIN",
                    "TRUNCATE new_2");
            copy(connection, "new_2", rows(0, ROWS));
            assertThat(summary(connection, "new_2")).isEqualTo(summaryOf(0, ROWS));
            Rows.execute(connection, "ROLLBACK");
            assertThat(summary(connection, "new_2")).isEqualTo("1|-1|-1|-1");
        }
    }

    @Test
    void aSavepointTakesTheRowsBack() throws SQLException, IOException {
        try (Connection connection = cluster.connect()) {
            Rows.execute(
                    connection,
                    "BEGIN",
                    "CREATE TABLE new_3 (id int, v text)",
                    "INSERT INTO new_3 VALUES (-1, 'before')",
                    "SAVEPOINT s");
            copy(connection, "new_3", rows(0, ROWS));
            Rows.execute(connection, "ROLLBACK TO s", "COMMIT");
            assertThat(summary(connection, "new_3")).isEqualTo("1|-1|-1|-1");
        }
    }

    /// Rows that the transaction itself wrote or locked must not be waited for.
    @Test
    void aRowTheTransactionHoldsIsADuplicate() throws SQLException, IOException {
        assertDuplicate("INSERT INTO new_4 VALUES (7, 'seven')");
    }

    @Test
    void aRowOfAnEarlierCopyIsADuplicate() throws SQLException, IOException {
        assertDuplicate("SELECT 1");
        assertDuplicate("SELECT * FROM new_4 WHERE id = 7 FOR UPDATE");
    }

    private void assertDuplicate(String statement) throws SQLException, IOException {
        try (Connection connection = cluster.connect()) {
            Rows.execute(connection, "BEGIN", "CREATE TABLE new_4 (id int PRIMARY KEY, v text)");
            if (statement.startsWith("SELECT")) {
                copy(connection, "new_4", rows(0, ROWS));
            }
            Rows.execute(connection, statement);
            PSQLException refused =
                    catchThrowableOfType(
                            PSQLException.class, () -> copy(connection, "new_4", rows(7, 8)));
            assertThat(refused.getSQLState()).as(statement).isEqualTo("23505");
            assertThat(refused.getServerErrorMessage().getDetail())
                    .isEqualTo("Key (id)=(7) already exists.");
            Rows.execute(connection, "ROLLBACK");
        }
    }

    @Test
    void rowsOutOfOrderAreSortedOnDiskAndADuplicateNamesItsLine() throws SQLException, IOException {
        String unsorted = rows(ROWS, 2 * ROWS) + rows(0, ROWS);
        try (Connection connection = cluster.connect()) {
            String create = "CREATE TABLE new_6 (id int PRIMARY KEY, v text UNIQUE)";
            Rows.execute(connection, "SET work_mem = '64kB'", "BEGIN", create);
            PSQLException refused =
                    catchThrowableOfType(
                            PSQLException.class,
                            () -> copy(connection, "new_6", unsorted + "-1\tv7\n-2\tother\n"));
            assertThat(refused.getServerErrorMessage().getDetail())
                    .isEqualTo("Key (v)=(v7) already exists.");
            assertThat(refused.getServerErrorMessage().getWhere())
                    .isEqualTo("COPY new_6, line " + (2 * ROWS + 1));
            Rows.execute(connection, "ROLLBACK", "BEGIN", create);
            copy(connection, "new_6", unsorted);
            Rows.execute(connection, "COMMIT", "ADMIN CHECK TABLE new_6");
            assertThat(summary(connection, "new_6")).isEqualTo(summaryOf(0, 2 * ROWS));
        }
    }

    @Test
    void aFixedSnapshotShowsTheRows() throws SQLException, IOException {
        try (Connection connection = cluster.connect()) {
            Rows.execute(
                    connection,
                    "BEGIN ISOLATION LEVEL REPEATABLE READ",
                    "CREATE TABLE new_5 (id int, v text)");
            copy(connection, "new_5", rows(0, ROWS));
            assertThat(summary(connection, "new_5")).isEqualTo(summaryOf(0, ROWS));
            Rows.execute(connection, "COMMIT");
            assertThat(summary(connection, "new_5")).isEqualTo(summaryOf(0, ROWS));
        }
    }
}
