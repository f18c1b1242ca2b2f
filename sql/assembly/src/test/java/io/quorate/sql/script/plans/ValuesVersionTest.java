package io.quorate.sql.script.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.version.ClusterFeature;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.Statements;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Stored data agrees with its database's values, however those change.
final class ValuesVersionTest {
    private static final String TO_15 = "ALTER DATABASE quorate POSTGRES_VERSION 15";
    private static final String TO_18 = "ALTER DATABASE quorate POSTGRES_VERSION 18";
    private static final String VALUES = "SHOW postgres_values";

    /// Each index holds another value for the row under 15 than under 18.
    private static final String INDEXED =
            """
            CREATE FUNCTION stems(text) RETURNS tsvector IMMUTABLE LANGUAGE plpgsql
                AS $$BEGIN RETURN to_tsvector('english', $1); END$$;
            CREATE TABLE t (id int PRIMARY KEY, body text, rate numeric);
            INSERT INTO t VALUES (1, 'added café', 0.1);
            CREATE INDEX direct ON t USING gin (to_tsvector('english', body));
            CREATE INDEX wrapped ON t USING gin (stems(body));
            CREATE INDEX partial ON t (id) WHERE rate ^ 20 > 0;
            CREATE INDEX classes ON t (regexp_replace(body COLLATE pg_c_utf8, '\\W', '', 'g'));
            CREATE INDEX unaffected ON t (lower(body))
            """;

    private static final String SEARCHES =
            """
            ADMIN CHECK TABLE t; SET enable_seqscan = off;
            SELECT (SELECT count(*) FROM t WHERE to_tsvector('english', body) @@ 'add'),
                (SELECT count(*) FROM t WHERE stems(body) @@ 'add'),
                (SELECT count(*) FROM t WHERE rate ^ 20 > 0),
                (SELECT count(*) FROM t WHERE regexp_replace(body COLLATE pg_c_utf8, '\\W', '', 'g') = 'addedcafé')
            """;

    private final LoneNode node = new LoneNode();
    private final QuorateSql engine = node.engine();
    private final List<Session> opened = new ArrayList<>();
    private final Session session = openUpgraded();

    /// Without exact locales, the classes of the provider `builtin` follow the version of values too.
    private Session openUpgraded() {
        node.setClusterVersion(ClusterFeature.EXACT_LOCALES.since() - 1);
        Session first = open(QuorateSql.DATABASE);
        Statements.run(first, "CREATE SCHEMA earlier");
        node.setClusterVersion(ClusterFeature.EXACT_LOCALES.since());
        return first;
    }

    @AfterEach
    void close() {
        opened.forEach(Session::close);
    }

    @Test
    void affectedIndexesAreRebuiltInBothDirections() {
        run(INDEXED);
        assertThat(last(session, SEARCHES)).isEqualTo("0|0|0|0");
        assertThat(all(session, TO_18))
                .contains("direct", "wrapped", "partial", "classes")
                .doesNotContain("unaffected", "WARNING");
        assertThat(last(session, SEARCHES)).isEqualTo("1|1|1|1");
        assertThat(
                        all(
                                session,
                                "EXPLAIN SELECT id FROM t WHERE to_tsvector('english', body) @@ 'add'"))
                .contains("direct");

        run("BEGIN; " + TO_15 + "; ROLLBACK");
        assertThat(last(session, SEARCHES)).isEqualTo("1|1|1|1");
        Statements.run(open("postgres"), TO_15);
        assertThat(last(session, SEARCHES)).isEqualTo("0|0|0|0");
    }

    @Test
    void aCopyIsRecomputedAndItsTemplateIsNot() {
        run(INDEXED);
        run("CREATE DATABASE newer TEMPLATE quorate POSTGRES_VERSION 18");
        run("CREATE DATABASE same TEMPLATE newer");
        assertThat(last(open("same"), SEARCHES)).isEqualTo("1|1|1|1");
        assertThat(last(session, SEARCHES)).isEqualTo("0|0|0|0");
    }

    @Test
    void theLocaleOfTheBuiltInProviderHasUnicodeClasses() {
        run(TO_18);
        run("CREATE TABLE t (a text); INSERT INTO t VALUES ('é'); CREATE INDEX ON t ((a ~ '\\w'))");
        run(
                "CREATE DATABASE utf8 TEMPLATE quorate LOCALE_PROVIDER builtin BUILTIN_LOCALE 'C.UTF-8'");
        String search =
                """
                ADMIN CHECK TABLE t; SET enable_seqscan = off;
                SELECT count(*), '"é"'::jsonb @@ '$ like_regex "\\\\w"' FROM t WHERE a ~ '\\w'
                """;
        assertThat(last(session, search)).isEqualTo("0|f");
        assertThat(last(open("utf8"), search)).isEqualTo("1|t");
    }

