package io.quorate.sql.optimize;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.Statements;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A partial index serves the conditions that imply its predicate, also if their constants have another type.
final class PartialIndexTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    n = 5                   | n = 5::bigint                       | true
                    n = 5                   | n = 6::bigint                       | false
                    n = 5                   | n >= 5::bigint                      | false
                    n > 5::bigint           | n >= 7::smallint                    | true
                    n > 5                   | n >= 5::bigint                      | false
                    n IN (4, 5)             | n = 4::bigint                       | true
                    at > date '2024-01-02'  | at > '2024-01-02'                   | true
                    at > date '2024-01-02'  | at >= '2024-01-02'                  | false
                    at > date '2024-01-02'  | at > '2024-01-02 07:00'             | true
                    at < date '300000-01-01'| at <= 'infinity'                    | false
                    at < '2024-01-02 12:00' | at <= date '2024-01-02'             | true
                    at > '2024-01-02'       | at > timestamptz '2024-01-02 01:00Z'| false
                    """)
    void constantsAreComparedAcrossTypes(String predicate, String condition, boolean isImplied) {
        try (Session session =
                new LoneNode().engine().open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of())) {
            Statements.run(
                    session,
                    """
                    SET TimeZone = 'America/Denver';
                    SET enable_seqscan = off;
                    CREATE TABLE t (k int, n bigint, at timestamp);
                    INSERT INTO t SELECT 1, n, date '2024-01-01' + n * interval '4 hours' FROM generate_series(1, 12) n;
                    INSERT INTO t VALUES (1, 13, 'infinity')
                    """);
            String query = "SELECT n FROM t WHERE k = 1 AND " + condition + " ORDER BY n";
            List<String> expected = Statements.answer(session, query);

            Statements.run(session, "CREATE INDEX partial ON t (k) WHERE " + predicate);

            assertThat(Statements.answer(session, query)).isNotEmpty().isEqualTo(expected);
            String plan = String.join("\n", Statements.answer(session, "EXPLAIN " + query));
            assertThat(plan.contains("partial")).as(plan).isEqualTo(isImplied);
        }
    }
}
