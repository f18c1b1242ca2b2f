package io.quorate.sql.session;

import io.quorate.common.env.Trace;
import io.quorate.sql.access.Principal;
import io.quorate.sql.activity.SessionActivity;
import io.quorate.sql.api.Client;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.SystemView.OpenCursor;
import io.quorate.sql.catalog.SystemView.PreparedStatement;
import io.quorate.sql.catalog.SystemView.Setting;
import io.quorate.sql.catalog.SystemView.SystemContext;
import io.quorate.sql.catalog.part.DatabaseLocale;
import io.quorate.sql.catalog.part.SequencePosition;
import io.quorate.sql.catalog.statistics.ClusterActivity;
import io.quorate.sql.catalog.statistics.UsageTotals;
import io.quorate.sql.ddl.schema.TemporaryObjects;
import io.quorate.sql.exec.constraint.DuplicateKey;
import io.quorate.sql.internal.DrainWire;
import io.quorate.sql.internal.login.InternalClient;
import io.quorate.sql.internal.replication.MigrationNames;
import io.quorate.sql.lock.ClusterLocks;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.notify.SessionChannels;
import io.quorate.sql.plan.explain.CallerMeter;
import io.quorate.sql.routine.Language;
import io.quorate.sql.session.body.SessionBodies;
import io.quorate.sql.session.cron.CronFunctions;
import io.quorate.sql.session.forward.RowStatements;
import io.quorate.sql.session.integrity.AmcheckFunctions;
import io.quorate.sql.session.integrity.TableChecker;
import io.quorate.sql.session.largeobject.SessionLargeObjects;
import io.quorate.sql.session.overload.SessionClaim;
import io.quorate.sql.session.portal.Cursors;
import io.quorate.sql.session.prepared.CachedPlans;
import io.quorate.sql.session.prepared.NamedStatements;
import io.quorate.sql.session.prepared.SessionMemory;
import io.quorate.sql.session.prepared.StatementPlanner;
import io.quorate.sql.session.replication.SessionSlots;
import io.quorate.sql.session.replication.SlotFunctions;
import io.quorate.sql.session.routine.SessionRoutines;
import io.quorate.sql.session.routine.SessionTriggers;
import io.quorate.sql.session.runner.CatalogCalls;
import io.quorate.sql.session.runner.SessionFunctions;
import io.quorate.sql.session.runner.SessionSequences;
import io.quorate.sql.session.runner.SessionSignals;
import io.quorate.sql.session.runner.StatementRunner;
import io.quorate.sql.session.service.Cancels;
import io.quorate.sql.session.service.Services;
import io.quorate.sql.session.service.Workspaces;
import io.quorate.sql.session.setting.SettingSource;
import io.quorate.sql.session.setting.Settings;
import io.quorate.sql.session.setting.StoredSettings;
import io.quorate.sql.session.state.NoticeQueue;
import io.quorate.sql.session.state.RowPrefixes;
import io.quorate.sql.session.state.SessionLogin;
import io.quorate.sql.session.state.SessionPositions;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.stored.CommandCode;
import io.quorate.sql.session.stored.StoredCode;
import io.quorate.sql.session.tablefunc.TableFunctions;
import io.quorate.sql.session.transaction.SessionTransaction;
import io.quorate.sql.session.transaction.StandbyGuard;
import io.quorate.sql.session.transaction.UndoLog;
import io.quorate.sql.type.ObjectNames;
import io.quorate.sql.type.SessionFormat;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/// What it takes to plan and run statements, in a client's session and in a [Delegate] alike.
final class SessionParts implements AutoCloseable {
    private final SessionClaim claim;
    private final SessionMemory memory;
    private final NoticeQueue notices;
    private final SessionTransaction transactions;
    private final SessionScope session;
    private final Cancels cancels;
    private final Workspaces workspaces;
    private final NamedStatements named;
    private final Cursors cursors;
    private final RowStatements statements;
    private final SessionFunctions functions;
    private final StatementRunner runner;
    private final SessionBodies bodies;
    private final SessionSlots slots;
    private final StoredSettings stored;
    private final boolean hasDefaults;

