package io.quorate.tests.cluster.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.testing.LongTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import io.quorate.tests.cluster.Await;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Clients ask too much of a node process with a 512 MiB heap. Each gets an error that names the limit, another
/// connection keeps reading and writing, and all memory comes back. The long tier runs the full sizes.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Scaled
final class ClientLimitsTest {
    private static final int MB = 1_000_000;
    private static final String TEXT = "x".repeat(MB);

    private final List<RawClient> clients = new ArrayList<>();
    private NodeProcesses node;
    private int port;
    private RawClient bystander;

    private interface Step {
        String run(int number) throws IOException;
    }

    @BeforeAll
    void start(@TempDir Path data) throws IOException {
        node = new NodeProcesses(QuorateCommand.class.getName(), 1, data, null);
        port = URI.create(node.urls().getFirst().substring("jdbc:".length())).getPort();
        bystander = new RawClient(port);
        ok(bystander.start());
        ok(
                bystander.query(
                        "CREATE TABLE t (id int PRIMARY KEY, v text); INSERT INTO t SELECT i, 'x' FROM generate_series(1, 2000) i"));
    }

    @AfterAll
    void stop() throws IOException {
        node.close();
        bystander.close();
    }

    @AfterEach
    void memoryComesBack() throws IOException {
        try {
            othersGoOn();
        } finally {
            for (RawClient client : clients) {
                client.close();
            }
            clients.clear();
        }
        Await.until("only one connection is charged", () -> heldBytes() < 256 << 10);
        assertThat(node.said(0)).doesNotContain("OutOfMemoryError", "ERROR");
    }

    @Test
    void idlePoolKeepsNoLargeResultsOrStatements() throws IOException {
        int count = Tier.size(12, 200);
        for (int i = 0; i < count; i++) {
            RawClient client = connect();
            String sql = "SELECT repeat('x', 10000000) AS c" + i;
            assertThat(
                            i % 3 == 0
                                    ? client.query("SELECT '" + TEXT.repeat(10) + "'")
                                    : i % 3 == 1 ? client.query(sql) : client.extended(sql))
                    .isEqualTo("10000000 bytes");
        }
        Await.until("idle connections hold little", () -> heldBytes() < count * (256L << 10));
    }

    /// The queries are a pushed-down scan, a plain one, a search by an index, a join, a sort and an aggregate.
    @Test
    void hundredsOfCursorsStayOpen() throws IOException {
        ok(
                bystander.query(
                        """
                        CREATE TABLE doc (id int PRIMARY KEY, n int, body text); CREATE INDEX ON doc (n);
                        INSERT INTO doc SELECT i, -i, repeat(md5(i::text), 62) || 'a' FROM generate_series(1, 3000) i; ANALYZE doc
                        """));
        for (int i = 0; i < 300; i++) {
            connect();
        }
        int moved = Tier.size(200, 1_500);
        String cursor =
                "DECLARE c NO SCROLL CURSOR FOR SELECT * FROM doc %s; MOVE "
                        + moved
                        + " c; FETCH c";
        assertAllAnswer(cursor.formatted("WHERE body LIKE '%a%'"), moved + 1);
        if (Tier.isLong()) {
            assertAllAnswer(cursor.formatted("ORDER BY id DESC"), 3_000 - moved);
            assertAllAnswer(
                    "SET LOCAL enable_seqscan = off; " + cursor.formatted("WHERE n < 0 ORDER BY n"),
                    3_000 - moved);
            assertAllAnswer(
                    "DECLARE c NO SCROLL CURSOR FOR SELECT a.id + b.id, * FROM doc a JOIN doc b ON b.n + 801 = -a.n WHERE a.id <= 800 AND b.id <= 800; FETCH c",
                    801);
            assertAllAnswer(
                    "DECLARE c NO SCROLL CURSOR FOR SELECT * FROM doc WHERE id <= 800 ORDER BY -id; FETCH c",
                    800);
            assertAllAnswer("SELECT count(*) FROM doc WHERE body LIKE '%a%'", 3_000);
        }
    }

