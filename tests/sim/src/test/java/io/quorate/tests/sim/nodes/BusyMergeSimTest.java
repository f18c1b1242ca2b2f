package io.quorate.tests.sim.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.region.SplitConfig;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionStatus;
import io.quorate.region.api.StorageEngine;
import io.quorate.sim.SimMachine;
import io.quorate.sql.row.Keys;
import io.quorate.tests.sim.BusyMerges;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.SqlConversation;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Data that commits together stays in one region, or comes to be in one while it is in use.
class BusyMergeSimTest {
    private static final long MILLI = 1_000_000L;
    private static final int REGION_BYTES = 400_000;

    /// Commits are judged every second, and sizes are remembered for ten. A region with 20 requests a second is not idle.
    private static final SplitConfig SOON =
            new SplitConfig(REGION_BYTES, 10, 100 * MILLI, 10_000 * MILLI);

    /// The default times, and a size of which the accounts take a third.
    private static final SplitConfig SMALL_REGIONS = new SplitConfig(4 << 20, 3_000, 1_000 * MILLI);

    private static final Duration SEVERAL_PERIODS = Duration.ofSeconds(4);

    private static final List<String> TPCB_LIKE =
            List.of(
                    "BEGIN",
                    "UPDATE accounts SET balance = balance + 1 WHERE id = 7",
                    "SELECT balance FROM accounts WHERE id = 7",
                    "UPDATE tellers SET balance = balance + 1 WHERE id = 1",
                    "UPDATE branches SET balance = balance + 1 WHERE id = 1",
                    "INSERT INTO history VALUES (7, 1)",
                    "COMMIT");

    @Test
    void aTableThatIsRewrittenAfterItsLoadStaysInItsRegion() {
        try (Nodes nodes = new Nodes(SMALL_REGIONS)) {
            nodes.loadAccounts();
            nodes.addPrimaryKeys();
            assertThat(nodes.regions()).as("below half a region").hasSize(1);

            nodes.run(1, "CREATE INDEX ON accounts (id) INCLUDE (filler)");
            assertThat(nodes.regions()).as("above half a region").hasSize(2);
        }
    }

    @Test
    void tpcbLikeStoresNoLockAfterFiveMinutes() {
        List<EngineBatch.Write> locks = new ArrayList<>();
        try (Nodes nodes = new Nodes(SMALL_REGIONS, (env, engine) -> noting(locks, env, engine))) {
            nodes.loadAccounts();
            // A rewrite leaves a busy region.
            nodes.repeat(10, _ -> List.of("SELECT * FROM t WHERE id = 1"));
            nodes.world.runFor(Duration.ofSeconds(2));
            nodes.addPrimaryKeys();
            nodes.stop();
            assertThat(lockRecordsOfATransaction(nodes, locks)).hasSize(8);

            nodes.repeat(500, _ -> TPCB_LIKE);
            nodes.await("one region", Duration.ofMinutes(5), () -> nodes.merges() == 1);
            nodes.stop();

            assertThat(lockRecordsOfATransaction(nodes, locks)).isEmpty();
        }
    }

    private static List<EngineBatch.Write> lockRecordsOfATransaction(
            Nodes nodes, List<EngineBatch.Write> locks) {
        // For three seconds after a split, row locks are stored too.
        nodes.world.runFor(Duration.ofSeconds(4));
        locks.clear();
        nodes.run(2, TPCB_LIKE.toArray(String[]::new));
        nodes.world.runFor(Duration.ofSeconds(1));
        return List.copyOf(locks);
    }

