package io.quorate.tests.cluster.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.testing.Tier;
import io.quorate.tests.cluster.Await;
import io.quorate.tests.cluster.Sql;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A node process subscribes to another, both with heaps of 512 MiB. The subscriber follows every row
/// that the publisher accepts, and both live.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(900)
@Scaled
final class LargeRowStreamsTest {
    /// Just below the limit of a value.
    private static final int VALUE_BYTES = 38_000_000;

    private static final int WAIT_SECONDS = 300;
    private static final String TEXT = "repeat(md5('%1$d'), %2$d / 32)";
    private static final String BYTES = "convert_to(" + TEXT + ", 'UTF8')";

    /// Types whose texts are as long as their stored forms, or much longer.
    private static final List<Kind> KINDS =
            List.of(
                    new Kind("bytea", BYTES, "md5(%s)"),
                    new Kind("bytea[]", "ARRAY[" + BYTES + "]", "md5(%s[1])"),
                    new Kind("text", "repeat(E'%1$d\\\\\\n€', %2$d / 8)", "md5(%s)"),
                    new Kind(
                            "jsonb",
                            "to_jsonb(repeat(chr(1), %2$d / 4) || %1$d)",
                            "md5(%s #>> '{}')"),
                    new Kind("varbit", "('x' || " + TEXT + ")::varbit", "md5(%s::text)"),
                    new Kind(
                            "timestamptz[]",
                            "array_fill(to_timestamp(%1$d.25), ARRAY[%2$d / 10])",
                            "cardinality(%1$s) || %1$s[1]::text"),
                    new Kind("text", TEXT, "md5(%s)"));

    private NodeProcesses publisher;
    private NodeProcesses subscriber;
    private String source = "";
    private String target = "";
    private int databases;

    /// @param value an expression, with a number that varies it and about its bytes as arguments
    /// @param digest a short text of a column
    private record Kind(String type, String value, String digest) {}

    @BeforeAll
    void start(@TempDir Path data) {
        publisher = node(data.resolve("publisher"), () -> "512m");
        subscriber = node(data.resolve("subscriber"), () -> "512m");
    }

    @AfterAll
    void stop() {
        publisher.close();
        subscriber.close();
    }

    @AfterEach
    void bothNodesLive() {
        assertThat(publisher.isRunning(0)).as(publisher.said(0)).isTrue();
        assertThat(subscriber.isRunning(0)).as(subscriber.said(0)).isTrue();
    }

    @Test
    void theLargestFileIsCopiedAndStreamed() throws SQLException {
        create(publisher, subscriber, "CREATE TABLE t (id int PRIMARY KEY, file bytea)");
        Sql.execute(source, insertFile(0, VALUE_BYTES));
        subscribe();
        // The second needs the memory that the stream has used for the first.
        for (int id = 1; id <= 2; id++) {
            Sql.execute(source, insertFile(id, VALUE_BYTES));
            assertFollowed("md5(file)");
        }
        assertThat(Sql.longs(target, "SELECT count(*) FROM t")).containsExactly(3L);
        assertThat(Sql.longs(target, "SELECT count(*) FROM pg_ls_tmpdir()")).containsExactly(0L);
    }

    @Test
    void aRowThatNoStatementCouldHoldIsFollowed() throws SQLException {
        int columns = Tier.size(8, 20);
        create(
                publisher,
                subscriber,
                "CREATE DOMAIN file AS bytea NOT NULL DEFAULT ''; CREATE TABLE t (id int PRIMARY KEY, n int, %s)"
                        .formatted(list(columns, "c%d file")));
        subscribe();
        Sql.execute(source, "INSERT INTO t VALUES (1, 0)");
        for (int i = 0; i < columns; i++) {
            Sql.execute(source, "UPDATE t SET c" + i + " = " + BYTES.formatted(i, 32_000_000));
            awaitApplied();
        }
        long logged = loggedBytes();
        Sql.execute(source, "UPDATE t SET n = n + 1");
        assertThat(loggedBytes() - logged).isBetween(1L, 2_000L);
        assertFollowed("n");
        for (int i = 0; i < columns; i++) {
            assertFollowed("md5(c" + i + ")");
        }
    }