    /// A row cannot be narrowed, so most of these cursors are refused. Their transactions stay open.
    @Test
    void refusedCursorsKeepNoRows() throws IOException {
        ok(
                bystander.query(
                        "CREATE TABLE wide AS SELECT repeat('x', 2000000) || i AS body FROM generate_series(1, 3) i"));
        List<String> answers = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            answers.add(
                    connect().query("BEGIN; DECLARE c NO SCROLL CURSOR FOR TABLE wide; MOVE c"));
        }
        assertThat(answers)
                .anyMatch(answer -> answer.startsWith("53200"))
                .allMatch(answer -> answer.equals("ok") || answer.startsWith("53200"));
    }

    /// Runs statements on all connections at once, and ends no transaction before the last answer.
    private void assertAllAnswer(String sql, int expected) throws IOException {
        for (RawClient client : clients) {
            client.send('Q', "BEGIN; " + sql + "\0");
            client.flush();
        }
        for (RawClient client : clients) {
            assertThat(client.answer()).as(sql).isEqualTo(Integer.toString(expected));
        }
        othersGoOn();
        for (RawClient client : clients) {
            ok(client.query("ROLLBACK"));
        }
    }

    @Test
    void callsNestExactlyToTheirLimit() throws IOException {
        RawClient client = connect();
        for (String call :
                List.of(
                        "RETURN 1 + depth(n - 1);",
                        "RETURN (SELECT 1 + depth(n - 1));",
                        "FOR n IN SELECT max(d) FROM depth(n - 1) d GROUP BY d ORDER BY 1 LOOP RETURN n + 1; END LOOP;")) {
            ok(
                    client.query(
                            "CREATE OR REPLACE FUNCTION depth(n int) RETURNS int LANGUAGE plpgsql AS 'BEGIN IF n = 1 THEN RETURN 1; END IF; "
                                    + call
                                    + " END'"));
            assertThat(client.query("SELECT depth(1000)")).as(call).isEqualTo("1000");
            assertThat(client.query("SELECT depth(1001)"))
                    .startsWith("54001")
                    .contains("1000 deep");
            ok(
                    client.query(
                            "DO 'BEGIN PERFORM depth(0); RAISE data_exception; EXCEPTION WHEN statement_too_complex THEN END'"));
        }
    }

    @Test
    void pipelineWaitsForItsReader() throws Exception {
        RawClient client = connect();
        int count = Tier.size(8, 100);
        String query = "SELECT '" + TEXT.repeat(10) + "'\0";
        FutureTask<Void> writer =
                new FutureTask<>(() -> {
                    for (int i = 0; i < count; i++) {
                        client.send('Q', query);
                    }
                    client.flush();
                    return null;
                });
        Thread.ofPlatform().daemon().start(writer);
        client.awaitAnswer();
        for (int i = 0; i < 5 * count; i++) {
            othersGoOn();
        }
        assertThat(writer.isDone()).as("the node stopped reading").isFalse();
        for (int i = 0; i < count; i++) {
            assertThat(client.answer()).isEqualTo("10000000 bytes");
        }
        writer.get();
    }

    @Test
    void clientsThatDoNotRead() throws IOException {
        for (int i = 0; i < Tier.size(8, 100); i++) {
            RawClient client = connect();
            client.send('Q', "SELECT repeat('x', 10000000 + i) FROM generate_series(1, 1000) i\0");
            client.flush();
            client.awaitAnswer();
        }
        refused(clients.getLast().answer(), "53200", "client memory");
        othersGoOn();
        bystander.query(
                "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE pid <> pg_backend_pid()");
        Await.until("blocked sessions can be terminated", () -> heldBytes() < MB);
    }

    @Test
    void longMessagesAndStatements() throws IOException {
        RawClient client = connect();
        String insert = "INSERT INTO t VALUES (0,'')";
        refused(client.query(insert + ",(1,'abc')".repeat(10 * MB)), "54000", "message size");
        refused(
                client.extended(insert + ",(1,'abc')".repeat(Tier.isLong() ? MB : 6 * MB)),
                "5",
                "client memory");
        assertThat(client.query("SELECT 1")).isEqualTo("1");
    }

    @Test
    void messagesThatNeverEnd() throws IOException {
        for (int i = 0; i < 30; i++) {
            RawClient client = connect();
            client.header('Q', 30 * MB);
            client.flush();
        }
        refused(clients.getLast().answer(), "53200", "client memory");
    }

    @Test
    void connections() throws IOException {
        int most = Integer.parseInt(bystander.query("SHOW max_connections"));
        for (int open = 1; open < most; open++) {
            connect();
        }
        refused(socket().start(), "53300", "max_connections is " + most);
        long held = heldBytes();
        clients.getFirst().close();
        Await.until("a slot is free", () -> heldBytes() < held);
        connect();
    }

    @Test
    void silentSocketsMakeRoom() throws IOException {
        for (int i = 0; i < 600; i++) {
            socket();
            if (i % 100 == 0) {
                connect();
            }
        }
        refused(clients.getFirst().answer(), "53300", "sockets before start-up");
        connect();
    }

    @Test
    void preparedStatements() throws IOException {
        RawClient client = connect();
        String sql = "SELECT 7 /*" + (Tier.isLong() ? "" : TEXT.substring(0, 20_000)) + "*/";
        fill(i -> {
            for (int j = 0; j < 100; j++) {
                client.parse(i + "_" + j, sql);
            }
            return client.sync();
        });
        assertThat(client.run("0_0")).isEqualTo("7");
        ok(client.query("DEALLOCATE ALL"));
        assertThat(heldBytes()).isLessThan(MB);
        fill(i -> client.query("PREPARE p" + i + " AS SELECT '" + TEXT + "'"));
    }

    @Test
    void plansWithLargeConstantsAreDroppedAndMadeAgain() throws IOException {
        RawClient client = connect();
        int count = Tier.size(60, 1000);
        for (int i = 0; i < count; i++) {
            client.parse("s" + i, "SELECT repeat('x', 900000) AS c" + i + " /**/");
            ok(client.sync());
        }
        assertThat(heldBytes()).isLessThan(40L * MB);
        for (int i = 0; i < count; i++) {
            assertThat(client.run("s" + i)).isEqualTo("900000 bytes");
        }
    }

    @Test
    void portalsAndCursors() throws IOException {
        RawClient client = connect();
        ok(client.query("PREPARE s (text) AS SELECT $1; BEGIN"));
        fill(i -> {
            client.bind("p" + i, "s", TEXT);
            return client.sync();
        });
        ok(client.query("ROLLBACK"));
        assertThat(heldBytes()).isLessThan(MB);
        fill(i ->
                client.query(
                        "DECLARE c" + i + " CURSOR WITH HOLD FOR SELECT repeat('x', 1000000)"));
        ok(client.query("CLOSE ALL"));
        assertThat(heldBytes()).isLessThan(MB);
    }

    @Test
    void settingsAndSavepoints() throws IOException {
        RawClient client = connect();
        fill(i ->
                client.query(
                        "SELECT 'ok', set_config('my.s"
                                + i
                                + "', repeat('x', 1000000), false) IS NULL"));
        ok(client.query("RESET ALL"));
        assertThat(heldBytes()).isLessThan(MB);
        ok(client.query("BEGIN"));
        fill(i ->
                client.query(
                        Tier.isLong()
                                ? "SAVEPOINT s;".repeat(1000)
                                : "SET my.s = '" + i + TEXT + "'; SAVEPOINT s"));
        ok(client.query("ROLLBACK"));
        assertThat(heldBytes()).isLessThan(MB);
    }

    @Test
    void temporaryObjects() throws IOException {
        RawClient client = connect();
        fill(i -> client.query("CREATE TEMP VIEW v" + i + " AS SELECT '" + TEXT + "'::text"));
        ok(client.query("DISCARD TEMP"));
        assertThat(heldBytes()).isLessThan(MB);
    }

    @Test
    void noticesAreStreamedAndWaitForTheClient() throws IOException {
        String notices =
                "SELECT count(set_config('enable_hashagg', 'off', true)) FROM generate_series(1, %d)";
        RawClient stalled = connect();
        stalled.send('Q', notices.formatted(100_000_000) + '\0');
        stalled.flush();
        stalled.awaitAnswer();
        int count = Tier.size(50_000, 2_000_000);
        assertThat(connect().query(notices.formatted(count))).isEqualTo(Integer.toString(count));
        assertThat(heldBytes()).isLessThan(4 * MB);
    }

    @Test
    void largeValuesAndRows() throws IOException {
        RawClient client = connect();
        String big = "repeat(v, 30000000)";
        for (String expression :
                List.of(
                        (big + ", ").repeat(30) + "1",
                        ("strpos(" + big + ", ").repeat(30) + "v" + ")::text".repeat(30),
                        "string_to_array(repeat(v, 8000000), NULL)",
                        "'x' ~ " + big)) {
            refused(
                    client.query("SELECT " + expression + " FROM t WHERE id = 2"),
                    "5",
                    "client memory");
        }
        refused(client.query("SELECT format('%2000000000s', 'x')"), "54000", "A value has at most");
        assertThat(
                        client.query(
                                "SELECT count(*) FROM t WHERE id <= 700 AND repeat(v, 1000000) > v"))
                .isEqualTo("700");
    }

    @Test
    void copyRows() throws IOException {
        RawClient client = connect();
        ok(client.query("BEGIN"));
        ok(client.copy("COPY t FROM STDIN", "0\t" + TEXT.repeat(16) + "\n", 1));
        assertThat(client.query("SELECT v FROM t WHERE id = 0; ROLLBACK"))
                .isEqualTo("16000000 bytes");
        refused(client.copy("COPY t FROM STDIN", TEXT, Tier.size(45, 600)), "5", "client memory");
    }

    @Test
    @LongTier
    void parsedValuesAndStatementsOfGrowingSize() throws IOException {
        RawClient client = connect();
        refused(
                client.query(
                        "SELECT ('[' || repeat(id || ',', 15000000) || '1]')::jsonb FROM t WHERE id = 1"),
                "5",
                "client memory");
        fill(
                i ->
                        client.query(
                                "SELECT 'ok', sum(a) FROM (VALUES (1, 'a')"
                                        + ",(1234,'b')".repeat(80_000 * i)
                                        + ") v (a, b)"),
                "5",
                "client memory");
    }

    @Test
    @LongTier
    void writesLocksAndDeferredChecks() throws IOException {
        RawClient client = connect();
        ok(client.query("CREATE TABLE keys (k text PRIMARY KEY)"));
        refused(
                client.query(
                        "INSERT INTO keys SELECT i || repeat('x', 2000) FROM generate_series(1, 150000) i"),
                "54000",
                "write memory");
        ok(
                client.query(
                        "CREATE TABLE child (k text REFERENCES keys DEFERRABLE INITIALLY DEFERRED)"));
        ok(client.query("BEGIN"));
        fill(
                i -> client.query("INSERT INTO child VALUES (" + i + " || repeat('x', 2000000))"),
                "5",
                "deferred constraint checks");
        ok(client.query("ROLLBACK"));
        ok(
                client.query(
                        "INSERT INTO keys SELECT i || repeat('x', 2000) FROM generate_series(1, 5000) i"));
        fill(
                _ ->
                        connect()
                                .query(
                                        "SET transaction_mode = optimistic; BEGIN; SELECT 'ok' FROM keys FOR UPDATE"),
                "53200",
                "write memory");
    }

    private void fill(Step step) throws IOException {
        fill(step, "54000", "session state");
    }

    /// Repeats a step until it is refused.
    private void fill(Step step, String sqlState, String limit) throws IOException {
        String answer = step.run(0);
        ok(answer);
        for (int i = 1; i < 3000 && answer.equals("ok"); i++) {
            answer = step.run(i);
        }
        refused(answer, sqlState, limit);
        othersGoOn();
    }

    private static void refused(String answer, String sqlState, String limit) {
        assertThat(answer).matches("(53200|53300|54000) .*").startsWith(sqlState).contains(limit);
    }

    private static void ok(String answer) {
        assertThat(answer).isEqualTo("ok");
    }

    private void othersGoOn() throws IOException {
        assertThat(bystander.extended("UPDATE t SET v = v WHERE id = 2000 RETURNING v"))
                .isEqualTo("x");
    }

    private long heldBytes() {
        try {
            return Long.parseLong(
                    bystander.query(
                            "SELECT value FROM quorate_internal.metrics WHERE name = 'quorate_sql_total_memory_bytes'"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private RawClient socket() throws IOException {
        clients.add(new RawClient(port));
        return clients.getLast();
    }

    private RawClient connect() throws IOException {
        RawClient client = socket();
        ok(client.start());
        return client;
    }
}
