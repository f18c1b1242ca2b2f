package io.quorate.sql;

import io.quorate.common.env.Env;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.Components;
import io.quorate.common.memory.HeapBudget;
import io.quorate.common.metrics.Event;
import io.quorate.raftstore.internal.Diagnosis;
import io.quorate.raftstore.internal.PlacementRules;
import io.quorate.region.api.KeyGroups;
import io.quorate.region.api.MergePolicy;
import io.quorate.region.api.RegionClient;
import io.quorate.region.api.RowPrograms;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.activity.ClusterSessions;
import io.quorate.sql.api.BackupService;
import io.quorate.sql.api.Client;
import io.quorate.sql.api.ClientLimits;
import io.quorate.sql.api.Session;
import io.quorate.sql.api.SqlEngine;
import io.quorate.sql.backup.Backups;
import io.quorate.sql.backup.HistoryRetention;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.dialect.PostgresVersion;
import io.quorate.sql.ddl.online.JobResumer;
import io.quorate.sql.ddl.recompute.ComputedDataJobs;
import io.quorate.sql.ddl.recompute.YieldingSessions;
import io.quorate.sql.ddl.schema.DeadStorages;
import io.quorate.sql.ddl.schema.ReferenceCatalog;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.ddl.schema.TemporaryRows;
import io.quorate.sql.ddl.vector.VectorBackpressure;
import io.quorate.sql.ddl.vector.VectorIndexJobs;
import io.quorate.sql.exec.RowClosures;
import io.quorate.sql.exec.spill.NodeMemory;
import io.quorate.sql.feed.output.ChangeFeed;
import io.quorate.sql.feed.slot.DiskShortage;
import io.quorate.sql.feed.slot.SlotKeeper;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.history.HistoryFunctions;
import io.quorate.sql.history.HistoryRecorder;
import io.quorate.sql.internal.LoginLog;
import io.quorate.sql.internal.NodeHistory;
import io.quorate.sql.internal.job.Jobs;
import io.quorate.sql.internal.login.LoginPath;
import io.quorate.sql.internal.replication.Publisher;
import io.quorate.sql.internal.trace.TransactionTrace;
import io.quorate.sql.lock.ClusterLocks;
import io.quorate.sql.lock.ReferenceTableLocks;
import io.quorate.sql.monitor.ClusterEvents;
import io.quorate.sql.optimize.Planner;
import io.quorate.sql.optimize.option.PlannerRule;
import io.quorate.sql.optimize.statistics.Statistics;
import io.quorate.sql.placement.PlacementCache;
import io.quorate.sql.placement.TableBoundaries;
import io.quorate.sql.placement.TableGroups;
import io.quorate.sql.session.Delegates;
import io.quorate.sql.session.SqlSession;
import io.quorate.sql.session.audit.LoginAudit;
import io.quorate.sql.session.cron.CronScheduler;
import io.quorate.sql.session.service.LoginPolicy;
import io.quorate.sql.session.service.Logins;
import io.quorate.sql.session.service.Services;
import io.quorate.sql.session.service.UtilityServices;
import io.quorate.sql.session.setting.ClusterSettings;
import io.quorate.sql.statistics.StatisticsKeeper;
import io.quorate.sql.subscription.Subscriptions;
import io.quorate.sql.upgrade.CatalogUpgrade;
import io.quorate.sql.upgrade.ViewDomainsUpgrade;
import io.quorate.sql.upgrade.ZoneLevelsUpgrade;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.api.TimestampOracle;
import io.quorate.txn.api.Graveyard;
import io.quorate.txn.internal.TransactionManager;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/// The SQL engine of a node. It assembles, starts and stops its parts, and hands each call to the
/// part that answers it.
public final class QuorateSql implements SqlEngine, LoginPath.Source, AutoCloseable {

    /// The database that a cluster begins with.
    public static final String DATABASE = DatabaseDescriptor.FIRST_NAME;

    public static final String SUPERUSER = RoleDirectory.SUPERUSER_NAME;

