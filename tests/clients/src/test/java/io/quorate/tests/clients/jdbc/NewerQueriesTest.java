package io.quorate.tests.clients.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.QuorateCluster;
import io.quorate.embedded.junit.QuorateTest;
import io.quorate.tests.clients.Rows;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// SQL/JSON, samples and OLD where regions, gateways and other sessions take part.
@QuorateTest
class NewerQueriesTest {
    private final QuorateCluster cluster;

    NewerQueriesTest(QuorateCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void everyGatewayGivesTheSameAnswers() throws SQLException {
        try (Connection first = connect(1)) {
            Rows.execute(
                    first,
                    "CREATE TABLE docs (id int PRIMARY KEY, doc jsonb, n int DEFAULT 0)",
                    "INSERT INTO docs SELECT n, JSON_OBJECT('a': n / 100.0 RETURNING jsonb) FROM generate_series(1, 2000) n",
                    "ALTER TABLE docs SPLIT AT (1000)",
                    "CREATE INDEX by_a ON docs (JSON_VALUE(doc, '$.a' RETURNING numeric))",
                    "ANALYZE docs",
                    "ADMIN CHECK TABLE docs");
            assertThat(
                            Rows.query(
                                            first,
                                            "EXPLAIN SELECT id FROM docs WHERE JSON_VALUE(doc, '$.a' RETURNING numeric) = 1")
                                    .toString())
                    .contains("by_a");
        }
        Set<List<String>> shared = new HashSet<>();
        for (int node = 1; node <= 3; node++) {
            try (Connection connection = connect(node)) {
                assertThat(
                                Rows.query(
                                        connection,
                                        "SELECT count(*), max(JSON_ARRAY(id RETURNING text)) FROM docs WHERE JSON_VALUE(doc, '$.a + $x' PASSING 1 AS x RETURNING numeric(3, 1)) = 11"))
                        .containsExactly("10|[999]");
                assertThat(
                                Rows.query(
                                        connection,
                                        "UPDATE docs SET n = n + 1 WHERE id = 1 RETURNING old.n, new.n"))
                        .containsExactly((node - 1) + "|" + node);
                shared.add(
                        Rows.query(
                                connection,
                                "SELECT sum(id), max(system_identifier) FROM docs TABLESAMPLE SYSTEM (10) REPEATABLE (1), pg_control_system() WHERE system_identifier <> 0"));
            }
        }
        assertThat(shared).singleElement().asString().doesNotContain("null");
    }

    @Test
    void aLockingCursorKeepsAChangedRowThatItJoinsWithASample() throws SQLException {
        try (Connection reader = connect(1);
                Connection writer = connect(2)) {
            Rows.execute(
                    reader,
                    "CREATE TABLE locked AS SELECT n AS id, 0 AS v FROM generate_series(1, 2) n",
                    "CREATE TABLE sampled AS SELECT id FROM locked",
                    "BEGIN",
                    "DECLARE c CURSOR FOR SELECT id FROM locked JOIN sampled TABLESAMPLE SYSTEM (100) USING (id) ORDER BY id FOR UPDATE OF locked");
            // The row is changed unless DECLARE has locked it already.
            Rows.execute(
                    writer,
                    "UPDATE locked SET v = 1 WHERE id IN (SELECT id FROM locked FOR UPDATE SKIP LOCKED)");
            assertThat(Rows.query(reader, "FETCH ALL c")).containsExactly("1", "2");
        }
    }

    private Connection connect(int node) throws SQLException {
        return cluster.dataSource(node).getConnection();
    }
}