    /// Row locks are taken without a pause, and slowly, so that one is under way when its region is frozen.
    @Test
    void aMergeFailsNoStatementAndLosesNoRowLock() {
        try (Nodes nodes = new Nodes(SOON, BusyMergeSimTest::closingSnapshotsSlowly)) {
            nodes.createNeighbours("");
            nodes.run(1, "INSERT INTO b SELECT generate_series(2, 1000), 0");
            nodes.updateBoth(1);
            Cluster.Node gateway = nodes.cluster.node(new NodeId(1));
            SqlConversation holder = nodes.connect(gateway);
            nodes.execute(gateway, holder, "BEGIN");
            int last = 1;
            while (nodes.merges() == 0) {
                assertThat(
                                nodes.execute(
                                        gateway,
                                        holder,
                                        "SELECT id FROM b WHERE id = %d FOR UPDATE"
                                                .formatted(++last)))
                        .isEqualTo("" + last);
            }
            nodes.stop();

            assertThat(
                            nodes.sql(
                                    3,
                                    "SELECT id FROM b WHERE id <= %d FOR UPDATE SKIP LOCKED"
                                            .formatted(last)))
                    .isEqualTo("1");
            assertThat(nodes.sql(3, "SELECT a.n, b.n FROM a JOIN b USING (id)"))
                    .isEqualTo(nodes.committed + " " + nodes.committed);
        }
    }

    /// A frozen region takes no heartbeats. After three seconds without its flush, the merge is undone.
    @ParameterizedTest
    @ValueSource(ints = {2_900, 4_000})
    void noLockExpiresWhileItsRegionIsFrozen(int flushMillis) {
        SlowFlush flush = new SlowFlush(flushMillis);
        try (Nodes nodes = new Nodes(SOON, flush::wrap)) {
            nodes.createNeighbours("");
            nodes.run(1, "INSERT INTO b SELECT generate_series(2, 9), 0");
            nodes.updateBoth(1);
            flush.isArmed = true;
            // Two clients share each row: one holds it for a while, and the other waits.
            for (int i = 0; i < 16; i++) {
                List<String> transaction =
                        List.of(
                                "BEGIN",
                                "UPDATE b SET n = n + 1 WHERE id = " + (2 + i / 2),
                                "SELECT pg_sleep(0.2)",
                                "COMMIT");
                nodes.repeatOn(1 + i % 3, 0, _ -> transaction);
            }

            nodes.await("a merge ends", () -> nodes.merges() + nodes.abortedMerges() > 0);
            nodes.world.runFor(Duration.ofSeconds(1));
            nodes.stop();
            assertThat(flush.wasSlow).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 700})
    void noKindOfTransactionFailsBecauseOfAMerge(int flushMillis) {
        SlowFlush flush = new SlowFlush(flushMillis);
        SplitConfig roomy = new SplitConfig(64 << 20, 10, SOON.roundNanos(), SOON.mergeIdleNanos());
        try (Nodes nodes = new Nodes(roomy, flush::wrap)) {
            nodes.createNeighbours("");
            for (String table : List.of("a", "b")) {
                nodes.run(1, "INSERT INTO " + table + " SELECT generate_series(2, 400), 0");
            }
            flush.isArmed = true;
            String a = "UPDATE a SET n = n + 1 WHERE id = ";
            String b = "UPDATE b SET n = n + 1 WHERE id = ";
            String both = "WITH first AS (" + a + "%1$d) " + b + "%1$d";
            List<List<String>> kinds =
                    List.of(
                            updateOf("a", "b"),
                            updateOf("a", "b"),
                            List.of(
                                    "SET transaction_mode = optimistic",
                                    "BEGIN",
                                    a + 2,
                                    b + 2,
                                    "COMMIT"),
                            List.of(
                                    "BEGIN ISOLATION LEVEL SERIALIZABLE",
                                    "SELECT n FROM a WHERE id = 3",
                                    "SELECT n FROM b WHERE id BETWEEN 3 AND 4",
                                    a + 5,
                                    b + 5,
                                    "COMMIT"),
                            List.of(
                                    "BEGIN ISOLATION LEVEL REPEATABLE READ",
                                    a + 6,
                                    b + 6,
                                    "COMMIT"),
                            List.of(both.formatted(7), b + 8, a + 8),
                            List.of(
                                    "BEGIN",
                                    "UPDATE a SET n = n + 1 WHERE id > 200",
                                    "UPDATE b SET n = n + 1 WHERE id > 200",
                                    "COMMIT",
                                    "SELECT pg_sleep(0.1)"));
            for (int i = 0; i < kinds.size(); i++) {
                List<String> kind = kinds.get(i);
                nodes.repeatOn(1 + i % 3, 5, _ -> kind);
            }

            nodes.awaitMerge();
            nodes.stop();

            assertThat(nodes.sql(1, "SELECT count(*) FROM a JOIN b USING (id) WHERE a.n <> b.n"))
                    .isEqualTo("0");
        }
    }

