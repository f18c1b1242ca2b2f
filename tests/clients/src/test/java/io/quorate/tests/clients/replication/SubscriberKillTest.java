package io.quorate.tests.clients.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.sql.compare.PostgresConnection;
import io.quorate.sql.compare.PostgresServer;
import io.quorate.testing.LongTier;
import io.quorate.tests.clients.Rows;
import io.quorate.tools.bank.cluster.JdbcUrls;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A PostgreSQL server subscribes to a bank while its nodes are killed in turn. It always sees the right total, and ends equal.
@LongTier
class SubscriberKillTest {
    private static final int CYCLES = Integer.getInteger("quorate.cycles", 9);
    private static final int NODES = 3;
    private static final long READY_SECONDS = 120;

    private static final String TABLES =
            "CREATE TABLE account (id int PRIMARY KEY, balance int); CREATE TABLE ledger (n int PRIMARY KEY)";

    private final AtomicBoolean isOver = new AtomicBoolean();

    @Test
    @Timeout(1_200)
    void theSubscriberLosesAndRepeatsNothing(@TempDir Path directory) throws Exception {
        PostgresServer started = PostgresServer.start();
        try (PostgresServer server = started;
                PostgresConnection postgres = server.connect();
                NodeProcesses nodes =
                        new NodeProcesses(QuorateCommand.class.getName(), NODES, directory, null);
                Connection setup = DriverManager.getConnection(nodes.urls().getFirst())) {
            Rows.execute(
                    setup,
                    TABLES,
                    "INSERT INTO account SELECT generate_series(0, 9), 0",
                    "ALTER TABLE account SPLIT AT (3), (6)",
                    "CREATE PUBLICATION bank FOR ALL TABLES");
            CompletableFuture<Void> teller =
                    CompletableFuture.runAsync(() -> transfer(nodes.urls()));
            try {
                subscribe(postgres, nodes.urls());
                for (int cycle = 0; cycle < CYCLES; cycle++) {
                    awaitMoreTransfers(postgres, teller);
                    nodes.kill(cycle % NODES);
                    awaitMoreTransfers(postgres, teller);
                    nodes.restart(cycle % NODES);
                    JdbcUrls.awaitRow(
                            nodes.urls().get(cycle % NODES),
                            "SELECT id FROM public.account",
                            READY_SECONDS);
                }
            } finally {
                isOver.set(true);
                teller.join();
            }
            try (Connection quorate = DriverManager.getConnection(nodes.urls().getFirst())) {
                // The last change, and so the last to arrive.
                Rows.execute(
                        quorate,
                        "BEGIN; UPDATE account SET balance = balance; INSERT INTO ledger VALUES (-1); COMMIT");
                while (rows(postgres, "SELECT n FROM ledger WHERE n = -1").isEmpty()) {
                    requireBalanced(postgres);
                }
                for (String query :
                        List.of(
                                "SELECT * FROM account ORDER BY 1",
                                "SELECT * FROM ledger ORDER BY 1")) {
                    assertThat(rows(postgres, query)).isEqualTo(Rows.query(quorate, query));
                }
            }
        }
    }

    private static void subscribe(PostgresConnection postgres, List<String> urls) {
        String ports =
                urls.stream()
                        .map(url ->
                                String.valueOf(
                                        URI.create(url.substring("jdbc:".length())).getPort()))
                        .collect(Collectors.joining(","));
        rows(postgres, "ALTER SYSTEM SET wal_retrieve_retry_interval = '200ms'");
        rows(postgres, "SELECT pg_reload_conf(); SET statement_timeout = 0; " + TABLES);
        rows(
                postgres,
                "CREATE SUBSCRIPTION s CONNECTION 'host=%s port=%s user=quorate dbname=quorate connect_timeout=5' PUBLICATION bank"
                        .formatted(
                                String.join(",", Collections.nCopies(NODES, JdbcUrls.LOOPBACK)),
                                ports));
    }

    /// A transfer that fails is not repeated: the comparison shows whichever outcome it had.
    private void transfer(List<String> urls) {
        for (int n = 0; !isOver.get(); n++) {
            try (Connection connection = DriverManager.getConnection(urls.get(n % NODES))) {
                for (int left = 20; left > 0; left--, n++) {
                    Rows.execute(
                            connection,
                            """
                            BEGIN; UPDATE account SET balance = balance - 1 WHERE id = %d; INSERT INTO ledger VALUES (%d);
                            UPDATE account SET balance = balance + 1 WHERE id = %d; COMMIT\
                            """
                                    .formatted(n % 7, n, n % 10));
                }
            } catch (SQLException failure) {
                assertThat(failure.getSQLState()).as("%s", failure).matches("08...|40001|57P0.");
            }
        }
    }

    private static void awaitMoreTransfers(
            PostgresConnection postgres, CompletableFuture<Void> teller) {
        String count = "SELECT count(*) FROM ledger";
        long wanted = Long.parseLong(rows(postgres, count).getFirst()) + 60;
        while (Long.parseLong(rows(postgres, count).getFirst()) < wanted) {
            assertThat(teller).isNotDone();
            requireBalanced(postgres);
        }
    }

    /// PostgreSQL paces the polling.
    private static void requireBalanced(PostgresConnection postgres) {
        assertThat(rows(postgres, "SELECT coalesce(sum(balance), 0), pg_sleep(0.02) FROM account"))
                .containsExactly("0|");
    }

    private static List<String> rows(PostgresConnection postgres, String sql) {
        List<String> lines = postgres.transcribe(sql);
        assertThat(lines).as(sql).noneMatch(line -> line.startsWith("ERROR"));
        return lines.subList(1, lines.size());
    }
}
