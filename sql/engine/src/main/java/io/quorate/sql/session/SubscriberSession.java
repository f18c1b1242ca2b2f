package io.quorate.sql.session;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Promise;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.SystemSql;
import io.quorate.sql.api.CopyInSink;
import io.quorate.sql.api.Portal;
import io.quorate.sql.bind.scope.DeclaredParameters;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.Subscription;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.Truncate;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.SchemaLoads;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.subscription.SubscriptionRows;
import io.quorate.sql.ddl.table.ForeignKeys;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.replica.ChangeBatch;
import io.quorate.sql.exec.replica.RemoteTable;
import io.quorate.sql.exec.replica.RowChange;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.TableExpression;
import io.quorate.sql.parse.ast.build.Statements;
import io.quorate.sql.row.Keys;
import io.quorate.sql.session.copy.CopyStatements;
import io.quorate.sql.session.forward.ForwardingNode;
import io.quorate.sql.session.runner.Forwarding;
import io.quorate.sql.session.runner.RowStatement;
import io.quorate.sql.session.runner.StatementResult;
import io.quorate.sql.session.runner.StatementRunner;
import io.quorate.sql.session.service.Services;
import io.quorate.sql.session.service.UtilityServices;
import io.quorate.sql.session.setting.StoredSettings;
import io.quorate.sql.session.state.SessionLogin;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.stored.StoredCode;
import io.quorate.sql.type.SqlType;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The session through which a subscription writes. For one thread, which closes it after an error.
///
/// It logs in as the subscription's owner, a superuser, but no user's code runs with those rights: each table is written as its own
/// owner, who cannot change the role or leave settings behind. Policies do not apply. Of the stored defaults,
/// only those apply that expressions depend on.
public final class SubscriberSession implements AutoCloseable {
    private static final Map<String, String> SETTINGS =
            Map.of(
                    "session_replication_role",
                    "replica",
                    "search_path",
                    SystemSql.SEARCH_PATH,
                    "client_min_messages",
                    "error",
                    "application_name",
                    "subscription");

    private final UtilityServices utilities;
    private final SqlSession sql;
    private final SessionScope session;
    private final StatementRunner runner;

    /// For the schema `plannedFor`. Looked up by key only.
    private final Map<Mapping, ChangeBatch.Plans> plans = new HashMap<>();

    private @Nullable Schema plannedFor;

    /// The role whose triggers may be deferred.
    private long triggerRole = Principal.NOBODY;

    private record Mapping(RemoteTable remote, SubscribedTable target) {}

    /// Opens a session that ends its work when that of the calling thread is cancelled.
    ///
    /// @param listed the node's sessions by process id, which have it until it is closed
    public SubscriberSession(
            Services services,
            UtilityServices utilities,
            ForwardingNode forwarding,
            SessionLogin login,
            Map<Integer, SqlSession> listed) {
        this.utilities = utilities;
        Promise<Boolean> closed = new Promise<>();
        sql =
                new SqlSession(
                        services,
                        utilities,
                        forwarding,
                        login,
                        false,
                        settingsOf(login, services.schemas()),
                        () -> closed.complete(true));
        sql.exemptFromStandby();
        session = sql.parts().session();
        runner = sql.parts().runner();
        listed.put(login.processId(), sql);
        closed.whenDone(_ -> listed.remove(login.processId()));
        services.env()
                .tasks()
                .start(
                        "subscriber-cancel",
                        Cancellation.shared(
                                services.env(),
                                () -> {
                                    if (closed.awaitUnlessCancelled() == null) {
                                        sql.abandon();
                                    }
                                }));
    }

    private static Map<String, String> settingsOf(SessionLogin login, SchemaManager schemas) {
        Map<String, String> settings = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        new StoredSettings(schemas::catalog, login.role(), login.database(), true)
                .levels()
                .values()
                .forEach(settings::putAll);
        settings.keySet().removeIf(name -> !StoredSettings.affectsExpressions(name));
        settings.putAll(SETTINGS);
        return settings;
    }

    public int processId() {
        return sql.processId();
    }

    public Schema schema() {
        return session.schema();
    }

    /// @param locks whether rows are locked as they are written, and not only checked at the commit
    public void begin(boolean locks) {
        execute("SET transaction_mode = " + (locks ? "pessimistic" : "optimistic"));
        execute("BEGIN");
    }

