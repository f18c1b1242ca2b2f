package io.quorate.sql.session;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.InvariantBroken;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.InternalErrors;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.MemoryAccount.Reservation;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.access.ErrorDetails;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.access.StatementPrivileges;
import io.quorate.sql.activity.IndexProgress;
import io.quorate.sql.activity.SessionActivity;
import io.quorate.sql.algebra.BoundStatement;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.api.Client;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.Prepared;
import io.quorate.sql.api.Session;
import io.quorate.sql.bind.Binder;
import io.quorate.sql.bind.scope.BindContext;
import io.quorate.sql.bind.scope.OpenLiterals;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView.SystemContext;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.ddl.schema.TemporaryObjects;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.runtime.ExecutionContext;
import io.quorate.sql.exec.spill.HeapSize;
import io.quorate.sql.monitor.StatementKey;
import io.quorate.sql.monitor.StatementMonitor;
import io.quorate.sql.monitor.StatementRun;
import io.quorate.sql.notify.SessionChannels;
import io.quorate.sql.optimize.Planner;
import io.quorate.sql.optimize.option.StageChoice;
import io.quorate.sql.parse.ParsedStatement;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.plan.explain.Meter;
import io.quorate.sql.session.portal.BoundPortal;
import io.quorate.sql.session.portal.EmptyPortal;
import io.quorate.sql.session.portal.TimedPortal;
import io.quorate.sql.session.service.Cancels;
import io.quorate.sql.session.service.Logins;
import io.quorate.sql.session.service.Services;
import io.quorate.sql.session.service.Workspaces;
import io.quorate.sql.session.setting.DerivedSettings;
import io.quorate.sql.session.setting.SessionRoles;
import io.quorate.sql.session.setting.Settings;
import io.quorate.sql.session.setting.StatementSettings;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.encoding.TypeBinary;
import io.quorate.sql.type.encoding.TypeText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A session on this node.
public final class SqlSession implements Session {
    private static final Logger log = LoggerFactory.getLogger(SqlSession.class);

    static final int[] UNDECLARED = {};

    /// A notice with its encoded message, besides its texts.
    private static final int NOTICE_BYTES = 256;

    private final Services services;
    private final RoleDescriptor login;
    private final long database;
    private final SessionRoles roles;
    private final int processId;
    private final Runnable onClose;
    private final Settings settings;
    private final DerivedSettings derived;
    private final Workspaces workspaces;
    private final TransactionState transactions;
    private final CallEnvironment calls;
    private final Utilities utilities;
    private final CachedPlans known;
    private final NamedStatements named;
    private final SessionMemory memory;
    private final Reservation noticeMemory;
    private final Cursors cursors = new Cursors(this);
    private final Activity activity;
    private final Cancels cancels;
    private List<Notice> notices = new ArrayList<>();
    private boolean syncExpected;

    /// False while the login rests on a catalog that may have been outdated.
    private boolean isLoginConfirmed;

    /// The tables that the last statement with a plan writes.
    private List<TableDescriptor> changedTables = List.of();

    /// Whether a message of several statements is running; they form an implicit transaction block.
    private boolean inImplicitBlock;

