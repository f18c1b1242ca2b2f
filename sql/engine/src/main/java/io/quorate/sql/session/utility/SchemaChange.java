package io.quorate.sql.session.utility;

import io.quorate.common.check.Check;
import io.quorate.common.env.RandomSource;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Principal;
import io.quorate.sql.activity.IndexProgress;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.api.Session.Notice;
import io.quorate.sql.backfill.Builds;
import io.quorate.sql.bind.Binder;
import io.quorate.sql.bind.DefinitionBinder;
import io.quorate.sql.bind.scope.BindContext;
import io.quorate.sql.bind.scope.DeclaredParameters;
import io.quorate.sql.bind.scope.OpenLiterals;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaReads;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.SequencePosition;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.catalog.statistics.UsageTally;
import io.quorate.sql.changelog.CapturedChanges;
import io.quorate.sql.ddl.DdlStatementSession;
import io.quorate.sql.ddl.PastQuery;
import io.quorate.sql.ddl.online.JobSession;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.RunningScript;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.ddl.schema.SchemaPublisher;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.Execution;
import io.quorate.sql.exec.runtime.ExecutionContext;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.internal.job.Jobs;
import io.quorate.sql.nested.RoutineHost;
import io.quorate.sql.nested.TriggerCall;
import io.quorate.sql.nested.TriggerHost;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.SessionStatement;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.build.Statements;
import io.quorate.sql.plan.ConversionPlan;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.session.portal.RowPortals;
import io.quorate.sql.session.prepared.StatementHandle;
import io.quorate.sql.session.prepared.StatementPlanner;
import io.quorate.sql.session.routine.SessionRoutines;
import io.quorate.sql.session.runner.RowStatement;
import io.quorate.sql.session.runner.StatementContext;
import io.quorate.sql.session.runner.StatementRunner;
import io.quorate.sql.session.service.UtilityServices;
import io.quorate.sql.session.setting.SettingVersions;
import io.quorate.sql.session.state.Activity;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.stored.StoredCode;
import io.quorate.sql.session.transaction.SessionTransaction;
import io.quorate.sql.stored.Deparser;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The session as one DDL statement sees it. The queries and expressions of the statement run as its children.
final class SchemaChange implements DdlStatementSession, JobSession {
    private final SchemaManager schemas;
    private final UtilityServices.SchemaTools tools;
    private final SessionScope session;
    private final SessionRoutines routines;
    private final SessionTransaction transactions;
    private final StatementPlanner planner;
    private final StatementRunner runner;
    private final Activity activity;
    private final SettingStatements settings;
    private final StatementContext parent;
    private final StoredCode storedCode;

    /// Comes first in the search path while the elements of CREATE SCHEMA run.
    private @Nullable String schemaBeingMade;

    /// Null unless the statement has a query with AS OF SYSTEM TIME.
    private @Nullable Supplier<PastQuery> pastQuery;

    /// The query of CREATE TABLE AS EXECUTE; null for other statements.
    private @Nullable RowStatement prepared;

    SchemaChange(
            SchemaManager schemas,
            UtilityServices.SchemaTools tools,
            SessionScope session,
            SessionRoutines routines,
            RowPortals portals,
            SettingStatements settings,
            StatementContext parent) {
        this.schemas = schemas;
        this.tools = tools;
        this.session = session;
        this.routines = routines;
        this.settings = settings;
        this.parent = parent;
        transactions = session.transactions();
        planner = portals.planner();
        runner = portals.runner();
        activity = portals.activity();
        storedCode = new StoredCode(session, tools.binder(), tools.planner());
    }

    // The transaction.

    @Override
    public SchemaTransaction changes() {
        return transactions.starter().changes();
    }

    @Override
    public CapturedChanges captured() {
        return transactions.captured();
    }

    @Override
    public UsageTally usage() {
        return session.usage().tally();
    }

    @Override
    public <T> T commitStep(Supplier<T> step) {
        try {
            T result = runner.ddl().changeSchema(step);
            runner.commits().commit();
            return result;
        } catch (RuntimeException failure) {
            transactions.completion().rollback();
            throw failure;
        }
    }

    @Override
    public SchemaPublisher publisher() {
        return transactions.publisher();
    }

    @Override
    public boolean isInBlock() {
        return transactions.block().isInBlock();
    }

    @Override
    public void refusePending(TableDescriptor table, String command) {
        if (runner.commits().hasPendingEvents(table.oid())) {
            throw new QuorateException(
                    ErrorCode.OBJECT_IN_USE,
                    "cannot "
                            + command
                            + " \""
                            + table.name()
                            + "\" because it has pending trigger events");
        }
    }

    /// Once the statement has succeeded: plans the transaction's pending checks for the schema that it leaves.
    void replanPendingChecks() {
        transactions
                .deferred()
                .replan(transactions.visibleSchema()::schema, planner::constraintsOf);
    }

