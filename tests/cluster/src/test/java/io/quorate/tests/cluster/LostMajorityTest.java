package io.quorate.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.tools.bank.cluster.FreePorts;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Two of three processes are destroyed while a bank works, and `quorate recover` gives it back from the third.
final class LostMajorityTest {
    private static final String MAIN = QuorateCommand.class.getName();
    private static final int ACCOUNTS = 9;
    private static final int SURVIVOR = 2;
    private static final String UNBALANCED =
            """
            SELECT id FROM account WHERE balance <> 100
                + (SELECT count(*) FROM ledger WHERE credit = account.id)
                - (SELECT count(*) FROM ledger WHERE debit = account.id)
            """;

    /// When each transfer was told committed.
    private final Map<Long, Instant> acknowledged = new ConcurrentHashMap<>();

    private final AtomicLong ids = new AtomicLong();
    private volatile boolean areDestroyed;
    private volatile @Nullable SQLException lastError;
    @TempDir private Path directory = Path.of("");

    @Test
    void theThirdNodeGivesBackTheBank() throws Exception {
        Path survivor = directory.resolve("node-3");
        Path recovered = directory.resolve("recovered");
        List<String> recover =
                List.of("recover", survivor.toString(), "--into", recovered.toString());
        long lastTimestamp;
        Instant destroyed;
        try (NodeProcesses nodes = new NodeProcesses(MAIN, 3, directory, null)) {
            String url = nodes.urls().get(SURVIVOR);
            open(url);
            List<Thread> clients =
                    nodes.urls().stream()
                            .map(each -> Thread.ofPlatform().daemon().start(() -> transfer(each)))
                            .toList();
            Instant began = Instant.now();
            Await.until(
                    "the bank has worked for a few closed timestamps",
                    () -> {
                        if (acknowledged.size() > 20
                                && Instant.now().isAfter(began.plusSeconds(5))) {
                            return true;
                        }
                        throw new SQLException(acknowledged.size() + " transfers", lastError);
                    });
            // From here on every commit needs the survivor, so no loss may go unlisted.
            nodes.kill(0);
            Instant alone = Instant.now().plusSeconds(6);
            Await.until(
                    "two nodes commit",
                    () -> acknowledged.values().stream().anyMatch(alone::isBefore));
            lastTimestamp = Sql.longs(url, "SELECT txid_current()").getFirst();
            destroyed = Instant.now();
            nodes.kill(1);
            areDestroyed = true;

            // A slow disk lengthens the node's timeouts. DiagnosisSimTest checks their length.
            String patient = url.replaceFirst("socketTimeout=\\d+", "socketTimeout=300");
            SQLException refused =
                    catchThrowableOfType(
                            SQLException.class,
                            () -> Sql.longs(patient, "SELECT count(*) FROM account"));
            assertThat(refused.getSQLState()).isEqualTo("57P03");
            assertThat(refused.getMessage()).contains("quorate recover");
            assertThat(run(1, recover, "--yes")).contains("another process uses");
            nodes.kill(SURVIVOR);
            for (Thread client : clients) {
                client.join();
            }
        }

        String plan = run(1, recover);
        assertThat(plan).contains("Lost nodes: 1, 2.", "not confirmed");
        assertThat(recovered.resolve("kv")).doesNotExist();
        Matcher asOf = Pattern.compile("The data will be as of (\\S+),").matcher(plan);
        assertThat(asOf.find()).as(plan).isTrue();
        Instant cut = Instant.parse(asOf.group(1));
        assertThat(cut).isBefore(destroyed.plusSeconds(5));

        List<Integer> ports = FreePorts.take(4);
        try (Subprocess interrupted = new Subprocess(command(recover, "--yes"))) {
            interrupted.awaitOutput("copied ");
        }
        assertThat(run(1, node(recovered, ports, 0))).contains("is not finished");
        assertThat(run(0, recover, "--yes")).contains("2 passed, 0 failed");
        assertThat(run(1, node(survivor, ports, 0))).contains("node 3 was removed");

        try (Subprocess node = new Subprocess(command(node(recovered, ports, 0)))) {
            node.awaitOutput("Quorate node 4 serves");
            String url = "jdbc:postgresql://127.0.0.1:" + ports.get(1) + "/quorate?user=quorate";
            assertThat(Sql.longs(url, "SELECT txid_current()").getFirst())
                    .isGreaterThan(lastTimestamp);
            assertThat(Sql.longs(url, "SELECT count(*) FROM account"))
                    .containsExactly((long) ACCOUNTS);
            assertThat(Sql.longs(url, UNBALANCED)).isEmpty();
            List<Long> ledger = Sql.longs(url, "SELECT id FROM ledger");
            assertThat(ledger).isNotEmpty();
            acknowledged.keySet().removeAll(Set.copyOf(ledger));
            // The oracle's time may be that far from the clock.
            assertThat(acknowledged.values()).allMatch(told -> told.isAfter(cut.minusSeconds(2)));
            for (String line : Files.readAllLines(recovered.resolve("recovery/changes.tsv"))) {
                Matcher dropped =
                        Pattern.compile("(discarded|rolled_back)\t\\S+\tledger/(\\d+)\t")
                                .matcher(line);
                if (dropped.find()) {
                    assertThat(ledger).doesNotContain(Long.valueOf(dropped.group(2)));
                    acknowledged.remove(Long.valueOf(dropped.group(2)));
                }
            }
            assertThat(acknowledged).as("neither kept nor listed").isEmpty();
            Sql.execute(
                    url, "INSERT INTO ledger (id, debit, credit, note) VALUES (-1, 0, 0, 'later')");
            assertThat(run(3, List.of("status", "--check", "--url", url)))
                    .contains("degraded: 1 of 1 members live", "three replicas need three nodes");
            Sql.execute(url, "ADMIN COMPACT");
            Sql.execute(url, "ADMIN CHECK REPLICAS");

            // A lost node whose disk turns up after all learns of its removal from the new one.
            assertThat(
                            run(
                                    1,
                                    node(directory.resolve("node-1"), ports, 2),
                                    "--join",
                                    "127.0.0.1:" + ports.getFirst()))
                    .contains("node 1 was removed");
        }
    }

