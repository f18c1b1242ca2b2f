package io.quorate.embedded;

import io.quorate.common.env.NodeId;
import io.quorate.common.env.Turns;
import io.quorate.region.SplitConfig;
import io.quorate.server.internal.fault.FaultInjector;
import io.quorate.server.node.ClusterPostgresVersion;
import io.quorate.server.node.SharedHeap;
import io.quorate.server.node.StorageConfig;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.postgresql.ds.PGSimpleDataSource;

/// Three nodes in this JVM that fail on command. Clients connect over loopback with any PostgreSQL driver, as the
/// superuser `quorate` without a password.
///
/// ```
/// try (QuorateCluster cluster = QuorateCluster.start()) {
///     DataSource database = cluster.dataSource();
///     int node = cluster.killLeaderOf("account");
///     cluster.restart(node);
/// }
/// ```
///
/// Nodes are numbered from 1. Any thread may call any method. Failures are [IllegalStateException]s.
public final class QuorateCluster implements AutoCloseable {
    public static final int NODES = 3;
    public static final String USER = "quorate";
    public static final String DATABASE = "quorate";

    private static final long STORAGE_BYTES = 128L << 20;
    private static final long SPLIT_ROUND_NANOS = 100_000_000L;
    private static final long MERGE_IDLE_NANOS = 1_000_000_000L;
    private static final long RECOVERY_NANOS_MAX = 60_000_000_000L;
    private static final long POLL_NANOS = 20_000_000L;

    private final Path directory;
    private final boolean isTemporary;
    private final FaultyNetwork network = new FaultyNetwork();
    private final FaultInjector injector = new FaultInjector();
    private final ArmedFaults faults = new ArmedFaults();
    private final List<EmbeddedNode> nodes = new ArrayList<>();
    private final Queue<IllegalStateException> halts = new ConcurrentLinkedQueue<>();
    private volatile String database = DATABASE;
    private boolean isClosed;

    /// @param directory where the data is kept across runs; null for a temporary one that [#close] deletes
    /// @param regionBytes the size at which a region splits
    /// @param postgresVersion the version of PostgreSQL, 15 or 18, that all databases of a new cluster have
    public record Options(@Nullable Path directory, long regionBytes, int postgresVersion) {
        public static final Options DEFAULT =
                new Options(null, SplitConfig.STANDARD.regionBytesMax());

        public Options {
            ClusterPostgresVersion.check(postgresVersion);
        }

        public Options(@Nullable Path directory, long regionBytes) {
            this(directory, regionBytes, ClusterPostgresVersion.DEFAULT);
        }

        public Options withPostgresVersion(int major) {
            return new Options(directory, regionBytes, major);
        }

        public Options withDirectory(Path kept) {
            return new Options(kept, regionBytes, postgresVersion);
        }

        public Options withRegionBytes(long bytes) {
            return new Options(directory, bytes, postgresVersion);
        }
    }

    /// Starts a cluster on a temporary directory, and returns when it answers.
    public static QuorateCluster start() {
        return start(Options.DEFAULT);
    }

    public static QuorateCluster start(Options options) {
        return start(options, (_, network) -> network);
    }

    /// @param transport wraps the network of each node
    static QuorateCluster start(Options options, EmbeddedNode.Transport transport) {
        QuorateCluster cluster = new QuorateCluster(options, transport);
        try {
            boolean isNew =
                    cluster.nodes.stream()
                            .noneMatch(node ->
                                    Files.exists(cluster.directory.resolve(node.id().toString())));
            cluster.recover();
            if (options.postgresVersion() != ClusterPostgresVersion.DEFAULT) {
                if (isNew) {
                    cluster.nodes
                            .getFirst()
                            .postgresVersion()
                            .initialize(options.postgresVersion());
                }
                // Each node reads the newest catalog for this, before its first client comes.
                cluster.nodes.forEach(
                        node -> node.postgresVersion().require(options.postgresVersion()));
            }
        } catch (RuntimeException | Error failure) {
            cluster.stop();
            throw failure;
        }
        return cluster;
    }

