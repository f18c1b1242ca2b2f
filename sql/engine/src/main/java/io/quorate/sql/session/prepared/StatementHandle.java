package io.quorate.sql.session.prepared;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.algebra.BoundStatement;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.api.Client;
import io.quorate.sql.api.Prepared;
import io.quorate.sql.api.ResultColumn;
import io.quorate.sql.api.Session.ScriptStatement;
import io.quorate.sql.bind.scope.DeclaredParameters;
import io.quorate.sql.catalog.DeclaredDomains;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.monitor.NormalizedStatement;
import io.quorate.sql.optimize.option.PlanSettings;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.session.plancache.CachedPlan;
import io.quorate.sql.session.plancache.PlanChoice;
import io.quorate.sql.session.plancache.PlanSpace;
import io.quorate.sql.session.plancache.SessionLiterals;
import io.quorate.sql.session.plancache.StatementText;
import io.quorate.sql.session.plancache.TextValues;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A prepared statement: its tree and, for one that reads or changes rows, the plan made for the last
/// schema it met.
public final class StatementHandle implements Prepared, ScriptStatement {

    // Read from the text when first asked for.
    private @Nullable Statement statement;
    private final String text;
    private DeclaredParameters declaredTypes;
    private final boolean returnsRows;
    private List<ResultColumn> columns;
    private final TextValues literals;
    private @Nullable CachedPlan known;

    /// Null unless the plan takes `literals` that depend on the session.
    private @Nullable SessionLiterals sessionLiterals;

    private List<SqlType> parameterTypes = List.of();

    /// Null unless it is bound for the run that follows its Parse, and has inferred a parameter's type.
    private @Nullable FirstRun firstRun;

    // Made when first asked for.
    private int @Nullable [] parameterOids;

    private @Nullable CompiledPlan plan;

    /// Null until the parameters are first checked.
    private @Nullable CompiledPlan parameterChecks;

    private List<String> plannedPath = List.of();
    private PlanSettings plannedSettings = PlanSettings.DEFAULT;
    private final PlanChoice choice = new PlanChoice();

    /// For plans of single runs; null until one is made.
    private @Nullable BoundStatement bound;

    /// Whether it belongs to another statement, and nobody has its columns before it runs.
    private boolean isInner;

    /// Null if that is `text`.
    private @Nullable String source;

    private boolean hasPlan;
    private boolean isCacheable;
    private boolean writes;
    private boolean isQuery;
    private long treeBytes;
    private long planBytes;

    /// 0 until it is asked for.
    private long queryId;

    /// How long planning took; -1 once that is reported, or if the plan came from the cache.
    private long planningNanos = -1;

    /// A dropped plan serves again while something else, such as the plan cache, keeps it alive.
    private @Nullable WeakReference<CompiledPlan> dropped;

    /// For a statement with a plan.
    static StatementHandle ofRows(
            SessionScope session,
            Statement statement,
            String text,
            DeclaredParameters declaredTypes,
            CompiledPlan plan) {
        StatementHandle handle =
                new StatementHandle(
                        statement,
                        text,
                        declaredTypes,
                        plan.physical().returnsRows(),
                        columnsOf(session, plan.physical().columns()),
                        null,
                        TextValues.NONE);
        handle.planned(plan, session);
        return handle;
    }

    /// For a plan that was found by the text.
    ///
    /// @param literals the values that the plan leaves open
    static StatementHandle ofKnown(
            SessionScope session,
            String text,
            int[] declared,
            CachedPlan known,
            TextValues literals) {
        DeclaredParameters declaredTypes = session.typesOf(declared);
        CompiledPlan plan = known.plan();
        StatementHandle handle =
                new StatementHandle(
                        null,
                        text,
                        declaredTypes,
                        plan.physical().returnsRows(),
                        columnsOf(session, plan.physical().columns()),
                        known,
                        literals);
        handle.asCacheable().planned(known, session);
        handle.sessionLiterals =
                SessionLiterals.of(text, declared, known, literals.literals(), session.schema());
        handle.parameterTypes =
                literals.parameterTypes(handle.parameterTypes, declaredTypes.types());
        return handle;
    }

