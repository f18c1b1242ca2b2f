package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Counts the heap that three nodes on RocksDB allocate for statements that write many keys. The
/// limits are for the first compiler, which removes no allocation, and leave a tenth for noise.
///
/// Runs before [FaultsTest], whose cluster lives until the JVM ends.
@Order(2)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WriteAllocationTest {
    private static final int ENTRY_BYTES_MAX = 3_900;
    private static final int FIRING_BYTES_MAX = 19_200;

    private static final int ROUNDS = 6;
    private static final int STATEMENTS_PER_ROUND = 4;

    private QuorateCluster cluster;

    @BeforeAll
    void start() {
        cluster = QuorateCluster.start();
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @Test
    void anIndexEntryStaysWithinItsBudget() throws SQLException {
        Sql.run(
                cluster.dataSource(),
                """
                CREATE TABLE document (id bigserial PRIMARY KEY, body text);
                CREATE INDEX ON document USING gin (to_tsvector('english', body));
                """);
        String insert =
                """
                INSERT INTO document (body)
                SELECT (SELECT string_agg('word' || i, ' ') FROM generate_series(1, 64) i)
                FROM generate_series(1, 20)
                """;

        long bytes = bytesPerStatement("document", insert);

        assertThat(bytes / (20 * 64)).isBetween(1L, (long) ENTRY_BYTES_MAX);
    }

    @Test
    void theFiringOfATriggerStaysWithinItsBudget() throws SQLException {
        Sql.run(
                cluster.dataSource(),
                """
                CREATE TABLE article (id bigint PRIMARY KEY, price int);
                INSERT INTO article SELECT i, 0 FROM generate_series(1, 500) i;
                CREATE TABLE audit (id bigserial PRIMARY KEY, article bigint, action text, price int);
                CREATE FUNCTION log_change() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
                  INSERT INTO audit (article, action, price) VALUES (NEW.id, TG_OP, NEW.price);
                  RETURN NEW;
                END $$;
                """);
        String update = "BEGIN; UPDATE article SET price = price + 1; COMMIT";
        long without = bytesPerStatement("article", update);
        Sql.run(
                cluster.dataSource(),
                "CREATE TRIGGER log AFTER UPDATE ON article FOR EACH ROW EXECUTE FUNCTION log_change()");

        long with = bytesPerStatement("article", update);

        assertThat((with - without) / 500).isBetween(1L, (long) FIRING_BYTES_MAX);
    }

    /// Runs a statement in several rounds on the leader of a table. Returns the mean of the cheapest
    /// round, since class loading and background work only add to the count.
    private long bytesPerStatement(String table, String statement) throws SQLException {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long least = Long.MAX_VALUE;
        try (Connection leader = cluster.dataSource(cluster.leaderOf(table)).getConnection()) {
            for (int round = 0; round < ROUNDS; round++) {
                long before = threads.getTotalThreadAllocatedBytes();
                for (int i = 0; i < STATEMENTS_PER_ROUND; i++) {
                    Sql.run(leader, statement);
                }
                least = Math.min(least, threads.getTotalThreadAllocatedBytes() - before);
            }
        }
        return least / STATEMENTS_PER_ROUND;
    }
}
