package io.quorate.sql.session.runner;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Shortcut;
import io.quorate.common.env.Trace;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.region.api.RowLock;
import io.quorate.sql.access.ErrorDetails;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.statistics.UsageTally;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.SchemaLocks;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.DeferredChecker;
import io.quorate.sql.exec.Execution;
import io.quorate.sql.exec.constraint.CheckReplanner;
import io.quorate.sql.exec.constraint.ConstraintChecks;
import io.quorate.sql.exec.runtime.ExecutionContext;
import io.quorate.sql.exec.runtime.Stages;
import io.quorate.sql.lock.model.TableLockMode;
import io.quorate.sql.nested.TriggerHost;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.session.runner.Admission.Admitted;
import io.quorate.sql.session.service.Workspaces;
import io.quorate.sql.session.state.NoticeQueue;
import io.quorate.sql.session.transaction.SchemaGuard;
import io.quorate.sql.session.transaction.SessionTransaction;
import io.quorate.sql.session.transaction.TransactionBlock;
import io.quorate.sql.session.transaction.TransactionStarter;
import io.quorate.sql.session.transaction.UndoLog;
import io.quorate.sql.session.transaction.VisibleSchema;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.internal.InternalTransaction;
import io.quorate.txn.internal.TxnStatement.InternalView;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs the statements of a session, each on its [Route]: it plans, locks tables, takes a snapshot and executes. After a
/// [Restart] it undoes the run and makes another. Routines, COPY and DDL run their inner statements through it too.
public final class StatementRunner {
    private static final @Nullable Object[] NO_PARAMETERS = {};

    /// How often deferred checks run before their conflict is the client's.
    private static final int CHECK_TRIES = 100;

    private final SessionFunctions functions;
    private final SessionTransaction transactions;
    private final TransactionBlock block;
    private final VisibleSchema visibleSchema;
    private final TransactionStarter starter;
    private final SchemaGuard guard;
    private final Workspaces workspaces;
    private final UsageTally usage;
    private final Stages stages;
    private final NoticeQueue notices;
    private final CheckReplanner.Planning planning;
    private final Router router;
    private final Admission admission;
    private final Admission.TransactionSource inSession;

    /// The tables that the last statement writes. Its errors may come as late as the commit.
    private List<TableDescriptor> changedTables = List.of();

    private boolean isChangingSchema;

    public StatementRunner(
            SessionFunctions functions,
            Workspaces workspaces,
            Stages stages,
            NoticeQueue notices,
            CheckReplanner.Planning planning) {
        this.planning = planning;
        this.functions = functions;
        this.workspaces = workspaces;
        usage = functions.session().usage().tally();
        this.stages = stages;
        this.notices = notices;
        transactions = functions.session().transactions();
        block = transactions.block();
        visibleSchema = transactions.visibleSchema();
        starter = transactions.starter();
        guard = transactions.guard();
        router = new Router(transactions, functions.env());
        admission = new Admission(transactions, router);
        inSession = admission.inSession();
    }

    // Statements of the client.

    /// Begins a query, or carries a change out.
    ///
    /// @param inParts whether other statements may run before the last row is fetched
    public StatementResult run(RowStatement statement, boolean inParts, Forwarding forwarding) {
        Cancellation.check();
        block.requireUsable();
        beginLocks(block.standsAlone() || guard.readLocks().runsWhole());
        statement.noteIf(block.takeStandsAlone(), Fact.STANDS_ALONE);
        statement.noteIf(inParts, Fact.FETCHED_IN_PARTS);
        starter.refreshSchema();
        transactions.clock().beginStatement();
        return forwardOrRun(statement, forwarding);
    }

    /// The rest of [#run]. A statement begins again here after [Restart#NEEDS_LEADER].
    public StatementResult forwardOrRun(RowStatement statement, Forwarding forwarding) {
        Schema schema;
        CompiledPlan plan;
        try {
            if (forwarding.attempt(visibleSchema.schema(), statement)
                    instanceof ForwardedResult forwarded) {
                statement.ranBy(forwarded.plan());
                changedTables = forwarded.plan().physical().changedTables();
                return forwarded;
            }
            schema = visibleSchema.schema();
            plan = statement.planFor(schema);
        } catch (QuorateException error) {
            if (transactions.analysis().awaitAfter(error)) {
                return forwardOrRun(statement, forwarding);
            }
            throw error;
        }
        PhysicalPlan physical = plan.physical();
        visibleSchema.requireWritable(physical, physical.kind().name());
        if (plan.mayRunVolatileRoutine() && !physical.writes() && !block.isInRoutine()) {
            guard.readLocks().allowRestart(transactions.undo());
        }
        return runHere(statement, schema);
    }

