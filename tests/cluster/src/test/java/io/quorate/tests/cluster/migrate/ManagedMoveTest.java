package io.quorate.tests.cluster.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.server.cli.admin.ConnectionUrl;
import io.quorate.testing.LongTier;
import io.quorate.tests.cluster.Await;
import io.quorate.tests.cluster.Sql;
import io.quorate.tests.cluster.Subprocess;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The guide's move, reversal and revert, from a [ManagedServer] into three processes. An application writes all the time through
/// PgBouncer, which holds it up during each of the two stops.
///
/// It prints each stop with the times of the command's lines. On a quiet machine, `-Dquorate.stopSeconds=10` also limits them.
@LongTier
final class ManagedMoveTest {
    private static final int STOP_SECONDS_MAX =
            Integer.getInteger("quorate.stopSeconds", Integer.MAX_VALUE);

    private static final String SHOP =
            """
            GRANT CREATE ON SCHEMA public TO app; SET ROLE app;
            CREATE TABLE customer (id int PRIMARY KEY, name text NOT NULL UNIQUE, spent int8 NOT NULL DEFAULT 0);
            INSERT INTO customer SELECT n, 'Customer ' || n FROM generate_series(1, 20000) n;
            CREATE TABLE sale (id bigserial PRIMARY KEY, customer int NOT NULL REFERENCES customer, amount int NOT NULL,
                seller text NOT NULL DEFAULT current_user, sold timestamptz NOT NULL DEFAULT now());
            CREATE INDEX ON sale (customer);
            ALTER TABLE sale ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
            CREATE POLICY own ON sale USING (seller = current_user)
            """;

    private static final String PROVIDER =
            """
            CREATE SCHEMA provider; CREATE TABLE provider.heartbeat (id serial PRIMARY KEY, beat timestamptz DEFAULT now());
            GRANT USAGE ON SCHEMA provider TO admin; GRANT SELECT ON provider.heartbeat TO admin
            """;

    private static final String IMBALANCE =
            "SELECT (SELECT sum(spent) FROM customer) - (SELECT sum(amount) FROM sale)";

    private final List<String> options = new ArrayList<>();

    @Test
    void theApplicationMovesAndReturnsWithoutAnError(@TempDir Path home, @TempDir Path data)
            throws Exception {
        try (ManagedServer source = new ManagedServer(home);
                NodeProcesses nodes =
                        new NodeProcesses(QuorateCommand.class.getName(), 3, data, null)) {
            String from = source.url("shop");
            String to = nodes.urls().getFirst().replace("/quorate?", "/shop?") + "&password=other";
            Sql.execute(source.url("postgres"), "CREATE DATABASE shop");
            Sql.execute(from, SHOP);
            Sql.execute(source.providerUrl("shop"), PROVIDER);
            Sql.execute(nodes.urls().getFirst(), "ALTER ROLE quorate PASSWORD 'other'");
            List<String> hosts =
                    nodes.urls().stream()
                            .map(url -> ConnectionUrl.parse(url).hosts().getFirst())
                            .toList();
            options.addAll(source.options("shop"));
            options.add("--url=postgresql://quorate:other@" + String.join(",", hosts));
            options.add("--exclude-schema=provider");
            String route = "shop = host=127.0.0.1 pool_mode=transaction port=";
            String toPostgres = route + source.port();
            String toQuorate = route + hosts.getFirst().replaceFirst(".*:", "");

            List<Duration> stops = new ArrayList<>();
            Application application;
            try (Pooler pooler = new Pooler(home, "app", ManagedServer.PASSWORD, toPostgres)) {
                application = new Application(pooler.port());
                try (application) {
                    application.awaitSales();
                    migrate("check", "--reverse");
                    migrate("start");
                    Sql.execute(to, "ALTER ROLE app PASSWORD '" + ManagedServer.PASSWORD + "'");
                    migrate("verify", "--reverse");
                    Sql.execute(
                            source.providerUrl("shop"),
                            "INSERT INTO provider.heartbeat DEFAULT VALUES");
                    stops.add(application.stopFor(pooler, toQuorate, "finish", "--reverse"));

                    long last = Sql.longs(to, "SELECT max(id) FROM sale").getFirst();
                    Await.until(
                            "PostgreSQL follows",
                            () -> Sql.longs(from, "SELECT max(id) FROM sale").getFirst() > last);
                    assertThat(Sql.longs(from, IMBALANCE)).containsExactly(0L);
                    stops.add(application.stopFor(pooler, toPostgres, "revert"));
                }
            }
            assertThat(application.errors).isEmpty();
            assertThat(Sql.longs(from, "SELECT id FROM sale ORDER BY id"))
                    .isEqualTo(application.sales.stream().sorted().toList());
            assertThat(Sql.longs(from, IMBALANCE)).containsExactly(0L);
            for (String side : List.of(from, to)) {
                assertThat(
                                Sql.longs(
                                        side,
                                        "SELECT 1 FROM pg_replication_slots UNION ALL SELECT 2 FROM pg_publication UNION ALL SELECT 3 FROM pg_subscription"))
                        .isEmpty();
            }
            assertThat(nodes.halts()).isEmpty();
            assertThat(stops)
                    .allSatisfy(stop ->
                            assertThat(stop)
                                    .isLessThanOrEqualTo(Duration.ofSeconds(STOP_SECONDS_MAX)));
        }
    }

