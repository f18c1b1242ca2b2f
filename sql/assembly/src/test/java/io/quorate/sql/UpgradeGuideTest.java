package io.quorate.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.sql.api.Session;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.OldData;
import io.quorate.sql.script.Statements;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Each check in the upgrade reference's section on programs of 0.5.0 finds its case, and the remedy works.
final class UpgradeGuideTest {
    private static final Path GUIDE = Path.of("../../docs/reference/operations/upgrading.md");

    private final LoneNode node = new LoneNode();
    private final Session session = open(QuorateSql.DATABASE);

    @AfterEach
    void close() {
        session.close();
    }

    @Test
    void aFunctionWithTheNameOfABuiltInIsFound() throws IOException {
        String check = checkOf("A script creates a function only if it is missing");
        int newest = VersionRange.SUPPORTED.newest();
        node.setClusterVersion(7);
        Statements.run(
                session, "CREATE EXTENSION pgcrypto; CREATE FUNCTION own() RETURNS int RETURN 1");
        assertThat(rows(session, check)).isEmpty();

        Statements.run(
                session,
                """
                CREATE OR REPLACE FUNCTION encrypt(bytea, bytea, text) RETURNS bytea RETURN $1;
                CREATE OR REPLACE FUNCTION decrypt(text) RETURNS text RETURN $1;
                CREATE OR REPLACE FUNCTION setseed(float8) RETURNS int RETURN 7
                """);

        node.setClusterVersion(newest);
        assertThat(rows(session, check)).hasSize(3);
        assertThat(rows(session, "SELECT encrypt('a', 'key', 'aes'), decrypt('b'), setseed(0)"))
                .containsExactly("\\x61|b|7");
    }

    @Test
    void theRevokedFunctionsOfExtensionsAreGrantedAgain() throws IOException {
        String check = checkOf("A deployment revokes EXECUTE on all functions");
        Statements.run(
                session,
                """
                CREATE EXTENSION "uuid-ossp"; CREATE EXTENSION citext; CREATE EXTENSION vector; CREATE ROLE app;
                CREATE FUNCTION own() RETURNS int RETURN 1
                """);
        assertThat(rows(session, check)).isEmpty();
        String use =
                "SELECT uuid_generate_v4() IS NULL, 'a'::citext = 'A', '[1]'::vector <-> '[3]'";

        Statements.run(session, "REVOKE EXECUTE ON ALL FUNCTIONS IN SCHEMA public FROM PUBLIC");
        assertThat(answerToApp(use)).contains("42501");
        Statements.run(session, String.join(";", rows(session, check)));

        assertThat(rows(session, check)).isEmpty();
        assertThat(answerToApp(use)).endsWith("f|t|2");
        assertThat(answerToApp("SELECT own()")).contains("42501");
    }

    @Test
    void aDatabaseInWhichNotNullIsNoCheckIsFound() throws IOException {
        String check = checkOf("A migration drops a NOT NULL that was NOT VALID");
        assertThat(rows(session, check)).isEmpty();
        Statements.run(session, "CREATE DATABASE newer POSTGRES_VERSION 18");
        try (Session other = open("newer")) {
            assertThat(rows(other, check)).containsExactly("newer");
        }
    }

    @Test
    void theReadersOfSettingsAreFound() throws IOException {
        String check = checkOf("A query reads a unit from pg_settings");
        assertThat(rows(session, check)).isEmpty();

        Statements.run(
                session,
                """
                CREATE VIEW listed AS SELECT setting FROM pg_settings;
                CREATE FUNCTION quoted() RETURNS text LANGUAGE sql AS 'SELECT setting FROM pg_settings';
                CREATE FUNCTION bound() RETURNS text RETURN (SELECT max(setting) FROM pg_settings);
                SET statement_timeout = '30s'
                """);

        assertThat(rows(session, check)).containsExactlyInAnyOrder("listed", "quoted()", "bound()");
        assertThat(
                        rows(
                                session,
                                """
                                SELECT setting::interval, current_setting(name)::interval FROM pg_settings
                                WHERE name IN ('statement_timeout', 'slow_statement_threshold') ORDER BY name
                                """))
                .containsExactly("00:01:40|00:00:00.1", "08:20:00|00:00:30");
    }

    @Test
    void aDatabaseWithTheEarlierClassesIsFound() throws IOException {
        String check = checkOf("A dump is loaded into a new C.UTF-8 database");
        String create = "CREATE DATABASE %s TEMPLATE template0 LOCALE 'C.UTF-8'";
        String remedy = create.formatted("copy") + " COLLATION_VERSION 'quorate 4'";
        assertThat(Files.readString(GUIDE)).contains(remedy);
        LoneNode upgraded = new LoneNode();
        OldData.load("c-utf8", upgraded.store(), upgraded);
        QuorateSql engine = upgraded.engine();
        try (Session admin = engine.open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of())) {
            Statements.run(admin, create.formatted("fresh"));
            Statements.run(admin, remedy);
        }
        String load =
                "CREATE TABLE w (t text CHECK (t !~ '^\\w+$')); INSERT INTO w VALUES ('café')";

        for (String database : List.of("held", "copy", "fresh")) {
            boolean isNew = database.equals("fresh");
            try (Session other = engine.open(QuorateSql.SUPERUSER, database, Map.of())) {
                assertThat(rows(other, check)).isEqualTo(isNew ? List.of() : List.of(database));
                assertThat(String.join("\n", Statements.answer(other, load)))
                        .contains(isNew ? "23514" : "INSERT 0 1");
            }
        }
    }

    private String answerToApp(String query) {
        Statements.run(session, "SET ROLE app");
        String answer = String.join("\n", Statements.answer(session, query));
        Statements.run(session, "RESET ROLE");
        return answer;
    }

    /// Returns the first SQL block under a heading of the reference.
    private static String checkOf(String heading) throws IOException {
        String guide = Files.readString(GUIDE);
        assertThat(guide).contains("### " + heading);
        String opening = "```sql\n";
        int start = guide.indexOf(opening, guide.indexOf("### " + heading)) + opening.length();
        return guide.substring(start, guide.indexOf("```", start));
    }

    private static List<String> rows(Session session, String query) {
        List<String> answer = Statements.answer(session, query);
        assertThat(answer.getFirst()).doesNotStartWith("ERROR");
        // The first line has the names of the columns.
        return answer.subList(1, answer.size());
    }

    private Session open(String database) {
        return node.engine().open(QuorateSql.SUPERUSER, database, Map.of());
    }
}