    /// Runs a DO or CALL, again after [Restart#OUTDATED_READ].
    public <T> T runRoutine(Supplier<T> statement) {
        while (true) {
            if (!block.isInRoutine()) {
                guard.readLocks().allowRestart(transactions.undo());
            }
            try {
                return statement.get();
            } catch (QuorateException error) {
                if (!undoOutdatedRead(error)) {
                    throw error;
                }
            }
        }
    }

    /// Undoes the client's statement after [Restart#OUTDATED_READ]. False if the error stands.
    public boolean undoOutdatedRead(QuorateException error) {
        if (block.isInRoutine() || !guard.readLocks().undoAfter(error)) {
            return false;
        }
        noteRestart(error);
        Cancellation.check();
        return true;
    }

    /// Follows the statement's route. If that is closed, it notes so and follows the next.
    private StatementResult runHere(RowStatement statement, Schema schema) {
        while (true) {
            Route route = route(statement, Check.present(statement.lastPlan(), "it is planned"));
            if (route.view().is(Route.View.STALE) && !starter.beginStale(schema)) {
                statement.note(Fact.STALE_READ_FAILED);
            } else if (route.view().is(Route.View.NEWEST)) {
                StatementResult query = openPointQuery(statement);
                if (query != null) {
                    return query;
                }
                statement.note(Fact.NEWEST_READ_FAILED);
            } else if (route.locks().is(Route.Locks.NONE)
                    || route.locks().is(Route.Locks.IN_ROUTINES)
                    || route.locks().is(Route.Locks.AS_FETCHED)) {
                StatementResult query = openQuery(statement);
                if (query != null) {
                    return query;
                }
                statement.note(Fact.LOCKING_AS_FETCHED_FAILED);
            } else {
                return change(statement, route.commitsItself());
            }
        }
    }

    /// The route that [#run] would try first.
    public Route predict(RowStatement statement, Forwarding forwarding) {
        statement.noteIf(block.standsAlone(), Fact.STANDS_ALONE);
        Schema schema = visibleSchema.schema();
        return forwarding.predict(
                schema, statement, () -> route(statement, statement.planFor(schema)));
    }

    private StatementResult change(RowStatement statement, boolean commitsItself) {
        return retrying(
                UndoLog.Scope.ROW_RETRY,
                new ChangeAttempts(this, transactions, statement, commitsItself));
    }

    /// Null if it locks rows and cannot do so as they are fetched.
    private @Nullable StatementResult openQuery(RowStatement statement) {
        boolean inParts = statement.has(Fact.FETCHED_IN_PARTS);
        Admitted admitted = admit(statement, inSession, true);
        CompiledPlan plan = admitted.plan();
        InternalView view = inParts && plan.canStream() ? viewOf(admitted) : null;
        if (view == null && plan.physical().writes()) {
            return null;
        }
        StatementResult.Query query = start(statement, admitted, view);
        if (view != null) {
            query.execution().lockThrough(view);
        }
        return query;
    }

    /// The view of a cursor, which cannot be planned again.
    private @Nullable InternalView viewOf(Admitted admitted) {
        InternalTransaction transaction = admitted.transaction();
        transaction
                .statement()
                .setPlanCheck(() ->
                        guard.isStillReadable(admitted.schema(), admitted.plan(), transaction));
        return transaction.statement().view();
    }

    /// Begins a query of one row on that row's newest version, which spares the call of the oracle. Null if it needs a
    /// snapshot after all; nothing but its key is evaluated by then, and its row may be locked.
    private @Nullable StatementResult openPointQuery(RowStatement statement) {
        if (!functions.env().allows(Shortcut.POINT_READ)) {
            return null;
        }
        Schema schema = admission.lockTables(statement);
        CompiledPlan plan = statement.planFor(schema);
        Catalog admitted = guard.admitWithoutSnapshot(schema);
        RowLock lock = plan.pointLock();
        if (admitted == null || (lock == null && !plan.isPointQuery())) {
            return null;
        }
        InternalTransaction transaction = starter.forStatement(schema);
        changedTables = List.of();
        StatementResult.Query query =
                start(statement, new Admitted(schema, plan, transaction, true), null);
        boolean isRead = false;
        try {
            ByteSlice key = query.execution().onlyKey();
            isRead =
                    key != null
                            && transaction.statement().chooseNewest(key, lock)
                            && guard.isStillCurrent(admitted, plan);
            return isRead ? query : null;
        } finally {
            if (!isRead) {
                query.close();
            }
        }
    }