    /// @param hasDefaults whether the defaults of the cluster, the database and the role apply
    /// @param names gives those behind the `reg…` types, for a schema and a search path
    SessionParts(
            Services services,
            SessionLogin login,
            boolean hasDefaults,
            Map<String, String> startSettings,
            BiFunction<Schema, List<String>, ObjectNames> names) {
        claim =
                new SessionClaim(
                        services.execution().queue(),
                        login.role().oid(),
                        login.client().isMonitored());
        memory = new SessionMemory(services.execution().memory().heap(), claim);
        notices = new NoticeQueue(memory.state());
        DatabaseDescriptor database = services.schemas().catalog().database(login.database());
        DatabaseLocale locale = database == null ? DatabaseLocale.C : database.locale();
        InetSocketAddress server = login.client().serverAddress();
        Map<String, String> readOnly =
                Map.of(
                        "lc_collate",
                        locale.collate(),
                        "lc_ctype",
                        locale.ctype(),
                        "ssl",
                        login.client().wasOfferedTls() ? "on" : "off",
                        "port",
                        Integer.toString(server == null ? 0 : server.getPort()),
                        Settings.DATA_DIRECTORY,
                        services.env().disk().machinePath(""));
        Settings settings =
                new Settings(services.settings().with(readOnly), notices::add, memory.state());
        this.hasDefaults = hasDefaults;
        stored =
                new StoredSettings(
                        services.schemas()::catalog,
                        login.role(),
                        login.database(),
                        isInternal(login, startSettings));
        settings.readClusterSettingsFrom(name -> {
            StoredSettings.Value value = stored.ofCluster(name);
            String own = value == null ? services.settings().ownValue(name) : null;
            return own == null ? value : new StoredSettings.Value(own, SettingSource.DEFAULT);
        });
        settings.guardFeaturesWith(feature -> feature.require(services.env()));
        settings.readPostgresVersionsFrom(
                () -> services.schemas().catalog().postgresVersionOf(login.database()),
                () -> services.schemas().catalog().valuesVersionOf(login.database()));
        transactions = newTransactions(services, login, settings, memory);
        settings.askForStandby(transactions.active().standby()::isStandby);
        settings.askForVectorExtension(() ->
                transactions
                                .visibleSchema()
                                .schema()
                                .database()
                                .extension(AvailableExtension.VECTOR.sqlName())
                        != null);
        notices.undoOnRetry(transactions.undo());
        notices.settleBy(transactions.settlement()::beforeEffect);
        transactions
                .undo()
                .register(
                        Set.of(UndoLog.Scope.ROW_RETRY, UndoLog.Scope.SCHEMA_RETRY),
                        settings.random()::state,
                        settings.random()::restore);
        SessionPositions positions =
                new SessionPositions(
                        services.schemas()::newId,
                        memory.state(),
                        transactions.starter()::requireGateway,
                        new RowPrefixes(transactions.visibleSchema()::schema)::lack);
        transactions.completion().addListener(positions);
        session =
                new SessionScope(login, settings, transactions, services.usage(), positions, names);
        transactions
                .starter()
                .reportDuplicatesBy(
                        key -> DuplicateKey.ofDeferrable(key, session.format(), session.schema()));
        try {
            if (hasDefaults) {
                stored.start(settings);
                // A delegate's values were authorized at its gateway.
                startSettings.forEach(settings::authorize);
            }
            startSettings.forEach(
                    (name, value) -> settings.start(name, value, SettingSource.CLIENT));
        } catch (RuntimeException refused) {
            release();
            throw refused;
        }
        cancels = new Cancels(services.env());
        workspaces =
                new Workspaces(
                        services.execution().memory(),
                        services.execution().files(),
                        settings,
                        claim);
        named = new NamedStatements(memory);
        cursors = new Cursors(transactions, session.roles(), memory, workspaces);
        transactions.completion().addListener(cursors);
        CachedPlans plans =
                new CachedPlans(session, services.schemas(), services.planning().plans());
        statements =
                new RowStatements(
                        session,
                        plans,
                        new StatementPlanner(
                                services.planning().binder(),
                                services.planning().planner(),
                                services.env(),
                                services.planning().plans().budget(),
                                plans,
                                session,
                                memory));
        CommandCode commands =
                new CommandCode(
                        new StoredCode(
                                session,
                                services.planning().binder(),
                                services.planning().planner()));
        SessionRoutines routines =
                new SessionRoutines(
                        services.env(),
                        session,
                        libraries(services, session, this::runner),
                        commands);
        slots = new SessionSlots(services.feed(), services.coordination().locks(), session);
        functions =
                new SessionFunctions(
                        services.env(),
                        new CallerMeter(),
                        session,
                        new SessionSequences(services.sequences(), session),
                        new SessionLargeObjects(
                                services.largeObjectIds(),
                                services.schemas(),
                                session,
                                memory.state(),
                                () -> runner().inner().requireSessionTransaction()),
                        new SessionSignals(
                                services.env(), services.coordination().sessions(), session),
                        new CatalogCalls(
                                services.catalogFunctions(),
                                services.clusterFunctions(),
                                session,
                                new SlotFunctions(services.feed().log(), slots)),
                        services.coordination().locks(),
                        services.execution().backpressure(),
                        systemViews(services, session, named, cursors),
                        this::bodies,
                        routines,
                        new SessionTriggers(
                                session, routines, services.planning().binder(), commands),
                        commands);
        runner =
                new StatementRunner(
                        functions,
                        workspaces,
                        services.execution().stages(),
                        notices,
                        statements.planner()::constraintsOf);
        bodies =
                new SessionBodies(
                        session,
                        runner,
                        statements.planner(),
                        memory,
                        workspaces,
                        cursors,
                        services.env().tasks());
    }

