package io.quorate.server.training;

import io.quorate.common.env.MachineEnv.Halt;
import io.quorate.server.monitor.MetricsPage;
import io.quorate.server.net.http.HttpListener;
import io.quorate.server.node.QuorateNode;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Proxy;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs typical first statements, concurrent transactions, an application's statements and
/// migrations on three nodes. Clients connect to all nodes, so most statements are forwarded. The run
/// may be unattended on a shared machine, so the superuser has a random password and the cluster a
/// random id.
public final class TrainingRun {
    private static final Logger log = LoggerFactory.getLogger(TrainingRun.class);
    private static final int NODES = 3;
    private static final String SCRAPE =
            "GET /metrics HTTP/1.1\r\nAccept-Encoding: gzip\r\nConnection: close\r\n\r\n";

    /// Rounds of `load.sql` for each round that a protocol makes of `application.sql`, and for each
    /// run of `migration.sql`.
    private static final int LOAD_ROUNDS_PER_APPLICATION_ROUND = 20;

    /// On a busy machine the nodes can lose their leaders. More failed rounds than this end the run.
    private static final int FAILURES_MAX = 100;

    /// Lost connections, conflicts, a lack of resources, and unavailable nodes.
    private static final String TRANSIENT_STATES = "(08|40|53|57)...";

    /// One client for each: the ways in which drivers send statements.
    private static final List<Protocol> PROTOCOLS =
            List.of(
                    new Protocol("prepareThreshold=1&binaryTransfer=false", false),
                    new Protocol("prepareThreshold=1&binaryTransfer=false", false),
                    new Protocol("prepareThreshold=1&binaryTransfer=false", false),
                    new Protocol("prepareThreshold=1", true),
                    new Protocol("prepareThreshold=0", false),
                    new Protocol("preferQueryMode=simple", false));

    private final String password = UUID.randomUUID().toString();
    private final long clusterId = new SecureRandom().nextLong(1, Long.MAX_VALUE);
    private final AtomicInteger failures = new AtomicInteger();
    private final Halt onHalt;
    private final Consumer<QuorateNode> awaitReady;

    private record Protocol(String urlOptions, boolean isTyped) {}

    public TrainingRun(Halt onHalt, Consumer<QuorateNode> awaitReady) {
        this.onHalt = onHalt;
        this.awaitReady = awaitReady;
    }

    /// @param data an empty directory
    /// @param rounds of `load.sql`, by all clients together
    public void run(Path data, int rounds)
            throws IOException, SQLException, InterruptedException, ExecutionException {
        try (TcpCluster cluster = new TcpCluster(NODES, data, clusterId, onHalt)) {
            for (QuorateNode node : cluster.nodes()) {
                node.setInitialPassword(password, false);
                node.listen(TcpCluster.loopback(0));
            }
            cluster.nodes().forEach(awaitReady);
            List<Integer> ports = cluster.nodes().stream().map(QuorateNode::port).toList();
            try (Connection connection = connect(ports.getFirst(), "")) {
                runScript(connection, "first-statements.sql");
                readMetadata(connection.getMetaData());
                runScript(connection, "load-tables.sql");
                runScript(connection, "application-tables.sql");
            }
            scrape(cluster.nodes().getFirst());
            runLoad(ports, rounds);
            int applicationRounds = Math.ceilDiv(rounds, LOAD_ROUNDS_PER_APPLICATION_ROUND);
            runApplication(ports, applicationRounds);
            runMigrations(ports, applicationRounds);
            handOver(cluster.nodes());
        }
    }

    /// Loads the classes of a change of leaders, for which all clients would wait in a node's first drain or failover.
    private void handOver(List<QuorateNode> nodes) throws InterruptedException, ExecutionException {
        QuorateNode leader =
                nodes.stream()
                        .filter(node -> node.monitor().whyNotPrimary() == null)
                        .findFirst()
                        .orElse(nodes.getFirst());
        leader.resign();
        runLoad(
                nodes.stream().filter(node -> !node.equals(leader)).map(QuorateNode::port).toList(),
                PROTOCOLS.size());
    }

