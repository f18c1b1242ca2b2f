package io.quorate.tests.sim;

import io.quorate.common.check.Check;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.metrics.Latency;
import io.quorate.raftstore.FaultSwitches;
import io.quorate.raftstore.Founding;
import io.quorate.raftstore.RaftStore;
import io.quorate.raftstore.RaftStoreConfig;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.GroupStatus;
import io.quorate.raftstore.api.NodeDirectory;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.raftstore.api.RaftGroup;
import io.quorate.raftstore.api.SnapshotConfig;
import io.quorate.raftstore.internal.PlacementRules;
import io.quorate.region.RegionManagement;
import io.quorate.region.RegionRouter;
import io.quorate.region.RegionStore;
import io.quorate.region.RegionStoreOptions;
import io.quorate.region.SplitConfig;
import io.quorate.region.api.MergePolicy;
import io.quorate.region.api.RegionFaults;
import io.quorate.region.api.RowPrograms;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.testing.MemoryEngine;
import io.quorate.region.testing.MemoryStorage;
import io.quorate.region.testing.SimulatedDisk;
import io.quorate.server.node.JoinService;
import io.quorate.sim.SimMachine;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.internal.SystemKeys;
import io.quorate.tso.TsoNode;
import io.quorate.tso.internal.VersionMigration;
import io.quorate.tso.internal.directory.DirectoryAdmission;
import io.quorate.tso.internal.directory.DirectoryGuard;
import io.quorate.txn.Transactions;
import io.quorate.txn.api.GarbageConfig;
import io.quorate.txn.api.Graveyard;
import io.quorate.txn.api.TxnFaults;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Three nodes of a simulated world, and any that join them, each of the shipped classes from the log up to transactions. The
/// engine is in memory and falls back to its last flush in a crash, as the real one does.
public final class Cluster {
    public static final List<NodeId> NODES = List.of(new NodeId(1), new NodeId(2), new NodeId(3));

    private static final RowPrograms PROGRAMS = QuorateSql.programs();
    private static final long CLUSTER_ID = 7;

    /// The first groups, and those that splits made.
    private static final long GROUPS_TOLD = 16_500;

    private static final long FIRST_ALLOCATED_ID = 16_384;

    private static final long REQUEST_TIMEOUT_NANOS = 5_000_000_000L;
    private static final long SPARE_POLL_NANOS = 100_000_000L;
    private static final long FLUSH_BYTES = 64 << 10;

    private static final long MEMO_BYTES = 50_000;
    private static final long ROW_CACHE_BYTES = 2 << 20;

    private final Switches switches;
    private final SimWorld world;
    private final Layout layout;
    private final GarbageConfig garbage;
    private RegionStoreOptions regionOptions;
    private final Consumer<Node> clients;
    private final Map<NodeId, MemoryStorage> storages = new TreeMap<>();
    private final Map<NodeId, Node> nodes = new TreeMap<>();
    private final Map<NodeId, RegionStore> stores = new TreeMap<>();
    private final Map<NodeId, StorageEngine> engines = new TreeMap<>();
    private boolean collects = true;
    private int tickMillis = 50;
    private int segmentBytes = 64 << 10;
    private UnaryOperator<RaftStoreConfig> raftLimits = UnaryOperator.identity();
    private UnaryOperator<Env> envs = UnaryOperator.identity();
    private Function<Env, ? extends @Nullable SimulatedDisk> disks = _ -> null;

    /// The map that each node begins with; a spare machine has none until it is admitted.
    private final Map<NodeId, ClusterMap> firstMaps = new TreeMap<>();

    /// The versions of the nodes that do not run this release.
    private final Map<NodeId, VersionRange> releases = new TreeMap<>();

    private Consumer<QuorateException> refusals =
            refusal -> {
                throw refusal;
            };

    /// Machines that run nothing any more.
    private final Set<NodeId> retired = new TreeSet<>();

