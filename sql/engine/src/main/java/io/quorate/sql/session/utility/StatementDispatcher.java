package io.quorate.sql.session.utility;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.Session.TransactionStatus;
import io.quorate.sql.bind.scope.DeclaredParameters;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaObjects;
import io.quorate.sql.ddl.DdlStatements;
import io.quorate.sql.ddl.extension.ExtensionInstaller;
import io.quorate.sql.ddl.online.JobSession;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.TypeResolver;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.subscription.SubscriptionChanges;
import io.quorate.sql.internal.ClusterDefaults;
import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.RoleStatement;
import io.quorate.sql.parse.ast.SessionStatement;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.SystemTime;
import io.quorate.sql.parse.ast.TableStatement;
import io.quorate.sql.parse.ast.TransactionStatement;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import io.quorate.sql.placement.RegionListing;
import io.quorate.sql.restore.Flashback;
import io.quorate.sql.session.audit.DdlAudit;
import io.quorate.sql.session.body.ClientStatements;
import io.quorate.sql.session.copy.CopyStatements;
import io.quorate.sql.session.forward.Invocation;
import io.quorate.sql.session.integrity.TableChecker;
import io.quorate.sql.session.portal.Cursors;
import io.quorate.sql.session.portal.EmptyPortal;
import io.quorate.sql.session.portal.RowPortals;
import io.quorate.sql.session.prepared.CachedPlans;
import io.quorate.sql.session.prepared.NamedStatements;
import io.quorate.sql.session.prepared.SessionMemory;
import io.quorate.sql.session.prepared.StatementHandle;
import io.quorate.sql.session.prepared.StatementKinds;
import io.quorate.sql.session.prepared.StatementPlanner;
import io.quorate.sql.session.routine.SessionRoutines;
import io.quorate.sql.session.runner.RowStatement;
import io.quorate.sql.session.runner.SessionFunctions;
import io.quorate.sql.session.runner.SessionSequences;
import io.quorate.sql.session.runner.StatementContext;
import io.quorate.sql.session.runner.StatementRunner;
import io.quorate.sql.session.service.UtilityServices;
import io.quorate.sql.session.setting.LogSettings;
import io.quorate.sql.session.setting.SettingVersions;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.stored.CommandCode;
import io.quorate.sql.session.transaction.ActiveTransaction;
import io.quorate.sql.session.transaction.SessionTransaction;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.upgrade.DefinitionUpgrade;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Prepares any statement and makes its portal. One without a plan is a utility statement, and goes to the class of its
/// family when it runs.
public final class StatementDispatcher implements ClientStatements {
    private final UtilityServices services;
    private final SessionFunctions functions;
    private final SessionScope session;
    private final SessionTransaction transactions;
    private final SessionSequences sequences;
    private final SessionRoutines routines;
    private final RowPortals portals;
    private final StatementPlanner planner;
    private final StatementRunner runner;
    private final NamedStatements named;
    private final SessionMemory memory;
    private final SettingStatements settings;
    private final Snapshots snapshots;
    private final TransactionStatements transactionStatements;
    private final CursorStatements cursors;
    private final PrepareStatements prepared;
    private final Explanations explanations;
    private final NodeStatements nodes;
    private final CopyStatements copies;
    private final CommandCode commands;
    private final CallStatements calls;
    private final DdlAudit audit;

    public StatementDispatcher(
            UtilityServices services,
            SessionFunctions functions,
            RowPortals portals,
            CachedPlans cachedPlans,
            NamedStatements named,
            Cursors openCursors,
            SessionMemory memory) {
        this.services = services;
        this.functions = functions;
        this.portals = portals;
        this.named = named;
        this.memory = memory;
        session = functions.session();
        transactions = session.transactions();
        sequences = functions.sequences();
        routines = functions.routines();
        planner = portals.planner();
        runner = portals.runner();
        settings = new SettingStatements(session, services.meta());
        snapshots = new Snapshots(session, services.history(), portals);
        transactionStatements = new TransactionStatements(session, runner, settings, snapshots);
        cursors = new CursorStatements(session, portals, memory, openCursors);
        prepared = new PrepareStatements(session, planner, runner, named);
        explanations = new Explanations(session, portals, cachedPlans, prepared, services.env());
        nodes =
                new NodeStatements(
                        services.env(), services.meta(), services.schemas(), transactions);
        copies = new CopyStatements(session, planner, runner, services.tools().jobs());
        commands = functions.commands();
        calls = new CallStatements(functions, planner, runner);
        audit = DdlAudit.attach(session, named);
    }

