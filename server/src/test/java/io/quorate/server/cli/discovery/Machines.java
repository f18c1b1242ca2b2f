package io.quorate.server.cli.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.MachineEnv;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Turns;
import io.quorate.common.internal.Components;
import io.quorate.server.net.PeerTls;
import io.quorate.server.net.TcpNetwork;
import io.quorate.server.node.NodeFaults;
import io.quorate.server.node.QuorateNode;
import io.quorate.server.node.SharedHeap;
import io.quorate.server.node.StorageConfig;
import io.quorate.tools.bank.cluster.FreePorts;
import io.quorate.tools.bank.cluster.JdbcUrls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Nodes in this process that start as `quorate node` does. Each runs on a numbered machine, which has a loopback address and a directory.
final class Machines implements AutoCloseable {
    private static final long CLUSTER = Addresses.clusterId("quorate");
    private static final Guest GUEST = new Guest(CLUSTER, PeerTls.NONE);
    private static final long PATIENCE_SECONDS = 90;

    private final Path directory;
    private final List<Integer> ports = FreePorts.take(8);
    private final Turns turns = Turns.ofThisProcess();
    private final Map<Integer, Run> runs = new TreeMap<>();
    private final List<Throwable> halts = new CopyOnWriteArrayList<>();
    private final MachineEnv.Halt onHalt = (_, _, cause) -> halts.add(cause);

    private record Run(
            Cancellation cancellation, Components parts, CompletableFuture<QuorateNode> node) {}

    Machines(Path directory) throws IOException {
        this.directory = directory;
    }

    /// Starts the machine's node with `--join` and the addresses of those machines, without waiting.
    void join(int machine, int... seeds) {
        start(machine, null, Map.of(), addresses(seeds));
    }

    /// As [#join], with `--id`.
    void joinAs(int machine, int id, int... seeds) {
        start(machine, new NodeId(id), Map.of(), addresses(seeds));
    }

    /// Starts it with `--id`, and the first three machines as `--peers`.
    void startWithPeers(int machine, int id) {
        start(machine, new NodeId(id), firstPeers(), List.of());
    }

    /// Returns what a start with `--id` and `--peers` knows before it opens a node.
    NodeIdentity.Found findWithPeers(int machine, int id) {
        return find(data(machine), flags(machine, new NodeId(id), firstPeers(), List.of()));
    }

    boolean init(Duration timeout, int... machines) {
        return initAs(15, timeout, machines);
    }

    boolean initAs(int postgresVersion, Duration timeout, int... machines) {
        return new Initializer(GUEST, addresses(machines), postgresVersion).run(timeout);
    }

    /// Waits until the machine's node has started.
    QuorateNode node(int machine) {
        return runs.get(machine).node().orTimeout(PATIENCE_SECONDS, TimeUnit.SECONDS).join();
    }

    void awaitReady(int... machines) {
        for (int machine : machines) {
            await(
                    "machine " + machine + " is ready",
                    () -> node(machine).monitor().whyNotReady() == null);
        }
    }

    void stop(int... machines) {
        for (int machine : machines) {
            Run run = runs.remove(machine);
            run.cancellation().cancel("the machine stops");
            run.node()
                    .orTimeout(PATIENCE_SECONDS, TimeUnit.SECONDS)
                    .exceptionally(_ -> null)
                    .join();
            run.parts().stop();
        }
    }

    Path data(int machine) {
        return directory.resolve("machine-" + machine);
    }

    void moveData(int from, int to) throws IOException {
        Files.move(data(from), data(to));
    }

    void copyData(int from, int to) throws IOException {
        try (Stream<Path> files = Files.walk(data(from))) {
            for (Path file : files.toList()) {
                Files.copy(file, data(to).resolve(data(from).relativize(file)));
            }
        }
    }

    void wipe(int machine) throws IOException {
        Files.move(data(machine), Files.createTempDirectory(directory, "lost").resolve("data"));
    }

    String url(int machine) {
        return JdbcUrls.ofLoopbackPort(node(machine).port());
    }

    Connection connect(int machine) throws SQLException {
        return DriverManager.getConnection(url(machine));
    }

    /// Returns the number of changed rows.
    int update(int machine, String sql) throws SQLException {
        try (Connection connection = connect(machine);
                Statement statement = connection.createStatement()) {
            return statement.executeUpdate(sql);
        }
    }

    static void await(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        while (!condition.getAsBoolean()) {
            assertThat(deadline - System.nanoTime()).as(what).isPositive();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
        }
    }

    @Override
    public void close() {
        List.copyOf(runs.keySet()).forEach(this::stop);
        assertThat(halts).isEmpty();
    }

    private List<InetSocketAddress> addresses(int... machines) {
        return IntStream.of(machines)
                .mapToObj(machine -> Addresses.parse("127.0.0.1:" + ports.get(machine - 1)))
                .toList();
    }

    private Map<NodeId, InetSocketAddress> firstPeers() {
        Map<NodeId, InetSocketAddress> peers = new TreeMap<>();
        addresses(1, 2, 3).forEach(address -> peers.put(new NodeId(peers.size() + 1), address));
        return peers;
    }

    private NodeIdentity.Flags flags(
            int machine,
            NodeId id,
            Map<NodeId, InetSocketAddress> peers,
            List<InetSocketAddress> join) {
        InetSocketAddress listen =
                new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), ports.get(machine - 1));
        return new NodeIdentity.Flags(id, listen, Addresses.text(listen), null, peers, join, null);
    }

    private void start(
            int machine,
            NodeId id,
            Map<NodeId, InetSocketAddress> peers,
            List<InetSocketAddress> join) {
        NodeIdentity.Flags flags = flags(machine, id, peers, join);
        Run run = new Run(new Cancellation(), new Components(), new CompletableFuture<>());
        runs.put(machine, run);
        run.node().completeAsync(() -> open(data(machine), flags, run), Thread::startVirtualThread);
    }

    private QuorateNode open(Path data, NodeIdentity.Flags flags, Run run) {
        Env waiting = MachineEnv.of(TcpNetwork.UNNUMBERED, data, null, turns, onHalt);
        NodeIdentity.Found found = run.cancellation().call(waiting, () -> find(data, flags));
        NodeId self = found.self().id();
        TcpNetwork network =
                new TcpNetwork(self, CLUSTER, flags.listen(), Map.of(), PeerTls.NONE, null);
        run.parts().onStop(network::close);
        Env env = MachineEnv.of(self, data, network, turns, onHalt);
        network.attach(env);
        run.parts()
                .add(
                        new AddressBook(env, network, found.directory(), flags, GUEST),
                        AddressBook::close);
        QuorateNode node =
                new QuorateNode(
                        env,
                        CLUSTER,
                        found.self(),
                        found.directory(),
                        NodeFaults.NONE,
                        SharedHeap.of(4),
                        20,
                        StorageConfig.STANDARD);
        run.parts().onStop(node::close);
        try {
            new OrderedVersion(env.disk()).apply(node, () -> {});
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        node.listen(new InetSocketAddress(flags.listen().getAddress(), 0));
        return node;
    }

    private NodeIdentity.Found find(Path data, NodeIdentity.Flags flags) {
        try {
            return new NodeIdentity(data, flags, GUEST, onHalt).find();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
