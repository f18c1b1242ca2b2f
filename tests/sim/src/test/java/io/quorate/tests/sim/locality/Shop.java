package io.quorate.tests.sim.locality;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sim.DiskSpeed;
import io.quorate.sim.LinkQuality;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.tests.sim.SqlConversation;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/// A shop's database on three simulated nodes, with one client. Links have a fixed latency and nothing else takes time, so
/// the time that the client waits measures round trips independently of the product's counter.
final class Shop implements AutoCloseable {
    private static final long ROUND_TRIP_NANOS = 200_000;

    private static final List<String> TABLES =
            List.of("customers", "products", "orders", "lines", "profiles");

    /// Customer `c` has the orders `c`, `c + 100` and so on, and each order has five lines.
    private static final String SCHEMA =
            """
            CREATE TABLE customers (id int PRIMARY KEY, email text UNIQUE, balance int)
            CREATE TABLE products (id int PRIMARY KEY, category int, price int, stock int)
            CREATE INDEX ON products (category)
            CREATE TABLE orders (id serial PRIMARY KEY, customer int REFERENCES customers, total int)
            CREATE INDEX ON orders (customer)
            CREATE TABLE lines (order_id int REFERENCES orders ON DELETE CASCADE, line int, \
            product int REFERENCES products, quantity int, PRIMARY KEY (order_id, line))
            INSERT INTO customers SELECT i, 'c' || i || '@example.com', 0 FROM generate_series(1, 500) i
            INSERT INTO products SELECT i, i % 100, i, 1000 FROM generate_series(1, 1000) i
            INSERT INTO orders (customer, total) SELECT 1 + i % 100, 0 FROM generate_series(0, 999) i
            INSERT INTO lines SELECT o, l, 1 + (o * 7 + l * 131) % 1000, 1 \
            FROM generate_series(1, 1000) o, generate_series(1, 5) l
            CREATE TABLE profiles (id int PRIMARY KEY, visits int, updated_at timestamptz)
            INSERT INTO profiles SELECT i, 0 FROM generate_series(1, 100) i
            CREATE FUNCTION touch() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.updated_at := now(); RETURN NEW; END'
            CREATE TRIGGER touch BEFORE UPDATE ON profiles FOR EACH ROW EXECUTE FUNCTION touch()
            CREATE FUNCTION transfer(payer int, payee int, amount int) RETURNS void LANGUAGE plpgsql AS 'BEGIN \
            UPDATE customers SET balance = balance - amount WHERE id = payer; \
            UPDATE customers SET balance = balance + amount WHERE id = payee; \
            INSERT INTO orders (customer, total) VALUES (payer, amount); END'
            ANALYZE
            """;

    private static final String EMPTY_SCHEMA = "CREATE TABLE orders (id int)";

    enum Placement {
        /// The client's node leads the one region and the oracle.
        NEAR,
        /// Another node leads both.
        FAR,
        /// Every table and index is split, and their leaders are spread over the nodes.
        SCATTERED
    }

    /// @param counted by the product
    /// @param timed the simulated time, in round trips
    record Cost(long counted, double timed) {}

    private final SimWorld world = new SimWorld(1);
    private final Engines engines;
    private final Cluster cluster;
    private final Connection owner;
    private Connection client;

    private record Connection(Env env, SqlConversation sql) {}

    Shop(Placement placement) {
        this(placement, SCHEMA, TABLES, true);
    }

    /// One whose tables are yet to be made.
    static Shop empty(Placement placement) {
        return new Shop(placement, EMPTY_SCHEMA, List.of(), true);
    }

    /// Returns an empty shop without garbage collection, for tests of [#regionRequests]. A round of
    /// collection reads the regions of all tables, and those reads would be counted too.
    static Shop withoutCollector(Placement placement) {
        return new Shop(placement, EMPTY_SCHEMA, List.of(), false);
    }

    private Shop(Placement placement, String schema, List<String> tables, boolean collects) {
        engines = collects ? new Engines() : new Engines(null);
        cluster = new Cluster(world, engines::start);
        if (!collects) {
            cluster.collectNoGarbage();
        }
        long oneWay = ROUND_TRIP_NANOS / 2;
        world.network().quality(new LinkQuality(oneWay, oneWay, 0, 0, 0, 0));
        Cluster.NODES.forEach(node -> world.machine(node).diskSpeed(new DiskSpeed(0, 0, 0)));
        assertThat(world.runUntil(cluster::isOpen, Duration.ofMinutes(1))).isTrue();
        Cluster.Node any = cluster.node(Cluster.NODES.getFirst());
        world.run(any.env(), () -> any.tso().oracle().next());
        NodeId oracle = any.tso().leader();
        owner = connect(oracle);
        schema.lines().forEach(statement -> ask(owner, statement));
        ask(owner, "ALTER TABLE orders TRANSFER LEADER TO " + oracle.value());
        place(tables, placement);
        client = connect(placement == Placement.NEAR ? oracle : after(oracle));
    }