    @Test
    void neighboursMergeOnlyIfOverATenthOfTheirCommitsAreShared() {
        try (Nodes nodes = new Nodes(SOON)) {
            nodes.createNeighbours("");
            nodes.updateBoth(15);
            nodes.assertStayApart();
            nodes.stop();

            nodes.updateBoth(6);
            nodes.awaitMerge();
        }
    }

    @Test
    void theRegionsOfOneSliceMerge() {
        try (Nodes nodes = new Nodes(SOON)) {
            nodes.createNeighbours("WITH (colocation_group = 'shop')");
            nodes.updateBoth(1);
            nodes.awaitMerge();
        }
    }

    @Test
    void aBoundaryFromSplitAtStays() {
        try (Nodes nodes = new Nodes(SOON)) {
            nodes.createTables("");
            nodes.run(1, "ALTER TABLE a SPLIT AT (2)");
            nodes.updateBoth(1);
            nodes.assertStayApart();
        }
    }

    @Test
    void aTableWithMoreReplicasStaysApartUntilTheyAgree() {
        try (Nodes nodes = new Nodes(SOON)) {
            nodes.join(new NodeId(4));
            nodes.createNeighbours("");
            nodes.run(1, "ALTER TABLE a SET (replicas = 4)");
            nodes.updateBoth(1);
            nodes.assertStayApart();

            nodes.run(1, "ALTER TABLE b SET (replicas = 4)");
            nodes.awaitMerge();
        }
    }

    /// The first node leads the other table.
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aTableWhoseLeaderWasPlacedByHandStaysApart(int leader) {
        try (Nodes nodes = new Nodes(SOON)) {
            nodes.createNeighbours("");
            nodes.run(1, "ALTER TABLE b TRANSFER LEADER TO " + leader);
            nodes.updateBoth(1);
            nodes.assertStayApart();
        }
    }

    @Test
    void nothingMergesWhereMergesAreOff() {
        try (Nodes nodes = new Nodes(new SplitConfig(REGION_BYTES, 10, SOON.roundNanos(), 0))) {
            nodes.createNeighbours("");
            nodes.updateBoth(1);
            nodes.assertStayApart();
        }
    }

    @Test
    void aLeaderThatIsShortOfCapacityMergesLaterAndLoadDoesNotUndoThat() {
        try (Nodes nodes = new Nodes(SOON)) {
            nodes.createNeighbours("");
            nodes.occupyAll(1);
            nodes.updateBoth(1);
            nodes.assertStayApart();
            assertThat(nodes.regions().stream().map(RegionStatus::leader).distinct()).hasSize(1);

            nodes.occupyAll(0);
            nodes.awaitMerge();

            NodeId leader = Objects.requireNonNull(nodes.regions().getFirst().leader());
            nodes.world.machine(leader).processor().occupy(1);
            nodes.world.runFor(SEVERAL_PERIODS);
            assertThat(nodes.regions()).hasSize(1);
        }
    }

    @Test
    void nodesOnOneSaturatedHostMergeSinceNoneCouldTakeLoad() {
        try (Nodes nodes = new Nodes(SOON)) {
            SimMachine host = nodes.world.machine(Cluster.NODES.getFirst());
            Cluster.NODES.forEach(node -> nodes.world.machine(node).shareProcessorOf(host));
            nodes.createNeighbours("");
            nodes.occupyAll(1);
            nodes.updateBoth(1);
            nodes.awaitMerge();
        }
    }

