package io.quorate.sql.optimize;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.optimize.option.PlannerRule;
import io.quorate.sql.optimize.statistics.Statistics;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.Statements;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Counts up to which share of a table's rows the planner fetches them through an index.
class UncachedPlansTest {
    /// For which the planner takes the table. They have about 100 bytes each.
    private static final double ROWS = 1e6;

    private static final long TABLE_BYTES = 100_000_000;

    @Test
    void aTableThatFitsTheCacheHasThePlansOfAnUnlimitedCache() {
        assertThat(percentByIndex(2 * TABLE_BYTES, "pad"))
                .isEqualTo(percentByIndex(Long.MAX_VALUE, "pad"))
                .isGreaterThan(15);
    }

    @Test
    void anIndexServesFewerRowsTheLessIsCached() {
        assertThat(percentByIndex(TABLE_BYTES * 3 / 4, "pad")).isBetween(5L, 12L);
        assertThat(percentByIndex(TABLE_BYTES / 100, "pad")).isBetween(1L, 3L);
    }

    @Test
    void aCoveringIndexFetchesNothing() {
        assertThat(percentByIndex(TABLE_BYTES / 100, "v"))
                .isEqualTo(percentByIndex(Long.MAX_VALUE, "v"));
    }

    private static long percentByIndex(long cacheBytes, String column) {
        Statistics statistics = _ -> ROWS;
        Planner planner =
                new Planner(statistics.withCache(cacheBytes), EnumSet.allOf(PlannerRule.class));
        try (QuorateSql engine = new LoneNode().engine(planner);
                Session session =
                        engine.open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of())) {
            Statements.run(
                    session,
                    """
                    CREATE TABLE t (id int PRIMARY KEY, v int, pad text);
                    CREATE INDEX by_v ON t (v);
                    INSERT INTO t SELECT i, i * 7 % 1000, repeat('x', 60) FROM generate_series(1, 1000) i
                    """);
            Statements.run(session, "ANALYZE t");
            return IntStream.rangeClosed(1, 40)
                    .filter(percent -> usesIndex(session, column, 10 * percent))
                    .count();
        }
    }

    private static boolean usesIndex(Session session, String column, int bound) {
        List<String> plan = new ArrayList<>();
        Statements.run(
                session,
                "EXPLAIN SELECT " + column + " FROM t WHERE v < " + bound,
                row -> plan.add((String) row[0]));
        return plan.stream().anyMatch(line -> line.contains("by_v"));
    }
}
