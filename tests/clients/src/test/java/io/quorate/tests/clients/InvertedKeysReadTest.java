package io.quorate.tests.clients;

import static io.quorate.tests.clients.Rows.execute;
import static io.quorate.tests.clients.Rows.query;
import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A search of an inverted index reads keys in proportion to its rarest term, and statistics choose between it and a scan.
@ExtendWith(ClusterExtension.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class InvertedKeysReadTest {
    private static final int ROWS = 3_000;

    private Connection connection;

    /// Every row has the tag 0, every second the tag 1, and each of 1000 to 1299 is in ten rows.
    @BeforeAll
    void createTable(TestCluster cluster) throws SQLException {
        connection = cluster.connect(Map.of("currentSchema", "inverted_keys"));
        execute(
                connection,
                """
                CREATE SCHEMA inverted_keys;
                CREATE TABLE doc (id int PRIMARY KEY, tags int[], j jsonb, body text)
                """,
                """
                INSERT INTO doc SELECT g, ARRAY[0, g %% 2, 1000 + g %% 300], jsonb_build_object('n', g %% 1000),
                    'common w' || g %% 500 FROM generate_series(1, %d) g
                """
                        .formatted(ROWS),
                """
                CREATE INDEX ON doc USING gin (tags);
                CREATE INDEX ON doc USING gin (to_tsvector('simple', body));
                CREATE INDEX ON doc USING gin (j)
                """,
                "ALTER TABLE doc SPLIT AT RANDOM 1 SEED 1",
                "ANALYZE doc");
    }

    @AfterAll
    void dropTable() throws SQLException {
        execute(connection, "DROP SCHEMA inverted_keys CASCADE");
        connection.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '`',
            textBlock =
                    """
                    10; 20; tags @> '{1001}'
                    10; 100; tags @> '{0, 1001}'
                    10; 140; tags @> '{0, 1, 1001}'
                    0; 70; tags @> '{0, 5}'
                    20; 40; tags && '{1001, 1002}'
                    3; 80; j @> '{"n": 7}'
                    1; 120; j @> '{"n": 7}' AND tags @> '{0, 1007}'
                    13; 100; j @> '{"n": 7}' OR tags @> '{1008}'
                    11; 30; id = 5 OR tags @> '{1008}'
                    10; 30; tags @> (SELECT ARRAY[1001])
                    5; 50; tags @> '{1}' ORDER BY id LIMIT 5
                    6; 100; to_tsvector('simple', body) @@ 'common & w7'
                    6; 250; to_tsvector('simple', body) @@ 'w:* & w7'
                    66; 350; to_tsvector('simple', body) @@ 'common & w49:*'
                    """)
    void readsInProportionToTheRarestTerm(int rows, int keysMax, String condition)
            throws SQLException {
        String sql = "SELECT * FROM doc WHERE " + condition;
        assertThat(query(connection, sql)).hasSize(rows);
        assertThat(keysRead(sql)).isLessThanOrEqualTo(keysMax);
    }

    @Test
    void gistIndexesReadInProportionToTheMatches() throws SQLException {
        execute(
                connection,
                """
                CREATE EXTENSION IF NOT EXISTS ltree;
                CREATE EXTENSION IF NOT EXISTS btree_gist;
                CREATE TABLE lease AS SELECT id % 200 AS room, '10.0.0.0'::inet + id AS host,
                    tsrange(day, CASE WHEN id < 1900 THEN day + '2 days' END) AS during,
                    text2ltree(concat('top.', id % 10, '.', id / 10 % 10, '.n', id)) AS path
                FROM generate_series(1, 2000) id, LATERAL (SELECT '2020-01-01'::timestamp + id * interval '1 day' AS day) d
                """,
                "CREATE INDEX ON lease USING gist (room, during, host inet_ops, path)",
                "ANALYZE lease");
        for (String condition :
                List.of(
                        "room = 7",
                        "during @> '2021-01-01'::timestamp",
                        "during && '[2021-01-01,2021-01-09)'",
                        "room = 7 AND during && '[2020-01-01,2020-01-20)'",
                        "host << '10.0.1.0/28'",
                        "host >>= '10.0.1.1'",
                        "path <@ 'top.3.4'",
                        "path @> 'top.7.0.n7.x'",
                        "path ~ 'top.3.4.*{1}'",
                        "path ~ '*.n77'",
                        "path @ 'n77* & !x'")) {
            String sql = "SELECT * FROM lease WHERE " + condition;
            assertThat(query(connection, sql)).as(sql).isNotEmpty();
            assertThat(keysRead(sql)).as(sql).isLessThanOrEqualTo(100);
        }
    }

    @Test
    void aJoinLooksUpEachOuterRow() throws SQLException {
        String sql = "SELECT b.id FROM doc a JOIN doc b ON b.tags @> a.tags WHERE a.id IN (1, 2)";
        assertThat(query(connection, sql)).hasSize(20);
        assertThat(keysRead(sql)).isLessThanOrEqualTo(2 * 140);
    }

    @Test
    void regionsThatBeginInsideAnIndexAreListed() throws SQLException {
        assertThat(query(connection, "SHOW REGIONS FROM TABLE doc").toString())
                .contains("doc@doc_tags_idx/");
    }

    @Test
    void changesAndLocksUseTheIndex() throws SQLException {
        try {
            execute(connection, "BEGIN", "UPDATE doc SET tags = tags || 1001 WHERE id = 2");
            for (String sql :
                    List.of(
                            "SELECT id FROM doc WHERE tags @> '{0, 1001}' FOR UPDATE",
                            "UPDATE doc SET j = NULL WHERE tags @> '{0, 1001}' RETURNING id",
                            "DELETE FROM doc WHERE tags @> '{0, 1001}' RETURNING id")) {
                execute(connection, "SAVEPOINT s");
                assertThat(keysRead(sql)).as(sql).isLessThanOrEqualTo(140);
                execute(connection, "ROLLBACK TO s");
                assertThat(query(connection, sql)).as(sql).hasSize(11).contains("2");
            }
        } finally {
            execute(connection, "ROLLBACK");
        }
    }

    /// The literals of a statement are parameters of its cached plan too.
    @Test
    void eachValueGetsThePlanThatSuitsIt() throws SQLException {
        execute(
                connection,
                "PREPARE newest (int[]) AS SELECT id FROM doc WHERE tags @> $1 ORDER BY id DESC LIMIT 3");
        for (int run = 0; run < 8; run++) {
            assertThat(keysRead("EXECUTE newest ('{0}')")).isLessThanOrEqualTo(30);
            assertThat(keysRead("EXECUTE newest ('{5}')")).isLessThanOrEqualTo(30);
        }
        assertThat(query(connection, "EXPLAIN SELECT * FROM doc WHERE tags @> '{0}'").toString())
                .contains("Seq Scan");
    }

    private long keysRead(String sql) throws SQLException {
        String prefix = "Keys Read: ";
        return query(connection, "EXPLAIN ANALYZE " + sql).stream()
                .filter(line -> line.startsWith(prefix))
                .mapToLong(line -> Long.parseLong(line.substring(prefix.length())))
                .findFirst()
                .orElseThrow();
    }
}