    @Test
    void aValueWhoseTextNoNodeCouldHoldIsRefused() throws SQLException {
        create(publisher, subscriber, "CREATE TABLE t (id int PRIMARY KEY, bits varbit)");
        subscribe();
        String insert = "INSERT INTO t VALUES (1, ('x' || " + TEXT + ")::varbit)";
        assertThatExceptionOfType(SQLException.class)
                .isThrownBy(() -> Sql.execute(source, insert.formatted(1, 32_000_000)))
                .extracting(SQLException::getSQLState)
                .isEqualTo("54000");
        Sql.execute(source, insert.formatted(1, 320_000));
        assertFollowed("md5(bits::text)");
    }

    static LongStream seeds() {
        return Seeds.from(1, 2, 28).longs();
    }

    /// The kinds take turns. Each statement has about the largest values that the publisher accepts.
    @ParameterizedTest
    @MethodSource("seeds")
    void rowsAtThePublishersLimitAreFollowed(long seed) throws SQLException {
        SplittableRandom random = new SplittableRandom(seed);
        Kind kind = KINDS.get(Math.floorMod(seed - 1, KINDS.size()));
        int columns = List.of(1, 2, 3, 12).get(random.nextInt(4));
        create(
                publisher,
                subscriber,
                "CREATE TABLE t (id int PRIMARY KEY, %s); ALTER TABLE t REPLICA IDENTITY %s"
                        .formatted(
                                list(columns, "c%d " + kind.type()),
                                seed % 2 == 0 ? "DEFAULT" : "FULL"));
        subscribe();
        long bytes = random.nextLong(60_000_000, 70_000_000) / columns;
        bytes =
                runLargest(
                        bytes,
                        each ->
                                "INSERT INTO t VALUES (1, %s)"
                                        .formatted(values(kind, 0, columns, each)));
        awaitApplied();
        // Under REPLICA IDENTITY FULL, the old row and the new one share the limit.
        Sql.execute(
                source,
                "INSERT INTO t VALUES (2, %s)".formatted(values(kind, 20, columns, bytes / 3)));
        awaitApplied();
        runLargest(
                bytes,
                each ->
                        "UPDATE t SET (id, %s) = (3, %s) WHERE id = 2"
                                .formatted(list(columns, "c%d"), values(kind, 40, columns, each)));
        assertFollowed("count(*) OVER ()");
        for (int i = 0; i < columns; i++) {
            assertFollowed(kind.digest().formatted("c" + i));
        }

        Sql.execute(target, "DROP SUBSCRIPTION s");
        Sql.execute(target, "TRUNCATE t");
        Sql.execute(target, createSubscription());
        assertFollowed(kind.digest().formatted("c" + (columns - 1)));
    }

    @Test
    void aSmallerSubscriberNamesTheRemedyAndLosesNothing(@TempDir Path data) throws SQLException {
        AtomicReference<String> heap = new AtomicReference<>("256m");
        try (NodeProcesses small = node(data, heap::get)) {
            create(publisher, small, "CREATE TABLE t (id int PRIMARY KEY, file bytea)");
            subscribe();
            Sql.execute(source, insertFile(1, VALUE_BYTES));
            Sql.execute(source, insertFile(2, 64));
            Await.until("the subscription fails", WAIT_SECONDS, () -> !failure().isEmpty());
            assertThat(failure())
                    .startsWith("54000 a row or value exceeds the client memory limit")
                    .contains(
                            "restart the subscriber's nodes with a larger QUORATE_HEAP",
                            "public.t");
            assertThat(Sql.longs(target, "SELECT count(*) FROM t")).containsExactly(0L);

            heap.set("512m");
            small.kill(0);
            small.restart(0);
            small.awaitReady(0);
            Await.until("the subscription goes on", WAIT_SECONDS, () -> failure().isEmpty());
            assertFollowed("md5(file)");
        }
    }

    /// Runs a statement with ever smaller values until the publisher accepts it, and returns their size.
    private long runLargest(long bytesMax, LongFunction<String> statement) throws SQLException {
        for (long bytes = bytesMax; ; bytes -= bytes / 8) {
            try {
                Sql.execute(source, statement.apply(bytes));
                return bytes;
            } catch (SQLException refused) {
                assertThat(refused.getSQLState()).as("%s", refused).isIn("54000", "53200");
                assertThat(bytes).as("%s", refused).isGreaterThan(bytesMax / 64);
            }
        }
    }