    @Override
    public void fireTruncate(TableDescriptor table, boolean isBefore) {
        for (TriggerDescriptor trigger : table.triggers()) {
            if (trigger.isBefore() == isBefore
                    && trigger.firesOn(
                            TriggerDescriptor.Event.TRUNCATE,
                            session.settings().forStatements().isReplica())) {
                TriggerHost host =
                        (TriggerHost) runner.contexts().child(parent, session.schema()).calls();
                TriggerCall call =
                        new TriggerCall(
                                table, trigger, TriggerDescriptor.Event.TRUNCATE, null, null);
                if (host.holds(call)) {
                    host.fire(call);
                }
            }
        }
        // A trigger may have left checks that would now run against other rows.
        if (isBefore) {
            refusePending(table, "TRUNCATE TABLE");
        }
    }

    // Names and roles.

    @Override
    public List<String> searchPath() {
        String first = schemaBeingMade;
        if (first == null) {
            return session.searchPath();
        }
        List<String> path = new ArrayList<>(List.of(first));
        path.addAll(session.searchPath());
        return path;
    }

    @Override
    public String creationSchema() {
        List<String> path = lastingPath();
        if (path.isEmpty()) {
            throw new QuorateException(
                    ErrorCode.INVALID_SCHEMA_NAME, "no schema has been selected to create in");
        }
        return path.getFirst();
    }

    @Override
    public void inSchema(String name, Runnable work) {
        schemaBeingMade = name;
        try {
            work.run();
        } finally {
            schemaBeingMade = null;
        }
    }

    @Override
    public @Nullable RunningScript script() {
        return session.script();
    }

    @Override
    public Principal principal() {
        return session.principal();
    }

    @Override
    public void authorize(Statement statement) {
        session.authorize(statement, changes().known(), searchPath());
    }

    @Override
    public void actAs(long role, Runnable work) {
        session.roles().actAs(role, work);
    }

    @Override
    public void actAsOwnerOf(long object, Runnable work) {
        storedCode.asOwnerOf(
                object,
                session.schema(),
                () -> {
                    work.run();
                    return object;
                });
    }

    @Override
    public Relation requireRelation(QualifiedName name) {
        return session.requireRelation(name, changes().known());
    }

    // Statements inside the change.

    @Override
    public @Nullable Object evaluate(Expression expression, SqlType type) {
        // The client wrote the expression, and it may hold subqueries.
        Schema schema = session.schema();
        Query query = Statements.valueOf(expression, Deparser.typeName(type, schema, List.of()));
        @Nullable Object[] row =
                firstRow(planner.plan(query, schema, DeclaredParameters.NONE), schema);
        return row == null ? null : row[0];
    }

    @Override
    public @Nullable Object @Nullable [] firstRow(long object, Query query) {
        return storedCode.<@Nullable Object @Nullable []>asOwnerOf(
                object, session.schema(), () -> firstRowAsCaller(query));
    }

    @Override
    public @Nullable Object @Nullable [] firstRowAsCaller(Query query) {
        Schema schema = session.schema();
        return firstRow(planner.planForSystem(query, schema), schema);
    }

    private @Nullable Object @Nullable [] firstRow(CompiledPlan plan, Schema schema) {
        try (Execution execution = start(plan, schema)) {
            return execution.next();
        }
    }

    @Override
    public Execution rows(Query query) {
        Schema schema = session.schema();
        return start(planner.planForSystem(query, schema), schema);
    }

    @Override
    public List<OutputColumn> columnsOf(Statement query) {
        CompiledPlan plan =
                prepared != null
                        ? prepared.planFor(session.schema())
                        : planner.plan(query, session.schema(), DeclaredParameters.NONE);
        plan.locks().named().forEach(lock -> changes().lock(DdlLock.KEEP_DEFINITION, lock.table()));
        return plan.physical().columns();
    }

    @Override
    public Execution rowsOf(TableDescriptor view) {
        return start(context -> storedCode.queryOf(view, context));
    }

    @Override
    public Execution run(Statement query) {
        if (prepared != null) {
            Schema schema = session.schema();
            return runner.ddl()
                    .startInSchemaChange(
                            parent, schema, prepared.planFor(schema), prepared.parameters());
        }
        return start(context ->
                tools.binder()
                        .bindWithPrivileges(
                                query,
                                context,
                                () -> planner.parametersOf(DeclaredParameters.NONE),
                                OpenLiterals.none()));
    }

    SchemaChange withPrepared(StatementHandle query, @Nullable Object[] values) {
        if (!query.hasPlan() || !(query.statement() instanceof Query)) {
            throw new QuorateException(
                    ErrorCode.WRONG_OBJECT_TYPE, "prepared statement is not a SELECT");
        }
        // It does not see the variables of a routine that executes it.
        prepared =
                new RowStatement(
                        schema ->
                                planner.withVariables(
                                        null, () -> planner.planOf(query, values, schema)),
                        values,
                        null);
        return this;
    }

