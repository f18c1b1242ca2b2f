package io.quorate.sql.script.limits;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.Statements;
import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The bytes that large statements allocate for each further row. The limits hold without the JIT's escape analysis.
class RowCostTest {
    private static final int ROWS = 1_000;

    private final Session session =
            new LoneNode().engine().open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());

    @AfterEach
    void close() {
        session.close();
    }

    @Test
    void aMultiRowInsertBindsEachDefaultAndDomainOnce() {
        Statements.run(
                session,
                """
                CREATE DOMAIN amount AS int CHECK (VALUE >= 0 AND VALUE < 1000000);
                CREATE TABLE t (id int PRIMARY KEY, k amount, c text,
                                made timestamptz DEFAULT date_trunc('day', now()), tag text DEFAULT upper('a' || 'b'))
                """);
        IntFunction<String> insert =
                rows ->
                        IntStream.range(0, rows)
                                .mapToObj(i -> "(%d, %d, 'row %d')".formatted(i, i, i))
                                .collect(
                                        Collectors.joining(
                                                ",",
                                                "BEGIN; INSERT INTO t (id, k, c) VALUES ",
                                                "; ROLLBACK"));
        Statements.run(session, "SET transaction_mode = optimistic");
        long withoutLocks = bytesPerRow(insert);
        assertThat(withoutLocks).isLessThan(10_000);
        // The region takes the row locks on this thread.
        Statements.run(session, "SET transaction_mode = pessimistic");
        assertThat(bytesPerRow(insert) - withoutLocks).as("for a row's lock").isLessThan(2_000);
    }

    @Test
    void joinsUnderAnAggregateAllocateNoRows() {
        Statements.run(
                session,
                """
                CREATE TABLE a (id int PRIMARY KEY, k int, x int, y int);
                CREATE TABLE b (id int PRIMARY KEY, k int, x int, y int);
                CREATE TABLE c (id int PRIMARY KEY, x int);
                INSERT INTO a SELECT i, 1, i % 7, i % 50 FROM generate_series(1, 400) i;
                INSERT INTO b SELECT i, 1, i % 5, i % 50 FROM generate_series(1, 200) i;
                INSERT INTO c SELECT i, i % 3 FROM generate_series(0, 99) i;
                ANALYZE
                """);
        // Each row of b makes 400 joined ones.
        long bytes =
                bytesPerRow(rows ->
                        "SELECT a.x, c.x, count(*), max(b.x) FROM a JOIN b USING (k) LEFT JOIN c ON c.id = coalesce(a.y, b.y)"
                                + " WHERE b.id + 0 <= "
                                + rows / 10
                                + " GROUP BY 1, 2");
        assertThat(bytes / 40).isLessThan(20);
    }

    /// Decoding the array of a row takes more than 4,000 bytes.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT * FROM t WHERE g = 1 AND id <= %d AND k = 7",
                "SELECT * FROM t WHERE g = 1 AND id <= %d ORDER BY k LIMIT 3",
                "SELECT * FROM t WHERE k > 0 ORDER BY id DESC LIMIT 3 OFFSET %d"
            })
    void rowsThatAreLeftOutAreNotDecoded(String query) {
        Statements.run(
                session,
                """
                CREATE TABLE t (id int PRIMARY KEY, g int, wide int[], k int);
                CREATE INDEX ON t (g, id);
                INSERT INTO t SELECT i, 1, array_fill(1000, '{200}'), i FROM generate_series(1, 250) i
                """);
        assertThat(10 * bytesPerRow(rows -> query.formatted(rows / 10))).isLessThan(2_000);
    }

    private long bytesPerRow(IntFunction<String> statement) {

        return (leastAllocated(statement.apply(2 * ROWS)) - leastAllocated(statement.apply(ROWS)))
                / ROWS;
    }

    /// The first runs of a text also plan it for the cache.
    private long leastAllocated(String sql) {
        return LongStream.generate(() -> allocated(sql)).limit(5).min().orElseThrow();
    }

    private long allocated(String sql) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        Statements.run(session, sql);
        return threads.getCurrentThreadAllocatedBytes() - before;
    }
}
