package io.quorate.sql;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.api.Session;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.compare.PostgresConnection;
import io.quorate.sql.compare.PostgresServer;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.Statements;
import io.quorate.testing.LongTier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The system relations as a whole: they are PostgreSQL's, and they leave users' names and tools alone.
final class WholeCatalogTest {
    private static final Path MANUAL = Path.of("../../docs/compatibility.md");

    /// The columns whose type differs from PostgreSQL's, with both types. No value has the type
    /// `anyarray` here, and the relations with the other types never have rows.
    private static final Map<String, List<String>> SUBSTITUTES =
            Map.of(
                    "anyarray as text[]",
                    List.of(
                            "pg_attribute.attmissingval",
                            "pg_statistic.stavalues1",
                            "pg_statistic.stavalues2",
                            "pg_statistic.stavalues3",
                            "pg_statistic.stavalues4",
                            "pg_statistic.stavalues5",
                            "pg_stats.histogram_bounds",
                            "pg_stats.most_common_elems",
                            "pg_stats.most_common_vals",
                            "pg_stats.range_bounds_histogram",
                            "pg_stats.range_length_histogram",
                            "pg_stats_ext_exprs.histogram_bounds",
                            "pg_stats_ext_exprs.most_common_elems",
                            "pg_stats_ext_exprs.most_common_vals"),
                    "pg_statistic[] as text[]",
                    List.of("pg_statistic_ext_data.stxdexpr"),
                    "pg_ndistinct as bytea",
                    List.of("pg_statistic_ext_data.stxdndistinct", "pg_stats_ext.n_distinct"),
                    "pg_dependencies as bytea",
                    List.of("pg_statistic_ext_data.stxddependencies", "pg_stats_ext.dependencies"),
                    "pg_mcv_list as bytea",
                    List.of("pg_statistic_ext_data.stxdmcv"));

    /// Lists all columns, with their types last.
    private static final String COLUMNS =
            """
            SELECT concat_ws(' ', nspname, relkind, attnum, attnotnull, relname || '.' || attname, format_type(atttypid, atttypmod))
            FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace JOIN pg_attribute ON attrelid = c.oid
            WHERE relkind IN ('r', 'v') AND attnum > 0 AND relname <> 'pg_stat_statements'
                AND (relname, attname) NOT IN (('pg_auth_members', 'inherit_option'), ('pg_auth_members', 'set_option'))
            """;

    /// Lists who may read each relation, but for the two that hide their secrets themselves.
    private static final String READERS =
            """
            SELECT concat_ws(' ', relname, has_table_privilege('public', oid, 'SELECT'),
                has_table_privilege('pg_monitor', oid, 'SELECT'), has_table_privilege('pg_read_all_data', oid, 'SELECT'))
            FROM pg_class
            WHERE relkind IN ('r', 'v') AND relname NOT IN ('pg_stat_statements', 'pg_file_settings', 'pg_subscription')
            """;

