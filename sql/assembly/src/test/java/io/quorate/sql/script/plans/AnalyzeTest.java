package io.quorate.sql.script.plans;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.quorate.common.check.Check;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.Statements;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// What ANALYZE finds in more rows than it looks at one by one.
class AnalyzeTest {
    private static final int ROWS = 60_000;

    private final Session session =
            new LoneNode().engine().open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());

    @AfterEach
    void close() {
        session.close();
    }

    @Test
    void regionsCountAndSample() {
        fill();
        Statements.run(session, "ANALYZE fact");
        checkStatistics();
    }

    @Test
    void rowsOfAnOpenTransactionAreSampledHere() {
        fill();
        Statements.run(session, "BEGIN; UPDATE fact SET kind = kind WHERE id = 1; ANALYZE fact");
        checkStatistics();
    }

    private void fill() {
        Statements.run(
                session,
                """
                CREATE TABLE fact (id int PRIMARY KEY, kind int, name text);
                INSERT INTO fact SELECT i, CASE WHEN i %% 4 = 0 THEN 7 ELSE i %% 5000 END, 'n' || i
                FROM generate_series(1, %d) i
                """
                        .formatted(ROWS));
    }

    private void checkStatistics() {
        assertThat(number("SELECT reltuples FROM pg_class WHERE relname = 'fact'")).isEqualTo(ROWS);
        assertThat(statistic("n_distinct", "id")).isCloseTo(-1, within(0.03));
        assertThat(statistic("n_distinct", "name")).isCloseTo(-1, within(0.03));
        assertThat(statistic("n_distinct", "kind")).isCloseTo(3751, within(0.03 * 3751));
        assertThat(statistic("(most_common_vals::text::int[])[1]", "kind")).isEqualTo(7);
        assertThat(statistic("most_common_freqs[1]", "kind")).isCloseTo(0.25, within(0.02));
        assertThat(statistic("(histogram_bounds::text::int[])[21]", "id"))
                .as("half of the rows are below the bound in the middle")
                .isCloseTo(ROWS / 2.0, within(0.03 * ROWS));
    }

    private double statistic(String what, String column) {
        String from = " FROM pg_stats WHERE tablename = 'fact' AND attname = '";
        return number("SELECT " + what + from + column + "'");
    }

    private double number(String query) {
        List<@Nullable Object> found = new ArrayList<>();
        Statements.run(session, query, row -> found.add(row[0]));
        return ((Number) Check.present(found.getFirst(), "one row")).doubleValue();
    }
}
