package io.quorate.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.embedded.QuorateCluster;
import io.quorate.embedded.junit.QuorateTest;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Shows that [#placeOrder] stores an order exactly once, whatever fails.
@QuorateTest
class OrdersTest {
    @BeforeEach
    void createTable(DataSource database) throws SQLException {
        try (Connection connection = database.getConnection()) {
            connection.createStatement().execute("CREATE TABLE orders (request text PRIMARY KEY)");
        }
    }

    @Test
    void conflicts(DataSource database, QuorateCluster cluster) throws SQLException {
        cluster.failNextCommits(2);
        assertEquals(3, placeOrder(database, "first"));
    }

    @Test
    void lostReply(DataSource database, QuorateCluster cluster) throws SQLException {
        cluster.dropNextCommitReply();
        assertEquals(2, placeOrder(database, "first"));
    }

    @Test
    void lostLeader(DataSource database, QuorateCluster cluster) throws SQLException {
        cluster.killLeaderOf("orders");
        placeOrder(database, "first");
    }

    @AfterEach
    void thereIsOneOrder(DataSource database) throws SQLException {
        try (Connection connection = database.getConnection()) {
            ResultSet rows =
                    connection.createStatement().executeQuery("SELECT count(*) FROM orders");
            rows.next();
            assertEquals(1, rows.getInt(1));
        }
    }

    /// Returns the number of attempts.
    private static int placeOrder(DataSource database, String request) throws SQLException {
        for (int attempt = 1; ; attempt++) {
            try (Connection connection = database.getConnection();
                    PreparedStatement insert =
                            connection.prepareStatement(
                                    "INSERT INTO orders VALUES (?) ON CONFLICT DO NOTHING")) {
                connection.setAutoCommit(false);
                insert.setString(1, request);
                insert.execute();
                connection.commit();
                return attempt;
            } catch (SQLException error) {
                if (attempt == 10 || !error.getSQLState().matches("40001|40P01|57P0[13]|08...")) {
                    throw error;
                }
            }
        }
    }
}
