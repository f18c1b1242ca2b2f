package io.quorate.tests.clients;

import static io.quorate.tests.clients.Rows.execute;
import static io.quorate.tests.clients.Rows.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Views as a second session, on another node, meets them.
@ExtendWith(ClusterExtension.class)
final class ViewSessionsTest {
    @Test
    void forUpdateLocksRowsThroughViewsAndPartitions(TestCluster cluster) throws SQLException {
        try (Connection holder = cluster.connect();
                Connection other = remote(cluster)) {
            execute(
                    holder,
                    "CREATE TABLE seat (id int PRIMARY KEY) PARTITION BY LIST (id)",
                    "CREATE TABLE seat_rest PARTITION OF seat DEFAULT",
                    "CREATE VIEW seat_view AS SELECT id FROM seat",
                    "INSERT INTO seat VALUES (1), (2)");
            for (String relation : List.of("seat_view", "seat_rest")) {
                execute(holder, "BEGIN", "SELECT * FROM " + relation + " WHERE id = 1 FOR UPDATE");
                execute(other, "BEGIN");
                assertThat(query(other, "SELECT id FROM seat FOR UPDATE SKIP LOCKED"))
                        .as(relation)
                        .containsExactly("2");
                execute(other, "ROLLBACK");
                execute(holder, "ROLLBACK");
            }
            execute(holder, "DROP TABLE seat CASCADE");
        }
    }

    @Test
    void temporaryViewFollowsRenamesAndFailsAloneAfterADrop(TestCluster cluster)
            throws SQLException {
        try (Connection owner = cluster.connect();
                Connection reader = remote(cluster)) {
            execute(owner, "CREATE TABLE origin AS SELECT 1 AS a");
            execute(reader, "CREATE TEMP VIEW mine AS SELECT a FROM origin");
            execute(
                    owner,
                    "ALTER TABLE origin RENAME a TO b",
                    "ALTER TABLE origin RENAME TO moved_origin");
            assertThat(query(reader, "SELECT a FROM mine")).containsExactly("1");

            execute(owner, "DROP TABLE moved_origin");
            assertThatExceptionOfType(SQLException.class)
                    .isThrownBy(() -> query(reader, "SELECT a FROM mine"))
                    .satisfies(error -> assertThat(error.getSQLState()).isEqualTo("42P01"));
            assertThat(query(reader, "SELECT definition FROM pg_views WHERE viewname = 'mine'"))
                    .containsExactly("null");
            execute(reader, "DROP VIEW mine");
        }
    }

    private static Connection remote(TestCluster cluster) throws SQLException {
        return cluster.connect(cluster.url(List.of(cluster.ports().getLast())), Map.of());
    }
}