    /// A transaction holds collection back in turns, so the old versions outgrow a region and then vanish.
    @Test
    void neighboursWhoseOldVersionsOutgrowARegionNowAndThenStayApart() {
        try (Nodes nodes = new Nodes(SOON)) {
            nodes.createTables("");
            nodes.repeat(30, _ -> updateOf("a", "b"));
            Cluster.Node gateway = nodes.cluster.node(new NodeId(1));
            SqlConversation holder = nodes.connect(gateway);
            for (int turn = 0; turn < 2; turn++) {
                nodes.execute(gateway, holder, "BEGIN ISOLATION LEVEL REPEATABLE READ", "TABLE t");
                for (String table : List.of("a", "b")) {
                    for (int i = 0; i < 22; i++) {
                        nodes.run(
                                3,
                                "INSERT INTO %s VALUES (2, 0, repeat('x', 10000)) ON CONFLICT (id) DO UPDATE SET n = %d"
                                        .formatted(table, i));
                    }
                }
                nodes.world.runFor(Duration.ofSeconds(1));
                assertThat(nodes.regions()).hasSize(2);
                nodes.execute(gateway, holder, "COMMIT");
                nodes.await("old versions go", () -> nodes.bytes() < REGION_BYTES / 2);
                nodes.world.runFor(Duration.ofSeconds(2));
            }
            assertThat(nodes.merges()).isZero();
            assertThat(nodes.cluster.automaticSplits()).isEqualTo(1);

            nodes.awaitMerge();
        }
    }

    private static List<String> updateOf(String... tables) {
        List<String> statements = new ArrayList<>(List.of("BEGIN"));
        for (String table : tables) {
            statements.add("UPDATE " + table + " SET n = n + 1 WHERE id = 1");
        }
        statements.add("COMMIT");
        return statements;
    }

    /// Wraps an engine so that the first node adds its puts and deletes of locks to a list.
    private static StorageEngine noting(
            List<EngineBatch.Write> locks, Env env, StorageEngine engine) {
        return proxy(
                StorageEngine.class,
                (_, method, arguments) -> {
                    if (env.node().value() == 1
                            && arguments != null
                            && arguments[0] instanceof EngineBatch batch) {
                        batch.writes().stream()
                                .filter(write -> write.family() == StorageEngine.Family.LOCK)
                                .forEach(locks::add);
                    }
                    return method.invoke(engine, arguments);
                });
    }

    /// Wraps an engine so that time passes between the evaluation of a command and its effect.
    private static StorageEngine closingSnapshotsSlowly(Env env, StorageEngine engine) {
        return proxy(
                StorageEngine.class,
                (_, method, arguments) -> {
                    Object result = method.invoke(engine, arguments);
                    return result instanceof EngineSnapshot snapshot
                            ? closingSlowly(env, snapshot)
                            : result;
                });
    }

    private static EngineSnapshot closingSlowly(Env env, EngineSnapshot snapshot) {
        return proxy(
                EngineSnapshot.class,
                (_, method, arguments) -> {
                    if (method.getName().equals("close")) {
                        env.tasks().sleepNanos(5 * MILLI);
                    }
                    return method.invoke(snapshot, arguments);
                });
    }

    /// Delays the flushes of a store's engine once it is armed.
    private static final class SlowFlush {
        private final int millis;
        private boolean isArmed;
        private boolean wasSlow;

        SlowFlush(int millis) {
            this.millis = millis;
        }

        StorageEngine wrap(Env env, StorageEngine engine) {
            return proxy(
                    StorageEngine.class,
                    (_, method, arguments) -> {
                        if (isArmed && method.getName().equals("flush")) {
                            wasSlow = true;
                            env.tasks().sleepNanos(millis * MILLI);
                        }
                        return method.invoke(engine, arguments);
                    });
        }
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    /// An open cluster, with clients whose statements must not fail.
    private static final class Nodes extends SqlOnNodes implements AutoCloseable {
        private final List<String> failures = new ArrayList<>();
        private boolean isStopping;
        private int clients;
        private int committed;

        Nodes(SplitConfig split) {
            this(split, (_, engine) -> engine);
        }

        /// Placement finds a node short of capacity within a second.
        Nodes(SplitConfig split, BiFunction<Env, StorageEngine, StorageEngine> wrapper) {
            super(
                    new Cluster.Layout(
                            PlacementConfig.STANDARD.withMillis(
                                    (int) (split.roundNanos() / MILLI), 600_000),
                            1,
                            split,
                            wrapper));
            open();
        }

        /// Fills the tables as `pgbench -i` does, which adds their primary keys afterwards.
        void loadAccounts() {
            run(
                    1,
                    "CREATE TABLE history (account int, delta int)",
                    "CREATE TABLE tellers AS SELECT 1 AS id, 0 AS balance",
                    "CREATE TABLE accounts AS SELECT id, 0 AS balance, repeat('x', 2000) AS filler"
                            + " FROM generate_series(1, 700) id",
                    "CREATE TABLE branches AS SELECT 1 AS id, 0 AS balance");
        }

