package io.quorate.tests.sim.hot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.error.QuorateException;
import io.quorate.sim.DiskSpeed;
import io.quorate.sim.SimWorld;
import io.quorate.sql.feed.PgOutputReader.Message;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.tests.sim.SqlConversation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Other work on a table while prewrites queue on its hot row. Clients on the leader pay into that row
/// from rows of another region, and none of them may get an error.
class BesideQueuesTest {
    private static final NodeId LEADER = Cluster.NODES.getFirst();
    private static final NodeId OTHER = Cluster.NODES.getLast();
    private static final int CLIENTS = 6;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String QUEUED = "quorate_region_queued_commits_total";

    /// Returns zero, and the number of commits.
    private static final String BOOKS = "SELECT sum(balance), max(balance) FROM hot";

    private final SimWorld world = new SimWorld(1);
    private final Engines engines = new Engines();
    private final Cluster cluster = new Cluster(world, engines::start);
    private final List<Promise<Boolean>> clients = new ArrayList<>();
    private boolean isStopping;
    private int commits;

    @BeforeEach
    void startClients() {
        assertThat(world.runUntil(cluster::isOpen, TIMEOUT)).isTrue();
        inSession(
                LEADER,
                sql -> {
                    sql.execute("CREATE TABLE hot (id int PRIMARY KEY, balance int DEFAULT 0)");
                    sql.execute("INSERT INTO hot SELECT generate_series(0, " + CLIENTS + ")");
                    sql.execute("ALTER TABLE hot SPLIT AT (1)");
                    sql.execute("ALTER TABLE hot TRANSFER LEADER TO " + LEADER.value());
                });
        // Until the leaders keep row locks in memory again.
        world.runFor(Duration.ofSeconds(5));
        DiskSpeed slow = DiskSpeed.syncing(Duration.ofMillis(40));
        Cluster.NODES.forEach(node -> world.machine(node).diskSpeed(slow));
        IntStream.rangeClosed(1, CLIENTS).forEach(this::startPayer);
        awaitQueues();
    }

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void pushdownSeesWholeTransfers() {
        for (NodeId node : List.of(LEADER, OTHER)) {
            inSession(
                    node,
                    sql -> {
                        assertThat(HotClient.texts(sql.execute("EXPLAIN " + BOOKS)).toString())
                                .contains("Partial Aggregate");
                        long queued = cluster.everCounted(QUEUED);
                        for (int i = 0; i < 8; i++) {
                            int acknowledged = commits;
                            List<String> row = only(sql, BOOKS);
                            assertThat(row.getFirst()).isEqualTo("0");
                            assertThat(Integer.parseInt(row.getLast()))
                                    .isGreaterThanOrEqualTo(acknowledged);
                        }
                        assertThat(cluster.everCounted(QUEUED)).isGreaterThan(queued);
                    });
        }
        stopAndCheckBooks();
    }

    @Test
    void aFeedThatBeginsAmongQueuesHasEveryLaterCommitInOrder() {
        HotFeed feed = new HotFeed();
        inSession(OTHER, sql -> HotFeed.SCHEMA.forEach(sql::execute));
        int begunBefore = commits + CLIENTS;
        List<List<List<Message>>> readings = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            awaitQueues();
            inSession(OTHER, sql -> readings.add(read(feed, sql)));
        }
        stopAndCheckBooks();
        inSession(OTHER, sql -> readings.add(read(feed, sql)));

