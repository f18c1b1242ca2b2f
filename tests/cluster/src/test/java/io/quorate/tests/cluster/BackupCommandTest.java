package io.quorate.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.server.backup.BackupJob;
import io.quorate.server.backup.BackupLocation;
import io.quorate.server.backup.Gateways;
import io.quorate.server.backup.JdbcGateways;
import io.quorate.server.backup.JobContext;
import io.quorate.server.cli.QuorateCommand;
import io.quorate.server.node.LocalCluster;
import io.quorate.server.node.NodeFaults;
import io.quorate.testing.LongTier;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `quorate backup` and `quorate restore` over real connections.
final class BackupCommandTest {
    private static final String MAIN = QuorateCommand.class.getName();

    @TempDir private Path directory = Path.of("");

    @Test
    void threeNodesWithPasswordsAreRestoredIntoOne() throws SQLException, IOException {
        String backups = directory.resolve("backups").toString();
        String time;
        try (LocalCluster source = start(3, "source")) {
            List<Integer> ports = source.listen("127.0.0.1", 0, false);
            Sql.execute(
                    url(ports, "quorate", ""),
"""
CREATE TABLE t (id SERIAL PRIMARY KEY, v TEXT);
INSERT INTO t (v) SELECT repeat('x', n % 500) FROM generate_series(1, 3000) n;
CREATE ROLE ann LOGIN PASSWORD 'pencil';
GRANT SELECT ON t TO ann;
ALTER ROLE quorate PASSWORD 'old'\
""");
            String url = url(ports, "quorate", "old");
            assertThatThrownBy(
                            () -> new JdbcGateways(List.of(url(ports, "ann", "pencil"))).connect(0))
                    .hasMessageContaining("must be superuser");
            assertThat(run("backup", backups, "--url", url(ports, "quorate", "wrong"))).isOne();
            assertThat(Path.of(backups)).doesNotExist();

            String full = GrowingCluster.command("backup", backups, "--url", url);
            assertThat(full).contains("000001-full is complete");
            assertRestoreCountsTheSameRecords(backups, full);
            Sql.execute(url, "DELETE FROM t WHERE id > 2000");
            time =
                    GrowingCluster.command("backup", backups, "--incremental", "--url", url)
                            .lines()
                            .findFirst()
                            .orElseThrow()
                            .replaceFirst(".* to ", "");
            Sql.execute(url, "DROP TABLE t");
            GrowingCluster.command("backup", backups, "--incremental", "--url", url);
        }
        assertThat(GrowingCluster.command("restore", backups, "--check"))
                .contains("000003-incremental is intact", "The backups cover");
        assertThat(run("restore", backups, "--check", "--time", "2001-01-01 00:00:00+01")).isOne();

        try (LocalCluster target = start(1, "target")) {
            List<Integer> ports = target.listen("127.0.0.1", 0, false);
            Sql.execute(url(ports, "quorate", ""), "ALTER ROLE quorate PASSWORD 'new'");
            String url = url(ports, "quorate", "new");
            try (Connection idle = DriverManager.getConnection(url)) {
                GrowingCluster.command("restore", backups, "--time", time, "--url", url);
                assertThat(idle.isValid(0)).isFalse();
            }
            assertThat(Sql.longs(url(ports, "ann", "pencil"), "SELECT sum(length(v)) FROM t"))
                    .containsExactly(499_000L);
            assertThat(Sql.longs(url, "INSERT INTO t (v) VALUES ('') RETURNING id").getFirst())
                    .isGreaterThan(3_000);
            assertThat(run("restore", backups, "--url", url)).isOne();
        }
    }

    private void assertRestoreCountsTheSameRecords(String backups, String backupOutput)
            throws SQLException {
        String count = backupOutput.replaceFirst("(?s).*(is complete: \\S+ records).*", "$1");
        try (LocalCluster target = start(1, "counted")) {
            String url = url(target.listen("127.0.0.1", 0, false), "quorate", "");
            assertThat(GrowingCluster.command("restore", backups, "--url", url)).contains(count);
        }
    }

