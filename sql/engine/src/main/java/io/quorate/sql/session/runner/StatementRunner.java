package io.quorate.sql.session.runner;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Shortcut;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.region.api.RowLock;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.constraint.CheckReplanner;
import io.quorate.sql.exec.runtime.Stages;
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
import io.quorate.txn.internal.Transaction;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs the queries and changes of a session. A statement takes these steps:
///
/// 1. [#run] refreshes the session's schema.
/// 2. [#forwardOrRun] offers the statement to the leader of its keys, and otherwise plans it.
/// 3. [#runHere] follows the plan's [Route].
/// 4. The [Admission] locks the tables, takes a snapshot, and checks that the plan is valid there.
/// 5. A query then returns its open execution. A change runs to its end in the [RetryLoop], which
///    undoes a run and makes another after a [Restart].
///
/// The runner also holds the parts that run DDL, inner statements and commits.
public final class StatementRunner {
    private final SessionFunctions functions;
    private final SessionTransaction transactions;
    private final TransactionBlock block;
    private final VisibleSchema visibleSchema;
    private final TransactionStarter starter;
    private final SchemaGuard guard;
    private final Router router;
    private final Admission admission;
    private final Admission.TransactionSource inSession;
    private final RetryLoop retries;
    private final ClientErrors errors;
    private final StatementContexts contexts;
    private final InnerStatements inner;
    private final SchemaStatements ddl;
    private final Commits commits;

    public StatementRunner(
            SessionFunctions functions,
            Workspaces workspaces,
            Stages stages,
            NoticeQueue notices,
            CheckReplanner.Planning planning) {
        this.functions = functions;
        transactions = functions.session().transactions();
        block = transactions.block();
        visibleSchema = transactions.visibleSchema();
        starter = transactions.starter();
        guard = transactions.guard();
        router = new Router(transactions, functions.env());
        admission = new Admission(transactions, router);
        inSession = admission.inSession();
        retries = new RetryLoop(functions, notices);
        errors = new ClientErrors(functions);
        contexts =
                new StatementContexts(functions, workspaces, stages, planning, admission, errors);
        inner = new InnerStatements(transactions, inSession, contexts);
        ddl =
                new SchemaStatements(
                        transactions,
                        admission,
                        contexts,
                        retries,
                        statement -> change(statement, false));
        commits = new Commits(transactions, planning, contexts, retries, errors);
    }

    /// Begins a query, or carries a change out.
    ///
    /// @param inParts whether other statements may run before the last row is fetched
    public StatementResult run(RowStatement statement, boolean inParts, Forwarding forwarding) {
        Cancellation.check();
        block.requireUsable();
        contexts.beginLocks(block.standsAlone() || guard.readLocks().runsWhole());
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
                errors.setChangedTables(forwarded.plan().physical().changedTables());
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
        return runHere(statement, schema);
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
        return retries.run(
                UndoLog.Scope.ROW_RETRY,
                new ChangeAttempts(this, transactions, statement, commitsItself));
    }

    /// Null if it locks rows and cannot do so as they are fetched.
    private @Nullable StatementResult openQuery(RowStatement statement) {
        boolean inParts = statement.has(Fact.FETCHED_IN_PARTS);
        Admitted admitted = contexts.admit(statement, inSession, true);
        CompiledPlan plan = admitted.plan();
        Transaction.View view = inParts && plan.canStream() ? viewOf(admitted) : null;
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
    private Transaction.View viewOf(Admitted admitted) {
        Transaction transaction = admitted.transaction();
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
        Transaction transaction = starter.forStatement(schema);
        transactions.settlement().admit(plan, transaction);
        errors.setChangedTables(List.of());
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
            RowStatement statement, Admitted admitted, Transaction.@Nullable View view) {
        StatementContext context = contexts.contextOf(admitted, null);
        try {
            return new StatementResult.Query(
                    context,
                    admitted.plan().start(contexts.executionOf(statement, context, false)),
                    view);
        } catch (RuntimeException | Error failure) {
            context.close();
            throw failure;
        }
    }

    /// Counts a restart of the running statement.
    public void noteRestart(QuorateException cause) {
        retries.noteRestart(cause);
    }

    /// Takes the result of a statement that a portal has begun.
    public void noteResult(StatementResult result) {
        if (!block.isInRoutine()) {
            transactions.settlement().noteCount(result.affectedRows(), result.isCountDurable());
        }
    }

    RetryLoop retries() {
        return retries;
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

    public StatementContexts contexts() {
        return contexts;
    }

    public InnerStatements inner() {
        return inner;
    }

    public SchemaStatements ddl() {
        return ddl;
    }

    public Commits commits() {
        return commits;
    }

    public ClientErrors errors() {
        return errors;
    }
}
