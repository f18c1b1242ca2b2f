package io.quorate.txn.protocol;

import static io.quorate.txn.protocol.ProtocolWorld.MILLI;
import static io.quorate.txn.protocol.ProtocolWorld.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Shortcut;
import io.quorate.common.error.QuorateException;
import io.quorate.common.version.ClusterFeature;
import io.quorate.raftstore.founding.Charter;
import io.quorate.raftstore.founding.ClusterEnv;
import io.quorate.region.RegionRouter;
import io.quorate.region.RegionStoreOptions;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionFaults;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RowLock;
import io.quorate.region.testing.RegionCluster;
import io.quorate.sim.LinkQuality;
import io.quorate.sim.SimMachine;
import io.quorate.sim.SimWorld;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.Transactions;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.api.TxnFaults;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.LeafTransactions;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.leaf.Seed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Row locks that are granted on a version whose commit is only appended to the log.
class PendingVersionsTest {
    private static final ByteSlice HOT = key("hot");
    private static final ByteSlice OTHER = key("other");
    private static final long ROUND_MILLIS = 40;
    private static final TransactionOptions LOCKING =
            new TransactionOptions(Isolation.READ_COMMITTED, LockMode.PESSIMISTIC, false, false, 0);

    @Test
    void aLockIsGrantedBeforeItsPredecessorIsDurable() {
        new Scene()
                .play(scene -> {
                    Transaction successor = scene.begin();
                    Promise<Timestamp> first = scene.append(Scene::increment);

                    assertThat(Scene.increment(successor)).isEqualTo(2);
                    assertThat(first.isDone()).isFalse();
                    assertThat(successor.hasDependencies()).isTrue();
                    assertThat(successor.commit(Timestamp.MAX)).isGreaterThan(first.await());
                    assertThat(successor.hasDependencies()).isFalse();
                    assertThat(scene.read(HOT)).isEqualTo("2");
                });
    }

    @Test
    void theCommitsOfOneRowShareRounds() {
        new Scene()
                .play(scene -> {
                    long beganNanos = scene.world.nowNanos();
                    scene.incrementTogether(16, 3);

                    assertThat(scene.world.nowNanos() - beganNanos)
                            .isLessThan(8 * ROUND_MILLIS * MILLI);
                    assertThat(scene.read(HOT)).isEqualTo("48");
                });
    }

    @Test
    void settlingWaitsUntilThePredecessorIsApplied() {
        new Scene()
                .play(scene -> {
                    Transaction successor = scene.successor();
                    long beganNanos = scene.world.nowNanos();
                    successor.settle();

                    assertThat(scene.world.nowNanos() - beganNanos)
                            .isGreaterThan(ROUND_MILLIS / 2 * MILLI);
                    assertThat(successor.hasDependencies()).isFalse();
                });
    }

    @Test
    void aLockWaitsUnlessItsTransactionAcceptsPendingVersions() {
        new Scene()
                .play(scene -> {
                    Transaction successor = scene.begin();
                    successor.acceptPendingVersions(false);
                    scene.append(Scene::increment);

                    assertThat(scene.lockAfterARound(successor, HOT, RowLock.NO_KEY_UPDATE))
                            .isEqualTo("1");
                });
    }

    @Test
    void aLockWaitsWhileTheClusterMayHaveOlderNodes() {
        new Scene()
                .play(scene -> {
                    scene.clusterVersion = ClusterFeature.PENDING_VERSIONS.since() - 1;
                    Transaction successor = scene.begin();
                    scene.append(Scene::increment);

                    assertThat(scene.lockAfterARound(successor, HOT, RowLock.NO_KEY_UPDATE))
                            .isEqualTo("1");
                });
    }

    @Test
    void aSharedLockWaits() {
        new Scene()
                .play(scene -> {
                    Transaction successor = scene.begin();
                    scene.append(Scene::increment);

                    assertThat(scene.lockAfterARound(successor, HOT, RowLock.SHARE)).isEqualTo("1");
                });
    }

    @Test
    void aLockWaitsForAPendingInsertOrDeletion() {
        new Scene()
                .play(scene -> {
                    Transaction afterInsert = scene.begin();
                    scene.append(first -> first.statement().put(key("new"), key("1")));
                    assertThat(scene.lockAfterARound(afterInsert, key("new"), RowLock.UPDATE))
                            .isEqualTo("1");

                    Transaction afterDeletion = scene.begin();
                    scene.append(first -> first.statement().delete(HOT));
                    assertThat(scene.lockAfterARound(afterDeletion, HOT, RowLock.UPDATE)).isNull();
                });
    }

