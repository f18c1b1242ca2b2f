package io.quorate.tests.sim.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.RaftGroup;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionRequest;
import io.quorate.sim.SimMachine;
import io.quorate.sim.SimWorld;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Client;
import io.quorate.sql.script.OldData;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.tests.sim.SqlConversation;
import io.quorate.txn.internal.Transaction;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/// A simulated cluster whose connections a test drives one statement at a time.
public final class Scenario implements AutoCloseable {
    public final SimWorld world = new SimWorld(1);
    private final Engines engines = new Engines();
    private final Cluster cluster = new Cluster(world, engines::start);

    /// Has the nodes run a release that supports these versions. To be called before the first connection.
    public void startAs(VersionRange versions) {
        cluster.startAs(versions);
    }

    /// Leaves garbage collection to the engines, which follow `history_retention`. To be called before the first connection.
    public void followHistoryRetention() {
        cluster.collectNoGarbage();
    }

    /// Starts a cluster of version 3 that holds [OldData]. It has to be upgraded before the first connection.
    public void startWith(String oldData) {
        startAs(new VersionRange(2, 3));
        assertThat(world.runUntil(cluster::isOpen, Duration.ofMinutes(1))).isTrue();
        Cluster.Node node = cluster.node(new NodeId(1));
        world.run(node.env(), () -> OldData.load(oldData, node.transactions(), node.tso().meta()));
    }

    /// Restarts the nodes as this release, and waits for its cluster version.
    public void upgrade() {
        upgradeTo(VersionRange.SUPPORTED);
    }

    public void upgradeTo(VersionRange release) {
        Cluster.NODES.forEach(node -> cluster.restartAs(node, release));
        BooleanSupplier isUpgraded =
                () ->
                        cluster.isOpen()
                                && Cluster.NODES.stream()
                                        .allMatch(node ->
                                                cluster.node(node).env().clusterVersion()
                                                        == release.newest());
        assertThat(world.runUntil(isUpgraded, Duration.ofMinutes(1))).isTrue();
    }

    /// Of all nodes at once. Earlier connections are dead afterwards.
    void losePowerAndRestart() {
        Cluster.NODES.forEach(cluster::losePowerAndRestart);
    }

    public Connection connect(int gateway) {
        return connect(gateway, QuorateSql.DATABASE);
    }

    public Connection connect(int gateway, String database) {
        return connect(gateway, database, Client.LOCAL);
    }

    public Connection connect(int gateway, String database, Client client) {
        assertThat(world.runUntil(cluster::isOpen, Duration.ofMinutes(1))).isTrue();
        Cluster.Node node = cluster.node(new NodeId(gateway));
        return new Connection(
                node.env(), world.call(node.env(), () -> engines.converse(node, database, client)));
    }

    /// Logs in as a role, with start-up parameters. The cluster must be open.
    public Connection logIn(int gateway, String user, Map<String, String> settings, Client client) {
        Env env = cluster.node(new NodeId(gateway)).env();
        return new Connection(
                env,
                world.call(
                        env,
                        () ->
                                new SqlConversation(
                                        engine(gateway)
                                                .open(
                                                        user,
                                                        QuorateSql.DATABASE,
                                                        settings,
                                                        client))));
    }

    public Cluster cluster() {
        return cluster;
    }

    public QuorateSql engine(int node) {
        return engines.of(new NodeId(node));
    }

    public SimMachine machine(int node) {
        return world.machine(new NodeId(node));
    }

    public long metric(int node, String name) {
        return cluster.node(new NodeId(node)).env().metrics().snapshot().getOrDefault(name, 0L);
    }

    /// Moves the leader of the first region, which holds everything until it is split.
    public void moveLeaderTo(int target) {
        Cluster.Node node = cluster.node(new NodeId(target));
        RaftGroup group =
                node.raft()
                        .group(
                                world.call(
                                                node.env(),
                                                () -> node.router().regionOf(ByteSlice.EMPTY))
                                        .id()
                                        .group());
        for (int tries = 0; !group.isReadable(); tries++) {
            assertThat(tries).as("the leader moves: %s", group.status()).isLessThan(5);
            world.run(
                    node.env(),
                    () ->
                            node.router()
                                    .send(
                                            ByteSlice.EMPTY,
                                            Duration.ofSeconds(5).toNanos(),
                                            header ->
                                                    new RegionRequest.TransferLeader(
                                                            header, new NodeId(target))));
            world.runFor(Duration.ofSeconds(2));
        }
    }