    private final Env env;
    private final ClusterMeta meta;
    private final ClientLimits limits;
    private final SchemaManager schemas;
    private final Services services;
    private final UtilityServices utilities;
    private final ClusterEvents events;
    private final SessionRegistry registry;
    private final Delegates delegates;
    private final Logins logins;
    private final LoginPolicy loginPolicy;
    private final LoginPath loginPath;
    private final CatalogCheck catalogCheck;
    private final SessionFactory sessions;
    private final BackgroundSessions background;
    private final Backups backups;
    private final ClientAdmission admission;
    private final CronScheduler cron;
    private final Components components = new Components();
    private final PlacementCache placements = new PlacementCache();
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
                processors,
                ClientLimits.of(HeapBudget.ofThisProcess()));
    }

    /// An engine whose plans allow for tables beyond the cache.
    ///
    /// @param cacheBytes the node's storage memory
    public QuorateSql(
            Env env,
            TransactionManager transactions,
            TimestampOracle oracle,
            ClusterMeta meta,
            RegionClient regions,
            int nodes,
            int processors,
            ClientLimits limits,
            long cacheBytes) {
        this(
                env,
                transactions,
                oracle,
                meta,
                regions,
                new Planner(
                        Statistics.ANALYZED.withCache(cacheBytes),
                        EnumSet.allOf(PlannerRule.class)),
                NodeMemory.ofHeap(nodes, limits.heap()),
                processors,
                limits);
    }

    /// @param memory what its queries may hold together
    public QuorateSql(
            Env env,
            TransactionManager transactions,
            TimestampOracle oracle,
            ClusterMeta meta,
            RegionClient regions,
            Planner planner,
            NodeMemory memory,
            int processors,
            ClientLimits limits) {
        this.env = env;
        this.meta = meta;
        this.limits = limits;
        ServiceFactory factory =
                new ServiceFactory(env, transactions, oracle, meta, regions, memory, processors);
        events = new ClusterEvents(env, meta::nodes);
        registry = new SessionRegistry(env);
        ServiceFactory.Built built =
                factory.create(
                        planner,
                        limits,
                        this::currentCatalog,
                        events,
                        registry,
                        (target, name, replicates) -> publishers.connect(target, name, replicates));
        services = built.services();
        utilities = built.utilities();
        schemas = services.schemas();
        ClusterSessions everywhere = services.coordination().sessions();
        ConnectionSlots slots = new ConnectionSlots(limits);
        logins = new Logins(env, schemas);
        loginPolicy = new LoginPolicy(schemas, logins);
        loginPath = new LoginPath(env, loginPolicy::proofFor, loginPolicy::throttles);
        catalogCheck = new CatalogCheck(env, schemas, meta::nodes);
        delegates = new Delegates(services, registry::freeProcessId);
        sessions =
                new SessionFactory(
                        services,
                        utilities,
                        delegates.gateway(),
                        registry,
                        slots,
                        new CatalogUpgrade(schemas));
        background = new BackgroundSessions(schemas, everywhere, sessions);
        backups = factory.backups(schemas, everywhere, jobs(), background);
        admission =
                new ClientAdmission(
                        schemas, logins, backups, everywhere, registry, slots, sessions);
        cron =
                new CronScheduler(
                        schemas,
                        meta,
                        jobs(),
                        services.coordination().locks()::isHost,
                        new CronSessions(admission, sessions));
        components.onStop(services.planning().plans().budget()::close);
        components.onStop(memory.vectorCache()::close);
        components.onStop(services.coordination().notifications()::stop);
        components.onStop(
                transactions.copyReferenceTables(
                        new ReferenceCatalog(schemas),
                        new ReferenceTableLocks(
                                services.coordination().locks(), registry::freeProcessId)));
        registerCallbacks(transactions);
        registerGauges(memory);
    }

    /// Other threads may call these at once, so they are registered when all fields are set.
    private void registerCallbacks(TransactionManager transactions) {
        schemas.onNewCatalog(utilities.logSettings()::refresh);
        transactions.setAgeLimit(() -> ClusterSettings.transactionAgeSecondsMax(currentCatalog()));
        transactions
                .waitGraph()
                .reportVictims(victim -> registry.ifOpen(victim.session(), this::countDeadlock));
    }

    private void countDeadlock(SqlSession victim) {
        services.usage().countDeadlock(victim.activity().database());
    }

    private void registerGauges(NodeMemory memory) {
        env.metrics().gauge("quorate_sql_query_memory_bytes", memory::heldBytes);
        env.metrics().gauge("quorate_sql_client_memory_bytes", limits.heap().clients()::heldBytes);
        env.metrics().gauge("quorate_sql_total_memory_bytes", limits.heap().total()::heldBytes);
        env.metrics().gauge("quorate_sql_sessions_open", registry.byProcessId()::size);
    }

    @Nullable Catalog currentCatalog() {
        return schemas.leases().current();
    }

    /// Describes the databases that await their upgrade, and the stored data that it cannot mend.
    public List<String> upgradeProblems() {
        return Stream.concat(
                        sessions.upgrade().problems().stream(),
                        ComputedDataJobs.problemsIn(currentCatalog()).stream())
                .toList();
    }

    UtilityServices utilities() {
        return utilities;
    }

    /// The setting `replica_copy_rate`.
    public long replicaCopyBytesPerSecond() {
        return ClusterSettings.replicaCopyBytesPerSecond(currentCatalog());
    }

    /// Which keys stay together, and where they are held and led; null until this node has loaded a schema. The same instance
    /// while the rules are the same.
    public @Nullable PlacementRules placementRules() {
        Catalog catalog = currentCatalog();
        return catalog == null ? null : placements.rulesOf(catalog);
    }

    /// Which regions may merge, as far as the tables are concerned.
    public MergePolicy mergePolicy() {
        return new TableBoundaries(this::currentCatalog, placements);
    }

    /// Which keys automatic splits are to keep in one region.
    public KeyGroups keyGroups() {
        return new TableGroups(this::currentCatalog);
    }

    /// Whether an unfinished restore keeps SQL clients out, as far as this node knows. Asks no other node.
    public boolean isClosedForRestore() {
        Catalog catalog = currentCatalog();
        return catalog != null && Backups.isClosed(catalog);
    }

    /// For backups that this node takes itself. It checks no privileges.
    public BackupService backupService() {
        return backups;
    }

    /// Knows which rows belong to no table any more. Once per engine.
    public Graveyard graveyard() {
        TemporaryRows temporary =
                new TemporaryRows(env, meta::currentNodes, registry::temporaryRows);
        Graveyard rows =
                services.coordination()
                        .notifications()
                        .withExpired(new DeadStorages(schemas, temporary));
        ChangeFeed feed = services.feed();
        SlotKeeper kept =
                new SlotKeeper(
                        rows,
                        schemas,
                        feed.slots(),
                        feed.log(),
                        new DiskShortage(env, meta::nodes),
                        () -> ClusterSettings.historyRetentionMillis(schemas.catalog()),
                        meta);
        return new HistoryRetention(backups.guard(kept), schemas, meta);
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
        return limits;
    }

    /// Whether the user is a superuser or has the privileges of `pg_monitor`, by the catalog that this node has.
    /// Throws INVALID_AUTHORIZATION_SPECIFICATION for one that cannot log in.
    public boolean isMonitor(String user) {
        return Principal.of(schemas.catalog().schema(Catalog.SHARED), logins.loginRole(user).oid())
                .hasPrivilegesOf(RoleDirectory.MONITOR);
    }

    /// Runs a user's reading of the nodes' history, statistics or traces under a checked catalog.
    /// Throws CANNOT_CONNECT_NOW if the catalog is outdated and cannot be renewed.
    ///
    /// @param read takes true if the cluster has confirmed the catalog, and false if it is only the
    ///     newest among the nodes that answer. Then its thread gets no records from the other nodes
    public <T> T readRecords(Function<Boolean, T> read) {
        return catalogCheck.read(read);
    }

    /// Returns how long the threads of the nodes that answer ran and waited for a processor, in each
    /// step of a period.
    public List<NodeHistory.CpuStep> cpuHistory(
            long sinceMillis, long untilMillis, long stepMillis) {
        return HistoryFunctions.cpuSteps(env, meta.nodes(), sinceMillis, untilMillis, stepMillis);
    }

    /// Returns the work of the storage engines of the nodes that answer, in each step of a period.
    public List<NodeHistory.StorageStep> storageHistory(
            long sinceMillis, long untilMillis, long stepMillis) {
        return HistoryFunctions.storageSteps(
                env, meta.nodes(), sinceMillis, untilMillis, stepMillis);
    }

    public Jobs jobs() {
        return utilities.tools().jobs();
    }

    /// Names the missing nodes, slow disks and broken links in a 57P03.
    @Override
    public QuorateException diagnose(QuorateException error) {
        return error.code() == ErrorCode.CANNOT_CONNECT_NOW
                ? new Diagnosis(meta.membership().clusterHealth()).explain(error)
                : error;
    }

    /// The recent events of all nodes that answer, newest first. Needs no majority.
    public List<Event> clusterEvents() {
        return events.all();
    }

    /// Logs the statements of sessions that take at least this long; -1 for none. The cluster's `log_min_duration_statement` overrides it.
    public void logStatementsSlowerThan(long millis) {
        utilities.logSettings().setOwnSlowMillis(millis);
    }

    /// Gives later sessions the value of `listen_addresses`, `log_timezone`, `ssl_ca_file`, `ssl_cert_file` or `ssl_key_file`.
    public void reportSetting(String name, String value) {
        services.settings().set(name, value);
    }

    /// Tells the listener each new value of `log_min_messages`, or null after a RESET. It must not block.
    public void onLogLevel(Consumer<@Nullable Level> listener) {
        utilities.logSettings().onLevel(listener);
    }

    @Override
    public LoginLog loginLog() {
        return new LoginAudit(utilities.logSettings(), schemas::catalog);
    }

    @Override
    public LoginPath loginPath() {
        return loginPath;
    }

    /// Removes the setting `hba_rules` from the cluster. Throws while the cluster does not answer.
    public void resetHostRules() {
        loginPolicy.resetRules();
    }

    public void exportTracesTo(TransactionTrace.Exporter exporter) {
        services.monitor().exportTracesTo(exporter);
    }

    /// Deletes what queries of an earlier process left, and starts the engine's components. [#close] stops them in the reverse
    /// order, also after a failure here.
    public void start() {
        ClusterLocks locks = services.coordination().locks();
        StatisticsKeeper statistics = utilities.statistics();
        services.execution().files().clear();
        services.execution().stages().start();
        utilities.tools().builds().start();
        components.start(locks::start, locks::stop);
        components.start(schemas::start, schemas::stop);
        components.start(services.sequences()::start, services.sequences()::stop);
        components.start(jobs()::start, jobs()::stop);
        components.start(services.usage()::start, services.usage()::stop);
        components.start(statistics::start, statistics::stop);
        VectorBackpressure backpressure = services.execution().backpressure();
        components.start(backpressure::start, backpressure::stop);
        components.start(delegates::start, delegates::close);
        YieldingSessions upgrading = new YieldingSessions(env, locks, jobs(), background);
        jobs().schedule(new ComputedDataJobs(schemas, upgrading));
        jobs().schedule(new ZoneLevelsUpgrade(schemas, meta));
        jobs().schedule(
                        new ViewDomainsUpgrade(
                                schemas, services.planning().binder(), locks::isHost));
        jobs().schedule(new JobResumer(schemas, background::resumeIndexJobs));
        jobs().schedule(new VectorIndexJobs(schemas, locks::isHost));
        jobs().schedule(cron);
    }

    /// Records this node's history until the result is closed.
    ///
    /// @param isDiskLow whether only the disk's reserve is left
    public NodeHistory startHistory(BooleanSupplier isDiskLow) {
        return new HistoryRecorder(
                env, this::currentCatalog, services.usage(), services.monitor(), isDiskLow);
    }

    /// Runs subscriptions from now on.
    public void startSubscriptions(Publisher.Connector connector) {
        publishers = connector;
        Subscriptions.Context context =
                new Subscriptions.Context(
                        env,
                        services.transactions(),
                        schemas,
                        services.execution().files(),
                        connector,
                        sessions::openSubscriber);
        jobs().schedule(new Subscriptions(context, jobs()));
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
        sessions.startUpgrades();
        env.tasks().startLoop("load-optimizer", services.planning().planner()::load);
    }

    /// The major version of PostgreSQL that a database has in the newest catalog; the default for an
    /// unknown name. Throws while the cluster does not answer.
    public int postgresVersionOf(String database) {
        schemas.refresh();
        DatabaseDescriptor found = schemas.catalog().database(database);
        return (found == null ? PostgresVersion.DEFAULT : found.postgresVersion()).major();
    }

    /// Whether a password or the host rules make the first superuser prove itself from everywhere.
    public boolean superuserNeedsProof() {
        return loginPolicy.superuserNeedsProof();
    }

    /// Sets whether remote clients may be the first superuser while it has no password.
    public void setInsecure(boolean insecure) {
        loginPolicy.setInsecure(insecure);
    }

    @Override
    public Session open(String user, String database, Map<String, String> settings, Client client) {
        return admission.open(user, database, settings, client);
    }

    /// As [#open], but also admits the first superuser while a restore keeps SQL clients out, and
    /// does not wait for the upgrade of the database. The session must be short and write nothing.
    public Session openForMonitoring(
            String user, String database, Map<String, String> settings, Client client) {
        return admission.openForMonitoring(user, database, settings, client);
    }

    @Override
    public void forwardCancel(int processId, int key) {
        services.coordination().sessions().cancelWithKey(processId, key);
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