    /// For any other; `columns` is null where it returns no rows.
    public static StatementHandle ofUtility(
            SessionScope session,
            Statement statement,
            String text,
            @Nullable List<OutputColumn> columns) {
        return new StatementHandle(
                statement,
                text,
                DeclaredParameters.NONE,
                columns != null,
                columns == null ? List.of() : columnsOf(session, columns),
                null,
                TextValues.NONE);
    }

    public static StatementHandle empty() {
        return new StatementHandle(
                null, "", DeclaredParameters.NONE, false, List.of(), null, TextValues.NONE);
    }

    private StatementHandle(
            @Nullable Statement statement,
            String text,
            DeclaredParameters declaredTypes,
            boolean returnsRows,
            List<ResultColumn> columns,
            @Nullable CachedPlan known,
            TextValues literals) {
        this.statement = statement;
        this.text = text;
        this.declaredTypes = declaredTypes;
        this.returnsRows = returnsRows;
        this.columns = columns;
        this.known = known;
        this.literals = literals;
    }

    private static List<ResultColumn> columnsOf(SessionScope session, List<OutputColumn> outputs) {
        ResultColumn[] columns = new ResultColumn[outputs.size()];
        for (int i = 0; i < columns.length; i++) {
            columns[i] = new Column(session, outputs.get(i));
        }
        return List.of(columns);
    }

    /// Marks it as all of its text, so that the plan cache may serve it.
    StatementHandle asCacheable() {
        isCacheable = true;
        return this;
    }

    boolean isCacheable() {
        return isCacheable;
    }

    void planned(CachedPlan cached, SessionScope session) {
        planned(cached.plan(), session);
        planBytes = cached.bytes();
    }

    void planned(CompiledPlan newPlan, SessionScope session) {
        plan = newPlan;
        hasPlan = true;
        writes = newPlan.physical().writes();
        isQuery =
                newPlan.physical().kind() == PhysicalPlan.Kind.SELECT
                        && !newPlan.physical().changesInWith();
        planBytes = PlanSpace.planBytes();
        dropped = null;
        bound = null;
        sessionLiterals = null;
        plannedPath = session.searchPath();
        plannedSettings = session.planSettings();
        parameterTypes = newPlan.physical().parameterTypes();
        parameterOids = null;
    }

    /// The plan, if it is valid in this schema and was made for the session's search path, plan settings and policies.
    @Nullable CompiledPlan planFor(Schema schema, SessionScope session) {
        if (dropped != null) {
            plan = dropped.get();
            dropped = null;
        }
        return plan != null
                        && plan.holdsFor(schema, session.principal())
                        && plannedPath.equals(session.searchPath())
                        && plannedSettings.equals(session.planSettings())
                        && (sessionLiterals == null || sessionLiterals.holdIn(schema))
                ? plan
                : null;
    }

    /// The tree as it was bound last, if its plan is still valid.
    @Nullable BoundStatement boundFor(Schema schema, SessionScope session) {
        return planFor(schema, session) == null ? null : bound;
    }

    /// Takes what the statement is bound to, in the schema for which it was planned last.
    void bound(BoundStatement statement) {
        bound = statement;
    }

    public PlanChoice choice() {
        return choice;
    }

    /// Whether it is the plan for all values.
    public boolean isGeneric(CompiledPlan other) {
        return other == plan;
    }

    /// For DECLARE and EXPLAIN, whose parameters are those of the statement inside them.
    public void inheritParameters(StatementHandle inner) {
        declareParameters(inner.declaredTypes, inner.parameterTypes);
    }

    /// For a statement without a plan.
    public void declareParameters(DeclaredParameters declared, List<SqlType> types) {
        declaredTypes = declared;
        parameterTypes = types;
        parameterOids = null;
    }

    public boolean writes() {
        return writes;
    }