    private static void open(String url) throws SQLException {
        Sql.execute(url, "CREATE TABLE account (id INT PRIMARY KEY, balance BIGINT NOT NULL)");
        Sql.execute(
                url,
                "CREATE TABLE ledger (id BIGINT PRIMARY KEY, serial BIGSERIAL UNIQUE, debit INT REFERENCES account,"
                        + " credit INT REFERENCES account, note TEXT)");
        Sql.execute(
                url,
                "INSERT INTO account SELECT g, 100 FROM generate_series(0, "
                        + (ACCOUNTS - 1)
                        + ") g");
        Sql.execute(url, "ALTER TABLE account SPLIT AT (3), (6)");
        Sql.execute(url, "ALTER TABLE account SCATTER");
    }

    /// Errors are expected: conflicts at first, and then the lost nodes.
    private void transfer(String url) {
        while (!areDestroyed) {
            long id = ids.incrementAndGet();
            long debit = id % ACCOUNTS;
            long credit = (id + 4) % ACCOUNTS;
            try {
                Sql.execute(
                        url,
                        """
                        BEGIN;
                        UPDATE account SET balance = balance + CASE id WHEN %2$d THEN -1 ELSE 1 END WHERE id IN (%2$d, %3$d);
                        INSERT INTO ledger (id, debit, credit, note) VALUES (%1$d, %2$d, %3$d, repeat('n', 300));
                        COMMIT
                        """
                                .formatted(id, debit, credit));
                acknowledged.put(id, Instant.now());
            } catch (SQLException error) {
                lastError = error;
            }
        }
    }

    private static List<String> node(Path data, List<Integer> ports, int first) {
        return List.of(
                "node",
                "--data",
                data.toString(),
                "--listen",
                "127.0.0.1:" + ports.get(first),
                "--pg-port",
                ports.get(first + 1).toString(),
                "--no-http");
    }

    private static String run(int status, List<String> arguments, String... more)
            throws IOException {
        return Subprocess.run(status, command(arguments, more));
    }

    /// Nobody answers its questions.
    private static ProcessBuilder command(List<String> arguments, String... more) {
        return new ProcessBuilder(
                        NodeProcesses.commandLine(
                                MAIN, Stream.concat(arguments.stream(), Stream.of(more)).toList()))
                .redirectInput(new File("/dev/null"));
    }
}