    /// @param database its oid
    public SqlSession(
            Services services,
            RoleDescriptor login,
            long database,
            int processId,
            Map<String, String> startSettings,
            Client client,
            Runnable onClose) {
        this.services = services;
        this.cancels = new Cancels(services.env());
        this.login = login;
        this.database = database;
        this.processId = processId;
        this.onClose = onClose;
        Schema schema = services.schemas().catalog().schema(database);
        memory = new SessionMemory(services.limits().heap());
        named = new NamedStatements(memory);
        noticeMemory = memory.state().open("a notice");
        settings =
                new Settings(
                        Map.of(
                                "log_min_duration_statement",
                                services.monitor().slowSetting(),
                                "max_connections",
                                Integer.toString(services.limits().connectionsMax()),
                                "superuser_reserved_connections",
                                Integer.toString(services.limits().superuserConnections())),
                        this::notice,
                        memory.state());
        roles = new SessionRoles(settings, this::newestSchema, login);
        isLoginConfirmed = services.schemas().leases().isLeased(schema.catalog());
        try {
            schema.database().settings().forEach(settings::start);
            login.settingsIn(0).forEach(settings::start);
            login.settingsIn(database).forEach(settings::start);
            startSettings.forEach(settings::start);
        } catch (RuntimeException refused) {
            memory.close();
            throw refused;
        }
        activity = new Activity(services.env().clock(), client, applicationName());
        derived = new DerivedSettings(settings, services.catalogFunctions()::names, roles);
        workspaces = new Workspaces(services, settings);

        transactions =
                new TransactionState(
                        services.transactions(),
                        services.schemas(),
                        settings,
                        cursors,
                        this::newContext,
                        new TemporaryObjects(
                                database, services.schemas()::newId, processId, memory.state()),
                        memory,
                        client,
                        new SessionChannels(
                                services.notifications(),
                                database,
                                processId,
                                client,
                                memory.state().open("a notification")),
                        services.locks()
                                .open(
                                        processId,
                                        () -> settings.forStatements().lockTimeoutMillis(),
                                        client::disconnect));
        calls = new CallEnvironment(this, services, settings, transactions, schema);
        utilities = new Utilities(this, services, settings, transactions, cursors);
        known = new CachedPlans(this, services, transactions);
    }

    /// What the keys of its temporary tables begin with. For any thread.
    public List<ByteSlice> temporaryRows() {
        return transactions.temporary().rows();
    }

    /// What it does now. For any thread.
    public SessionActivity activity() {
        RoleDescriptor now =
                RoleDirectory.find(services.schemas().catalog().schema(database), login.oid());
        return activity.told(
                processId, database, (now == null ? login : now).name(), calls.clockMicros());
    }

    void showProgress(@Nullable IndexProgress progress) {
        activity.show(progress);
    }

    /// Continues the index jobs that a dead node left on a table. For a session without a client.
    public void resumeIndexJobs(long table) {
        activity.begins("resuming index changes on relation " + table, applicationName());
        attend(() -> {
            utilities.resumeIndexJobs(table);
            return table;
        });
    }

    /// Ends its client's connection. From any thread.
    public void disconnect() {
        activity.client().disconnect();
    }

    /// Cancels the running statement if the key is its client's. From any thread.
    public void cancel(int key) {
        if (activity.client().hasCancelKey(key)) {
            cancel();
        }
    }

    private String applicationName() {
        return settings.forStatements().applicationName();
    }

    @Override
    public int processId() {
        return processId;
    }

    @Override
    public Map<String, String> reportedSettings() {
        // This brings `is_superuser` up to date.
        roles.principal();
        return settings.reported();
    }

    @Override
    public List<ScriptStatement> parseScript(String sql) {
        memory.forgetUnnamed();
        memory.endStatements();
        activity.begins(sql, applicationName());
        List<ScriptStatement> only = known.findScript(sql);
        if (only != null) {
            return only;
        }
        List<ParsedStatement> script = Parser.parseScript(sql);
        List<ScriptStatement> statements = new ArrayList<>();
        for (ParsedStatement parsed : script) {
            Statement statement = TableCopies.withoutInto(parsed.statement());
            statements.add(
                    script.size() == 1
                            ? new Parsed(sql, statement, true)
                            : new Parsed(parsed.text(), statement, false));
        }
        return statements;
    }

    /// @param alone whether the text is all that was sent
    private record Parsed(String text, Statement statement, boolean alone)
            implements ScriptStatement {}

    @Override
    public Prepared prepare(String sql, int[] parameterTypes) {
        memory.forgetUnnamed();
        StatementHandle handle = parse(sql, parameterTypes);
        memory.keepUnnamed(handle);
        return handle;
    }

