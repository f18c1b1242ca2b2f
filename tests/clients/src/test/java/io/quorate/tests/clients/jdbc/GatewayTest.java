package io.quorate.tests.clients.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.junit.QuorateTest;
import io.quorate.tests.clients.ClusterExtension;
import io.quorate.tests.clients.Rows;
import io.quorate.tests.clients.TestCluster;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// The connections that the client tests get by default are to a node that forwards.
@QuorateTest
@ExtendWith(ClusterExtension.class)
class GatewayTest {
    /// A gateway learns the leaders in the background, and a busy machine makes it take statements back.
    private static final int TRIES_MAX = 5_000;

    private static final String FORWARDED =
            "SELECT value FROM quorate_internal.metrics WHERE name = 'quorate_sql_forwarded_total'";

    @Test
    void theSharedClusterForwards(TestCluster cluster) throws SQLException {
        try (Connection connection = cluster.connect()) {
            assertForwards(connection);
        }
    }

    @Test
    void theClusterOfAnAnnotatedTestForwards(DataSource database) throws SQLException {
        try (Connection connection = database.getConnection()) {
            assertForwards(connection);
        }
    }

    private static void assertForwards(Connection connection) throws SQLException {
        Rows.execute(connection, "CREATE TABLE gateway (n int)", "INSERT INTO gateway VALUES (0)");
        try (Statement show = connection.createStatement();
                ResultSet regions = show.executeQuery("SHOW REGIONS FROM TABLE gateway")) {
            assertThat(regions.next()).isTrue();
            assertThat(regions.getInt("leader")).isEqualTo(2);
        }
        List<String> before = Rows.query(connection, FORWARDED);
        for (int tries = 0; Rows.query(connection, FORWARDED).equals(before); tries++) {
            assertThat(tries).as("updates that were not forwarded").isLessThan(TRIES_MAX);
            Rows.execute(connection, "UPDATE gateway SET n = n + 1");
        }
        Rows.execute(connection, "DROP TABLE gateway");
    }
}