    private StatementResult.Query start(
            RowStatement statement, Admitted admitted, @Nullable InternalView view) {
        StatementContext context = contextOf(admitted, null);
        try {
            return new StatementResult.Query(
                    context, admitted.plan().start(executionOf(statement, context, false)), view);
        } catch (RuntimeException | Error failure) {
            context.close();
            throw failure;
        }
    }

    /// Begins a statement that has no plan of its own.
    public StatementContext beginUtility() {
        beginLocks(false);
        return new StatementContext(functions, workspaces, null, visibleSchema.schema(), null);
    }

    /// Runs a DDL statement in the session's transaction, again if a concurrent change has outdated what it looked up.
    public <T> T changeSchema(Supplier<T> statement) {
        SchemaTransaction changes = starter.changes();
        transactions.clock().beginStatement();
        boolean hasListed = transactions.writerId().beginWrite();
        // A statement inside another keeps its catalog, so only the outer one can restart.
        boolean isNested = isChangingSchema;
        T result =
                retrying(
                        UndoLog.Scope.SCHEMA_RETRY,
                        new Attempts<>() {
                            @Override
                            public T run() {
                                Runnable resumeAgeLimit = changes.transaction().suspendAgeLimit();
                                isChangingSchema = true;
                                try {
                                    return changes.runStatement(() -> guarded(statement, changes));
                                } finally {
                                    isChangingSchema = isNested;
                                    resumeAgeLimit.run();
                                }
                            }

                            @Override
                            public boolean retryAfter(QuorateException error) {
                                return Restart.of(error) == Restart.STALE_CATALOG
                                        ? !isNested
                                        : Restart.needsNewSnapshot(error)
                                                && !changes.keepsSnapshot();
                            }
                        });
        transactions.deferred().removeDropped(changes::known);
        transactions.writerId().endStatement(changes.transaction(), hasListed);
        return result;
    }

    /// Runs a DDL statement. On a standby it fails if it has changed more than temporary objects without being allowed to.
    private <T> T guarded(Supplier<T> statement, SchemaTransaction changes) {
        int editsBefore = changes.mark().edits();
        T result = statement.get();
        if (changes.mark().edits() != editsBefore
                && transactions.active().isOnStandby()
                && !transactions.active().changesStandbySchema()) {
            throw transactions.active().readOnlyError("change the schema");
        }
        return result;
    }

    /// Commits the session's transaction. False if it had failed, and so was rolled back.
    public boolean commit() {
        return transactions
                .completion()
                .commit(() -> {
                    try {
                        runDeferred(true);
                    } catch (QuorateException error) {
                        throw unlessLockLost(error);
                    }
                    checkOptimisticLocks();
                });
    }

    /// In optimistic mode the prewrites check the row locks, but a transaction without writes sends none. Its client relies
    /// only on those of locking clauses, and not on the lock of a row that a change has skipped.
    private void checkOptimisticLocks() {
        InternalTransaction open = transactions.active().current();
        if (open != null
                && !open.hasWrites()
                && transactions.active().lockMode() == LockMode.OPTIMISTIC
                && hasRunLockingClause()) {
            open.checkLocks();
        }
    }

    /// The table locks show this for forwarded statements and routines too.
    private boolean hasRunLockingClause() {
        Set<TableLockMode> modes = EnumSet.noneOf(TableLockMode.class);
        transactions.locks().forEachTableLock((_, mode) -> modes.add(mode));
        return modes.contains(TableLockMode.ROW_SHARE);
    }

    /// Runs the deferred checks and triggers that are due, unless they have been dropped.
    ///
    /// @param isCommit whether all are due, or only those that are no longer deferred
    public void runDeferred(boolean isCommit) {
        if (transactions.deferred().isEmpty()) {
            return;
        }
        StatementContext parent = beginUtility();
        transactions
                .deferred()
                .run(
                        isCommit,
                        this::checkDeferred,
                        call -> {
                            Schema schema = visibleSchema.schema();
                            if (schema.tableWithPart(call.trigger().oid()) != null) {
                                ((TriggerHost) child(parent, schema).calls()).fire(call);
                            }
                        });
    }

    /// Whether a table has pending checks or triggers, after the checks that no row conflicts with have run.
    public boolean hasPendingEvents(long tableOid) {
        transactions.deferred().settleDistinct(tableOid, this::checkDeferred);
        return transactions.deferred().concerns(tableOid);
    }

