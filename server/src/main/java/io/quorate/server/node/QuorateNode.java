package io.quorate.server.node;

import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Tasks.Task;
import io.quorate.pgwire.PgServer;
import io.quorate.raftstore.Founding;
import io.quorate.raftstore.RaftStore;
import io.quorate.raftstore.RaftStoreConfig;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.region.RegionManagement;
import io.quorate.region.RegionRouter;
import io.quorate.region.RegionStore;
import io.quorate.region.RegionStoreOptions;
import io.quorate.region.StorageEngines;
import io.quorate.region.api.StorageEngine;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.ClientLimits;
import io.quorate.tso.TsoNode;
import io.quorate.txn.Transactions;
import io.quorate.txn.api.GarbageCollection;
import io.quorate.txn.api.GarbageConfig;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One running node.
public final class QuorateNode implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(QuorateNode.class);
    private static final String ENGINE_DIRECTORY = "kv";

    private final Env env;
    private final RaftStore raft;
    private final StorageEngine engine;
    private final RegionStore regions;
    private final QuorateSql sql;
    private final GarbageCollection garbageCollection;
    private volatile @Nullable PgServer pgServer;

    /// Opens the node's data and joins the cluster of `nodes`, of which it is one. Waits for others
    /// where the cluster is new or this node is. SQL is served from [#listen] on.
    ///
    /// @param heap what it may take of it
    public QuorateNode(
            Env machine, long clusterId, List<NodeId> nodes, NodeFaults faults, SharedHeap heap) {
        this(machine, clusterId, nodes, faults, heap, heap.budget().connectionsMax());
    }

    /// @param connectionsMax `max_connections`
    public QuorateNode(
            Env machine,
            long clusterId,
            List<NodeId> nodes,
            NodeFaults faults,
            SharedHeap heap,
            int connectionsMax) {
        this(machine, clusterId, nodes, faults, heap, connectionsMax, StorageConfig.STANDARD);
    }

    /// A node with other than the standard storage settings.
    public QuorateNode(
            Env machine,
            long clusterId,
            List<NodeId> nodes,
            NodeFaults faults,
            SharedHeap heap,
            int connectionsMax,
            StorageConfig storage) {
        ClientLimits limits = new ClientLimits(heap.budget(), connectionsMax);
        PlacementConfig placement = PlacementConfig.STANDARD;
        Founding founding = Founding.await(machine, nodes, placement.replicas());
        env = founding.env();
        raft = new RaftStore(env, RaftStoreConfig.standard(clusterId));
        TsoNode tso = new TsoNode(env, raft, founding.firstVoters(), nodes);
        Path engineDirectory = Path.of(env.disk().machinePath(ENGINE_DIRECTORY));
        boolean rebuilds =
                tso.meta().nodes().size() > 1 && StorageEngines.setAsideIfCorrupt(engineDirectory);
        engine = StorageEngines.rocksWithin(engineDirectory, storage.memoryBytes());
        regions =
                new RegionStore(
                        env,
                        raft,
                        engine,
                        tso.oracle(),
                        RegionStoreOptions.of(heap.nodes()),
                        faults.region(),
                        QuorateSql.programs(heap.budget()));
        regions.bootstrap(rebuilds ? List.of() : founding.firstVoters());
        regions.start();
        raft.keepMembers(nodes, placement);
        RegionRouter router =
                regions.manage(
                        new RegionManagement(
                                () -> nodes,
                                tso::leader,
                                tso.meta()::allocateIds,
                                storage.split()));
        Transactions transactions =
                new Transactions(
                        env,
                        tso.oracle(),
                        router,
                        tso::leader,
                        faults.transactions(),
                        heap.writes());
        sql =
                new QuorateSql(
                        env,
                        transactions,
                        tso.oracle(),
                        tso.meta(),
                        router,
                        heap.nodes(),
                        Runtime.getRuntime().availableProcessors() / heap.nodes(),
                        limits);
        sql.start();
        garbageCollection =
                transactions.collectGarbage(nodes, GarbageConfig.STANDARD, sql.graveyard());
        log.info("node started node={}", env.node());
    }

    /// Begins to serve PostgreSQL clients. Throws [java.net.BindException] when the port is taken.
    public void listen(InetSocketAddress address) {
        pgServer = PgServer.start(env, sql, address);
    }

    public NodeId id() {
        return env.node();
    }

    /// The PostgreSQL port.
    public int port() {
        PgServer server = pgServer;
        if (server == null) {
            throw new IllegalStateException("a node has a port once it listens");
        }
        return server.port();
    }

    Task startEndingClients() {
        return env.tasks().start("end-clients", this::endClients);
    }

    private void endClients() {
        PgServer server = pgServer;
        if (server != null) {
            server.close();
            pgServer = null;
        }
    }

    /// Ends clients first, then everything below in the order of use.
    @Override
    public void close() {
        endClients();
        garbageCollection.close();
        sql.close();
        regions.close();
        raft.close();
        engine.close();
        log.info("node stopped node={}", env.node());
    }
}
