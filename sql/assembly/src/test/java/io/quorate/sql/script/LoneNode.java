package io.quorate.sql.script;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Disk;
import io.quorate.common.env.Env;
import io.quorate.common.env.MachineEnv;
import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import io.quorate.common.internal.Components;
import io.quorate.common.memory.HeapBudget;
import io.quorate.common.metrics.Metrics;
import io.quorate.raftstore.founding.ClusterEnv;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.ClientLimits;
import io.quorate.sql.exec.spill.NodeMemory;
import io.quorate.sql.optimize.Planner;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.Transactions;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.api.TxnFaults;
import io.quorate.txn.internal.AgeLimit;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.TransactionManager;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// SQL engines on the real transaction layer, in a cluster of one node that keeps its data in memory.
/// It stands in for the oracle and the network. [OpenStores] closes it after the test that created it.
public final class LoneNode extends LoneMeta implements Network, AutoCloseable {
    private static final int PROCESSORS = 4;

    private final Components components = new Components();
    private final AtomicLong lastTimestamp = new AtomicLong();
    private final LoneStore store;
    private final Transactions transactions;
    private final NodeMemory memory;
    private @Nullable Metrics metrics;
    private final Disk disk;
    private final Map<String, Handler<?, ?>> handlers = new ConcurrentHashMap<>();
    private volatile int clusterVersion = VersionRange.SUPPORTED.newest();

    /// With as much memory as its queries can use.
    public LoneNode() {
        this(NodeMemory.ofHeap(1), new MemoryDisk());
    }

    /// @param disk for what its queries do not hold in memory
    public LoneNode(NodeMemory memory, Disk disk) {
        this.memory = memory;
        this.disk = disk;
        Env env = env(new MemoryDisk());
        store = components.add(new LoneStore(env, this), LoneStore::close);
        transactions = transactions(env);
        OpenStores.stopAfterTest(this::close);
    }

    /// One whose queries have to work from disk.
    ///
    /// @param rowBytes what each may hold in rows
    public static LoneNode fromDisk(long rowBytes) {
        return new LoneNode(
                new NodeMemory(2 * rowBytes, 1L << 30, HeapBudget.ofThisProcess()),
                new MemoryDisk());
    }

    public QuorateSql engine() {
        return engine(new Planner());
    }

    public void setClusterVersion(int version) {
        clusterVersion = version;
    }

    /// How often its newest engine has run the optimizer.
    public long plansMade() {
        return Objects.requireNonNull(metrics).counter("quorate_sql_plans_total").sum();
    }

    /// For tests that read and write keys.
    public TransactionManager store() {
        return transactions;
    }

    /// Begins a pessimistic transaction at READ COMMITTED, which ends with the node at the latest.
    public Transaction begin() {
        TransactionOptions options =
                new TransactionOptions(
                        Isolation.READ_COMMITTED, LockMode.PESSIMISTIC, false, false, 0);
        return components.add(transactions.begin(options), Transaction::rollback);
    }

    /// How many keys and ranges this thread has requested from the region, with or without rows.
    public long reads() {
        return store.reads();
    }

    public CatalogFollower follower() {
        return new CatalogFollower(transactions);
    }

    /// Engines of one node share its data, but neither table locks nor news of schema changes.
    public QuorateSql engine(Planner planner) {
        return engine(this, planner);
    }

    QuorateSql engine(ClusterMeta meta, Planner planner) {
        Env env = env(disk);
        metrics = env.metrics();
        return components.add(
                new QuorateSql(
                        env,
                        transactions(env),
                        this,
                        meta,
                        store.router(),
                        planner,
                        memory,
                        PROCESSORS,
                        ClientLimits.of(memory.heap())),
                QuorateSql::close);
    }

    private Transactions transactions(Env env) {
        Transactions started =
                new Transactions(env, this, store.router(), env::node, TxnFaults.NONE);
        // Ends the heartbeats of the transactions that a test leaves open.
        components.onStop(() -> started.setAgeLimit(() -> AgeLimit.SECONDS_MIN));
        return started;
    }

    private Env env(Disk files) {
        MachineEnv.Halt halt =
                (_, reason, cause) -> {
                    throw new IllegalStateException(reason, cause);
                };
        MachineEnv machine = MachineEnv.of(new NodeId(1), Path.of("no-files-are-kept"), this, halt);
        Env env =
                new MachineEnv(
                        machine.node(),
                        machine.clock(),
                        machine.random(),
                        files,
                        this,
                        machine.tasks(),
                        machine.metrics(),
                        halt);
        return new ClusterEnv(env, this, () -> clusterVersion);
    }

    /// Stops the engines and the store.
    @Override
    public void close() {
        components.stop();
    }

    @Override
    public Timestamp next() {
        long now = Timestamp.of(System.currentTimeMillis(), 0).value();
        return new Timestamp(lastTimestamp.updateAndGet(last -> Math.max(last + 2, now)));
    }

    @Override
    public Timestamp lastSeen() {
        return new Timestamp(lastTimestamp.get());
    }

    @Override
    public <Q, R> void serve(Service<Q, R> service, Handler<Q, R> handler) {
        handlers.put(service.name(), handler);
    }

    @Override
    public <M> void listen(Topic<M> topic, Receiver<M> receiver) {}

    @Override
    @SuppressWarnings("unchecked")
    public <Q, R> CallResult<R> call(
            NodeId to, Service<Q, R> service, Q request, long timeoutNanos) {
        Handler<Q, R> handler = (Handler<Q, R>) handlers.get(service.name());
        return handler == null || to.value() != 1
                ? new CallResult.NotSent<>("there is no other node")
                : new CallResult.Answered<>(
                        sent(
                                service.replies(),
                                handler.handle(to, sent(service.requests(), request))));
    }

    /// As it would arrive at another node.
    private static <T> T sent(Codec<T> codec, T message) {
        ByteWriter out = new ByteWriter();
        codec.write(message, out);
        ByteReader in = new ByteReader(out.toSlice());
        T arrived = codec.read(in);
        in.expectEnd();
        return arrived;
    }

    @Override
    public <M> void send(NodeId to, Topic<M> topic, M message) {}
}
