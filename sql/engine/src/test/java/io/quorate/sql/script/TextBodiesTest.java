package io.quorate.sql.script;

import static io.quorate.sql.script.SessionScriptTest.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.catalog.DatabaseDescriptor;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The `BEGIN ATOMIC` bodies of cluster version 3 keep their meaning through schema changes, before and after an upgrade.
class TextBodiesTest {
    private final LoneNode node = new LoneNode();
    private QuorateSql engine;
    private Session session;

    @BeforeEach
    void createTables() {
        node.setClusterVersion(3);
        engine = node.engine();
        session = engine.open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());
        run(
                """
                CREATE TYPE phase AS ENUM ('draft', 'live');
                CREATE TABLE t (id int PRIMARY KEY, state phase);
                CREATE TABLE u (n int);
                INSERT INTO t VALUES (1, 'draft'), (2, 'live');
                INSERT INTO u VALUES (2);
                CREATE FUNCTION all_of() RETURNS SETOF t BEGIN ATOMIC SELECT * FROM t; END
                """);
    }

    @AfterEach
    void close() {
        session.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    DELETE FROM t WHERE id = wanted RETURNING id | TABLE t ADD wanted int DEFAULT 1
                    SELECT id FROM all_of() WHERE id = wanted | TABLE t ADD wanted int DEFAULT 1
                    SELECT id FROM t WHERE EXISTS (SELECT FROM u WHERE n = id) | TABLE u ADD id int DEFAULT 2
                    SELECT max(id) FROM t NATURAL JOIN u | TABLE u ADD id int DEFAULT 1
                    SELECT c FROM (SELECT * FROM t, u LIMIT 1) s (a, b, c) | TABLE t ADD extra int
                    SELECT * FROM u | TABLE u ADD extra int
                    SELECT id FROM t WHERE state = 'live' | TYPE phase RENAME VALUE 'live' TO 'out'
                    UPDATE u SET n = abs(wanted) RETURNING n | TABLE u RENAME n TO m
                    INSERT INTO t VALUES (2) ON CONFLICT ON CONSTRAINT t_pkey DO UPDATE SET state = 'live' RETURNING id | TABLE t RENAME TO v
                    """)
    void aChangeOfMeaningWaitsForVersionFourAndThenBindsTheBody(String body, String change) {
        run("CREATE FUNCTION f(wanted int) RETURNS SETOF int BEGIN ATOMIC " + body + "; END");
        assertThat(answer(session, "ALTER " + change).getFirst()).startsWith("ERROR 0A000");
        assertThat(isBound("f")).isFalse();

        node.setClusterVersion(4);
        run("ALTER " + change);
        assertThat(isBound("f")).isTrue();
        assertThat(run("BEGIN; SELECT f(2); ROLLBACK"))
                .containsExactly("BEGIN", "f", "2", "ROLLBACK");

        run("CREATE DATABASE copy TEMPLATE " + QuorateSql.DATABASE);
        try (Session copy = engine.open(QuorateSql.SUPERUSER, "copy", Map.of())) {
            assertThat(answer(copy, "SELECT f(2)")).containsExactly("f", "2");
        }
    }

    @Test
    void aStarFollowsTheReturnedRowTypeInBothForms() {
        run("ALTER TABLE t ADD a int DEFAULT 5");
        assertThat(isBound("all_of")).isFalse();
        node.setClusterVersion(4);
        run("ALTER TABLE t RENAME TO v; ALTER TABLE v ADD b int DEFAULT 6");
        assertThat(isBound("all_of")).isTrue();
        assertThat(run("SELECT * FROM all_of() WHERE id = 1")).endsWith("1|draft|5|6");
    }

    @Test
    void theSettingsOfAMigrationDoNotFixTheDatesOfABody() {
        run("CREATE FUNCTION f() RETURNS date RETURN (SELECT '03/04/2021'::date FROM u)");
        node.setClusterVersion(4);
        run("SET DateStyle = DMY; ALTER TABLE u RENAME TO v; RESET DateStyle");
        assertThat(run("SELECT f()")).endsWith("2021-03-04");
    }

    private boolean isBound(String name) {
        return node.follower()
                .follow()
                .schema(DatabaseDescriptor.FIRST_OID)
                .findRoutines("public", name, List.of())
                .getFirst()
                .hasBoundBody();
    }

    private List<String> run(String sql) {
        List<String> lines = answer(session, sql);
        assertThat(lines).noneMatch(line -> line.startsWith("ERROR"));
        return lines;
    }
}
