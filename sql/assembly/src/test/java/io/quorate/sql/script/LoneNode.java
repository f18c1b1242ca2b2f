package io.quorate.sql.script;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Disk;
import io.quorate.common.env.Env;
import io.quorate.common.env.MachineEnv;
import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import io.quorate.common.memory.HeapBudget;
import io.quorate.common.metrics.Metrics;
import io.quorate.raftstore.founding.ClusterEnv;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionClient;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionEpoch;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionRequest;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.exec.spill.NodeMemory;
import io.quorate.sql.optimize.Planner;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import io.quorate.txn.api.OldTransactionManager;
import io.quorate.txn.internal.TransactionManager;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A SQL engine over a [MemoryStore], in a cluster of one node that nobody else talks to.
public final class LoneNode implements ClusterMeta, TimestampOracle, RegionClient, Network {
    private static final int PROCESSORS = 4;

    private final MemoryStore store = new MemoryStore();
    private final NodeMemory memory;
    private @Nullable Metrics metrics;
    private final Disk disk;
    private final Map<String, Handler<?, ?>> handlers = new ConcurrentHashMap<>();
    private long nextId = 16384;
    private volatile int silentNodes;
    private volatile int clusterVersion = VersionRange.SUPPORTED.newest();

    /// With as much memory as its queries can use.
    public LoneNode() {
        this(NodeMemory.ofHeap(1), new MemoryDisk());
    }

    /// @param disk for what its queries do not hold in memory
    public LoneNode(NodeMemory memory, Disk disk) {
        this.memory = memory;
        this.disk = disk;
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

    /// From now on the cluster has so many other members, which never answer.
    void setSilentNodes(int count) {
        silentNodes = count;
    }

    public void setClusterVersion(int version) {
        clusterVersion = version;
    }

    /// How often its newest engine has run the optimizer.
    public long plansMade() {
        return Objects.requireNonNull(metrics).counter("quorate_sql_plans_total").sum();
    }

    public MemoryStore store() {
        return store;
    }

    public CatalogFollower follower() {
        return new CatalogFollower(new TransactionManager(store));
    }

    /// Engines of one node share its data.
    public QuorateSql engine(Planner planner) {
        return engine(this, planner);
    }

    QuorateSql engine(ClusterMeta meta, Planner planner) {
        return engine(meta, planner, store);
    }

    QuorateSql engine(ClusterMeta meta, Planner planner, OldTransactionManager transactions) {
        MachineEnv.Halt halt =
                (_, reason, cause) -> {
                    throw new IllegalStateException(reason, cause);
                };
        MachineEnv machine = MachineEnv.of(new NodeId(1), Path.of("no-files-are-kept"), this, halt);
        metrics = machine.metrics();
        Env env =
                new MachineEnv(
                        machine.node(),
                        machine.clock(),
                        machine.random(),
                        disk,
                        this,
                        machine.tasks(),
                        machine.metrics(),
                        halt);
        return new QuorateSql(
                new ClusterEnv(env, this, () -> clusterVersion),
                transactions,
                this,
                meta,
                this,
                planner,
                memory,
                PROCESSORS);
    }

    @Override
    public long allocateIds(int count) {
        long first = nextId;
        nextId += count;
        return first;
    }

    @Override
    public SchemaLease renewSchemaLease(long version) {
        return new SchemaLease.Granted(version, Timestamp.MAX);
    }

    @Override
    public List<OldLease> raiseMinimumSchemaVersion(long version) {
        return List.of();
    }

    @Override
    public void releaseSchemaLeasesBelow(long version) {}

    @Override
    public List<NodeId> nodes() {
        return IntStream.rangeClosed(1, 1 + silentNodes).mapToObj(NodeId::new).toList();
    }

    @Override
    public Timestamp next() {
        return store.tick();
    }

    @Override
    public Timestamp lastSeen() {
        return store.now();
    }

    @Override
    public SendResult send(
            ByteSlice key, long timeoutNanos, Function<RegionHeader, RegionRequest> request) {
        throw new UnsupportedOperationException("there are no regions");
    }

    @Override
    public RegionDescriptor regionOf(ByteSlice key) {
        throw new UnsupportedOperationException("there are no regions");
    }

    @Override
    public List<RegionDescriptor> regionsOf(KeyRange range) {
        return List.of(
                new RegionDescriptor(
                        new RegionId(1), new RegionEpoch(1, 1), KeyRange.ALL, nodes()));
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
