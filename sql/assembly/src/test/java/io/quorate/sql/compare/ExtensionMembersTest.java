package io.quorate.sql.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.Statements;
import io.quorate.testing.DefaultTier;
import io.quorate.testing.LongTier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;

/// Each member of an extension in PostgreSQL is either in Quorate's catalogs, or in the manual's
/// table of missing members. That table lists nothing that exists.
@DefaultTier
final class ExtensionMembersTest {
    private static final String PAGE = "docs/reference/postgresql/extensions.md";

    /// Lists the kind and name of each object outside PostgreSQL's own. The page excludes the
    /// functions that only the server can call.
    private static final String OBJECTS =
            """
            SELECT 'function ' || proname || '(' || replace(oidvectortypes(proargtypes), ', ', ',') || ')' FROM pg_proc
            WHERE NOT (prorettype || proargtypes::oid[]) && '{2275,2281,1263}'::oid[] AND pronamespace <> 11
            UNION SELECT format('operator %s(%s,%s)', oprname, format_type(nullif(oprleft, 0), NULL), format_type(oprright, NULL))
            FROM pg_operator WHERE oid > 10000
            UNION SELECT 'type ' || typname FROM pg_type WHERE oid > 10000 AND typtype IN ('b', 'd') AND typname !~ '^_'
            UNION SELECT format('cast (%s AS %s)', format_type(castsource, NULL), format_type(casttarget, NULL)) FROM pg_cast
            WHERE greatest(castsource, casttarget) > 10000
            UNION SELECT 'class ' || amname || '.' || opcname FROM pg_opclass JOIN pg_am a ON a.oid = opcmethod
            UNION SELECT 'method ' || amname FROM pg_am
            UNION SELECT 'dictionary ' || dictname FROM pg_ts_dict
            UNION SELECT 'relation ' || relname FROM pg_class WHERE relkind IN ('r', 'v', 'S')
            UNION SELECT 'column ' || relname || '.' || attname FROM pg_attribute JOIN pg_class c ON c.oid = attrelid
            WHERE relkind IN ('r', 'v') AND attnum > 0 AND (relname ~ '^pg_stat_statements' OR relnamespace <> 11)
            UNION SELECT 'setting ' || name FROM pg_settings WHERE name LIKE '%.%'
            """;

    @Test
    void theExtensionsOfPostgresAreWholeOrListed() throws Exception {
        try (PostgresServer server = PostgresServer.startPreloading("pg_stat_statements,pg_trgm")) {
            compare(
                    server,
                    EnumSet.complementOf(
                            EnumSet.of(AvailableExtension.VECTOR, AvailableExtension.PG_CRON)));
        }
    }

    @Test
    @LongTier
    void pgvectorIsWholeOrListed() throws Exception {
        try (PostgresServer server = PostgresServer.start(18)) {
            compare(server, Set.of(AvailableExtension.VECTOR));
        }
    }

    @Test
    @LongTier
    void pgCronIsWholeOrListed() throws Exception {
        try (PostgresServer server = PostgresServer.startWithCron()) {
            compare(server, Set.of(AvailableExtension.PG_CRON));
        }
    }

    private static void compare(PostgresServer server, Set<AvailableExtension> extensions)
            throws IOException {
        List<String> page =
                Files.readAllLines(
                        Files.exists(Path.of(PAGE)) ? Path.of(PAGE) : Path.of("../..", PAGE));
        List<String> table = page.subList(page.indexOf("## Missing members"), page.size());
        SoftAssertions all = new SoftAssertions();
        try (PostgresConnection postgres = server.connect();
                Session session =
                        new LoneNode()
                                .engine()
                                .open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of())) {
            // The script of another extension may load it.
            postgres.transcribe("LOAD 'plpgsql'");
            Set<String> core = objects(postgres::transcribe);
            for (AvailableExtension extension : extensions) {
                String name = extension.sqlName();
                Set<String> missing = objectsWith(name, postgres::transcribe);
                // A preloaded library has its settings before CREATE EXTENSION.
                String ownSetting = "setting (pg_)?" + name.replaceFirst("^pg_", "") + "\\..*";
                missing.removeIf(each -> core.contains(each) && !each.matches(ownSetting));
                missing.removeAll(objectsWith(name, sql -> Statements.answer(session, sql)));
                List<Pattern> listed = listed(name, table);
                all.assertThat(missing)
                        .as("members of %s that are neither present nor listed", name)
                        .filteredOn(member ->
                                listed.stream().noneMatch(each -> each.matcher(member).matches()))
                        .isEmpty();
                all.assertThat(listed)
                        .as("entries for %s that name nothing missing", name)
                        .filteredOn(entry -> missing.stream().noneMatch(entry.asMatchPredicate()))
                        .isEmpty();
            }
        }
        all.assertAll();
    }

    private static Set<String> objectsWith(
            String extension, Function<String, List<String>> server) {
        assertThat(server.apply("BEGIN; CREATE EXTENSION IF NOT EXISTS \"" + extension + "\""))
                .endsWith("CREATE EXTENSION");
        Set<String> objects = objects(server);
        var _ = server.apply("ROLLBACK");
        return objects;
    }

    private static Set<String> objects(Function<String, List<String>> server) {
        List<String> answer = server.apply(OBJECTS);
        assertThat(answer).contains("method btree");
        return new TreeSet<>(answer);
    }

    /// Returns the names in an extension's row of the table. A star stands for any text, and a name
    /// without arguments for all overloads.
    private static List<Pattern> listed(String extension, List<String> table) {
        String start = "| `" + extension + "` |";
        return table.stream()
                .filter(line -> line.startsWith(start))
                .flatMap(line ->
                        Pattern.compile("`([^`]+)`")
                                .matcher(line.substring(start.length()))
                                .results())
                .map(name ->
                        Pattern.compile(
                                "\\w+ (\\w+\\.)?\\Q"
                                        + name.group(1).replace("*", "\\E.*\\Q")
                                        + "\\E(\\(.*)?"))
                .toList();
    }
}
