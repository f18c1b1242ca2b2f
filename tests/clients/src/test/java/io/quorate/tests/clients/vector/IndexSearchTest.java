package io.quorate.tests.clients.vector;

import static io.quorate.tests.clients.Rows.execute;
import static io.quorate.tests.clients.Rows.query;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.QuorateCluster;
import io.quorate.embedded.junit.QuorateTest;
import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The searches that libraries write read at most five times the keys of a plain search. In their
/// texts, `:q` stands for the query vector and `:k` for the limit.
@QuorateTest
@Scaled
final class IndexSearchTest {
    private static final Pattern KEYS_READ = Pattern.compile("Keys Read: (\\d+)");
    private static final List<Integer> SIZES =
            Tier.isLong() ? List.of(10_000, 100_000) : List.of(2_000);
    private static final List<Integer> LIMITS =
            Tier.isLong() ? List.of(5, 10, 12, 20, 50) : List.of(5);
    private static final String QUERY = "'[1,0,0,0]'";
    private static final String PLAIN = "SELECT id FROM t ORDER BY v <=> " + QUERY + " LIMIT ";

    private final Connection connection;

    IndexSearchTest(QuorateCluster cluster) throws SQLException {
        connection = cluster.dataSource(1).getConnection();
        use(connection, SIZES.getLast());
    }

    /// Each size has a table `t` in a schema of its own.
    @BeforeAll
    @Timeout(1_800)
    static void fill(QuorateCluster cluster) throws SQLException {
        try (Connection loader = cluster.dataSource(1).getConnection()) {
            execute(
                    loader,
                    "CREATE EXTENSION vector",
                    "CREATE FUNCTION embed(text) RETURNS vector STABLE LANGUAGE plpgsql AS 'BEGIN RETURN $1::vector; END'");
            for (int rows : SIZES) {
                execute(loader, "CREATE SCHEMA rows" + rows);
                use(loader, rows);
                execute(
                        loader,
                        "CREATE TABLE t (id int PRIMARY KEY, kind int, v vector(4))",
                        "INSERT INTO t SELECT n, n % 10, ARRAY[sin(n), sin(n * 2.3), sin(n * 3.71), sin(n * 5.113)] FROM generate_series(4, "
                                + rows
                                + ") n",
                        "INSERT INTO t VALUES (1, 0, NULL), (2, 0, '[1,0.01,0,0]'), (3, 0, '[1,0.02,0,0]')",
                        "CREATE INDEX ON t USING hnsw (v vector_cosine_ops)",
                        "VACUUM ANALYZE t");
            }
        }
    }

    private static void use(Connection session, int rows) throws SQLException {
        execute(session, "SET search_path = rows" + rows + ", public");
    }