    private Function<NodeId, @Nullable PlacementRules> policies = _ -> PlacementRules.NONE;
    private Function<NodeId, MergePolicy> mergePolicies = _ -> MergePolicy.KEEP_MANUAL;
    private Function<NodeId, String> zones;
    private SnapshotConfig snapshots = SnapshotConfig.STANDARD;

    /// Of every life of every node.
    private final List<Env> lives = new ArrayList<>();

    /// @param zones among which the nodes are dealt out
    /// @param engines may wrap each node's engine
    public record Layout(
            PlacementConfig placement,
            int zones,
            SplitConfig split,
            BiFunction<Env, StorageEngine, StorageEngine> engines) {
        public Layout(PlacementConfig placement, int zones, SplitConfig split) {
            this(placement, zones, split, (_, engine) -> engine);
        }
    }

    /// Rules switched off on purpose, to show that the judges notice.
    ///
    /// @param trustNewDisks take a node with a new disk for one that never had another
    public record Switches(
            FaultSwitches log,
            RegionFaults regions,
            TxnFaults transactions,
            boolean trustNewDisks) {
        public static final Switches NONE =
                new Switches(FaultSwitches.NONE, RegionFaults.NONE, TxnFaults.NONE);

        public Switches(FaultSwitches log, RegionFaults regions, TxnFaults transactions) {
            this(log, regions, transactions, false);
        }
    }

    /// One life of a node, as its clients use it.
    public record Node(
            Env env, RaftStore raft, TsoNode tso, RegionRouter router, Transactions transactions) {
        public NodeId id() {
            return env.node();
        }
    }

    /// For clients that start the only garbage collector themselves.
    public static Cluster withoutCollector(
            SimWorld world, SplitConfig split, Consumer<Node> clients) {
        Cluster cluster = new Cluster(world, Switches.NONE, split, clients);
        cluster.collectNoGarbage();
        return cluster;
    }

    /// To be called before the world runs.
    public void collectNoGarbage() {
        collects = false;
    }

    /// Slower Raft ticks make long runs cheaper. To be called before the world runs.
    public void tickEvery(int millis) {
        tickMillis = millis;
    }

    /// Replaces the tiny log segments. To be called before the world runs.
    public void logInSegmentsOf(int bytes) {
        segmentBytes = bytes;
    }

    /// Makes leaders refuse entries as busy beyond this backlog. To be called before the world runs.
    public void limitUncommittedBytes(long bytes) {
        raftLimits =
                config ->
                        new RaftStoreConfig(
                                config.clusterId(),
                                config.tickMillis(),
                                config.electionTicks(),
                                config.heartbeatTicks(),
                                config.shards(),
                                config.appliers(),
                                config.segmentBytes(),
                                config.extentBytes(),
                                config.entryCacheBytesMax(),
                                bytes,
                                config.writeBytesMax(),
                                config.snapshots(),
                                config.faults());
    }

    /// Replaces the tiny caches and flushes that the seed chose. To be called before the world runs.
    public void storeBy(RegionStoreOptions options) {
        regionOptions = options;
    }

    /// Takes the errors with which nodes refuse to start, which otherwise fail the run.
    public void onRefusal(Consumer<QuorateException> listener) {
        refusals = listener;
    }

    /// Wraps the environment of each life of each node. To be called before the world runs.
    public void wrapEnvs(UnaryOperator<Env> wrapper) {
        envs = wrapper;
    }

    /// Gives the engine of each life of each node a disk, whose reads wait. To be called before the world runs.
    public void readFrom(Function<Env, SimulatedDisk> diskOfNode) {
        disks = diskOfNode;
    }

    /// Starts nodes without planted faults.
    public Cluster(SimWorld world, Consumer<Node> clients) {
        this(world, Switches.NONE, clients);
    }

    public Cluster(SimWorld world, SplitConfig split, Consumer<Node> clients) {
        this(world, Switches.NONE, split, clients);
    }

    /// Starts the nodes. `clients` is called in each life of each, once the node is open, and starts
    /// what uses it there.
    public Cluster(SimWorld world, Switches switches, Consumer<Node> clients) {
        this(world, switches, SplitConfig.STANDARD, clients);
    }

