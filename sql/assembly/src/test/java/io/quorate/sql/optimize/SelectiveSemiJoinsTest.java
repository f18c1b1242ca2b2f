package io.quorate.sql.optimize;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.compare.Answer;
import io.quorate.sql.compare.QuorateSource;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A semi-join or anti-join with a few outer rows does little work in its subquery, also without an index.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SelectiveSemiJoinsTest {
    /// Each of 500 purchases has ten lines, which were shipped on the days below 1,000.
    private static final String TABLES =
            """
            CREATE TABLE day (id int PRIMARY KEY, month int);
            CREATE TABLE address (id int PRIMARY KEY, state int);
            CREATE TABLE line (id int PRIMARY KEY, purchase int, depot int, day int, address int);
            CREATE TABLE refund (id int PRIMARY KEY, purchase int);
            CREATE TABLE watched (purchase int);
            INSERT INTO day SELECT g, g / 30 FROM generate_series(0, 5999) g;
            INSERT INTO address SELECT g, g % 100 FROM generate_series(0, 499) g;
            INSERT INTO line SELECT g, g / 10, g % 3, g % 1000, g / 10 FROM generate_series(0, 4999) g;
            INSERT INTO refund SELECT g, 2 * g FROM generate_series(0, 249) g;
            INSERT INTO watched VALUES (3), (3), (NULL), (7), (12);
            ANALYZE
            """;

    private static final String SPLIT_PURCHASES =
            """
            WITH split AS (
                SELECT a.purchase FROM line a JOIN line b ON a.purchase = b.purchase AND a.depot <> b.depot)
            SELECT count(*) FROM line l JOIN address a ON a.id = l.address JOIN day d ON d.id = l.day
            WHERE a.state = 2 AND d.month = %d
                AND l.purchase IN (SELECT purchase FROM split)
                AND l.purchase IN (SELECT r.purchase FROM refund r JOIN split USING (purchase))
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

    @Test
    void aCostlySubqueryComesAfterTheSelectiveJoins() {
        assertThat(rows(SPLIT_PURCHASES.formatted(0))).containsExactly("50");
        assertThat(rows(SPLIT_PURCHASES.formatted(100))).containsExactly("0");
        assertThat(plan(SPLIT_PURCHASES.formatted(100)))
                .containsPattern("CTE split\n.*never executed");
    }

    /// The lines of the watched purchases are among the first 130 of 5,000.
    @ParameterizedTest
    @CsvSource({"EXISTS, 4", "NOT EXISTS, 1"})
    void theSubqueryEndsWhenEveryKeyHasAMatch(String test, String count) {
        String query =
                """
                WITH lines AS MATERIALIZED (SELECT purchase FROM line)
                SELECT count(*) FROM watched w WHERE %s (SELECT FROM lines WHERE purchase = w.purchase)
                """
                        .formatted(test);
        assertThat(rows(query)).containsExactly(count);
        assertThat(number("CTE Scan on lines .*actual .*rows=(\\d+)", query)).isEqualTo(121);
    }

    @ParameterizedTest
    @CsvSource({"EXISTS, 3", "NOT EXISTS, 2"})
    void theRegionsSendOnlyRowsWithTheKeys(String test, String count) {
        String query =
                """
                SELECT count(*) FROM watched w
                WHERE %s (SELECT FROM line l WHERE l.purchase = w.purchase AND l.depot > w.purchase - 6)
                """
                        .formatted(test);
        assertThat(rows(query)).containsExactly(count);
        assertThat(number("Seq Scan on line .*actual .*rows=(\\d+)", query)).isLessThan(500);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "OFFSET 0"})
    void outerRowsBeyondALimitRaiseNoError(String fence) {
        String query =
                """
                SELECT 1 FROM (SELECT 12 / (12 - purchase) k FROM watched %s) w
                WHERE k IN (SELECT purchase FROM line) LIMIT 1
                """
                        .formatted(fence);
        assertThat(rows(query)).containsExactly("1");
    }

    private String plan(String sql) {
        return String.join("\n", rows("EXPLAIN ANALYZE " + sql));
    }

    private long number(String pattern, String sql) {
        String plan = plan(sql);
        Matcher found = Pattern.compile(pattern).matcher(plan);
        assertThat(found.find()).as(plan).isTrue();
        return Long.parseLong(found.group(1));
    }

    private List<String> rows(String sql) {
        Answer answer = quorate.ask(sql);
        assertThat(answer).as(sql).isInstanceOf(Answer.Rows.class);
        return ((Answer.Rows) answer).rows();
    }
}
