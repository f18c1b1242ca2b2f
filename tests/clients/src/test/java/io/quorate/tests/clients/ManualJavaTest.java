package io.quorate.tests.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Tag;
import io.quorate.common.env.Network.Service;
import io.quorate.embedded.QuorateCluster;
import io.quorate.embedded.junit.QuorateTest;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Runs the manual's Java examples. [ManualTest] checks that the pages show this code.
@ExtendWith(ClusterExtension.class)
class ManualJavaTest {
    static HikariDataSource openPool(String url) {
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl(url);
        config.setUsername("quorate");
        config.setMaximumPoolSize(12);
        config.addDataSourceProperty("loadBalanceHosts", "true");
        config.addDataSourceProperty("reWriteBatchedInserts", "true");
        config.addDataSourceProperty("socketTimeout", "120");
        return new HikariDataSource(config);
    }

    interface Work {
        void run(Connection connection) throws SQLException;
    }

    static void inTransaction(DataSource pool, Work work) throws SQLException {
        for (int attempt = 1; ; attempt++) {
            boolean committing = false;
            // HikariCP rolls back an open transaction when the connection is closed.
            try (Connection connection = pool.getConnection()) {
                connection.setAutoCommit(false);
                work.run(connection);
                committing = true;
                connection.commit();
                return;
            } catch (SQLException error) {
                String state = String.valueOf(error.getSQLState());
                boolean aborted = Set.of("40001", "40P01", "57P03").contains(state);
                boolean disconnected = state.startsWith("08") || state.equals("57P01");
                if (attempt == 10 || !(aborted || (disconnected && !committing))) {
                    throw error;
                }
            }
        }
    }

    @Test
    void theLoopRetriesAConflictAndAppliesTheWorkOnce(TestCluster cluster) throws SQLException {
        try (HikariDataSource pool = openPool(cluster.url(cluster.ports()));
                Connection rival = cluster.connect();
                Statement reader = rival.createStatement()) {
            execute(rival, "CREATE TABLE retried AS SELECT 0 AS n");
            AtomicInteger attempts = new AtomicInteger();
            inTransaction(
                    pool,
                    connection -> {
                        execute(connection, "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ");
                        execute(connection, "SELECT n FROM retried");
                        if (attempts.incrementAndGet() == 1) {
                            execute(rival, "UPDATE retried SET n = n + 10");
                        }
                        execute(connection, "UPDATE retried SET n = n + 1");
                    });
            assertThat(attempts).hasValue(2);
            try (ResultSet rows = reader.executeQuery("SELECT n FROM retried")) {
                assertThat(rows.next()).isTrue();
                assertThat(rows.getInt(1)).isEqualTo(11);
            }
            execute(rival, "DROP TABLE retried");
        }
    }

    @Test
    void theLoopDoesNotRetryOtherErrors(TestCluster cluster) {
        AtomicInteger attempts = new AtomicInteger();
        Work failing =
                connection -> {
                    attempts.incrementAndGet();
                    execute(connection, "SELECT 1 / 0");
                };
        try (HikariDataSource pool = openPool(cluster.url())) {
            assertThatThrownBy(() -> inTransaction(pool, failing))
                    .hasMessageContaining("division by zero");
        }
        assertThat(attempts).hasValue(1);
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    @Nested
    @QuorateTest
    class FailoverExample {
        @Test
        void aRowOutlivesItsLeader(DataSource database, QuorateCluster cluster)
                throws SQLException {
            try (Connection connection = database.getConnection()) {
                connection.createStatement().execute("CREATE TABLE item AS SELECT 7 AS id");
            }
            cluster.killLeaderOf("item");
            try (Connection connection = database.getConnection()) {
                ResultSet rows = connection.createStatement().executeQuery("TABLE item");
                assertTrue(rows.next());
            }
        }
    }

    sealed interface CacheRequest {
        Service<CacheRequest, Reply> SERVICE =
                new Service<>(
                        "cache",
                        Codecs.versioned(1, CacheRequest.class),
                        Codecs.versioned(1, Reply.class));

        @Tag(1)
        record Count() implements CacheRequest {}

        @Tag(2)
        record Evict(List<Long> tables) implements CacheRequest {}

        record Reply(int entries) {}
    }

    @Test
    void theMessagesOfTheGuideNeedNoCodec() {
        for (CacheRequest request :
                List.of(new CacheRequest.Count(), new CacheRequest.Evict(List.of(1L, 2L)))) {
            var codec = CacheRequest.SERVICE.requests();
            ByteWriter out = new ByteWriter();
            codec.write(request, out);
            assertThat(codec.read(new ByteReader(out.intoSlice()))).isEqualTo(request);
        }
    }
}