    @AfterEach
    void close() throws SQLException {
        connection.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "v <=> :q < 0.0005",
                "v <=> :q < 0.005",
                "0.0005 >= :q <=> v AND kind <> 1",
                "v <=> :q BETWEEN 0 AND 0.0005",
                "cosine_distance(v, :q) < (SELECT 0.0005)",
                "round(cast(float8 (v <=> :q) as numeric), 8) <= round(2 - 2 * 0.9998, 8)",
                "(2 - (v <=> :q)) / 2 >= 0.9998",
                "(1 - (v <=> :q)) * 100 > 99.95",
                "(v <=> :q) * (SELECT 100) < 0.05",
                "NOT -(v <=> :q) < -0.0005",
                "sqrt(2 * (v <=> :q))::real < 0.03 OR (v <=> :q) ^ 2 < 1e-7",
                "1 / (1 + (v <=> :q)) > 0.9995"
            })
    void aBoundEndsTheSearch(String bound) throws SQLException {
        assertCheapAndRight("SELECT id FROM t WHERE " + bound + " ORDER BY v <=> :q");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT id FROM t ORDER BY v <=> :q, id",
                "SELECT id, rank() OVER (ORDER BY v <=> :q) FROM t ORDER BY v <=> :q",
                "SELECT id, row_number() OVER (ORDER BY v <=> :q) FROM t",
                "SELECT id FROM t ORDER BY v <=> :q LIMIT :k FOR UPDATE",
                "SELECT id FROM t ORDER BY v <=> :q, id LIMIT :k FOR UPDATE SKIP LOCKED",
                "SELECT id FROM t ORDER BY v <=> :q FETCH FIRST :k ROWS WITH TIES",
                "SELECT * FROM (SELECT id, rank() OVER (ORDER BY v <=> :q) r FROM t) s WHERE r <= :k",
                "SELECT * FROM (SELECT id, v <=> :q d FROM t ORDER BY d) s WHERE d < 0.0005",
                "WITH q AS (SELECT :q::vector e) SELECT id FROM t, q ORDER BY v <=> e",
                "WITH q (e, most) AS (VALUES (:q::vector, 0.0005)) SELECT id FROM q JOIN t ON v <=> e < most ORDER BY v <=> e",
                "WITH q AS (SELECT embed(:q) e) SELECT id, rank() OVER (ORDER BY v <=> e) FROM t, q WHERE v <=> e < 0.0005 ORDER BY v <=> e",
                "WITH q AS (SELECT :q::vector e) SELECT id FROM t WHERE v <=> (TABLE q) < 0.0005 ORDER BY v <=> (TABLE q)",
                "SELECT id FROM t WHERE v <=> (SELECT v FROM t WHERE id = 5) < 1e-5 ORDER BY v <=> (SELECT v FROM t WHERE id = 5)"
            })
    void operatorsUseTheOrder(String query) throws SQLException {
        assertCheapAndRight(query);
    }

    @Test
    void oneVectorMayComeAsSeveralParameters() throws SQLException {
        execute(
                connection,
                """
                PREPARE p (vector, vector, float8, vector, int) AS SELECT id, rank() OVER (ORDER BY v <=> $1) FROM t
                WHERE 1 - (v <=> $2) > $3 ORDER BY v <=> $4 LIMIT $5
                """);
        String same = "EXECUTE p (:q, :q, 0.9995, :q, 5)".replace(":q", QUERY);
        assertThat(keysRead(same)).isLessThanOrEqualTo(5 * keysOfPlainSearch(5));

        String other = "EXECUTE p (:q, '[1,1,0,0]', 0.9, :q, 1)".replace(":q", QUERY);
        assertThat(plan(other)).contains("Vector Index Scan").doesNotContain("Search While");
        assertThat(query(connection, other)).hasSize(1);
    }

    @Test
    void aWorkerSkipsTheRowsOfAnother(QuorateCluster cluster) throws SQLException {
        List<String> nearest = query(connection, PLAIN + 20);
        String claim = PLAIN + "10 FOR UPDATE SKIP LOCKED";
        try (Connection other = cluster.dataSource(3).getConnection()) {
            use(other, SIZES.getLast());
            connection.setAutoCommit(false);
            assertThat(query(connection, claim)).isEqualTo(nearest.subList(0, 10));
            assertThat(query(other, claim)).isEqualTo(nearest.subList(10, 20));
            connection.rollback();
        }
    }

    @Test
    void aCursorLocksOnlyTheRowsThatItHasFetched(QuorateCluster cluster) throws SQLException {
        List<String> nearest = query(connection, PLAIN + 5);
        try (Connection other = cluster.dataSource(3).getConnection()) {
            use(other, SIZES.getLast());
            connection.setAutoCommit(false);
            execute(connection, "DECLARE c CURSOR FOR " + PLAIN + "5 FOR UPDATE");
            assertThat(query(connection, "FETCH 2 FROM c")).isEqualTo(nearest.subList(0, 2));
            assertThat(query(other, PLAIN + "3 FOR UPDATE SKIP LOCKED"))
                    .isEqualTo(nearest.subList(2, 5));
            connection.rollback();
        }
    }

    private void assertCheapAndRight(String form) throws SQLException {
        String limited = (form.contains(":k") ? form : form + " LIMIT :k").replace(":q", QUERY);
        for (int rows : SIZES) {
            use(connection, rows);
            for (int limit : LIMITS) {
                String search = limited.replace(":k", Integer.toString(limit));
                assertThat(keysRead(search))
                        .as("%s in %d rows", search, rows)
                        .isLessThanOrEqualTo(5 * keysOfPlainSearch(limit));
            }
        }
        String search = limited.replace(":k", "5");
        List<String> found = query(connection, search);
        execute(connection, "SET enable_indexscan = off");
        assertThat(found).as(search).isNotEmpty().isEqualTo(query(connection, search));
    }

    private long keysOfPlainSearch(int limit) throws SQLException {
        long keys = keysRead(PLAIN + limit);
        assertThat(keys).isBetween((long) limit, 20L * limit);
        return keys;
    }

    /// Counts the second run, which finds the postings in the cache.
    private long keysRead(String search) throws SQLException {
        plan(search);
        String plan = plan(search);
        Matcher keys = KEYS_READ.matcher(plan);
        assertThat(plan).contains("Vector Index Scan");
        assertThat(keys.find()).as(plan).isTrue();
        return Long.parseLong(keys.group(1));
    }

    private String plan(String search) throws SQLException {
        return String.join("\n", query(connection, "EXPLAIN ANALYZE " + search));
    }
}
