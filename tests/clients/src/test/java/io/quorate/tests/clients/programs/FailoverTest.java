package io.quorate.tests.clients.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.embedded.QuorateCluster;
import io.quorate.embedded.junit.QuorateTest;
import io.quorate.tests.clients.Rows;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;

/// pgjdbc and HikariCP move to the other nodes when theirs is killed.
@QuorateTest
class FailoverTest {
    private static final int ROWS = 40;

    @Test
    void aPoolGoesOnAndKeepsEveryAcknowledgedRow(QuorateCluster cluster) throws SQLException {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(cluster.jdbcUrl());
            pool.setMaximumPoolSize(3);
            try (Connection connection = pool.getConnection()) {
                Rows.execute(connection, "CREATE TABLE event (id int PRIMARY KEY)");
            }
            try (Connection doomed = pool.getConnection()) {
                doomed.setAutoCommit(false);
                Rows.execute(doomed, "INSERT INTO event VALUES (-1)");
                insert(pool, 0, ROWS / 2);
                cluster.kill(1);
                assertThatThrownBy(doomed::commit)
                        .isInstanceOfSatisfying(SQLException.class, FailoverTest::requireRetryable);
            }
            insert(pool, ROWS / 2, ROWS);
            try (Connection connection = pool.getConnection()) {
                assertThat(Rows.query(connection, "SELECT count(*), min(id) FROM event"))
                        .containsExactly(ROWS + "|0");
            }
        }
    }

    private static void insert(HikariDataSource pool, int from, int to) {
        int failures = 0;
        for (int id = from; id < to; ) {
            try (Connection connection = pool.getConnection()) {
                Rows.execute(
                        connection, "INSERT INTO event VALUES (" + id + ") ON CONFLICT DO NOTHING");
                id++;
            } catch (SQLException error) {
                requireRetryable(error);
                assertThat(++failures).isLessThan(10);
            }
        }
    }

    private static void requireRetryable(SQLException error) {
        assertThat(error.getSQLState()).as("%s", error).matches("08...|57P01|57P03|40001");
    }
}