    @Test
    void storedColumnsAreComputedAgain() {
        run(
                """
                CREATE TABLE t (body text, words tsvector GENERATED ALWAYS AS (to_tsvector('english', body)) STORED,
                    k int) PARTITION BY LIST (k);
                CREATE TABLE part PARTITION OF t DEFAULT; CREATE INDEX ON t USING gin (words);
                CREATE INDEX ON t (regexp_replace(body COLLATE pg_c_utf8, '\\W', '', 'g'));
                INSERT INTO t (body) VALUES ('added é')
                """);
        run(TO_18);
        assertThat(last(session, "ADMIN CHECK TABLE t; SELECT words FROM t WHERE words @@ 'add'"))
                .isEqualTo("'add':1 'é':2");
    }

    @Test
    void dataThatOtherValuesWouldBreakKeepsItsValues() {
        Map<String, String> refusals =
                Map.of(
                        "CREATE TABLE t (n numeric CHECK (n ^ 20 = 0)); INSERT INTO t VALUES (0.1)",
                        "23514",
                        "CREATE TABLE t (n numeric) PARTITION BY LIST ((n ^ 20)); CREATE TABLE zero PARTITION OF t FOR VALUES IN (0); INSERT INTO t VALUES (0.1)",
                        "23514",
                        "CREATE TABLE t (a text); CREATE UNIQUE INDEX ON t (ts_lexize('english_stem', a)); INSERT INTO t VALUES ('add'), ('added')",
                        "23505",
                        "CREATE TABLE t (n numeric, p numeric GENERATED ALWAYS AS (n ^ 20) STORED UNIQUE, up numeric REFERENCES t (p)); INSERT INTO t (n, up) VALUES (0.1, 0)",
                        "23503");
        refusals.forEach((definition, sqlState) -> {
            run(
                    "CREATE TABLE first (n numeric); INSERT INTO first VALUES (0.1); CREATE INDEX ON first ((n ^ 20))");
            run(definition);
            assertThat(all(session, TO_18))
                    .as(definition)
                    .contains("ERROR " + sqlState, "Add POSTGRES_VALUES 15");
            run(TO_18 + " POSTGRES_VALUES 15");
            assertThat(
                            last(
                                    session,
                                    "ADMIN CHECK TABLE first; ADMIN CHECK TABLE t; SELECT current_setting('server_version'), 0.1 ^ 20 = 0"))
                    .isEqualTo("18.0|t");
            assertThat(all(session, "ALTER DATABASE quorate POSTGRES_VALUES 18"))
                    .as(definition)
                    .contains("ERROR " + sqlState);
            run("DROP TABLE t, first; " + TO_15);
        });
    }

    @Test
    void resultsOfAnotherSessionsSettingsAreNotReplacedUnasked() {
        run(
                """
                CREATE FUNCTION local_day(timestamptz) RETURNS date IMMUTABLE LANGUAGE plpgsql
                    AS 'BEGIN RETURN $1::date; END';
                SET timezone = 'Asia/Tokyo'
                """);
        Session owner = open("postgres");
        for (String table :
                List.of(
                        "t (at timestamptz, day date GENERATED ALWAYS AS (local_day(at)) STORED)",
                        "t (at timestamptz); CREATE INDEX ON t (local_day(at))")) {
            run("CREATE TABLE " + table + "; INSERT INTO t VALUES ('2024-01-01 23:00+00')");
            assertThat(all(owner, TO_18)).as(table).contains("ERROR 55000");
            run("ADMIN CHECK TABLE t");
            run(TO_18);
            assertThat(last(session, "ADMIN CHECK TABLE t; " + VALUES)).isEqualTo("18");
            run("DROP TABLE t; " + TO_15);
        }
    }

