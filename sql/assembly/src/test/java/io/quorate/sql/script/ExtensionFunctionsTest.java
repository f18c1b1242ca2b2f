package io.quorate.sql.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import java.util.Map;
import java.util.stream.Stream;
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
    void nothingIsStoredBeforeClusterVersion6() {
        node.setClusterVersion(5);
        assertThat(
                        Stream.of(
                                "ALTER FUNCTION unaccent(text) IMMUTABLE",
                                "ALTER FUNCTION unaccent(text) OWNER TO ann",
                                "GRANT EXECUTE ON FUNCTION unaccent(text) TO ann",
                                "CREATE EXTENSION amcheck"))
                .allSatisfy(sql ->
                        assertThat(Statements.answer(session, sql).getFirst())
                                .startsWith("ERROR 0A000")
                                .endsWith("needs cluster version 6"));
        assertThat(
                        Statements.answer(
                                session,
                                "REVOKE ALL ON ALL FUNCTIONS IN SCHEMA public FROM PUBLIC"))
                .satisfiesExactly(
                        warning ->
                                assertThat(warning)
                                        .startsWith("WARNING 01006")
                                        .contains("cluster version 6"),
                        tag -> assertThat(tag).isEqualTo("REVOKE"));
        assertThat(last(session, STATE)).isEqualTo("s|NULL");
    }

    private Session open(String database) {
        return engine.open(QuorateSql.SUPERUSER, database, Map.of());
    }

    private static String last(Session in, String sql) {
        return Statements.answer(in, sql).getLast();
    }
}