    /// Whether it is a query that changes no rows. It may lock them.
    public boolean isQuery() {
        return isQuery;
    }

    public boolean hasPlan() {
        return hasPlan;
    }

    /// The plan for all values, which may be outdated. Null if there is none, or it was dropped.
    public @Nullable CompiledPlan lastPlan() {
        return plan;
    }

    public long planBytes() {
        return planBytes;
    }

    /// 0 until it is measured.
    public long treeBytes() {
        return treeBytes;
    }

    void treeBytes(long bytes) {
        treeBytes = bytes;
    }

    /// Frees the plan; the next run makes it again.
    void dropPlan() {
        if (plan != null) {
            dropped = new WeakReference<>(plan);
        }
        plan = null;
        bound = null;
        known = null;
        parameterChecks = null;
    }

    /// Frees the syntax tree of a statement that is all of its text. False if it had none.
    boolean dropTree() {
        boolean hadTree = statement != null;
        statement = null;
        return hadTree;
    }

    /// The tree; the empty statement has none.
    public Statement statement() {
        Statement tree = statement;
        if (tree == null) {
            tree = SelectInto.asCreateTable(Parser.parseScript(text).getFirst().statement());
            statement = tree;
        }
        return tree;
    }

    /// What the plan was found by; null for one that was made for this statement.
    public @Nullable CachedPlan known() {
        return known;
    }

    /// The values of a plan that leaves literals open.
    public @Nullable Object[] literals() {
        return literals.literals();
    }

    /// The values for its plan, given those of its parameters, which stay the first ones.
    public @Nullable Object[] values(@Nullable Object[] parameters) {
        return literals.with(parameters);
    }

    /// Whether its text still stands for [#literals].
    public boolean readsAlike(SessionFormat format) {
        return sessionLiterals == null || sessionLiterals.readAlike(format);
    }

    @Override
    public String text() {
        return text;
    }

    /// For a statement inside another, whose text is not its own.
    public StatementHandle withSource(String sql) {
        source = sql;
        return this;
    }

    /// Whether it is part of another statement's text, so that its tree cannot be parsed again.
    public boolean hasOtherSource() {
        return source != null;
    }

    /// The SQL from which another node can prepare it: its own, or a PREPARE.
    public String source() {
        return source == null ? text : source;
    }

    /// As `pg_stat_statements` shows it.
    public long queryId() {
        if (queryId == 0 && known != null) {
            queryId = known.queryId().get();
        }
        if (queryId == 0) {
            queryId =
                    new NormalizedStatement(hasPlan ? StatementText.withoutLists(text) : text)
                            .queryId();
            if (known != null) {
                known.queryId().set(queryId);
            }
        }
        return queryId;
    }

    StatementHandle plannedIn(long nanos) {
        planningNanos = Math.max(0, planningNanos) + nanos;
        return this;
    }

    /// Whether a plan was made for it since [#takePlanningNanos].
    public boolean wasPlanned() {
        return planningNanos >= 0;
    }

    public long takePlanningNanos() {
        long nanos = planningNanos;
        planningNanos = -1;
        return nanos;
    }

    DeclaredParameters declaredTypes() {
        return declaredTypes;
    }

    /// Returns the parameter types with which the tree is bound as it was for the present plan.
    DeclaredParameters typesOfPlan() {
        return parameterTypes.isEmpty() ? declaredTypes : settledTypes();
    }

    /// Returns the parameter types for a new plan. Types that were inferred once stay, so that
    /// bound values keep their meaning, except in a [FirstRun].
    DeclaredParameters typesForNewPlan() {
        return firstRun == null ? typesOfPlan() : firstRun.fixedTypes(declaredTypes);
    }

    /// Takes a plan that was made with [#typesForNewPlan].
    void replanned(CompiledPlan newPlan, Schema schema, SessionScope session) {
        List<SqlType> types = newPlan.physical().parameterTypes();
        if (firstRun != null && !types.equals(parameterTypes)) {
            if (hasDomains(types, schema)) {
                // Only a Bind checks the domains inside a value.
                throw SchemaPin.schemaChanged();
            }
            firstRun.readAgain(parameterTypes, types, session.format());
        }
        planned(newPlan, session);
    }

