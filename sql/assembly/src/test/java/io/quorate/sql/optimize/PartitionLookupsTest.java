package io.quorate.sql.optimize;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.compare.Answer;
import io.quorate.sql.compare.QuorateSource;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A join by a list, a range or an OR searches the indexes of partitions, and gives the rows that
/// it gives for one table.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PartitionLookupsTest {
    private static final String KEYS_READ = "Keys Read: ";

    /// The second partition has another order of columns.
    private static final String TABLES =
            """
            CREATE TABLE plain AS SELECT g k, 3000 - g j, 'row ' || g AS name FROM generate_series(0, 2999) g;
            CREATE TABLE parted (LIKE plain) PARTITION BY RANGE (k);
            CREATE TABLE low PARTITION OF parted FOR VALUES FROM (0) TO (1000);
            CREATE TABLE middle (name text, j int, k int);
            ALTER TABLE parted ATTACH PARTITION middle FOR VALUES FROM (1000) TO (2000);
            CREATE TABLE high PARTITION OF parted DEFAULT;
            CREATE INDEX ON parted (k);
            CREATE INDEX ON parted (j);
            INSERT INTO parted TABLE plain;
            CREATE TABLE wanted (v int, w bigint);
            INSERT INTO wanted VALUES (998, 1001), (998, 1001), (NULL, 2500), (7, 7), (9000, NULL);
            ANALYZE
            """;

    private final Answer.Source quorate = QuorateSource.overNothing();

    @BeforeAll
    void createTables() {
        rows(TABLES);
    }

    @AfterAll
    void close() {
        quorate.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "k IN (v, w)",
                "k = v OR j = w",
                "k BETWEEN v AND w",
                "k = ANY (ARRAY[v, w]) AND name <> 'row ' || w",
                "k IN (v, w) AND v > 7 AND j > (SELECT min(x.v) FROM wanted x WHERE x.w = o.w)"
            })
    void aJoinReadsFewKeys(String condition) {
        for (String form :
                List.of(
                        "SELECT * FROM wanted o JOIN %s ON %s",
                        "SELECT * FROM wanted o LEFT JOIN %s ON %s LEFT JOIN (VALUES (7, 'x')) l (n) ON n = k",
                        "SELECT * FROM wanted o WHERE EXISTS (SELECT FROM %s WHERE %s)",
                        "SELECT * FROM wanted o WHERE NOT EXISTS (SELECT FROM %s WHERE %s)")) {
            String query = form.formatted("parted", condition);
            assertThat(rows(query))
                    .as(query)
                    .isNotEmpty()
                    .containsExactlyInAnyOrderElementsOf(rows(form.formatted("plain", condition)));
            List<String> plan = rows("EXPLAIN (ANALYZE, VERBOSE) " + query);
            String keys =
                    plan.stream()
                            .filter(line -> line.startsWith(KEYS_READ))
                            .findAny()
                            .orElseThrow();
            assertThat(Long.parseLong(keys.substring(KEYS_READ.length())))
                    .as(String.join("\n", plan))
                    .isLessThan(100);
        }
    }

    private List<String> rows(String sql) {
        Answer answer = quorate.ask(sql);
        assertThat(answer).as(sql).isInstanceOf(Answer.Rows.class);
        return ((Answer.Rows) answer).rows();
    }
}