    private StatementHandle parse(String sql, int[] parameterTypes) {
        memory.endStatements();
        activity.begins(sql, applicationName());
        StatementHandle handle = known.find(sql, parameterTypes);
        if (handle != null) {
            transactions.requireUsable();
            return handle;
        }
        limitTime();
        List<ParsedStatement> script = Parser.parseScript(sql);
        if (script.isEmpty()) {
            return StatementHandle.empty();
        }
        if (script.size() > 1) {
            throw new QuorateException(
                    ErrorCode.SYNTAX_ERROR,
                    "cannot insert multiple commands into a prepared statement");
        }
        Statement statement = TableCopies.withoutInto(script.getFirst().statement());
        StatementHandle prepared = prepareSent(sql, statement, parameterTypes);
        Statement inner = Utilities.innerStatement(statement);
        if (inner != null && sql.contains("$")) {
            prepared.inheritParameters(prepare(sql, inner, typesOf(parameterTypes)));
        }
        return prepared;
    }

    @Override
    public Prepared prepare(String name, String sql, int[] parameterTypes) {
        named.requireFree(name);
        StatementHandle handle = parse(sql, parameterTypes);
        named.add(name, handle, sql, calls.clockMicros(), false);
        return handle;
    }

    @Override
    public @Nullable Prepared prepared(String name) {
        return named.find(name);
    }

    @Override
    public void deallocate(String name) {
        if (name.isEmpty()) {
            memory.forgetUnnamed();
        }
        named.remove(name);
    }

    @Override
    public Prepared prepare(ScriptStatement statement) {
        if (statement instanceof Parsed sent) {
            inImplicitBlock = !sent.alone();
            limitTime();
        }
        StatementHandle handle =
                switch (statement) {
                    case StatementHandle found -> {
                        transactions.requireUsable();
                        yield found;
                    }
                    case Parsed parsed when parsed.alone() ->
                            prepareSent(parsed.text(), parsed.statement(), UNDECLARED);
                    case Parsed parsed -> prepare(parsed.text(), parsed.statement(), List.of());
                    default -> throw new IllegalArgumentException("a statement of another session");
                };
        if (!handle.parameters().isEmpty()) {
            // Nobody gives a statement of a script its values.
            throw new QuorateException(ErrorCode.UNDEFINED_PARAMETER, "there is no parameter $1");
        }
        return handle;
    }

    /// A statement whose plan is known by its text; null where none is.
    @Nullable StatementHandle known(String sql) {
        return known.find(sql, UNDECLARED);
    }

    /// A statement that is all of a text, which its plan is then known by.
    private StatementHandle prepareSent(String sql, Statement statement, int[] declared) {
        List<@Nullable SqlType> types = typesOf(declared);
        if (!isRowStatement(statement)) {
            return prepare(sql, statement, types);
        }
        transactions.requireUsable();
        refreshSchema();
        Schema schema = transactions.schema();
        long beganNanos = nanos();
        OpenLiterals literals = OpenLiterals.none();
        CompiledPlan plan = plan(statement, schema, types, literals);
        known.learn(sql, declared, plan, literals, open -> plan(statement, schema, types, open));
        return StatementHandle.ofRows(this, statement, sql, types, plan, schema)
                .plannedIn(nanos() - beganNanos);
    }

    StatementHandle prepare(
            String text, Statement statement, List<@Nullable SqlType> declaredTypes) {
        if (!Utilities.endsFailure(statement)) {
            transactions.requireUsable();
        }
        if (Utilities.needsSchema(statement)) {
            refreshSchema();
        }
        if (isRowStatement(statement)) {
            Schema schema = transactions.schema();
            long beganNanos = nanos();
            CompiledPlan plan = planUnchecked(statement, schema, declaredTypes);
            return StatementHandle.ofRows(this, statement, text, declaredTypes, plan, schema)
                    .plannedIn(nanos() - beganNanos);
        }
        if (statement instanceof UtilityStatement.AsOf asOf) {
            return utilities.snapshots().describe(asOf, text, declaredTypes);
        }
        return StatementHandle.ofUtility(this, statement, text, utilities.columnsOf(statement));
    }

    @Override
    public Portal bind(Prepared prepared, List<@Nullable ByteSlice> values, boolean[] binary) {
        StatementHandle handle = (StatementHandle) prepared;
        return timedPortal(handle, decode(handle, values, binary));
    }