    /// Applies changes as one statement, and returns how many found no row.
    public long apply(RemoteTable remote, SubscribedTable target, List<RowChange> changes) {
        Mapping mapping = new Mapping(remote, target);
        long[] applied = {0};
        asOwnerOf(
                target,
                () -> {
                    // One statement of the publisher may be several here.
                    session.transactions().deferred().setAll(true);
                    ChangeBatch.Plans[] current = {plansOf(mapping, session.schema())};
                    int width = current[0].columns().size();
                    Function<Schema, CompiledPlan> planning =
                            schema -> {
                                current[0] = plansOf(mapping, schema);
                                if (current[0].columns().size() != width) {
                                    throw SchemaPin.schemaChanged();
                                }
                                return current[0].insert();
                            };
                    RowStatement statement =
                            new RowStatement(planning, new Object[width], null)
                                    .executedBy(context ->
                                            new ChangeBatch(current[0], context).apply(changes));
                    try (StatementResult result = runner.run(statement, false, Forwarding.NONE)) {
                        applied[0] = result.affectedRows();
                    }
                });
        endStatement();
        return changes.size() - applied[0];
    }

    private ChangeBatch.Plans plansOf(Mapping mapping, Schema schema) {
        if (schema != plannedFor) {
            plans.clear();
            plannedFor = schema;
        }
        return plans.computeIfAbsent(
                mapping,
                _ -> {
                    TableDescriptor table = mapping.target().in(schema);
                    return ChangeBatch.Plans.of(
                            mapping.remote(), table, columns -> planInsert(table, columns, schema));
                });
    }

    /// Binds as the superuser, whom no policy limits, and checks that the table's owner may call its routines.
    private CompiledPlan planInsert(
            TableDescriptor table, List<ColumnDescriptor> columns, Schema schema) {
        List<@Nullable SqlType> types = new ArrayList<>();
        columns.forEach(column -> types.add(column.type()));
        Statement insert =
                Statements.insertParameters(
                        Statements.name(table.schema(), table.name()),
                        columns.stream().map(ColumnDescriptor::name).toList());
        CompiledPlan plan =
                session.roles()
                        .asDefiner(
                                session.login().role().oid(),
                                () ->
                                        sql.parts()
                                                .statements()
                                                .planner()
                                                .plan(
                                                        insert,
                                                        schema,
                                                        DeclaredParameters.of(types)));
        plan.privileges().checkCalls(session.principal());
        return plan;
    }

    /// Truncates tables together. If several owners have triggers among them, those run without privileges.
    ///
    /// @param followed the oids of all subscribed tables that the publisher has truncated. One whose
    ///     copy is newer is no target, and may refer to rows that are yet to arrive
    public void truncate(
            List<SubscribedTable> targets, Set<Long> followed, boolean restartsIdentity) {
        List<Long> owners =
                targets.stream()
                        .filter(SubscribedTable::runsCode)
                        .map(SubscribedTable::owner)
                        .distinct()
                        .toList();
        runDeferred();
        triggerRole = owners.size() == 1 ? owners.getFirst() : Principal.NOBODY;
        sql.changeSchema(
                "TRUNCATE by a subscription",
                false,
                ddl -> {
                    List<TableExpression.TableReference> tables =
                            targets.stream()
                                    .map(target -> target.in(ddl.changes().known()))
                                    .map(table ->
                                            Statements.table(
                                                    Statements.name(table.schema(), table.name()),
                                                    !table.isPartitioned(),
                                                    null))
                                    .toList();
                    runAs(
                            triggerRole,
                            () ->
                                    Truncate.run(
                                            new ObjectStatement.Truncate(
                                                    tables, restartsIdentity, false, 0),
                                            false,
                                            ddl));
                    ForeignKeys.requireNoOrphans(
                            targets.stream()
                                    .map(target -> target.in(ddl.changes().known()))
                                    .toList(),
                            followed,
                            ddl);
                });
        endStatement();
    }