    /// Finds the implementations of the extensions' functions that have `LANGUAGE c`.
    private static Function<RoutineDescriptor, Language> libraries(
            Services services, SessionScope session, Supplier<StatementRunner> runner) {
        Language cron = new CronFunctions(session);
        Language amcheck =
                new AmcheckFunctions(
                        session,
                        () ->
                                new TableChecker(
                                        session,
                                        runner.get(),
                                        services.planning().binder(),
                                        services.planning().planner()));
        Language tablefunc = new TableFunctions();
        return routine ->
                AmcheckFunctions.includes(routine)
                        ? amcheck
                        : TableFunctions.includes(routine) ? tablefunc : cron;
    }

    /// Whether the session is a node's own, or a superuser's in one of Quorate's commands.
    private static boolean isInternal(SessionLogin login, Map<String, String> startSettings) {
        String application = startSettings.getOrDefault("application_name", "");
        return login.client() instanceof InternalClient
                || (login.role().has(RoleDescriptor.Attribute.SUPERUSER)
                        && (application.equals(DrainWire.ADMIN_APPLICATION)
                                || application.equals(MigrationNames.APPLICATION)));
    }

    /// Applies what ALTER SYSTEM has changed. The session is between transactions.
    void followSystemDefaults() {
        if (hasDefaults) {
            stored.follow(session.settings());
        }
    }

    private static SessionTransaction newTransactions(
            Services services, SessionLogin login, Settings settings, SessionMemory memory) {
        long database = login.database();
        int processId = login.processId();
        Client client = login.client();
        SessionLocks locks =
                services.coordination()
                        .locks()
                        .open(
                                processId,
                                () -> settings.forStatements().lockTimeoutMillis(),
                                client::disconnect);
        return SessionTransaction.create(
                services.transactions(),
                services.schemas(),
                settings,
                new StandbyGuard(services.schemas(), settings, database, login.role().oid()),
                new TemporaryObjects(
                        database, services.schemas()::newId, processId, memory.state()),
                client,
                new SessionChannels(
                        services.coordination().notifications(),
                        database,
                        locks::processId,
                        client,
                        memory.state().open("a notification")),
                services.feed().log(),
                locks,
                memory.running(),
                memory.state());
    }