    /// Whether it has a plan, which has inferred the type of a parameter.
    public boolean infersTypes() {
        List<@Nullable SqlType> declared = declaredTypes.types();
        for (int i = 0; hasPlan && i < parameterTypes.size(); i++) {
            if (i >= declared.size() || declared.get(i) == null) {
                return true;
            }
        }
        return false;
    }

    /// Begins a [FirstRun].
    ///
    /// @param values as [#values] gives them for `sent`
    public void beginFirstRun(
            List<@Nullable ByteSlice> sent, boolean[] binary, @Nullable Object[] values) {
        firstRun = new FirstRun(parameterTypes, sent, binary, values);
    }

    public boolean isInFirstRun() {
        return firstRun != null;
    }

    /// Gives the parameters the types of the Parse again, which the client may have been told.
    public void endFirstRun() {
        if (firstRun != null && !firstRun.parsedTypes().equals(parameterTypes)) {
            declareParameters(declaredTypes, firstRun.parsedTypes());
            dropPlan();
            dropped = null;
        }
        firstRun = null;
    }

    /// The types of all parameters, with the domains that were declared.
    public DeclaredParameters settledTypes() {
        return declaredTypes.withTypes(parameterTypes);
    }

    /// Whether a parameter was declared with a domain, or has one in a field or element.
    public boolean hasDomains(Schema schema) {
        return hasDomains(parameterTypes, schema);
    }

    private boolean hasDomains(List<SqlType> types, Schema schema) {
        for (int i = 0; i < types.size(); i++) {
            SqlType type = types.get(i);
            SqlType scalar = Objects.requireNonNullElse(type.element(), type);
            if (declaredTypes.domainOf(i) != 0
                    || (scalar.hasKnownFields()
                            && !DeclaredDomains.ofParts(type, 0, schema).isEmpty())) {
                return true;
            }
        }
        return false;
    }

    @Nullable CompiledPlan parameterChecks() {
        return parameterChecks;
    }

    void parameterChecks(CompiledPlan checks) {
        parameterChecks = checks;
    }

    public List<SqlType> parameters() {
        return parameterTypes;
    }

    @Override
    public int[] parameterTypes() {
        int[] oids = parameterOids;
        if (oids == null) {
            oids = new int[parameterTypes.size()];
            for (int i = 0; i < oids.length; i++) {
                long domain = declaredTypes.domainOf(i);
                oids[i] = domain == 0 ? parameterTypes.get(i).oid() : (int) domain;
            }
            parameterOids = oids;
        }
        return oids;
    }

    @Override
    public List<ResultColumn> columns() {
        return columns;
    }

    @Override
    public boolean returnsRows() {
        return returnsRows;
    }

    @Override
    public boolean isEmpty() {
        return statement == null && text.isEmpty();
    }

    public StatementHandle asInner() {
        isInner = true;
        return this;
    }

    /// Its columns; null if it returns no rows.
    public @Nullable List<OutputColumn> outputs() {
        return returnsRows
                ? columns.stream().map(column -> ((Column) column).output()).toList()
                : null;
    }

    /// Takes the columns of a new plan; false if the client relies on the old ones.
    boolean changeColumns(SessionScope session, List<OutputColumn> outputs, Client client) {
        List<ResultColumn> changed = columnsOf(session, outputs);
        if (!isInner && !client.redescribe(this, changed)) {
            return false;
        }
        columns = changed;
        return true;
    }

    /// Whether another plan's columns are what clients were told of.
    public boolean hasColumns(List<OutputColumn> others) {
        if (others.size() != columns.size()) {
            return false;
        }
        for (int i = 0; i < others.size(); i++) {
            Column column = (Column) columns.get(i);
            if (!column.name().equals(others.get(i).name())
                    || !column.type().equals(others.get(i).type())) {
                return false;
            }
        }
        return true;
    }
}
