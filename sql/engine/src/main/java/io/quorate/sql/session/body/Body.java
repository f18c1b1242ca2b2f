package io.quorate.sql.session.body;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.InternalErrors;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.common.memory.MemoryAccount.Reservation;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.algebra.BoundStatement;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.Portal.RowSink;
import io.quorate.sql.api.Session.Notice;
import io.quorate.sql.bind.ProcedureCall;
import io.quorate.sql.catalog.CastDescriptor;
import io.quorate.sql.catalog.DeclaredDomains;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.dialect.Difference;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.nested.BodyExpression;
import io.quorate.sql.nested.BodyRows;
import io.quorate.sql.nested.BodyRunner;
import io.quorate.sql.nested.BodyStatement;
import io.quorate.sql.nested.BodyType;
import io.quorate.sql.nested.PartSender;
import io.quorate.sql.nested.TriggerCall;
import io.quorate.sql.nested.TriggerScope;
import io.quorate.sql.nested.Variables;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.parse.ast.build.Statements;
import io.quorate.sql.parse.source.ParsedStatement;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.session.portal.NamedPortal;
import io.quorate.sql.session.portal.QueryPortal;
import io.quorate.sql.session.portal.RowPortal;
import io.quorate.sql.session.prepared.SelectInto;
import io.quorate.sql.session.prepared.StatementHandle;
import io.quorate.sql.session.prepared.StatementKinds;
import io.quorate.sql.session.runner.Forwarding;
import io.quorate.sql.session.runner.RowStatement;
import io.quorate.sql.session.runner.StatementContext;
import io.quorate.sql.session.runner.StatementResult;
import io.quorate.sql.session.runner.StatementRunner;
import io.quorate.sql.session.setting.Settings;
import io.quorate.sql.session.setting.StringSyntax;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.transaction.SessionTransaction;
import io.quorate.sql.session.transaction.TransactionBlock;
import io.quorate.sql.stored.CollationNames;
import io.quorate.sql.stored.Deparser;
import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.ValueSize;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One call of a routine. The calling statement is suspended only when the first statement runs, so a function that only
/// computes costs the transaction nothing.
final class Body implements BodyRunner {
    private static final @Nullable Object[] NO_VALUES = {};

    /// How often a parsed body holds its text. The parser counts the syntax trees.
    private static final long TEXT_COPIES = 4;

    enum Kind {
        /// A STABLE or IMMUTABLE function.
        READING,
        VOLATILE,
        /// A procedure or DO block that may end the transaction.
        PROCEDURE,
        ATOMIC_PROCEDURE
    }

    private final SessionBodies bodies;
    private final SessionScope session;
    private final SessionTransaction transactions;
    private final StatementRunner runner;
    private final @Nullable Body parent;
    private final StatementContext caller;
    private final Kind kind;
    private final int depth;
    private final StatementMemory memory;
    private final long callerBytes;
    private final long stackBytes;
    private final List<TableDescriptor> callerTables;
    private final List<LoopRows> loops = new ArrayList<>(0);

    /// Null until the caller is suspended.
    private @Nullable Runnable resumeCaller;

    private int subtransactions;
    private long parsedBytes;

    /// Null unless it is the call of a trigger that has transition tables.
    private @Nullable TriggerCall trigger;

    private @Nullable Supplier<String> place;

    /// The statement or query of an expression that runs now.
    private @Nullable BodyPlan running;

    // For simple expressions.
    private @Nullable CallContext calls;
    private long callsVersion;
    private @Nullable Transaction callsTransaction;

    /// @param onlyDomain 0 if the fields and elements are checked too
    private record DomainKey(String schema, String name, SqlType base, long onlyDomain) {}

    private record CastKey(SqlType source, TypeName target) {}

    Body(
            SessionBodies bodies,
            @Nullable Body parent,
            StatementContext caller,
            Kind kind,
            long stackBytes) {
        this.stackBytes = stackBytes;
        this.bodies = bodies;
        this.parent = parent;
        this.caller = caller;
        this.kind = kind;
        session = bodies.session();
        transactions = session.transactions();
        runner = bodies.runner();
        depth = parent == null ? 1 : parent.depth + 1;
        callerTables = runner.errors().changedTables();
        memory = bodies.memory().statement();
        callerBytes = memory.suspend();
    }

    int depth() {
        return depth;
    }

