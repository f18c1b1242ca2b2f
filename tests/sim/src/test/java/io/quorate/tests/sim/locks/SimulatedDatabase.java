package io.quorate.tests.sim.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Shortcut;
import io.quorate.common.error.QuorateException;
import io.quorate.region.SplitConfig;
import io.quorate.sim.SimMachine;
import io.quorate.sim.SimWorld;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Client;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.tests.sim.SqlConversation;
import io.quorate.tests.sim.locks.Interleaving.Request;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Three simulated nodes, whose sessions a test drives step by step.
public final class SimulatedDatabase implements Interleaving.Database, AutoCloseable {
    final SimWorld world;
    final Engines engines = new Engines();
    final Cluster cluster;
    private final Map<NodeId, Env> lives = new TreeMap<>();

    public SimulatedDatabase(long seed) {
        this(seed, false);
    }

    /// @param honorsHolds leaves out the cluster's own garbage collector, which asks no SQL engine what to keep
    SimulatedDatabase(long seed, boolean honorsHolds) {
        world = new SimWorld(seed);
        cluster =
                honorsHolds
                        ? Cluster.withoutCollector(world, SplitConfig.STANDARD, this::started)
                        : new Cluster(world, this::started);
        awaitOpen();
    }

    /// @param clusters starts a cluster that calls back in each life of a node
    public SimulatedDatabase(
            long seed, BiFunction<SimWorld, Consumer<Cluster.Node>, Cluster> clusters) {
        world = new SimWorld(seed);
        cluster = clusters.apply(world, this::started);
        awaitOpen();
    }

    public SimWorld world() {
        return world;
    }

    public Cluster cluster() {
        return cluster;
    }

    /// Makes the nodes always decline a shortcut.
    public void decline(Shortcut shortcut) {
        world.decline(shortcut);
    }

    private void started(Cluster.Node node) {
        engines.start(node);
        lives.put(node.env().node(), machine(node.env().node()).env());
    }

    /// Whether the node is up and has its SQL engine.
    boolean isServing(NodeId node) {
        return machine(node).up() && machine(node).env() == lives.get(node);
    }

    void awaitOpen() {
        assertThat(
                        world.runUntil(
                                () -> Cluster.NODES.stream().allMatch(this::isServing),
                                Duration.ofMinutes(1)))
                .isTrue();
    }

    @Override
    public boolean isQuorate() {
        return true;
    }

    @Override
    public Session connect(int number) {
        return connect(Cluster.NODES.get(number % Cluster.NODES.size()));
    }

    Session connect(NodeId node) {
        return connect(node, QuorateSql.DATABASE);
    }

    Session connect(NodeId node, String database) {
        return new Session(cluster.node(node), database);
    }

    /// The node that hosts the locks.
    NodeId host() {
        Cluster.Node any = cluster.node(Cluster.NODES.getFirst());
        world.run(any.env(), () -> any.tso().oracle().next());
        return any.tso().leader();
    }

    List<NodeId> others(NodeId node) {
        return Cluster.NODES.stream().filter(each -> !each.equals(node)).toList();
    }

    SimMachine machine(NodeId node) {
        return world.machine(node);
    }

    void isolate(NodeId node) {
        world.network().partition(List.of(node), others(node));
    }

    long metric(NodeId node, String name) {
        return cluster.node(node).env().metrics().snapshot().getOrDefault(name, 0L);
    }

    @Override
    public void close() {
        world.close();
    }

    /// Runs statements on the calling thread, and answers as a [Interleaving.Connection].
    static String execute(SqlConversation sql, String statements) {
        return answerOf(() -> {
            List<Object[]> rows = List.of();
            for (String statement : statements.split("; ", -1)) {
                rows = List.of();
                switch (Request.parse(statement)) {
                    case Request.Plain(String text) -> rows = sql.execute(text);
                    case Request.Copy(String text, String data) -> sql.copyIn(text, data);
                    case Request.Describe(String text) -> sql.describe(text);
                    case Request.Bind(String text, List<String> values) ->
                            rows = sql.execute(text, values);
                }
            }
            return rows;
        });
    }

    private static String answerOf(Supplier<List<Object[]>> statements) {
        try {
            return statements.get().stream()
                    .map(row ->
                            Arrays.stream(row)
                                    .map(SimulatedDatabase::text)
                                    .collect(Collectors.joining("|")))
                    .collect(Collectors.joining(", "));
        } catch (QuorateException error) {
            return "ERROR " + error.code().sqlState();
        }
    }

    private static String text(@Nullable Object value) {
        return switch (value) {
            case null -> "NULL";
            case Boolean truth -> truth ? "t" : "f";
            default -> value.toString();
        };
    }

    /// A client that notes when the server ends its connection.
    static final class Watcher implements Client {
        volatile boolean isDisconnected;

        /// Runs on the session's thread between a commit and its answer.
        Runnable onCommit = () -> {};

        @Override
        public void afterCommit() {
            onCommit.run();
        }

        @Override
        public @Nullable InetSocketAddress address() {
            return null;
        }

        @Override
        public void disconnect() {
            isDisconnected = true;
        }
    }

    public final class Session implements Interleaving.Connection {
        final Watcher client = new Watcher();
        private final Env env;
        private final SqlConversation sql;
        private Promise<String> answer = Promise.completed("");

        private Session(Cluster.Node node, String database) {
            env = node.env();
            sql = world.call(env, () -> engines.converse(node, database, client));
        }

        @Override
        public void send(String statements) {
            assertThat(answer.isDone()).as("the connection is free for %s", statements).isTrue();
            Promise<String> next = new Promise<>();
            answer = next;
            env.tasks().start("statements", () -> next.complete(execute(sql, statements)));
        }

        /// Whether the last statements have ended. No simulated time passes.
        boolean hasAnswer() {
            return answer.isDone();
        }

        @Override
        public boolean isDone() {
            return endsWithin(Duration.ofMillis(40));
        }

        @Override
        public boolean endsWithin(Duration time) {
            return world.runUntil(answer::isDone, time);
        }

        @Override
        public String answer() {
            assertThat(endsWithin(Duration.ofSeconds(30))).as("the statement ends").isTrue();
            return answer.peek();
        }

        /// The payloads that have arrived since the last call, or the error that ends the session.
        String notifications() {
            return world.call(
                    env,
                    () -> {
                        try {
                            return String.join(", ", sql.takeNotifications());
                        } catch (QuorateException error) {
                            return "ERROR " + error.code().sqlState();
                        }
                    });
        }

        /// See [SqlConversation#execute(String, int, String)].
        String ask(String statement, int type, @Nullable String value) {
            return world.call(env, () -> answerOf(() -> sql.execute(statement, type, value)));
        }

        /// The messages since the last call.
        List<String> notices() {
            return world.call(env, sql::takeNotices);
        }

        void run(String statements) {
            assertThat(ask(statements)).as(statements).doesNotStartWith("ERROR");
        }

        @Override
        public void close() {
            answer();
            world.run(env, sql::close);
        }
    }
}
