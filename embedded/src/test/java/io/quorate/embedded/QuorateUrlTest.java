package io.quorate.embedded;

import static io.quorate.embedded.Sql.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.junit.QuorateTest;
import io.quorate.embedded.junit.QuorateUrl;
import io.quorate.testing.DefaultTier;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestClassOrder;
import org.junit.jupiter.api.TestInstance;

/// Two classes share a field, as those do that share an application context of Spring.
@DefaultTier
@TestClassOrder(ClassOrderer.OrderAnnotation.class)
class QuorateUrlTest {
    @QuorateTest
    abstract static class Base {
        @QuorateUrl private static String url;

        /// Spring reads its properties when it prepares the first instance.
        final String configured = url;
    }

    @Nested
    @Order(1)
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    class First extends Base {
        @Test
        void theFieldAndTheParametersNameOneDatabase(QuorateCluster cluster) throws SQLException {
            try (Connection connection = DriverManager.getConnection(configured)) {
                run(connection, "CREATE TABLE kept AS SELECT 7 AS id");
            }
            assertThat(cluster.jdbcUrl()).isEqualTo(configured);
            cluster.kill(1);
        }
    }

    @Nested
    @Order(2)
    class Second extends Base {
        @Test
        void theDatabaseOutlastsAClassAndItsFaultsDoNot(DataSource database, QuorateCluster cluster)
                throws SQLException {
            assertThat(cluster.jdbcUrl()).isEqualTo(configured);
            assertThat(run(database, "TABLE kept")).isEqualTo("7");
            assertThat(run(cluster.dataSource(1), "TABLE kept")).isEqualTo("7");
        }
    }
}