    private @Nullable Object[] decode(
            StatementHandle handle, List<@Nullable ByteSlice> values, boolean[] binary) {
        requireUsable(handle);
        if (handle.parameters().isEmpty()) {
            return handle.literals();
        }
        @Nullable Object[] parameters = new Object[values.size()];
        long bytes = 0;
        for (int i = 0; i < parameters.length; i++) {
            parameters[i] = decode(handle.parameters().get(i), values.get(i), binary[i], i + 1);
            bytes += ValueSize.estimate(parameters[i]);
            StatementMemory.need(bytes);
        }
        return parameters;
    }

    @Override
    public Portal bind(
            String name, Prepared prepared, List<@Nullable ByteSlice> values, boolean[] binary) {
        StatementHandle current = (StatementHandle) revalidate(prepared);
        @Nullable Object[] parameters = decode(current, values, binary);
        BoundPortal portal =
                new BoundPortal(cursors, name, current, timedPortal(current, parameters));
        cursors.add(portal, HeapSize.of(parameters), false, transactions.savepointCount());
        return portal;
    }

    @Override
    public @Nullable Portal portal(String name) {
        return cursors.find(name);
    }

    @Override
    public Prepared revalidate(Prepared prepared) {
        StatementHandle handle = (StatementHandle) prepared;
        memory.use(handle);
        if (handle.isEmpty() || transactions.status() == TransactionStatus.FAILED) {
            return handle;
        }
        if (handle.hasPlan()) {
            planOf(handle, transactions.schema());
            return handle;
        }
        // These take their columns from whatever has the name now.
        Statement statement = handle.statement();
        return statement instanceof UtilityStatement.Fetch
                        || statement instanceof UtilityStatement.Execute
                ? prepare(handle.text(), statement, List.of())
                : handle;
    }

    void requireUsable(StatementHandle handle) {
        if (handle.hasPlan() || (!handle.isEmpty() && !Utilities.endsFailure(handle.statement()))) {
            transactions.requireUsable();
        }
    }

    /// A portal for a statement that the client itself sent.
    private Portal timedPortal(StatementHandle handle, @Nullable Object[] parameters) {
        Portal portal = portal(handle, parameters);
        if (handle.isEmpty() || !activity.client().isMonitored()) {
            return portal;
        }
        Schema schema = transactions.schema();
        StatementKey key =
                new StatementKey(roles.principal().oid(), schema.databaseOid(), handle.queryId());
        StatementMonitor.Origin origin =
                new StatementMonitor.Origin(processId, login.name(), schema.database().name());
        return new TimedPortal(
                portal,
                services.env().clock(),
                (nanos, rows) -> {
                    PhysicalPlan plan =
                            rows >= 0 && portal instanceof RowPortal ran
                                    ? ran.plan().physical()
                                    : null;
                    StatementRun run =
                            new StatementRun(
                                    key,
                                    handle.text(),
                                    plan,
                                    handle.takePlanningNanos(),
                                    nanos,
                                    rows);
                    services.monitor().record(run, origin);
                });
    }

    private long nanos() {
        return services.env().clock().nanos();
    }

    /// A portal over decoded parameters.
    Portal portal(StatementHandle handle, @Nullable Object[] parameters) {
        memory.use(handle);
        if (handle.isEmpty()) {
            return new EmptyPortal();
        }
        return handle.hasPlan()
                ? new RowPortal(this, services, transactions, calls, handle, parameters, null)
                : new UtilityPortal(this, utilities, handle, parameters);
    }

    /// A portal over a statement with a plan.
    ///
    /// @param meter measures its steps; null for nothing
    RowPortal measured(
            StatementHandle handle, @Nullable Object[] parameters, @Nullable Meter meter) {
        return new RowPortal(this, services, transactions, calls, handle, parameters, meter);
    }

    @Override
    public void expectSync() {
        syncExpected = true;
    }

    @Override
    public void sync() {
        inImplicitBlock = false;
        syncExpected = false;
        try {
            if (!transactions.isExplicit()) {
                limitTime();
                transactions.commit();
            }
        } catch (QuorateException error) {
            throw visible(error);
        } finally {
            workspaces.endStatements();
            activity.rests(transactions.status(), applicationName());
        }
    }

