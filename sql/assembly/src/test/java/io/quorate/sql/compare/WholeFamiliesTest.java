package io.quorate.sql.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.Statements;
import io.quorate.testing.DefaultTier;
import io.quorate.testing.LongTier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Goes over every function of `pg_proc` and every setting of PostgreSQL.
@DefaultTier
class WholeFamiliesTest {
    /// A call of each function with NULLs of its parameters' types.
    private static final String CALLS =
            """
            SELECT format(CASE WHEN aggkind = 'o' THEN 'SELECT %1$I(%3$s) WITHIN GROUP (ORDER BY %4$s)'
                               WHEN aggkind = 'h' THEN 'SELECT %1$I(%2$s) WITHIN GROUP (ORDER BY %2$s)'
                               WHEN prokind = 'a' AND pronargs = 0 THEN 'SELECT %I(*)'
                               WHEN prokind = 'w' THEN 'SELECT %I(%s) OVER ()'
                               ELSE 'SELECT %I(%s)' END,
                          proname, array_to_string(given, ', '), array_to_string(given[:pronargs - 1], ', '), given[pronargs])
            FROM pg_proc p LEFT JOIN pg_aggregate ON aggfnoid = p.oid, LATERAL (SELECT ARRAY(
                SELECT CASE WHEN n = pronargs AND provariadic NOT IN (0, '"any"'::regtype) THEN 'VARIADIC ' ELSE '' END
                    || 'NULL::' || CASE WHEN name ~ '^any.*multirange' THEN 'int4multirange'
                                        WHEN name ~ '^any.*range' THEN 'int4range'
                                        WHEN name ~ '^any(compatible)?array' THEN 'int[]'
                                        WHEN name = 'anyenum' THEN 'mood'
                                        WHEN name ~ '^("?any|internal|trigger|.*_handler)' THEN 'int'
                                        ELSE name END
                FROM unnest(proargtypes::oid[]) WITH ORDINALITY a (type, n), format_type(type, -1) name ORDER BY n) AS given) g
            """;

    /// For each type, the calls of its functions, with `$` in place of a value.
    private static final String TYPE_CALLS =
            """
            SELECT format('SELECT %s(%s(v)%s)::text, %s(v)%s FROM (SELECT $::%s) t (v)', typinput, typoutput,
                          (SELECT ', 0, -1' FROM pg_proc WHERE oid = typinput AND pronargs = 3), typsend,
                          (SELECT string_agg(format(', %s(v%s)', proname, repeat(', 7', pronargs - 1)), '') FROM pg_proc
                           WHERE proname ~ 'hash' AND proargtypes[0] = t.oid
                             AND typname ~ '^(int.|float.|numeric|oid|name|text|bpchar|uuid|time|timestamp)$'),
                          format_type(t.oid, -1))
            FROM pg_type t WHERE typtype = 'b' AND typname !~ '^(_|reg|refcursor|pg_node_tree)' AND typsend <> 0
            """;

    private static final List<String> TEXTS =
            List.of(
                    "-12.5",
                    "10",
                    "t",
                    "2021-03-04 05:06:07",
                    "(0,1)",
                    "4:9:5,7",
                    "10.0.0.0/8",
                    "1/2",
                    "02:00:00:00:00:01",
                    "0123456789abcdef0123456789abcdef");

