package io.quorate.sql.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.quorate.common.codec.ByteWriter;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.Prepared;
import io.quorate.sql.api.ResultColumn;
import io.quorate.sql.api.Session;
import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.Executable;

/// Runs the scripts of `sessions/`, each in a session of its own over an empty database: blocks of a
/// statement, `----` and what comes back, parted by blank lines. The answers are PostgreSQL 15's;
/// only those of EXPLAIN and of a block directly below a remark `# Ours:` are our own, and only these are
/// rewritten by `-Dregenerate=true`. `ScriptRecordingTest` fills in new blocks from PostgreSQL.
/// `-Dquorate.scripts=a,b` runs only `a.txt` and `b.txt`. Otherwise, outside the long tier, a quarter of the scripts
/// run again from cached plans, and another quarter from disk. A first remark `# Database: options` gives the options of CREATE DATABASE.
@Scaled
final class SessionScriptTest {
    private static final boolean REPEATS_ALL =
            Tier.isLong() || System.getProperty("quorate.scripts") != null;

    /// Scripts that fill the memory or run into timeouts. Only the long tier repeats them.
    private static final Set<String> SLOW =
            Set.of("large-values.txt", "memory.txt", "timeouts.txt");

    private static final List<String> CATALOG =
            List.of(
                    "SELECT oid, * FROM pg_class WHERE oid >= 16384 ORDER BY oid",
                    "SELECT * FROM pg_attribute WHERE attrelid >= 16384 ORDER BY attrelid, attnum",
                    "SELECT oid, *, pg_get_constraintdef(oid) FROM pg_constraint ORDER BY oid",
                    "SELECT *, pg_get_indexdef(indexrelid) FROM pg_index ORDER BY indexrelid",
                    "SELECT adrelid, adnum, pg_get_expr(adbin, adrelid) FROM pg_attrdef ORDER BY 1, 2",
                    "SELECT oid, * FROM pg_type WHERE oid >= 16384 ORDER BY oid",
                    "SELECT oid, * FROM pg_namespace ORDER BY oid",
                    "SELECT * FROM pg_views WHERE schemaname = 'public' ORDER BY viewname",
                    "SELECT * FROM pg_sequences ORDER BY sequencename",
                    "SELECT * FROM pg_description WHERE objoid >= 16384 ORDER BY 1, 2, 3");

    /// What is left when all sessions are closed.
    private static final String FILES_AND_MEMORY =
            "SELECT value FROM quorate_internal.metrics WHERE name IN"
                    + " ('quorate_sql_temporary_files', 'quorate_sql_query_memory_bytes')";

    @TestFactory
    Stream<DynamicTest> scriptsAnswerAsWritten() throws IOException {
        return scripts().map(script -> test(script, "", () -> run(script, (_, _) -> {})));
    }

    /// Before each statement the same one is planned with other literals, so that it finds their plan.
    @TestFactory
    Stream<DynamicTest> scriptsAnswerTheSameByPlansOfOtherLiterals() throws IOException {
        assumeFalse(Boolean.getBoolean("regenerate"));
        return repeated(0)
                .map(script ->
                        test(script, " from cached plans", () -> run(script, Sisters::plan)));
    }

    /// The order of rows may be another where nobody asked for one; EXPLAIN tells the difference.
    @TestFactory
    Stream<DynamicTest> scriptsAnswerTheSameFromDisk() throws IOException {
        return repeated(1).map(script -> test(script, " from disk", () -> runFromDisk(script)));
    }

    static Stream<Path> scripts() throws IOException {
        try (Stream<Path> files = Files.list(folder())) {
            return files.filter(SessionScriptTest::isChosen).sorted().toList().stream();
        }
    }

    /// Chosen by name, so that a new script moves no other into or out of a quarter.
    private static Stream<Path> repeated(int quarter) throws IOException {
        return scripts()
                .filter(script -> REPEATS_ALL || !SLOW.contains(script.getFileName().toString()))
                .filter(script ->
                        REPEATS_ALL
                                || Math.floorMod(script.getFileName().toString().hashCode(), 4)
                                        == quarter);
    }

    private static DynamicTest test(Path script, String mode, Executable body) {
        return DynamicTest.dynamicTest(script.getFileName() + mode, body);
    }