    @Override
    public void fail() {
        inImplicitBlock = false;
        syncExpected = false;
        if (activity.client().isMonitored()) {
            services.monitor().countError();
        }
        transactions.fail();
        workspaces.endStatements();
        activity.rests(transactions.status(), applicationName());
    }

    @Override
    public TransactionStatus transactionStatus() {
        return transactions.status();
    }

    @Override
    public long idleTimeoutMillis() {
        StatementSettings current = settings.forStatements();
        return transactions.isExplicit()
                ? current.idleTransactionMillis()
                : current.idleSessionMillis();
    }

    @Override
    public <T> T attend(Supplier<T> request) {
        try {
            return memory.statement()
                    .call(() -> transactions.locks().attend(() -> cancels.attend(request)));
        } finally {
            memory.endStatements();
            cursors.chargeUnnamed();
        }
    }

    @Override
    public void cancel() {
        cancels.cancel(false);
    }

    @Override
    public void abandon() {
        cancels.cancel(true);
    }

    @Override
    public List<Notice> takeNotices() {
        if (notices.isEmpty()) {
            return List.of();
        }
        List<Notice> taken = notices;
        notices = new ArrayList<>();
        noticeMemory.release();
        return taken;
    }

    @Override
    public List<Notification> takeNotifications() {
        return transactions.isExplicit() ? List.of() : transactions.channels().take();
    }

    @Override
    public void close() {
        try {
            transactions.rollback();
        } finally {
            transactions.locks().close();
            transactions.channels().close();
            memory.close();
            workspaces.closeAll();
            onClose.run();
        }
    }

    SessionRoles roles() {
        return roles;
    }

    Principal principal() {
        return roles.principal();
    }

    /// Where privileges are looked up: unlike rows, they are never those of an older snapshot.
    Schema newestSchema() {
        return transactions != null && transactions.changesSchema()
                ? transactions.schema()
                : services.schemas().catalog().schema(database);
    }

    /// Throws unless the session's role may run the plan.
    CompiledPlan authorize(CompiledPlan plan) {
        Principal principal = roles.principal();
        plan.privileges().check(principal);
        Schema seen = transactions.schema();
        if (seen.version() < principal.schema().version() && !principal.isSuperuser()) {
            Principal then = Principal.of(seen, principal.oid());
            if (transactions.hasChosenSnapshot()) {
                plan.privileges().check(then);
            } else if (plan.privileges().wereGrantedAfterChange(then, principal.schema())) {
                throw SchemaPin.schemaChanged();
            }
        }
        changedTables = plan.physical().changedTables();
        return plan;
    }

    /// Throws unless the session's role may run a statement that has no plan.
    void authorize(Statement statement, Schema schema, List<String> searchPath) {
        new StatementPrivileges(schema, searchPath, roles.principal()).check(statement);
    }

    List<TableDescriptor> changedTables() {
        return changedTables;
    }

    /// An error without the values that the session's role may not read.
    QuorateException visible(QuorateException error) {
        return ErrorDetails.visibleTo(
                roles.principal(), error, transactions.schema(), changedTables);
    }

    /// What system views see of this session.
    SystemContext systemContext(Schema schema) {
        Principal reader = roles.principal();
        return new SystemContext(
                schema,
                reader.oid(),
                reader.schema(),
                settings::listed,
                named::listed,
                cursors::listed,
                services.sessions()::all,
                services.locks()::list,
                services.sequences()::position,
                calls.transactionMicros(),
                this::searchPath,
                this::format);
    }

    Settings settings() {
        return settings;
    }

    /// Whether the running statement is in a transaction block, explicit or implicit.
    boolean isInBlock() {
        return inImplicitBlock || transactions.isExplicit();
    }

    /// Warns of a command whose effect ends with its own transaction.
    void warnOutsideBlock(String command) {
        if (!isInBlock()) {
            String message = command + " can only be used in transaction blocks";
            notice(new Notice("WARNING", "25P01", message, null, null));
        }
    }

    SessionMemory memory() {
        return memory;
    }

