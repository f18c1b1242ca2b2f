package io.quorate.txn.protocol;

import static io.quorate.txn.protocol.ProtocolWorld.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.raftstore.api.MemberChange;
import io.quorate.raftstore.api.ProposeResult;
import io.quorate.region.RegionRouter;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionCall;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionFaults;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RowLock;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.testing.RegionCluster;
import io.quorate.sim.LinkQuality;
import io.quorate.sim.SimMachine;
import io.quorate.sim.SimWorld;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.Transactions;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.api.TxnFaults;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.Transaction;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/// Three stores with ten regions or more, all led by the first store, and a gateway whose calls are recorded.
final class OneLeader implements AutoCloseable {
    static final int REGIONS = 10;
    static final NodeId LEADER = new NodeId(1);
    static final NodeId FOLLOWER = new NodeId(2);
    private static final NodeId FOURTH = new NodeId(4);

    final RegionCluster stores;
    final SimWorld world;
    final Env env;
    final RegionRouter router;
    final Transactions transactions;

    /// The rules that the gateway breaks.
    final Set<TxnFaults.Rule> disabled = EnumSet.noneOf(TxnFaults.Rule.class);

    /// The rules that the stores break.
    final Set<RegionFaults.Rule> disabledInRegions = EnumSet.noneOf(RegionFaults.Rule.class);

    /// The cluster version that a remote gateway knows of.
    int clusterVersion = VersionRange.SUPPORTED.newest();

    /// The services of the gateway's calls to regions on other nodes.
    final List<String> calls = new ArrayList<>();

    /// The regions that got one of those calls for themselves.
    final Set<RegionId> askedAlone = new HashSet<>();

    final List<Written> writes = new ArrayList<>();
    private long nextRegion = 100;

    /// @param step of the simulation, in which one thread runs until it waits
    record Written(NodeId node, Thread applier, long step, EngineBatch batch) {}

    OneLeader(long seed, int loops, int appliers, boolean isGatewayRemote) {
        this(seed, loops, appliers, isGatewayRemote, REGIONS);
    }

    OneLeader(long seed, int loops, int appliers, boolean isGatewayRemote, int regions) {
        stores =
                new RegionCluster(seed, new RegionFaults(false, disabledInRegions))
                        .withLoops(loops, appliers);
        world = stores.world();
        stores.observingWrites((node, batch) ->
                writes.add(new Written(node, Thread.currentThread(), world.steps(), batch)));
        stores.awaitLeader(key(0, ""));
        if (isGatewayRemote) {
            SimMachine machine = world.machine(new NodeId(10));
            machine.start();
            env = recording(machine.env());
            router = new RegionRouter(env, null, () -> RegionCluster.NODES);
        } else {
            env = stores.node(LEADER).env();
            router = stores.node(LEADER).router();
        }
        transactions =
                new Transactions(
                        env,
                        stores.oracle(),
                        router,
                        env::node,
                        new TxnFaults(false, false, disabled));
        run(() -> {
            moveLeader(router, 0, LEADER);
            for (int region = 1; region < regions; region++) {
                split(key(region, ""));
            }
            for (int region = 1; region < regions; region++) {
                moveLeader(router, region, LEADER);
            }
        });
        world.runFor(Duration.ofSeconds(4));
        run(() -> put(regions, "warm", "0"));
        // Until the commit records are logged.
        world.runFor(Duration.ofMillis(1_200));
    }

    static ByteSlice key(int region, String row) {
        return ByteSlice.utf8((char) ('a' + region) + row);
    }

    /// Runs a scenario on the gateway.
    void run(Runnable scenario) {
        world.run(env, scenario);
        assertThat(world.halts()).isEmpty();
    }

    void sleep(long millis) {
        env.tasks().sleepNanos(millis * MILLI);
    }

    Transaction begin(TransactionOptions options, Consumer<Transaction> statement) {
        Transaction transaction = transactions.begin(options);
        transaction.beginStatement();
        statement.accept(transaction);
        transaction.statement().checkWrites();
        return transaction;
    }

    /// A transaction that has written a row in each of the first regions, and holds no lock.
    Transaction writing(int regions, String row, String value) {
        return begin(
                ProtocolWorld.AUTOCOMMIT,
                transaction -> {
                    for (int region = 0; region < regions; region++) {
                        transaction.statement().put(key(region, row), ByteSlice.utf8(value));
                    }
                });
    }

    /// A transaction that has locked and written these rows.
    Transaction locking(List<ByteSlice> keys, String value) {
        return begin(
                ProtocolWorld.SNAPSHOT,
                transaction -> {
                    transaction.statement().lock(keys, RowLock.UPDATE, WaitPolicy.WAIT);
                    keys.forEach(key -> transaction.statement().put(key, ByteSlice.utf8(value)));
                });
    }

    /// Waits for a row's lock in one request, and returns its newest value.
    String lockNewest(ByteSlice key) {
        Timestamp start = stores.oracle().next();
        RegionReply.Locked locked =
                (RegionReply.Locked)
                        ask(
                                key,
                                header ->
                                        new RegionRequest.PessimisticLock(
                                                header,
                                                List.of(key),
                                                key,
                                                start,
                                                start,
                                                3_000,
                                                1_000,
                                                false,
                                                true,
                                                true,
                                                RowLock.UPDATE,
                                                null));
        return Objects.requireNonNull(locked.values().getFirst()).toUtf8();
    }

