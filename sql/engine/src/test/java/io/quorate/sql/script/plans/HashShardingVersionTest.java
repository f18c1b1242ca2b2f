package io.quorate.sql.script.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.Statements;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Nodes of release 0.3.0 cannot read hash-sharded keys.
final class HashShardingVersionTest {
    @Test
    void everyWayToShardWaitsForTheClusterVersion() {
        List<String> statements =
                List.of(
                        "CREATE TABLE keyed (id int PRIMARY KEY WITH (hash_buckets = 2))",
                        "CREATE TABLE keyless (id int) WITH (hash_buckets = 2)",
                        "CREATE INDEX ON t (n) WITH (hash_buckets = 2)",
                        "CREATE INDEX CONCURRENTLY ON t (n) WITH (hash_buckets = 2)",
                        "ALTER TABLE t ADD UNIQUE (n) WITH (hash_buckets = 2)",
                        "ALTER INDEX i SET (hash_buckets = 2)",
                        "ALTER TABLE t SET (hash_buckets = 2)",
                        "ALTER TABLE t ADD PRIMARY KEY (n) WITH (hash_buckets = 2)");
        LoneNode node = new LoneNode();
        node.setClusterVersion(3);
        try (Session session =
                node.engine().open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of())) {
            Statements.run(session, "CREATE TABLE t AS SELECT 1 AS n; CREATE INDEX i ON t (n)");
            for (String statement : statements) {
                assertThat(Statements.answer(session, statement).getFirst())
                        .as(statement)
                        .startsWith("ERROR 0A000")
                        .contains("hash-sharded key", "cluster version 4");
            }
            node.setClusterVersion(4);
            for (String statement : statements) {
                assertThat(Statements.answer(session, statement).getFirst())
                        .as(statement)
                        .doesNotStartWith("ERROR");
            }
        }
    }
}