    /// Adds rows in COPY's text format to a table. An empty table gets new storage, and takes them as a bulk load.
    public void copy(
            SubscribedTable target,
            List<ColumnDescriptor> columns,
            Supplier<@Nullable ByteSlice> data) {
        ByteSlice first = data.get();
        if (first == null) {
            return;
        }
        sql.changeSchema(
                "initial copy of relation " + target.oid(),
                false,
                ddl -> renewIfEmpty(target, columns, ddl.changes()));
        RowStatement insert =
                RowStatement.of(schema -> {
                    TableDescriptor table = target.in(schema);
                    if (!table.columns().containsAll(columns)) {
                        throw SchemaPin.schemaChanged();
                    }
                    return planInsert(table, columns, schema);
                });
        CopyStatements copies =
                new CopyStatements(
                        session,
                        sql.parts().statements().planner(),
                        runner,
                        utilities.tools().jobs());
        CopyInSink[] sink = new CopyInSink[1];
        asOwnerOf(
                target,
                () ->
                        sink[0] =
                                copies.forSubscription(
                                        target.in(session.schema()), columns, insert));
        for (ByteSlice next = first; next != null; next = data.get()) {
            ByteSlice batch = next;
            asOwnerOf(target, () -> sink[0].data(batch));
        }
        asOwnerOf(target, sink[0]::finish);
        endStatement();
    }

    /// The first look spares a table with rows the lock. Only the second, without writers, decides.
    private static void renewIfEmpty(
            SubscribedTable target, List<ColumnDescriptor> columns, SchemaTransaction changes) {
        TableDescriptor table = target.in(changes.known());
        if (SchemaLoads.isLoadable(table.withoutDefaultsOf(columns), true)
                && table.indexes().stream().allMatch(IndexDescriptor::isValid)
                && isEmpty(table, changes)) {
            changes.lock(DdlLock.ALTER, table);
            if (isEmpty(table, changes)) {
                changes.empty(target.in(changes.known()), changes.newId());
            }
        }
    }

    private static boolean isEmpty(TableDescriptor table, SchemaTransaction changes) {
        try (Transaction.RowCursor rows =
                changes.transaction()
                        .statement()
                        .scan(Keys.ofIndex(table, table.primary()), false, 1)) {
            return rows.next() == null;
        }
    }

    /// Commits, together with a change of the subscription's own rows. A held cursor that a trigger left runs without privileges.
    public void commit(long subscription, Consumer<SubscriptionRows> change) {
        runDeferred();
        sql.attend(() -> {
            change.accept(
                    new SubscriptionRows(
                            runner.contexts()
                                    .child(runner.contexts().beginUtility(), session.schema())
                                    .transaction(),
                            subscription));
            return session.roles().asDefiner(Principal.NOBODY, runner.commits()::commit);
        });
        endStatement();
    }

    /// Disables a subscription, unless it has been altered.
    public void disable(Subscription subscription) {
        sql.changeSchema(
                "disabling " + subscription + " after an error",
                true,
                ddl -> {
                    if (subscription.equals(ddl.changes().known().object(subscription.oid()))) {
                        ddl.changes().put(subscription.withEnabled(false));
                    }
                });
    }

    /// A deferred trigger runs as the role that is current when it fires, so those of one owner fire before another's code runs.
    private void asOwnerOf(SubscribedTable target, Runnable work) {
        if (triggerRole != target.owner() && session.transactions().deferred().hasTriggers()) {
            runDeferred();
        }
        triggerRole = target.owner();
        as(triggerRole, work);
    }

    /// Runs the deferred checks and triggers now.
    public void runDeferred() {
        as(triggerRole, () -> runner.commits().runDeferred(true));
    }

    private void as(long role, Runnable work) {
        sql.attend(() -> {
            runAs(role, work);
            return role;
        });
    }

    private void runAs(long role, Runnable work) {
        new StoredCode(session, utilities.tools().binder(), utilities.tools().planner())
                .asSubscriber(
                        role,
                        () -> {
                            work.run();
                            return role;
                        });
    }

    private void execute(String statement) {
        sql.attend(() -> {
            try (Portal portal =
                    sql.bind(sql.prepare(statement, new int[0]), List.of(), new boolean[0])) {
                return portal.execute(0, _ -> {});
            }
        });
        endStatement();
    }

    private void endStatement() {
        sql.attend(() -> {
            sql.sync();
            return sql.takeNotices();
        });
    }

    @Override
    public void close() {
        sql.close();
    }
}
