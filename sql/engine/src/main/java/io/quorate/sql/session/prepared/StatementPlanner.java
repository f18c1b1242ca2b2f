package io.quorate.sql.session.prepared;

import io.quorate.common.cache.CacheBudget;
import io.quorate.common.check.Check;
import io.quorate.common.check.InvariantBroken;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Clock;
import io.quorate.common.env.Env;
import io.quorate.common.env.Trace;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.InternalErrors;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.common.memory.StatementMemory;
import io.quorate.common.trace.Step;
import io.quorate.sql.access.AppliedPolicies;
import io.quorate.sql.access.PastAccess;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RequiredPrivileges;
import io.quorate.sql.algebra.BoundStatement;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.bind.Binder;
import io.quorate.sql.bind.scope.BindContext;
import io.quorate.sql.bind.scope.DeclaredParameters;
import io.quorate.sql.bind.scope.OpenLiterals;
import io.quorate.sql.bind.scope.ParameterTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaReads;
import io.quorate.sql.catalog.SchemaReads.Recorded;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.nested.Variables;
import io.quorate.sql.optimize.Planner;
import io.quorate.sql.optimize.option.PlanSettings;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.build.Statements;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.session.plancache.CachedPlan;
import io.quorate.sql.session.plancache.PlanSpace;
import io.quorate.sql.session.plancache.RecordedNames;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.transaction.AnalysisLocks;
import io.quorate.sql.type.SessionFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Binds, plans and authorizes the statements of a session that read or change rows.
public final class StatementPlanner {
    private static final Logger log = LoggerFactory.getLogger(StatementPlanner.class);

    /// Counts the runs of the optimizer.
    private static final String PLANS = "quorate_sql_plans_total";

    private final Binder binder;
    private final Planner planner;
    private final Env env;
    private final Clock clock;
    private final SessionScope session;
    private final AnalysisLocks analysis;
    private final SessionMemory memory;
    private final LongAdder plansMade;
    private final ValuePlans valuePlans;
    private final CachedPlans cache;

    // The runs of the optimizer in this session, and their time.
    private long optimizations;
    private long optimizingNanos;

    /// See [#withVariables].
    private @Nullable Variables inlined;

    public StatementPlanner(
            Binder binder,
            Planner planner,
            Env env,
            CacheBudget budget,
            CachedPlans cache,
            SessionScope session,
            SessionMemory memory) {
        this.binder = binder;
        this.planner = planner;
        this.env = env;
        clock = env.clock();
        plansMade = env.metrics().counter(PLANS);
        valuePlans = new ValuePlans(session, budget, this::variant);
        this.cache = cache;
        this.session = session;
        analysis = session.transactions().analysis();
        this.memory = memory;
    }

    public StatementHandle prepare(
            String text, Statement statement, DeclaredParameters declaredTypes) {
        Function<Schema, StatementHandle> planning =
                schema ->
                        StatementHandle.ofRows(
                                session,
                                statement,
                                text,
                                declaredTypes,
                                planUnchecked(
                                        statement, schema, declaredTypes, OpenLiterals.none()));
        return analysis.retrying(() -> timed(planning));
    }

    /// Prepares a statement that is all of its text, and offers its plan to the cache. Unlike
    /// [#prepare] it waits for no table after an error, since it may run before the statement's turn.
    ///
    /// @param declared the type OIDs of the parameters, 0 where the statement decides
    public StatementHandle prepareAndCache(String sql, Statement statement, int[] declared) {
        DeclaredParameters types = session.typesOf(declared);
        return timed(schema -> {
            OpenLiterals literals = OpenLiterals.none();
            Recorded<Binder.Bound> own = bind(statement, schema, types, literals);
            long boundBytes = StatementMemory.planBytes();
            StatementHandle shared =
                    cache.learnShape(
                            sql,
                            declared,
                            literals,
                            own.reads(),
                            shapePlanner(own.result().statement(), schema));
            if (shared != null) {
                return shared;
            }
            memory.statement().plan().resize(boundBytes);
            CompiledPlan plan = compile(statement, own);
            plan.forwardability().setLiterals(literals.typed());
            cache.learnText(sql, declared, plan, literals);
            return StatementHandle.ofRows(session, statement, sql, types, plan).asCacheable();
        });
    }

    private PlanSpace.ShapePlanner shapePlanner(BoundStatement own, Schema schema) {
        return (sql, declared, literals) -> {
            try {
                Statement tree = Parser.parseScript(sql).getFirst().statement();
                Recorded<Binder.Bound> bound =
                        bind(tree, schema, session.typesOf(declared), literals);
                return bound.result().statement().columns().equals(own.columns())
                        ? () -> compile(tree, bound)
                        : null;
            } catch (QuorateException needsValues) {
                // The text itself was bound, so the error comes from leaving literals open.
                Cancellation.check();
                return null;
            }
        };
    }