    private QuorateCluster(Options options, EmbeddedNode.Transport transport) {
        Path kept = options.directory();
        SplitConfig split =
                new SplitConfig(options.regionBytes(), 0, SPLIT_ROUND_NANOS, MERGE_IDLE_NANOS);
        isTemporary = kept == null;
        directory = kept == null ? TemporaryDirectories.create() : kept.toAbsolutePath();
        List<NodeId> ids = IntStream.rangeClosed(1, NODES).mapToObj(NodeId::new).toList();
        EmbeddedNode.Shared shared =
                new EmbeddedNode.Shared(
                        ids,
                        network,
                        transport,
                        injector,
                        Turns.ofThisProcess(),
                        SharedHeap.of(NODES),
                        new StorageConfig(split, STORAGE_BYTES),
                        faults,
                        (node, reason, cause) ->
                                halts.add(
                                        new IllegalStateException(
                                                "node " + node.value() + " halted: " + reason,
                                                cause)),
                        () -> Thread.startVirtualThread(this::killEndedNodes));
        ids.forEach(
                id -> nodes.add(new EmbeddedNode(id, directory.resolve(id.toString()), shared)));
    }

    // Connecting

    /// Makes this the database that later data sources, URLs and table names refer to. At first it is `quorate`.
    public void use(String name) {
        database = name;
    }

    /// Opens each connection to the first node that runs and reaches a majority, as a load balancer would.
    public DataSource dataSource() {
        String name = database;
        return configured(
                new PGSimpleDataSource() {
                    @Override
                    public Connection getConnection(
                            @Nullable String user, @Nullable String password) throws SQLException {
                        setPortNumbers(new int[] {healthiest().port()});
                        return super.getConnection(user, password);
                    }
                },
                nodes.getFirst(),
                name);
    }

    /// Opens connections to this node only.
    public DataSource dataSource(int node) {
        return configured(new PGSimpleDataSource(), node(node), database);
    }

    /// A URL with all nodes, which pgjdbc tries in turn.
    public String jdbcUrl() {
        String hosts =
                nodes.stream()
                        .map(node -> EmbeddedNode.HOST + ":" + node.port())
                        .collect(Collectors.joining(","));
        return "jdbc:postgresql://%s/%s?user=%s"
                .formatted(hosts, URLEncoder.encode(database, StandardCharsets.UTF_8), USER);
    }

    /// The node's PostgreSQL port on 127.0.0.1. It stays the same across restarts.
    public int port(int node) {
        return node(node).port();
    }

    /// The node that leads the first region of a table. Waits while there is an election.
    ///
    /// @param table as it is written in SQL
    public int leaderOf(String table) {
        return await(
                "find the leader of " + table,
                () -> {
                    try (Connection connection = dataSource().getConnection();
                            PreparedStatement lookup =
                                    connection.prepareStatement("SELECT ?::regclass::text");
                            Statement show = connection.createStatement()) {
                        lookup.setString(1, table);
                        ResultSet name = lookup.executeQuery();
                        name.next();
                        ResultSet regions =
                                show.executeQuery("SHOW REGIONS FROM TABLE " + name.getString(1));
                        int leader = regions.next() ? regions.getInt("leader") : 0;
                        return leader != 0 && isAvailable(node(leader)) ? leader : null;
                    }
                });
    }

    // Faults

    /// Stops a node as a crash does: its connections break, and the others elect new leaders.
    public synchronized void kill(int node) {
        node(node).kill();
    }

    /// Kills [the leader of a table][#leaderOf] and returns its number.
    public int killLeaderOf(String table) {
        int leader = leaderOf(table);
        kill(leader);
        return leader;
    }

    /// Starts a node on its data, after killing it if it is up. Returns when it answers, or at once if it cannot reach
    /// a majority.
    public synchronized void restart(int node) {
        requireOpen();
        EmbeddedNode restarted = node(node);
        if (restarted.isUp()) {
            restarted.kill();
        }
        restarted.start();
        if (isAvailable(restarted)) {
            awaitAnswer(restarted);
        }
    }