    void place(List<String> tables, Placement placement) {
        if (placement == Placement.SCATTERED) {
            tables.forEach(
                    table -> ask(owner, "ALTER TABLE " + table + " SPLIT AT RANDOM 2 SEED 1"));
            tables.forEach(table -> ask(owner, "ALTER TABLE " + table + " SCATTER"));
        }
        world.runFor(Duration.ofSeconds(3));
    }

    /// The client connects to the next node.
    void moveClient() {
        client = connect(after(gateway()));
    }

    private static NodeId after(NodeId node) {
        return new NodeId(node.value() % Cluster.NODES.size() + 1);
    }

    private Connection connect(NodeId id) {
        Cluster.Node node = cluster.node(id);
        return new Connection(node.env(), world.call(node.env(), () -> engines.converse(node)));
    }

    /// Of the oracle, and unless they are scattered of the tables.
    NodeId leader() {
        return owner.env().node();
    }

    long counter(String metric) {
        return client.env().metrics().counter(metric).sum();
    }

    /// The reads and commands that the regions of all nodes have served.
    long regionRequests() {
        return Cluster.NODES.stream()
                .map(node -> cluster.node(node).env().metrics())
                .mapToLong(metrics ->
                        metrics.counter("quorate_region_reads_total").sum()
                                + metrics.counter("quorate_region_commands_total").sum())
                .sum();
    }

    /// A session on the client's node.
    <T> T converse(Function<SqlConversation, T> work) {
        Connection connection = connect(gateway());
        return world.call(
                connection.env(),
                () -> {
                    try (SqlConversation sql = connection.sql()) {
                        return work.apply(sql);
                    }
                });
    }

    /// Lets time pass inside [#converse].
    void pause(Duration time) {
        Cancellation.sleep(client.env(), time.toNanos());
    }

    private NodeId gateway() {
        return client.env().node();
    }

    long roundTrips() {
        return world.call(client.env(), client.sql()::roundTrips);
    }

    /// The rows of a statement of the client.
    List<String> ask(String statement) {
        return ask(client, statement);
    }

    /// The error of a statement of the client, which must fail.
    ErrorCode errorOf(String statement) {
        return world.call(
                client.env(),
                () ->
                        assertThrows(QuorateException.class, () -> client.sql().execute(statement))
                                .code());
    }

    /// As [#ask], for a statement that waits while others [run elsewhere][#runElsewhere].
    List<String> askDuring(String statement, String... others) {
        owner.env()
                .tasks()
                .start(
                        "elsewhere",
                        () -> {
                            Cancellation.sleep(owner.env(), 10 * ROUND_TRIP_NANOS);
                            Arrays.stream(others).forEach(owner.sql()::execute);
                        });
        return ask(statement);
    }

    /// The SQLSTATE of a statement of the client; empty if it succeeds.
    String failureOf(String statement) {
        return failureOf(client, statement);
    }

    /// The same in the session of [#runElsewhere].
    String failureElsewhere(String statement) {
        return failureOf(owner, statement);
    }

    private String failureOf(Connection connection, String statement) {
        return world.call(
                connection.env(),
                () -> {
                    try {
                        connection.sql().execute(statement);
                        return "";
                    } catch (QuorateException error) {
                        return error.code().sqlState();
                    }
                });
    }

    /// Runs a statement in a session on the oracle's node.
    void runElsewhere(String statement) {
        ask(owner, statement);
    }

    private List<String> ask(Connection connection, String statement) {
        return world.call(connection.env(), () -> connection.sql().execute(statement)).stream()
                .map(row ->
                        Arrays.stream(row).map(String::valueOf).collect(Collectors.joining("|")))
                .toList();
    }

    /// @param requests each the statements up to a Sync
    Cost measure(List<List<String>> requests) {
        // The oracle's node owns the sequence, as it does when most clients are there.
        ask(owner, "SELECT nextval('orders_id_seq')");
        // Earlier commits finish in the background.
        world.runFor(Duration.ofMillis(20));
        return world.call(
                client.env(),
                () -> {
                    long counted = client.sql().roundTrips();
                    long nanos = world.nowNanos();
                    requests.forEach(client.sql()::pipeline);
                    return new Cost(
                            client.sql().roundTrips() - counted,
                            (double) (world.nowNanos() - nanos) / ROUND_TRIP_NANOS);
                });
    }

    @Override
    public void close() {
        world.close();
    }
}