    /// Limits that make regions split and merge all the time for every third seed, so that even a short run has one;
    /// else the standard ones.
    public static SplitConfig drawSplits(SimWorld world) {
        SimRandom random = world.random("splits");
        return world.seed() % 3 == 1
                ? new SplitConfig(
                        random.between(1_000, 4_000),
                        random.nextInt(20),
                        100_000_000L,
                        500_000_000L)
                : SplitConfig.STANDARD;
    }

    public Cluster(SimWorld world, Switches switches, SplitConfig split, Consumer<Node> clients) {
        this(world, switches, new Layout(PlacementConfig.STANDARD, 1, split), clients);
    }

    public Cluster(SimWorld world, Switches switches, Layout layout, Consumer<Node> clients) {
        this.world = world;
        this.layout = layout;
        zones = node -> "zone" + node.value() % layout.zones();
        SimRandom random = world.random("cluster");
        this.switches = switches;
        this.clients = clients;
        this.regionOptions =
                new RegionStoreOptions(
                        REQUEST_TIMEOUT_NANOS,
                        random.between(100_000_000L, 10_000_000_000L),
                        FLUSH_BYTES,
                        random.nextInt(4) * MEMO_BYTES,
                        1 + random.nextInt(3),
                        ROW_CACHE_BYTES);
        this.garbage =
                new GarbageConfig(
                        random.nextInt(3_000), random.between(200_000_000, 1_000_000_000));
        for (NodeId node : NODES) {
            admitted(node, ClusterMap.ofIds(NODES));
            addSpare(node);
        }
    }

    /// Starts a machine, on which a node opens once it is [#admitted].
    public void addSpare(NodeId node) {
        storages.put(node, new MemoryStorage());
        world.machine(node).start(this::start);
    }

    /// What the node's engine has made durable.
    public MemoryStorage storageOf(NodeId node) {
        return Check.present(storages.get(node), "every node has a storage");
    }

    /// Of the node's present life.
    public RegionStore regionsOf(NodeId node) {
        return Check.present(stores.get(node), "a node that is used has opened");
    }

    StorageEngine engineOf(NodeId node) {
        return Check.present(engines.get(node), "a node that is used has opened");
    }

    /// Has each node's placement ask that function for its policy.
    public void replicateBy(Function<NodeId, @Nullable PlacementRules> policyOfNode) {
        policies = policyOfNode;
    }

    /// Replaces the zones of the layout. To be called before the world runs.
    public void nameZones(Function<NodeId, String> zoneOfNode) {
        zones = zoneOfNode;
    }

    /// Has each node ask that function which regions may merge.
    public void mergeBy(Function<NodeId, MergePolicy> policyOfNode) {
        mergePolicies = policyOfNode;
    }

    /// For the nodes that open from now on.
    public void sendSnapshotsBy(SnapshotConfig config) {
        snapshots = config;
    }

    /// A counter, added up over all lives of all nodes.
    public long everCounted(String name) {
        return lives.stream()
                .mapToLong(env -> env.metrics().snapshot().getOrDefault(name, 0L))
                .sum();
    }

    public void admitted(NodeId node, ClusterMap map) {
        firstMaps.put(node, map);
    }

    /// Has the first nodes run a release that supports these versions. To be called before the world runs.
    public void startAs(VersionRange versions) {
        ClusterMap first = new ClusterMap(0, 0, versions.oldest(), ClusterMap.ofIds(NODES).nodes());
        for (NodeId node : NODES) {
            releases.put(node, versions);
            admitted(node, first);
        }
    }

    /// Starts a node again as a release that supports these versions.
    public void restartAs(NodeId node, VersionRange versions) {
        releases.put(node, versions);
        nodes.remove(node);
        if (world.machine(node).up()) {
            world.machine(node).kill();
        }
        world.machine(node).restart();
    }

    public void losePowerAndRestart(NodeId node) {
        nodes.remove(node);
        world.machine(node).losePower();
        world.machine(node).restart();
    }