    /// Freezes a node, as SIGSTOP or a long garbage collection does. Its clients wait.
    public synchronized void pause(int node) {
        node(node).pause();
    }

    public synchronized void resume(int node) {
        node(node).resume();
    }

    /// Cuts a node off from the other two, in place of an earlier partition. Clients still reach it.
    public void partition(int node) {
        network.separate(Set.of(node(node).id()));
    }

    /// Cuts the link between two nodes, which both still reach the third: a partial partition.
    public void cutLink(int one, int other) {
        cutOneWay(one, other);
        cutOneWay(other, one);
    }

    /// Drops what one node sends to another, replies included. The opposite direction still works.
    public void cutOneWay(int from, int to) {
        injector.cut(node(from).id(), node(to).id());
    }

    /// Delays both directions of a link, by at most 10 s. Zero ends the fault.
    public void slowLink(int one, int other, Duration eachWay) {
        injector.delay(node(one).id(), node(other).id(), eachWay);
        injector.delay(node(other).id(), node(one).id(), eachWay);
    }

    /// Ends the partition and all faults of links.
    public void heal() {
        network.separate(Set.of());
        injector.repairLinks();
    }

    /// Adds at most 10 s to each sync of the node's Raft log. Zero or a restart ends the fault.
    public synchronized void slowDisk(int node, Duration perSync) {
        node(node).slowDisk(perSync);
    }

    /// No sync of the node's Raft log returns. If a majority can take over, the node ends itself after 20 s, and is down as
    /// after [#kill]. [#slowDisk] or a restart ends the stall.
    public synchronized void stallDisk(int node) {
        node(node).stallDisk();
    }

    /// Starves a node of CPU: in turns it stops for this long, at most 10 s, and runs for a tenth of that. Zero or a restart
    /// ends the fault.
    public synchronized void slowNode(int node, Duration pause) {
        node(node).slowDown(pause);
    }

    /// The next transaction that writes commits, but its connection breaks before the reply. It may be a transaction
    /// block or a single statement, on any node.
    public void dropNextCommitReply() {
        faults.lostReplies.incrementAndGet();
    }

    /// The next transaction blocks that write fail at COMMIT with SQLSTATE 40001. Single statements are not affected,
    /// since the server retries those itself.
    public void failNextCommits(int count) {
        if (count < 0) {
            throw new IllegalArgumentException("the count of commits is negative: " + count);
        }
        faults.conflicts.set(count);
    }

    /// Undoes all faults, and returns when every node answers. Throws if a node has halted by itself, other than
    /// after [#stallDisk].
    public synchronized void recover() {
        requireOpen();
        requireNoHalt();
        faults.conflicts.set(0);
        faults.lostReplies.set(0);
        heal();
        injector.repairAll();
        killEndedNodes();
        nodes.stream().filter(EmbeddedNode::isUp).forEach(EmbeddedNode::resume);
        startTogether(nodes.stream().filter(node -> !node.isUp()).toList());
        nodes.forEach(this::awaitAnswer);
    }

    /// Stops the nodes and their threads, frees the ports and deletes a temporary directory. Throws afterwards if a
    /// node has halted by itself.
    @Override
    public synchronized void close() {
        if (!isClosed) {
            stop();
            requireNoHalt();
        }
    }

    /// Closes the nodes that ended on a stalled disk, as the exit of their process would.
    private synchronized void killEndedNodes() {
        nodes.stream().filter(EmbeddedNode::hasEndedOnStall).forEach(EmbeddedNode::kill);
    }

    private void stop() {
        isClosed = true;
        List<EmbeddedNode> up = nodes.stream().filter(EmbeddedNode::isUp).toList();
        try {
            // Sessions roll back at once while the other nodes still answer.
            heal();
            injector.repairAll();
            up.forEach(EmbeddedNode::resume);
            inParallel(up, EmbeddedNode::dropClients);
            inParallel(up, EmbeddedNode::kill);
        } finally {
            if (isTemporary) {
                TemporaryDirectories.delete(directory);
            }
        }
    }

