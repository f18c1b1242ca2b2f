package io.quorate.sql.script.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.OldData;
import io.quorate.sql.script.Statements;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Databases and collations keep the order and the character classes with which they were created.
final class LocaleUpgradeTest {
    private static final String TRAITS =
            "SELECT 'a c' > 'ab' COLLATE %1$s, '$' COLLATE %1$s ~ '[[:punct:]]'";
    private static final String LETTERS =
            "SELECT 'é' COLLATE %1$s ~ '\\w', upper('ß' COLLATE %1$s)";

    private LoneNode node;
    private QuorateSql engine;

    @BeforeEach
    void start() {
        load("old-locales");
    }

    private void load(String oldData) {
        node = new LoneNode();
        OldData.load(oldData, node.store(), node);
        engine = node.engine();
    }

    @Test
    void onlyNewDatabasesAndCollationsFollowTheCLibrary() {
        run("quorate", "CREATE DATABASE newer LOCALE 'en_US.UTF-8'");
        run("quorate", "CREATE COLLATION newer (locale = 'en_US.UTF-8')");
        Map.of("older", "\nf|f", "newer", "\nt|t")
                .forEach((name, traits) -> {
                    String copy = name + "_copy";
                    run(
                            "quorate",
                            "CREATE DATABASE " + copy + " LOCALE 'en_US.UTF-8' TEMPLATE " + name);
                    run("quorate", "CREATE COLLATION " + copy + " FROM " + name);
                    for (String each : List.of(name, copy)) {
                        assertThat(run(each, TRAITS.formatted("\"default\""))).endsWith(traits);
                        assertThat(run(each, TRAITS.formatted("\"en_US\""))).endsWith(traits);
                        assertThat(run("quorate", TRAITS.formatted(each))).endsWith(traits);
                    }
                });
        node.follower().expectAllOfIt();
    }

    @Test
    void cUtf8HasTheRulesOfTheCLibraryFromVersion6() {
        load("c-utf8");
        Map.of("fresh", " COLLATION_VERSION 'quorate 7'", "asked", " COLLATION_VERSION 'quorate 4'")
                .forEach((name, option) ->
                        run("quorate", "CREATE DATABASE " + name + " LOCALE 'C.UTF-8'" + option));
        run("quorate", "CREATE COLLATION fresh (locale = 'C.UTF-8')");
        run("quorate", "CREATE COLLATION asked (locale = 'C.UTF-8', version = 'quorate 4')");
        Map.of("held", "\nf|SS", "asked", "\nf|SS", "fresh", "\nt|ß")
                .forEach((name, letters) -> {
                    String copy = name + "_copy";
                    run("quorate", "CREATE DATABASE " + copy + " TEMPLATE " + name);
                    run("quorate", "CREATE COLLATION " + copy + " FROM " + name);
                    for (String each : List.of(name, copy)) {
                        assertThat(run(each, LETTERS.formatted("\"default\""))).endsWith(letters);
                        assertThat(run(each, LETTERS.formatted("\"C.utf8\""))).endsWith(letters);
                        assertThat(run(each, LETTERS.formatted("\"C\""))).endsWith("\nf|SS");
                        assertThat(run("quorate", LETTERS.formatted(each))).endsWith(letters);
                    }
                });
        assertThat(run("quorate", LETTERS.formatted("\"default\""))).endsWith("\nf|SS");
        node.follower().expectAllOfIt();
    }

    @Test
    void anUpgradedClusterKeepsItsRulesUnlessADatabaseNamesALocale() {
        String rules =
                "SELECT upper('éß'), upper('é' COLLATE \"C\"), 'a c' > 'ab' COLLATE \"en_US\"";
        run("quorate", "CREATE DATABASE plain");
        run("quorate", "CREATE DATABASE asked LOCALE 'C' COLLATION_VERSION 'quorate 7'");
        run("quorate", "CREATE DATABASE narrow LOCALE 'C'");
        run("quorate", "CREATE DATABASE wide LOCALE 'C.UTF-8'");
        run("plain", "CREATE TABLE t (a text UNIQUE)");
        run("quorate", "CREATE DATABASE filled TEMPLATE plain LOCALE 'C'");
        for (String each : List.of("quorate", "plain", "asked", "filled")) {
            assertThat(run(each, rules)).as(each).endsWith("\nÉSS|É|f");
        }
        String stems = "SELECT length(to_tsvector('turkish', 'ben bir onlar'))";
        assertThat(run("quorate", stems + ", length(to_tsvector('yiddish', 'געלט'))"))
                .endsWith("\n0|1");
        assertThat(run("wide", stems)).endsWith("\n3");
        assertThat(run("narrow", rules)).endsWith("\néß|é|t");
        assertThat(run("wide", rules)).endsWith("\nÉß|é|t");
        node.follower().expectAllOfIt();
    }

