package io.quorate.sql.session.runner;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.RandomSource;
import io.quorate.sql.access.CodeRole;
import io.quorate.sql.access.Securable;
import io.quorate.sql.api.Session.Notice;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.builtin.BuiltInTrigger;
import io.quorate.sql.catalog.builtin.ExtensionFunction;
import io.quorate.sql.catalog.dialect.Difference;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.function.CatalogLookup;
import io.quorate.sql.function.LargeObjectCalls;
import io.quorate.sql.function.LockCalls;
import io.quorate.sql.function.Signature;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.history.HistoryFunctions;
import io.quorate.sql.index.vector.SearchEffort;
import io.quorate.sql.nested.BodyRunner;
import io.quorate.sql.nested.QueryArguments;
import io.quorate.sql.nested.RoutineHost;
import io.quorate.sql.nested.RowStore;
import io.quorate.sql.nested.TriggerCall;
import io.quorate.sql.nested.TriggerHost;
import io.quorate.sql.session.locking.AdvisoryLocks;
import io.quorate.sql.session.routine.RedundantUpdates;
import io.quorate.sql.session.routine.TsVectorTrigger;
import io.quorate.sql.session.setting.SessionRoles;
import io.quorate.sql.session.setting.Settings;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.transaction.SessionTransaction;
import io.quorate.sql.session.transaction.WriterId;
import io.quorate.sql.system.ActivityFunction;
import io.quorate.sql.system.UsageFunctions;
import io.quorate.sql.textsearch.Configuration;
import io.quorate.sql.textsearch.catalog.TextSearchCatalog;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What the functions of one statement see of their session.
///
/// @param schema that the statement is bound against
record StatementCalls(
        SessionFunctions functions,
        Schema schema,
        Transaction transaction,
        StatementContext context)
        implements CallContext, CatalogLookup, RoutineHost, TriggerHost {
    /// Some thirty years.
    private static final long SLEEP_MICROS_MAX = 1_000_000_000_000_000L;

    private SessionScope session() {
        return functions.session();
    }

    private SessionTransaction transactions() {
        return session().transactions();
    }

    /// For what only the client's own session knows or may do.
    private void requireGateway() {
        transactions().starter().requireGateway();
    }

    /// As [#requireGateway], for what others can see at once, or what outlasts a rollback.
    private void beginEffect() {
        requireGateway();
        transactions().settlement().beforeEffect();
    }

    @Override
    public BodyRunner enter(Volatility volatility) {
        return functions.bodies().get().enterFunction(context, volatility);
    }

    @Override
    public @Nullable Object callRoutine(
            int oid, Signature signature, @Nullable Object[] arguments) {
        return functions.routines().call(this, schemaOfRoutine(oid), oid, signature, arguments);
    }

    /// Returns the session's schema if its transaction has replaced a PL/pgSQL routine since the
    /// statement began. As in PostgreSQL, a cursor then calls the new body.
    private Schema schemaOfRoutine(int oid) {
        if (!transactions().active().changesSchema()) {
            return schema;
        }
        Schema now = session().schema();
        RoutineDescriptor routine =
                now.databaseOid() == schema.databaseOid() ? now.routine(oid) : null;
        return routine != null
                        && routine.language().equals(RoutineDescriptor.PLPGSQL)
                        && !routine.equals(schema.routine(oid))
                ? now
                : schema;
    }

    @Override
    public void checkDomain(String namespace, String name, Runnable checks) {
        SessionRoles roles = session().roles();
        if (roles.mayDistrust()
                && schema.findType(namespace, name, List.of())
                        instanceof TypeDescriptor.DomainType domain) {
            for (TypeDescriptor.DomainType each : domain.chain(schema)) {
                if (roles.distrusts(schema.ownerOf(each.oid()))) {
                    roles.asOwnerOf(
                            schema,
                            each.oid(),
                            () -> {
                                checks.run();
                                return each;
                            });
                    return;
                }
            }
        }
        checks.run();
    }

    @Override
    public void requireExecute(int oid) {
        ExtensionFunction function = ExtensionFunction.find(oid, schema);
        if (function != null) {
            session().principal().require(Right.EXECUTE, Securable.of(function));
        }
    }

    @Override
    public void forEachRow(
            String query,
            List<SqlType> columns,
            String mismatch,
            Consumer<@Nullable Object[]> action) {
        requireGateway();
        QueryArguments.forEachRow(this, query, columns, mismatch, action);
    }

    @Override
    public @Nullable ByteSlice currentRowKey(String cursor, long tableOid) {
        return functions.bodies().get().currentRowKey(cursor, tableOid, schema, transaction);
    }

    @Override
    public void noteRowMove(ByteSlice key, @Nullable ByteSlice newKey) {
        functions.bodies().get().noteRowMove(key, newKey);
    }

    @Override
    public boolean firesTriggers() {
        return context.firesTriggers();
    }

    @Override
    public <T> T runReferentialAction(long tableOid, Supplier<T> action) {
        Supplier<T> trigger =
                () ->
                        functions
                                .triggers()
                                .asInternalTrigger(() -> session().asReferentialAction(action));
        return CodeRole.withHint(
                tableOid,
                schema,
                () -> session().roles().asDefiner(CodeRole.of(tableOid, schema), trigger));
    }

    @Override
    public boolean isReplica() {
        return session().settings().forStatements().isReplica();
    }

    @Override
    public @Nullable TriggerCall firing() {
        return functions.triggers().firing();
    }

    @Override
    public boolean holds(TriggerCall call) {
        // A trigger of a stale run would take locks for outdated rows, and those would stay.
        return !context.transaction().statement().isRunStale()
                && functions.triggers().holds(call, schema, this);
    }

    @Override
    public @Nullable Object fire(TriggerCall call) {
        BuiltInTrigger builtIn = BuiltInTrigger.of(call.trigger());
        if (builtIn != null) {
            return switch (builtIn) {
                case SUPPRESS_REDUNDANT_UPDATES_TRIGGER -> RedundantUpdates.suppress(call);
                case TSVECTOR_UPDATE_TRIGGER, TSVECTOR_UPDATE_TRIGGER_COLUMN ->
                        new TsVectorTrigger(call, this, schema).fire(builtIn);
            };
        }
        return functions.triggers().fire(call, schema, this);
    }

    @Override
    public @Nullable Long roleOfDeferred() {
        return schema.has(Difference.QUEUED_TRIGGER_ROLE)
                ? session().roles().principal().oid()
                : null;
    }

    @Override
    public void fireDeferred(TriggerCall call, @Nullable Long role) {
        if (role == null || role == session().roles().principal().oid()) {
            fire(call);
        } else {
            session().roles().<@Nullable Object>asDefiner(role, () -> fire(call));
        }
    }

    @Override
    public RowStore newRowStore() {
        return new HeldRowStore(context.workspace().holdRows());
    }

    @Override
    public long transactionMicros() {
        return transactions().clock().transactionMicros();
    }

    @Override
    public String currentQuery() {
        requireGateway();
        return session().currentQuery();
    }

    @Override
    public long statementMicros() {
        return session().readStatementMicros();
    }

    @Override
    public long clockMicros() {
        return transactions().clock().nowMicros();
    }

    @Override
    public long nextClockTick() {
        requireGateway();
        return transactions().clock().nextTick(CallContext.super.nextClockTick());
    }

    @Override
    public @Nullable Long transactionId(boolean onlyWriting) {
        if (transactions().active().readsPast()) {
            return onlyWriting ? null : transaction.start().value();
        }
        WriterId writer = transactions().writerId();
        Timestamp id = onlyWriting ? writer.ifWriter(transaction) : writer.get(transaction);
        return id == null ? null : id.value();
    }

    @Override
    public long writerId(ByteSlice rowPrefix, boolean isFinal) {
        WriterId writer = transactions().writerId();
        return (isFinal ? writer.get(transaction) : writer.forRow(transaction, rowPrefix)).value();
    }

    @Override
    public void sleep(long micros) {
        requireGateway();
        Cancellation.sleep(functions.env(), Math.clamp(micros, 0, SLEEP_MICROS_MAX) * 1000);
        Cancellation.check();
    }

    @Override
    public SessionFormat format() {
        return session().format();
    }

    @Override
    public void notice(String sqlState, String message, @Nullable String detail) {
        Notice notice = new Notice("NOTICE", sqlState, message, detail, null);
        if (context.noteNotice(notice)) {
            session().notice(notice);
        }
    }

    @Override
    public void takeCpuSlot() {
        Cancellation.takeCpuSlot(functions.env());
    }

    @Override
    public RandomSource random() {
        return functions.env().random();
    }

    @Override
    public double nextRandom() {
        Settings settings = session().settings();
        if (!settings.isSeeded(transactions().starter().isDelegate())) {
            return random().nextDouble();
        }
        requireGateway();
        return settings.random().next();
    }

    @Override
    public Object sessionState() {
        return session().state();
    }

    @Override
    public @Nullable String setting(String name) {
        if (!Settings.isCustom(name)
                && !name.equals(Configuration.DEFAULT_SETTING)
                && !SearchEffort.dependsOn(name)) {
            requireGateway();
        }
        return session().settings().get(name);
    }

    @Override
    public void changeSetting(String name, @Nullable String value, boolean local) {
        // Clients and other sessions are told of some settings, but of no custom one.
        if (Settings.isCustom(name)) {
            requireGateway();
        } else {
            beginEffect();
        }
        session().settings().set(name, value, local, Settings.Phase.AFTER_FIRST_QUERY);
    }

    @Override
    public String currentDatabase() {
        return schema.database().name();
    }

    @Override
    public String currentUser() {
        return session().roles().currentUserName();
    }

    @Override
    public String sessionUser() {
        requireGateway();
        return session().roles().sessionUserName();
    }

    @Override
    public List<String> searchPath(boolean implicit) {
        requireGateway();
        List<String> path = new ArrayList<>(session().searchPath());
        if (!implicit) {
            path.removeIf(Schema::isTemporary);
        } else if (!path.contains(Schema.PG_CATALOG)) {
            boolean hasTemporary = !path.isEmpty() && Schema.isTemporary(path.getFirst());
            path.add(hasTemporary ? 1 : 0, Schema.PG_CATALOG);
        }
        return path;
    }

    @Override
    public @Nullable String currentSchema() {
        List<String> path = searchPath(false);
        return path.isEmpty() ? null : path.getFirst();
    }

    @Override
    public int backendPid() {
        requireGateway();
        return session().login().processId();
    }

    @Override
    public void sendNotification(String channel, String payload) {
        transactions().channels().send(channel, payload);
    }

    @Override
    public List<String> listeningChannels() {
        requireGateway();
        return transactions().channels().listening();
    }

    @Override
    public boolean cancelSession(int processId) {
        beginEffect();
        return functions.signals().cancel(processId);
    }

    @Override
    public boolean endSession(int processId, long timeoutMillis) {
        beginEffect();
        return functions.signals().terminate(processId, timeoutMillis);
    }

    @Override
    public LargeObjectCalls largeObjects() {
        requireGateway();
        return functions.largeObjects().callsOf(context::suspend, transaction);
    }

    @Override
    public LockCalls locks() {
        beginEffect();
        return new AdvisoryLocks(
                functions.locks(),
                transactions().locks(),
                schema.databaseOid(),
                message -> session().warn("01000", message));
    }

    @Override
    public CatalogLookup catalog() {
        return this;
    }

    @Override
    public @Nullable SqlType typeByOid(int oid) {
        if (schema.typeByOid(oid) == null) {
            // It may be that of a temporary table.
            requireGateway();
        }
        TypeDescriptor made = schema.type(oid);
        // A domain is shown under its own name.
        return made == null
                ? schema.typeByOid(oid)
                : SqlType.enumOf(oid, made.name(), (int) made.arrayOid());
    }

    @Override
    public @Nullable Configuration textSearchConfiguration(long oid) {
        return new TextSearchCatalog(schema).configuration(oid);
    }

    @Override
    public long nextSequenceValue(long sequenceOid) {
        return functions.sequences().next(schema, sequenceOid, transaction);
    }

    @Override
    public long nextIdentityValue(long sequenceOid) {
        return functions.sequences().nextIdentity(schema, sequenceOid, transaction);
    }

    @Override
    public void expectSequenceValues(int count, SqlType type) {
        functions.sequences().expect(count, type);
    }

    @Override
    public long currentSequenceValue(long sequenceOid) {
        return functions.sequences().current(schema, sequenceOid);
    }

    @Override
    public void setSequenceValue(long sequenceOid, long value, boolean called) {
        beginEffect();
        functions.sequences().set(schema, sequenceOid, value, called);
    }

    @Override
    public long lastSequenceValue() {
        return functions.sequences().last(schema);
    }

    @Override
    public @Nullable Object describe(String function, @Nullable Object[] arguments) {
        if (function.equals("pg_trigger_depth")) {
            return (long) functions.triggers().depth();
        }
        beginEffect();
        if (function.equals("pg_show_all_settings")
                && schema.find(Schema.PG_CATALOG, "pg_settings", List.of())
                        instanceof SystemView view) {
            return view.records(functions.systemViews().apply(schema)).iterator();
        }
        if (function.equals("pg_get_sequence_data") && arguments[0] instanceof Long oid) {
            return functions.sequences().dataOf(schema, oid);
        }
        if (function.equals(HistoryFunctions.ERASE)) {
            functions.catalog().history(functions.systemViews().apply(schema)).erase(arguments);
            return "";
        }
        if (HistoryFunctions.answers(function)) {
            return functions
                    .catalog()
                    .history(functions.systemViews().apply(schema))
                    .call(function, arguments);
        }
        if (function.equals(ActivityFunction.NAME)) {
            return new ActivityFunction(functions.systemViews().apply(schema))
                    .call((Long) arguments[0]);
        }
        if (UsageFunctions.answers(function) && arguments[0] instanceof Long oid) {
            return new UsageFunctions(functions.systemViews().apply(schema)).call(function, oid);
        }
        if (function.equals("pg_sequence_last_value") && arguments[0] instanceof Long oid) {
            return functions.sequences().lastOfAnySession(schema, oid);
        }
        if (function.equals("pg_logical_emit_message") && Boolean.TRUE.equals(arguments[0])) {
            functions.bodies().get().requireSessionTransaction();
        }
        return functions.catalog().call(function, arguments, schema, transaction);
    }
}