    private StatementHandle timed(Function<Schema, StatementHandle> planning) {
        session.transactions().block().requireUsable();
        session.refreshSchema();
        long beganNanos = clock.nanos();
        return traced("", () -> planning.apply(session.schema()))
                .plannedIn(clock.nanos() - beganNanos);
    }

    private <T> T traced(String detail, Supplier<T> planning) {
        Trace trace = Trace.current();
        long mark = trace.begin(env);
        try {
            return planning.get();
        } finally {
            trace.end(env, mark, Step.PLAN, detail);
        }
    }

    /// The plan for one run, if the session's role may run it.
    ///
    /// @param values as [StatementHandle#values] gives them
    public CompiledPlan planOf(StatementHandle handle, @Nullable Object[] values, Schema schema) {
        CompiledPlan generic = authorize(genericPlanOf(handle, schema));
        ValuePlans.Chosen chosen = choose(generic, handle, values, () -> boundOf(handle, schema));
        handle.choice().count(chosen.isCustom());
        return chosen.plan();
    }

    /// As [#planOf], for a statement of a routine.
    public CompiledPlan planOf(
            CompiledPlan generic, BoundStatement statement, @Nullable Object[] values) {
        return choose(authorize(generic), values, () -> statement).plan();
    }

    /// The cached variant of a generic plan for these values, which tells what a run will read and lock.
    public CompiledPlan variantOf(
            CompiledPlan generic, StatementHandle handle, @Nullable Object[] values) {
        return choose(generic, handle, values, null).plan();
    }

    private ValuePlans.Chosen choose(
            CompiledPlan generic,
            StatementHandle handle,
            @Nullable Object[] values,
            @Nullable Supplier<BoundStatement> bound) {
        long before = optimizations;
        long nanosBefore = optimizingNanos;
        ValuePlans.Chosen chosen = choose(generic, values, bound);
        if (optimizations > before) {
            handle.plannedIn(optimizingNanos - nanosBefore);
        }
        return chosen;
    }

    /// @param bound null if no plan is to be made for this run alone
    private ValuePlans.Chosen choose(
            CompiledPlan generic,
            @Nullable Object[] values,
            @Nullable Supplier<BoundStatement> bound) {
        String mode = session.settings().forStatements().planCacheMode();
        if (mode.equals("auto") || generic.physical().parameterTypes().isEmpty()) {
            return valuePlans.choose(generic, values);
        }
        if (bound == null || mode.equals("force_generic_plan")) {
            return new ValuePlans.Chosen(valuePlans.pruned(generic, values), false);
        }
        BoundStatement statement = bound.get();
        return new ValuePlans.Chosen(
                variant(generic, each -> each.plan(statement, values, session.format())), true);
    }

    private CompiledPlan variant(CompiledPlan generic, Function<Planner, PhysicalPlan> how) {
        try {
            return optimizing(
                    generic.physical().root(), () -> generic.variant(how.apply(planner())));
        } catch (QuorateException error) {
            throw failed(error, generic.privileges(), generic.physical().writes());
        }
    }

    private CompiledPlan optimizing(Object statement, Supplier<CompiledPlan> work) {
        long beganNanos = clock.nanos();
        plansMade.increment();
        optimizations++;
        CompiledPlan plan = traced("optimizer", () -> planning(statement, work));
        optimizingNanos += clock.nanos() - beganNanos;
        return plan;
    }