    /// Runs a step that must succeed, and returns its lines with the time of each.
    private String migrate(String... step) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("migrate"));
        arguments.addAll(List.of(step));
        arguments.addAll(options);
        List<String> timed = new ArrayList<>();
        long start = System.nanoTime();
        try (Subprocess command =
                new Subprocess(
                        new ProcessBuilder(
                                NodeProcesses.commandLine(
                                        QuorateCommand.class.getName(), arguments)))) {
            Await.until(
                    step[0] + " ends",
                    600,
                    () -> {
                        boolean hasEnded = !command.isAlive();
                        long millis = Duration.ofNanos(System.nanoTime() - start).toMillis();
                        command.output()
                                .lines()
                                .skip(timed.size())
                                .forEach(line -> timed.add("%6d ms: %s".formatted(millis, line)));
                        return hasEnded;
                    });
            assertThat(command.awaitExit(0)).doesNotContain("has stopped", "Copying public");
        }
        return String.join("\n", timed);
    }

    /// Four clients that each keep one connection to the pooler, and retry nothing.
    private final class Application implements AutoCloseable {
        private static final int CLIENTS = 4;
        private static final Duration THINK_TIME = Duration.ofMillis(40);

        /// The ids whose commits were acknowledged.
        private final Queue<Long> sales = new ConcurrentLinkedQueue<>();

        private final Queue<SQLException> errors = new ConcurrentLinkedQueue<>();
        private final AtomicLong longestNanos = new AtomicLong();
        private final List<Thread> clients;
        private volatile boolean isClosed;

        Application(int port) {
            String url =
                    "jdbc:postgresql://127.0.0.1:%d/shop?user=app&password=%s&prepareThreshold=0"
                            .formatted(port, ManagedServer.PASSWORD);
            clients =
                    IntStream.range(0, CLIENTS)
                            .mapToObj(client ->
                                    Thread.ofPlatform().daemon().start(() -> sell(url, client)))
                            .toList();
        }

        /// Runs a step while the pooler holds the clients up, and returns the longest time that a transaction took.
        Duration stopFor(Pooler pooler, String route, String... step) throws IOException {
            longestNanos.set(0);
            pooler.pause();
            String report = migrate(step);
            pooler.resume(route);
            awaitSales();
            Duration stop = Duration.ofNanos(longestNanos.get());
            System.out.printf(
                    "%s stopped the application for %d ms%n%s%n", step[0], stop.toMillis(), report);
            return stop;
        }

        void awaitSales() {
            int wanted = sales.size() + 300;
            Await.until("the application sells", () -> sales.size() >= wanted || !errors.isEmpty());
            assertThat(errors).isEmpty();
        }

        private void sell(String url, int client) {
            try (Connection connection = DriverManager.getConnection(url);
                    Statement statement = connection.createStatement()) {
                connection.setAutoCommit(false);
                for (int n = client; !isClosed; n += CLIENTS) {
                    long start = System.nanoTime();
                    int customer = 1 + n % 20_000;
                    statement.execute(
                            "UPDATE customer SET spent = spent + 5 WHERE id = " + customer);
                    try (ResultSet row =
                            statement.executeQuery(
                                    "INSERT INTO sale (customer, amount) VALUES (%d, 5) RETURNING id"
                                            .formatted(customer))) {
                        row.next();
                        long id = row.getLong(1);
                        connection.commit();
                        sales.add(id);
                    }
                    longestNanos.accumulateAndGet(System.nanoTime() - start, Math::max);
                    LockSupport.parkNanos(THINK_TIME.toNanos());
                }
            } catch (SQLException failure) {
                errors.add(failure);
            }
        }

        @Override
        public void close() {
            isClosed = true;
            Await.until("the clients end", 180, () -> clients.stream().noneMatch(Thread::isAlive));
        }
    }
}
