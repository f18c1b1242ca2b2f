package io.quorate.sql;

import io.quorate.common.env.Env;
import io.quorate.region.api.RegionClient;
import io.quorate.sql.activity.ClusterSessions;
import io.quorate.sql.api.ClientLimits;
import io.quorate.sql.backfill.Builds;
import io.quorate.sql.backup.Backups;
import io.quorate.sql.backup.DrivenJobs;
import io.quorate.sql.backup.SchemaSessions;
import io.quorate.sql.bind.Binder;
import io.quorate.sql.bind.scope.BindContext;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.store.CatalogStore;
import io.quorate.sql.changelog.ChangeLog;
import io.quorate.sql.ddl.DdlStatements;
import io.quorate.sql.ddl.region.RegionAdmin;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.ddl.vector.VectorBackpressure;
import io.quorate.sql.exec.distributed.ClusterStages;
import io.quorate.sql.exec.spill.NodeMemory;
import io.quorate.sql.exec.spill.TemporaryFiles;
import io.quorate.sql.feed.output.ChangeFeed;
import io.quorate.sql.feed.slot.SlotPositions;
import io.quorate.sql.feed.slot.SlotStore;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.internal.job.Jobs;
import io.quorate.sql.internal.replication.Publisher;
import io.quorate.sql.largeobject.LargeObjectIds;
import io.quorate.sql.lock.ClusterLocks;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.monitor.ClusterEvents;
import io.quorate.sql.monitor.StatementMonitor;
import io.quorate.sql.notify.NotificationHub;
import io.quorate.sql.optimize.Planner;
import io.quorate.sql.placement.PlacementCache;
import io.quorate.sql.placement.StoragePlacement;
import io.quorate.sql.restore.History;
import io.quorate.sql.sequence.Sequences;
import io.quorate.sql.session.overload.MemoryQueue;
import io.quorate.sql.session.plancache.PlanCache;
import io.quorate.sql.session.service.ClusterFunctions;
import io.quorate.sql.session.service.Services;
import io.quorate.sql.session.service.Services.Coordination;
import io.quorate.sql.session.service.Services.Execution;
import io.quorate.sql.session.service.Services.Planning;
import io.quorate.sql.session.service.UtilityServices;
import io.quorate.sql.session.service.UtilityServices.SchemaTools;
import io.quorate.sql.session.setting.LogSettings;
import io.quorate.sql.session.setting.NodeSettings;
import io.quorate.sql.statistics.ClusterUsage;
import io.quorate.sql.statistics.IndexEnds;
import io.quorate.sql.statistics.StatisticsKeeper;
import io.quorate.sql.statistics.TableSampler;
import io.quorate.sql.system.AnalyzeProgress;
import io.quorate.sql.system.ColocationGroupsView;
import io.quorate.sql.system.JobsView;
import io.quorate.sql.system.LinksView;
import io.quorate.sql.system.PlacementView;
import io.quorate.sql.system.SystemCatalog;
import io.quorate.sql.system.TableRegionsView;
import io.quorate.sql.system.TableSizesView;
import io.quorate.sql.system.replication.SlotViews;
import io.quorate.sql.system.replication.SubscriptionViews;
import io.quorate.sql.system.trace.AwaitedLocksView;
import io.quorate.sql.system.trace.EventsView;
import io.quorate.sql.system.trace.SlowStatementViews;
import io.quorate.sql.system.trace.StatementsView;
import io.quorate.sql.system.trace.TraceViews;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.datetime.DateTimes;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.api.TimestampOracle;
import io.quorate.txn.internal.TransactionManager;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Builds the [Services] of a node on its lower layers. [QuorateSql] starts and stops them.
///
/// @param processors that the node can count on
record ServiceFactory(
        Env env,
        TransactionManager transactions,
        TimestampOracle oracle,
        ClusterMeta meta,
        RegionClient regions,
        NodeMemory memory,
        int processors) {
    private static final Functions FUNCTIONS = Functions.builtin();

    record Built(Services services, UtilityServices utilities) {}

    Built create(
            Planner basePlanner,
            ClientLimits limits,
            Supplier<@Nullable Catalog> catalog,
            ClusterEvents events,
            SessionRegistry registry,
            Publisher.Connector publishers) {
        LogSettings logSettings = new LogSettings(catalog);
        ClusterSessions sessions = new ClusterSessions(env, meta::nodes, registry);
        ClusterLocks locks = new ClusterLocks(env, meta, oracle, transactions.waitGraph());
        Supplier<SessionLocks> backgroundLocks =
                () -> locks.open(registry.freeProcessId(), () -> 0, () -> {});
        Jobs jobs = new Jobs(env, regions, processors, transactions, meta::nodes, backgroundLocks);

        // Every catalog includes the system views, so what they show is built before the schemas.
        StatementMonitor monitor = new StatementMonitor(env, meta::nodes, logSettings, catalog);
        SlotStore slots = new SlotStore(transactions);
        ChangeLog changeLog = new ChangeLog(env, transactions, oracle);
        SystemCatalog system =
                systemCatalog(monitor, events, jobs, new SlotPositions(slots, changeLog));
        CatalogStore store = new CatalogStore(system.views());
        StoragePlacement placement =
                new StoragePlacement(env, regions, meta, new PlacementCache()::rulesOf);
        SchemaManager schemas =
                new SchemaManager(
                        env, transactions, oracle, meta, store, placement, backgroundLocks);

        TemporaryFiles files = new TemporaryFiles(env.disk(), env.metrics());
        MemoryQueue queue = new MemoryQueue(env, memory.claimBytesMax(), memory.heap().total());
        Sequences sequences = new Sequences(env, transactions);
        Binder binder = new Binder(FUNCTIONS);
        ClusterUsage usage = new ClusterUsage(schemas, transactions, meta::nodes, locks::isHost);
        DdlStatements ddlStatements =
                new DdlStatements(
                        new RegionAdmin(env, regions, meta), schemas, meta, sessions, sequences);
        StatisticsKeeper statistics = statistics(jobs, usage, locks, schemas, binder);
        Planner planner = basePlanner.with(new IndexEnds(schemas));
        Planning planning = new Planning(binder, planner, new PlanCache(limits.heap()));
        ClusterStages stages =
                new ClusterStages(
                        env, transactions, regions, meta, FUNCTIONS, memory, files, processors);
        Builds builds =
                new Builds(
                        env,
                        jobs,
                        transactions,
                        schemas::newTimestamp,
                        regions,
                        FUNCTIONS,
                        memory,
                        files,
                        processors);
        SchemaTools tools = new SchemaTools(binder, planner, system, sequences, jobs, builds);
        NotificationHub notifications = new NotificationHub(env, transactions, oracle, meta::nodes);
        long now = DateTimes.fromWallMillis(env.clock().wallMillis());
        ClusterFunctions cluster =
                new ClusterFunctions(
                        env, meta, regions, transactions, locks, changeLog, monitor, files, now);
        ChangeFeed feed =
                new ChangeFeed(
                        changeLog, slots, transactions, schemas, binder, planner, memory, files);
        return new Built(
                new Services(
                        env,
                        transactions,
                        meta,
                        regions,
                        schemas,
                        system,
                        cluster,
                        planning,
                        new Execution(
                                memory, queue, files, stages, new VectorBackpressure(schemas)),
                        new Coordination(sessions, locks, notifications),
                        feed,
                        sequences,
                        new LargeObjectIds(meta::allocateIds),
                        usage,
                        monitor,
                        new NodeSettings(limits, logSettings)),
                new UtilityServices(
                        env,
                        meta,
                        regions,
                        schemas,
                        new History(transactions, regions, schemas, meta),
                        ddlStatements,
                        tools,
                        statistics,
                        publishers,
                        logSettings));
    }

    Backups backups(
            SchemaManager schemas, ClusterSessions sessions, Jobs jobs, SchemaSessions changes) {
        DrivenJobs driven = new DrivenJobs(env, jobs, meta::nodes, processors);
        return new Backups(
                env, transactions, oracle, meta, schemas, sessions, regions, changes, driven);
    }

    private SystemCatalog systemCatalog(
            StatementMonitor monitor, ClusterEvents events, Jobs jobs, SlotPositions positions) {
        SubscriptionViews subscriptions = new SubscriptionViews(transactions, env.clock());
        List<SystemView> views =
                List.of(
                        SlowStatementViews.statements(monitor.records()),
                        SlowStatementViews.waits(monitor.records()),
                        SlowStatementViews.errors(monitor.records()),
                        AwaitedLocksView.of(),
                        TraceViews.traces(monitor.records()),
                        TraceViews.spans(monitor.records()),
                        TraceViews.last(monitor),
                        TableRegionsView.of(regions),
                        PlacementView.of(regions, meta),
                        TableSizesView.of(env, regions),
                        EventsView.of(events),
                        LinksView.of(meta),
                        subscriptions.status(),
                        JobsView.of(jobs.registry()),
                        ColocationGroupsView.of());
        return new SystemCatalog(
                env.metrics(),
                FUNCTIONS,
                memory.systemViewBytesMax(),
                version ->
                        Stream.concat(
                                        Stream.of(StatementsView.of(monitor, version)),
                                        views.stream())
                                .toList(),
                contents -> {
                    new SlotViews(positions).register(contents);
                    subscriptions.register(contents);
                    new AnalyzeProgress(jobs.registry()).register(contents);
                });
    }

    private StatisticsKeeper statistics(
            Jobs jobs,
            ClusterUsage usage,
            ClusterLocks locks,
            SchemaManager schemas,
            Binder binder) {
        return new StatisticsKeeper(
                jobs,
                new TableSampler(
                        env, jobs, regions, transactions, FUNCTIONS, TableSampler.Limits.STANDARD),
                usage,
                locks::isHost,
                schemas,
                (table, schema) ->
                        binder.generatedOf(
                                table, new BindContext(schema, List.of(), SessionFormat.DEFAULT)));
    }
}
