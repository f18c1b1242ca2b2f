package io.quorate.tests.cluster.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.testing.LongTier;
import io.quorate.tests.cluster.Await;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// 500 connections run large statements at once on three processes with 512 MiB heaps. Each
/// statement fits alone, so all succeed. One gateway has nearly as many connections as it allows.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@LongTier
final class OverloadTest {
    private static final int CONNECTIONS = 500;
    private static final int ANSWER_MILLIS_MAX = 600_000;
    private static final String WAITS =
            "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'MemoryQueue'";

    private static final Kind SEARCH =
            (client, number) ->
                    expect(
                            "200",
                            client.query(
                                    "SELECT count(e) FROM (SELECT e FROM item ORDER BY e <-> (SELECT e FROM item WHERE id = %d) LIMIT 200) nearest"
                                            .formatted(number + 1)));
    private static final Kind SORT =
            (client, _) ->
                    expect(
                            "1985 bytes",
                            client.query("SELECT body FROM doc ORDER BY body OFFSET 1499"));
    private static final Kind HASH_AGGREGATE =
            (client, _) ->
                    expect(
                            "1500",
                            client.query(
                                    "SELECT count(*) FROM (SELECT body FROM doc GROUP BY body) groups"));
    private static final Kind UNSPILLABLE =
            (client, _) ->
                    expect(
                            "1500",
                            client.query("SELECT cardinality(array_agg(body || id)) FROM doc"));

    /// Each transaction holds the lock of a row that others want, before it grows.
    private static final Kind WIDE_WRITE =
            (client, number) -> {
                expect(
                        "ok",
                        client.query(
                                "BEGIN; UPDATE counter SET n = n + 1 WHERE id = " + number % 7));
                expect(
                        "ok",
                        client.query(
                                "INSERT INTO wide SELECT %d, id, body FROM doc WHERE id <= 300"
                                        .formatted(number)));
                expect("ok", client.query("COMMIT"));
            };

    private static final Kind LONG_MESSAGE =
            (client, number) -> {
                client.parse("", "INSERT INTO wide VALUES ($1, 0, $2)");
                client.bind("", "", Integer.toString(number), "x".repeat(600_000));
                client.execute("", 0);
                expect("ok", client.sync());
            };

    private final List<RawClient> clients = new ArrayList<>();
    private NodeProcesses nodes;
    private RawClient operator;

    private interface Kind {
        void run(RawClient client, int number) throws IOException;
    }

    @BeforeAll
    void start(@TempDir Path data) throws IOException {
        nodes = new NodeProcesses(QuorateCommand.class.getName(), 3, data, null);
        operator = connect(1);
        for (String sql :
                List.of(
                        "CREATE EXTENSION vector",
                        "CREATE TABLE item (id int PRIMARY KEY, e vector(1536))",
                        "INSERT INTO item SELECT i, (ARRAY[sin(i), sin(7 * i), sin(13 * i)] || array_fill(0.5::float8, ARRAY[1533]))::vector FROM generate_series(1, 600) i",
                        "CREATE INDEX ON item USING hnsw (e vector_l2_ops)",
                        "CREATE TABLE doc (id int PRIMARY KEY, body text)",
                        "INSERT INTO doc SELECT i, repeat(md5(i::text), 62) || 'a' FROM generate_series(1, 1500) i",
                        "CREATE TABLE wide (client int, id int, body text, PRIMARY KEY (client, id))",
                        "CREATE TABLE counter (id int PRIMARY KEY, n int)",
                        "INSERT INTO counter SELECT i, 0 FROM generate_series(0, 6) i",
                        "ANALYZE")) {
            expect("ok", operator.query(sql));
        }
        for (int i = 0; i < CONNECTIONS; i++) {
            clients.add(connect(i % 25 == 0 ? 2 : 0));
        }
    }

    @AfterAll
    void stop() throws IOException {
        nodes.close();
        operator.close();
        for (RawClient client : clients) {
            client.close();
        }
    }

    @AfterEach
    void nodesLiveAndTheQueueEmpties() {
        for (int node = 0; node < 3; node++) {
            assertThat(nodes.said(node)).doesNotContain("OutOfMemoryError");
        }
        assertThat(nodes.halts()).isEmpty();
        String claimed =
                "SELECT value FROM quorate_internal.metrics WHERE name = 'quorate_sql_queue_claimed_bytes'";
        Await.until("no claim is left", () -> ask(clients.getLast(), claimed).equals("0"));
    }

    @Test
    void vectorSearchesWait() throws Exception {
        runAtOnce(List.of(SEARCH));
    }

    @Test
    void sortsAggregatesAndWideWritesWait() throws Exception {
        runAtOnce(List.of(SORT, HASH_AGGREGATE, UNSPILLABLE, WIDE_WRITE, LONG_MESSAGE, SORT));
        int writers = (CONNECTIONS + 2) / 6;
        expect(Integer.toString(writers), operator.query("SELECT sum(n) FROM counter"));
        expect(
                Integer.toString(300 * writers + (CONNECTIONS + 1) / 6),
                operator.query("SELECT count(*) FROM wide"));
    }

    /// Gives each connection one of the kinds. Another node must see some of them wait.
    private void runAtOnce(List<Kind> kinds) throws Exception {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Integer>> runs = new ArrayList<>();
            for (int i = 0; i < CONNECTIONS; i++) {
                int number = i;
                Callable<Integer> run =
                        () -> {
                            kinds.get(number % kinds.size()).run(clients.get(number), number);
                            return number;
                        };
                runs.add(threads.submit(run));
            }
            boolean hasSeenWaits = false;
            while (!hasSeenWaits && !runs.stream().allMatch(Future::isDone)) {
                hasSeenWaits = Integer.parseInt(operator.query(WAITS)) > 0;
            }
            for (Future<Integer> run : runs) {
                run.get();
            }
            assertThat(hasSeenWaits).as("a session waited for memory").isTrue();
        }
    }

    private RawClient connect(int node) throws IOException {
        String url = nodes.urls().get(node);
        RawClient client = new RawClient(URI.create(url.substring("jdbc:".length())).getPort());
        client.setTimeout(ANSWER_MILLIS_MAX);
        expect("ok", client.start());
        return client;
    }

    private static String ask(RawClient client, String sql) {
        try {
            return client.query(sql);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void expect(String expected, String answer) {
        assertThat(answer).isEqualTo(expected);
    }
}