    @Test
    void aLockWaitsForAPendingRollback() {
        new Scene()
                .play(scene -> {
                    Transaction successor = scene.begin();
                    Timestamp other = scene.stores.oracle().next();
                    scene.start(header ->
                            new RegionRequest.Rollback(header, List.of(HOT), other, true));

                    assertThat(scene.lockAfterARound(successor, HOT, RowLock.UPDATE))
                            .isEqualTo("0");
                });
    }

    @Test
    void aLockWaitsForTheSecondPhaseOfACommit() {
        new Scene()
                .play(scene -> {
                    Transaction successor = scene.begin();
                    scene.world.decline(Shortcut.ONE_PHASE_COMMIT);
                    scene.append(first -> {
                        first.forbidAsyncCommit();
                        Scene.increment(first);
                    });
                    scene.sleep(ROUND_MILLIS);

                    assertThat(scene.lockAfterARound(successor, HOT, RowLock.UPDATE))
                            .isEqualTo("1");
                });
    }

    @Test
    void skipLockedDoesNotSkipTheTransactionsOwnRow() {
        new Scene()
                .play(scene -> {
                    Transaction successor = scene.successor();

                    assertThat(
                                    successor
                                            .beginStatement()
                                            .lock(
                                                    List.of(HOT),
                                                    RowLock.UPDATE,
                                                    WaitPolicy.SKIP_LOCKED)
                                            .getFirst()
                                            .skipped())
                            .isFalse();
                });
    }

    @Test
    void aQueryOfOneKeySeesThePredecessorsOtherWrites() {
        assertThat(readOtherWriteOfPredecessor(new Scene())).isEqualTo("1");
        assertThat(
                        readOtherWriteOfPredecessor(
                                new Scene(RegionFaults.Rule.POINT_READ_WAITS_FOR_PENDING)))
                .isEqualTo("0");
    }

    private static String readOtherWriteOfPredecessor(Scene stage) {
        return stage.evaluate(scene -> {
            Transaction successor = scene.begin();
            scene.append(first -> {
                Scene.increment(first);
                first.statement().put(OTHER, key("1"));
            });
            assertThat(Scene.increment(successor)).isEqualTo(2);
            return Scene.readNewest(successor, OTHER);
        });
    }

    @Test
    void aQueryOfAHotKeyDoesNotWaitForLaterCommits() {
        new Scene()
                .play(scene -> {
                    scene.env.tasks().start("load", () -> scene.incrementTogether(16, 12));
                    scene.sleep(2 * ROUND_MILLIS);
                    for (int i = 0; i < 4; i++) {
                        Transaction reader = scene.begin();
                        long beganNanos = scene.world.nowNanos();
                        Scene.readNewest(reader, HOT);
                        assertThat(scene.world.nowNanos() - beganNanos)
                                .isLessThan(2 * ROUND_MILLIS * MILLI);
                        reader.rollback();
                    }
                });
    }

    @Test
    void aCommitFailsIfItsPredecessorIsLost() {
        assertThat(commitAfterLoss(new Scene())).isEqualTo("40001 0");
        assertThat(commitAfterLoss(new Scene(RegionFaults.Rule.PREWRITE_CHECKS_DEPENDENCIES)))
                .isEqualTo("ok 2");
    }

    private static String commitAfterLoss(Scene stage) {
        return stage.evaluate(scene -> {
            scene.cutLeader();
            Transaction successor = scene.successor();
            scene.loseLeaderAndPredecessor();
            return Scene.commit(successor) + " " + scene.read(HOT);
        });
    }

    @Test
    void aLockThatIsTakenAgainFromTheNextLeaderProvesNothing() {
        new Scene()
                .play(scene -> {
                    scene.cutLeader();
                    Transaction successor = scene.successor();
                    scene.loseLeaderAndPredecessor();
                    successor.checkLocks();

                    assertThat(Scene.commit(successor)).isEqualTo("40001");
                    assertThat(successor.hasLostDependency()).isTrue();
                });
    }

    @Test
    void aCommitOverSeveralRegionsFailsAsAWhole() {
        new Scene()
                .play(scene -> {
                    scene.cutLeader();
                    Transaction successor = scene.successor();
                    successor.statement().put(OTHER, key("2"));
                    scene.loseLeaderAndPredecessor();
                    scene.read(HOT);
                    scene.split();
                    scene.sleep(10 * ROUND_MILLIS);

                    assertThat(Scene.commit(successor)).isEqualTo("40001");
                    assertThat(List.of(scene.read(HOT), scene.read(OTHER))).containsOnly("0");
                });
    }

