package io.quorate.server.cli.shell;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.cli.admin.ClusterOptions;
import io.quorate.server.node.LocalCluster;
import io.quorate.server.node.NodeFaults;
import io.quorate.sql.parse.Parser;
import io.quorate.testing.DefaultTier;
import io.quorate.tools.bank.cluster.FreePorts;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;
import org.jline.reader.History;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// `quorate sql` without a terminal, on one node.
@DefaultTier
final class SqlCommandTest {
    @TempDir private static Path directory;
    private static LocalCluster cluster;
    private static String url;

    private record Outcome(int status, String out, String err) {}

    @BeforeAll
    static void start() {
        cluster =
                LocalCluster.start(
                        1,
                        directory.resolve("data"),
                        1,
                        NodeFaults.NONE,
                        (_, reason, cause) -> {
                            throw new AssertionError(reason, cause);
                        });
        url = "postgresql://127.0.0.1:" + cluster.listen("127.0.0.1", 0, false).getFirst();
        cluster.nodes().getFirst().prepareLogins();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void tablesAreAlignedAndControlCharactersEscaped() {
        assertThat(succeed("-c", "VALUES (1, '日本'), (1000, E'a\\nb\\tc'), (NULL, E'\\x1b[2J\\r')"))
                .isEqualTo(
                        """
                         column1 |  column2
                        ---------+-----------
                               1 | 日本
                            1000 | a        +
                                 | b       c
                                 | \\x1B[2J\\r
                        (3 rows)

                        """);
        assertThat(succeed("-c", "\\x", "-c", "SELECT 1 AS a, '{\"k\":1}'::jsonb ? 'k' AS has"))
                .contains("-[ RECORD 1 ]-\n a   | 1\n has | t\n");
        assertThat(ResultTable.width("日本e\u0301")).isEqualTo(5);
    }

    @Test
    void aScriptRunsAsEditorsAndPgDumpSaveIt() throws IOException {
        String script =
                """
                \ufeff\\restrict key
                CREATE TEMP TABLE t (a int, b text);
                DO $$ BEGIN RAISE NOTICE 'one; two'; END $$;
                COPY t FROM stdin;
                1\tit's; é
                \\.
                SET standard_conforming_strings = off; SET escape_string_warning = off;
                INSERT INTO t VALUES (2, 'a\\';b') RETURNING a;
                COPY t TO STDOUT
                """;
        Path file =
                Files.writeString(
                        directory.resolve("saved.sql"), script.replace("\n", "\r\n"), UTF_16LE);
        Outcome outcome = run("", "-f", file.toString());
        assertThat(outcome.err()).isEqualTo("NOTICE:  one; two\n");
        assertThat(outcome.out())
                .contains("COPY 1\n")
                .endsWith("INSERT 0 1\n1\tit's; é\n2\ta';b\n");
        assertThat(outcome.status()).isZero();

        Files.writeString(file, "SELECT 1;\nSELECT 'é';", ISO_8859_1);
        assertThatThrownBy(() -> Script.read(file))
                .hasMessageContaining("saved.sql:2: this is not UTF-8");
    }

    @Test
    void commandsAndFilesRunInTheirOrderAndCopyReadsTheInput() throws IOException {
        Path file = Files.writeString(directory.resolve("double.sql"), "UPDATE c SET a = 2 * a");
        Outcome outcome =
                run(
                        "4\n",
                        "-c",
                        "CREATE TEMP TABLE c (a int); COPY c FROM STDIN",
                        "-f",
                        file.toString(),
                        "-c",
                        "COPY c TO STDOUT");
        assertThat(outcome).isEqualTo(new Outcome(0, "CREATE TABLE\nCOPY 1\nUPDATE 1\n8\n", ""));
    }

    @Test
    void quitEndsOnlyItsOwnScript() {
        assertThat(run("\\q\nSELECT 1 / 0;", "-f", "-", "-c", "COPY (SELECT 2) TO STDOUT"))
                .isEqualTo(new Outcome(0, "2\n", ""));
    }

    @Test
    void theFirstErrorEndsTheInputAndNamesItsPlace() {
        assertThat(run("\n\nSELECT 1,\n  nope; SELECT 2;"))
                .isEqualTo(
                        new Outcome(
                                1,
                                "",
                                """
                                stdin:3: ERROR:  column "nope" does not exist (42703)
                                LINE 2:   nope
                                          ^
                                """));
        assertThat(fail("\\! ls\nSELECT 2;")).contains("unknown command \\!");
        assertThat(fail("SELECT 2 \\gset\n")).contains("a backslash stands inside a statement");
        assertThat(fail("SELECT 'open;")).contains("unterminated quoted string");
        assertThat(fail("BEGIN;")).contains("inside a transaction");
        assertThat(fail("CREATE TEMP TABLE n (a int); COPY n FROM STDIN;\nx\n\\.\n"))
                .contains("invalid input syntax");
        assertThat(fail("SELECT FROM generate_series(0, " + ShellSession.ROWS_MAX + ")"))
                .contains("more than 1000000 rows");
    }

    @Test
    void aFailedCommitPrintsNoSuccess() {
        Outcome outcome =
                run(
                        "CREATE TEMP TABLE d (a int UNIQUE DEFERRABLE INITIALLY DEFERRED); INSERT INTO d VALUES (1), (1)");
        assertThat(outcome.out()).isEqualTo("CREATE TABLE\n");
        assertThat(outcome.err()).contains("23505");
    }

    @Test
    void nothingRunsAfterALostConnection() {
        assertThat(
                        fail(
                                "BEGIN; SELECT pg_terminate_backend(pg_backend_pid()), pg_sleep(60); CREATE TABLE late ();"))
                .contains("The connection is lost");
        assertThat(fail("\\d late")).contains("there is no relation late");
    }

    @Test
    void anInterruptCancelsTheStatement() throws SQLException {
        Shell[] shell = new Shell[1];
        StringWriter err = new StringWriter();
        PrintWriter interrupting =
                new PrintWriter(err) {
                    @Override
                    public void println(String line) {
                        super.println(line);
                        if (line.startsWith("NOTICE")) {
                            shell[0].interrupt();
                        }
                    }
                };
        PrintStream out = new PrintStream(new ByteArrayOutputStream(), false, UTF_8);
        try (Shell opened =
                new Shell(() -> ClusterOptions.connectForUser(url, ""), out, interrupting)) {
            shell[0] = opened;
            String sleep = "DO $$ BEGIN RAISE NOTICE 'begun'; PERFORM pg_sleep(60); END $$";
            assertThat(opened.runAll(List.of(new Script("", sleep, null)))).isFalse();
        }
        assertThat(err.toString()).contains("57014");
    }

    @Test
    void objectsAreDescribedWithoutTheOperatorsOfThePath() throws SQLException {
        String setUp =
                """
                CREATE SCHEMA s; CREATE TABLE s."It's" (id int PRIMARY KEY, note text DEFAULT 'x');
                CREATE INDEX by_note ON s."It's" (note);
                CREATE FUNCTION s.trap(oid, oid) RETURNS bool LANGUAGE plpgsql AS $$ BEGIN RAISE 'trap'; END $$;
                CREATE OPERATOR s.= (LEFTARG = oid, RIGHTARG = oid, FUNCTION = s.trap);
                SET search_path = s, pg_catalog\
                """;
        assertThat(
                        succeed(
                                "-c",
                                setUp,
                                "-c",
                                "\\d \"It's\"\n\\d\n\\dt\n\\di\n\\df\n\\dn\n\\du\n\\l"))
                .contains(
                        " id     | integer | not null |",
                        "'x'::text",
                        "PRIMARY KEY (id)",
                        "CREATE INDEX by_note")
                .containsPattern("It's +\\| table +\\| quorate")
                .containsPattern("by_note +\\| index")
                .containsPattern("trap +\\| oid, oid +\\| boolean")
                .contains("template0")
                .doesNotContain("pg_class");
        try (ShellSession session =
                new ShellSession(() -> ClusterOptions.connectForUser(url, ""), _ -> {})) {
            assertThat(new Descriptions(session).names())
                    .contains("\"It's\"", "s.\"It's\"", "note");
        }
    }

    @Test
    void theHelpShowsValidStatements() throws IOException {
        assertThat(Parser.parseScript(Script.builtIn("help.sql").text())).hasSizeGreaterThan(30);
        assertThat(succeed("-c", "\\h flashback"))
                .contains("TO BEFORE DROP")
                .doesNotContain("SCATTER");
    }

    @Test
    void theHistoryKeepsNoSecrets() {
        History history = new Prompt.HistoryWithoutSecrets();
        Stream.of(
                        "ALTER ROLE r\nPassword 'a';",
                        "CREATE SUBSCRIPTION s CONNECTION 'postgresql://u:a@h/d' PUBLICATION p;",
                        "SELECT pgp_sym_encrypt('text', 'a');",
                        "SELECT 1;")
                .forEach(history::add);
        assertThat(history).extracting(History.Entry::line).containsExactly("SELECT 1;");
    }

    @Test
    void aFailedLoginNamesTheNextStep() throws IOException {
        assertThatThrownBy(() -> ClusterOptions.connectForUser(url + "?user=postgres", ""))
                .hasMessageContainingAll(
                        "role \"postgres\" does not exist", "superuser \"quorate\"");
        String nobody = "127.0.0.1:" + FreePorts.take(1).getFirst();
        assertThatThrownBy(() -> ClusterOptions.connectForUser("postgresql://" + nobody, ""))
                .hasMessageContainingAll(nobody, "`quorate start`");
    }

    private static String succeed(String... arguments) {
        Outcome outcome = run("", arguments);
        assertThat(outcome.status()).as(outcome.err()).isZero();
        return outcome.out();
    }

    private static String fail(String input) {
        Outcome outcome = run(input);
        assertThat(outcome.status()).isOne();
        assertThat(outcome.out()).doesNotContain("row");
        return outcome.err();
    }

    /// Runs the input as a script if there are no arguments.
    private static Outcome run(String input, String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        StringWriter err = new StringWriter();
        SqlCommand command =
                new SqlCommand(
                        new ByteArrayInputStream(input.getBytes(UTF_8)),
                        new PrintStream(out, true, UTF_8));
        Stream<String> given = arguments.length == 0 ? Stream.of("-f", "-") : Stream.of(arguments);
        int status =
                new CommandLine(command)
                        .setErr(new PrintWriter(err))
                        .execute(
                                Stream.concat(Stream.of("--url", url), given)
                                        .toArray(String[]::new));
        return new Outcome(status, out.toString(UTF_8), err.toString());
    }
}