    /// Locks the tables of deferred checks and runs them, again while they meet newer rows or definitions.
    private void checkDeferred(List<ConstraintChecks.Pending> checks) {
        StatementContext parent = beginUtility();
        retrying(
                UndoLog.Scope.ROW_RETRY,
                new Attempts<Boolean>() {
                    private int tries;

                    @Override
                    public Boolean run() {
                        Schema schema = visibleSchema.schema();
                        StatementContext context = child(parent, schema);
                        List<ConstraintChecks.Pending> current =
                                checks.stream()
                                        .map(new CheckReplanner(schema, planning)::current)
                                        .toList();
                        context.admitChecks(current, planning);
                        DeferredChecker.check(current, context.execution(NO_PARAMETERS));
                        return true;
                    }

                    @Override
                    public boolean retryAfter(QuorateException error) {
                        return Restart.needsNewSnapshot(error) && ++tries < CHECK_TRIES;
                    }
                });
    }

    /// The error as the client is to get it, without the values that the session's role may not read.
    public QuorateException visible(QuorateException error) {
        return ErrorDetails.visibleTo(
                functions.session().principal(),
                unlessLockLost(error),
                visibleSchema.schema(),
                changedTables);
    }

    /// A row lock that was lost with its leader may have let in the transaction that caused a constraint violation. The
    /// client then gets 40001, which it retries. After a savepoint this is left to the commit: the transaction may go on,
    /// and would check all its locks for each violation.
    private QuorateException unlessLockLost(QuorateException error) {
        InternalTransaction open = transactions.active().current();
        if (error.sqlState().startsWith("23")
                && transactions.savepoints().count() == 0
                && open != null
                && !open.isOptimistic()) {
            try {
                open.checkLocks();
            } catch (QuorateException lost) {
                return lost;
            }
        }
        return error;
    }

    // Statements inside others.

    /// Admits a statement that its parent executes itself, as COPY does row by row.
    ///
    /// @param loadsAlone whether it is an INSERT that is the whole transaction
    public StatementContext admitChild(
            StatementContext parent, RowStatement statement, boolean loadsAlone) {
        statement.forbidRestart();
        transactions.clock().beginStatement();
        Admission.TransactionSource ownTransaction =
                new Admission.TransactionSource() {
                    @Override
                    public InternalTransaction open(Schema schema, CompiledPlan plan) {
                        return plan.mayRunVolatileRoutine()
                                ? starter.forStatement(schema)
                                : starter.beginLoad(schema, plan.physical().changedTables());
                    }

                    @Override
                    public void refused() {
                        transactions.completion().rollback();
                    }
                };
        return contextOf(admit(statement, loadsAlone ? ownTransaction : inSession, true), parent);
    }

    /// Admits such a statement again, to go on with its next row under a new plan.
    public StatementContext readmitChild(StatementContext parent, RowStatement statement) {
        return contextOf(admit(statement, inSession, false), parent);
    }

    /// Runs a query that precedes the client's statement. If no transaction has begun, it gets one of its own, so that the
    /// statement can still stand alone or choose its snapshot. If it turns out to write, it runs again in the session's.
    public void runBeforeStatement(RowStatement query, Consumer<StatementContext> work) {
        StatementContext parent = beginUtility();
        if (block.isFresh()) {
            guard.readLocks().beginClientStatement(true);
            Admission.TransactionSource ownTransaction =
                    new Admission.TransactionSource() {
                        @Override
                        public InternalTransaction open(Schema schema, CompiledPlan plan) {
                            return starter.beginAlone(transactions.active().lockMode());
                        }

                        @Override
                        public void refused() {
                            transactions.completion().abandonAlone();
                        }
                    };
            transactions.clock().beginStatement();
            try {
                work.accept(contextOf(admit(query, ownTransaction, true), parent));
                return;
            } catch (QuorateException error) {
                if (Restart.of(error) != Restart.NEEDS_SESSION_TRANSACTION) {
                    throw error;
                }
            } finally {
                transactions.completion().abandonAlone();
            }
        }
        work.accept(admitChild(parent, query, false));
    }

    /// Admits work that reads tables without a plan. It takes no table locks.
    public StatementContext admitReader(
            StatementContext parent, Function<Schema, List<TableDescriptor>> tables) {
        transactions.clock().beginStatement();
        while (true) {
            Schema schema = visibleSchema.schema();
            List<TableDescriptor> read = tables.apply(schema);
            StatementContext context = child(parent, schema);
            if (guard.admit(schema, read, context.transaction())) {
                return context;
            }
            Cancellation.check();
        }
    }