    TransactionBlock.Level level() {
        return kind == Kind.READING
                ? TransactionBlock.Level.READING_ROUTINE
                : TransactionBlock.Level.ROUTINE;
    }

    boolean mayEndTransaction() {
        return kind == Kind.PROCEDURE && subtransactions == 0;
    }

    // Preparing.

    @Override
    public <T> T cached(Object key, Class<T> type, int characters, Supplier<T> maker) {
        return bodies.cache()
                .get(
                        key,
                        type,
                        characters,
                        () -> {
                            // The cache may not keep it, and then each level of a recursion has its
                            // own.
                            long bytes = TEXT_COPIES * characters;
                            StatementMemory.pin(bytes);
                            parsedBytes += bytes;
                            return maker.get();
                        });
    }

    @Override
    public BodyPlan prepare(String text, Statement tree) {
        return new BodyPlan("SQL statement", text, SelectInto.asCreateTable(tree), null);
    }

    @Override
    public BodyStatement prepareRereadingLiterals(String text, Statement tree) {
        return prepare(text, tree).rereadingLiterals();
    }

    @Override
    public BodyStatement prepareBound(StoredQuery statement) {
        return prepare(statement.sql(), Parser.parseStatement(statement.sql())).storedAs(statement);
    }

    @Override
    public void forEachStatement(String script, Consumer<BodyStatement> action) {
        Reservation syntax = bodies.memory().statement().syntax();
        long before = syntax.bytes();
        try {
            for (ParsedStatement parsed :
                    Parser.parseScript(new StringSyntax(session.settings()).read(script))) {
                action.accept(prepare(parsed.text(), parsed.statement()));
            }
        } finally {
            syntax.resize(Math.min(before, syntax.bytes()));
        }
    }

    @Override
    public void lockTables(BodyStatement statement, Variables variables) {
        if (!StatementKinds.hasPlan(statement.tree())) {
            return;
        }
        bind((BodyPlan) statement, session.schema(), variables)
                .namedLocks()
                .forEach(lock ->
                        transactions
                                .starter()
                                .changes()
                                .locks()
                                .lockCurrent(List.of(lock.table()), lock.mode()));
    }

    @Override
    public @Nullable List<OutputColumn> describe(BodyStatement statement, Variables variables) {
        if (!StatementKinds.hasPlan(statement.tree())) {
            return null;
        }
        BoundStatement bound = bindAfterWait((BodyPlan) statement, variables).statement();
        return bound.returnsRows() ? bound.columns() : null;
    }

    @Override
    public BodyExpression prepareExpression(String contextKind, String text, Query query) {
        return new BodyPlan(contextKind, text, query, null);
    }

    @Override
    public BodyExpression prepareAssignment(
            String text, Expression variable, DataStatement.Target part, Expression value) {
        return new BodyPlan(
                "PL/pgSQL assignment",
                text,
                Statements.valueOf(value, TypeName.system("text", 0)),
                new BodyPlan.Part(variable, part, value));
    }

    @Override
    public List<@Nullable Expression> outputArguments(BodyStatement call, Variables variables) {
        Schema schema = session.schema();
        return ProcedureCall.outputArguments(
                (UtilityStatement.Call) call.tree(),
                bind((BodyPlan) call, schema, variables).statement(),
                schema);
    }

    /// Binds a statement. If that fails, it waits for a change of its tables and tries again.
    private BodyPlan.Bound bindAfterWait(BodyPlan plan, Variables variables) {
        return transactions.analysis().retrying(() -> bind(plan, session.schema(), variables));
    }

    private BodyPlan.Bound bind(BodyPlan plan, Schema schema, Variables variables) {
        return plan.bind(bodies.planner(), schema, session, inScope(variables));
    }

    @Override
    public void expectSessionUse() {
        transactions.starter().expectSessionUse();
    }

    @Override
    public void showTransitionTables(TriggerCall call) {
        trigger = call;
    }

    private Variables inScope(Variables variables) {
        return trigger == null ? variables : new TriggerScope(variables, trigger);
    }

    // Types.

    @Override
    public long namesVersion() {
        return bodies.namesVersion();
    }

    @Override
    public BodyType typeOf(TypeName name) {
        return BodyTypes.named(session, name);
    }