    /// The plan for all values: the handle's own unless something that it depends on has changed. A new plan goes
    /// through the cache, so that ANALYZE or DDL costs one for the node and not one for each session.
    public CompiledPlan genericPlanOf(StatementHandle handle, Schema schema) {
        memory.use(handle);
        CompiledPlan known = handle.planFor(schema, session);
        if (known != null) {
            return known;
        }
        long beganNanos = clock.nanos();
        boolean isShared =
                inlined == null && !handle.isInFirstRun() && cache.serves(handle, schema);
        CachedPlan cached = isShared ? cache.findText(handle) : null;
        OpenLiterals literals = OpenLiterals.none();
        CompiledPlan plan =
                cached != null
                        ? cached.plan()
                        : planUnchecked(
                                handle.statement(), schema, handle.typesForNewPlan(), literals);
        if (isShared && cached == null) {
            cache.learnText(handle.text(), handle.parameterTypes(), plan, literals);
        }
        List<OutputColumn> columns = plan.physical().columns();
        if (!handle.hasColumns(columns)
                && !handle.changeColumns(session, columns, session.login().client())) {
            if (session.transactions().starter().isDelegate()) {
                // The delegate may have prepared it long before the client did.
                throw Restart.NEEDS_GATEWAY.error();
            }
            throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "cached plan must not change result type")
                    .withRoutine("RevalidateCachedQuery");
        }
        if (cached != null) {
            handle.planned(cached, session);
        } else {
            handle.replanned(plan, schema, session);
            handle.plannedIn(clock.nanos() - beganNanos);
        }
        return plan;
    }

    /// As [#genericPlanOf], but null where that would plan again.
    public @Nullable CompiledPlan validPlanOf(StatementHandle handle, Schema schema) {
        return handle.planFor(schema, session);
    }

    /// A plan to run now, if the session's role may.
    public CompiledPlan plan(Statement statement, Schema schema, DeclaredParameters declaredTypes) {
        return authorize(planUnchecked(statement, schema, declaredTypes, OpenLiterals.none()));
    }

    /// The plan that fails if a domain refuses a parameter of the handle.
    public CompiledPlan parameterChecksOf(StatementHandle handle, Schema schema) {
        CompiledPlan plan = handle.parameterChecks();
        if (plan == null || !plan.holdsFor(schema, session.principal())) {
            Statement query = Statements.selectValues(List.of());
            plan =
                    compile(
                            query,
                            bind(
                                    query,
                                    schema,
                                    (_, context) ->
                                            binder.bindParameterChecks(
                                                    handle.settledTypes(), context)));
            handle.parameterChecks(plan);
        }
        return authorize(plan);
    }

    /// Plans the constraints of a table that has pending checks.
    public PlanNode.ChangedTable constraintsOf(long oid, Schema schema) {
        TableDescriptor table = Check.present(schema.table(oid), "its checks are pending");
        // The plan of a change has all constraints of its table. This one never runs.
        Statement delete = Statements.delete(Relations.ownRows(table, null), null);
        return ((PlanNode.Delete) planForSystem(delete, schema).physical().root()).table();
    }

    /// A plan that the system runs for itself. It needs no privileges, and sees the rows that policies hide.
    public CompiledPlan planForSystem(Statement statement, Schema schema) {
        return compile(
                statement,
                bind(
                        statement,
                        schema,
                        (_, context) ->
                                binder.bindForSystem(
                                        statement,
                                        new BindContext(
                                                context.schema(),
                                                context.searchPath(),
                                                context.format()))));
    }

    /// A plan that is authorized before each run.
    private CompiledPlan planUnchecked(
            Statement statement,
            Schema schema,
            DeclaredParameters declaredTypes,
            OpenLiterals literals) {
        CompiledPlan plan = compile(statement, bind(statement, schema, declaredTypes, literals));
        plan.forwardability().setLiterals(literals.typed());
        return plan;
    }

    /// Throws unless the session's role may run the plan. At an old snapshot it needs the privileges then too.
    public CompiledPlan authorize(CompiledPlan plan) {
        try {
            requirePrivileges(plan);
            return plan;
        } catch (QuorateException error) {
            throw failed(error, plan.privileges(), plan.physical().writes());
        }
    }

    /// Records an error that a change of the statement's relations may remove, and returns it.
    private QuorateException failed(
            QuorateException error, RequiredPrivileges privileges, boolean writes) {
        List<Long> named = privileges.named().stream().map(RequiredPrivileges.Named::oid).toList();
        return analysis.noteFailure(error, session.schema(), named, writes);
    }

    private void requirePrivileges(CompiledPlan plan) {
        Principal principal = session.principal();
        AppliedPolicies policies = plan.privileges().policies();
        if (policies.dependOnRole() && session.settings().require("row_security").equals("off")) {
            policies.requireNone(principal);
        }
        plan.privileges().check(principal);
        Schema seen = session.schema();
        if (!plan.locks().views().isEmpty() && session.settings().restrictsViews()) {
            refuseViews(plan, seen);
        }
        if (session.transactions().active().hasChosenSnapshot()) {
            requirePastRights(plan.privileges(), plan.physical().access().scanned());
        } else if (seen.version() < principal.schema().version()
                && !principal.isSuperuser()
                && plan.privileges()
                        .wereGrantedAfterChange(
                                Principal.of(seen, principal.oid()), principal.schema())) {
            throw SchemaPin.schemaChanged();
        }
    }

    /// Applies the rules of [PastAccess] if the client has chosen the transaction's snapshot.
    public void requirePastRights(RequiredPrivileges required, List<TableDescriptor> scanned) {
        PastAccess past = session.transactions().active().pastAccessOf(session.principal());
        if (past != null) {
            past.check(required, scanned, session.transactions().active().borrower());
        }
    }

    private static void refuseViews(CompiledPlan plan, Schema schema) {
        for (long oid : plan.locks().views()) {
            if (schema.relation(oid) instanceof ViewDescriptor view) {
                throw new QuorateException(
                        ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                        "access to non-system view \"" + view.name() + "\" is restricted");
            }
        }
    }

    private BoundStatement boundOf(StatementHandle handle, Schema schema) {
        BoundStatement bound = handle.boundFor(schema, session);
        if (bound == null) {
            bound =
                    bind(handle.statement(), schema, handle.typesOfPlan(), OpenLiterals.none())
                            .result()
                            .statement();
            handle.bound(bound);
        }
        return bound;
    }

    private Recorded<Binder.Bound> bind(
            Statement statement,
            Schema schema,
            DeclaredParameters declaredTypes,
            OpenLiterals literals) {
        return bind(
                statement,
                schema,
                (_, context) -> {
                    // The plan depends on the types of its parameters, which were looked up before.
                    declaredTypes.types().stream()
                            .filter(Objects::nonNull)
                            .forEach(type -> context.schema().typeByOid(type.oid()));
                    return binder.bindWithPrivileges(
                            statement, context, () -> parametersOf(declaredTypes), literals);
                });
    }

    /// The parameters of a statement, unless it is part of a utility statement in a routine.
    public ParameterTypes parametersOf(DeclaredParameters declaredTypes) {
        Variables variables = inlined;
        return variables == null
                ? new ParameterTypes(declaredTypes)
                : ParameterTypes.of(variables, null);
    }

    /// Runs a utility statement of a routine, whose queries take the variables' values as constants.
    ///
    /// @param variables null if they cannot name any
    public <T> T withVariables(@Nullable Variables variables, Supplier<T> statement) {
        Variables outer = inlined;
        inlined = variables;
        try {
            return statement.get();
        } finally {
            inlined = outer;
        }
    }

    /// Plans a statement that the caller has bound.
    public CompiledPlan compile(Statement statement, Recorded<Binder.Bound> recorded) {
        Binder.Bound bound = recorded.result();
        try {
            return optimizing(
                    statement,
                    () ->
                            new CompiledPlan(
                                    planner().plan(bound.statement()),
                                    bound.privileges(),
                                    recorded.reads()));
        } catch (QuorateException error) {
            throw failed(error, bound.privileges(), writes(statement));
        }
    }

    /// Binds in the session's scope, and records what is looked up.
    public Recorded<Binder.Bound> bind(
            Statement statement, Schema schema, BiFunction<Binder, BindContext, Binder.Bound> how) {
        memory.statement().plan().release();
        List<Long> named = new ArrayList<>();
        Function<Schema, Binder.Bound> binding =
                seen -> {
                    SessionFormat format = session.format();
                    BindContext context =
                            new BindContext(
                                    seen,
                                    session.searchPath(),
                                    format.withNames(new RecordedNames(format.names(), seen)),
                                    session.principal(),
                                    relation -> named.add(relation.oid()),
                                    session.isInReferentialAction());
                    return planning(statement, () -> how.apply(binder, context));
                };
        try {
            return session.transactions()
                    .visibleSchema()
                    .resolve(schema, seen -> SchemaReads.record(seen, binding));
        } catch (QuorateException error) {
            throw analysis.noteFailure(error, schema, named, writes(statement));
        }
    }

    /// Whether the text shows that a statement changes or locks rows.
    private static boolean writes(Statement statement) {
        return statement instanceof DataStatement
                || (statement instanceof Query query
                        && (!query.locking().isEmpty() || Binder.changesData(query)));
    }

    /// Whether a bound statement has the row-level security policies of the session's role.
    public boolean hasPoliciesOfRole(Binder.Bound bound, Schema schema) {
        return bound.privileges()
                .policies()
                .holdFor(session.principal(), schema, session.isInReferentialAction());
    }

    /// The settings under which the session's plans are made now.
    public PlanSettings settings() {
        return session.planSettings();
    }

    private Planner planner() {
        return planner.with(session.stages()).with(session.planSettings());
    }

    /// Planning changes nothing, so a bug there fails only this statement.
    private static <T> T planning(Object statement, Supplier<T> work) {
        try {
            T made = work.get();
            // After a cancel, constants may be left unfolded, and such a plan must not be cached.
            Cancellation.check();
            return made;
        } catch (QuorateException error) {
            throw error;
        } catch (InvariantBroken | RuntimeException broken) {
            InternalErrors.rethrowIfFatal(broken);
            // Only its kind: a literal may be a password.
            log.error(
                    "a statement cannot be planned kind={}",
                    statement.getClass().getSimpleName(),
                    broken);
            throw new QuorateException(
                    ErrorCode.INTERNAL_ERROR, "the statement cannot be planned: " + broken, broken);
        }
    }
}
