package io.quorate.sql.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.internal.replication.SchemaOutline;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The attributes and privileges of an extension's functions belong to one database. The session
/// script `extension-functions` has what one connection sees.
final class ExtensionFunctionsTest {
    private static final String CHANGE =
            """
            ALTER FUNCTION unaccent(text) IMMUTABLE;
            REVOKE EXECUTE ON FUNCTION unaccent(text) FROM PUBLIC;
            GRANT EXECUTE ON FUNCTION unaccent(text) TO ann
            """;
    private static final String STATE =
            "SELECT provolatile, proacl FROM pg_proc WHERE oid = 'unaccent(text)'::regprocedure";
    private static final String CHANGED = "i|{quorate=X/quorate,ann=X/quorate}";

    private final LoneNode node = new LoneNode();
    private final QuorateSql engine = node.engine();
    private final Session session = open(QuorateSql.DATABASE);

    @BeforeEach
    void install() {
        Statements.run(session, "CREATE EXTENSION unaccent; CREATE ROLE ann; CREATE ROLE bob");
    }

    @AfterEach
    void close() {
        session.close();
    }

    @Test
    void anExtensionsScriptIgnoresTheInstallersSearchPath() {
        Statements.run(
                session,
                """
                CREATE FUNCTION admit(text, name) RETURNS bool RETURN true;
                CREATE OPERATOR = (LEFTARG = text, RIGHTARG = name, FUNCTION = admit);
                SET search_path = public, pg_catalog;
                CREATE EXTENSION pg_cron
                """);
        assertThat(Statements.answer(session, "DROP OPERATOR public.= (text, name)"))
                .containsExactly("DROP OPERATOR");
    }

    @Test
    void aChangeStaysInItsDatabaseAndIsCopiedWithIt() {
        Statements.run(session, "CREATE DATABASE model");
        try (Session model = open("model")) {
            Statements.run(model, "CREATE EXTENSION unaccent; " + CHANGE);
        }
        assertThat(last(session, STATE)).isEqualTo("s|NULL");
        Statements.run(session, "CREATE DATABASE copy TEMPLATE model");
        try (Session copy = open("copy")) {
            assertThat(last(copy, STATE)).isEqualTo(CHANGED);
        }
        assertThat(String.join("\n", Statements.answer(session, "DROP ROLE ann")))
                .contains("ERROR 2BP01", "1 object in database model", "1 object in database copy");
    }

    @Test
    void anotherSessionFollowsAtItsNextStatement() {
        Statements.run(
                session,
                "CREATE TABLE dish (name text CHECK (unaccent(name) <> '')); GRANT ALL ON dish TO bob");
        try (Session other = open(QuorateSql.DATABASE)) {
            Statements.run(
                    other,
                    "SET ROLE bob; PREPARE call AS SELECT unaccent('é'); PREPARE put AS INSERT INTO dish VALUES ('é')");
            Statements.run(other, "EXECUTE call; EXECUTE put");
            Statements.run(session, CHANGE);
            String denied = "ERROR 42501: permission denied for function unaccent";
            assertThat(last(other, "EXECUTE call")).isEqualTo(denied);
            assertThat(last(other, "EXECUTE put")).isEqualTo(denied);
            Statements.run(session, "GRANT ann TO bob");
            Statements.run(other, "EXECUTE call; EXECUTE put");
        }
    }

    @Test
    void aDefinitionsCallOnConstantsNeedsThePrivilege() {
        Statements.run(
                session,
                """
                CREATE EXTENSION pgcrypto; CREATE ROLE guest;
                CREATE DOMAIN hashable AS text CHECK (digest(VALUE, 'md5') <> '');
                CREATE TABLE checked (a bytea CHECK (a <> digest('a', 'md5')));
                CREATE TABLE computed (a int, b bytea GENERATED ALWAYS AS (digest('a', 'md5')) STORED);
                CREATE TABLE partial (a int, b bytea);
                CREATE UNIQUE INDEX ON partial (a) WHERE b <> digest('a', 'md5');
                GRANT ALL ON checked, computed, partial TO guest;
                REVOKE ALL ON FUNCTION digest(text, text) FROM PUBLIC; SET ROLE guest
                """);
        List<String> statements =
                List.of(
                        "SELECT 'a'::hashable",
                        "SELECT '{a}'::hashable[]",
                        "INSERT INTO checked VALUES ('b')",
                        "INSERT INTO computed VALUES (1)",
                        "INSERT INTO partial VALUES (1, 'b')");
        assertThat(statements)
                .allSatisfy(sql ->
                        assertThat(Statements.answer(session, sql).getFirst())
                                .isEqualTo("ERROR 42501: permission denied for function digest"));

        Statements.run(session, "RESET ROLE; GRANT ALL ON FUNCTION digest(text, text) TO guest");
        Statements.run(session, "SET ROLE guest");
        statements.forEach(sql -> Statements.run(session, sql));
        Statements.run(
                session,
                "INSERT INTO partial VALUES (1, 'c') ON CONFLICT (a) WHERE b <> digest('a', 'md5') DO NOTHING");
        assertThat(
                        Statements.answer(
                                session,
                                "EXPLAIN SELECT b FROM partial WHERE a = 1 AND b <> digest('a', 'md5')"))
                .anyMatch(line -> line.contains("partial_a_idx"));
    }

    /// Release 0.5.0 showed these functions in `pg_catalog`, so the outlines that it stored lack them.
    @Test
    void aStandbysOutlineHasOnlyTheFunctionsWithOtherPrivileges() {
        Statements.run(
                session,
                "CREATE EXTENSION pg_stat_statements; CREATE FUNCTION own() RETURNS int RETURN 1");
        String names =
                "SELECT string_agg(name, ' ' ORDER BY name) FROM (%s) o (name, part) WHERE name LIKE 'public.%%'"
                        .formatted(SchemaOutline.query("'none'"));
        assertThat(last(session, names)).isEqualTo("public.own");
        Statements.run(session, CHANGE);
        assertThat(last(session, names)).isEqualTo("public.own public.unaccent");
    }

    private Session open(String database) {
        return engine.open(QuorateSql.SUPERUSER, database, Map.of());
    }

    private static String last(Session in, String sql) {
        return Statements.answer(in, sql).getLast();
    }
}