    @Test
    void aNewClusterHasCUtf8OnlyOnceAllNodesCanReadIt() {
        String locales = "SELECT string_agg(DISTINCT datctype, ','), upper('ß') FROM pg_database";
        Map.of(7, "\nC|SS", 8, "\nC.UTF-8|ß")
                .forEach((version, expected) -> {
                    node = new LoneNode();
                    node.setClusterVersion(version);
                    engine = node.engine();
                    engine.setInitialPassword("secret", false);
                    engine.prepareLogins();
                    assertThat(run("postgres", locales)).endsWith(expected);
                    node.setClusterVersion(8);
                    engine = node.engine();
                    assertThat(run("postgres", locales)).endsWith(expected);
                });
    }

    @Test
    void aCopyWithAnotherCtypeIsComputedAgainAndKeepsItsIndexes() {
        run(
                "quorate",
                """
                CREATE TABLE t (a text PRIMARY KEY, loud text GENERATED ALWAYS AS (upper(a)) STORED); INSERT INTO t VALUES ('aß');
                CREATE TABLE u (a text); CREATE INDEX by_upper ON u (upper(a)); INSERT INTO u VALUES ('aß')
                """);
        run("quorate", "CREATE DATABASE wide TEMPLATE quorate LC_CTYPE 'C.UTF-8'");
        run("quorate", "CREATE DATABASE narrow TEMPLATE wide LOCALE 'C'");
        Map.of("quorate", "ASS", "wide", "Aß", "narrow", "ASS")
                .forEach((name, loud) -> {
                    String search =
                            "SELECT loud FROM t, u WHERE t.a LIKE 'a%' AND upper(u.a) = '"
                                    + loud
                                    + "'";
                    String setUp =
                            "ADMIN CHECK TABLE t; ADMIN CHECK TABLE u; SET enable_seqscan = off; ";
                    assertThat(run(name, setUp + search)).endsWith("\n" + loud);
                    assertThat(run(name, setUp + "EXPLAIN " + search))
                            .contains("by_upper", "t_pkey");
                });
    }

    @Test
    void aCopyWithAnotherCtypeChecksTheBoundsOfAPartitionWithCollateC() {
        run(
                "quorate",
                """
                CREATE TABLE t (a text) PARTITION BY LIST (upper(a)); CREATE TABLE p (a text COLLATE "C");
                ALTER TABLE t ATTACH PARTITION p FOR VALUES IN ('SS'); INSERT INTO t VALUES ('ß')
                """);
        try (Session session = engine.open(QuorateSql.SUPERUSER, "quorate", Map.of())) {
            assertThat(
                            String.join(
                                    "\n",
                                    Statements.answer(
                                            session,
                                            "CREATE DATABASE wide TEMPLATE quorate LC_CTYPE 'C.UTF-8'")))
                    .contains("ERROR 23514");
        }
    }

    @Test
    void spanishComparesWordByWord() {
        run("quorate", "CREATE COLLATION es (locale = 'es_ES.UTF-8')");
        assertThat(
                        run(
                                "quorate",
                                "SELECT string_agg(s, ',' ORDER BY s COLLATE es) FROM unnest('{a-c,ab,a d,A b,a}'::text[]) s"))
                .endsWith("\na,A b,a d,ab,a-c");
    }

    @ParameterizedTest
    @CsvSource({"older, LOCALE 'en_US.UTF-8'", "older_icu, LOCALE_PROVIDER icu ICU_LOCALE 'en'"})
    void anOlderDatabaseKeepsItsClassesOfJsonPaths(String older, String locale) {
        String isWord = "j @@ '$ like_regex \"^\\\\w\"'";
        run(
                older,
                """
                CREATE TABLE t (j jsonb CHECK (NOT %1$s), word bool GENERATED ALWAYS AS (%1$s) STORED) PARTITION BY LIST ((%1$s));
                CREATE TABLE others PARTITION OF t FOR VALUES IN (false);
                CREATE INDEX ON t ((%1$s));
                INSERT INTO t VALUES ('"é"')
                """
                        .formatted(isWord));
        run("quorate", "CREATE DATABASE copied TEMPLATE " + older);
        for (String each : List.of(older, "copied")) {
            run(each, "INSERT INTO t VALUES ('\"ä\"'); ADMIN CHECK TABLE t");
            assertThat(run(each, "SELECT count(*) FROM t WHERE NOT word AND NOT " + isWord))
                    .endsWith("\n2");
        }
        run("quorate", "CREATE DATABASE newer " + locale);
        assertThat(run("newer", "SELECT " + isWord + " FROM to_jsonb('é'::text) j"))
                .endsWith("\nt");
        node.follower().expectAllOfIt();
    }

    private String run(String database, String sql) {
        try (Session session = engine.open(QuorateSql.SUPERUSER, database, Map.of())) {
            String answer = String.join("\n", Statements.answer(session, sql));
            assertThat(answer).as(sql).doesNotContain("ERROR");
            return answer;
        }
    }
}