    public StatementHandle prepare(
            String text, Statement statement, DeclaredParameters declaredTypes) {
        if (StatementKinds.hasPlan(statement)) {
            return planner.prepare(text, statement, declaredTypes);
        }
        requireReady(statement);
        if (statement instanceof UtilityStatement.Call call) {
            return calls.prepare(text, call, declaredTypes);
        }
        SystemTime time = TimeParameters.timeOf(statement);
        return time != null
                ? snapshots.describe(statement, time, text, declaredTypes)
                : StatementHandle.ofUtility(session, statement, text, columnsOf(statement));
    }

    /// The statement as it is under the current schema.
    public StatementHandle revalidate(StatementHandle handle) {
        memory.use(handle);
        if (handle.isEmpty() || transactions.block().status() == TransactionStatus.FAILED) {
            return handle;
        }
        if (handle.hasPlan()) {
            planner.genericPlanOf(handle, session.schema());
            return handle;
        }
        // These take their columns from whatever has the name now.
        Statement statement = handle.statement();
        return statement instanceof UtilityStatement.Fetch
                        || statement instanceof UtilityStatement.Execute
                ? prepare(handle.text(), statement, DeclaredParameters.NONE)
                : handle;
    }

    @Override
    public StatementHandle prepareUtility(String text, Statement statement) {
        return prepare(text, statement, DeclaredParameters.NONE);
    }

    /// For the values of a Bind message. See [PrepareStatements#checkDomains].
    public void checkDomains(StatementHandle handle, @Nullable Object[] values) {
        if (handle.hasDomains(session.schema())) {
            transactions.block().requireUsable();
            try {
                prepared.checkDomains(handle, values);
            } catch (QuorateException error) {
                throw runner.errors().visible(error);
            }
        }
    }

    @Override
    public Portal portal(StatementHandle description, RowStatement statement) {
        return portals.open(description, statement);
    }

    @Override
    public Portal portal(StatementHandle handle, @Nullable Object[] values) {
        memory.use(handle);
        if (handle.isEmpty()) {
            return new EmptyPortal();
        }
        return handle.hasPlan()
                ? portals.openForwardable(handle, values)
                : new UtilityPortal(handle, () -> run(handle, values));
    }

    /// Runs schema work that commits its own steps.
    public void runSteps(Consumer<JobSession> steps) {
        steps.accept(schemaChange(runner.contexts().beginUtility()));
    }

    /// Runs a schema change that has no SQL form, as a statement of the session's transaction.
    public void applySchemaChange(String description, Consumer<DdlSession> change) {
        if (transactions.active().isOnStandby()) {
            throw transactions.active().readOnlyError("change the schema");
        }
        SchemaChange ddl = schemaChange(runner.contexts().beginUtility());
        audit.run(
                description,
                () ->
                        runner.ddl()
                                .changeSchema(() -> {
                                    change.accept(ddl);
                                    return ddl;
                                }));
    }

    private void requireReady(Statement statement) {
        if (!StatementKinds.endsFailure(statement)) {
            transactions.block().requireUsable();
        }
        if (StatementKinds.needsSchema(statement)) {
            session.refreshSchema();
        }
    }

    /// Null for a statement that returns no rows.
    private @Nullable List<OutputColumn> columnsOf(Statement statement) {
        return switch (statement) {
            case SessionStatement.ShowRegions _ -> RegionListing.COLUMNS;
            case UtilityStatement.CheckReplicas _ -> MaintenanceStatements.CHECK_COLUMNS;
            case SessionStatement.Show show -> settings.showColumns(show.name());
            case SessionStatement.ShowNodes _ -> NodeStatements.COLUMNS;
            case SessionStatement.ShowHealth _ -> NodeStatements.HEALTH_COLUMNS;
            case SessionStatement.ShowJobs _ -> JobStatements.COLUMNS;
            case UtilityStatement.Explain explain ->
                    List.of(OutputColumn.computed("QUERY PLAN", Explanations.typeOf(explain)));
            case UtilityStatement.Execute execute ->
                    revalidate(prepared.statementOf(execute)).outputs();
            case UtilityStatement.Fetch fetch -> {
                StatementHandle cursor = cursors.statementOf(fetch);
                yield cursor == null ? null : cursor.outputs();
            }
            default -> null;
        };
    }

