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
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What ends a wait for memory on a node with a 512 MiB heap. Only one statement of this size runs at a time.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@LongTier
final class QueuedSessionsTest {
    private static final String LARGE = "length(repeat('x', 12000000 + (random() * 0)::int))";
    private static final String QUEUED = " FROM pg_stat_activity WHERE wait_event = 'MemoryQueue'";

    private final List<RawClient> clients = new ArrayList<>();
    private NodeProcesses node;
    private RawClient operator;

    @BeforeAll
    void start(@TempDir Path data) throws IOException {
        node = new NodeProcesses(QuorateCommand.class.getName(), 1, data, null);
        operator = connect();
        clients.clear();
        assertThat(ask("CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 0)"))
                .isEqualTo("ok");
    }

    @AfterAll
    void stop() throws IOException {
        node.close();
        operator.close();
    }

    @AfterEach
    void claimsEndWithTheirSessions() throws IOException {
        for (RawClient client : clients) {
            client.close();
        }
        clients.clear();
        Await.until("one session is left", () -> metric("sessions_open") == 1);
        Await.until("no claim is left", () -> metric("queue_claimed_bytes") == 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOperatorCancelsOrTerminatesAWaiter(boolean sendsLongMessage) throws IOException {
        occupyQueue();
        for (String function : List.of("pg_cancel_backend", "pg_terminate_backend")) {
            RawClient waiter = connect();
            if (sendsLongMessage) {
                waiter.header('Q', 30_000_000);
                waiter.flush();
            } else {
                begin(waiter, "SELECT " + LARGE);
            }
            Await.until("it waits", () -> ask("SELECT count(*)" + QUEUED).equals("1"));
            assertThat(ask("SELECT " + function + "(pid)" + QUEUED)).isEqualTo("t");
            assertThat(waiter.answer()).startsWith(function.contains("cancel") ? "57014" : "57P01");
        }
    }

    @Test
    void aTimeoutOrALostClientEndsAWait() throws IOException {
        occupyQueue();
        RawClient waiter = connect();
        waiter.query("SET statement_timeout = 200");
        assertThat(waiter.query("SELECT " + LARGE)).startsWith("57014").contains("timeout");
        waiter.query("RESET statement_timeout");
        begin(waiter, "SELECT " + LARGE);
        Await.until("it waits", () -> metric("queue_sessions_waiting") == 1);
        waiter.close();
        Await.until("it has left", () -> metric("sessions_open") == 2);
        assertThat(metric("queue_sessions_waiting")).isZero();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "UPDATE t SET n = n + 1 WHERE id = 1",
                "LOCK TABLE t",
                "PERFORM pg_advisory_xact_lock(1)"
            })
    void theHolderOfALockDoesNotWaitBehindItsWaiter(String lock) throws IOException {
        RawClient holder = connect();
        RawClient waiter = connect();
        assertThat(holder.query("BEGIN; DO $$BEGIN " + lock + "; END$$")).isEqualTo("ok");
        begin(waiter, "DO $$BEGIN PERFORM " + LARGE + "; " + lock + "; END$$");
        Await.until(
                "it waits for the lock",
                () ->
                        ask("SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock'")
                                .equals("1"));
        Await.until("it has given up its claim", () -> metric("queue_claimed_bytes") == 0);
        assertThat(holder.query("SELECT " + LARGE + "; COMMIT")).isEqualTo("12000000");
        assertThat(waiter.answer()).isEqualTo("ok");
    }

    @Test
    void tracesCountForTheirConnection() throws IOException {
        RawClient client = connect();
        long before = metric("client_memory_bytes");
        String statement = "SELECT 1 AS " + "c".repeat(60) + (", 1 AS " + "d".repeat(60)).repeat(7);
        client.query("SET tracing = on");
        client.query("BEGIN");
        for (int i = 0; i < 1_000; i++) {
            client.query(statement);
        }
        assertThat(metric("client_memory_bytes") - before).isGreaterThan(1_000_000);
        client.close();
        Await.until("the trace is released", () -> metric("client_memory_bytes") < before);
    }

    /// Starts a statement that is large and keeps growing, so that it keeps its claim.
    private void occupyQueue() throws IOException {
        begin(
                connect(),
                "SELECT length(repeat('x', 12000000 + 20000 * i)), pg_sleep(0.5) FROM generate_series(1, 500) i");
        Await.until("it has its claim", () -> metric("queue_claimed_bytes") > 0);
    }

    private static void begin(RawClient client, String sql) throws IOException {
        client.send('Q', sql + '\0');
        client.flush();
    }

    private long metric(String name) {
        return Long.parseLong(
                ask(
                        "SELECT value FROM quorate_internal.metrics WHERE name = 'quorate_sql_"
                                + name
                                + "'"));
    }

    private String ask(String sql) {
        try {
            return operator.query(sql);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private RawClient connect() throws IOException {
        String url = node.urls().getFirst();
        clients.add(new RawClient(URI.create(url.substring("jdbc:".length())).getPort()));
        assertThat(clients.getLast().start()).isEqualTo("ok");
        return clients.getLast();
    }
}
