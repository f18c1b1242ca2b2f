package io.quorate.tests.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// SQL on regions of 16 kB, which split while statements run.
class SmallRegionsTest {
    private static TestCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = new TestCluster(16 << 10);
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    @Test
    void aLoadIsSplitAndEveryNodeFindsAllOfIt() throws SQLException {
        try (Connection first = cluster.connect();
                Connection other =
                        cluster.connect(
                                cluster.url(List.of(cluster.ports().getLast())), Map.of())) {
            Rows.execute(
                    first,
                    "CREATE TABLE big (id int PRIMARY KEY, k int, pad text)",
                    "INSERT INTO big SELECT n, n % 10, repeat('x', 100) FROM generate_series(1, 1000) n",
                    "CREATE INDEX big_k ON big (k)",
                    "UPDATE big SET k = k + 10 WHERE id % 2 = 0");

            for (String consistency : List.of("leader", "follower")) {
                Rows.execute(other, "SET read_consistency = " + consistency);
                assertThat(Rows.query(other, "SELECT count(*), sum(id) FROM big"))
                        .containsExactly("1000|500500");
                assertThat(Rows.query(other, "SELECT count(*) FROM big WHERE k = 12"))
                        .containsExactly("100");
                assertThat(
                                Rows.query(
                                        other,
                                        "SELECT id FROM big ORDER BY id DESC OFFSET 900 LIMIT 1"))
                        .containsExactly("100");
            }
            Rows.execute(other, "ADMIN CHECK TABLE big");
            assertThat(Rows.query(other, "SHOW REGIONS FROM TABLE big"))
                    .hasSizeGreaterThan(10)
                    .anyMatch(row ->
                            row.matches(
                                    "\\d+\\|big/\\d+\\|big/\\d+\\|[123]\\|\\{1,2,3}\\|\\d+\\|\\d+\\|null\\|null\\|null"))
                    .anyMatch(row -> row.contains("big@big_k/"));
            List<String> all = Rows.query(other, "SHOW REGIONS");
            assertThat(all.getFirst()).startsWith("2|null|");
            assertThat(all.getLast().split("\\|", -1)[2]).isEqualTo("null");
        }
    }

    @Test
    void theRegionsOfATableShowNoKeyOfAnother() throws SQLException {
        try (Connection connection = cluster.connect()) {
            Rows.execute(
                    connection,
                    "CREATE TABLE earlier (email text PRIMARY KEY)",
                    "CREATE TABLE own (id int PRIMARY KEY)",
                    "CREATE TABLE later (email text PRIMARY KEY)",
                    "ALTER TABLE earlier SPLIT AT ('secret')",
                    "ALTER TABLE later SPLIT AT ('secret')");

            assertThat(Rows.query(connection, "SHOW REGIONS FROM TABLE own"))
                    .map(row -> List.of(row.split("\\|")).subList(1, 3))
                    .containsExactly(List.of("null", "null"));
        }
    }

    @Test
    void sizesAddUp() throws SQLException {
        try (Connection connection = cluster.connect()) {
            Rows.execute(
                    connection,
                    "CREATE TABLE sized (id int PRIMARY KEY, pad text)",
                    "CREATE VIEW seen AS SELECT 1");
            assertThat(
                            Rows.query(
                                    connection,
                                    "SELECT pg_total_relation_size('sized'), pg_table_size('seen'), pg_table_size(1)"))
                    .containsExactly("0|0|null");

            Rows.execute(
                    connection,
                    "INSERT INTO sized SELECT n, repeat('x', 1000) FROM generate_series(1, 50) n",
                    "CREATE INDEX sized_id ON sized (id)");

            assertThat(
                            Rows.query(
                                    connection,
                                    """
                                    SELECT pg_table_size('sized') BETWEEN 50000 AND 56000,
                                        pg_relation_size('sized') = pg_table_size('sized'),
                                        pg_indexes_size('sized') = pg_relation_size('sized_id'),
                                        pg_indexes_size('sized') > 0,
                                        pg_total_relation_size('sized') = pg_table_size('sized') + pg_indexes_size('sized'),
                                        pg_database_size(current_database()) > pg_total_relation_size('sized'),
                                        pg_relation_size('sized', 'fsm')\
                                    """))
                    .containsExactly("t|t|t|t|t|t|0");
            Map.of(
                            "SHOW REGIONS FROM TABLE nothing",
                            "42P01",
                            "SHOW REGIONS FROM TABLE seen",
                            "42809",
                            "SHOW REGIONS FROM sized",
                            "42601",
                            "SET read_consistency = eventual",
                            "22023",
                            "SET max_staleness = '1h'",
                            "22023",
                            "SELECT pg_relation_size('sized', 'spoon')",
                            "22023",
                            "SELECT pg_database_size('other')",
                            "3D000")
                    .forEach((sql, state) ->
                            assertThatThrownBy(() -> Rows.execute(connection, sql))
                                    .as(sql)
                                    .isInstanceOfSatisfying(
                                            SQLException.class,
                                            error ->
                                                    assertThat(error.getSQLState())
                                                            .isEqualTo(state)));
        }
    }
}
