package io.quorate.txn.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.error.QuorateException;
import io.quorate.common.metrics.Slowness;
import io.quorate.raftstore.founding.Charter;
import io.quorate.raftstore.founding.ClusterEnv;
import io.quorate.region.RegionRouter;
import io.quorate.region.RegionStore;
import io.quorate.region.RegionStoreOptions;
import io.quorate.region.SplitConfig;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.RegionCall;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionEpoch;
import io.quorate.region.api.RegionFaults;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.StaleSnapshot;
import io.quorate.region.testing.RegionCluster;
import io.quorate.sim.SimMachine;
import io.quorate.sim.SimWorld;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.Transactions;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.api.TxnFaults;
import io.quorate.txn.api.WriteMemory;
import io.quorate.txn.call.RegionCalls;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.model.PlainRegionClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Three stores with regions that begin at "", "m" and "t", and coordinators on machines of their own. Coordinators are
/// used from the world's own thread, inside [#run].
final class ProtocolWorld implements AutoCloseable {
    static final long MILLI = 1_000_000;
    static final TransactionOptions SERIALIZABLE =
            new TransactionOptions(Isolation.SERIALIZABLE, LockMode.OPTIMISTIC, false, false, 0);
    static final TransactionOptions SNAPSHOT =
            new TransactionOptions(
                    Isolation.REPEATABLE_READ, LockMode.PESSIMISTIC, false, false, 0);
    static final TransactionOptions AUTOCOMMIT =
            new TransactionOptions(Isolation.READ_COMMITTED, LockMode.OPTIMISTIC, false, true, 0);

    private static final SplitConfig MERGING_SOON =
            new SplitConfig(96L << 20, 0, 500 * MILLI, 500 * MILLI);
    private static final long MERGE_MILLIS_MAX = 30_000;
    private static final NodeId FIRST_GATEWAY = new NodeId(10);
    private static final RegionHeader ANY =
            new RegionHeader(new RegionId(2), new RegionEpoch(0, 0));

    final RegionCluster stores;
    final SimWorld world;

    /// Sets things up and looks at results; its requests pass untouched.
    final Gateway observer;

    private int nextGateway = FIRST_GATEWAY.value();
    private long nextRegion = 100;
    private boolean isClockStopped;

    /// The one boundary that a merge may remove.
    private @Nullable ByteSlice merging;

    private @Nullable NodeId notApplying;

    ProtocolWorld(long seed) {
        this(seed, Set.of());
    }

    ProtocolWorld(long seed, Set<RegionFaults.Rule> disabled) {
        stores =
                new RegionCluster(
                        seed,
                        new RegionStoreOptions(
                                5_000 * MILLI, 60_000 * MILLI, 64L << 20, 1 << 20, 1, 2 << 20),
                        new RegionFaults(false, disabled));
        stores.splitting(MERGING_SOON)
                .merging((_, right, _) -> right.start().equals(merging))
                .beforeEngineCalls((node, method) -> {
                    if (node.equals(notApplying) && method.equals("write")) {
                        new Promise<Boolean>().await();
                    }
                });
        world = stores.world();
        world.env()
                .tasks()
                .start(
                        "clock",
                        () -> {
                            while (true) {
                                sleep(20);
                                stores.oracle().advance(isClockStopped ? 0 : 20);
                            }
                        });
        stores.awaitLeader(key("a"));
        observer = gateway();
        run(() -> {
            split("m");
            split("t");
            observer.put("a0", "0", "m0", "0", "t0", "0");
            sleep(5);
            // The scan has the leaders log their decisions.
            assertThat(locks()).isEmpty();
            sleep(50);
        });
    }

    static ByteSlice key(String text) {
        return ByteSlice.utf8(text);
    }

    void run(Runnable scenario) {
        world.run(world.env(), scenario);
        assertThat(world.halts()).isEmpty();
    }

    void sleep(long millis) {
        world.env().tasks().sleepNanos(millis * MILLI);
    }

    Gateway gateway() {
        return gateway(WriteMemory.ofHeap());
    }

    Gateway gateway(WriteMemory memory) {
        SimMachine machine = world.machine(new NodeId(nextGateway++));
        machine.start();
        return new Gateway(
                machine.env(),
                new RegionRouter(machine.env(), null, () -> RegionCluster.NODES),
                memory);
    }

    /// One that has measured a slack. Its network stretches timeouts by that, as a node's does.
    Gateway slowGateway(long slackNanos) {
        SimMachine machine = world.machine(new NodeId(nextGateway++));
        machine.start();
        Env env =
                ClusterEnv.of(
                        machine.env(),
                        new Charter(0, new TreeMap<>()),
                        machine.env()::clusterVersion);
        env.metrics().setSlowness(new Slowness(slackNanos, Set.of()));
        return new Gateway(
                env, new RegionRouter(env, null, () -> RegionCluster.NODES), WriteMemory.ofHeap());
    }

