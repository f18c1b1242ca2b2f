package io.quorate.tests.clients;

import static io.quorate.tests.clients.Rows.execute;
import static io.quorate.tests.clients.Rows.query;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.function.LongUnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/// The statements of `access-paths.txt` read few keys of split tables, and answer as on copies without indexes.
@ExtendWith(ClusterExtension.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Scaled
class KeysReadTest {
    private static final Pattern VALUE = Pattern.compile("\\{('[^']*'|.*?)}");

    /// After so many runs a prepared statement may switch to its generic plan.
    private static final int CUSTOM_PLANS = 5;

    private static final String OWN_WRITES =
            """
            DELETE FROM ev WHERE id IN (1, 3000);
            UPDATE ev SET pad = 'own' WHERE id IN (5, 600, 1441);
            INSERT INTO ev VALUES (3001, 5, '2024-01-02 00:05:30', 'own', 'done', NULL, '');
            UPDATE pair SET b = 300, v = 1200, t = 'K277x' WHERE a = 3 AND b = 0
            """;

    private static final String FUNCTIONS =
            """
            SET app.tenant = 'c';
            CREATE FUNCTION stable_text(t text) RETURNS text STABLE LANGUAGE plpgsql AS 'BEGIN RETURN t; END';
            CREATE FUNCTION events() RETURNS SETOF ev STABLE LANGUAGE sql AS 'SELECT * FROM ev';
            CREATE FUNCTION whole_rows() RETURNS SETOF ev STABLE LANGUAGE sql AS 'SELECT ev FROM ev';
            CREATE FUNCTION codes(state text) RETURNS TABLE (id bigint, code text) STABLE LANGUAGE sql
                AS 'SELECT id, code FROM events() WHERE state = codes.state';
            CREATE FUNCTION dated() RETURNS SETOF record STABLE LANGUAGE sql
                AS $$SELECT id, at FROM ev WHERE at + interval '1 day' > '2020-01-01'$$;
            CREATE FUNCTION ref_of(ev) RETURNS int STABLE LANGUAGE sql AS 'SELECT $1.ref';
            CREATE FUNCTION code_of(e ev) RETURNS varchar STRICT LANGUAGE sql AS 'SELECT e.code';
            REVOKE EXECUTE ON FUNCTION codes, ref_of FROM PUBLIC;
            CREATE FUNCTION id_of(e ev) RETURNS bigint STABLE RETURN e.id;
            CREATE FUNCTION itself(anyelement) RETURNS anyelement STABLE LANGUAGE sql AS 'SELECT $1';
            CREATE FUNCTION ids_after(n int) RETURNS SETOF bigint STABLE
                BEGIN ATOMIC SELECT id FROM ev WHERE id > n; END
            """;

    private static final String CONSTRAINED_TABLES =
            """
            CREATE TABLE job (id int PRIMARY KEY, owner int, token varchar(9), state varchar(9), priority int, pad text);
            CREATE INDEX ON job (owner) WHERE owner IS NOT NULL;
            CREATE INDEX ON job (token) WHERE token IS NOT NULL;
            CREATE INDEX ON job (id) WHERE state IN ('new', 'late');
            CREATE INDEX ON job (priority) WHERE priority <> 0;
            INSERT INTO job SELECT g, nullif(g, 1), 't' || g, coalesce((ARRAY['new', 'late'])[g % 500], 'done'), g
                FROM generate_series(1, 1500) g;
            CREATE TABLE log (n int, kind varchar(9), at timestamptz, pad text);
            CREATE TABLE log_old (CHECK (n BETWEEN 1 AND 1000), CHECK (kind IN ('a', 'b') AND at < '2025-01-01')) INHERITS (log);
            CREATE TABLE log_new (CHECK (n > 1000)) INHERITS (log);
            INSERT INTO log VALUES (1002, 'c', NULL);
            INSERT INTO log_old SELECT nullif(g, 1), 'a', '2024-01-01' FROM generate_series(1, 200) g;
            INSERT INTO log_new SELECT g, 'c', '2025-01-01' FROM generate_series(1001, 1003) g;
            CREATE TABLE part (tenant text, n int, pad text) PARTITION BY LIST (tenant);
            CREATE TABLE part_a PARTITION OF part (CHECK (n <= 1000)) FOR VALUES IN ('a');
            CREATE TABLE part_c PARTITION OF part DEFAULT;
            INSERT INTO part SELECT kind, n FROM log
            """;

    private Connection indexed;
    private Connection plain;

    @BeforeAll
    void createTables(TestCluster cluster) throws SQLException {
        indexed = cluster.connect(Map.of("currentSchema", "keys_indexed"));
        plain = cluster.connect(Map.of("currentSchema", "keys_plain"));
        execute(
                indexed,
                """
                SET TimeZone = 'UTC';
                CREATE SCHEMA keys_indexed;
                CREATE TABLE usr (id int PRIMARY KEY, name text NOT NULL);
                CREATE TABLE ev (id bigint PRIMARY KEY, usr int NOT NULL, at timestamptz NOT NULL,
                    code varchar(20) NOT NULL, state text NOT NULL, ref int, pad text);
                CREATE TABLE pair (a int, b int, v int, t text, pad text, PRIMARY KEY (a, b));
                CREATE INDEX ON ev (at, id);
                CREATE INDEX ON ev (usr, at);
                CREATE UNIQUE INDEX ON ev (code);
                CREATE INDEX ON ev (ref);
                CREATE INDEX ON ev (id) WHERE state = 'new';
                CREATE INDEX ON pair (a, v DESC);
                CREATE INDEX ON pair (t text_pattern_ops);
                CREATE INDEX ON pair (lower(t))
                """,
                "INSERT INTO usr SELECT g, 'u' || g FROM generate_series(1, 200) g",
                """
                INSERT INTO ev SELECT g, g % 200 + 1, timestamptz '2024-01-01' + g * interval '1 minute',
                    'c' || lpad(g::text, 6, '0'), CASE WHEN g % 500 = 0 THEN 'new' ELSE 'done' END,
                    nullif(g % 600, 0), 'x' FROM generate_series(1, 3000) g
                """,
                "INSERT INTO pair SELECT g / 300, g % 300, g, 'K' || g FROM generate_series(0, 2999) g",
                "ALTER TABLE ev SPLIT AT (4), (1505), (2995)",
                "ALTER TABLE ev SPLIT AT RANDOM 1 SEED 1",
                "ALTER TABLE pair SPLIT AT RANDOM 1 SEED 2",
                CONSTRAINED_TABLES,
                FUNCTIONS,
                "ANALYZE usr, ev, pair, job");
        execute(
                plain,
                """
                SET TimeZone = 'UTC';
                CREATE SCHEMA keys_plain;
                CREATE TABLE usr AS SELECT * FROM keys_indexed.usr;
                CREATE TABLE ev AS SELECT * FROM keys_indexed.ev;
                CREATE TABLE pair AS SELECT * FROM keys_indexed.pair;
                CREATE TABLE job AS SELECT * FROM keys_indexed.job;
                CREATE TABLE log AS SELECT * FROM keys_indexed.log;
                CREATE TABLE part AS SELECT * FROM keys_indexed.part
                """,
                // A SET clause prevents inlining.
                FUNCTIONS.replace("STABLE", "STABLE SET app.plain = on"));
    }

    @AfterAll
    void dropTables() throws SQLException {
        plain.close();
        execute(indexed, "DROP SCHEMA keys_indexed, keys_plain CASCADE");
        indexed.close();
    }

    @Test
    void rowsThatRegionsFilterOutAreCounted() throws SQLException {
        assertThat(keysRead("SELECT id FROM ev WHERE pad = 'none'")).isBetween(3000L, 3010L);
        assertThat(keysRead("SELECT count(pad) FROM ev")).isBetween(3000L, 3010L);
        assertThat(keysRead("SELECT * FROM ev WHERE code = 'c000777'")).isEqualTo(2);
        assertThat(
                        query(
                                        indexed,
                                        "EXPLAIN (ANALYZE, FORMAT JSON) SELECT * FROM ev WHERE id = 7")
                                .getFirst())
                .contains("\"Keys Read\": 1,");
    }

    @Test
    void readsInsideFunctionsAreCounted() throws SQLException {
        execute(
                indexed,
                "CREATE FUNCTION padded() RETURNS bigint LANGUAGE sql AS 'SELECT count(pad) FROM ev'",
                "CREATE FUNCTION twice() RETURNS bigint LANGUAGE plpgsql AS 'BEGIN RETURN padded() + (SELECT count(pad) FROM ev); END'");
        assertThat(keysRead("SELECT padded()")).isBetween(3000L, 3010L);
        assertThat(keysRead("SELECT twice()")).isBetween(6000L, 6020L);
    }

    @TestFactory
    Stream<DynamicTest> statementsReadWhatTheyNeed() throws IOException {
        return statements("access-paths.txt", rows -> 2 * rows + 64);
    }

    @TestFactory
    Stream<DynamicTest> ordersAndSimplifiedConditionsSaveReads() throws IOException {
        return statements("short-reads.txt", rows -> 5 * rows + 20);
    }

    @TestFactory
    Stream<DynamicTest> functionsPredicatesAndConstraintsSaveReads() throws IOException {
        return statements("indirect-reads.txt", rows -> 5 * rows + 20);
    }

    @Test
    void aForeignKeyUsesAPartialIndex() throws SQLException {
        try {
            execute(
                    indexed,
                    """
                    BEGIN;
                    CREATE TABLE parent (id int PRIMARY KEY, code varchar(9) UNIQUE);
                    CREATE TABLE child (id int PRIMARY KEY, parent int REFERENCES parent,
                        code varchar(9) REFERENCES parent (code) ON DELETE CASCADE);
                    CREATE INDEX ON child (parent) WHERE parent IS NOT NULL;
                    CREATE INDEX ON child (code) WHERE code IS NOT NULL;
                    INSERT INTO parent SELECT g, g FROM generate_series(1, 20) g;
                    INSERT INTO child SELECT g, nullif(g % 2, 0), g % 20 + 1 FROM generate_series(1, 100) g;
                    COMMIT
                    """);
            assertThat(keysRead("DELETE FROM parent WHERE id > 18"))
                    .isLessThanOrEqualTo(5 * 12 + 20);
            assertThat(query(indexed, "SELECT count(*) FROM child")).containsExactly("90");
        } finally {
            execute(indexed, "ROLLBACK");
        }
    }

    @Test
    void aRowKeyOfAnotherTableFindsNothing() throws SQLException {
        assertThat(
                        query(
                                indexed,
                                "SELECT count(*) FROM ev WHERE ctid::bytea = ANY (ARRAY(SELECT ctid::bytea FROM usr LIMIT 3) || '{NULL,\"\",t}')"))
                .containsExactly("0");
        assertThat(
                        query(
                                indexed,
                                "SELECT count(*) FROM ev WHERE ctid = ANY (ARRAY(SELECT ctid FROM usr LIMIT 3) || '{NULL,\"(0,0)\"}')"))
                .containsExactly("0");
    }

    private Stream<DynamicTest> statements(String file, LongUnaryOperator keysMax)
            throws IOException {
        return Files.readAllLines(Path.of("src/test/resources", file)).stream()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.split(" \\| ", 2))
                .map(parts ->
                        DynamicTest.dynamicTest(
                                parts[1],
                                () ->
                                        check(
                                                parts[1],
                                                keysMax.applyAsLong(Long.parseLong(parts[0])))));
    }

    private void check(String line, long keysMax) throws SQLException {
        List<String> forms =
                line.startsWith("SELECT")
                        ? List.of(line)
                        : List.of(
                                "SELECT * FROM " + line,
                                "SELECT * FROM " + line + " FOR UPDATE",
                                "UPDATE "
                                        + line.replaceFirst(" ", " SET pad = pad ")
                                        + " RETURNING *",
                                "DELETE FROM " + line + " RETURNING *");
        // Every statement runs after own writes. The short form runs only a third of them also
        // without.
        boolean runsBoth = Tier.isLong() || line.hashCode() % 3 == 0;
        for (String writes : runsBoth ? List.of("", OWN_WRITES) : List.of(OWN_WRITES)) {
            try {
                execute(plain, "BEGIN", writes);
                execute(indexed, "BEGIN", writes, "SAVEPOINT s");
                List<String> expected = query(plain, withLiterals(forms.getFirst()));
                for (String form : forms) {
                    for (String sql : List.of(withLiterals(form), prepared(form))) {
                        assertThat(keysRead(sql))
                                .as("%s%s: %s", writes, form, sql)
                                .isLessThanOrEqualTo(keysMax);
                        execute(indexed, "ROLLBACK TO s");
                        List<String> rows = query(indexed, sql);
                        if (form.matches(".*ORDER BY[^)]*")) {
                            assertThat(rows).as(form).isEqualTo(expected);
                        } else {
                            assertThat(rows).as(form).containsExactlyInAnyOrderElementsOf(expected);
                        }
                        execute(indexed, "ROLLBACK TO s");
                    }
                }
            } finally {
                execute(plain, "ROLLBACK");
                execute(indexed, "ROLLBACK");
            }
        }
    }

    private static String withLiterals(String form) {
        return VALUE.matcher(form).replaceAll("$1");
    }

    /// Prepares the statement, lets it settle on a plan, and returns its EXECUTE.
    private String prepared(String form) throws SQLException {
        List<String> values =
                VALUE.matcher(form).results().map(value -> value.group(1)).distinct().toList();
        execute(
                indexed,
                "DEALLOCATE ALL",
                "PREPARE p AS "
                        + VALUE.matcher(form)
                                .replaceAll(value -> "\\$" + (values.indexOf(value.group(1)) + 1)));
        String run =
                values.isEmpty() ? "EXECUTE p" : "EXECUTE p (" + String.join(", ", values) + ")";
        execute(indexed, ("EXPLAIN " + run + ";").repeat(CUSTOM_PLANS));
        return run;
    }

    private long keysRead(String sql) throws SQLException {
        String prefix = "Keys Read: ";
        return query(indexed, "EXPLAIN ANALYZE " + sql).stream()
                .filter(line -> line.startsWith(prefix))
                .mapToLong(line -> Long.parseLong(line.substring(prefix.length())))
                .findFirst()
                .orElseThrow();
    }
}