        List<List<Message>> all = readings.getLast();
        for (List<List<Message>> reading : readings) {
            assertThat(all.subList(0, reading.size())).isEqualTo(reading);
        }
        List<Integer> balances = all.stream().map(BesideQueuesTest::hotBalance).toList();
        assertThat(balances.getFirst()).isLessThanOrEqualTo(begunBefore + 1);
        assertThat(balances)
                .isEqualTo(IntStream.rangeClosed(balances.getFirst(), commits).boxed().toList());
    }

    @Test
    void schemaChangesLoseNoCommit() {
        for (String change :
                List.of(
                        "CREATE INDEX CONCURRENTLY ON hot (balance)",
                        "CREATE INDEX ON hot (balance, id)",
                        "ALTER TABLE hot ADD note text DEFAULT 'none'",
                        "ALTER TABLE hot ADD CHECK (balance >= 0 OR id > 0)",
                        "ALTER TABLE hot ALTER balance TYPE numeric")) {
            awaitQueues();
            inSession(
                    OTHER,
                    sql -> {
                        sql.execute(change);
                        assertThat(only(sql, BOOKS)).as(change).startsWith("0");
                        sql.execute("ADMIN CHECK TABLE hot");
                    });
        }
        stopAndCheckBooks();
    }

    @Test
    void copyAddsRowsBesideTheHotOneAndRefersToIt() {
        inSession(
                OTHER,
                sql -> {
                    sql.execute(
                            "CREATE TABLE child (id int PRIMARY KEY, parent int REFERENCES hot)");
                    long queued = cluster.everCounted(QUEUED);
                    sql.copyIn("COPY hot FROM STDIN", "-1\t0\n100\t0\n");
                    assertThatThrownBy(() -> sql.copyIn("COPY hot FROM STDIN", "-2\t0\n0\t0\n"))
                            .isInstanceOfSatisfying(
                                    QuorateException.class,
                                    error -> assertThat(error.sqlState()).isEqualTo("23505"));
                    sql.copyIn("COPY child FROM STDIN", "1\t0\n2\t0\n");

                    assertThat(cluster.everCounted(QUEUED)).isGreaterThan(queued);
                    assertThat(only(sql, "SELECT count(*), (SELECT count(*) FROM child) FROM hot"))
                            .containsExactly("" + (CLIENTS + 3), "2");
                });
        stopAndCheckBooks();
    }

    private static List<List<Message>> read(HotFeed feed, SqlConversation sql) {
        return feed.judge(HotClient.texts(sql.execute(HotFeed.PEEK)));
    }

    private static int hotBalance(List<Message> transfer) {
        assertThat(transfer).hasSize(2);
        Map<String, String> row = transfer.getLast().row();
        assertThat(row).containsEntry("id", "0");
        return Integer.parseInt(row.getOrDefault("balance", ""));
    }

    private void startPayer(int account) {
        Cluster.Node node = cluster.node(LEADER);
        Env env = node.env();
        Promise<Boolean> done = new Promise<>();
        clients.add(done);
        Runnable payer =
                () -> {
                    try (SqlConversation sql = engines.converse(node)) {
                        while (!isStopping) {
                            sql.execute("BEGIN");
                            sql.execute(
                                    "UPDATE hot SET balance = balance - 1 WHERE id = " + account);
                            sql.execute("UPDATE hot SET balance = balance + 1 WHERE id = 0");
                            sql.execute("COMMIT");
                            commits++;
                        }
                    }
                    done.complete(true);
                };
        env.tasks().start("payer", payer);
    }

    private void awaitQueues() {
        long target = cluster.everCounted(QUEUED) + CLIENTS;
        long deadlineNanos = world.nowNanos() + TIMEOUT.toNanos();
        while (cluster.everCounted(QUEUED) < target) {
            assertThat(world.nowNanos()).as("prewrites queue").isLessThan(deadlineNanos);
            world.runFor(Duration.ofMillis(10));
        }
    }

    private void stopAndCheckBooks() {
        isStopping = true;
        assertThat(world.runUntil(() -> clients.stream().allMatch(Promise::isDone), TIMEOUT))
                .isTrue();
        inSession(LEADER, sql -> assertThat(only(sql, BOOKS)).containsExactly("0", "" + commits));
        assertThat(world.halts()).isEmpty();
    }

    private static List<String> only(SqlConversation sql, String query) {
        return HotClient.texts(sql.execute(query)).getFirst();
    }

    private void inSession(NodeId gateway, Consumer<SqlConversation> body) {
        Cluster.Node node = cluster.node(gateway);
        world.run(
                node.env(),
                () -> {
                    try (SqlConversation sql = engines.converse(node)) {
                        body.accept(sql);
                    }
                });
    }
}