    /// One on a store that does not lead the region of a key.
    Gateway followerOf(String key) {
        RegionCluster.Node node = stores.node(followerNodeOf(key));
        return new Gateway(node.env(), node.router(), WriteMemory.ofHeap());
    }

    NodeId followerNodeOf(String key) {
        return another(stores.leaderOf(key(key)));
    }

    /// The store goes on logging and voting, but applies nothing any more.
    void stopApplying(NodeId node) {
        notApplying = node;
    }

    /// From now on each timestamp directly follows the one before.
    void stopClock() {
        isClockStopped = true;
    }

    /// Those who ask for a timestamp in the next so many milliseconds wait until these are over.
    void stallOracle(long millis) {
        Promise<Boolean> over = new Promise<>();
        stores.oracle().stallUntil(over);
        world.after(Duration.ofMillis(millis), () -> over.complete(true));
    }

    /// Returns within a millisecond after the leader of the left region has removed the boundary.
    void merge(String at) {
        merging = key(at);
        for (long waited = 0; !isLedAcross(key(at)); waited++) {
            assertThat(waited).as("milliseconds for a merge").isLessThan(MERGE_MILLIS_MAX);
            sleep(1);
        }
        merging = null;
    }

    private boolean isLedAcross(ByteSlice boundary) {
        KeyRange first = new KeyRange(boundary, boundary.successor());
        return stores.running().stream()
                .anyMatch(node ->
                        node.store().locate(first).stream()
                                .anyMatch(found ->
                                        node.env().node().equals(found.leader())
                                                && !found.region()
                                                        .range()
                                                        .start()
                                                        .equals(boundary)));
    }

    void split(String at) {
        List<RegionId> ids = List.of(new RegionId(nextRegion++));
        assertThat(send(at, header -> new RegionRequest.Split(header, List.of(key(at)), ids)))
                .isInstanceOf(SendResult.Answered.class);
    }

    /// For some seconds after a split the log keeps pessimistic locks too.
    void awaitLocksInMemory() {
        sleep(3_000);
    }

    void moveLeader(String key) {
        NodeId target = another(stores.leaderOf(key(key)));
        while (!target.equals(stores.leaderOf(key(key)))) {
            send(key, header -> new RegionRequest.TransferLeader(header, target));
            sleep(100);
        }
    }

    SendResult send(String key, Function<RegionHeader, RegionRequest> request) {
        return observer.call(() -> observer.router.send(key(key), 10_000 * MILLI, request));
    }

    /// Sends what another coordinator made.
    SendResult deliver(ByteSlice key, RegionRequest request) {
        return send(key.toUtf8(), header -> Tap.with(request, "header", header));
    }

    /// Hands a request to one store's replica of the region of a key.
    RegionReply handleAt(NodeId node, String key, RegionRequest request) {
        RegionStore store = stores.node(node).store();
        RegionDescriptor region = store.locate(KeyRange.prefix(key(key))).getFirst().region();
        return store.handle(
                Tap.with(request, "header", new RegionHeader(region.id(), region.epoch())));
    }

    List<LockInfo> locks() {
        List<LockInfo> locks = new ArrayList<>();
        for (RegionDescriptor region :
                observer.call(() -> observer.router.regionsOf(KeyRange.ALL))) {
            SendResult sent =
                    send(
                            region.range().start().toUtf8(),
                            header ->
                                    new RegionRequest.ScanLocks(
                                            header, region.range(), Timestamp.MAX, 100));
            if (!(sent
                    instanceof SendResult.Answered(RegionReply.Locks(_, List<LockInfo> found)))) {
                return locks();
            }
            locks.addAll(found);
        }
        return locks;
    }

    private static NodeId another(NodeId leader) {
        return RegionCluster.NODES.stream()
                .filter(node -> !node.equals(leader))
                .findFirst()
                .orElseThrow();
    }

    @Override
    public void close() {
        stores.close();
    }

    /// A coordinator.
    final class Gateway {
        final Env env;
        final Transactions transactions;
        Tap tap = Tap.NONE;
        private final RegionRouter router;

        private Gateway(Env env, RegionRouter router, WriteMemory memory) {
            this.env = env;
            this.router = router;
            transactions =
                    new Transactions(
                            env,
                            stores.oracle(),
                            new Tapped(),
                            () -> FIRST_GATEWAY,
                            TxnFaults.NONE,
                            memory);
        }