    private static void runFromDisk(Path script) throws IOException {
        List<String> expected = new ArrayList<>();
        List<String> actual = new ArrayList<>();
        QuorateSql engine = LoneNode.fromDisk(0).engine();
        createDatabase(engine, script);
        try (Session session = engine.open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of())) {
            for (String block : Files.readString(script).strip().split("\n\n+")) {
                String[] parts = block.split("\n----\n?", 2);
                if (block.startsWith("#")) {
                    continue;
                }
                List<String> written = parts[1].isEmpty() ? List.of() : parts[1].lines().toList();
                List<String> answered =
                        String.join("\n", answer(session, parts[0])).lines().toList();
                if (!parts[0].contains("EXPLAIN")) {
                    expected.add(parts[0] + "\n" + comparable(parts[0], written));
                    actual.add(parts[0] + "\n" + comparable(parts[0], answered));
                }
            }
        }
        assertThat(actual).isEqualTo(expected);
        try (Session session = engine.open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of())) {
            assertThat(answer(session, FILES_AND_MEMORY)).containsExactly("value", "0", "0");
        }
    }

    static void createDatabase(QuorateSql engine, Path script) throws IOException {
        String first = Files.readAllLines(script).getFirst();
        if (first.startsWith("# Database:")) {
            try (Session session = engine.open(QuorateSql.SUPERUSER, "postgres", Map.of())) {
                Statements.run(session, "DROP DATABASE " + QuorateSql.DATABASE);
                Statements.run(
                        session,
                        first.replace("# Database:", "CREATE DATABASE " + QuorateSql.DATABASE));
            }
        }
    }

    private static String comparable(String statement, List<String> answer) {
        return String.join(
                "\n", statement.contains("ORDER BY") ? answer : answer.stream().sorted().toList());
    }

    private static boolean isChosen(Path script) {
        String names = System.getProperty("quorate.scripts");
        return names == null
                || List.of(names.split(","))
                        .contains(script.getFileName().toString().replace(".txt", ""));
    }

    private static Path folder() {
        Path inModule = Path.of("src/test/resources/sessions");
        return Files.isDirectory(inModule) ? inModule : Path.of("sql/engine").resolve(inModule);
    }

    private static void run(Path script, BiConsumer<Session, String> before) throws IOException {
        String expected = Files.readString(script);
        StringBuilder actual = new StringBuilder();
        List<String> regenerated = new ArrayList<>();
        LoneNode node = new LoneNode();
        QuorateSql engine = node.engine();
        createDatabase(engine, script);
        CatalogFollower follower = node.follower();
        try (Session session = engine.open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of())) {
            for (String block : expected.strip().split("\n\n+")) {
                if (block.startsWith("#")) {
                    assertThat(block.lines())
                            .as("a blank line follows a remark")
                            .allMatch(line -> line.startsWith("#"));
                    regenerated.add(block);
                    actual.append(block).append("\n\n");
                    continue;
                }
                String statement = block.split("\n----", 2)[0];
                before.accept(session, statement);
                String answer = String.join("\n", answer(session, statement));
                follower.follow();
                boolean isOurs =
                        statement.regionMatches(true, 0, "EXPLAIN", 0, "EXPLAIN".length())
                                || !regenerated.isEmpty()
                                        && regenerated.getLast().startsWith("# Ours");
                regenerated.add(
                        isOurs
                                ? statement + "\n----" + (answer.isEmpty() ? "" : "\n" + answer)
                                : block);
                actual.append(statement).append("\n----");
                actual.append(answer.isEmpty() ? "" : "\n").append(answer).append("\n\n");
            }
        }
        String text = actual.toString().stripTrailing() + "\n";
        if (Boolean.getBoolean("regenerate")) {
            Files.writeString(script, String.join("\n\n", regenerated) + "\n");
        }
        String[] answered = text.split("\n\n+");
        String[] written = expected.split("\n\n+");
        assertAll(
                IntStream.range(0, Math.min(answered.length, written.length))
                        .mapToObj(i -> () -> assertThat(answered[i]).isEqualTo(written[i])));
        assertThat(text).isEqualTo(expected);
        follower.expectAllOfIt();
        assertThat(catalog(engine))
                .as("the engine that changed the schema, and one that reads what was stored")
                .isEqualTo(catalog(node.engine()));
    }

    /// What a new session sees of all objects.
    private static List<String> catalog(QuorateSql engine) {
        List<String> lines = new ArrayList<>();
        try (Session session = engine.open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of())) {
            for (String query : CATALOG) {
                lines.addAll(answer(session, query));
            }
        }
        assertThat(lines).noneMatch(line -> line.startsWith("ERROR"));
        return lines;
    }

    static List<String> answer(Session session, String sql) {
        return session.attend(() -> carryOut(session, sql));
    }

    private static List<String> carryOut(Session session, String sql) {
        List<String> lines = new ArrayList<>();
        try {
            List<Session.ScriptStatement> script = session.parseScript(sql);
            if (script.size() == 1) {
                session.expectSync();
            }
            for (Session.ScriptStatement statement : script) {
                lines.addAll(execute(session, statement));
            }
            session.sync();
            notices(session, lines);
        } catch (QuorateException error) {
            notices(session, lines);
            lines.add("ERROR " + error.sqlState() + ": " + error.message());
            if (error.detail() != null) {
                lines.add("DETAIL: " + error.detail());
            }
            if (error.hint() != null) {
                lines.add("HINT: " + error.hint());
            }
            session.fail();
        }
        return lines;
    }

    private static List<String> execute(Session session, Session.ScriptStatement statement) {
        List<String> rows = new ArrayList<>();
        Prepared prepared = session.prepare(statement);
        try (Portal portal = session.bind(prepared, List.of(), new boolean[0])) {
            if (portal.returnsRows()) {
                rows.add(String.join("|", names(portal.columns())));
            }
            Portal.Outcome outcome =
                    portal.execute(0, values -> rows.add(text(values, portal.columns())));
            List<String> lines = new ArrayList<>();
            notices(session, lines);
            lines.addAll(rows);
            if (outcome instanceof Portal.Outcome.Complete complete && !portal.returnsRows()) {
                lines.add(complete.tag());
            }
            return lines;
        }
    }

    private static void notices(Session session, List<String> lines) {
        for (Session.Notice notice : session.takeNotices()) {
            lines.add(notice.severity() + " " + notice.sqlState() + ": " + notice.message());
            if (notice.detail() != null) {
                lines.add("DETAIL: " + notice.detail());
            }
            if (notice.hint() != null) {
                lines.add("HINT: " + notice.hint());
            }
        }
    }

    private static List<String> names(List<ResultColumn> columns) {
        return columns.stream().map(ResultColumn::name).toList();
    }

    private static String text(@Nullable Object[] values, List<ResultColumn> columns) {
        List<String> texts = new ArrayList<>();
        for (int i = 0; i < values.length; i++) {
            Object value = values[i];
            ByteWriter out = new ByteWriter(32);
            if (value != null) {
                columns.get(i).writeText(value, out);
            }
            texts.add(value == null ? "NULL" : out.toSlice().toUtf8());
        }
        return String.join("|", texts);
    }
}