    /// The predecessor's gateway sends it again, and it commits above the successor's floor.
    @Test
    void aPredecessorThatCommitsAtTheNextLeaderCountsAsLost() {
        new Scene()
                .play(scene -> {
                    scene.cutLeader();
                    Transaction successor = scene.begin();
                    Promise<Timestamp> first = scene.append(Scene::increment);
                    Scene.increment(successor);
                    scene.stores.losePower(scene.leader);
                    first.await();

                    assertThat(Scene.commit(successor)).isEqualTo("40001");
                    assertThat(successor.hasLostDependency()).isTrue();
                    assertThat(scene.read(HOT)).isEqualTo("1");
                });
    }

    @Test
    void aPredecessorThatOutlivesItsLeaderIsNotLost() {
        new Scene()
                .play(scene -> {
                    Transaction successor = scene.successor();
                    scene.sleep(ROUND_MILLIS * 3 / 4);
                    scene.loseLeaderAndPredecessor();

                    assertThat(Scene.commit(successor)).isEqualTo("ok");
                    assertThat(scene.read(HOT)).isEqualTo("2");
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSplitOrTransferFailsNoSuccessor(boolean isSplit) {
        new Scene()
                .play(scene -> {
                    scene.env
                            .tasks()
                            .start(
                                    "reshape",
                                    () -> {
                                        scene.sleep(ROUND_MILLIS * 3 / 2);
                                        if (isSplit) {
                                            scene.split();
                                        } else {
                                            NodeId target = scene.followers().getFirst();
                                            scene.start(header ->
                                                    new RegionRequest.TransferLeader(
                                                            header, target));
                                        }
                                    });
                    scene.incrementTogether(8, 5);

                    assertThat(scene.read(HOT)).isEqualTo("40");
                    assertThat(
                                    isSplit
                                            ? scene.router.regionsOf(KeyRange.ALL).size() == 2
                                            : !scene.leader.equals(scene.stores.leaderOf(HOT)))
                            .isTrue();
                });
    }

    @Test
    void aCommitWithoutWritesSettles() {
        assertThat(commitReaderAfterLoss(new Scene())).isEqualTo("40001");
        assertThat(commitReaderAfterLoss(new Scene(TxnFaults.Rule.READ_ONLY_COMMIT_SETTLES)))
                .isEqualTo("ok");
    }

    private static String commitReaderAfterLoss(Scene stage) {
        return stage.evaluate(scene -> {
            scene.cutLeader();
            Transaction successor = scene.begin();
            scene.append(Scene::increment);
            assertThat(successor.beginStatement().lockNewest(HOT, RowLock.UPDATE))
                    .isEqualTo(key("1"));
            scene.loseLeaderAndPredecessor();
            return Scene.commit(successor);
        });
    }

    @Test
    void aDependencyOutlivesItsSavepoint() {
        assertThat(copyAcrossSavepoint(new Scene())).isEqualTo("40001 0");
        assertThat(copyAcrossSavepoint(new Scene(TxnFaults.Rule.SAVEPOINT_KEEPS_DEPENDENCIES)))
                .isEqualTo("ok 2");
    }

    private static String copyAcrossSavepoint(Scene stage) {
        return stage.evaluate(scene -> {
            scene.cutLeader();
            Transaction successor = scene.begin();
            int savepoint = successor.savepoint();
            scene.append(Scene::increment);
            int seen = Scene.increment(successor);
            scene.loseLeaderAndPredecessor();
            successor.rollbackTo(savepoint);
            successor.beginStatement().put(OTHER, key(String.valueOf(seen)));
            return Scene.commit(successor) + " " + scene.read(OTHER);
        });
    }

    @Test
    void aDiscardedRunKeepsItsDependency() {
        new Scene()
                .play(scene -> {
                    Transaction successor = scene.begin();
                    successor.beginStatement().get(HOT);
                    Promise<Timestamp> first = scene.append(Scene::increment);

                    assertThat(
                                    Scene.outcome(() ->
                                            successor
                                                    .statement()
                                                    .runRestartable(
                                                            0,
                                                            () ->
                                                                    successor
                                                                            .statement()
                                                                            .lock(
                                                                                    List.of(HOT),
                                                                                    RowLock.UPDATE,
                                                                                    WaitPolicy
                                                                                            .WAIT))))
                            .isEqualTo("40001");
                    successor.restartStatement();
                    assertThat(first.isDone()).isFalse();
                    assertThat(successor.hasDependencies()).isTrue();
                });
    }

    @Test
    void dependenciesPassBetweenARootAndItsLeaves() {
        new Scene()
                .play(scene -> {
                    scene.cutLeader();
                    Transaction root = scene.begin();
                    scene.append(Scene::increment);
                    LeafTransactions leaves = scene.transactions.leaves();
                    try (LeafTransactions.Fork fork = leaves.forkComplete(root)) {
                        LeafTransactions.Leaf leaf = leaves.beginCompleteLeaf(fork.seed(), 0);
                        leaf.transaction().acceptPendingVersions(true);
                        assertThat(Scene.increment(leaf.transaction())).isEqualTo(2);
                        leaf.checkpoint();
                        assertThat(
                                        fork.adopt(
                                                leaf.delta(_ -> ByteSlice.EMPTY),
                                                _ -> Seed.INHERITED))
                                .isTrue();
                        leaf.transaction().rollback();
                    }
                    scene.loseLeaderAndPredecessor();

                    try (LeafTransactions.Fork fork = leaves.forkComplete(root)) {
                        Transaction leaf = leaves.beginCompleteLeaf(fork.seed(), 0).transaction();
                        assertThat(Scene.outcome(leaf::settle)).isEqualTo("40001");
                        leaf.rollback();
                    }
                    assertThat(Scene.commit(root)).isEqualTo("40001");
                });
    }

    /// One region with slow Raft rounds, and two gateways near its leader: one for predecessors, and
    /// one that runs the test.
    private static final class Scene {
        private static final NodeId PREDECESSORS = new NodeId(10);

        final RegionCluster stores;
        final SimWorld world;
        final NodeId leader;
        final Env env;
        final RegionRouter router;
        final Transactions transactions;
        private final Env predecessorEnv;
        private final Transactions predecessors;

        /// The version that the test's gateway takes for active.
        int clusterVersion = ClusterFeature.PENDING_VERSIONS.since();

        Scene() {
            this(Set.of(), Set.of());
        }

        Scene(RegionFaults.Rule disabled) {
            this(Set.of(disabled), Set.of());
        }

        Scene(TxnFaults.Rule disabled) {
            this(Set.of(), Set.of(disabled));
        }

        private Scene(Set<RegionFaults.Rule> ofRegions, Set<TxnFaults.Rule> ofTransactions) {
            stores =
                    new RegionCluster(
                            1,
                            new RegionStoreOptions(
                                    5_000 * MILLI, 60_000 * MILLI, 64L << 20, 1 << 20, 1, 2 << 20),
                            new RegionFaults(false, ofRegions));
            world = stores.world();
            world.runFor(Duration.ofSeconds(3));
            leader = stores.awaitLeader(HOT);
            predecessorEnv = gateway(PREDECESSORS);
            predecessors =
                    new Transactions(
                            predecessorEnv,
                            stores.oracle(),
                            new RegionRouter(predecessorEnv, null, () -> RegionCluster.NODES),
                            predecessorEnv::node,
                            TxnFaults.NONE);
            env =
                    ClusterEnv.of(
                            gateway(new NodeId(11)),
                            new Charter(0, new TreeMap<>()),
                            () -> clusterVersion);
            router = new RegionRouter(env, null, () -> RegionCluster.NODES);
            transactions =
                    new Transactions(
                            env,
                            stores.oracle(),
                            router,
                            env::node,
                            new TxnFaults(false, false, ofTransactions));
            world.run(
                    predecessorEnv,
                    () -> {
                        Transaction first = predecessors.begin(ProtocolWorld.AUTOCOMMIT);
                        first.beginStatement().put(HOT, key("0"));
                        first.statement().put(OTHER, key("0"));
                        first.commit(Timestamp.MAX);
                    });
            world.run(env, () -> read(HOT));
            followers().forEach(follower -> link(follower, ROUND_MILLIS * MILLI / 2));
        }

        private Env gateway(NodeId node) {
            SimMachine machine = world.machine(node);
            machine.start();
            link(node, MILLI / 10);
            return machine.env();
        }

        private void link(NodeId node, long eachWayNanos) {
            LinkQuality steady = new LinkQuality(eachWayNanos, eachWayNanos, 0, 0, 0, 0);
            world.network().quality(leader, node, steady);
            world.network().quality(node, leader, steady);
        }

        List<NodeId> followers() {
            return RegionCluster.NODES.stream().filter(node -> !node.equals(leader)).toList();
        }

        void play(Consumer<Scene> script) {
            evaluate(scene -> {
                script.accept(scene);
                return "done";
            });
        }

        String evaluate(Function<Scene, String> script) {
            try (stores) {
                String result = world.call(env, () -> script.apply(this));
                assertThat(world.halts()).isEmpty();
                return result;
            }
        }

        void sleep(long millis) {
            env.tasks().sleepNanos(millis * MILLI);
        }

        /// Begins a transaction that accepts pending versions.
        Transaction begin() {
            Transaction transaction = transactions.begin(LOCKING);
            transaction.acceptPendingVersions(true);
            transaction.beginStatement();
            return transaction;
        }

        /// Starts a predecessor, and returns when its commit is appended.
        Promise<Timestamp> append(Consumer<Transaction> work) {
            Promise<Timestamp> commit = new Promise<>();
            predecessorEnv
                    .tasks()
                    .start(
                            "predecessor",
                            () -> {
                                Transaction first = predecessors.begin(LOCKING);
                                first.beginStatement();
                                work.accept(first);
                                commit.complete(first.commit(Timestamp.MAX));
                            });
            sleep(3);
            return commit;
        }

        /// Starts a request to the hot key's region, and returns when its entry is appended.
        void start(Function<RegionHeader, RegionRequest> request) {
            env.tasks().start("request", () -> router.send(HOT, 10_000 * MILLI, request));
            sleep(3);
        }

        /// Returns a transaction that has incremented a pending 1.
        Transaction successor() {
            Transaction successor = begin();
            append(Scene::increment);
            assertThat(increment(successor)).isEqualTo(2);
            assertThat(successor.hasDependencies()).isTrue();
            return successor;
        }

        void incrementTogether(int clients, int commitsEach) {
            List<Promise<List<String>>> results = new ArrayList<>();
            for (int client = 0; client < clients; client++) {
                Promise<List<String>> result = new Promise<>();
                results.add(result);
                env.tasks()
                        .start(
                                "client",
                                () -> {
                                    List<String> outcomes = new ArrayList<>();
                                    for (int i = 0; i < commitsEach; i++) {
                                        Transaction transaction = begin();
                                        increment(transaction);
                                        outcomes.add(commit(transaction));
                                    }
                                    result.complete(outcomes);
                                });
            }
            results.forEach(result -> assertThat(result.await()).containsOnly("ok"));
        }

        /// Locks a row, checks that this waited for a pending entry, and returns the value.
        @Nullable String lockAfterARound(Transaction transaction, ByteSlice key, RowLock mode) {
            long beganNanos = world.nowNanos();
            ByteSlice value = transaction.beginStatement().lockNewest(key, mode);
            assertThat(world.nowNanos() - beganNanos).isGreaterThan(ROUND_MILLIS / 2 * MILLI);
            assertThat(transaction.hasDependencies()).isFalse();
            return value == null ? null : value.toUtf8();
        }

        void split() {
            start(header ->
                    new RegionRequest.Split(header, List.of(key("m")), List.of(new RegionId(100))));
        }

        /// Keeps the leader's next entries from its followers. Its lease lasts a little longer.
        void cutLeader() {
            world.network().partition(List.of(leader), followers());
        }

        void loseLeaderAndPredecessor() {
            world.machine(PREDECESSORS).kill();
            stores.losePower(leader);
        }

        String read(ByteSlice key) {
            Transaction reader = transactions.begin(ProtocolWorld.SNAPSHOT);
            String value = Objects.requireNonNull(reader.beginStatement().get(key)).toUtf8();
            reader.rollback();
            return value;
        }

        static String readNewest(Transaction transaction, ByteSlice key) {
            assertThat(transaction.beginStatement().chooseNewest(key, null)).isTrue();
            return Objects.requireNonNull(transaction.statement().get(key)).toUtf8();
        }

        /// Adds one to the hot row, and returns the sum.
        static int increment(Transaction transaction) {
            ByteSlice value = transaction.beginStatement().lockNewest(HOT, RowLock.NO_KEY_UPDATE);
            int sum = Integer.parseInt(Objects.requireNonNull(value).toUtf8()) + 1;
            transaction.statement().put(HOT, key(String.valueOf(sum)));
            return sum;
        }

        static String commit(Transaction transaction) {
            return outcome(() -> transaction.commit(Timestamp.MAX));
        }

        /// Returns "ok", or the SQLSTATE.
        static String outcome(Runnable work) {
            try {
                work.run();
                return "ok";
            } catch (QuorateException error) {
                return error.sqlState();
            }
        }
    }
}