    SchemaChange withPastQuery(Supplier<PastQuery> query) {
        pastQuery = query;
        return this;
    }

    @Override
    public PastQuery pastQuery() {
        return Check.present(pastQuery, "the statement has AS OF SYSTEM TIME").get();
    }

    private Execution start(Function<BindContext, Binder.Bound> binding) {
        SchemaReads.Recorded<Binder.Bound> recorded =
                SchemaReads.record(
                        changes().known(),
                        seen ->
                                binding.apply(
                                        new BindContext(
                                                seen,
                                                searchPath(),
                                                session.format(),
                                                principal())));
        Binder.Bound bound = recorded.result();
        CompiledPlan plan =
                new CompiledPlan(
                        tools.planner().plan(bound.statement()),
                        bound.privileges(),
                        recorded.reads());
        return start(planner.authorize(plan), session.schema());
    }

    private Execution start(CompiledPlan plan, Schema schema) {
        return runner.ddl().startInSchemaChange(parent, schema, plan, new Object[0]);
    }

    private ExecutionContext context(Schema schema) {
        return runner.contexts().child(parent, schema).execution(new Object[0]);
    }

    @Override
    public long writerId() {
        return Types.xid(transactions.writerId().get(changes().transaction()).value());
    }

    @Override
    public Jobs jobs() {
        return tools.jobs();
    }

    @Override
    public Workspace workspace() {
        return parent.workspace();
    }

    // Definitions.

    @Override
    public Consumer<@Nullable Object[]> hiddenColumns(TableDescriptor table) {
        return storedCode.hiddenColumns(table, changes().known(), () -> context(changes().known()));
    }

    @Override
    public UnaryOperator<@Nullable Object[]> conversion(
            TableDescriptor before,
            TableDescriptor after,
            Map<Integer, Expression> using,
            Author author) {
        Schema schema = changes().known();
        return storedCode.conversion(before, after, using, author, context(schema), schema);
    }

    @Override
    public ConversionPlan conversionPlan(
            TableDescriptor before,
            TableDescriptor after,
            Map<Integer, Expression> using,
            Author author) {
        return storedCode.conversionPlan(before, after, using, author, changes().known());
    }

    @Override
    public List<PlanNode.GeneratedColumn> generatedColumns(TableDescriptor table) {
        return storedCode.generatedColumns(table, changes().known());
    }

    @Override
    public Builds builds() {
        return tools.builds();
    }

    @Override
    public DefinitionBinder definitions() {
        return definitions(searchPath());
    }

    @Override
    public DefinitionBinder definitions(List<String> searchPath) {
        return definitions(changes().known(), searchPath);
    }

    @Override
    public DefinitionBinder definitionsIn(Schema schema) {
        return definitions(schema, searchPath());
    }

    private DefinitionBinder definitions(Schema schema, List<String> searchPath) {
        SessionFormat format = session.format().withNames(tools.system().names(schema, searchPath));
        return tools.binder()
                .definitions(new BindContext(schema, searchPath, format))
                .forClusterVersion(clusterVersion());
    }

    // The rest of the session.

    @Override
    public Map<String, String> changedDefaults(
            Map<String, String> defaults, SessionStatement change, boolean ofDatabase) {
        return storable(settings.changedDefaults(defaults, change, ofDatabase));
    }

    @Override
    public Map<String, String> changedClauses(
            Map<String, String> clauses, SessionStatement change) {
        return storable(settings.changedClauses(clauses, change));
    }

    private Map<String, String> storable(Map<String, String> values) {
        values.keySet().forEach(name -> SettingVersions.check(name, clusterVersion()));
        return values;
    }

    @Override
    public <T> T withSetting(String name, String value, Supplier<T> work) {
        return session.settings().during(name, value, work);
    }

    @Override
    public String setting(String name) {
        return session.settings().require(name);
    }

    @Override
    public void validate(RoutineDescriptor routine) {
        Schema schema = changes().known();
        routines.validate(
                RoutineHost.of(runner.contexts().child(parent, schema).calls()), schema, routine);
    }

    private int clusterVersion() {
        return schemas.env().clusterVersion();
    }

    @Override
    public int processId() {
        return session.login().processId();
    }

    @Override
    public SequencePosition positionOf(SequenceDescriptor sequence) {
        return tools.sequences().position(sequence);
    }

    @Override
    public RandomSource random() {
        return schemas.env().random();
    }

    @Override
    public SessionFormat format() {
        return session.format();
    }

    @Override
    public void notice(String sqlState, String message, @Nullable String detail) {
        session.notice(new Notice("NOTICE", sqlState, message, detail, null));
    }

    @Override
    public boolean restoresNewerDump() {
        return session.settings().suggestNewerDump();
    }

    @Override
    public void warn(String sqlState, String message) {
        session.warn(sqlState, message);
    }

    @Override
    public void progress(@Nullable IndexProgress progress) {
        activity.show(progress);
    }
}
