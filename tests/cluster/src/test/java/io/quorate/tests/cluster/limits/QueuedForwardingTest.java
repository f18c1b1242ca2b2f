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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A forwarded statement waits for memory on the node that leads its rows.
@LongTier
final class QueuedForwardingTest {
    private static final String UPDATE =
            "UPDATE t SET n = n + sign(length(repeat('x', 1000000 + n % 2))) WHERE id = 1";
    private static final String OCCUPY =
            "SELECT length(repeat('x', 1000000 + 20000 * i)), pg_sleep(0.5) FROM generate_series(1, 500) i";
    private static final String QUEUED =
            " FROM pg_stat_activity WHERE wait_event = 'MemoryQueue' AND query ~ '^UPDATE'";

    private final List<RawClient> occupiers = new ArrayList<>();

    @Test
    void itRunsThereOnceOrIsCancelled(@TempDir Path data) throws IOException {
        try (NodeProcesses nodes =
                        new NodeProcesses(QuorateCommand.class.getName(), 3, data, null);
                RawClient operator = connect(nodes, 0)) {
            assertThat(
                            ask(
                                    operator,
                                    "CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 0)"))
                    .isEqualTo("ok");
            int leader =
                    Integer.parseInt(
                                    ask(
                                            operator,
                                            "SELECT min(leader) FROM quorate_internal.table_regions"))
                            - 1;
            try (RawClient onLeader = connect(nodes, leader);
                    RawClient client = connect(nodes, (leader + 1) % 3)) {
                Await.until(
                        "it is forwarded",
                        () ->
                                ask(client, UPDATE).equals("ok")
                                        && metric(client, "forwarded_total") > 0);
                long value = Long.parseLong(ask(onLeader, "SELECT n FROM t"));
                long forwarded = metric(client, "forwarded_total");
                for (int i = 0; i < 40; i++) {
                    occupiers.add(connect(nodes, leader));
                    begin(occupiers.getLast(), OCCUPY);
                }
                Await.until(
                        "the leader is full", () -> metric(onLeader, "queue_sessions_waiting") > 0);

                begin(client, UPDATE);
                Await.until(
                        "it waits", () -> ask(operator, "SELECT count(*)" + QUEUED).equals("1"));
                assertThat(ask(operator, "SELECT pg_cancel_backend(pid)" + QUEUED)).isEqualTo("t");
                assertThat(client.answer()).startsWith("57014");

                begin(client, UPDATE);
                Await.until(
                        "it waits", () -> ask(operator, "SELECT count(*)" + QUEUED).equals("1"));
                ask(
                        operator,
                        "SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE query ~ '^SELECT length'");
                assertThat(client.answer()).isEqualTo("ok");
                assertThat(metric(client, "forwarded_total")).isEqualTo(forwarded + 1);
                assertThat(Long.parseLong(ask(onLeader, "SELECT n FROM t"))).isEqualTo(value + 1);
                Await.until("no claim is left", () -> metric(onLeader, "queue_claimed_bytes") == 0);
            }
        } finally {
            for (RawClient occupier : occupiers) {
                occupier.close();
            }
        }
    }

    private static void begin(RawClient client, String sql) throws IOException {
        client.send('Q', sql + '\0');
        client.flush();
    }

    private static long metric(RawClient client, String name) {
        return Long.parseLong(
                ask(
                        client,
                        "SELECT value FROM quorate_internal.metrics WHERE name = 'quorate_sql_"
                                + name
                                + "'"));
    }

    private static String ask(RawClient client, String sql) {
        try {
            return client.query(sql);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static RawClient connect(NodeProcesses nodes, int node) throws IOException {
        String url = nodes.urls().get(node);
        RawClient client = new RawClient(URI.create(url.substring("jdbc:".length())).getPort());
        assertThat(client.start()).isEqualTo("ok");
        return client;
    }
}