    private UtilityResult run(StatementHandle handle, @Nullable Object[] values) {
        portals.activity().runs(handle.text());
        Statement statement = handle.statement();
        try {
            if (!StatementKinds.endsFailure(statement)) {
                // Many of these do too little to look for a cancel themselves.
                Cancellation.check();
            }
            requireReady(statement);
            return audit.run(statement, handle.text(), () -> authorizeAndDispatch(handle, values));
        } catch (QuorateException error) {
            throw runner.errors().visible(error);
        }
    }

    private UtilityResult authorizeAndDispatch(StatementHandle handle, @Nullable Object[] values) {
        Statement statement = handle.statement();
        ActiveTransaction active = transactions.active();
        if (statement instanceof UtilityStatement.AlterSystem
                && !transactions.block().isInBlock()
                && !active.hasSnapshot()) {
            // As in PostgreSQL, it can undo a read-only default.
            settings.change("transaction_read_only", "off", true);
        }
        if (active.isDeclaredReadOnly() && StatementKinds.changesSchema(statement)) {
            throw active.readOnlyError("change the schema");
        }
        Supplier<UtilityResult> work =
                () -> {
                    session.authorize(statement, session.schema(), session.searchPath());
                    return dispatch(handle, values, runner.contexts().beginUtility());
                };
        if (!StatementKinds.writesCatalog(statement) || !active.isOnStandby()) {
            return work.get();
        }
        if (active.mayChangeStandbySchema() && !StatementKinds.replacesRows(statement)) {
            return active.changingStandbySchema(work);
        }
        if (!StatementKinds.mayApplyToTemporaryTable(
                statement, session.schema().temporaryNamespace() != null)) {
            throw active.readOnlyError("change the schema");
        }
        // The runner refuses it if its table is shared.
        return work.get();
    }