    /// Kills a node for good. Its machine stays up for faults, but runs nothing.
    public void retire(NodeId node) {
        SimMachine machine = world.machine(node);
        if (retired.add(node) && machine.up()) {
            machine.kill();
            machine.restart();
        }
        nodes.remove(node);
    }

    /// The nodes that are open in the present life of their machine.
    public List<Node> running() {
        return nodes.values().stream().filter(node -> world.machine(node.id()).up()).toList();
    }

    /// The machine of a node starts again with another disk.
    public void loseDisk(SimMachine machine) {
        machine.losePower();
        machine.disk().wipe();
        nodes.remove(machine.node());
        storages.put(machine.node(), new MemoryStorage());
        machine.restart();
    }

    /// Copies the disk of a node, as a snapshot of its machine does. The result starts the node from that copy.
    public Runnable copyDisk(NodeId node) {
        SimMachine machine = world.machine(node);
        Runnable restoreFiles = machine.disk().snapshot();
        MemoryStorage storage =
                Check.present(storages.get(node), "every node has a storage").copy();
        return () -> {
            machine.losePower();
            restoreFiles.run();
            nodes.remove(node);
            storages.put(node, storage.copy());
            machine.restart();
        };
    }

    /// Every node votes in every group, as far as they know.
    public boolean isWhole() {
        return isOpen()
                && nodes.values().stream().map(Cluster::votes).distinct().count() == 1
                && nodes.values().stream().allMatch(node -> votes(node) > 1)
                // The counts also agree if one node is early with a split and late with a rebuild.
                && nodes.values().stream().map(Cluster::splitOffGroups).distinct().count() == 1;
    }

    /// Those of the regions made by splits that the node has a replica of, each with its voters.
    private static Map<GroupId, List<NodeId>> splitOffGroups(Node node) {
        Map<GroupId, List<NodeId>> groups = new HashMap<>();
        for (long id = FIRST_ALLOCATED_ID; id < 2 * FIRST_ALLOCATED_ID; id++) {
            RaftGroup replica = node.raft().group(new GroupId(id));
            if (replica != null) {
                groups.put(new GroupId(id), replica.status().members().voters());
            }
        }
        return groups;
    }