    /// Loads the classes of HTTP and of the metrics page, for which a node's first scrape would wait.
    private static void scrape(QuorateNode node) throws IOException {
        MetricsPage page = new MetricsPage();
        try (HttpListener http =
                        new HttpListener(
                                TcpCluster.loopback(0),
                                null,
                                request -> page.render(node.monitor(), request.header("accept")));
                Socket client = new Socket(Proxy.NO_PROXY)) {
            client.connect(http.address());
            client.getOutputStream().write(SCRAPE.getBytes(StandardCharsets.US_ASCII));
            client.getInputStream().transferTo(OutputStream.nullOutputStream());
        }
    }

    private void runLoad(List<Integer> ports, int rounds)
            throws InterruptedException, ExecutionException {
        AtomicInteger roundsLeft = new AtomicInteger(rounds);
        List<Callable<Integer>> clients = new ArrayList<>();
        for (Protocol protocol : PROTOCOLS) {
            int port = ports.get(clients.size() % ports.size());
            clients.add(() -> runClient(port, protocol, "load.sql", roundsLeft));
        }
        int completed = 0;
        try (ExecutorService threads = Executors.newFixedThreadPool(clients.size())) {
            for (Future<Integer> client : threads.invokeAll(clients)) {
                completed += client.get();
            }
        }
        log.info("training ended rounds={} failures={}", completed, failures.get());
    }

    /// Runs the rounds of `application.sql` in each protocol.
    private void runApplication(List<Integer> ports, int rounds) throws SQLException {
        int client = 0;
        for (Protocol protocol : PROTOCOLS.stream().distinct().toList()) {
            runClient(
                    ports.get(client++ % NODES),
                    protocol,
                    "application.sql",
                    new AtomicInteger(rounds));
        }
    }

    /// Returns the number of rounds that it completed.
    private int runClient(int port, Protocol protocol, String script, AtomicInteger roundsLeft)
            throws SQLException {
        int completed = 0;
        while (roundsLeft.get() > 0) {
            try (Connection connection = connect(port, protocol.urlOptions())) {
                LoadClient client =
                        new LoadClient(connection, script, protocol.isTyped(), System.nanoTime());
                for (; roundsLeft.getAndDecrement() > 0; completed++) {
                    client.runRound();
                }
            } catch (SQLException error) {
                if (!countTransient(error)) {
                    roundsLeft.set(0);
                    throw error;
                }
            }
        }
        return completed;
    }

    /// Runs `migration.sql` through each node in turn.
    private void runMigrations(List<Integer> ports, int rounds) throws SQLException {
        for (int round = 0; round < rounds; round++) {
            try (Connection connection = connect(ports.get(round % NODES), "")) {
                runScript(connection, "migration.sql");
            } catch (SQLException error) {
                if (!countTransient(error)) {
                    throw error;
                }
            }
        }
    }

    /// Logs and counts a transient failure. Returns false if the error must end the run.
    private boolean countTransient(SQLException error) {
        boolean isTransient = String.valueOf(error.getSQLState()).matches(TRANSIENT_STATES);
        if (!isTransient || failures.incrementAndGet() > FAILURES_MAX) {
            return false;
        }
        log.warn("training round failed reason=\"{}\"", error.getMessage());
        return true;
    }

    private Connection connect(int port, String urlOptions) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + port + "/quorate?" + urlOptions,
                "quorate",
                password);
    }

    private static void runScript(Connection connection, String name) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            for (String sql : Scripts.statements(name)) {
                statement.execute(sql);
            }
        }
    }

    private static void readMetadata(DatabaseMetaData database) throws SQLException {
        readAll(database.getTables(null, "public", "%", null));
        readAll(database.getColumns(null, "public", "%", "%"));
        readAll(database.getIndexInfo(null, "public", "purchase", false, false));
    }

    private static void readAll(ResultSet rows) throws SQLException {
        try (rows) {
            while (rows.next()) {
                rows.getString(1);
            }
        }
    }
}
