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
import org.junit.jupiter.params.provider.ValueSource;

/// An equality that follows from others changes neither the estimate of a join nor its work.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RepeatedEqualitiesTest {
    private static final String TABLES =
            """
            CREATE TABLE film (id int PRIMARY KEY, title text);
            CREATE TABLE person (id int PRIMARY KEY, name text);
            CREATE TABLE company (id int PRIMARY KEY, name text);
            CREATE TABLE credit (id int PRIMARY KEY, film int, person int);
            CREATE TABLE release (id int PRIMARY KEY, film int, company int);
            CREATE TABLE tag (id int PRIMARY KEY, film int, word int);
            CREATE INDEX ON credit (film);
            CREATE INDEX ON release (film);
            CREATE INDEX ON tag (film);
            CREATE INDEX ON tag (word);
            INSERT INTO film SELECT g, 't' FROM generate_series(1, 200) g;
            INSERT INTO person SELECT g, 'p' || g % 101 FROM generate_series(1, 2000) g;
            INSERT INTO company SELECT g, 'c' FROM generate_series(1, 2000) g;
            INSERT INTO credit SELECT g, g % 200 + 1, g FROM generate_series(1, 2000) g;
            INSERT INTO release SELECT g, g % 200 + 1, g % 1999 + 1 FROM generate_series(1, 4000) g;
            INSERT INTO tag SELECT g, g % 200 + 1, g % 37 FROM generate_series(1, 1000) g;
            CREATE FUNCTION skewed(g int, salt int, most int) RETURNS int IMMUTABLE
                RETURN 1 + (most - 1) * (g::int8 * g * salt % 1009 / 1009.0::float8) ^ 2;
            CREATE TABLE role AS SELECT skewed(g, 3, 200) film, skewed(g, 101, 2000) person FROM generate_series(1, 2000) g;
            CREATE TABLE deal AS SELECT skewed(g, 57, 200) film, skewed(g, 211, 2000) company FROM generate_series(1, 400) g;
            CREATE TABLE topic AS SELECT skewed(g, 89, 200) film, skewed(g, 311, 37) word FROM generate_series(1, 500) g;
            CREATE INDEX ON role (film);
            CREATE INDEX ON deal (film);
            CREATE INDEX ON topic (film);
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

    /// Each film has ten credits and twenty releases.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "film f, credit c, release r WHERE c.film = f.id AND r.film = f.id",
                "film f, credit c, release r WHERE c.film = f.id AND r.film = f.id AND c.film = r.film",
                "credit c JOIN release r ON c.film = r.film AND r.film = c.film",
                """
                (SELECT f.id, c.film FROM film f JOIN credit c ON c.film = f.id ORDER BY c.id OFFSET 0) s
                JOIN release r ON r.film = s.id AND r.film = s.film
                """,
                """
                film f JOIN credit c ON c.film = f.id
                LEFT JOIN release r ON r.film = f.id AND r.film = c.film
                """
            })
    void aClassOfEqualColumnsCountsOnce(String from) {
        assertThat(estimate("SELECT FROM " + from)).isBetween(36_000L, 44_000L);
    }

    @Test
    void equalitiesOfOtherColumnsStillCount() {
        String query =
                """
                SELECT FROM film f, credit c, release r
                WHERE c.film = f.id AND r.film = f.id AND c.person = r.company
                """;
        assertThat(estimate(query)).isLessThan(100);
    }

    @Test
    void repeatedEqualitiesReadNoMoreKeys() {
        String query =
                """
                SELECT min(p.name), min(o.name), min(f.title)
                FROM film f, credit c, release r, tag t, person p, company o
                WHERE c.film = f.id AND r.film = f.id AND t.film = f.id
                    AND c.person = p.id AND r.company = o.id AND t.word < 9 AND p.name < 'p2'
                """;
        String repeated = " AND c.film = r.film AND c.film = t.film AND r.film = t.film";
        assertThat(keysRead(query + repeated)).isLessThanOrEqualTo(keysRead(query));
    }

    /// Seven tables, with an equality for each pair of the five columns of films. Popular films have
    /// many rows in three tables, which no statistics show, so the estimate may be too low.
    @ParameterizedTest
    @ValueSource(
            strings = {"k.word = 1", "k.word < 9 AND p.name < 'p2'", "o.id < 100 AND t.word = 5"})
    void theEstimateOfManySkewedTablesDoesNotCollapse(String filter) {
        String star =
                """
                FROM film f, role r, deal d, topic k, tag t, person p, company o
                WHERE r.person = p.id AND d.company = o.id AND %s
                    AND r.film = f.id AND d.film = f.id AND k.film = f.id AND t.film = f.id
                """
                        .formatted(filter);
        String repeated =
                star
                        + " AND r.film = d.film AND r.film = k.film AND r.film = t.film"
                        + " AND d.film = k.film AND d.film = t.film AND k.film = t.film";
        long ofStar = estimate("SELECT " + star);
        long count = Long.parseLong(rows("SELECT count(*) " + repeated).getFirst());
        assertThat(estimate("SELECT " + repeated))
                .isBetween(ofStar / 2, ofStar * 2)
                .isBetween(count / 10, count * 10);
    }

    private long estimate(String sql) {
        return number("rows=(\\d+)", "EXPLAIN " + sql);
    }

    private long keysRead(String sql) {
        return number("Keys Read: (\\d+)", "EXPLAIN ANALYZE " + sql);
    }

    private long number(String pattern, String sql) {
        Matcher found = Pattern.compile(pattern).matcher(String.join("\n", rows(sql)));
        assertThat(found.find()).as(sql).isTrue();
        return Long.parseLong(found.group(1));
    }

    private List<String> rows(String sql) {
        Answer answer = quorate.ask(sql);
        assertThat(answer).as(sql).isInstanceOf(Answer.Rows.class);
        return ((Answer.Rows) answer).rows();
    }
}
