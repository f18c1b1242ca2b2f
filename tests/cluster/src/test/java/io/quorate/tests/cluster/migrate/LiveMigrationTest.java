package io.quorate.tests.cluster.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.testing.LongTier;
import io.quorate.tests.cluster.Await;
import io.quorate.tests.cluster.Sql;
import io.quorate.tests.cluster.Subprocess;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// PostgreSQL 18 under pgbench moves into three processes while nodes, the source and the command are killed.
@LongTier
final class LiveMigrationTest {
    private static final String HISTORY = "SELECT count(*) FROM pgbench_history";
    private static final String TOTALS =
            """
            SELECT unnest(ARRAY[(SELECT count(*) FROM pgbench_accounts), (SELECT sum(aid::int8 * abalance) FROM pgbench_accounts),
                (SELECT count(*) FROM pgbench_history), (SELECT sum(aid::int8 * delta) FROM pgbench_history)])
            """;
    private static final String IMBALANCE =
            "SELECT (SELECT sum(bbalance) FROM pgbench_branches) - (SELECT sum(delta) FROM pgbench_history)";

    @Test
    void endsEqual(@TempDir Path postgres, @TempDir Path data) throws IOException, SQLException {
        try (SourceServer source = new SourceServer(postgres);
                NodeProcesses nodes =
                        new NodeProcesses(QuorateCommand.class.getName(), 3, data, null)) {
            Sql.execute(source.url("postgres"), "CREATE DATABASE bank");
            Subprocess.run(0, source.client("pgbench", "-i", "-s", "5", "--foreign-keys", "bank"));
            ProcessBuilder load =
                    source.client("pgbench", "-n", "-c", "4", "-R", "100", "-T", "3600", "bank");
            ProcessBuilder start = source.migrate("postgres", "bank", nodes, "start");
            ProcessBuilder finish = source.migrate("postgres", "bank", nodes, "finish");

            try (Subprocess _ = new Subprocess(load)) {
                try (Subprocess killed = new Subprocess(start)) {
                    killed.awaitOutput("Copying the roles");
                    Await.until(
                            "the staging database exists",
                            () ->
                                    !Sql.longs(
                                                    nodes.urls().getFirst(),
                                                    "SELECT 1 FROM pg_database WHERE datname ~ '^quorate_migrate|^bank'")
                                            .isEmpty());
                }
                try (Subprocess command = new Subprocess(start)) {
                    command.awaitOutput("Creating the subscription");
                    killTheCopyingNode(source, nodes);
                    command.awaitExit(0);
                }
                for (int victim = 0; victim < 3; victim++) {
                    nodes.kill(victim);
                    awaitNewTransactions(source, urlOf(nodes, (victim + 1) % 3));
                    nodes.restart(victim);
                    nodes.awaitReady(victim);
                }
                source.crashAndRestart();
            }
            try (Subprocess _ = new Subprocess(load)) {
                awaitNewTransactions(source, urlOf(nodes, 0));
                assertThat(Subprocess.run(1, finish)).contains("the source is still written");
            }
            try (Subprocess killed = new Subprocess(finish)) {
                killed.awaitOutput("Sequences are set");
            }
            String report = Subprocess.run(0, finish);
            assertThat(report)
                    .contains("pgbench_accounts is equal", "pgbench_history is equal")
                    .doesNotContain("Copying");
            for (int node = 0; node < 3; node++) {
                assertThat(Sql.longs(urlOf(nodes, node), TOTALS))
                        .as(report)
                        .isEqualTo(Sql.longs(source.url("bank"), TOTALS));
                assertThat(nodes.said(node)).doesNotContain("hush-hush");
            }
            assertThat(
                            Sql.longs(
                                    source.url("bank"),
                                    "SELECT 1 FROM pg_replication_slots UNION ALL SELECT 2 FROM pg_publication"))
                    .isEmpty();
            assertThat(nodes.halts()).isEmpty();
        }
    }

    private static void killTheCopyingNode(SourceServer source, NodeProcesses nodes)
            throws SQLException {
        Await.until(
                "the accounts are being copied",
                () ->
                        !Sql.longs(
                                        source.url("bank"),
                                        "SELECT 1 FROM pg_stat_progress_copy WHERE tuples_processed > 50000")
                                .isEmpty());
        int victim =
                Sql.longs(
                                urlOf(nodes, 0),
                                "SELECT coordinator - 1 FROM quorate_internal.jobs WHERE kind = 'subscription' AND status = 'running'")
                        .getFirst()
                        .intValue();
        assertThat(
                        Sql.longs(
                                        urlOf(nodes, 0),
                                        "SELECT tables - tables_ready FROM quorate_internal.subscriptions")
                                .getFirst())
                .isPositive();
        nodes.kill(victim);
        nodes.restart(victim);
        nodes.awaitReady(victim);
    }

    /// Meanwhile the target shows only whole transactions.
    private static void awaitNewTransactions(SourceServer source, String url) throws SQLException {
        long committed = Sql.longs(source.url("bank"), HISTORY).getFirst();
        Await.until(
                "later transactions arrive",
                () -> {
                    assertThat(Sql.longs(url, IMBALANCE)).containsExactly(0L);
                    return Sql.longs(url, HISTORY).getFirst() > committed + 50;
                });
    }

    private static String urlOf(NodeProcesses nodes, int node) {
        return nodes.urls().get(node).replace("/quorate?", "/bank?");
    }
}