    private final Session session =
            new LoneNode().engine().open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());

    @AfterEach
    void close() {
        session.close();
    }

    @Test
    void everyListedFunctionResolvesOrIsRefused() {
        Statements.run(session, "CREATE TYPE mood AS ENUM ('calm')");
        List<String> builtIn = rows(answer(CALLS));
        assertThat(builtIn).hasSizeGreaterThan(2_000);
        checkCalls(builtIn);

        for (String name : rows(answer("SELECT name FROM pg_available_extensions"))) {
            Statements.run(session, "CREATE EXTENSION IF NOT EXISTS \"" + name + "\"");
        }
        Statements.run(session, "SET search_path = public, cron");
        session.takeNotices();
        List<String> added = new ArrayList<>(rows(answer(CALLS)));
        added.removeAll(Set.copyOf(builtIn));
        assertThat(added).hasSizeGreaterThan(100);
        checkCalls(added);
    }

    @Test
    @LongTier
    void everyFunctionAndRelationThatPostgres18AddedResolvesOrIsRefused() throws Exception {
        List<String> added = new ArrayList<>(usesIn(18));
        added.removeAll(Set.copyOf(usesIn(15)));
        assertThat(added).hasSizeGreaterThan(100);
        Statements.run(session, "ALTER DATABASE quorate POSTGRES_VERSION 18");
        checkCalls(added);
    }

    private static List<String> usesIn(int major) throws Exception {
        try (PostgresServer server = PostgresServer.start(major);
                PostgresConnection postgres = server.connect()) {
            return rows(
                    postgres.transcribe(
                            CALLS
                                    + """
                                    WHERE 'internal'::regtype <> ALL (proargtypes) AND proname !~ '^(binary_upgrade|hashcid)'
                                    UNION SELECT 'SELECT 1 FROM ' || oid::regclass FROM pg_class WHERE relkind IN ('r', 'v')
                                    """));
        }
    }

    private void checkCalls(List<String> calls) {
        assertThat(
                        calls.stream()
                                .map(call ->
                                        call + ": " + answer(call + " WHERE false").getFirst()))
                .filteredOn(
                        outcome -> outcome.contains("ERROR") && !outcome.contains("ERROR 0A000"))
                .isEmpty();
    }

    @Test
    void theFunctionsOfEveryTypeAnswerAsInPostgres() throws Exception {
        List<String> calls = rows(answer(TYPE_CALLS));
        assertThat(calls).hasSizeGreaterThan(40);
        try (PostgresServer server = PostgresServer.start();
                PostgresConnection postgres = server.connect()) {
            SoftAssertions.assertSoftly(all -> {
                for (String call : calls) {
                    String valid =
                            TEXTS.stream()
                                    .map(text -> call.replace("$", "'" + text + "'"))
                                    .filter(each -> postgres.ask(each) instanceof Answer.Rows)
                                    .findFirst()
                                    .orElseThrow(
                                            () -> new AssertionError("no valid text for " + call));
                    all.assertThat(answer(valid)).as(valid).isEqualTo(postgres.transcribe(valid));
                }
            });
        }
    }

    @Test
    void everySettingOfPostgres15CanBeRead() throws Exception {
        checkSettings(15);
    }

    @Test
    @LongTier
    void everySettingOfPostgres18CanBeRead() throws Exception {
        checkSettings(18);
    }

    private void checkSettings(int major) throws Exception {
        // Only Debian's build has extension_destdir.
        List<String> forms =
                PinnedCatalog.rows(
                        major,
                        "settings",
                        """
                        SELECT name, CASE vartype WHEN 'bool' THEN 'on|off' WHEN 'string' THEN '.*'
                                                  WHEN 'enum' THEN array_to_string(enumvals, '|')
                                                  ELSE '-?[0-9.]+' || CASE WHEN unit IS NULL THEN '' ELSE '[a-zA-Z]*' END END
                        FROM pg_settings WHERE name <> 'extension_destdir'
                        """);
        assertThat(forms).hasSizeGreaterThan(340);
        List<String> listed = rows(answer("SELECT name FROM pg_settings"));
        for (String row : forms) {
            String[] nameAndForm = row.split("\\|", 2);
            String name = nameAndForm[0];
            List<String> shown = answer("SHOW " + name);
            assertThat(shown.getFirst()).isEqualTo(name).isIn(listed);
            assertThat(shown.getLast()).as(name).matches(nameAndForm[1]);
        }
    }

    @Test
    void settingsHaveTheTypesUnitsAndBoundsOfPostgres15() throws Exception {
        checkSettingTypes(15, Set.of("max_function_args"));
    }

    @Test
    @LongTier
    void settingsHaveTheTypesUnitsAndBoundsOfPostgres18() throws Exception {
        // The first three keep their definitions of 15. The fourth depends on the platform.
        checkSettingTypes(
                18,
                Set.of(
                        "log_connections",
                        "log_rotation_size",
                        "maintenance_work_mem",
                        "file_copy_method",
                        "max_function_args"));
    }

    private void checkSettingTypes(int major, Set<String> different) throws Exception {
        String query =
                """
                SELECT name, vartype, unit, enumvals, min_val, max_val FROM pg_settings
                WHERE name NOT IN ('extension_destdir', 'server_version_num')
                """;
        Map<String, String> ours = new HashMap<>();
        rows(answer(query)).forEach(row -> ours.put(row.split("\\|", 2)[0], row));
        // A mechanism that is off may have a value beyond PostgreSQL's bounds.
        List<String> widened =
                rows(
                        answer(
                                "SELECT name FROM pg_settings WHERE context IN ('internal', 'postmaster') AND setting = '0' AND min_val = '0'"));
        SoftAssertions softly = new SoftAssertions();
        for (String row : PinnedCatalog.rows(major, "setting-types", query)) {
            String name = row.split("\\|", 2)[0];
            String expected =
                    widened.contains(name) ? row.replaceFirst("\\|\\d+(\\|\\d+)$", "|0$1") : row;
            if (!different.contains(name)) {
                softly.assertThat(ours.get(name)).isEqualTo(expected);
            }
        }
        softly.assertAll();
    }

    @Test
    void everyListedValueFitsItsTypeAndMeansWhatShowPrints() {
        String misfits =
                """
                SELECT name FROM pg_settings, unnest(ARRAY[setting, boot_val, reset_val]) v
                WHERE name NOT IN ('data_directory_mode', 'log_min_messages') AND NOT CASE vartype
                    WHEN 'bool' THEN v IN ('on', 'off')
                    WHEN 'enum' THEN v = ANY (enumvals)
                    WHEN 'integer' THEN v::bigint BETWEEN min_val::bigint AND max_val::bigint
                    WHEN 'real' THEN v::float8 BETWEEN min_val::float8 AND max_val::float8
                    ELSE unit IS NULL END
                """;
        assertThat(rows(answer(misfits))).isEmpty();
        Statements.run(session, "SET client_min_messages = error");
        String changed =
                """
                SELECT name FROM (SELECT name, setting, current_setting(name) AS shown FROM pg_settings
                                  WHERE context = 'user' AND vartype IN ('integer', 'real') OFFSET 0) s
                WHERE set_config(name, setting, true) <> shown
                """;
        assertThat(rows(answer(changed))).isEmpty();
    }

    @Test
    void theTemporaryDirectoryListsWhatACursorHasSpilled() {
        String hasFiles = "SELECT count(*) > 0 FROM pg_ls_tmpdir() WHERE size > 0";
        try (Session spilling =
                LoneNode.fromDisk(0)
                        .engine()
                        .open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of())) {
            Statements.run(
                    spilling,
                    "BEGIN; DECLARE c CURSOR FOR SELECT n FROM generate_series(1, 5000) n ORDER BY -n; FETCH c");
            assertThat(Statements.answer(spilling, hasFiles)).endsWith("t");
            Statements.run(spilling, "COMMIT");
            assertThat(Statements.answer(spilling, hasFiles)).endsWith("f");
        }
    }

    private List<String> answer(String sql) {
        return Statements.answer(session, sql);
    }

    private static List<String> rows(List<String> answer) {
        assertThat(answer.getFirst()).doesNotStartWith("ERROR");
        return answer.subList(1, answer.size());
    }
}