    /// The first stored key that has the text in it.
    public ByteSlice keyContaining(String text) {
        Cluster.Node node = cluster.node(new NodeId(3));
        return world.call(
                node.env(),
                () -> {
                    Transaction reader = node.transactions().readAt(node.tso().oracle().next());
                    try (Transaction.RowCursor rows =
                            reader.statement().scan(KeyRange.ALL, false, 0)) {
                        ByteSlice key = rows.next().key();
                        while (!key.toString().contains(ByteSlice.utf8(text).toString())) {
                            key = rows.next().key();
                        }
                        return key;
                    }
                });
    }

    /// The result of statements that must not have to wait for a schema lease to expire.
    public String promptly(Promise<String> result) {
        return within(Duration.ofSeconds(5), result);
    }

    public String within(Duration limit, Promise<String> result) {
        assertThat(world.runUntil(result::isDone, limit)).as("finishes within %s", limit).isTrue();
        return result.peek();
    }

    @Override
    public void close() {
        world.close();
    }

    /// Columns joined by `|`, rows by a space.
    public static String text(List<Object[]> rows) {
        return rows.stream()
                .map(row ->
                        Arrays.stream(row).map(String::valueOf).collect(Collectors.joining("|")))
                .collect(Collectors.joining(" "));
    }

    public final class Connection {
        private final Env env;
        private final SqlConversation sql;
        private QuorateException lastError;

        private Connection(Env env, SqlConversation sql) {
            this.env = env;
            this.sql = sql;
        }

        public void disconnect() {
            world.run(env, sql::close);
        }

        /// The rows of the last statement, or the SQLSTATE of the first that fails.
        public String query(String script) {
            return world.call(env, () -> execute(script));
        }

        public void run(String script) {
            assertThat(query(script)).as(script).doesNotStartWith("ERROR");
        }

        /// Prepares a statement as a Parse message does.
        public void prepare(String name, String statement) {
            world.run(env, () -> sql.prepare(name, statement));
        }

        public void copy(String statement, String data) {
            world.run(env, () -> sql.copyIn(statement, data));
        }

        /// Completes with an empty text, or the SQLSTATE of an error.
        public Promise<String> startCopy(String statement, String data) {
            Promise<String> result = new Promise<>();
            env.tasks()
                    .start(
                            "copy",
                            () -> {
                                try {
                                    sql.copyIn(statement, data);
                                    result.complete("");
                                } catch (QuorateException error) {
                                    result.complete("ERROR " + error.code().sqlState());
                                }
                            });
            return result;
        }

        public void pipeline(List<String> statements) {
            world.call(env, () -> sql.pipeline(statements));
        }

        /// The rest of the next pipeline arrives late, and something happens meanwhile.
        void delayLookAhead(Runnable meanwhile, Duration delay) {
            sql.beforeLookAhead(() -> {
                meanwhile.run();
                env.tasks().sleepNanos(delay.toNanos());
            });
        }

        public Promise<String> start(String script) {
            Promise<String> result = new Promise<>();
            env.tasks().start("script", () -> result.complete(execute(script)));
            return result;
        }

        /// Starts statements that have to wait for another transaction.
        public Promise<String> startBlocked(String script) {
            Promise<String> result = start(script);
            world.runFor(Duration.ofMillis(500));
            assertThat(result.peek()).as("%s waits", script).isNull();
            return result;
        }

        public List<String> takeNotices() {
            return world.call(env, sql::takeNotices);
        }

        public List<String> takeNotifications() {
            return world.call(env, sql::takeNotifications);
        }

        public QuorateException lastError() {
            return lastError;
        }

        /// As [#query], for a caller that already runs on the gateway's thread.
        public String execute(String script) {
            try {
                String rows = "";
                for (String statement : script.split("; ", -1)) {
                    rows = text(sql.execute(statement));
                }
                return rows;
            } catch (QuorateException error) {
                lastError = error;
                return "ERROR " + error.code().sqlState();
            }
        }
    }
}