    /// In how many groups each node votes, and the first ones as it sees them.
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        nodes.forEach((id, node) -> {
            text.append(id).append(" votes in ").append(votes(node)).append(": ");
            groupsOf(node).forEach(status -> text.append(status).append("; "));
        });
        return text.toString();
    }

    /// The first groups, as the node's replicas see them.
    public static List<GroupStatus> groupsOf(Node node) {
        List<GroupStatus> groups = new ArrayList<>();
        for (long group = 1; group <= GROUPS_TOLD; group++) {
            RaftGroup replica = node.raft().group(new GroupId(group));
            if (replica != null) {
                groups.add(replica.status());
            }
        }
        return groups;
    }

    /// How many versions that nobody could see any more the nodes deleted in their present lives.
    public long swept() {
        return nodes.values().stream()
                .mapToLong(node -> metric(node, "quorate_region_swept_versions_total"))
                .sum();
    }

    /// How many splits by size or load the nodes made, also before they were restarted.
    public long automaticSplits() {
        return everCounted("quorate_region_size_splits_total")
                + everCounted("quorate_region_load_splits_total");
    }

    private static long votes(Node node) {
        return metric(node, "quorate_raftstore_voting_replicas_count");
    }

    private static long metric(Node node, String name) {
        return node.env().metrics().snapshot().getOrDefault(name, 0L);
    }

    /// Every node has opened since it was started last.
    public boolean isOpen() {
        return nodes.size() + retired.size() == firstMaps.size();
    }

    /// The present life of a node that has opened.
    public Node node(NodeId id) {
        return Check.present(nodes.get(id), "a node that is used has opened");
    }

    private void start(Env env) {
        nodes.remove(env.node());
        while (!firstMaps.containsKey(env.node())) {
            env.tasks().sleepNanos(SPARE_POLL_NANOS);
        }
        if (retired.contains(env.node())) {
            return;
        }
        try {
            Node node =
                    open(
                            envs.apply(env),
                            Check.present(storages.get(env.node()), "every node has a storage"));
            clients.accept(node);
            nodes.put(env.node(), node);
        } catch (QuorateException e) {
            if (e.code() != ErrorCode.IO_ERROR) {
                refusals.accept(e);
                return;
            }
            env.halt("the disk fails while the node opens", e);
        }
    }

    /// A superseded node keeps running, unlike a real one, so that only the handshakes protect the others.
    private DirectoryGuard admit(
            Env machine, Founding founding, NodeRecord self, NodeDirectory directory) {
        DirectoryAdmission admission = new DirectoryAdmission(machine, founding, self, directory);
        admission.await();
        admission.guard().whenSuperseded(why -> refusals.accept(why));
        return admission.guard();
    }

    private Node open(Env machine, MemoryStorage storage) {
        NodeId id = machine.node();
        VersionRange versions = releases.getOrDefault(id, VersionRange.SUPPORTED);
        NodeDirectory directory =
                NodeDirectory.open(
                        machine.disk(), id, Check.present(firstMaps.get(id), "admitted"), versions);
        directory.subscribe(map -> {
            if (map.isRemoved(id)) {
                world.after(Duration.ZERO, () -> retire(id));
            }
        });
        // A range with retired versions stands for an earlier release.
        if (versions.oldest() >= VersionRange.SUPPORTED.oldest()) {
            new VersionMigration(machine, directory, JoinService.DESCRIBE).run();
        }
        machine.network().serve(JoinService.DESCRIBE, (_, _) -> directory.map());
        Founding founding = Founding.await(machine, directory, layout.placement().replicas());
        Env env = founding.env();
        List<NodeId> firstVoters = switches.trustNewDisks() ? NODES : founding.firstVoters();
        RaftStoreConfig config =
                RaftStoreConfig.standard(CLUSTER_ID)
                        .withTicks(tickMillis, 10, 2)
                        .withSegments(segmentBytes, 16 << 10)
                        .withSnapshots(snapshots)
                        .withProcessors(1 + env.random().nextInt(16))
                        .withFaults(switches.log());
        String zone = zones.apply(id);
        NodeRecord self =
                new NodeRecord(id, id.toString(), zone, NodeRecord.State.ACTIVE, versions);
        DirectoryGuard guard =
                switches.trustNewDisks() ? null : admit(machine, founding, self, directory);
        RaftStore raft = new RaftStore(env, raftLimits.apply(config));
        TsoNode tso =
                guard == null
                        ? new TsoNode(env, raft, firstVoters, directory)
                        : new TsoNode(env, raft, firstVoters, directory, guard);
        engines.put(id, layout.engines().apply(env, new MemoryEngine(storage, disks.apply(env))));
        RegionStore regions =
                new RegionStore(
                        env,
                        raft,
                        engineOf(id),
                        tso.oracle(),
                        regionOptions,
                        switches.regions(),
                        PROGRAMS);
        stores.put(id, regions);
        regions.bootstrap(firstVoters);
        regions.keepWritable(SystemKeys.RANGE);
        regions.start();
        Latency statements = env.metrics().latency("quorate_sql_statement_seconds");
        raft.reportStatements(() -> Arrays.stream(statements.counts()).sum());
        raft.regionPlacement().follow(() -> policies.apply(id));
        raft.place(directory, layout.placement(), tso.registry()::drained);
        tso.registry().register(self);
        RegionRouter router =
                regions.manage(
                        new RegionManagement(
                                directory::members,
                                tso::leader,
                                tso.meta()::allocateIds,
                                layout.split()));
        regions.startMerging(
                (left, right, isManual) -> mergePolicies.apply(id).allows(left, right, isManual));
        lives.add(env);
        Transactions transactions =
                new Transactions(env, tso.oracle(), router, tso::leader, switches.transactions());
        transactions.setMembers(tso.meta()::currentNodes);
        if (collects) {
            transactions.collectGarbage(tso.meta()::currentNodes, garbage, Graveyard.NONE);
        }
        return new Node(env, raft, tso, router, transactions);
    }
}
