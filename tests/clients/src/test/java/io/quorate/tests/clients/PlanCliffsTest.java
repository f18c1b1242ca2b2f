package io.quorate.tests.clients;

import static io.quorate.tests.clients.Rows.execute;
import static io.quorate.tests.clients.Rows.query;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/// Queries that once read a table for each row, or a whole table for a few rows, read a bounded
/// number of keys. The expected results are PostgreSQL's.
@ExtendWith(ClusterExtension.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PlanCliffsTest {
    private static final Pattern KEYS_READ = Pattern.compile("Keys Read: (\\d+)");

    private Connection connection;

    @BeforeAll
    void createTables(TestCluster cluster) throws SQLException, IOException {
        connection = cluster.connect(Map.of("currentSchema", "cliffs"));
        execute(connection, "CREATE SCHEMA cliffs");
        execute(
                connection,
                Files.readString(Path.of("src/test/resources/plan-cliffs.sql")).split(";\n"));
    }

    @AfterAll
    void dropTables() throws SQLException {
        execute(connection, "DROP SCHEMA cliffs CASCADE");
        connection.close();
    }

    @TestFactory
    Stream<DynamicTest> queriesReadABoundedNumberOfKeys() throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/plan-cliffs.txt")).stream()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.split(" \\| ", 3))
                .map(parts ->
                        DynamicTest.dynamicTest(
                                parts[2],
                                () -> {
                                    assertThat(String.join(" ", query(connection, parts[2])))
                                            .isEqualTo(parts[1]);
                                    assertThat(keysRead(parts[2]))
                                            .as(() -> parts[2])
                                            .isLessThanOrEqualTo(Long.parseLong(parts[0]));
                                }));
    }

    @Test
    void aLeftJoinWithoutMatchesIsEstimatedAsAnAntiJoin() throws SQLException {
        assertThat(
                        query(
                                        connection,
                                        "EXPLAIN SELECT s.id FROM sale s LEFT JOIN refund r ON r.sale = s.id WHERE r.sale IS NULL")
                                .getFirst())
                .containsPattern("Anti Join .* rows=1[78]\\d{3} ");
    }

    @Test
    void aYearOfALongCalendarIsEstimatedAsAYearWithSales() throws SQLException {
        assertThat(
                        query(
                                        connection,
                                        "EXPLAIN SELECT s.id FROM sale s JOIN day d ON d.id = s.day WHERE d.year = 0")
                                .getFirst())
                .containsPattern(" rows=(19|20)\\d{3} ");
    }

    @Test
    void aSerializableJoinReadsOnlyTheKeysThatItLooksUp() throws SQLException {
        execute(connection, "BEGIN ISOLATION LEVEL SERIALIZABLE");
        try {
            assertThat(
                            keysRead(
                                    "SELECT sum(d.year) FROM generate_series(1, 30000) g JOIN day d ON d.id = g % 365"))
                    .isGreaterThan(29_000);
        } finally {
            execute(connection, "ROLLBACK");
        }
    }

    @Test
    void aSerializableSubqueryReadsOnlyTheKeysThatItSearches() throws SQLException {
        String counts =
                "SELECT sum(l.n) FROM generate_series(1, 2000) g, LATERAL (SELECT count(*) n FROM subflow WHERE task = g) l";
        assertThat(keysRead(counts)).isGreaterThan(5_000);
        execute(connection, "BEGIN ISOLATION LEVEL SERIALIZABLE");
        try {
            assertThat(keysRead(counts)).isLessThan(5_000);
        } finally {
            execute(connection, "ROLLBACK");
        }
    }

    @Test
    void aSubqueryUnderAPolicyWithASubqueryRunsOnce() throws SQLException {
        String sql =
                "SELECT count(*) FILTER (WHERE EXISTS (SELECT FROM sale s WHERE s.customer = c.id)) FROM customer c";
        execute(
                connection,
                "BEGIN",
                "ALTER TABLE sale ENABLE ROW LEVEL SECURITY",
                "CREATE POLICY today ON sale USING (day = (SELECT current_setting('app.day')::int))",
                "SET LOCAL app.day = 7",
                "SET LOCAL ROLE pg_read_all_data");
        try {
            assertThat(query(connection, sql)).containsExactly("55");
            assertThat(keysRead(sql)).isLessThanOrEqualTo(3 * 20_300);
        } finally {
            execute(connection, "ROLLBACK");
        }
    }

    @Test
    void aSubqueryKeepsItsIndexWhereThatFindsFewerRowsThanItsKeyHas() throws SQLException {
        String sql =
                "SELECT sum(l.id) FROM generate_series(1, 400) g, LATERAL (SELECT id FROM note WHERE tenant = g % 2 AND id > g ORDER BY id LIMIT 100) l";
        String plan = String.join("\n", query(connection, "EXPLAIN ANALYZE " + sql));
        Matcher searches = Pattern.compile("using note_pkey .* loops=(\\d+)").matcher(plan);
        assertThat(plan).contains("Lateral for all rows");
        assertThat(searches.find()).isTrue();
        assertThat(Integer.parseInt(searches.group(1))).isGreaterThan(360);
    }

    @Test
    void anOrderedJoinThatSpillsKeepsItsOrder() throws SQLException {
        String page =
                "SELECT s.id FROM sale s JOIN generate_series(0, 40000) g ON g = s.day ORDER BY s.id DESC LIMIT 3";
        execute(connection, "BEGIN", "SET LOCAL work_mem = '64kB'");
        try {
            assertThat(String.join("\n", query(connection, "EXPLAIN " + page)))
                    .contains("Presorted Key");
            assertThat(query(connection, page)).containsExactly("20000", "19999", "19998");
            assertThat(keysRead(page)).isGreaterThanOrEqualTo(20_000);
        } finally {
            execute(connection, "ROLLBACK");
        }
    }

    @Test
    void aSubqueryWhoseMatchesSpillStillRunsOnce() throws SQLException {
        String rows =
                "SELECT sum((SELECT day FROM sale s WHERE s.customer = c.id ORDER BY day DESC LIMIT 1)) FROM customer c";
        // 31 * customer + day is the hash, so many keys share one.
        String sums =
                "SELECT sum((SELECT sum(id) + count(*) FROM sale s WHERE s.customer = c.id AND s.day = c.id + 1)) FROM customer c";
        List<String> inMemory = query(connection, sums);
        execute(connection, "BEGIN", "SET LOCAL work_mem = '64kB'");
        try {
            assertThat(query(connection, rows)).containsExactly("72440");
            assertThat(query(connection, sums)).isEqualTo(inMemory).doesNotContainNull();
            assertThat(List.of(keysRead(rows), keysRead(sums)))
                    .allMatch(keys -> keys <= 3 * 20_300);
            execute(connection, "SET LOCAL temp_file_limit = 0");
            assertThat(query(connection, rows + " WHERE id < 5")).hasSize(1);
        } finally {
            execute(connection, "ROLLBACK");
        }
    }

    @Test
    void rowsThatNoArgumentAsksForRaiseNoError() throws SQLException {
        execute(
                connection,
                "CREATE TABLE label AS SELECT g id, 100 - g n, CASE WHEN g < 100 THEN 'sale' ELSE 'missing' END name FROM generate_series(1, 100) g",
                "ANALYZE label",
                "CREATE DOMAIN positive AS int CHECK (VALUE > 0)",
                "CREATE FUNCTION checked(int) RETURNS int STABLE LANGUAGE plpgsql AS 'BEGIN IF $1 = 0 THEN RAISE ''zero''; END IF; RETURN $1; END'");
        for (String subquery :
                List.of(
                        "SELECT n FROM label WHERE id = g AND name::regclass::oid > 0 LIMIT 1",
                        "SELECT sum(n::positive) n FROM label WHERE id = g",
                        "SELECT sum(checked(n)) n FROM label WHERE id = g")) {
            String sql =
                    "SELECT sum(n) FROM generate_series(1, 40) g, LATERAL (" + subquery + ") l";
            assertThat(query(connection, sql)).containsExactly("3180");
        }
    }

    @Test
    void aGroupThatNoArgumentAsksForMayExceedTheMemory() throws SQLException {
        execute(
                connection,
                "BEGIN",
                "CREATE TABLE tag AS SELECT CASE WHEN g <= 40 THEN g ELSE 0 END item, md5(g::text) name FROM generate_series(1, 10000) g",
                "ANALYZE tag",
                "SET LOCAL work_mem = '64kB'");
        try {
            String sql =
                    "SELECT sum(length((SELECT string_agg(name, ',') FROM tag WHERE item = g))) FROM generate_series(1, 40) g";
            assertThat(query(connection, sql)).containsExactly("1280");
        } finally {
            execute(connection, "ROLLBACK");
        }
    }

    @Test
    void aSubqueryComputesACommonTableAheadOnlyInMemory() throws SQLException {
        String sql =
                "WITH c AS MATERIALIZED (SELECT id, md5(id::text) name FROM sale) SELECT count((SELECT name FROM c WHERE id = g LIMIT 1)) FROM generate_series(1, 400) g";
        assertThat(keysRead(sql)).isBetween(20_000L, 21_000L);
        execute(
                connection,
                "BEGIN",
                "SET LOCAL work_mem = '64kB'",
                "SET LOCAL temp_file_limit = 16");
        try {
            assertThat(query(connection, sql)).containsExactly("400");
            execute(connection, "SET LOCAL work_mem = '1MB'", "SET LOCAL temp_file_limit = 0");
            assertThat(
                            query(
                                    connection,
                                    "WITH c AS MATERIALIZED (SELECT id, md5(id::text) name FROM sale) SELECT count(*) FROM (SELECT repeat('y', 300) || (SELECT name FROM c WHERE id = g LIMIT 1) FROM generate_series(1, 400) g ORDER BY 1 OFFSET 0) sorted"))
                    .containsExactly("400");
            execute(connection, "SET LOCAL work_mem = '64kB'", "SET LOCAL temp_file_limit = -1");
            assertThat(query(connection, sql.replace("400", "1500"))).containsExactly("1500");
        } finally {
            execute(connection, "ROLLBACK");
        }
    }

    @Test
    void aSubqueryComputesAVolatileCommonTableOnlyAsFarAsItReads() throws SQLException {
        execute(connection, "CREATE SEQUENCE drawn");
        assertThat(
                        query(
                                connection,
                                """
                                WITH c AS (SELECT g id, nextval('drawn') n FROM generate_series(1, 500) g)
                                SELECT sum((SELECT n FROM c WHERE id = g LIMIT 1)) FROM generate_series(1, 40) g\
                                """))
                .containsExactly("820");
        assertThat(query(connection, "SELECT last_value FROM drawn")).containsExactly("40");
    }

    @Test
    void groupingSetsComputeAnArgumentOnceForEachRow() throws SQLException {
        execute(connection, "CREATE SEQUENCE summed");
        assertThat(
                        query(
                                connection,
                                "SELECT sum(nextval('summed')) FROM generate_series(1, 4) g GROUP BY ROLLUP (g / 3, g) ORDER BY g / 3, g"))
                .containsExactly("1", "2", "3", "3", "4", "7", "10");
    }

    @Test
    void explainNamesTheColumnsBehindACommonTable() throws SQLException {
        assertThat(
                        query(
                                connection,
                                """
                                EXPLAIN WITH e AS MATERIALIZED (SELECT * FROM task)
                                SELECT e.id, k.ids FROM e LEFT JOIN (SELECT run, array_agg(id) ids FROM e GROUP BY run) k ON k.run = e.id ORDER BY e.run\
                                """))
                .anyMatch(line -> line.endsWith("Sort Key: e.column2"));
    }

    private long keysRead(String sql) throws SQLException {
        Matcher found =
                KEYS_READ.matcher(String.join("\n", query(connection, "EXPLAIN ANALYZE " + sql)));
        assertThat(found.find()).isTrue();
        return Long.parseLong(found.group(1));
    }
}