    private UtilityResult dispatch(
            StatementHandle handle, @Nullable Object[] values, StatementContext context) {
        Statement statement = TimeParameters.bind(handle, values);
        return switch (statement) {
            case TransactionStatement transaction -> done(transactionStatements.run(transaction));
            case SessionStatement.Set set -> done(settings.set(set));
            case SessionStatement.Show show -> settings.show(show.name());
            case SessionStatement.Reset reset -> done(settings.reset(reset.name()));
            case SessionStatement.Discard discard -> done(discard(discard));
            case SessionStatement.Listen listen -> {
                transactions.channels().listen(listen.channel().text());
                yield done("LISTEN");
            }
            case SessionStatement.Unlisten unlisten -> {
                transactions
                        .channels()
                        .unlisten(unlisten.channel() == null ? null : unlisten.channel().text());
                yield done("UNLISTEN");
            }
            case SessionStatement.Notify notify -> {
                transactions.channels().send(notify.channel().text(), notify.payload());
                yield done("NOTIFY");
            }
            case SessionStatement.Lock lock -> done(transactionStatements.lock(lock));
            case TableStatement.CreateTableAs create
                    when create.source() instanceof UtilityStatement.AsOf asOf ->
                    done(
                            changeSchema(
                                    create,
                                    schemaChange(context)
                                            .withPastQuery(
                                                    snapshots.queryFor(
                                                            asOf, handle, values, context))));
            case TableStatement.CreateTableAs create
                    when create.source() instanceof UtilityStatement.Execute execute -> {
                StatementHandle query = prepared.statementOf(execute);
                yield done(
                        changeSchema(
                                create,
                                schemaChange(context)
                                        .withPrepared(
                                                query,
                                                prepared.valuesOf(execute, query, context))));
            }
            case UtilityStatement.Flashback flashback ->
                    done(flashback(flashback, schemaChange(context)));
            case ObjectStatement.OnSubscription change -> done(subscriptions(context).run(change));
            case ObjectStatement.Drop drop when drop.kind() == ObjectKind.SUBSCRIPTION ->
                    done(subscriptions(context).drop(drop));
            case ObjectStatement.CreateExtension create -> {
                installer(create, context).create(create);
                yield done("CREATE EXTENSION");
            }
            case ObjectStatement.UpdateExtension update -> {
                installer(update, context).update(update);
                yield done("ALTER EXTENSION");
            }
            case UtilityStatement.AlterSystem alter -> done(alterSystem(alter));
            case TableStatement _,
                    ObjectStatement _,
                    RoleStatement _,
                    UtilityStatement.Rebuild _,
                    UtilityStatement.UpgradeCatalog _ ->
                    done(changeSchema(statement, schemaChange(context)));
            // A database is upgraded before it opens.
            case UtilityStatement.UpgradePartitions _ -> done("ADMIN UPGRADE PARTITIONS");
            case UtilityStatement.AsOf asOf -> snapshots.run(asOf, handle, values);
            case UtilityStatement.Copy copy ->
                    new UtilityResult.Copy(copies.run(copy, context, commands));
            case UtilityStatement.Explain explain ->
                    explanations.run(explain, handle.settledTypes(), values, context);
            case UtilityStatement.Prepare prepare -> {
                List<@Nullable SqlType> types = new ArrayList<>();
                SchemaChange ddl = schemaChange(context);
                prepare.parameterTypes()
                        .forEach(type ->
                                types.add(
                                        TypeResolver.resolve(
                                                type, ddl.changes().known(), ddl.searchPath())));
                yield done(
                        prepared.prepare(
                                prepare,
                                handle.text(),
                                types,
                                declared ->
                                        prepare(
                                                        prepare.name().text(),
                                                        prepare.statement(),
                                                        declared)
                                                .withSource(handle.text())));
            }
            case UtilityStatement.Execute execute -> {
                StatementHandle target = prepared.statementOf(execute);
                yield new UtilityResult.Delegated(
                        portal(target, prepared.valuesOf(execute, target, context)));
            }
            case UtilityStatement.Deallocate deallocate -> done(prepared.deallocate(deallocate));
            case UtilityStatement.DeclareCursor declare ->
                    done(cursors.declare(declare, handle.text(), handle.settledTypes(), values));
            case UtilityStatement.Fetch fetch -> cursors.fetch(fetch);
            case UtilityStatement.CloseCursor close -> done(cursors.close(close));
            case UtilityStatement.Vacuum vacuum ->
                    done(
                            new VacuumStatements(
                                            session,
                                            runner,
                                            services.statistics(),
                                            services.schemas())
                                    .run(vacuum));
            case UtilityStatement.CheckTables check ->
                    done(integrity(schemaChange(context)).check(check, context));
            case UtilityStatement.CheckReplicas check -> maintenance().checkReplicas(check);
            case UtilityStatement.Compact compact -> done(maintenance().compact(compact));
            case SessionStatement.ShowRegions show -> showRegions(show.table());
            case SessionStatement.ShowNodes _ -> nodes.show();
            case SessionStatement.ShowHealth _ -> nodes.showHealth();
            case SessionStatement.ShowJobs _ ->
                    JobStatements.show(services.tools().jobs().registry(), session.principal());
            case SessionStatement.CancelJob cancel ->
                    done(
                            JobStatements.cancel(
                                    services.tools().jobs().registry(),
                                    session.principal(),
                                    cancel.job()));
            case UtilityStatement.AlterNode alter -> done(nodes.alter(alter));
            case UtilityStatement.DrainNode drain -> done(nodes.drain(drain));
            case UtilityStatement.UpgradeCluster _ -> done(nodes.upgradeCluster(session));
            case UtilityStatement.Checkpoint _ -> done("CHECKPOINT");
            case UtilityStatement.Do _, UtilityStatement.Call _ ->
                    CallStatements.resultOf(
                            handle,
                            portals.forwarder()
                                    .runRoutine(
                                            new Invocation(handle, values, 0),
                                            () -> calls.run(handle, values, context)));
            case Statement.Unsupported other ->
                    throw DdlErrors.unsupported(other.command(), other.position());
            case Query _, DataStatement _ -> throw Check.unreachable("it has a plan");
        };
    }

    private String changeSchema(Statement statement, SchemaChange ddl) {
        String tag = concurrent(ddl).runIfConcurrent(statement);
        if (tag != null) {
            return tag;
        }
        SchemaObjects temporary = transactions.temporary().mark().objects();
        String done =
                runner.ddl()
                        .changeSchema(() -> {
                            String result =
                                    switch (statement) {
                                        case UtilityStatement.Rebuild rebuild ->
                                                DdlStatements.keepingRowTypes(
                                                        ddl, () -> integrity(ddl).rebuild(rebuild));
                                        case UtilityStatement.UpgradeCatalog _ -> {
                                            new DefinitionUpgrade(ddl).run();
                                            yield "ADMIN UPGRADE CATALOG";
                                        }
                                        default -> services.ddlStatements().run(statement, ddl);
                                    };
                            if (transactions.temporary().mark().objects() != temporary) {
                                session.roles().requireUnrestricted("change temporary objects");
                            }
                            return result;
                        });
        ddl.replanPendingChecks();
        return done;
    }