    private static Function<Schema, SystemContext> systemViews(
            Services services, SessionScope session, NamedStatements named, Cursors cursors) {
        // Every statement gets a context, so its callbacks are made once.
        Supplier<List<Setting>> settings = session.settings()::listed;
        Supplier<List<PreparedStatement>> prepared = named::listed;
        Supplier<List<OpenCursor>> openCursors = cursors::listed;
        Supplier<List<SessionActivity>> sessions = services.coordination().sessions()::all;
        ClusterLocks locks = services.coordination().locks();
        Supplier<ClusterActivity> activity =
                () ->
                        ClusterActivity.gather(
                                services.env(), services.coordination().sessions(), locks::list);
        Supplier<ClusterActivity> activityWithAllLocks =
                () ->
                        ClusterActivity.gather(
                                services.env(), services.coordination().sessions(), locks::listAll);
        Function<List<SequenceDescriptor>, List<SequencePosition>> positions =
                bound -> {
                    session.noteSequenceRead();
                    List<SequenceDescriptor> newest =
                            bound.stream().map(session.transactions().guard()::newestOf).toList();
                    return session.settings().isOn(MigrationNames.LOGGED_SEQUENCES_SETTING)
                            ? services.sequences().loggedPositions(newest)
                            : newest.stream().map(services.sequences()::position).toList();
                };
        LongFunction<UsageTotals> usage = session.usage()::read;
        Supplier<UsageTotals> transactionUsage = session.usage()::readTransaction;
        Supplier<String> query = session::currentQuery;
        Supplier<List<String>> searchPath = session::searchPath;
        Supplier<SessionFormat> format = session::format;
        Consumer<String> warnings = message -> session.warn("01000", message);
        return schema -> {
            Principal reader = session.principal();
            return new SystemContext(
                    schema,
                    reader.oid(),
                    reader.schema(),
                    settings,
                    prepared,
                    openCursors,
                    sessions,
                    activity,
                    activityWithAllLocks,
                    positions,
                    usage,
                    transactionUsage,
                    query,
                    session.transactions().clock().transactionMicros(),
                    searchPath,
                    format,
                    session.login().processId(),
                    session.settings().forStatements().applicationName(),
                    warnings);
        };
    }

    /// Carries out a request with the session's memory accounts and cancellation.
    <T> T attend(Supplier<T> request) {
        return attend(memory.statement().binding(), request);
    }

    /// As [#attend(Supplier)], and counts the request in a trace.
    <T> T attendTraced(Trace trace, Supplier<T> request) {
        return attend(trace.addTo(memory.statement().binding()), request);
    }

    private <T> T attend(ScopedValue.Carrier bindings, Supplier<T> request) {
        claim.beginRequest();
        try {
            return transactions.locks().attend(() -> cancels.attend(bindings, request));
        } finally {
            memory.statement().endRequest();
            memory.endStatements();
            claim.endRequest();
        }
    }

    SessionClaim claim() {
        return claim;
    }

    SessionMemory memory() {
        return memory;
    }

    NoticeQueue notices() {
        return notices;
    }

    SessionScope session() {
        return session;
    }

    Cancels cancels() {
        return cancels;
    }

    Workspaces workspaces() {
        return workspaces;
    }

    NamedStatements named() {
        return named;
    }

    Cursors cursors() {
        return cursors;
    }

    RowStatements statements() {
        return statements;
    }

    SessionFunctions functions() {
        return functions;
    }

    SessionBodies bodies() {
        return bodies;
    }

    SessionSlots slots() {
        return slots;
    }

    StatementRunner runner() {
        return runner;
    }

    @Override
    public void close() {
        try {
            transactions.completion().rollback();
            slots.close();
        } finally {
            statements.cache().release();
            release();
            workspaces.closeAll();
        }
    }

    private void release() {
        claim.release();
        transactions.locks().close();
        transactions.channels().close();
        memory.close();
    }
}