    @Override
    public BodyType collated(BodyType type, QualifiedName collation) {
        return type.under(
                CollationNames.resolveFor(
                        type.type(), collation, session.schema(), session.searchPath()));
    }

    @Override
    public BodyType typeOfColumn(QualifiedName relation, String column) {
        return BodyTypes.column(session, relation, column);
    }

    @Override
    public BodyType typeOfRow(QualifiedName relation) {
        return BodyTypes.row(session, relation);
    }

    @Override
    public @Nullable CastDescriptor assignmentCast(SqlType source, SqlType target) {
        CastDescriptor cast = session.schema().findCast(source.oid(), target.oid());
        return cast != null && cast.appliesIn(CastContext.ASSIGNMENT) ? cast : null;
    }

    @Override
    public @Nullable Object cast(Object value, SqlType source, SqlType target) {
        TypeName name = Deparser.typeName(target.withTypmod(-1), session.schema(), List.of());
        BodyPlan cast =
                cached(
                        new CastKey(source, name),
                        BodyPlan.class,
                        0,
                        () ->
                                new BodyPlan(
                                        "SQL expression",
                                        "$1",
                                        Statements.valueOf(new Expression.Parameter(1, 0), name),
                                        null));
        return evaluate(cast, Variables.numbered(List.of(source), new Object[] {value}));
    }

    @Override
    public void checkDomain(@Nullable Object value, BodyType type) {
        check(value, type, 0);
    }

    @Override
    public void checkOwnDomain(@Nullable Object value, BodyType type) {
        if (type.domain() != 0) {
            check(value, type, type.domain());
        }
    }