    @Test
    void anyErrorOfAFunctionKeepsTheValuesAlsoInTemporaryTables() {
        run(
                """
                CREATE FUNCTION tiny(n numeric) RETURNS bool IMMUTABLE LANGUAGE plpgsql
                    AS 'BEGIN CASE n ^ 20 WHEN 0 THEN RETURN true; END CASE; END';
                CREATE TEMP TABLE first (n numeric, p numeric GENERATED ALWAYS AS (n ^ 20) STORED);
                CREATE TEMP TABLE t (n numeric CHECK (tiny(n)));
                INSERT INTO first VALUES (0.1); INSERT INTO t VALUES (0.1)
                """);
        assertThat(all(session, TO_18)).contains("ERROR 20000");
        assertThat(last(session, "SELECT p = n ^ 20 FROM first")).isEqualTo("t");
    }

    @Test
    void theCatalogShowsTheVolatilityOfTheVariant() {
        String volatility =
                "SELECT provolatile FROM pg_proc WHERE proname = 'date_trunc' AND pronargs = 3";
        assertThat(last(session, volatility)).isEqualTo("s");
        run(TO_18);
        assertThat(last(session, volatility)).isEqualTo("i");
    }

    @Test
    void aDatabaseOfAnEarlierReleaseKeepsItsStemsUntilItsOwnerDecides() {
        run(TO_18 + " POSTGRES_VALUES 15");
        run("CREATE TABLE t AS SELECT to_tsvector('english', 'added') AS words");
        String search = "SELECT count(*) FROM t WHERE words @@ to_tsquery('english', 'added')";

        assertThat(all(session, TO_18))
                .contains("ERROR 55000: column public.t.words holds the stems");
        assertThat(last(session, VALUES)).isEqualTo("15");
        assertThat(last(session, search)).isEqualTo("1");

        run("ALTER DATABASE quorate POSTGRES_VALUES 17");
        assertThat(last(session, "SELECT 0.1 ^ 20 > 0, (" + search + ")")).isEqualTo("t|1");
        assertThat(all(session, "ALTER DATABASE quorate POSTGRES_VALUES 18"))
                .contains("public.t.words may hold the stems");
        assertThat(last(session, VALUES)).isEqualTo("18");
        assertThat(last(session, search)).isEqualTo("0");
    }

    @Test
    void anotherSessionAvoidsItsTemporaryIndexesUntilItRebuildsThem() {
        Session other = open(QuorateSql.DATABASE);
        Statements.run(
                other,
                "CREATE TEMP TABLE t (n numeric); INSERT INTO t VALUES (0.1); CREATE INDEX tiny ON t ((n ^ 20)); SET enable_seqscan = off");
        String search = "SELECT count(*) FROM t WHERE n ^ 20 = 1e-20";
        assertThat(last(other, search)).isEqualTo("0");
        run(TO_18);
        assertThat(last(other, search)).isEqualTo("1");
        assertThat(all(other, "REINDEX TABLE t; EXPLAIN " + search)).contains("tiny");
        assertThat(last(other, search)).isEqualTo("1");
    }

    @Test
    void indexesThatOnly18AcceptsKeepWorkingIn15() {
        String indexes =
                "CREATE INDEX ON t (date_trunc('day', at, 'UTC')); CREATE INDEX ON t (JSON_VALUE(doc, '$' RETURNING date))";
        String insert = "INSERT INTO t VALUES (now(), '\"2024-01-02\"')";
        run("CREATE TABLE t (at timestamptz, doc jsonb); " + insert);
        assertThat(all(session, indexes)).startsWith("ERROR 42P17");
        run(TO_18 + "; " + indexes);
        assertThat(all(session, TO_15)).doesNotContain("WARNING");
        assertThat(last(session, insert + "; ADMIN CHECK TABLE t; SELECT count(*) FROM t"))
                .isEqualTo("2");
    }

    @Test
    void theOptionNeedsAKnownVersionAndTheOwner() {
        assertThat(all(session, "CREATE DATABASE d POSTGRES_VALUES 14"))
                .contains("15, 16, 17 and 18");
        assertThat(all(session, "SET postgres_values = 18")).startsWith("ERROR 55P02");
        assertThat(
                        all(
                                session,
                                "CREATE ROLE r; SET ROLE r; ALTER DATABASE quorate POSTGRES_VALUES 18"))
                .contains("ERROR 42501");
    }

    private Session open(String database) {
        opened.add(engine.open(QuorateSql.SUPERUSER, database, Map.of()));
        return opened.getLast();
    }

    private void run(String sql) {
        assertThat(all(session, sql)).as(sql).doesNotContain("ERROR");
    }

    private static String last(Session session, String sql) {
        return Statements.answer(session, sql).getLast();
    }

    private static String all(Session session, String sql) {
        return String.join("\n", Statements.answer(session, sql));
    }
}
