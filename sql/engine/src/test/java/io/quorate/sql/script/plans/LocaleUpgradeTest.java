package io.quorate.sql.script.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.Statements;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Databases, collations and indexes keep the order and the character classes with which they were created.
final class LocaleUpgradeTest {
    private static final String TRAITS =
            "SELECT 'a c' > 'ab' COLLATE %1$s, '$' COLLATE %1$s ~ '[[:punct:]]'";

    private final LoneNode node = new LoneNode();
    private final QuorateSql engine = node.engine();

    @Test
    void onlyNewDatabasesAndCollationsFollowTheCLibrary() {
        node.setClusterVersion(4);
        run("quorate", "CREATE DATABASE older LOCALE 'en_US.UTF-8'");
        run("quorate", "CREATE COLLATION older (locale = 'en_US.UTF-8')");
        node.setClusterVersion(5);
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

    @Test
    void anOlderIndexKeepsItsClassesOfJsonPathsUntilItIsRebuilt() {
        String isWord = "j @@ '$ like_regex \"^\\\\w\"'";
        String query = "SELECT count(*) FROM t WHERE " + isWord;
        node.setClusterVersion(4);
        run("quorate", "CREATE DATABASE d LOCALE 'en_US.UTF-8'");
        run(
                "d",
                """
                CREATE TABLE t (n int, j jsonb);
                INSERT INTO t SELECT n, to_jsonb(n) FROM generate_series(1, 1000) n;
                INSERT INTO t VALUES (0, '"é"');
                CREATE INDEX words ON t (n) WHERE %s;
                CREATE INDEX firsts ON t (jsonb_path_query_first(j, '$'));
                ANALYZE t
                """
                        .formatted(isWord));
        node.setClusterVersion(5);
        assertThat(
                        run(
                                "d",
                                "INSERT INTO t VALUES (0, '\"ä\"'); ADMIN CHECK TABLE t; "
                                        + query
                                        + " AND n = 0"))
                .endsWith("\n2");
        assertThat(run("d", "EXPLAIN " + query + " AND n = 0")).doesNotContain("words");
        assertThat(run("d", "EXPLAIN SELECT * FROM t WHERE jsonb_path_query_first(j, '$') = '1'"))
                .contains("firsts");
        run("d", "REINDEX INDEX words");
        assertThat(run("d", "EXPLAIN " + query + " AND n = 0")).contains("words");
        assertThat(run("d", "ADMIN CHECK TABLE t; " + query + " AND n = 0")).endsWith("\n2");
    }

    private String run(String database, String sql) {
        try (Session session = engine.open(QuorateSql.SUPERUSER, database, Map.of())) {
            String answer = String.join("\n", Statements.answer(session, sql));
            assertThat(answer).as(sql).doesNotContain("ERROR");
            return answer;
        }
    }
}
