package io.quorate.sql;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.Components;
import io.quorate.common.memory.HeapBudget;
import io.quorate.common.metrics.Event;
import io.quorate.raftstore.api.ReplicaPolicy;
import io.quorate.raftstore.internal.Diagnosis;
import io.quorate.raftstore.internal.PlacementRules;
import io.quorate.region.api.KeyGroups;
import io.quorate.region.api.MergePolicy;
import io.quorate.region.api.RegionClient;
import io.quorate.region.api.RowPrograms;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.activity.ClusterSessions;
import io.quorate.sql.activity.SessionActivity;
import io.quorate.sql.api.BackupService;
import io.quorate.sql.api.BackupWire;
import io.quorate.sql.api.Client;
import io.quorate.sql.api.ClientLimits;
import io.quorate.sql.api.ScramVerifier;
import io.quorate.sql.api.Session;
import io.quorate.sql.api.SqlEngine;
import io.quorate.sql.backup.BackupAccess;
import io.quorate.sql.backup.BackupSession;
import io.quorate.sql.backup.Backups;
import io.quorate.sql.backup.HistoryRetention;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.ddl.legacy.BackgroundUpgrade;
import io.quorate.sql.ddl.legacy.ComputedDataUpgrade;
import io.quorate.sql.ddl.legacy.UpgradeSessions;
import io.quorate.sql.ddl.online.ConcurrentIndexes;
import io.quorate.sql.ddl.online.JobResumer;
import io.quorate.sql.ddl.online.JobSession;
import io.quorate.sql.ddl.region.PlacementCache;
import io.quorate.sql.ddl.region.TableBoundaries;
import io.quorate.sql.ddl.region.TableGroups;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.DeadStorages;
import io.quorate.sql.ddl.schema.ReferenceCatalog;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.ddl.schema.TemporaryRows;
import io.quorate.sql.ddl.vector.VectorIndexJobs;
import io.quorate.sql.exec.RowClosures;
import io.quorate.sql.exec.spill.NodeMemory;
import io.quorate.sql.feed.slot.SlotKeeper;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.history.HistoryRecorder;
import io.quorate.sql.internal.LoginLog;
import io.quorate.sql.internal.NodeHistory;
import io.quorate.sql.internal.ProcessIds;
import io.quorate.sql.internal.job.Jobs;
import io.quorate.sql.internal.replication.Publisher;
import io.quorate.sql.internal.trace.TransactionTrace;
import io.quorate.sql.lock.ReferenceTableLocks;
import io.quorate.sql.monitor.ClusterEvents;
import io.quorate.sql.optimize.Planner;
import io.quorate.sql.session.Delegates;
import io.quorate.sql.session.SqlSession;
import io.quorate.sql.session.SubscriberSession;
import io.quorate.sql.session.audit.LoginAudit;
import io.quorate.sql.session.forward.ForwardingNode;
import io.quorate.sql.session.service.CatalogUpgrade;
import io.quorate.sql.session.service.DatabaseAccess;
import io.quorate.sql.session.service.Logins;
import io.quorate.sql.session.service.Services;
import io.quorate.sql.session.setting.ClusterSettings;
import io.quorate.sql.session.setting.LogSettings;
import io.quorate.sql.session.state.SessionLogin;
import io.quorate.sql.session.transaction.SessionClock;
import io.quorate.sql.subscription.Subscriptions;
import io.quorate.sql.system.RelationSizes;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.api.ClusterNodes;
import io.quorate.tso.api.TimestampOracle;
import io.quorate.tso.internal.ClusterClock;
import io.quorate.txn.api.Graveyard;
import io.quorate.txn.api.TransactionManager;
import io.quorate.txn.api.WaitGraph;
import io.quorate.txn.internal.NodeTransactions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/// The SQL engine of a node.
public final class QuorateSql
        implements SqlEngine, LoginLog.Source, TransactionTrace.Source, AutoCloseable {
    /// The database that a cluster begins with.
    public static final String DATABASE = DatabaseDescriptor.FIRST_NAME;

    public static final String SUPERUSER = RoleDirectory.SUPERUSER_NAME;

    /// For a session without a client, whatever the defaults of its role and database.
    private static final Map<String, String> NO_TIMEOUT = Map.of("lock_timeout", "0");

    /// For the schema change of a restore. Writers queue behind its locks, so it gives up soon and is tried again.
    private static final Map<String, String> RESTORING =
            Map.of(
                    "lock_timeout", "10s",
                    "client_min_messages", "notice",
                    "default_transaction_isolation", "read committed",
                    "default_transaction_read_only", "off",
                    "read_consistency", "leader");

    private final Env env;
    private final ClusterMeta meta;
    private final SchemaManager schemas;
    private final Services services;
    private final Delegates delegates;
    private final ForwardingNode forwarding;
    private final Components components = new Components();
    private final CatalogUpgrade upgrade = new CatalogUpgrade();
    private final PlacementCache placements = new PlacementCache();
    private final ConnectionSlots slots;
    private final Backups backups;
    private final Logins logins;
    private final ClusterEvents events;
    private final AtomicInteger sessionsOpened = new AtomicInteger();
    private final Map<Integer, SqlSession> sessions = new ConcurrentHashMap<>();
    private volatile Publisher.Connector publishers =
            (_, _, _) -> {
                throw new QuorateException(
                        ErrorCode.FEATURE_NOT_SUPPORTED,
                        "this engine cannot connect to a publisher");
            };

    /// @param nodes how many share this process, and so its heap
    /// @param processors that this node can count on
    public QuorateSql(
            Env env,
            TransactionManager transactions,
            TimestampOracle oracle,
            ClusterMeta meta,
            RegionClient regions,
            int nodes,
            int processors) {
        this(
                env,
                transactions,
                oracle,
                meta,
                regions,
                new Planner(),
                NodeMemory.ofHeap(nodes),
                processors);
    }

    /// An engine whose clients have the given limits.
    public QuorateSql(
            Env env,
            TransactionManager transactions,
            TimestampOracle oracle,
            ClusterMeta meta,
            RegionClient regions,
            int nodes,
            int processors,
            ClientLimits limits) {
        this(
                env,
                transactions,
                oracle,
                meta,
                regions,
                new Planner(),
                NodeMemory.ofHeap(nodes, limits.heap()),
                processors,
                limits);
    }

    /// An engine that plans as it is told.
    ///
    /// @param memory what its queries may hold together
    /// @param processors that it can count on
    public QuorateSql(
            Env env,
            TransactionManager transactions,
            TimestampOracle oracle,
            ClusterMeta meta,
            RegionClient regions,
            Planner planner,
            NodeMemory memory,
            int processors) {
        this(
                env,
                transactions,
                oracle,
                meta,
                regions,
                planner,
                memory,
                processors,
                ClientLimits.of(memory.heap()));
    }

    private QuorateSql(
            Env env,
            TransactionManager manager,
            TimestampOracle oracle,
            ClusterMeta meta,
            RegionClient regions,
            Planner planner,
            NodeMemory memory,
            int processors,
            ClientLimits limits) {
        this.env = env;
        this.meta = meta;
        NodeTransactions transactions = new NodeTransactions(manager);
        ServiceFactory factory =
                new ServiceFactory(env, transactions, oracle, meta, regions, memory, processors);
        LogSettings logSettings = new LogSettings(this::currentCatalog);
        events = new ClusterEvents(env, meta::nodes);
        services =
                factory.create(
                        planner,
                        limits,
                        logSettings,
                        this::currentCatalog,
                        events,
                        new ClusterSessions(env, meta::nodes, new OwnSessions()),
                        this::freeProcessId,
                        (target, name, replicates) -> publishers.connect(target, name, replicates));
        schemas = services.schemas();
        slots = new ConnectionSlots(limits);
        logins = new Logins(env, schemas);
        delegates = new Delegates(services, this::freeProcessId);
        forwarding = delegates.gateway();
        backups = factory.backups(services, this::changeSchema);
        components.onStop(services.plans().budget()::close);
        components.onStop(memory.vectorCache()::close);
        components.onStop(services.notifications()::stop);
        components.onStop(
                transactions.copyReferenceTables(
                        new ReferenceCatalog(schemas),
                        new ReferenceTableLocks(services.locks(), this::freeProcessId)));
        registerCallbacks(transactions, logSettings);
        registerGauges(memory, limits);
    }

    /// Other threads may call these at once, so they are registered when all fields are set.
    private void registerCallbacks(NodeTransactions transactions, LogSettings logSettings) {
        schemas.onNewCatalog(logSettings::refresh);
        transactions.setAgeLimit(
                () -> ClusterSettings.transactionAgeSecondsMax(schemas.leases().current()));
        transactions.waitGraph().reportVictims(this::countDeadlock);
    }

    private void registerGauges(NodeMemory memory, ClientLimits limits) {
        env.metrics().gauge("quorate_sql_query_memory_bytes", memory::heldBytes);
        env.metrics().gauge("quorate_sql_client_memory_bytes", limits.heap().clients()::heldBytes);
        env.metrics().gauge("quorate_sql_total_memory_bytes", limits.heap().total()::heldBytes);
        env.metrics().gauge("quorate_sql_sessions_open", sessions::size);
    }

    private void countDeadlock(WaitGraph.Waiter victim) {
        SqlSession session = sessions.get(victim.session());
        if (session != null) {
            services.usage().countDeadlock(session.activity().database());
        }
    }

    private final class OwnSessions implements ClusterSessions.Own {
        @Override
        public List<SessionActivity> all() {
            return sessions.values().stream().map(SqlSession::activity).toList();
        }

        @Override
        public boolean cancel(int processId) {
            return tell(processId, SqlSession::cancel);
        }

        @Override
        public boolean cancelWithKey(int processId, int key) {
            return tell(processId, session -> session.cancel(key));
        }

        @Override
        public boolean end(int processId) {
            return tell(processId, SqlSession::disconnect);
        }

        private boolean tell(int processId, Consumer<SqlSession> message) {
            SqlSession session = sessions.get(processId);
            if (session != null) {
                message.accept(session);
            }
            return session != null;
        }
    }

    @Nullable Catalog currentCatalog() {
        return schemas.leases().current();
    }

    /// Describes the stored data that an upgrade cannot mend, each case with its remedy.
    public List<String> upgradeProblems() {
        return ComputedDataUpgrade.problemsIn(currentCatalog());
    }

    Services services() {
        return services;
    }

    /// The setting `replica_copy_rate`.
    public long replicaCopyBytesPerSecond() {
        return ClusterSettings.replicaCopyBytesPerSecond(schemas.leases().current());
    }

    /// What the tables ask of placement; null until this node has loaded a schema.
    public @Nullable ReplicaPolicy replicaPolicy() {
        Catalog catalog = schemas.leases().current();
        return catalog == null ? null : placements.replicasOf(catalog);
    }

    /// Which keys stay together, and where they are led; null until this node has loaded a schema. The same instance
    /// while the rules are the same. Its type is internal, so any release may change it.
    public @Nullable PlacementRules placementRules() {
        Catalog catalog = schemas.leases().current();
        return catalog == null ? null : placements.rulesOf(catalog);
    }

    /// Which regions may merge, as far as the tables are concerned.
    public MergePolicy mergePolicy() {
        return new TableBoundaries(() -> schemas.leases().current(), placements);
    }

    /// Which keys automatic splits are to keep in one region.
    public KeyGroups keyGroups() {
        return new TableGroups(() -> schemas.leases().current());
    }

    /// Whether an unfinished restore keeps SQL clients out, as far as this node knows. Asks no other node.
    public boolean isClosedForRestore() {
        Catalog catalog = schemas.leases().current();
        return catalog != null && Backups.isClosed(catalog);
    }

    /// For backups that this node takes itself. It checks no privileges.
    public BackupService backupService() {
        return backups;
    }

    /// Whether the backup with this id was taken from this cluster. That is known for a week after its hold ended.
    public boolean knowsBackup(long backup) {
        return backups.knows(backup);
    }

    /// Knows which rows belong to no table any more. Once per engine.
    public Graveyard graveyard() {
        Graveyard rows =
                services.notifications()
                        .withExpired(
                                new DeadStorages(
                                        schemas,
                                        new TemporaryRows(
                                                env, meta::currentNodes, this::temporaryRows)));
        return new HistoryRetention(
                backups.guard(
                        new SlotKeeper(
                                rows,
                                schemas,
                                services.slots(),
                                services.changeLog(),
                                ClusterClock.of(meta))),
                schemas);
    }

    private List<ByteSlice> temporaryRows() {
        return sessions.values().stream()
                .flatMap(session -> session.temporaryRows().stream())
                .toList();
    }

    /// What the regions of a node run for the SQL engines of the cluster.
    public static RowPrograms programs() {
        return programs(HeapBudget.ofThisProcess());
    }

    /// @param heap counts the values that they compute
    public static RowPrograms programs(HeapBudget heap) {
        return RowClosures.programs(Functions.builtin(), heap.clients());
    }

    @Override
    public ClientLimits limits() {
        return services.limits();
    }

    /// Whether the user is a superuser or has the privileges of `pg_monitor`, by the catalog that this node has.
    /// Throws INVALID_AUTHORIZATION_SPECIFICATION for one that cannot log in.
    public boolean isMonitor(String user) {
        return Principal.of(schemas.catalog().schema(Catalog.SHARED), logins.loginRole(user).oid())
                .hasPrivilegesOf(RoleDirectory.MONITOR);
    }

    /// For Quorate's own modules. Its type is internal, so any release may change it.
    public Jobs jobs() {
        return services.jobs();
    }

    /// Names the missing nodes, slow disks and broken links in a 57P03.
    @Override
    public QuorateException diagnose(QuorateException error) {
        ClusterNodes nodes = meta.membership();
        return nodes != null && error.code() == ErrorCode.CANNOT_CONNECT_NOW
                ? new Diagnosis(nodes.clusterHealth()).explain(error)
                : error;
    }

    /// The recent events of all nodes that answer, newest first. Needs no majority.
    public List<Event> clusterEvents() {
        return events.all();
    }

    /// Logs the statements of sessions that take at least this long; -1 for none. The cluster's `log_min_duration_statement` overrides it.
    public void logStatementsSlowerThan(long millis) {
        services.logSettings().setOwnSlowMillis(millis);
    }

    /// Gives later sessions the value of `listen_addresses`, `log_timezone`, `ssl_cert_file` or `ssl_key_file`.
    public void reportSetting(String name, String value) {
        services.nodeSettings().set(name, value);
    }

    /// Tells the listener each new value of `log_min_messages`, or null after a RESET. It must not block.
    public void onLogLevel(Consumer<@Nullable Level> listener) {
        services.logSettings().onLevel(listener);
    }

    /// For Quorate's own modules. Its type is internal, so any release may change it.
    @Override
    public LoginLog loginLog() {
        return new LoginAudit(services.logSettings(), schemas::catalog);
    }

    /// For Quorate's own modules, as [#loginLog].
    @Override
    public void exportTracesTo(Consumer<TransactionTrace> exporter) {
        services.monitor().exportTracesTo(exporter);
    }

    /// Deletes what queries of an earlier process left, and starts the engine's components. [#close] stops them in the reverse
    /// order, also after a failure here.
    public void start() {
        services.files().clear();
        services.stages().start();
        services.builds().start();
        components.start(services.locks()::start, services.locks()::stop);
        components.start(schemas::start, schemas::stop);
        components.start(services.sequences()::start, services.sequences()::stop);
        components.start(jobs()::start, jobs()::stop);
        components.start(services.usage()::start, services.usage()::stop);
        components.start(services.statistics()::start, services.statistics()::stop);
        components.start(delegates::start, delegates::close);
        UpgradeSessions upgrading =
                new UpgradeSessions(env, services.locks(), jobs(), new UpgradeEngine());
        jobs().schedule(new BackgroundUpgrade(schemas, services.statistics(), upgrading));
        jobs().schedule(new ComputedDataUpgrade(schemas, upgrading));
        jobs().schedule(new JobResumer(schemas, this::resumeIndexJobs));
        jobs().schedule(new VectorIndexJobs(schemas, services.locks()::isHost));
    }

    /// Records this node's history until the result is closed. For Quorate's own modules: its type is internal, so any release may change it.
    ///
    /// @param isDiskLow whether only the disk's reserve is left
    public NodeHistory startHistory(BooleanSupplier isDiskLow) {
        return new HistoryRecorder(
                env, this::currentCatalog, services.usage(), services.monitor(), isDiskLow);
    }

    /// Runs subscriptions from now on. For Quorate's own modules: its type is internal, so any release may change it.
    public void startSubscriptions(Publisher.Connector connector) {
        publishers = connector;
        jobs().schedule(new Subscriptions(services, this::newSubscriberSession));
    }

    /// It is listed, but takes no client's connection slot.
    private SubscriberSession newSubscriberSession(
            RoleDescriptor role, long database, Client client) {
        upgradeCatalog();
        return new SubscriberSession(
                services,
                forwarding,
                new SessionLogin(schemas, role, database, freeProcessId(), client),
                sessions);
    }

    /// Gives the first superuser a password before anybody logs in on this node.
    ///
    /// @param replaces whether also if it has one
    public void setInitialPassword(String password, boolean replaces) {
        logins.setInitialPassword(password, replaces);
    }

    /// Does what the first login would wait for. Throws while the cluster does not answer. The optimizer
    /// goes on loading in the background.
    public void prepareLogins() {
        schemas.refresh();
        logins.storeInitialPassword();
        upgradeCatalog();
        env.tasks().startLoop("load-optimizer", services.planner()::load);
    }

    /// False while anybody can log in as the first superuser.
    public boolean superuserHasPassword() {
        return logins.superuserHasPassword();
    }

    @Override
    public @Nullable ScramVerifier verifier(String user) {
        return logins.verifier(user);
    }

    @Override
    public Session open(String user, String database, Map<String, String> settings, Client client) {
        RoleDescriptor role = logins.loginRole(user);
        if (settings.containsKey(BackupWire.SETTING)) {
            return newBackupSession(role);
        }
        backups.requireOpen(schemas.catalog());
        DatabaseDescriptor target = DatabaseAccess.find(schemas, database);
        logins.admit(role, target, services.sessions());
        DatabaseAccess.requireRoom(target, schemas.catalog(), user, services.sessions());
        upgradeCatalog();
        return newSession(role, target.oid(), settings, client);
    }

    /// As [#open], but also admits the first superuser while a restore keeps SQL clients out. The session must be short and write nothing.
    public Session openForMonitoring(
            String user, String database, Map<String, String> settings, Client client) {
        RoleDescriptor role = logins.loginRole(user);
        return role.oid() == RoleDirectory.SUPERUSER && Backups.isClosed(schemas.catalog())
                ? newSession(role, DatabaseDescriptor.FIRST_OID, settings, client)
                : open(user, database, settings, client);
    }

    private void upgradeCatalog() {
        upgrade.runOnce(
                schemas,
                () ->
                        newSession(
                                logins.loginRole(SUPERUSER),
                                DatabaseDescriptor.FIRST_OID,
                                Map.of(),
                                Client.LOCAL));
    }

    private void resumeIndexJobs(long database, long table) {
        try (SqlSession session =
                newSession(
                        RoleDirectory.superuser(schemas.catalog().schema(database)),
                        database,
                        NO_TIMEOUT,
                        Client.LOCAL)) {
            session.runSteps(
                    "resuming index changes on relation " + table,
                    steps -> new ConcurrentIndexes(schemas, steps).resume(table));
        }
    }

    private List<Session.Notice> changeSchema(
            ToLongFunction<Catalog> database, boolean commits, Consumer<DdlSession> change) {
        Catalog catalog = schemas.reload();
        long oid = database.applyAsLong(catalog);
        try (SqlSession session =
                newSession(
                        RoleDirectory.superuser(catalog.schema(oid)),
                        oid,
                        RESTORING,
                        Client.LOCAL)) {
            return session.changeSchema("quorate restore", commits, change);
        }
    }

    /// These sessions are not listed, so they take no client's connection slot and do not keep their database in use.
    private final class UpgradeEngine implements UpgradeSessions.Engine {
        @Override
        public long oldestTransactionMicros(long database) {
            long now = new SessionClock(env.clock()).nowMicros();
            return services.sessions().in(database).stream()
                    .filter(session -> session.transactionMicros() != 0)
                    .mapToLong(session -> now - session.transactionMicros())
                    .max()
                    .orElse(0);
        }

        @Override
        public @Nullable Long bytesOf(TableDescriptor table, Schema schema) {
            Principal reader = Principal.of(schema, RoleDirectory.superuser(schema).oid());
            return new RelationSizes(services.regions(), schema, reader).ofTable(table, true, true);
        }

        @Override
        public void changeSchema(
                RoleDescriptor role,
                long database,
                Consumer<Session> opened,
                Consumer<DdlSession> change) {
            try (SqlSession session = open(role, database, "1s")) {
                opened.accept(session);
                session.changeSchema("upgrading a table", true, change);
            }
        }

        @Override
        public void runSteps(
                RoleDescriptor role,
                long database,
                Consumer<Session> opened,
                Consumer<JobSession> steps) {
            try (SqlSession session = open(role, database, "1min")) {
                opened.accept(session);
                session.runSteps("upgrading a table", steps);
            }
        }

        private SqlSession open(RoleDescriptor role, long database, String lockTimeout) {
            upgradeCatalog();
            Map<String, String> settings = new TreeMap<>(RESTORING);
            settings.put("lock_timeout", lockTimeout);
            settings.put("statement_timeout", "0");
            SessionLogin login =
                    new SessionLogin(schemas, role, database, freeProcessId(), Client.LOCAL);
            SqlSession session = new SqlSession(services, forwarding, login, settings, () -> {});
            session.yieldInDeadlocks();
            return session;
        }
    }

    private Session newBackupSession(RoleDescriptor user) {
        Runnable authorize = () -> BackupAccess.requireSuperuser(schemas, user);
        authorize.run();
        slots.acquire(true);
        return new BackupSession(
                env, freeProcessId(), backups.forRole(user.oid()), authorize, slots::release);
    }

    /// The numbers of a node wrap around, and a session may outlast that.
    private int freeProcessId() {
        int processId;
        do {
            processId = ProcessIds.of(env.node(), sessionsOpened.incrementAndGet());
        } while (sessions.containsKey(processId));
        return processId;
    }

    private SqlSession newSession(
            RoleDescriptor user, long database, Map<String, String> settings, Client client) {
        int processId = freeProcessId();
        slots.acquire(user.attributes().contains(RoleDescriptor.Attribute.SUPERUSER));
        try {
            SqlSession session =
                    new SqlSession(
                            services,
                            forwarding,
                            new SessionLogin(schemas, user, database, processId, client),
                            settings,
                            () -> {
                                if (sessions.remove(processId) != null) {
                                    slots.release();
                                }
                            });
            sessions.put(processId, session);
            return session;
        } catch (RuntimeException | Error refused) {
            slots.release();
            throw refused;
        }
    }

    @Override
    public void forwardCancel(int processId, int key) {
        services.sessions().cancelWithKey(processId, key);
    }

    /// Stops keeping the lease; open sessions end with their connections.
    @Override
    public void close() {
        components.stop();
    }

    /// Before a stop: lets other nodes take this node's sequences over at once.
    public void resign(long timeoutNanos) {
        services.sequences().resign(timeoutNanos);
    }

    /// Undoes [#resign].
    public void resume() {
        services.sequences().resume();
    }
}
