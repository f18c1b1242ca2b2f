package io.quorate.sql.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// What `tsvector.txt` cannot compare with PostgreSQL.
final class SearchTypesTest {
    private final LoneNode node = new LoneNode();

    @Test
    void catalogWaitsForTheClusterVersion() {
        List<String> definitions =
                List.of(
                        "CREATE TABLE a (v tsvector)",
                        "CREATE TABLE b AS SELECT ARRAY['a'::tsquery]",
                        "ALTER TABLE t ADD v tsvector",
                        "ALTER TABLE t ALTER k TYPE tsquery USING k::tsquery",
                        "CREATE INDEX ON t ((k::tsvector))",
                        "CREATE VIEW c AS SELECT 'a'::tsquery",
                        "CREATE DOMAIN d AS tsvector",
                        "CREATE TYPE e AS (q tsquery)");
        node.setClusterVersion(2);
        try (Session session =
                node.engine().open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of())) {
            Statements.answer(session, "CREATE TABLE t (k text)");
            for (String sql : definitions) {
                assertThat(Statements.answer(session, sql).getFirst())
                        .as(sql)
                        .matches("ERROR 0A000: type ts(vector|query) needs cluster version 3");
            }
            node.setClusterVersion(3);
            for (String sql : definitions.reversed()) {
                if (!sql.contains("INDEX")) {
                    assertThat(Statements.answer(session, sql).getFirst())
                            .as(sql)
                            .doesNotStartWith("ERROR");
                }
            }
        }
    }
}
