package io.quorate.sql.script.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.Statements;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Choosing and changing the version of PostgreSQL that a database presents itself as.
final class PostgresVersionTest {
    private static final String TO_18 = "ALTER DATABASE quorate POSTGRES_VERSION 18";
    private static final String NAMES =
            "SELECT string_agg(conname, ' ' ORDER BY conname) FROM pg_constraint WHERE contype = 'n'";

    private final LoneNode node = new LoneNode();
    private final QuorateSql engine = node.engine();
    private final Session session =
            engine.open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());

    @AfterEach
    void close() {
        session.close();
    }

    @Test
    void anOpenSessionAndItsPlansFollowAChange() {
        String columns = "SELECT * FROM pg_constraint LIMIT 0";
        run(
                "CREATE TABLE t (a int PRIMARY KEY); CREATE TABLE u () INHERITS (t); CREATE VIEW v AS SELECT relkind FROM pg_class WHERE relname = 't'");
        assertThat(answer(columns)).doesNotContain("conenforced");

        assertThat(answerIn("postgres", TO_18 + "; SHOW server_version")).isEqualTo("15.0");
        assertThat(answer("RESET ALL; SHOW server_version_num")).isEqualTo("180000");
        assertThat(answer(columns)).contains("conenforced");
        assertThat(answer(NAMES)).isEqualTo("t_a_not_null t_a_not_null");
        assertThat(answer("INSERT INTO t VALUES (1); TABLE v")).isEqualTo("r");

        run("ALTER DATABASE quorate POSTGRES_VERSION 15");
        run("BEGIN; " + TO_18 + "; ROLLBACK");
        assertThat(answer("SELECT version()")).startsWith("PostgreSQL 15.0 ");
        assertThat(answer(NAMES)).isEqualTo("NULL");
        assertThat(Statements.answer(session, "INSERT INTO u VALUES (NULL)").getFirst())
                .startsWith("ERROR 23502");
    }

    @Test
    void aCopyHasTheVersionOfItsTemplateUnlessItChoosesOne() {
        run("CREATE TABLE t (a int NOT NULL)");
        run("CREATE DATABASE newer TEMPLATE quorate POSTGRES_VERSION 18");
        assertThat(answerIn("newer", "ALTER TABLE t RENAME CONSTRAINT t_a_not_null TO kept"))
                .isEqualTo("ALTER TABLE");
        run("CREATE DATABASE same TEMPLATE newer");
        run("CREATE DATABASE older TEMPLATE newer POSTGRES_VERSION = 15");
        assertThat(answerIn("same", NAMES)).isEqualTo("kept");
        assertThat(answerIn("older", NAMES)).isEqualTo("NULL");
    }

    @Test
    void definitionsThatWouldChangeTheirMeaningPreventAChange() {
        for (String definition :
                List.of(
                        "CREATE TABLE t (saved pg_class[])",
                        "CREATE VIEW v AS SELECT daticulocale FROM pg_database",
                        "CREATE VIEW v AS SELECT (c).relkind FROM (SELECT c FROM pg_class c) s",
                        "CREATE FUNCTION f() RETURNS int RETURN (SELECT max(attndims) FROM pg_attribute)")) {
            run("BEGIN; " + definition);
            assertThat(Statements.answer(session, TO_18).getFirst())
                    .as(definition)
                    .startsWith("ERROR 2BP01");
            run("ROLLBACK");
        }
        run(
                "CREATE TABLE p (a int NOT NULL); CREATE TABLE c () INHERITS (p); ALTER TABLE c ALTER a DROP NOT NULL");
        assertThat(answer(TO_18)).contains("Set NOT NULL in the child first");
    }

    @Test
    void theOptionNeedsAKnownVersionAndTheOwner() {
        assertThat(answer("CREATE DATABASE d POSTGRES_VERSION 17")).contains("15 and 18");
        assertThat(answer("CREATE ROLE r; SET ROLE r; " + TO_18)).startsWith("ERROR 42501");
    }

    @Test
    void aMissingBuiltInIsUnknownIn15AndUnsupportedIn18() {
        Map<String, String> errors =
                Map.of(
                        "SELECT random(1, 6)",
                        "42883",
                        "SELECT pg_catalog.crc32('a')",
                        "42883",
                        "SELECT 1::bytea",
                        "42846",
                        "SELECT system_user",
                        "42703");
        errors.forEach(this::assertFails);
        run(TO_18);
        errors.keySet().forEach(sql -> assertFails(sql, "0A000"));
        assertFails("SELECT random(1)", "42883");
        assertFails("SELECT public.crc32('a')", "42883");
        run(
                "CREATE FUNCTION crc32(text) RETURNS int RETURN 7; CREATE TABLE pg_aios AS SELECT 'a' AS system_user");
        assertThat(answer("SELECT crc32(system_user) FROM public.pg_aios")).isEqualTo("7");
        assertThat(answer("SELECT count(*) FROM pg_aios")).as("the system view").isEqualTo("0");
    }

    @Test
    void aDumpQuotesTheParametersThatAreKeywordsIn18() {
        String arguments = "SELECT pg_get_function_arguments('f'::regproc)";
        run("CREATE FUNCTION f(json text) RETURNS int RETURN 1");
        assertThat(answer(arguments)).isEqualTo("json text");
        run(TO_18);
        assertThat(answer(arguments)).isEqualTo("\"json\" text");
    }

    @Test
    void exportersFindTheStatementColumnsOf18() {
        String query = "SELECT max(shared_blk_read_time), max(stats_since) FROM pg_stat_statements";
        assertFails(query, "42703");
        run(TO_18);
        assertThat(answer(query)).isEqualTo("0|NULL");
    }

    private void assertFails(String sql, String sqlState) {
        assertThat(Statements.answer(session, sql).getFirst())
                .as(sql)
                .startsWith("ERROR " + sqlState);
    }

    private void run(String sql) {
        Statements.run(session, sql);
    }

    private String answer(String sql) {
        return Statements.answer(session, sql).getLast();
    }

    private String answerIn(String database, String sql) {
        try (Session other = engine.open(QuorateSql.SUPERUSER, database, Map.of())) {
            return Statements.answer(other, sql).getLast();
        }
    }
}