    private String flashback(UtilityStatement.Flashback statement, SchemaChange ddl) {
        if (statement.kind() == ObjectKind.DATABASE) {
            DdlStatements.refuseInBlock("FLASHBACK DATABASE", ddl);
        }
        SystemTime time = statement.time();
        Timestamp at = time == null ? null : snapshots.timestampOf(time);

        String tag =
                runner.ddl()
                        .changeSchema(
                                () -> new Flashback(services.history(), ddl).run(statement, at));
        ddl.replanPendingChecks();
        return tag;
    }

    private String alterSystem(UtilityStatement.AlterSystem statement) {
        if (transactions.block().isInBlock()) {
            throw new QuorateException(
                    ErrorCode.ACTIVE_SQL_TRANSACTION,
                    "ALTER SYSTEM cannot run inside a transaction block");
        }
        Map<String, @Nullable String> changed =
                settings.changedInCluster(statement.change(), services.schemas().catalog());
        changed.forEach((name, value) -> {
            if (value != null) {
                SettingVersions.check(
                        ClusterDefaults.nameOf(name), services.env().clusterVersion());
            }
        });
        if (changed.get(LogSettings.LEVEL) != null && !services.logSettings().appliesLevel()) {
            session.warn(
                    "01000", "\"log_min_messages\" has no effect on a node inside an application");
        }
        return runner.ddl()
                .changeSchema(() -> {
                    changed.forEach(transactions.starter().changes()::putSetting);
                    return "ALTER SYSTEM";
                });
    }

    private SchemaChange schemaChange(StatementContext context) {
        return new SchemaChange(
                services.schemas(),
                services.tools(),
                session,
                routines,
                portals,
                settings,
                context);
    }

    private ExtensionInstaller installer(Statement statement, StatementContext context) {
        SchemaChange ddl = schemaChange(context);
        return new ExtensionInstaller(
                ddl,
                new ExtensionStatements(
                        statement, ddl, services.ddlStatements(), functions, runner, context));
    }

    private SubscriptionChanges subscriptions(StatementContext context) {
        SchemaChange ddl = schemaChange(context);
        return new SubscriptionChanges(
                ddl,
                new SubscriptionSteps(runner, ddl),
                services.publishers(),
                transactions.clock().nowMicros());
    }

    private MaintenanceStatements maintenance() {
        return new MaintenanceStatements(
                services.env(), services.meta(), services.regions(), session);
    }

    private IntegrityStatements integrity(SchemaChange ddl) {
        return new IntegrityStatements(
                session,
                new TableChecker(
                        session, runner, services.tools().binder(), services.tools().planner()),
                ddl);
    }

    private ConcurrentStatements concurrent(SchemaChange ddl) {
        return new ConcurrentStatements(
                session, services.schemas(), services.ddlStatements(), ddl, integrity(ddl));
    }

    private static UtilityResult done(String tag) {
        return new UtilityResult.Done(tag);
    }

    private String discard(SessionStatement.Discard discard) {
        switch (discard.kind()) {
            case ALL -> {
                if (transactions.block().isExplicit()) {
                    throw new QuorateException(
                            ErrorCode.ACTIVE_SQL_TRANSACTION,
                            "DISCARD ALL cannot run inside a transaction block");
                }
                settings.reset("session_authorization");
                settings.reset("all");
                sequences.discard();
                named.clear();
                transactions.locks().unlockAdvisory();
                transactions.channels().unlisten(null);
                cursors.close(new UtilityStatement.CloseCursor(null, discard.position()));
                transactions.temporary().discard();
            }
            case TEMP -> transactions.temporary().discard();
            case SEQUENCES -> sequences.discard();
            case PLANS -> {
                // Cached plans belong to the node and are invalidated by schema changes.
            }
        }
        return "DISCARD " + discard.kind();
    }

    private UtilityResult showRegions(@Nullable QualifiedName name) {
        Schema schema = session.schema();
        Relation table = name == null ? null : session.requireRelation(name, schema);
        return new UtilityResult.Rows(
                RegionListing.rows(
                        services.env(), services.regions(), schema, table, session.format()),
                "SHOW");
    }
}
