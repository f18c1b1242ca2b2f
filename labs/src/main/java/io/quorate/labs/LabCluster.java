package io.quorate.labs;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Shortcut;
import io.quorate.labs.timeline.Timeline;
import io.quorate.raftstore.Founding;
import io.quorate.raftstore.RaftStore;
import io.quorate.raftstore.RaftStoreConfig;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.NodeDirectory;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.raftstore.internal.ClusterHealth;
import io.quorate.region.RegionManagement;
import io.quorate.region.RegionRouter;
import io.quorate.region.RegionStore;
import io.quorate.region.RegionStoreOptions;
import io.quorate.region.SplitConfig;
import io.quorate.region.StorageEngines;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionFaults;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RowPrograms;
import io.quorate.region.api.StorageEngine;
import io.quorate.sim.SimWorld;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.tso.TsoNode;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.Transactions;
import io.quorate.txn.api.TxnFaults;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Three simulated nodes with everything from the Raft log up to SQL. Regions are kept in memory.
final class LabCluster {
    static final NodeId N1 = new NodeId(1);
    static final NodeId N2 = new NodeId(2);
    static final NodeId N3 = new NodeId(3);
    static final List<NodeId> NODES = List.of(N1, N2, N3);

    static final long CLUSTER_ID = 1;
    static final Duration PATIENCE = Duration.ofMinutes(5);

    private static final int TRANSFER_ATTEMPTS = 20;
    private static final int LEADER_COLUMN = 3;
    private static final int PROCESSORS = 2;
    private static final RowPrograms PROGRAMS = QuorateSql.programs();

    private final SimWorld world;
    private final Timeline timeline;
    private final Routing routing;
    private final Map<NodeId, Node> nodes = new TreeMap<>();
    private final Observer observer;
    private Tap tap = Tap.NONE;
    private boolean isPlacing;

    enum Routing {
        /// As in production: a node calls its own replicas directly.
        DIRECT,

        /// Every request goes through the network, where the tap sees it.
        TAPPED
    }

    private record Node(
            Env env,
            NodeDirectory directory,
            RaftStore raft,
            StorageEngine engine,
            RegionStore regions,
            TsoNode tso,
            RegionRouter router,
            QuorateSql sql) {}

    LabCluster(LabRun run, Routing routing) {
        this.world = run.world();
        this.timeline = run.timeline();
        this.observer = new Observer(world, timeline);
        this.routing = routing;
        // A statement runs on its gateway, so that its requests are messages between nodes.
        world.decline(Shortcut.FORWARD);
        for (NodeId id : NODES) {
            Supplier<StorageEngine> engines = StorageEngines.inMemory();
            world.machine(id).start(machine -> started(id, open(machine, engines.get())));
        }
        await("the nodes start", () -> nodes.size() == NODES.size());
    }

    Observer observer() {
        return observer;
    }

    void tap(Tap next) {
        tap = next;
    }

