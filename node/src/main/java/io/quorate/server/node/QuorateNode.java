package io.quorate.server.node;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.descriptor.BoundedTemporaryFiles;
import io.quorate.common.descriptor.DescriptorBudget;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Tasks.Task;
import io.quorate.common.env.scheduler.Scheduler;
import io.quorate.common.env.usage.MemoryUse;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.Components;
import io.quorate.common.metrics.Latency;
import io.quorate.pgwire.ClientTls;
import io.quorate.pgwire.CommitFaults;
import io.quorate.pgwire.PgServer;
import io.quorate.raftstore.Founding;
import io.quorate.raftstore.RaftStore;
import io.quorate.raftstore.RaftStoreConfig;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.NodeDirectory;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.raftstore.api.RaftGroup;
import io.quorate.raftstore.internal.ForeignNodes;
import io.quorate.raftstore.internal.NodeHealth;
import io.quorate.region.RegionManagement;
import io.quorate.region.RegionRouter;
import io.quorate.region.RegionStore;
import io.quorate.region.RegionStoreOptions;
import io.quorate.region.StorageEngines;
import io.quorate.region.api.StorageEngine;
import io.quorate.server.backup.NodeTasks;
import io.quorate.server.backup.schedule.BackupSchedule;
import io.quorate.server.backup.schedule.BackupScheduler;
import io.quorate.server.monitor.NodeMonitor;
import io.quorate.server.monitor.Release;
import io.quorate.server.security.NodeCertificates;
import io.quorate.server.subscription.JdbcConnector;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.ClientLimits;
import io.quorate.sql.internal.DrainWire;
import io.quorate.sql.internal.NodeHistory;
import io.quorate.sql.internal.SystemKeys;
import io.quorate.tso.NodeRegistry;
import io.quorate.tso.TsoNode;
import io.quorate.tso.internal.VersionMigration;
import io.quorate.tso.internal.directory.DirectoryAdmission;
import io.quorate.txn.Transactions;
import io.quorate.txn.api.GarbageCollection;
import io.quorate.txn.api.GarbageConfig;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One running node. Its constructor starts the layers from the bottom up, as one list of [Components], and [#close] stops them
/// in the reverse order. A constructor that throws has stopped those that it had started.
public final class QuorateNode implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(QuorateNode.class);
    private static final String ENGINE_DIRECTORY = "kv";
    private static final String TEMPORARY_DIRECTORY = "temporary";
    private static final long RESIGN_NANOS = 5_000_000_000L;
    private static final long RELEASE_NANOS = 1_000_000_000L;

    /// A removed node serves this much longer, so that a client that watches the decommission there sees it end.
    private static final long LINGER_NANOS = 3_000_000_000L;

    private final Components components = new Components();
    private final Env env;
    private final RaftStore raft;
    private final TsoNode tso;
    private final RegionStore regions;
    private final Transactions transactions;
    private final QuorateSql sql;
    private final NodeTasks backupTasks;
    private final NodeRegistry registry;
    private final NodeMonitor monitor;
    private final Drain drain;
    private final int clientSocketsMax;
    private final AtomicReference<@Nullable PgServer> pgServer = new AtomicReference<>();
    private final Promise<QuorateException> expelled = new Promise<>();
    private volatile @Nullable BackupScheduler backups;
    private volatile List<String> proxies = List.of();
    private volatile boolean isPreparingLogins;
    private volatile boolean hasEndedClients;

    /// Opens the node's data and joins the cluster of `nodes`, of which it is one. Waits for others
    /// where the cluster is new or this node is. SQL is served from [#listen] on.
    ///
    /// @param heap what it may take of it
    public QuorateNode(
            Env machine, long clusterId, List<NodeId> nodes, NodeFaults faults, SharedHeap heap) {
        this(
                machine,
                clusterId,
                nodes,
                faults,
                heap,
                heap.budget().connectionsMax(),
                StorageConfig.STANDARD);
    }

    /// @param connectionsMax `max_connections`, as far as the limit on open files allows; null for
    ///     as many as the heap and that limit allow, without a warning
    public QuorateNode(
            Env machine,
            long clusterId,
            List<NodeId> nodes,
            NodeFaults faults,
            SharedHeap heap,
            @Nullable Integer connectionsMax,
            StorageConfig storage) {
        this(
                machine,
                clusterId,
                NodeRecord.of(machine.node(), "", ""),
                NodeDirectory.open(machine.disk(), machine.node(), ClusterMap.ofIds(nodes)),
                faults,
                heap,
                connectionsMax,
                storage);
    }

    /// @param self this node as the cluster map is to record it
    /// @param directory its members bootstrap the cluster, unless its map is a replicated one
    public QuorateNode(
            Env machine,
            long clusterId,
            NodeRecord self,
            NodeDirectory directory,
            NodeFaults faults,
            SharedHeap heap,
            @Nullable Integer connectionsMax,
            StorageConfig storage) {
        DataPermissions.restrict(Path.of(machine.disk().machinePath("")));
        DescriptorBudget descriptors = descriptorBudget(machine, heap.nodes(), directory);
        int wanted =
                Objects.requireNonNullElse(
                        connectionsMax,
                        Math.min(heap.budget().connectionsMax(), descriptors.connections()));
        ClientLimits limits = new ClientLimits(heap.budget(), fitConnections(wanted, descriptors));
        clientSocketsMax = limits.connectionsMax() + descriptors.loginSockets();
        PlacementConfig placement = PlacementConfig.STANDARD;
        new VersionMigration(machine, directory, JoinService.DESCRIBE).run();
        machine.network().serve(JoinService.DESCRIBE, (_, _) -> directory.map());
        Founding founding =
                Founding.await(
                        boundTemporaryFiles(machine, descriptors), directory, placement.replicas());
        env = founding.env();
        DirectoryAdmission admission =
                components.add(
                        new DirectoryAdmission(machine, founding, self, directory),
                        DirectoryAdmission::close);
        // The engine opens after the Raft store, which locks the directory and checks its owner.
        // It also closes after that store, whose appliers write to it until they end.
        Components belowRaft = components.reserve();
        try {
            admission.await();
            raft =
                    new RaftStore(
                            env,
                            RaftStoreConfig.standard(clusterId)
                                    .withProcessors(
                                            Runtime.getRuntime().availableProcessors()
                                                    / heap.nodes()));
            components.onStop(raft::close);
            raft.limitLogIndex(heap.budget().logIndexBytesMax() / heap.nodes());
            tso = new TsoNode(env, raft, founding.firstVoters(), directory, admission.guard());
            components.onStop(tso::stop);
            registry = tso.registry();

            Path engineDirectory = Path.of(env.disk().machinePath(ENGINE_DIRECTORY));
            boolean rebuilds =
                    tso.meta().nodes().size() > 1
                            && StorageEngines.setAsideIfCorrupt(engineDirectory);
            StorageEngine engine =
                    StorageEngines.rocksWithin(
                            engineDirectory, storage.memoryBytes(), descriptors.engineFiles(), env);
            belowRaft.onStop(engine::close);
            regions =
                    new RegionStore(
                            env,
                            raft,
                            engine,
                            tso.oracle(),
                            RegionStoreOptions.of(heap.nodes(), storage.memoryBytes()),
                            faults.region(),
                            QuorateSql.programs(heap.budget()));
            components.onStop(regions::close);
            RegionRouter router =
                    startRegions(rebuilds ? List.of() : founding.firstVoters(), directory, storage);

            transactions =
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
                            // Also where nodes share them: one of those leads most regions.
                            Runtime.getRuntime().availableProcessors(),
                            limits,
                            storage.memoryBytes());
            components.onStop(sql::close);
            drain = new Drain(env, raft, sql, pgServer::get);
            env.network().serve(DrainWire.SERVICE, (_, request) -> drain.take(request));

            startPlacement(directory, placement);
            components.add(
                    new ForeignNodes(machine, raft::clusterHealth, raft.healthModel()),
                    ForeignNodes::close);
            // Garbage collection must know of this node before it runs a transaction.
            components.start(() -> registry.register(self), registry::close);
            machine.network()
                    .serve(JoinService.JOIN, (_, request) -> JoinService.admit(registry, request));
            transactions.setMembers(tso.meta()::currentNodes);
            backupTasks = new NodeTasks(env, sql, limits.heap());
            startSql();
            monitor = components.add(startMonitor(), NodeMonitor::close);
            directory.subscribe(this::checkMembership);
            admission.guard().whenSuperseded(why -> expelAfter(0, why));
        } catch (RuntimeException | Error failure) {
            components.abort(failure);
            throw failure;
        }
        log.info("node started node={}", env.node());
    }

    /// @param firstVoters of the first region; empty if this node must not create it
    private RegionRouter startRegions(
            List<NodeId> firstVoters, NodeDirectory directory, StorageConfig storage) {
        regions.bootstrap(firstVoters);
        regions.keepWritable(SystemKeys.RANGE);
        regions.start();
        return regions.manage(
                new RegionManagement(
                        directory::members, tso::leader, tso.meta()::allocateIds, storage.split()));
    }

    /// Tells placement where its figures and rules come from, and then starts it.
    private void startPlacement(NodeDirectory directory, PlacementConfig placement) {
        raft.reportServing(this::serving);
        raft.reportHost(this::host);
        raft.limitSnapshots(sql::replicaCopyBytesPerSecond);
        Latency statements = env.metrics().latency("quorate_sql_statement_seconds");
        raft.reportStatements(() -> Arrays.stream(statements.counts()).sum());
        raft.regionPlacement().follow(sql::placementRules);
        raft.place(directory, placement, registry::drained);
    }

    /// Starts the SQL engine, and the work of the lower layers that needs its catalog.
    private void startSql() {
        sql.start();
        sql.startSubscriptions(new JdbcConnector(env));

        regions.keepTogether(sql.keyGroups());
        regions.startMerging(sql.mergePolicy());
        GarbageCollection collection =
                transactions.collectGarbage(
                        tso.meta()::currentNodes, GarbageConfig.STANDARD, sql.graveyard());
        components.onStop(collection::close);
    }

    private NodeMonitor startMonitor() {
        NodeHistory history =
                components.add(sql.startHistory(raft.diskReserve()::isLow), NodeHistory::close);
        return new NodeMonitor(
                env,
                sql,
                history,
                transactions,
                tso.meta(),
                () -> pgServer.get() != null,
                drain::isOn,
                raft::isCatchingUp,
                this::leadsOracle);
    }

    private static DescriptorBudget descriptorBudget(
            Env machine, int nodes, NodeDirectory directory) {
        Scheduler scheduler = machine.tasks().scheduler();
        // Without a scheduler, each node has one event loop for clients and one for peers.
        int eventLoops = scheduler == null ? 2 * nodes : scheduler.eventLoopCount();
        return DescriptorBudget.ofThisProcess(nodes)
                .withNetwork(eventLoops, Math.max(0, directory.members().size() - 1));
    }

    private static int fitConnections(int wanted, DescriptorBudget descriptors) {
        if (descriptors.isTooLow()) {
            log.warn(
                    "the limit on open files is too low to run safely; raise it with ulimit -n limit={}",
                    descriptors.limit());
        }
        if (wanted > descriptors.connections()) {
            log.warn(
                    "max_connections is lowered to fit the limit on open files; raise that with ulimit -n"
                            + " wanted={} max_connections={} limit={}",
                    wanted,
                    descriptors.connections(),
                    descriptors.limit());
        }
        return Math.min(wanted, descriptors.connections());
    }

    private static Env boundTemporaryFiles(Env machine, DescriptorBudget descriptors) {
        return new DiskReplacingEnv(
                machine,
                new BoundedTemporaryFiles(
                        machine.disk(), TEMPORARY_DIRECTORY, descriptors.temporaryFiles()));
    }

    /// Begins to serve PostgreSQL clients. Throws [java.net.BindException] when the port is taken.
    public void listen(InetSocketAddress address) {
        listen(address, null);
    }

    /// @param tls null to offer clients none
    public void listen(InetSocketAddress address, @Nullable ClientTls tls) {
        if (tls != null && tls.contexts() instanceof NodeCertificates certificates) {
            monitor.watchCertificate(certificates::expiry);
            Path clientAuthority = certificates.clientAuthorityFile();
            sql.reportSetting(
                    "ssl_ca_file", clientAuthority == null ? "" : clientAuthority.toString());
            sql.reportSetting("ssl_cert_file", certificates.certificateFile().toString());
            sql.reportSetting("ssl_key_file", certificates.keyFile().toString());
        }
        sql.reportSetting("listen_addresses", address.getHostString());
        pgServer.set(PgServer.start(env, sql, address, tls, clientSocketsMax, proxies));
    }

    /// Expects the PROXY protocol from these IP addresses and CIDR ranges. Before [#listen].
    public void trustProxies(List<String> addresses) {
        proxies = List.copyOf(addresses);
    }

    /// Gives the first superuser a password before anybody logs in here.
    ///
    /// @param replaces whether also if it has one
    public void setInitialPassword(String password, boolean replaces) {
        sql.setInitialPassword(password, replaces);
    }

    /// Does what the first login would wait for. Throws [QuorateException] while the cluster does not answer.
    public void prepareLogins() {
        isPreparingLogins = true;
        sql.prepareLogins();
        if (sql.superuserNeedsProof()) {
            // A password that is removed before the first login must not open the node.
            sql.setInsecure(false);
        }
        isPreparingLogins = false;
    }

    /// The version of PostgreSQL that the cluster was created with. Call it once the cluster answers.
    public ClusterPostgresVersion postgresVersion() {
        return new ClusterPostgresVersion(env, sql);
    }

    /// Whether a password or the host rules make the first superuser prove itself from everywhere.
    public boolean superuserNeedsProof() {
        return sql.superuserNeedsProof();
    }

    /// Sets whether remote clients may be the first superuser while it has no password.
    public void setInsecure(boolean insecure) {
        sql.setInsecure(insecure);
    }

    /// Logs the statements that take at least this long; -1 for none.
    public void logStatementsSlowerThan(long millis) {
        sql.logStatementsSlowerThan(millis);
    }

    /// Takes part in scheduled backups until the node is closed. Once per node.
    public void scheduleBackups(BackupSchedule schedule) {
        if (backups != null) {
            throw new IllegalStateException("a node has one backup schedule");
        }
        backups = new BackupScheduler(env, transactions, sql.jobs(), backupTasks, schedule);
        components.onStop(backups::close);
    }

    /// Lets this node read and write a remote storage for backups and restores that others drive.
    ///
    /// @param name its URL
    public void allowBackupStorage(String name, BackupSchedule.Opener location) {
        backupTasks.allow(name, location::open);
    }

    /// From now on compares the replicas of each region that is led here once in that time. Once.
    public void checkReplicasEvery(Duration interval) {
        regions.checkReplicasEvery(interval);
    }

    /// Sets for how long a write to the Raft log may hang before the node halts, if a majority can take over; zero for no limit.
    /// The default is 20 s.
    public void haltAfterDiskStall(Duration timeout) {
        raft.healthModel().haltAfterStall(timeout);
    }

    /// What an HTTP port serves of this node.
    public NodeMonitor monitor() {
        return monitor;
    }

    public NodeId id() {
        return env.node();
    }

    /// The PostgreSQL port.
    public int port() {
        return server().port();
    }

    /// Has the commits of its clients fail as a test decides.
    public void injectFaults(CommitFaults faults) {
        server().injectFaults(faults);
    }

    /// Breaks all client connections, as a crash does, and accepts no more.
    public void dropClients() {
        PgServer server = pgServer.get();
        if (server != null) {
            server.dropClients();
        }
    }

    private PgServer server() {
        PgServer server = pgServer.get();
        if (server == null) {
            throw new IllegalStateException("a node has a port once it listens");
        }
        return server;
    }

    /// Tells the listener why, once the node has been removed from the cluster, its directory is
    /// superseded, or its release is too old. By then it serves no clients any more, and only remains to be closed.
    public void whenExpelled(Consumer<QuorateException> listener) {
        expelled.whenDone(listener);
    }

    /// Before [#close] while the other nodes go on: ends clients and hands over leadership, so that no region has to
    /// wait for an election.
    public void resign() {
        endClients();
        raft.resign(RESIGN_NANOS);
        sql.resign(RELEASE_NANOS);
    }

    private void checkMembership(ClusterMap map) {
        QuorateException refusal = map.refusal(env.node(), VersionRange.SUPPORTED);
        if (refusal != null) {
            expelAfter(LINGER_NANOS, refusal);
        }
    }

    private void expelAfter(long delayNanos, QuorateException why) {
        env.tasks()
                .start(
                        "expelled",
                        () -> {
                            env.tasks().sleepNanos(delayNanos);
                            endClients();
                            expelled.complete(why);
                        });
    }

    Task startEndingClients() {
        return env.tasks().start("end-clients", this::endClients);
    }

    private boolean leadsOracle() {
        RaftGroup oracle = raft.group(GroupId.ORACLE);
        return oracle != null && oracle.status().leading();
    }

    private NodeHealth.State serving() {
        if (pgServer.get() == null) {
            return hasEndedClients ? NodeHealth.State.STOPPING : NodeHealth.State.STARTING;
        }
        return isPreparingLogins ? NodeHealth.State.STARTING : drain.state();
    }

    private NodeHealth.Host host() {
        PgServer server = pgServer.get();
        MemoryUse memory = MemoryUse.read();
        return new NodeHealth.Host(
                Release.version(),
                server == null ? 0 : server.clientCount(),
                memory.residentBytes(),
                memory.totalBytes(),
                env.disk().freeBytes(),
                server != null && monitor.isCertificateExpired());
    }

    private void endClients() {
        hasEndedClients = true;
        drain.close();
        PgServer server = pgServer.getAndSet(null);
        if (server != null) {
            server.close();
        }
    }

    /// Ends the clients, and then stops the components that they use.
    @Override
    public void close() {
        try {
            endClients();
        } finally {
            components.stop();
        }
        log.info("node stopped node={}", env.node());
    }
}