    private static String values(Kind kind, int first, int columns, long bytes) {
        return IntStream.range(first, first + columns)
                .mapToObj(number -> kind.value().formatted(number, bytes))
                .collect(Collectors.joining(", "));
    }

    private static String list(int count, String pattern) {
        return IntStream.range(0, count)
                .mapToObj(pattern::formatted)
                .collect(Collectors.joining(", "));
    }

    private static String insertFile(int id, int bytes) {
        return "INSERT INTO t VALUES (" + id + ", " + BYTES.formatted(id, bytes) + ")";
    }

    /// Starts a node with the collector that `quorate` chooses.
    private static NodeProcesses node(Path data, Supplier<String> heap) {
        return new NodeProcesses(
                arguments ->
                        NodeProcesses.commandLine(QuorateCommand.class.getName(), arguments)
                                .stream()
                                .map(word -> word.startsWith("-Xmx") ? "-Xmx" + heap.get() : word)
                                .map(word -> word.replace("UseSerialGC", "UseG1GC"))
                                .toList(),
                1,
                data,
                null,
                false);
    }

    /// Creates a database with the same tables on two nodes.
    private void create(NodeProcesses from, NodeProcesses to, String tables) throws SQLException {
        databases++;
        source = createOn(from, tables);
        target = createOn(to, tables);
        Sql.execute(source, "CREATE PUBLICATION p FOR TABLE t");
    }

    private String createOn(NodeProcesses node, String tables) throws SQLException {
        Sql.execute(node.urls().getFirst(), "CREATE DATABASE d" + databases);
        String url =
                node.urls()
                        .getFirst()
                        .replace("/quorate?", "/d" + databases + "?")
                        .replaceFirst("socketTimeout=\\d+", "socketTimeout=" + WAIT_SECONDS);
        Sql.execute(url, tables);
        return url;
    }

    private void subscribe() throws SQLException {
        Sql.execute(target, createSubscription());
        awaitApplied();
    }

    private String createSubscription() {
        URI address = URI.create(source.substring("jdbc:".length()));
        return "CREATE SUBSCRIPTION s CONNECTION 'host=%s port=%d user=quorate dbname=d%d' PUBLICATION p WITH (slot_name = s%3$d)"
                .formatted(address.getHost(), address.getPort(), databases);
    }

    private void assertFollowed(String expression) throws SQLException {
        awaitApplied();
        String query =
                "SELECT string_agg(id || ' ' || x, ', ' ORDER BY id) FROM (SELECT id, %s AS x FROM t) digests"
                        .formatted(expression);
        assertThat(text(target, query)).isNotEmpty().isEqualTo(text(source, query));
    }

    private void awaitApplied() throws SQLException {
        String applied =
                "SELECT 1 FROM quorate_internal.subscriptions WHERE tables = tables_ready AND applied_lsn >= '%s'"
                        .formatted(text(source, "SELECT pg_current_wal_lsn()"));
        Await.until(
                "the subscription catches up or stops",
                WAIT_SECONDS,
                () ->
                        !subscriber.isRunning(0)
                                || !publisher.isRunning(0)
                                || failure().startsWith("54")
                                || !text(target, applied).isEmpty());
        bothNodesLive();
        assertThat(text(target, applied)).as(failure()).isNotEmpty();
    }

    private String failure() throws SQLException {
        return text(
                target,
                "SELECT concat_ws(' ', error_code, error_message, error_context) FROM quorate_internal.subscriptions");
    }

    private long loggedBytes() throws SQLException {
        return Sql.longs(
                        source,
                        "SELECT value::bigint FROM quorate_internal.metrics WHERE name = 'quorate_sql_change_log_written_bytes_total'")
                .getFirst();
    }

    /// Returns the first value of a query; empty if there is none.
    private static String text(String url, String query) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                ResultSet rows = connection.createStatement().executeQuery(query)) {
            return rows.next() && rows.getString(1) != null ? rows.getString(1) : "";
        }
    }
}