    private void check(@Nullable Object value, BodyType type, long onlyDomain) {
        Schema schema = session.schema();
        if (type.domain() == 0 && DeclaredDomains.ofParts(type.type(), 0, schema).isEmpty()) {
            return;
        }
        long oid = type.domain() == 0 ? type.type().oid() : type.domain();
        TypeDescriptor ofWhole = schema.typeOrRowType(oid);
        TypeDescriptor domain = ofWhole != null ? ofWhole : schema.typeOfElements(oid);
        if (domain == null) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_OBJECT, "type with OID " + oid + " does not exist");
        }
        BodyPlan check =
                cached(
                        new DomainKey(domain.schema(), domain.name(), type.type(), onlyDomain),
                        BodyPlan.class,
                        0,
                        () ->
                                new BodyPlan(
                                        "SQL expression",
                                        "$1",
                                        BodyTypes.domainCheck(domain, ofWhole == null),
                                        onlyDomain == 0
                                                ? null
                                                : (binder, context, parameters, _) ->
                                                        binder.bindDomainCheck(
                                                                onlyDomain, context, parameters)));
        evaluate(check, Variables.numbered(List.of(type.type()), new Object[] {value}));
    }

    // Expressions.

    @Override
    public @Nullable Object evaluate(BodyExpression expression, Variables variables) {
        BodyPlan plan = (BodyPlan) expression;
        long version = bodies.namesVersion();
        BodyPlan.Bound bound = plan.knownAt(version, variables);
        if (bound == null) {
            bound = validate(plan, version, variables);
        }
        requireFreshLiterals(bound);
        SimpleExpression simple = bound.simple();
        if (simple == null) {
            return evaluateQuery(plan, variables);
        }
        if (simple.callsRoutine()) {
            suspendCaller();
            transactions.starter().forStatement(session.schema());
        }
        if (simple.mayChangeSession()) {
            bodies.noteChange();
        }
        long mark = memory.mark();
        Object value =
                simple.evaluator()
                        .evaluate(Frame.ofExpressions(calls(version)), variables.values());
        memory.forgetSince(mark);
        plan.gave(simple.type());
        return value;
    }

    /// A delegate serves many sessions, so it may have read a literal such as `'now'` for another.
    private void requireFreshLiterals(BodyPlan.Bound bound) {
        if (transactions.starter().isDelegate() && !bound.readsAlike(session)) {
            throw Restart.NEEDS_GATEWAY.error();
        }
    }

    private BodyPlan.Bound validate(BodyPlan plan, long version, Variables variables) {
        try {
            BodyPlan.Bound bound = bindAfterWait(plan, variables);
            if (bound.statement().columns().size() != 1) {
                int count = bound.statement().columns().size();
                throw new QuorateException(
                                ErrorCode.SYNTAX_ERROR,
                                (plan.kind().endsWith("assignment") ? "assignment source" : "query")
                                        + " returned "
                                        + count
                                        + " columns")
                        .withContext("query: " + plan.text())
                        .withPosition(1);
            }
            if (bound.simple() != null) {
                bound.validate(version, session.principal(), bodies.planner());
            }
            return bound;
        } catch (QuorateException error) {
            throw BodyRunner.inStatement(error, plan.kind(), plan.text());
        }
    }

    private @Nullable Object evaluateQuery(BodyPlan plan, Variables variables) {
        @Nullable Object[] first = new Object[1];
        Result result;
        try {
            result = run(plan, variables, 2, (_, values) -> first[0] = values[0]);
        } catch (QuorateException error) {
            throw BodyRunner.inStatement(error, plan.kind(), plan.text());
        }
        if (result.rowCount() > 1) {
            throw new QuorateException(
                            ErrorCode.CARDINALITY_VIOLATION, "query returned more than one row")
                    .withContext("query: " + plan.text());
        }
        plan.gave(BodyType.of(Check.present(result.columns(), "it is a query").getFirst()));
        return first[0];
    }

    private CallContext calls(long version) {
        Transaction transaction = transactions.active().current();
        if (calls != null && callsVersion == version && callsTransaction == transaction) {
            return calls;
        }
        Schema schema = session.schema();
        callsTransaction =
                transaction == null ? transactions.starter().forStatement(schema) : transaction;
        callsVersion = version;
        calls = caller.forExpressions(schema, callsTransaction).calls();
        return calls;
    }

    // Statements.

    @Override
    public Result run(BodyStatement statement, Variables variables, int rowsMax, RowSink sink) {
        beginStatement();
        running = (BodyPlan) statement;
        long mark = memory.mark();
        try {
            return StatementKinds.hasPlan(statement.tree())
                    ? runPlanned((BodyPlan) statement, variables, rowsMax, sink)
                    : runUtility(statement, variables, rowsMax, sink);
        } catch (QuorateException error) {
            throw runner.errors().visible(error);
        } finally {
            running = null;
            memory.forgetSince(mark);
            bodies.noteChange();
        }
    }

    @Override
    public void runAsStatement(Runnable work) {
        beginStatement();
        transactions.starter().refreshSchema();
        try {
            work.run();
        } finally {
            bodies.noteChange();
        }
    }

    private Result runPlanned(BodyPlan plan, Variables variables, int rowsMax, RowSink sink) {
        RowStatement statement = rowStatement(plan, variables, false);
        statement.stopAfter(rowsMax);
        try (StatementResult result = runner.run(statement, false, Forwarding.NONE)) {
            PhysicalPlan physical = Check.present(statement.lastPlan(), "it has run").physical();
            long[] rows = new long[1];
            result.fetch(
                    rowsMax,
                    values -> {
                        rows[0]++;
                        sink.row(physical.columns(), values);
                    });
            return new Result(
                    physical.returnsRows() ? physical.columns() : null,
                    physical.kind() == PhysicalPlan.Kind.SELECT ? rows[0] : result.affectedRows());
        }
    }

    /// @param isDescribed whether the caller keeps the columns that the statement has now
    private RowStatement rowStatement(BodyPlan plan, Variables variables, boolean isDescribed) {
        transactions.starter().refreshSchema();
        BodyPlan.Bound first =
                transactions
                        .analysis()
                        .lockInRoutine(
                                () -> bind(plan, session.schema(), variables),
                                BodyPlan.Bound::plannedLocks,
                                isDescribed);
        @Nullable Object[] values = first.parameters(variables);
        return new RowStatement(
                schema -> {
                    BodyPlan.Bound bound = bind(plan, schema, variables);
                    if (!bound.hasParametersOf(first)) {
                        throw SchemaPin.schemaChanged();
                    }
                    CompiledPlan compiled = bound.planFor(bodies.planner(), values);

                    requireFreshLiterals(bound);
                    if (compiled.physical().access().readsSystemViews()) {
                        transactions.starter().requireGateway();
                    } else if (!compiled.forwardability().isSuited()) {
                        bodies.requireAll();
                    }
                    if (compiled.physical().writes()) {
                        requireWrites(() -> BodyRules.commandOf(plan, compiled.physical()));
                    }
                    session.nestedTables().add(compiled, values);
                    return compiled;
                },
                values,
                null);
    }

    private void requireWrites(Supplier<String> command) {
        if (kind == Kind.READING) {
            throw BodyRules.notInReadingFunction(command.get());
        }
        if (transactions.active().readsPast()) {
            throw new QuorateException(
                    ErrorCode.READ_ONLY_SQL_TRANSACTION,
                    "cannot execute " + command.get() + " in a query that reads the past");
        }
        runner.inner().requireSessionTransaction();
    }

    private Result runUtility(
            BodyStatement statement, Variables variables, int rowsMax, RowSink sink) {
        Statement tree = statement.tree();
        StatementHandle handle = prepareUtility(statement, variables);
        List<OutputColumn> columns = handle.outputs();
        Schema before = session.schema();
        long[] rows = new long[1];
        Portal.Outcome outcome;
        try (Portal portal = bodies.client().portal(handle, NO_VALUES)) {
            Portal.RowSink counted =
                    values -> {
                        rows[0]++;
                        sink.row(Check.present(columns, "it returns rows"), values);
                    };
            outcome =
                    bodies.planner()
                            .withVariables(
                                    BodyRules.takesVariables(tree) ? inScope(variables) : null,
                                    () -> portal.execute(rowsMax, counted));
        }
        if (StatementKinds.changesSchema(tree) || tree instanceof UtilityStatement.Rebuild) {
            requireTablesInUseUnchanged(statement, before);
        }
        return new Result(columns, columns == null ? countOf(outcome) : rows[0]);
    }

    private StatementHandle prepareUtility(BodyStatement statement, Variables variables) {
        ClientStatements client = bodies.client();
        if (BodyRunner.needsSession(statement.tree())) {
            transactions.starter().requireGateway();
            transactions.settlement().beforeEffect();
            transactions.settlement().stopAccepting();
        }
        BodyRules.requireAllowed(statement);
        requireWrites(() -> BodyRules.commandOf(statement));
        Statement tree = statement.tree();
        String action = BodyRules.actionOnSession(tree);
        if (action != null) {
            session.roles().requireUnrestricted(action);
        }
        if (runner.ddl().refusesSchemaChange()
                && (StatementKinds.changesSchema(tree)
                        || tree instanceof UtilityStatement.Rebuild)) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    BodyRules.commandOf(statement)
                            + " is not supported in a function that a schema change calls");
        }
        return bodies.planner()
                .withVariables(
                        BodyRules.takesVariables(tree) ? inScope(variables) : null,
                        () -> client.prepareUtility(statement.text(), tree));
    }

    /// The number at the end of a command tag.
    private static long countOf(Portal.Outcome outcome) {
        if (outcome instanceof Portal.Outcome.Complete(String tag)
                && Character.isDigit(tag.charAt(tag.length() - 1))) {
            return Long.parseLong(tag.substring(tag.lastIndexOf(' ') + 1));
        }
        return 0;
    }

    /// The suspended statements go on writing by the descriptors that they were planned with.
    private void requireTablesInUseUnchanged(BodyStatement statement, Schema before) {
        Schema after = session.schema();
        for (Body each = this; each != null; each = each.parent) {
            for (TableDescriptor table : each.caller.changedTables()) {
                if (!Objects.equals(before.table(table.oid()), after.table(table.oid()))
                        && !Hierarchy.hasOnlyGainedChildren(table.oid(), before, after)) {
                    throw new QuorateException(
                            ErrorCode.OBJECT_IN_USE,
                            "cannot "
                                    + BodyRules.commandOf(statement)
                                    + " \""
                                    + table.name()
                                    + "\" because it is being used by active queries in this session");
                }
            }
        }
    }

    @Override
    public BodyRows open(BodyStatement statement, Variables variables) {
        beginStatement();
        try {
            Opened opened = portalOf(statement, (BodyPlan) statement, variables);
            Portal portal = opened.portal();
            if (portal instanceof QueryPortal query) {
                query.declare();
            }
            boolean isPure = portal instanceof RowPortal planned && planned.plan().canReadAhead();
            LoopRows rows =
                    new LoopRows(
                            portal instanceof RowPortal ran
                                    ? ran.plan().physical().columns()
                                    : Check.present(opened.description().outputs(), "it has rows"),
                            (rowsMax, sink) ->
                                    portal.execute(rowsMax, sink)
                                            instanceof Portal.Outcome.Suspended,
                            isPure,
                            isPure || computesRowsAhead(),
                            bodies.workspaces(),
                            closed -> {
                                loops.remove(closed);
                                portal.close();
                            });
            loops.add(rows);
            if (!(portal instanceof QueryPortal query && query.isStable())) {
                bodies.planner()
                        .withVariables(
                                BodyRules.takesVariables(statement.tree())
                                        ? inScope(variables)
                                        : null,
                                () -> {
                                    rows.materialize();
                                    return rows;
                                });
            }
            return rows;
        } finally {
            bodies.noteChange();
        }
    }

    /// Whether loops fetch batches even from a query with side effects. As in PostgreSQL, a procedure that may commit does not. A
    /// delegate cannot tell whether its procedure may commit on the gateway.
    private boolean computesRowsAhead() {
        return switch (kind) {
            case READING, VOLATILE -> true;
            case PROCEDURE -> false;
            case ATOMIC_PROCEDURE -> !transactions.starter().isDelegate();
        };
    }

    private record Opened(StatementHandle description, Portal portal) {}

    /// For a statement that returns rows. It has not begun.
    ///
    /// @param plan what runs for it
    private Opened portalOf(BodyStatement statement, BodyPlan plan, Variables variables) {
        ClientStatements client = bodies.client();
        boolean hasPlan = StatementKinds.hasPlan(statement.tree());
        RowStatement planned = hasPlan ? rowStatement(plan, variables, true) : null;
        StatementHandle description =
                hasPlan
                        ? StatementHandle.ofUtility(
                                session,
                                statement.tree(),
                                statement.text(),
                                describe(statement, variables))
                        : prepareUtility(statement, variables);
        if (!description.returnsRows()) {
            throw new QuorateException(
                    ErrorCode.INVALID_CURSOR_DEFINITION,
                    "cannot open " + BodyRules.commandOf(statement) + " query as cursor");
        }
        return new Opened(
                description,
                planned == null
                        ? client.portal(description, NO_VALUES)
                        : client.portal(description, planned));
    }

    private void beginCursorStatement() {
        bodies.requireAll();
        beginStatement();
    }

    private void beginStatement() {
        bodies.requireStatements();
        Cancellation.step();
        suspendCaller();
    }

    /// CALL and DO hold nothing in the transaction that their statements could disturb.
    private void suspendCaller() {
        if (resumeCaller == null && (kind == Kind.READING || kind == Kind.VOLATILE)) {
            resumeCaller = caller.suspend(kind == Kind.READING);
        }
    }

    @Override
    public void notice(Notice notice) {
        session.notice(notice);
    }

    @Override
    public SessionFormat format() {
        return session.format();
    }

    @Override
    public @Nullable String setting(String name) {
        return session.settings().get(name);
    }

    @Override
    public void describeBy(Supplier<String> newPlace) {
        place = newPlace;
    }

    @Override
    public String callers() {
        StringBuilder lines = new StringBuilder();
        for (Body each = parent; each != null; each = each.parent) {
            if (each.place != null && each.running != null) {
                lines.append("\n%s \"%s\"".formatted(each.running.kind(), each.running.text()));
            }
            if (each.place != null) {
                lines.append('\n').append(each.place.get());
            }
            ValueSize.check(lines.length());
        }
        return lines.toString();
    }

    // Cursors.

    @Override
    public String openCursor(
            @Nullable String name, BodyStatement query, Variables variables, boolean scrolls) {
        beginCursorStatement();
        runner.inner().requireSessionTransaction();
        try {
            Opened opened = portalOf(query, ((BodyPlan) query).ofCursor(), variables);
            return bodies.cursors().open(name, opened.description(), opened.portal(), scrolls);
        } finally {
            bodies.noteChange();
        }
    }

    @Override
    public boolean namesBoundCursors() {
        return !session.schema().has(Difference.GENERATED_CURSOR_NAMES);
    }

    @Override
    public boolean hasCursor(String name) {
        beginCursorStatement();
        return bodies.cursors().has(name);
    }

    @Override
    public Result fetch(UtilityStatement.Fetch fetch, RowSink sink) {
        beginCursorStatement();
        runner.inner().requireSessionTransaction();
        NamedPortal cursor = bodies.cursors().move(fetch.cursor().text());
        List<OutputColumn> columns =
                Objects.requireNonNullElse(
                        ((StatementHandle) cursor.statement()).outputs(), List.of());
        try (Portal portal = cursor.fetch(fetch)) {
            return new Result(columns, countOf(portal.execute(0, row -> sink.row(columns, row))));
        } finally {
            bodies.noteChange();
        }
    }

    @Override
    public BodyRows loopOver(String name) {
        NamedPortal cursor = bodies.cursors().move(name);
        LoopRows rows =
                new LoopRows(
                        Check.present(
                                ((StatementHandle) cursor.statement()).outputs(), "it has rows"),
                        (rowsMax, sink) -> {
                            if (!cursor.isOpen()) {
                                throw new QuorateException(
                                        ErrorCode.INVALID_CURSOR_STATE,
                                        "cursor \"" + name + "\" was closed inside its loop");
                            }
                            // One at a time, since the loop may move the cursor too.
                            return cursor.execute(Math.min(rowsMax, 1), sink)
                                    instanceof Portal.Outcome.Suspended;
                        },
                        false,
                        false,
                        bodies.workspaces(),
                        loops::remove);
        loops.add(rows);
        return rows;
    }

    @Override
    public void closeCursor(String name) {
        beginCursorStatement();
        runner.inner().requireSessionTransaction();
        bodies.cursors().close(name);
    }

    // Transaction control.

    @Override
    public @Nullable QuorateException attempt(
            Runnable work, Predicate<QuorateException> isHandled) {
        Cancellation.step();
        suspendCaller();
        int index = transactions.savepoints().count();
        Transaction before = transactions.active().current();
        int earlier = before == null ? 0 : before.savepointCount();
        int enclosing = subtransactions;
        // No client can name it.
        transactions.savepoints().add("");
        subtransactions++;
        try {
            work.run();
            return null;
        } catch (QuorateException | StackOverflowError failure) {
            QuorateException error = InternalErrors.ofStatement(failure);
            if (!BodyRules.mayHandle(error, session.transactions()) || !isHandled.test(error)) {
                throw error;
            }
            bodies.requireAll();
            if (BodyRules.mayComeFromDelegate(error)) {
                transactions.starter().requireGateway();
            }
            Cancellation.check();
            transactions.savepoints().rollbackTo(index);
            return error;
        } finally {
            subtransactions = enclosing;
            transactions.savepoints().release(index);
            Transaction open = transactions.active().current();
            if (open != null) {
                open.keepSavepoints(earlier);
            }
            bodies.noteChange();
        }
    }

    @Override
    public void endTransaction(boolean commits, boolean chains) {
        transactions.starter().requireGateway();
        if (!mayEndTransaction()) {
            throw new QuorateException(
                    ErrorCode.INVALID_TRANSACTION_TERMINATION,
                    kind == Kind.PROCEDURE
                            ? "cannot "
                                    + (commits ? "commit" : "roll back")
                                    + " while a subtransaction is active"
                            : "invalid transaction termination");
        }
        Cancellation.check();
        for (Body each = this; each != null; each = each.parent) {
            each.loops.forEach(LoopRows::materialize);
        }
        Settings settings = session.settings();
        Map<String, String> modes = new LinkedHashMap<>();
        if (chains) {
            Settings.TRANSACTION_MODES.forEach(name -> modes.put(name, settings.require(name)));
        }
        bodies.noteChange();
        if (commits) {
            runner.commits().commit();
        } else {
            transactions.completion().rollback();
            // The routine's variables outlast the transaction.
            transactions.settlement().beforeEffect();
        }
        modes.forEach((name, value) ->
                settings.set(name, value, true, Settings.Phase.BEFORE_FIRST_QUERY));
    }

    @Override
    public @Nullable PartSender partSender() {
        return mayEndTransaction() ? bodies.partSender() : null;
    }

    @Override
    public void close() {
        try {
            while (!loops.isEmpty()) {
                loops.getLast().close();
            }
        } finally {
            StatementMemory.unpin(parsedBytes);
            memory.resume(callerBytes);
            StatementMemory.unpin(stackBytes);
            bodies.resume(parent);
            runner.errors().setChangedTables(callerTables);
            if (resumeCaller != null) {
                resumeCaller.run();
            }
        }
    }
}