    /// Catches up with schema changes that this node may have missed. A session that connected while its
    /// database was being dropped, or whose node was cut off then, ends here.
    void refreshSchema() {
        transactions.refreshSchema();
        if (services.schemas().catalog().database(transactions.temporary().database()) == null) {
            disconnect();
            throw Catalog.databaseDropped();
        }
        if (!isLoginConfirmed) {
            confirmLogin(services.schemas().catalog());
        }
    }

    private void confirmLogin(Catalog catalog) {
        try {
            Logins.confirm(login, catalog.schema(database));
        } catch (QuorateException outdated) {
            disconnect();
            throw outdated;
        }
        isLoginConfirmed = services.schemas().leases().isLeased(catalog);
    }

    Workspaces workspaces() {
        return workspaces;
    }

    /// Whether the running statement may commit by itself. Asked once per statement.
    boolean takeSyncExpected() {
        boolean expected = syncExpected;
        syncExpected = false;
        return expected;
    }

    /// @param text of the statement
    void beginRunning(String text) {
        limitTime();
        activity.begins(text, applicationName());
    }

    private void limitTime() {
        cancels.limit(settings.forStatements().timeoutMillis() * 1_000_000);
    }

    void notice(Notice notice) {
        if (!settings.admits(notice)) {
            return;
        }
        String detail = notice.detail();
        noticeMemory.grow(
                NOTICE_BYTES
                        + 4L
                                * (notice.message().length()
                                        + (detail == null ? 0 : detail.length())));
        notices.add(notice);
    }

    NamedStatements named() {
        return named;
    }

    private ExecutionContext newContext() {
        return utilities.newContext();
    }

    CallEnvironment calls() {
        return calls;
    }

    /// The plan for one run, if the session's role may run it.
    ///
    /// @param values of the parameters, or of the literals that the plan leaves open
    CompiledPlan planOf(StatementHandle handle, @Nullable Object[] values, Schema schema) {
        CompiledPlan generic = authorize(planOf(handle, schema));
        return handle.choice()
                .choose(
                        settings.forStatements().planCacheMode(),
                        generic,
                        values,
                        () ->
                                planning(
                                        handle.statement(),
                                        () ->
                                                new CompiledPlan(
                                                        planner()
                                                                .plan(
                                                                        boundOf(handle, schema),
                                                                        values))));
    }

    private BoundStatement boundOf(StatementHandle handle, Schema schema) {
        BoundStatement bound = handle.boundFor(schema, searchPath());
        if (bound == null) {
            bound =
                    bind(handle.statement(), schema, declaredOf(handle), OpenLiterals.none())
                            .statement();
            handle.bound(bound);
        }
        return bound;
    }

