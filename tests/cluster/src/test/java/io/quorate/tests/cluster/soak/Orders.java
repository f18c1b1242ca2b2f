package io.quorate.tests.cluster.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.cluster.Await;
import io.quorate.tests.cluster.Sql;
import io.quorate.tools.tpcc.PlacedOrder;
import io.quorate.tools.tpcc.Scale;
import io.quorate.tools.tpcc.Terminal;
import io.quorate.tools.tpcc.TransactionType;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/// The clients of `quorate tpcc`, two on each node, and what was acknowledged to them.
final class Orders {
    static final Scale SCALE = Scale.of(2, 20);

    /// With their keys' columns. The history has no key, and only grows.
    static final List<Table> TABLES =
            List.of(
                    new Table("tpcc_warehouse", 1),
                    new Table("tpcc_district", 2),
                    new Table("tpcc_customer", 3),
                    new Table("tpcc_history", 0),
                    new Table("tpcc_order", 3),
                    new Table("tpcc_new_order", 3),
                    new Table("tpcc_order_line", 4),
                    new Table("tpcc_item", 1),
                    new Table("tpcc_stock", 2));

    private static final int CLIENTS = 6;
    private static final Duration PERIOD = Duration.ofMillis(400);
    private static final long LOADED_PAYMENTS = 10L * SCALE.warehouses() * SCALE.customers();

    private final List<String> urls;
    private final Journal journal;
    private final Queue<PlacedOrder> placed = new ConcurrentLinkedQueue<>();
    private final AtomicLong payments = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();
    private final AtomicLong attempts = new AtomicLong();
    private final AtomicLongArray ordersByNode;

    /// @param keyColumns how many of its first columns are the primary key; 0 for a table that only gets inserts
    record Table(String name, int keyColumns) {}

    /// What had been acknowledged at some time.
    record Acknowledged(List<PlacedOrder> orders, long payments) {
        /// The id of a lost order would be given out again, so each row can stand for only one.
        void assertPresent(String url) throws SQLException {
            Set<PlacedOrder> stored = new HashSet<>();
            try (Connection connection = DriverManager.getConnection(url);
                    Statement statement = connection.createStatement();
                    ResultSet rows =
                            statement.executeQuery(
                                    "SELECT o_w_id, o_d_id, o_id, o_c_id, o_ol_cnt FROM tpcc_order")) {
                while (rows.next()) {
                    stored.add(
                            new PlacedOrder(
                                    rows.getInt(1),
                                    rows.getInt(2),
                                    rows.getInt(3),
                                    rows.getInt(4),
                                    rows.getInt(5)));
                }
            }
            List<PlacedOrder> lost = new ArrayList<>();
            for (PlacedOrder order : orders) {
                if (!stored.remove(order)) {
                    lost.add(order);
                }
            }
            assertThat(lost).as("lost orders").isEmpty();
            assertThat(storedPayments(url)).as("payments").isGreaterThanOrEqualTo(payments);
        }
    }

    Orders(List<String> urls, Journal journal) {
        this.urls = urls;
        this.journal = journal;
        ordersByNode = new AtomicLongArray(urls.size());
    }

    List<Activity> clients(SplittableRandom random) {
        List<Activity> clients = new ArrayList<>();
        for (int number = 0; number < CLIENTS; number++) {
            Client client = new Client(number, random.split());
            String name = "client %d on node %d".formatted(number, client.node + 1);
            clients.add(
                    new Activity(
                            name,
                            PERIOD,
                            journal,
                            () -> {
                                attempts.incrementAndGet();
                                client.step();
                            }));
        }
        return clients;
    }

    /// Waits until the clients have begun so many more transactions, or tried to.
    void awaitAttempts(int count) {
        long first = attempts.get();
        for (int made = 0; made < count; made++) {
            long wanted = first + made;
            Await.until("a client begins a transaction", () -> attempts.get() > wanted);
        }
    }

    long placedThrough(int node) {
        return ordersByNode.get(node);
    }

    Acknowledged acknowledged() {
        return new Acknowledged(List.copyOf(placed), payments.get());
    }

    /// After the clients have ended: only a transaction that failed can have committed without an acknowledgement.
    void assertNothingRepeated(String url) throws SQLException {
        long orders =
                Sql.longs(url, "SELECT count(*) FROM tpcc_order WHERE o_id > " + SCALE.customers())
                        .getFirst();
        long unacknowledged = orders - placed.size() + storedPayments(url) - payments.get();
        journal.count("transactions: committed without an answer", unacknowledged);
        assertThat(unacknowledged).isBetween(0L, failures.get());
    }

    private static long storedPayments(String url) throws SQLException {
        return Sql.longs(url, "SELECT count(*) FROM tpcc_history").getFirst() - LOADED_PAYMENTS;
    }

    private final class Client {
        private final int number;
        private final int node;
        private final SplittableRandom random;
        private @Nullable Terminal terminal;

        Client(int number, SplittableRandom random) {
            this.number = number;
            this.node = number % urls.size();
            this.random = random;
        }

        void step() throws SQLException {
            if (terminal == null) {
                terminal = new Terminal(urls.get(node), SCALE, number, random.nextLong());
            }
            try {
                count(terminal.runNext());
            } catch (SQLException | RuntimeException failure) {
                failures.incrementAndGet();
                Terminal failed = terminal;
                terminal = null;
                failed.close();
                throw failure;
            }
        }

        private void count(Terminal.Completed completed) {
            journal.count("transactions", 1);
            journal.count("transactions: retries after conflicts", completed.retries());
            if (completed.type() == TransactionType.PAYMENT) {
                payments.incrementAndGet();
            }
            if (completed.order().isPresent()) {
                placed.add(completed.order().get());
                ordersByNode.incrementAndGet(node);
                journal.count("transactions: new orders", 1);
            }
        }
    }
}