    private void awaitAnswer(EmbeddedNode node) {
        await(
                "reach node " + node.id().value(),
                () -> {
                    try (Connection connection =
                                    configured(new PGSimpleDataSource(), node, DATABASE)
                                            .getConnection();
                            Statement statement = connection.createStatement()) {
                        return statement.execute("SELECT txid_current()");
                    }
                });
    }

    private interface Attempt<T> {
        /// Null to be called again.
        @Nullable T run() throws SQLException;
    }

    private <T> T await(String goal, Attempt<T> attempt) {
        long startNanos = System.nanoTime();
        SQLException last = null;
        while (System.nanoTime() - startNanos < RECOVERY_NANOS_MAX) {
            requireNoHalt();
            try {
                T result = attempt.run();
                if (result != null) {
                    return result;
                }
            } catch (SQLException error) {
                if (!String.valueOf(error.getSQLState()).matches("08...|57P0[13]|40001")) {
                    throw new IllegalStateException(
                            "cannot " + goal + ": " + error.getMessage(), error);
                }
                last = error;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        throw new IllegalStateException("cannot " + goal + " within a minute", last);
    }

    /// Starts nodes, which wait for each other. Once a majority has failed, the last one stops waiting.
    private static void startTogether(List<EmbeddedNode> down) {
        List<Throwable> failures = new CopyOnWriteArrayList<>();
        CompletableFuture<Boolean> aborted = new CompletableFuture<>();
        inParallel(
                down,
                node -> {
                    try {
                        node.start(aborted);
                    } catch (RuntimeException | Error failure) {
                        failures.add(failure);
                        if (failures.size() > NODES / 2) {
                            aborted.complete(true);
                        }
                    }
                });
        if (!failures.isEmpty()) {
            throw new IllegalStateException(failures.getFirst());
        }
    }

    private static void inParallel(List<EmbeddedNode> targets, Consumer<EmbeddedNode> action) {
        List<CompletableFuture<Void>> actions = new ArrayList<>();
        for (EmbeddedNode node : targets) {
            actions.add(
                    CompletableFuture.runAsync(
                            () -> action.accept(node), Thread::startVirtualThread));
        }
        try {
            CompletableFuture.allOf(actions.toArray(CompletableFuture<?>[]::new)).join();
        } catch (CompletionException failure) {
            throw new IllegalStateException(failure.getMessage(), failure.getCause());
        }
    }

    private EmbeddedNode healthiest() {
        return nodes.stream()
                .filter(this::isAvailable)
                .findFirst()
                .or(() -> nodes.stream().filter(EmbeddedNode::isRunning).findFirst())
                .orElse(nodes.getFirst());
    }

    private boolean isAvailable(EmbeddedNode node) {
        long reached =
                nodes.stream()
                        .filter(other -> canVote(other) && areConnected(node.id(), other.id()))
                        .count();
        return canVote(node) && reached > NODES / 2;
    }

    private boolean canVote(EmbeddedNode node) {
        return node.isRunning() && !injector.isStalled(node.id());
    }

    private boolean areConnected(NodeId one, NodeId other) {
        return network.connects(one, other)
                && !injector.isCut(one, other)
                && !injector.isCut(other, one);
    }

    private static DataSource configured(
            PGSimpleDataSource source, EmbeddedNode node, String name) {
        source.setServerNames(new String[] {EmbeddedNode.HOST});
        source.setPortNumbers(new int[] {node.port()});
        source.setDatabaseName(name);
        source.setUser(USER);
        return source;
    }

    private EmbeddedNode node(int number) {
        if (number < 1 || number > NODES) {
            throw new IllegalArgumentException("the nodes are 1 to " + NODES + ", not " + number);
        }
        return nodes.get(number - 1);
    }

    private void requireOpen() {
        if (isClosed) {
            throw new IllegalStateException("the cluster is closed");
        }
    }

    private void requireNoHalt() {
        IllegalStateException halt = halts.peek();
        if (halt != null) {
            throw halt;
        }
    }
}
