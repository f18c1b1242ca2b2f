package io.quorate.sql.script.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.OldData;
import io.quorate.sql.script.Statements;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Databases and collations keep the order and the character classes with which they were created.
final class LocaleUpgradeTest {
    private static final String TRAITS =
            "SELECT 'a c' > 'ab' COLLATE %1$s, '$' COLLATE %1$s ~ '[[:punct:]]'";

    private final LoneNode node = new LoneNode();
    private final QuorateSql engine;

    LocaleUpgradeTest() {
        OldData.load("old-locales", node.store(), node);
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
