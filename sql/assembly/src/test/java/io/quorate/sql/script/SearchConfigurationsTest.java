package io.quorate.sql.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// What `text-search-configurations.txt` cannot compare with PostgreSQL.
final class SearchConfigurationsTest {
    private static final String DEFINITIONS =
            """
            CREATE TEXT SEARCH CONFIGURATION prose (COPY = english);
            ALTER TEXT SEARCH CONFIGURATION prose DROP MAPPING FOR uint;
            COMMENT ON TEXT SEARCH CONFIGURATION prose IS 'No numbers';
            CREATE TABLE doc (body text);
            CREATE INDEX doc_body ON doc USING gin (to_tsvector('prose', body));
            INSERT INTO doc VALUES ('42 cats')
            """;

    private final LoneNode node = new LoneNode();
    private final QuorateSql engine = node.engine();

    @Test
    void restartAndTemplateKeepTheConfiguration() {
        assertThat(run("template1", DEFINITIONS)).doesNotContain("ERROR");
        assertThat(run("CREATE DATABASE copied")).isEqualTo("CREATE DATABASE");
        run("template1", "DROP TEXT SEARCH CONFIGURATION prose CASCADE");
        try (Session session = node.engine().open(QuorateSql.SUPERUSER, "copied", Map.of())) {
            assertThat(
                            Statements.answer(
                                    session,
                                    """
                                    SELECT to_tsvector('prose', body), obj_description('prose'::regconfig, 'pg_ts_config'), pg_get_indexdef('doc_body'::regclass, 1, true)
                                    FROM doc WHERE to_tsvector('prose', body) @@ 'cat'
                                    """))
                    .endsWith("'cat':1|No numbers|to_tsvector('prose'::regconfig, body)");
        }
    }

    @Test
    void defaultOfADatabaseMayPrecedeItsConfiguration() {
        assertThat(run("ALTER DATABASE quorate SET default_text_search_config = 'public.prose'"))
                .isEqualTo("ALTER DATABASE");
        assertThat(run("SELECT to_tsvector('42 cats')")).contains("ERROR 42704");
        run(DEFINITIONS);
        assertThat(run("SELECT to_tsvector('42 cats')")).endsWith("'cat':1");
    }

    @Test
    void otherDefinitionsAreRefused() {
        for (String sql :
                List.of(
                        "CREATE TEXT SEARCH DICTIONARY d (TEMPLATE = simple)",
                        "ALTER TEXT SEARCH DICTIONARY english_stem (StopWords)",
                        "DROP TEXT SEARCH DICTIONARY english_stem",
                        "CREATE TEXT SEARCH CONFIGURATION pg_temp.c (COPY = english)",
                        "CREATE TEXT SEARCH CONFIGURATION pg_catalog.c (COPY = english)",
                        "ALTER TEXT SEARCH CONFIGURATION english DROP MAPPING FOR word",
                        "DROP TEXT SEARCH CONFIGURATION english")) {
            assertThat(run(sql)).as(sql).startsWith("ERROR 0A000");
        }
    }

    @Test
    void longInputsNeedNoStackAndNoQuadraticTime() {
        assertThat(
                        run(
                                """
                                SELECT numnode(plainto_tsquery('simple', repeat('a ', 20000))), numnode(websearch_to_tsquery('simple', repeat('-', 20000) || 'a')),
                                    to_tsvector('simple', repeat('a_', 100000)) @@ 'a', length(to_tsvector('simple', repeat('<!--', 100000)))
                                """))
                .endsWith("39999|20001|t|0");
    }

    private String run(String sql) {
        return run(QuorateSql.DATABASE, sql);
    }

    private String run(String database, String sql) {
        try (Session session = engine.open(QuorateSql.SUPERUSER, database, Map.of())) {
            return String.join("\n", Statements.answer(session, sql));
        }
    }
}