        void addPrimaryKeys() {
            for (String table : List.of("branches", "tellers", "accounts")) {
                run(1, "ALTER TABLE " + table + " ADD PRIMARY KEY (id)");
            }
        }

        /// Creates the tables `a` and `b` with one row each.
        void createTables(String parameters) {
            run(
                    1,
                    "CREATE TABLE a (id int PRIMARY KEY, n int, filler text) " + parameters,
                    "CREATE TABLE b (id int PRIMARY KEY, n int, filler text) " + parameters,
                    "INSERT INTO a VALUES (1, 0)",
                    "INSERT INTO b VALUES (1, 0)");
        }

        /// Creates `a` and `b` in two regions, as a load may leave them.
        void createNeighbours(String parameters) {
            createTables(parameters);
            ByteWriter boundary = new ByteWriter();
            boundary.putRaw(Keys.ROWS);
            boundary.putInt(Integer.parseInt(sql(1, "SELECT 'b'::regclass::oid")));
            Cluster.Node node = cluster.node(new NodeId(1));
            world.run(node.env(), () -> node.router().splitAhead(boundary.toSlice()));
            assertThat(regions()).hasSize(2);
        }

        /// Starts transactions of which one in `every` updates both `a` and `b`, and the others one of them.
        void updateBoth(int every) {
            repeat(20, i -> i % every == 0 ? updateOf("a", "b") : updateOf(i % 2 == 0 ? "a" : "b"));
        }

        /// Starts a client on the second node. The function gives the statements of each transaction, by its number.
        void repeat(long pauseMillis, IntFunction<List<String>> statements) {
            repeatOn(2, pauseMillis, statements);
        }

        void repeatOn(int node, long pauseMillis, IntFunction<List<String>> statements) {
            Cluster.Node gateway = cluster.node(new NodeId(node));
            isStopping = false;
            clients++;
            Runnable client =
                    () -> {
                        try (SqlConversation session = engines.converse(gateway)) {
                            for (int i = 0; !isStopping; i++) {
                                statements.apply(i).forEach(session::execute);
                                committed++;
                                gateway.env().tasks().sleepNanos(pauseMillis * MILLI);
                            }
                        } catch (QuorateException error) {
                            failures.add(error.message());
                        }
                        clients--;
                    };
            gateway.env().tasks().start("client", client);
        }

        void stop() {
            isStopping = true;
            await("the clients stop", () -> clients == 0);
        }

        SqlConversation connect(Cluster.Node gateway) {
            return world.call(gateway.env(), () -> engines.converse(gateway));
        }

        void occupyAll(double share) {
            Cluster.NODES.forEach(node -> world.machine(node).processor().occupy(share));
            world.runFor(Duration.ofSeconds(2));
        }

        /// Checks that the client commits for some periods, and that no regions merge.
        void assertStayApart() {
            int before = committed;
            world.runFor(SEVERAL_PERIODS);
            assertThat(committed - before).as("transactions").isGreaterThan(50);
            assertThat(merges()).isZero();
            assertThat(regions()).hasSizeGreaterThan(1);
        }

        void awaitMerge() {
            await("busy regions merge", Duration.ofSeconds(15), () -> merges() == 1);
            assertThat(regions()).hasSize(1);
        }

        long merges() {
            return BusyMerges.count(cluster);
        }

        long abortedMerges() {
            return cluster.running().stream()
                    .mapToLong(node ->
                            node.env()
                                    .metrics()
                                    .snapshot()
                                    .getOrDefault("quorate_region_aborted_merges_total", 0L))
                    .sum();
        }

        List<RegionStatus> regions() {
            Cluster.Node node = cluster.node(new NodeId(1));
            return world.call(node.env(), () -> node.router().describe(KeyRange.ALL));
        }

        long bytes() {
            return regions().stream()
                    .mapToLong(region -> Objects.requireNonNull(region.bytes()))
                    .sum();
        }

        @Override
        public void close() {
            super.close();
            assertThat(failures).as("failed statements").isEmpty();
        }
    }
}