    /// The node that is killed is the first gateway and has replicas of everything.
    @Test
    @LongTier
    void aNodeIsKilledInTheMiddleWhileTheBankRuns() throws Exception {
        Path backups = directory.resolve("backups");
        try (NodeProcesses nodes = new NodeProcesses(MAIN, 3, directory.resolve("source"), null)) {
            String url = nodes.urls().getLast();
            Sql.execute(
                    url,
                    "CREATE TABLE account (id INT PRIMARY KEY, balance INT); INSERT INTO account SELECT generate_series(1, 50000), 100");
            Sql.execute(url, "ALTER TABLE account SPLIT AT (10000), (20000), (30000), (40000)");
            AtomicBoolean isOver = new AtomicBoolean();
            AtomicInteger transfers = new AtomicInteger();
            Thread teller = Thread.ofPlatform().start(() -> transfer(url, isOver, transfers));
            try {
                Await.until("the bank runs", () -> transfers.get() > 10);
                AtomicInteger calls = new AtomicInteger();
                Gateways gateways =
                        beforeEachCall(
                                new JdbcGateways(nodes.urls()),
                                () -> {
                                    if (calls.incrementAndGet() == 5) {
                                        nodes.kill(0);
                                    }
                                });
                new BackupJob(
                                JobContext.standard(gateways, 2, _ -> {}),
                                BackupLocation.of(backups),
                                1)
                        .run(false, Duration.ofHours(1));
                assertThat(calls.get()).isGreaterThan(8);
                int before = transfers.get();
                Await.until("the bank goes on", () -> transfers.get() > before + 10);
                new BackupJob(
                                JobContext.standard(gateways, 2, _ -> {}),
                                BackupLocation.of(backups),
                                3)
                        .run(true, Duration.ZERO);
            } finally {
                isOver.set(true);
                teller.join();
            }
        }
        try (LocalCluster target = start(1, "target")) {
            String url = url(target.listen("127.0.0.1", 0, false), "quorate", "");
            GrowingCluster.command("restore", backups.toString(), "--url", url);
            assertThat(Sql.longs(url, "SELECT sum(balance) FROM account"))
                    .containsExactly(5_000_000L);
            assertThat(
                            Sql.longs(url, "SELECT count(*) FROM account WHERE balance <> 100")
                                    .getFirst())
                    .isGreaterThan(20);
        }
    }

    private static void transfer(String url, AtomicBoolean isOver, AtomicInteger transfers) {
        Random random = new Random(1);
        while (!isOver.get()) {
            Await.until(
                    "a transfer commits",
                    () -> {
                        Sql.execute(
                                url,
                                "BEGIN; UPDATE account SET balance = balance - 1 WHERE id = %d; UPDATE account SET balance = balance + 1 WHERE id = %d; COMMIT"
                                        .formatted(
                                                1 + random.nextInt(50_000),
                                                1 + random.nextInt(50_000)));
                        return true;
                    });
            transfers.incrementAndGet();
        }
    }

    private static Gateways beforeEachCall(Gateways gateways, Runnable action) {
        return new Gateways() {
            @Override
            public int count() {
                return gateways.count();
            }

            @Override
            public Gateways.Connection connect(int index) {
                Gateways.Connection connection = gateways.connect(index);
                return new Gateways.Connection() {
                    @Override
                    public ByteSlice call(ByteSlice request) {
                        action.run();
                        return connection.call(request);
                    }

                    @Override
                    public void close() {
                        connection.close();
                    }
                };
            }
        };
    }

    private LocalCluster start(int nodes, String name) {
        return LocalCluster.start(
                nodes,
                directory.resolve(name),
                1,
                NodeFaults.NONE,
                (node, reason, cause) -> {
                    throw new AssertionError(node + " halted: " + reason, cause);
                });
    }

    private static String url(List<Integer> ports, String user, String password) {
        return ports.stream()
                .map(port -> "127.0.0.1:" + port)
                .collect(
                        Collectors.joining(
                                ",",
                                "jdbc:postgresql://",
                                "/quorate?user=" + user + "&password=" + password));
    }

    private static int run(String... arguments) {
        return QuorateCommand.run(new PrintWriter(new StringWriter()), arguments);
    }
}