    RegionReply.Answer ask(ByteSlice key, Function<RegionHeader, RegionRequest> request) {
        if (router.send(key, 10_000 * MILLI, request)
                instanceof SendResult.Answered(RegionReply.Answer answer)) {
            return answer;
        }
        throw new AssertionError("no answer for " + key.toUtf8());
    }

    /// Starts work on the gateway.
    <T> Promise<T> start(Supplier<T> work) {
        Promise<T> result = new Promise<>();
        env.tasks().start("client", () -> result.complete(work.get()));
        return result;
    }

    /// Has each Raft round of the leader take that long. As over TCP, no append overtakes another.
    void delayReplication(Duration round) {
        LinkQuality steady = new LinkQuality(round.toNanos() / 2, round.toNanos() / 2, 0, 0, 0, 0);
        for (NodeId follower : stores.machines().subList(1, stores.machines().size())) {
            world.network().quality(LEADER, follower, steady);
            world.network().quality(follower, LEADER, steady);
        }
    }

    /// Moves a region's replica from a follower to a fourth store. No other region then has the same
    /// followers, so it can [lose its leader][#cutLeaderOf] alone.
    void replaceFollower(int region, NodeId follower) {
        if (!stores.machines().contains(FOURTH)) {
            stores.add(FOURTH);
            stores.awaitRunning(FOURTH);
        }
        RegionId id = world.call(env, () -> router.regionOf(key(region, "")).id());
        RegionCluster.Node leader = stores.node(LEADER);
        for (MemberChange change :
                List.of(MemberChange.addLearner(FOURTH), MemberChange.replace(follower, FOURTH))) {
            assertThat(world.call(leader.env(), () -> leader.store().changeMembers(id, change)))
                    .isInstanceOf(ProposeResult.Applied.class);
            world.runFor(Duration.ofSeconds(1));
        }
    }

    List<NodeId> followersOf(ByteSlice key) {
        return stores
                .node(LEADER)
                .store()
                .locate(KeyRange.prefix(key))
                .getFirst()
                .region()
                .replicas()
                .stream()
                .filter(node -> !node.equals(LEADER))
                .toList();
    }

    /// Cuts the first store off from the followers of a key's region.
    void cutLeaderOf(ByteSlice key) {
        world.network().partition(List.of(LEADER), followersOf(key));
    }

    /// The keys that have locks in a store's engine.
    List<ByteSlice> storedLocks(NodeId node) {
        List<ByteSlice> keys = new ArrayList<>();
        try (EngineSnapshot snapshot = stores.node(node).engine().snapshot();
                EngineSnapshot.Cursor locks = snapshot.cursor(Family.LOCK, ByteSlice.EMPTY, null)) {
            for (locks.seekToFirst(); locks.valid(); locks.next()) {
                keys.add(locks.key());
            }
        }
        return keys;
    }

    void put(int regions, String row, String value) {
        writing(regions, row, value).commit(Timestamp.MAX);
    }

    /// The values of a row in all regions; "-" where there is none.
    List<String> read(String row) {
        List<String> values = new ArrayList<>();
        begin(
                        ProtocolWorld.SNAPSHOT,
                        transaction -> {
                            for (int region = 0; region < REGIONS; region++) {
                                ByteSlice value = transaction.statement().get(key(region, row));
                                values.add(value == null ? "-" : value.toUtf8());
                            }
                        })
                .rollback();
        return values;
    }

    void split(ByteSlice at) {
        List<RegionId> ids = List.of(new RegionId(nextRegion++));
        assertThat(
                        router.send(
                                at,
                                10_000 * MILLI,
                                header -> new RegionRequest.Split(header, List.of(at), ids)))
                .isInstanceOf(SendResult.Answered.class);
    }

    void moveLeader(RegionRouter by, int region, NodeId target) {
        while (!target.equals(stores.leaderOf(key(region, "")))) {
            by.send(
                    key(region, ""),
                    10_000 * MILLI,
                    header -> new RegionRequest.TransferLeader(header, target));
            sleep(100);
        }
    }

    long metric(NodeId node, String name) {
        return stores.node(node).env().metrics().snapshot().getOrDefault(name, 0L);
    }

    List<Written> writesOf(NodeId node) {
        return writes.stream().filter(each -> each.node().equals(node)).toList();
    }

    private Env recording(Env machine) {
        Network network =
                proxy(
                        Network.class,
                        (_, method, arguments) -> {
                            if (method.getName().equals("call")
                                    && arguments[1] instanceof Network.Service<?, ?> service
                                    && service.name().matches("region(-batch)?")) {
                                calls.add(service.name());
                                if (arguments[2] instanceof RegionCall call) {
                                    askedAlone.add(call.request().header().region());
                                }
                            }
                            return method.invoke(machine.network(), arguments);
                        });
        return proxy(
                Env.class,
                (_, method, arguments) ->
                        switch (method.getName()) {
                            case "network" -> network;
                            case "clusterVersion" -> clusterVersion;
                            default -> method.invoke(machine, arguments);
                        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @Override
    public void close() {
        stores.close();
    }
}
