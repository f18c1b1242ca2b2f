package io.quorate.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tools.bank.SqlStates;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Clients on all nodes that pay into two accounts in different regions, each payment with a
/// ledger row. The books must balance, and agree with everything that a client was told.
public final class HotAccounts implements AutoCloseable {
    private static final int CLIENTS = 12;
    private static final int PAYMENTS_PER_BURST = 3;
    private static final Duration RETRY_PAUSE = Duration.ofMillis(20);

    /// Each balance is the sum of the payments' ids, so that no two errors cancel out.
    private static final String ADD =
            "UPDATE till SET balance = balance + %1$d, payment = %1$d WHERE id = %2$d";

    private static final String RECORD = "INSERT INTO payment VALUES (%d, %d)";

    /// A payment goes to account 1, or to both accounts.
    private static final String DIFFERENCES =
            """
            SELECT balance - (SELECT coalesce(sum(p.id), 0) FROM payment p WHERE p.till >= t.id)
            FROM till t\
            """;

    private final List<String> urls;
    private final Duration burstInterval;
    private final List<Thread> clients;
    private final AtomicLong ids = new AtomicLong();
    private final AtomicLong unanswered = new AtomicLong();
    private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
    private final Set<Long> refused = ConcurrentHashMap.newKeySet();

    /// The payments that clients have found in an account, also in transactions that failed.
    private final Set<Long> seen = ConcurrentHashMap.newKeySet();

    private volatile boolean isStopping;
    private volatile @Nullable Throwable failure;

    /// Creates the tables, and starts the clients.
    ///
    /// @param burstInterval all clients make a few payments together this often; zero for no pauses
    public HotAccounts(List<String> urls, Duration burstInterval) throws SQLException {
        this.urls = urls;
        this.burstInterval = burstInterval;
        for (String sql :
                List.of(
                        "CREATE TABLE till (id int PRIMARY KEY, balance bigint, payment bigint)",
                        "CREATE TABLE payment (id bigint PRIMARY KEY, till int REFERENCES till)",
                        "INSERT INTO till VALUES (1, 0, 0), (2, 0, 0)",
                        "ALTER TABLE till SPLIT AT (2)",
                        """
                        CREATE FUNCTION pay(amount bigint) RETURNS bigint AS $$
                        DECLARE
                            previous bigint;
                        BEGIN
                            SELECT payment INTO previous FROM till WHERE id = 1 FOR NO KEY UPDATE;
                            UPDATE till SET balance = balance + amount, payment = amount WHERE id = 1;
                            UPDATE till SET balance = balance + amount, payment = amount WHERE id = 2;
                            INSERT INTO payment VALUES (amount, 2);
                            RETURN previous;
                        END $$ LANGUAGE plpgsql\
                        """)) {
            Sql.execute(urls.getFirst(), sql);
        }
        clients = IntStream.range(0, CLIENTS).mapToObj(this::start).toList();
    }

    /// Waits until this many more payments are acknowledged.
    public void awaitPayments(int count) {
        int target = acknowledged.size() + count;
        Await.until(
                count + " more payments are acknowledged",
                () -> failure != null || acknowledged.size() >= target);
        checkClients();
    }

    /// Checks the books through one node, while the clients go on.
    public void check(String url) {
        Set<Long> required = new HashSet<>(acknowledged);
        Set<Long> read = new HashSet<>(seen);
        Await.until(
                url + " shows the books",
                () -> {
                    Set<Long> ledger = new HashSet<>(Sql.longs(url, "SELECT id FROM payment"));
                    assertThat(required.stream().filter(id -> !ledger.contains(id)))
                            .as("lost payments")
                            .isEmpty();
                    assertThat(read.stream().filter(id -> id != 0 && !ledger.contains(id)))
                            .as("payments that were read, but have not committed")
                            .isEmpty();
                    assertThat(refused.stream().filter(ledger::contains))
                            .as("refused payments in the ledger")
                            .isEmpty();
                    assertThat(Sql.longs(url, DIFFERENCES))
                            .as("the balances less their payments")
                            .containsExactly(0L, 0L);
                    return true;
                });
        checkClients();
    }

    @Override
    public void close() {
        isStopping = true;
        try {
            for (Thread client : clients) {
                client.join();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted before the clients had stopped", interrupted);
        }
        checkClients();
    }

    @Override
    public String toString() {
        return "%d payments acknowledged, %d refused, %d unanswered"
                .formatted(acknowledged.size(), refused.size(), unanswered.get());
    }

    private void checkClients() {
        Throwable thrown = failure;
        if (thrown != null) {
            throw new AssertionError("a client of the hot accounts failed", thrown);
        }
    }

    private Thread start(int number) {
        return Thread.ofPlatform()
                .daemon()
                .name("payer-" + number)
                .uncaughtExceptionHandler((_, thrown) -> failure = thrown)
                .start(() -> run(urls.get(number % urls.size())));
    }

    /// A client keeps to its node, so that every leader has clients of its own.
    private void run(String url) {
        while (!isStopping) {
            try (Connection connection = DriverManager.getConnection(url);
                    Statement statement = connection.createStatement()) {
                for (int count = 0; !isStopping; count++) {
                    if (count % PAYMENTS_PER_BURST == 0 && burstInterval.isPositive()) {
                        long nanos = burstInterval.toNanos();
                        LockSupport.parkNanos(nanos - Math.floorMod(System.nanoTime(), nanos));
                    }
                    pay(statement, ids.incrementAndGet());
                }
            } catch (SQLException error) {
                if (!SqlStates.isUnavailable(error) && !SqlStates.isConflict(error)) {
                    throw new AssertionError("no payment fails like this", error);
                }
                LockSupport.parkNanos(RETRY_PAUSE.toNanos());
            }
        }
    }

    private void pay(Statement statement, long id) throws SQLException {
        List<String> requests = requestsOf(id);
        for (int i = 0; i < requests.size(); i++) {
            try {
                if (statement.execute(requests.get(i))) {
                    try (ResultSet rows = statement.getResultSet()) {
                        assertThat(rows.next()).as(requests.get(i)).isTrue();
                        seen.add(rows.getLong(1));
                    }
                }
            } catch (SQLException error) {
                if (i < requests.size() - 1 || SqlStates.isRefusedCommit(error)) {
                    refused.add(id);
                } else {
                    unanswered.incrementAndGet();
                }
                throw error;
            }
        }
        acknowledged.add(id);
    }

    /// Only the last request of a payment can commit.
    private static List<String> requestsOf(long id) {
        String first = ADD.formatted(id, 1);
        String second = ADD.formatted(id, 2);
        return switch ((int) (id % 8)) {
            case 0, 1, 2 -> List.of("SELECT pay(" + id + ")");
            case 3, 4 -> List.of(String.join("; ", RECORD.formatted(id, 2), first, second));
            case 5 -> List.of("BEGIN", RECORD.formatted(id, 1), first, "COMMIT");
            case 6 -> List.of("BEGIN", first, second, RECORD.formatted(id, 2), "COMMIT");
            default ->
                    List.of(
                            "BEGIN",
                            "SELECT payment FROM till WHERE id = 1 FOR NO KEY UPDATE",
                            first,
                            RECORD.formatted(id, 1),
                            "COMMIT");
        };
    }
}