        /// Starts work on a thread of this node. It gives its result, or the [QuorateException] that it threw.
        Promise<Object> start(Supplier<Object> work) {
            Promise<Object> result = new Promise<>();
            env.tasks()
                    .start(
                            "session",
                            () -> {
                                try {
                                    result.complete(work.get());
                                } catch (QuorateException error) {
                                    result.complete(error);
                                }
                            });
            return result;
        }

        <T> T call(Supplier<T> work) {
            Promise<T> result = new Promise<>();
            env.tasks().start("call", () -> result.complete(work.get()));
            return result.await();
        }

        /// Begins a transaction and runs its first statement.
        Session begin(TransactionOptions options, Consumer<Transaction> statement) {
            Session session = new Session(this, transactions.begin(options));
            assertThat(session.run(statement)).isEqualTo("ok");
            return session;
        }

        /// Begins a transaction at the closed timestamp of this node's store.
        Session beginStale() {
            return new Session(this, transactions.beginStale(Long.MAX_VALUE).transaction());
        }

        /// Commits keys and their values.
        void put(String... pairs) {
            Session session =
                    begin(
                            AUTOCOMMIT,
                            transaction -> {
                                for (int i = 0; i < pairs.length; i += 2) {
                                    transaction.statement().put(key(pairs[i]), key(pairs[i + 1]));
                                }
                            });
            assertThat(session.commit()).isInstanceOf(Timestamp.class);
        }

        /// The values of keys in one fresh snapshot.
        List<String> read(String... keys) {
            Session session = begin(SNAPSHOT, _ -> {});
            List<String> values = Arrays.stream(keys).map(session::get).toList();
            session.commit();
            return values;
        }

        long metric(String name) {
            return env.metrics().snapshot().getOrDefault(name, 0L);
        }

        private final class Tapped extends PlainRegionClient {
            @Override
            public SendResult call(
                    ByteSlice key, long timeoutNanos, Function<RegionHeader, RegionCall> call) {
                RegionCall made = call.apply(ANY);
                return tap.send(
                        made.request(),
                        passed ->
                                router.call(
                                        key,
                                        timeoutNanos,
                                        header ->
                                                new RegionCall(
                                                        Tap.with(passed, "header", header),
                                                        made.readsNewest(),
                                                        made.drawsTimestamp())));
            }

            /// The tap sees the notice for each region as a commit request. Every fourth seed sends requests instead.
            @Override
            public boolean sendCommitNotices(
                    Timestamp start, Timestamp commit, List<ByteSlice> keys) {
                if (world.seed() % 4 == 2) {
                    return false;
                }
                for (List<ByteSlice> some : new RegionCalls(env, router).batches(keys)) {
                    RegionRequest shown = new RegionRequest.Commit(ANY, some, start, commit);
                    env.tasks().start("notice", () -> tap.send(shown, this::sendNotice));
                }
                return true;
            }

            private SendResult sendNotice(RegionRequest passed) {
                RegionRequest.Commit commit = (RegionRequest.Commit) passed;
                router.sendCommitNotices(commit.start(), commit.commit(), commit.keys());
                return new SendResult.Answered(new RegionReply.Done(null));
            }

            @Override
            public SendResult readNearby(
                    ByteSlice key,
                    long timeoutNanos,
                    Function<RegionHeader, RegionRequest> request) {
                return router.readNearby(key, timeoutNanos, request);
            }

            @Override
            public @Nullable StaleSnapshot staleSnapshot() {
                return router.staleSnapshot();
            }

            @Override
            public RegionDescriptor regionOf(ByteSlice key) {
                return router.regionOf(key);
            }

            @Override
            public List<RegionDescriptor> regionsOf(KeyRange range) {
                return router.regionsOf(range);
            }
        }
    }

    /// A transaction that is driven from outside its node.
    record Session(Gateway gateway, Transaction transaction) {
        Promise<Object> start(Consumer<Transaction> statement) {
            return gateway.start(() -> {
                transaction.beginStatement();
                statement.accept(transaction);
                transaction.statement().checkWrites();
                return "ok";
            });
        }

        /// "ok", or the SQLSTATE.
        String run(Consumer<Transaction> statement) {
            return text(start(statement).await());
        }

        /// "-" where there is no value.
        String get(String key) {
            return gateway.call(() -> {
                ByteSlice value = transaction.statement().get(key(key));
                return value == null ? "-" : value.toUtf8();
            });
        }

        Promise<Object> startCommit() {
            return gateway.start(() -> transaction.commit(Timestamp.MAX));
        }

        /// The commit timestamp, or the error.
        Object commit() {
            return startCommit().await();
        }

        /// False if it fails with a serialization failure.
        boolean commits() {
            String outcome = text(commit());
            assertThat(outcome).isIn("ok", "40001");
            return outcome.equals("ok");
        }

        static String text(Object result) {
            return result instanceof QuorateException error ? error.code().sqlState() : "ok";
        }
    }
}