    /// Starts a plan inside a DDL statement, on a snapshot at which it is valid. If it is not, the parent restarts.
    public Execution startInSchemaChange(
            StatementContext parent,
            Schema schema,
            CompiledPlan plan,
            @Nullable Object[] parameters) {
        PhysicalPlan physical = plan.physical();
        RowStatement statement = new RowStatement(_ -> plan, parameters, null);
        if (physical.kind() == PhysicalPlan.Kind.SELECT && physical.writes()) {
            visibleSchema.requireWritable(physical, "a query that locks or changes rows");
            return new FinishedQuery(change(statement, false));
        }
        SchemaTransaction changes = starter.changes();
        changes.lock(DdlLock.REBUILD, physical.changedTables());
        if (!physical.writes()) {
            // A table that changed during a wait fails the admission below.
            admission.lockTables(statement);
        }
        StatementContext context = child(parent, schema);
        if (physical.kind() != PhysicalPlan.Kind.SELECT) {
            context.suppressTriggers();
        }
        changes.locks().admitReads(physical.access().scanned());
        if (!plan.locks().views().isEmpty()
                && !guard.isCurrent(schema, plan, guard.ownDefinitions())) {
            throw SchemaLocks.restart();
        }
        guard.noteReads(schema, physical.access().scanned());
        transactions.writerId().beforeReading(context.transaction(), plan);
        return context.start(plan, parameters);
    }

    /// A context for expressions that read no table. At READ COMMITTED the transaction moves on to a new snapshot.
    public StatementContext child(StatementContext parent, Schema schema) {
        return new StatementContext(
                functions, workspaces, parent, schema, starter.forStatement(schema));
    }

    /// Before a routine writes. If the client's statement was to commit by itself, it begins again in the session's
    /// transaction, which takes locks at once and commits schema changes and deferred checks too.
    public void requireSessionTransaction() {
        if (block.isAlone()) {
            throw Restart.NEEDS_SESSION_TRANSACTION.error();
        }
    }

    /// Whether a DDL statement runs that allows no other inside it.
    public boolean refusesSchemaChange() {
        return isChangingSchema && !starter.changes().allowsNesting();
    }

    /// What [#visible] goes by. A routine restores it for its caller.
    public List<TableDescriptor> changedTables() {
        return changedTables;
    }

    public void setChangedTables(List<TableDescriptor> tables) {
        changedTables = tables;
    }

    // The steps.

    /// A retry of the client's statement also releases the session locks that its routines took.
    ///
    /// @param isOnlyPlan whether the transaction consists of one planned statement
    private void beginLocks(boolean isOnlyPlan) {
        if (!block.isInRoutine()) {
            transactions.locks().beginStatement();
            guard.beginClientStatement(isOnlyPlan);
        }
    }

    private <T> T retrying(UndoLog.Scope scope, Attempts<T> attempts) {
        return notices.holding(
                () -> transactions.locks().restartable(() -> attemptUntilDone(scope, attempts)));
    }

    /// The retry loop of statements.
    private <T> T attemptUntilDone(UndoLog.Scope scope, Attempts<T> attempts) {
        UndoLog.Mark mark = transactions.undo().mark(scope);
        usage.beginAttempt();
        try {
            while (true) {
                try {
                    return attempts.run();
                } catch (QuorateException error) {
                    if (!attempts.retryAfter(error)) {
                        throw error;
                    }
                    noteRestart(error);
                }
                mark.restore();
                usage.restartAttempt();
                Cancellation.check();
            }
        } finally {
            usage.endAttempt();
        }
    }

    /// Counts a restart of the running statement.
    public void noteRestart(QuorateException cause) {
        Trace.current().addRestart(functions.env(), cause);
    }

    Admitted admit(RowStatement statement, Admission.TransactionSource source, boolean isFirstRun) {
        Admitted admitted = admission.admit(statement, source, isFirstRun);
        changedTables = admitted.plan().physical().changedTables();
        return admitted;
    }

    StatementContext contextOf(Admitted admitted, @Nullable StatementContext parent) {
        return new StatementContext(
                        functions, workspaces, parent, admitted.schema(), admitted.transaction())
                .running(admitted.plan(), admitted.canRestart(), planning);
    }

    /// @param commitsItself whether no later statement could make up for a deferred constraint
    ExecutionContext executionOf(
            RowStatement statement, StatementContext context, boolean commitsItself) {
        return context.execution(
                statement.parameters(),
                commitsItself ? null : transactions.deferred(),
                statement.meter(),
                stages);
    }

    SessionSequences sequences() {
        return functions.sequences();
    }

    /// The route of a statement that the forwarder has left here. That is final, also if it gets another plan.
    Route route(RowStatement statement, CompiledPlan plan) {
        statement.noteIf(
                router.route(statement, plan).place().value().sendsRequest(),
                Fact.FORWARDING_FAILED);
        return router.route(statement, plan);
    }
}
