package io.quorate.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.sim.check.Anomaly;
import io.quorate.sim.check.ListAppendChecker;
import io.quorate.sim.check.Operation;
import io.quorate.sim.check.Transaction;
import io.quorate.testing.LongTier;
import io.quorate.testing.Seeds;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Clients read and append to lists over JDBC while nodes are killed, paused and cut off. `-Dquorate.cycles=N` says how
/// often each of these happens.
@LongTier
final class ListAppendTest {
    private static final int CYCLES = Integer.getInteger("quorate.cycles", 1);
    private static final int NODES = 3;
    private static final int LISTS = 8;

    /// A fault, and the calm after it, last for so many SERIALIZABLE commits.
    private static final int COMMITS = 60;

    /// After these a transaction has certainly not committed.
    private static final Set<String> ABORTS = Set.of("40001", "40P01", "57P03");

    private final AtomicLong lastValue = new AtomicLong();
    private volatile boolean isOver;

    /// The clients of one isolation level, with a table of their own.
    private record Level(
            String table, int isolation, Queue<Transaction> history, AtomicLong commits) {
        Level(String table, int isolation) {
            this(table, isolation, new ConcurrentLinkedQueue<>(), new AtomicLong());
        }

        List<Anomaly> anomalies() {
            return ListAppendChecker.checkStrictSerializable(List.copyOf(history));
        }
    }

    @Test
    void onlyRepeatableReadHasWriteSkew(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws SQLException, InterruptedException, ExecutionException {
        Level serializable = new Level("serial_list", Connection.TRANSACTION_SERIALIZABLE);
        Level repeatable = new Level("snapshot_list", Connection.TRANSACTION_REPEATABLE_READ);
        try (NodeProcesses nodes =
                        new NodeProcesses(
                                QuorateCommand.class.getName(), NODES, directory, null, true);
                ExecutorService threads = Executors.newCachedThreadPool()) {
            List<Future<?>> clients = new ArrayList<>();
            try {
                for (Level level : List.of(serializable, repeatable)) {
                    Sql.execute(
                            nodes.urls().getFirst(),
                            "CREATE TABLE %s (id int PRIMARY KEY, items text NOT NULL)"
                                    .formatted(level.table()));
                    Sql.execute(
                            nodes.urls().getFirst(),
                            "ALTER TABLE %s SPLIT AT (2), (4), (6)".formatted(level.table()));
                }
                for (int client = 0; client < 4 * NODES; client++) {
                    int number = client;
                    clients.add(
                            threads.submit(() ->
                                    work(
                                            nodes.urls().get(number % NODES),
                                            number < 2 * NODES ? serializable : repeatable,
                                            number)));
                }
                for (int cycle = 0; cycle < CYCLES; cycle++) {
                    disturb(nodes, cycle, serializable);
                }
            } finally {
                isOver = true;
                nodes.heal();
                IntStream.range(0, NODES).filter(nodes::isRunning).forEach(nodes::resume);
            }
            for (Future<?> client : clients) {
                client.get();
            }
            assertThat(nodes.halts()).isEmpty();
        }
        assertThat(serializable.anomalies()).isEmpty();
        assertThat(repeatable.anomalies())
                .isNotEmpty()
                .allMatch(anomaly -> anomaly.kind() == Anomaly.Kind.G2_ITEM);
        System.out.printf(
                "%s serializable commits of %d and no anomaly; write skew among %s at REPEATABLE READ%n",
                serializable.commits(), serializable.history().size(), repeatable.commits());
    }

    private static void disturb(NodeProcesses nodes, int cycle, Level level) {
        int victim = cycle % NODES;
        awaitCommits(level);
        nodes.pause(victim);
        awaitCommits(level);
        nodes.resume(victim);
        awaitCommits(level);
        nodes.isolate((victim + 1) % NODES);
        awaitCommits(level);
        nodes.heal();
        awaitCommits(level);
        nodes.kill((victim + 2) % NODES);
        awaitCommits(level);
        nodes.restart((victim + 2) % NODES);
        nodes.awaitReady((victim + 2) % NODES);
        awaitCommits(level);
    }

    private static void awaitCommits(Level level) {
        long wanted = level.commits().get() + COMMITS;
        Await.until("clients go on committing", () -> level.commits().get() >= wanted);
    }

    private void work(String url, Level level, int client) {
        Random random = new Random(Objects.hash(Seeds.single(1), client));
        while (!isOver) {
            Await.until(
                    "the node takes a connection",
                    () -> isOver || Sql.longs(url, "SELECT 1").size() == 1);
            try (Connection connection = DriverManager.getConnection(url);
                    Statement statement = connection.createStatement()) {
                statement.execute(
                        "SET transaction_mode = "
                                + (client % 2 == 0 ? "pessimistic" : "optimistic"));
                connection.setTransactionIsolation(level.isolation());
                connection.setAutoCommit(false);
                while (!isOver) {
                    transact(statement, level, client, random);
                }
            } catch (SQLException lost) {
                assertThat(lost.getSQLState()).as("%s", lost).matches("08...|57P0.");
            }
        }
    }

    /// Throws where the connection is lost.
    private void transact(Statement statement, Level level, int client, Random random)
            throws SQLException {
        long calledAt = System.nanoTime();
        List<Transaction.Step> steps = new ArrayList<>();
        Transaction.Outcome outcome = Transaction.Outcome.ABORTED;
        try {
            for (int left = 2 + random.nextInt(2); left > 0; left--) {
                step(statement, level.table(), random, steps);
            }
            outcome = Transaction.Outcome.UNKNOWN;
            statement.getConnection().commit();
            outcome = Transaction.Outcome.COMMITTED;
            level.commits().incrementAndGet();
        } catch (SQLException error) {
            if (!ABORTS.contains(String.valueOf(error.getSQLState()))) {
                throw error;
            }
            outcome = Transaction.Outcome.ABORTED;
            statement.getConnection().rollback();
        } finally {
            long returnedAt =
                    outcome == Transaction.Outcome.UNKNOWN ? Operation.NEVER : System.nanoTime();
            level.history().add(new Transaction(client, outcome, steps, calledAt, returnedAt));
        }
    }

    private void step(
            Statement statement, String table, Random random, List<Transaction.Step> steps)
            throws SQLException {
        int first = random.nextInt(LISTS);
        if (random.nextBoolean()) {
            long value = lastValue.incrementAndGet();
            statement.execute(
                    "INSERT INTO %s AS t VALUES (%d, '%d ') ON CONFLICT (id) DO UPDATE SET items = t.items || excluded.items"
                            .formatted(table, first, value));
            steps.add(new Transaction.Append(first, value));
            return;
        }
        int last = Math.min(LISTS - 1, first + random.nextInt(2));
        Map<Integer, List<Long>> found = new HashMap<>();
        String condition = first == last ? "= " + first : "BETWEEN " + first + " AND " + last;
        try (ResultSet rows =
                statement.executeQuery(
                        "SELECT id, items FROM " + table + " WHERE id " + condition)) {
            while (rows.next()) {
                found.put(
                        rows.getInt(1),
                        Arrays.stream(rows.getString(2).split(" ")).map(Long::valueOf).toList());
            }
        }
        IntStream.rangeClosed(first, last)
                .forEach(list ->
                        steps.add(new Transaction.Read(list, found.getOrDefault(list, List.of()))));
    }
}