    private final QuorateSql engine = new LoneNode().engine();
    private final Session session =
            engine.open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());

    @AfterEach
    void close() {
        session.close();
    }

    @Test
    void theRelationsAreThoseOfPostgres15() throws Exception {
        compareWith(15);
    }

    @Test
    @LongTier
    void theRelationsAreThoseOfPostgres18() throws Exception {
        Statements.run(session, "ALTER DATABASE quorate POSTGRES_VERSION 18");
        compareWith(18);
    }

    private void compareWith(int major) throws IOException, InterruptedException {
        try (PostgresServer server = PostgresServer.start(major);
                PostgresConnection postgres = server.connect()) {
            for (String query : List.of(COLUMNS, READERS)) {
                assertThat(Statements.answer(session, query).stream().sorted().toList())
                        .hasSizeGreaterThan(200)
                        .containsExactlyElementsOf(
                                postgres.transcribe(query).stream()
                                        .map(WholeCatalogTest::withSubstitute)
                                        .sorted()
                                        .toList());
            }
        }
        for (String name : rows("SELECT oid::regclass FROM pg_class")) {
            assertThat(Statements.answer(session, "SELECT count(*) FROM " + name))
                    .startsWith("count");
        }
    }

    private static String withSubstitute(String line) {
        for (Map.Entry<String, List<String>> each : SUBSTITUTES.entrySet()) {
            String[] types = each.getKey().split(" as ", 2);
            if (each.getValue().stream()
                    .anyMatch(column -> line.endsWith(" " + column + " " + types[0]))) {
                return line.substring(0, line.length() - types[0].length()) + types[1];
            }
        }
        return line;
    }

    @Test
    void theManualListsExactlyTheRelationsWithoutRows() throws IOException {
        String list =
                Files.readString(MANUAL)
                        .split("These relations never have rows:\n\n", 2)[1]
                        .split("\n\n", 2)[0];
        List<String> patterns =
                Pattern.compile("`([a-z_*]+)`")
                        .matcher(list)
                        .results()
                        .map(each -> each.group(1).replace("*", ".*"))
                        .toList();
        Statements.run(session, "ALTER DATABASE quorate POSTGRES_VERSION 18");
        Catalog catalog = requireNonNull(engine.currentCatalog());
        long database = catalog.requireDatabase(QuorateSql.DATABASE).oid();
        for (SystemView view : catalog.schema(database).systemViews()) {
            assertThat(patterns.stream().anyMatch(view.name()::matches))
                    .as("whether the manual lists %s", view.name())
                    .isEqualTo(view.rows().equals(SystemView.NO_ROWS) && view.storedRows() == null);
        }
    }

    @Test
    void aGrantOnARelationOf18HoldsItsRoleInADatabaseOf15() {
        Statements.run(session, "ALTER DATABASE quorate POSTGRES_VERSION 18");
        Statements.run(session, "CREATE ROLE watcher; GRANT SELECT ON pg_aios TO watcher");
        Statements.run(session, "ALTER DATABASE quorate POSTGRES_VERSION 15");
        assertThat(Statements.answer(session, "DROP ROLE watcher").getFirst())
                .startsWith("ERROR 2BP01");
        assertThat(rows("SELECT count(*) FROM information_schema.column_privileges"))
                .containsExactly("0");
        Statements.run(session, "DROP OWNED BY watcher; DROP ROLE watcher");
    }

    @Test
    void aCopyOfADatabaseKeepsItsGrants() {
        Statements.run(session, "REVOKE SELECT ON pg_stat_activity FROM PUBLIC");
        Statements.run(session, "CREATE DATABASE copied TEMPLATE quorate");
        Statements.run(session, "CREATE DATABASE fresh");
        String query = "SELECT has_table_privilege('public', 'pg_stat_activity', 'SELECT')";
        Map.of("copied", "f", "fresh", "t")
                .forEach((database, expected) -> {
                    try (Session other = engine.open(QuorateSql.SUPERUSER, database, Map.of())) {
                        assertThat(Statements.answer(other, query)).endsWith(expected);
                    }
                });
    }

    @Test
    void aGrantOnAllSystemRelationsSkipsThoseThatTheRoleCannotGrant() {
        Statements.run(session, "CREATE ROLE owner; CREATE ROLE reader");
        Statements.run(session, "GRANT SELECT ON pg_config TO owner WITH GRANT OPTION");
        Statements.run(session, "SET ROLE owner");
        String all = "SELECT ON ALL TABLES IN SCHEMA pg_catalog, information_schema";
        String query =
                "SELECT relname FROM pg_class WHERE array_to_string(relacl, ' ') LIKE '%reader=%'";
        assertThat(Statements.answer(session, "GRANT " + all + " TO reader"))
                .containsExactly("GRANT");
        assertThat(rows(query)).containsExactly("pg_config");
        assertThat(Statements.answer(session, "REVOKE " + all + " FROM reader"))
                .containsExactly("REVOKE");
        assertThat(rows(query)).isEmpty();
    }

    @Test
    void aNumberIsComparedWithTheNumbersOfAnArrayOfVectors() {
        Statements.run(session, "CREATE TABLE t (a int, b int, c int, PRIMARY KEY (a, c))");
        Statements.run(
                session,
                """
                CREATE VIEW keys AS SELECT attname FROM pg_index JOIN pg_attribute
                ON attrelid = indrelid AND attnum = ANY (ARRAY[indkey]) WHERE indrelid = 't'::regclass
                """);
        assertThat(rows("SELECT * FROM keys ORDER BY 1")).containsExactly("a", "c");
        assertThat(
                        rows(
                                "SELECT '1 3' = ANY (ARRAY[indkey]), indkey = ANY (ARRAY[indkey]) FROM pg_index"))
                .containsExactly("t|t");
    }

    private List<String> rows(String query) {
        List<String> answer = Statements.answer(session, query);
        return answer.subList(1, answer.size());
    }
}