    /// The plan for all values: the handle's own if the schema is still the one it was made for.
    CompiledPlan planOf(StatementHandle handle, Schema schema) {
        memory.use(handle);
        CompiledPlan known = handle.planFor(schema, searchPath());
        if (known != null) {
            return known;
        }
        CompiledPlan plan = planUnchecked(handle.statement(), schema, declaredOf(handle));
        List<OutputColumn> columns = plan.physical().columns();
        if (!handle.hasColumns(columns)
                && !handle.changeColumns(this, columns, activity.client())) {
            throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "cached plan must not change result type")
                    .withRoutine("RevalidateCachedQuery");
        }
        handle.planned(plan, schema, searchPath());
        return plan;
    }

    /// A plan to run now, if the session's role may.
    CompiledPlan plan(Statement statement, Schema schema, List<@Nullable SqlType> declaredTypes) {
        return authorize(planUnchecked(statement, schema, declaredTypes));
    }

    /// A plan that is checked before each run, or that the system runs for itself.
    CompiledPlan planUnchecked(
            Statement statement, Schema schema, List<@Nullable SqlType> declaredTypes) {
        return plan(statement, schema, declaredTypes, OpenLiterals.none());
    }

    private CompiledPlan plan(
            Statement statement,
            Schema schema,
            List<@Nullable SqlType> declaredTypes,
            OpenLiterals literals) {
        Binder.Bound bound = bind(statement, schema, declaredTypes, literals);
        return planning(
                statement,
                () -> new CompiledPlan(planner().plan(bound.statement()), bound.privileges()));
    }

    /// Planning changes nothing, so what breaks there is wrong with this statement only.
    private static <T> T planning(Statement statement, Supplier<T> work) {
        try {
            T made = work.get();
            // Cancelled, it may have left constants as they are: that is no plan to keep.
            Cancellation.check();
            return made;
        } catch (QuorateException error) {
            throw error;
        } catch (InvariantBroken | RuntimeException broken) {
            InternalErrors.rethrowIfFatal(broken);
            log.error("a statement cannot be planned: {}", statement, broken);
            throw new QuorateException(
                    ErrorCode.INTERNAL_ERROR, "the statement cannot be planned: " + broken, broken);
        }
    }

    private Planner planner() {
        return services.planner().with(derived.stages());
    }

    private Binder.Bound bind(
            Statement statement,
            Schema schema,
            List<@Nullable SqlType> declaredTypes,
            OpenLiterals literals) {
        memory.statement().plan().release();
        return transactions.resolve(() -> {
            Schema seen = transactions.isSubstituted() ? transactions.schema() : schema;
            BindContext context = new BindContext(seen, searchPath(), format());
            return planning(
                    statement,
                    () ->
                            services.binder()
                                    .bindWithPrivileges(
                                            statement, context, declaredTypes, literals));
        });
    }

    /// How values are read and shown now.
    SessionFormat format() {
        return derived.format(transactions.schema(), calls == null ? 0 : calls.transactionMicros());
    }

    /// Whether its statements are planned as those of most sessions.
    boolean plansAsUsual() {
        return derived.stages() == StageChoice.AUTO;
    }

    /// The schemas of `search_path`, those that exist.
    List<String> searchPath() {
        return derived.searchPath(transactions.schema());
    }

    static boolean isRowStatement(Statement statement) {
        return statement instanceof Query || statement instanceof DataStatement;
    }

    /// Types that were inferred once stay, so that bound values keep their meaning.
    private static List<@Nullable SqlType> declaredOf(StatementHandle handle) {
        return handle.parameters().isEmpty()
                ? handle.declaredTypes()
                : new ArrayList<>(handle.parameters());
    }

    List<@Nullable SqlType> typesOf(int[] oids) {
        if (oids.length == 0) {
            return List.of();
        }
        List<@Nullable SqlType> types = new ArrayList<>();
        for (int oid : oids) {
            SqlType type = oid == 0 ? null : transactions.schema().typeByOid(oid);
            if (oid != 0 && type == null) {
                throw new QuorateException(
                        ErrorCode.UNDEFINED_OBJECT, "type with OID " + oid + " does not exist");
            }
            types.add(type == null || type.oid() == SqlType.UNKNOWN.oid() ? null : type);
        }
        return types;
    }

    Object decodeBinary(SqlType type, ByteSlice value) {
        return TypeBinary.decode(type, value, format());
    }

    private @Nullable Object decode(
            SqlType type, @Nullable ByteSlice value, boolean isBinary, int number) {
        if (value == null) {
            return null;
        }
        if (isBinary) {
            if (value.length() < type.lengthBytes()
                    && type.lengthBytes() <= Long.BYTES
                    && type.lengthBytes() > 1
                    && type.kind() != TypeKind.ENUM) {
                throw new QuorateException(
                                ErrorCode.PROTOCOL_VIOLATION, "insufficient data left in message")
                        .withDetail("It is in parameter $" + number + ".");
            }
            return decodeBinary(type, value);
        }
        String text = value.toUtf8();
        if (text.indexOf('\0') >= 0) {
            throw new QuorateException(
                            ErrorCode.CHARACTER_NOT_IN_REPERTOIRE,
                            "invalid byte sequence for encoding \"UTF8\": 0x00")
                    .withDetail("It is in parameter $" + number + ".");
        }
        // Lenient decoding leaves U+FFFD in place of invalid bytes; strict decoding refuses them.
        return TypeText.decode(
                type, text.indexOf(0xfffd) < 0 ? text : TypeBinary.utf8(value), format());
    }
}
