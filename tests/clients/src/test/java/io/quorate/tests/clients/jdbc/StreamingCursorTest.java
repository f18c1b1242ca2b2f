package io.quorate.tests.clients.jdbc;

import static io.quorate.tests.clients.Rows.execute;
import static io.quorate.tests.clients.Rows.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.quorate.tests.clients.ClusterExtension;
import io.quorate.tests.clients.Rows;
import io.quorate.tests.clients.TestCluster;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Cursors and portals compute and lock rows as they are fetched, from the snapshot that they began with.
@ExtendWith(ClusterExtension.class)
class StreamingCursorTest {
    private Connection own;
    private Connection other;

    @BeforeEach
    void createTable(TestCluster cluster) throws SQLException {
        own = cluster.connect();
        other = cluster.connect(cluster.url(List.of(cluster.ports().getLast())), Map.of());
        execute(
                own,
                "CREATE TABLE streamed (id int PRIMARY KEY, v int, w int); CREATE INDEX ON streamed (v DESC)",
                "INSERT INTO streamed SELECT g, g, 0 FROM generate_series(1, 300) g",
                "ALTER TABLE streamed SPLIT AT (100)");
        own.setAutoCommit(false);
    }

    @AfterEach
    void dropTable() throws SQLException {
        own.rollback();
        own.close();
        execute(other, "DROP TABLE streamed");
        other.close();
    }

    @Test
    void laterWritesAreNeitherSeenNorComputeRows() throws SQLException {
        execute(own, "CREATE TEMP SEQUENCE computed", "UPDATE streamed SET w = 1 WHERE id = 299");
        String sql =
                "SELECT id, (SELECT w FROM streamed i WHERE i.id = o.id), nextval('computed') > 0 FROM streamed o";
        execute(own, "DECLARE c CURSOR FOR " + sql);
        try (Statement portal = own.createStatement()) {
            portal.setFetchSize(2);
            ResultSet rows = portal.executeQuery(sql);
            execute(other, "DELETE FROM streamed WHERE id IN (1, 200)");
            List<String> fetched = new ArrayList<>(query(own, "FETCH 3 c"));
            execute(own, "UPDATE streamed SET w = 2", "INSERT INTO streamed VALUES (301)");
            assertThat(query(own, "SELECT currval('computed')")).containsExactly("5");
            fetched.addAll(query(own, "FETCH ALL c"));
            assertThat(fetched)
                    .isEqualTo(
                            IntStream.rangeClosed(1, 300)
                                    .mapToObj(id -> id + (id == 299 ? "|1|t" : "|0|t"))
                                    .toList())
                    .isEqualTo(Rows.all(rows));
        }
        assertThat(query(own, "SELECT sum(w) FROM streamed")).containsExactly("596");
    }

    @Test
    void lockingCursorsLockWhatTheyFetchAndRecheckChangedRows() throws SQLException {
        for (String source :
                List.of(
                        "streamed a WHERE a.v + 0 < 9",
                        "streamed a WHERE a.v BETWEEN 1 AND 8",
                        "streamed a JOIN streamed b ON a.v = b.id WHERE a.id < 9",
                        "streamed a JOIN streamed b ON a.v + 0 = b.id + 0 WHERE a.id < 9")) {
            execute(
                    own,
                    "DECLARE c CURSOR FOR SELECT a.id, a.w FROM "
                            + source
                            + " ORDER BY a.id FOR UPDATE");
            assertThat(query(own, "FETCH 2 c")).containsExactly("1|0", "2|0");
            assertThat(
                            query(
                                    other,
                                    "SELECT id FROM streamed ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED"))
                    .as(source)
                    .containsExactly("3");
            execute(
                    other,
                    "UPDATE streamed SET w = 7 WHERE id IN (3, 7)",
                    "UPDATE streamed SET v = 50 WHERE id = 4",
                    "DELETE FROM streamed WHERE id = 5");
            execute(
                    own,
                    "UPDATE streamed SET w = 9 WHERE id = 6",
                    "SELECT FROM streamed WHERE id = 7 FOR UPDATE");
            assertThat(query(own, "FETCH ALL c")).as(source).containsExactly("3|7", "7|7", "8|0");
            execute(
                    own,
                    "DELETE FROM streamed WHERE id < 9",
                    "INSERT INTO streamed SELECT g, g, 0 FROM generate_series(1, 8) g");
            own.commit();
        }
    }

    @Test
    void changedRowFailsARepeatableReadCursor() throws SQLException {
        own.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
        execute(own, "DECLARE c CURSOR FOR SELECT id FROM streamed ORDER BY id FOR UPDATE");
        execute(other, "SET lock_timeout = '30s'", "UPDATE streamed SET w = 1 WHERE id = 2");
        assertThat(query(own, "FETCH c")).containsExactly("1");
        fails("FETCH c", "40001");
    }

    @Test
    void errorsComeWithTheirRowOrWithTheCommit() throws SQLException {
        String sql = "SELECT 2 / (3 - id) FROM streamed";
        execute(own, "DECLARE c CURSOR FOR " + sql, "SAVEPOINT s");
        assertThat(query(own, "FETCH 2 c")).containsExactly("1", "2");
        fails("FETCH c", "22012");
        execute(own, "ROLLBACK TO s");
        fails("FETCH c", "55000");
        execute(
                own,
                "ROLLBACK TO s",
                "DECLARE h CURSOR WITH HOLD FOR " + sql,
                "DELETE FROM streamed");
        fails("COMMIT", "22012");
        assertThat(query(own, "SELECT count(*) FROM streamed")).containsExactly("300");
    }

    @Test
    void partlyFetchedCursorsScrollAndAreHeld() throws SQLException {
        execute(
                own,
                "SET work_mem = '64kB'",
                "DECLARE s SCROLL CURSOR WITH HOLD FOR SELECT id, repeat('x', 2000 + id) FROM streamed",
                "DECLARE n NO SCROLL CURSOR WITH HOLD FOR SELECT id FROM streamed",
                "MOVE 5 n",
                "MOVE 2 s",
                "DELETE FROM streamed");
        assertThat(query(own, "FETCH PRIOR s").getFirst()).startsWith("1|");
        assertThat(query(own, "FETCH ABSOLUTE 200 s").getFirst()).startsWith("200|");
        assertThat(query(own, "FETCH RELATIVE -50 s").getFirst()).startsWith("150|");
        own.commit();
        assertThat(query(own, "FETCH LAST s").getFirst()).startsWith("300|");
        assertThat(query(own, "FETCH 2 n")).containsExactly("6", "7");
    }

    private void fails(String sql, String sqlState) {
        assertThatExceptionOfType(SQLException.class)
                .isThrownBy(() -> execute(own, sql))
                .satisfies(error ->
                        assertThat(error.getSQLState()).as("%s", error).isEqualTo(sqlState));
    }
}