    /// @param name what the timeline calls it
    LabClient connect(String name, NodeId gateway) {
        await(gateway + " starts", () -> nodes.containsKey(gateway));
        Node node = node(gateway);
        Session session =
                world.call(
                        node.env(),
                        () -> node.sql().open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of()));
        return new LabClient(name, world, timeline, node.env(), session);
    }

    /// Shows the messages, logs and locks of the table's regions, and returns their groups.
    List<GroupId> watch(String table) {
        List<GroupId> groups =
                connect("admin", N1).rows("SHOW REGIONS FROM TABLE " + table).stream()
                        .map(region -> new GroupId(Long.parseLong(region.getFirst())))
                        .toList();
        groups.forEach(group -> observer.watch(group, "region " + group.value()));
        return groups;
    }

    /// Gives the table's regions, in key order, these leaders, and [watches][#watch] them.
    void lead(String table, NodeId... leaders) {
        watch(table);
        LabClient admin = connect("admin", N1);
        for (int attempt = 0;
                !requestLeaders(admin.rows("SHOW REGIONS FROM TABLE " + table), leaders);
                attempt++) {
            Check.that(attempt < TRANSFER_ATTEMPTS, "leadership moves in a healthy cluster");
            world.runFor(Duration.ofSeconds(2));
        }
    }

    /// Returns whether the listed regions have these leaders already.
    private boolean requestLeaders(List<List<String>> regions, NodeId... leaders) {
        Node first = node(N1);
        Map<String, ByteSlice> starts = new HashMap<>();
        world.run(
                first.env(),
                () ->
                        first.router()
                                .regionsOf(KeyRange.ALL)
                                .forEach(region ->
                                        starts.put(
                                                Long.toString(region.id().value()),
                                                region.range().start())));
        boolean isDone = true;
        for (int i = 0; i < leaders.length; i++) {
            NodeId leader = leaders[i];
            if (!regions.get(i).get(LEADER_COLUMN).equals(Integer.toString(leader.value()))) {
                isDone = false;
                ByteSlice start =
                        Check.present(
                                starts.get(regions.get(i).getFirst()), "a listed region exists");
                world.run(
                        first.env(),
                        () ->
                                first.router()
                                        .send(
                                                start,
                                                PATIENCE.toNanos(),
                                                header ->
                                                        new RegionRequest.TransferLeader(
                                                                header, leader)));
            }
        }
        return isDone;
    }

    /// Lets the running nodes watch their health and move leaders. Without it, leaders stay where a lab puts them.
    void startPlacement() {
        isPlacing = true;
        for (Node node : nodes.values()) {
            world.run(node.env(), () -> place(node));
        }
    }

    private static void place(Node node) {
        NodeId id = node.env().node();
        node.raft()
                .place(node.directory(), PlacementConfig.STANDARD, node.tso().registry()::drained);

        node.tso()
                .registry()
                .register(
                        new NodeRecord(
                                id,
                                id.toString(),
                                "",
                                NodeRecord.State.ACTIVE,
                                VersionRange.SUPPORTED));
    }

    /// The nodes that lead a Raft group.
    Set<NodeId> leaders() {
        Set<NodeId> leaders = new TreeSet<>(nodes.keySet());
        leaders.removeIf(id ->
                node(id).raft().nodes().stream()
                        .noneMatch(
                                status -> status.node().id().equals(id) && status.leaders() > 0));
        return leaders;
    }

    ClusterHealth healthSeenBy(NodeId id) {
        return node(id).raft().clusterHealth();
    }

    RaftStore raft(NodeId id) {
        return node(id).raft();
    }

    StorageEngine engine(NodeId id) {
        return node(id).engine();
    }

    /// On a simulated thread of that node.
    Timestamp freshTimestamp(NodeId id) {
        return node(id).tso().oracle().next();
    }

    long metric(NodeId id, String name) {
        return node(id).env().metrics().snapshot().getOrDefault(name, 0L);
    }

    /// Not from a simulated thread.
    void kill(NodeId id) {
        world.machine(id).kill();
        nodes.remove(id);
        observer.stopped(id);
        timeline.fault(id, "is killed");
    }

    void restart(NodeId id) {
        world.machine(id).restart();
        await(id + " starts", () -> nodes.containsKey(id));
        timeline.event(id, "has restarted");
    }

    void await(String what, BooleanSupplier condition) {
        await(world, what, condition);
    }

    static void await(SimWorld world, String what, BooleanSupplier condition) {
        if (!world.runUntil(condition, PATIENCE)) {
            throw new IllegalStateException("the lab waited in vain until " + what);
        }
    }

    private Node node(NodeId id) {
        return Check.present(nodes.get(id), "a node that is used is up");
    }

    private void started(NodeId id, Node node) {
        nodes.put(id, node);
        observer.started(id, node.raft(), node.regions());
        if (isPlacing) {
            place(node);
        }
    }

    private Node open(Env machine, StorageEngine engine) {
        // Nodes that do not register would never raise the cluster version.
        ClusterMap map =
                new ClusterMap(
                        0, 0, VersionRange.SUPPORTED.newest(), ClusterMap.ofIds(NODES).nodes());
        NodeDirectory directory = NodeDirectory.open(machine.disk(), machine.node(), map);
        Founding founding = Founding.await(machine, directory, NODES.size());
        Env env = new TappedEnv(founding.env(), observer, () -> tap);
        RaftStore raft = new RaftStore(env, RaftStoreConfig.standard(CLUSTER_ID));
        TsoNode tso = new TsoNode(env, raft, founding.firstVoters(), directory);
        RegionStore regions =
                new RegionStore(
                        env,
                        raft,
                        engine,
                        tso.oracle(),
                        RegionStoreOptions.of(NODES.size()),
                        RegionFaults.NONE,
                        PROGRAMS);
        regions.bootstrap(founding.firstVoters());
        regions.start();
        RegionRouter direct =
                regions.manage(
                        new RegionManagement(
                                directory::members,
                                tso::leader,
                                tso.meta()::allocateIds,
                                SplitConfig.STANDARD));
        RegionRouter router =
                routing == Routing.DIRECT
                        ? direct
                        : new RegionRouter(env, null, directory::members);
        Transactions transactions =
                new Transactions(env, tso.oracle(), router, tso::leader, TxnFaults.NONE);
        QuorateSql sql =
                new QuorateSql(env, transactions, tso.oracle(), tso.meta(), router, 1, PROCESSORS);
        sql.start();
        return new Node(env, directory, raft, engine, regions, tso, router, sql);
    }
}
