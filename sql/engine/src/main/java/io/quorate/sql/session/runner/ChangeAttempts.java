package io.quorate.sql.session.runner;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.ErrorCode.Fault;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.Execution;
import io.quorate.sql.exec.runtime.ExecutionContext;
import io.quorate.sql.exec.spill.HeldRows;
import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.session.runner.Admission.Admitted;
import io.quorate.sql.session.transaction.ActiveTransaction;
import io.quorate.sql.session.transaction.SessionTransaction;
import io.quorate.sql.session.transaction.TransactionCompletion;
import io.quorate.sql.session.transaction.TransactionStarter;
import io.quorate.sql.session.transaction.VisibleSchema;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.internal.Transaction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// The runs of a statement that writes or locks rows.
///
/// At READ COMMITTED it runs again in the same transaction when it meets a newer row. It keeps its locks, so each run gets
/// further. A statement whose [Route] lets it commit by itself begins a new transaction after any other conflict.
final class ChangeAttempts implements Attempts<StatementResult>, Admission.TransactionSource {
    /// In how many transactions a statement runs before its conflict is the client's.
    private static final int TRANSACTIONS_MAX = 64;

    /// How often it is tried without locks if it fails before it has changed a row. Otherwise it has one try.
    private static final int OPTIMISTIC_TRIES = 2;

    /// How often it runs again as a deadlock's victim. A cycle through a lock of its session comes back each time.
    private static final int DEADLOCK_RETRIES = 2;

    private final StatementRunner runner;
    private final ActiveTransaction active;
    private final VisibleSchema visibleSchema;
    private final TransactionStarter starter;
    private final TransactionCompletion completion;
    private final SessionLocks locks;
    private final RowStatement statement;
    private boolean commitsItself;
    private int failedTransactions;
    private int deadlocks;

    /// Runs in the current transaction that met a newer row.
    private int restarts;

    /// The last transaction that the statement had to itself.
    private @Nullable Transaction own;

    private boolean isCommitting;
    private long affectedRows;

    /// The count of the last run that found its rows among durable versions; -1 if there is none.
    private long durableCount = -1;

    ChangeAttempts(
            StatementRunner runner,
            SessionTransaction transactions,
            RowStatement statement,
            boolean commitsItself) {
        this.runner = runner;
        active = transactions.active();
        visibleSchema = transactions.visibleSchema();
        starter = transactions.starter();
        completion = transactions.completion();
        locks = transactions.locks();
        this.statement = statement;
        this.commitsItself = commitsItself;
    }

    @Override
    public StatementResult run() {
        isCommitting = false;
        CompiledPlan last = statement.lastPlan();
        if (failedTransactions + restarts > 0 && last != null && last.callsVolatileRoutine()) {
            // The commit that it conflicted with may have replaced the routine, which no lock
            // shows.
            visibleSchema.reload();
        }
        Admitted admitted =
                runner.contexts().admit(statement, this, failedTransactions + restarts == 0);
        if (commitsItself && admitted.plan().mayRunVolatileRoutine()) {
            runner.sequences().startJournal();
        }
        StatementContext context = runner.contexts().contextOf(admitted, null);
        try {
            ExecutionContext execution =
                    runner.contexts().executionOf(statement, context, commitsItself);
            // The snapshot of a plain INSERT may lack commits from before it began. They must leave
            // no gap in a sequence.
            HeldRows rows =
                    !commitsItself && admitted.plan().forwardability().isPlainInsert()
                            ? runner.sequences()
                                    .puttingBackForRerun(
                                            admitted.schema(),
                                            () -> execute(admitted.plan(), execution))
                            : execute(admitted.plan(), execution);

            RowSource returned = rows.read();
            if (commitsItself) {
                if (admitted.transaction().hasDependencies()) {
                    admitted.plan().contention().noteStillContended();
                }
                isCommitting = true;
                completion.commitAlone();
            }
            runner.retries().settleNotices();
            return new StatementResult.Change(
                    context,
                    returned,
                    affectedRows,
                    isCountDurable(admitted.plan()),
                    commitsItself);
        } catch (RuntimeException | Error failure) {
            context.close();
            throw failure;
        }
    }

    private boolean isCountDurable(CompiledPlan plan) {
        return switch (plan.countBasis()) {
            case KEYS -> true;
            case SNAPSHOT -> affectedRows == durableCount;
            case LOCKED_VALUES -> false;
        };
    }

    private HeldRows execute(CompiledPlan plan, ExecutionContext context) {
        // A snapshot shows no pending version, but kept rows and the transaction's writes may.
        boolean readsDurable = !context.transaction().hasDependencies();
        HeldRows rows = context.workspace().holdRows();
        context.transaction()
                .statement()
                .runRestartable(
                        restarts,
                        () -> {
                            try {
                                affectedRows = change(plan, context, rows);
                                durableCount = readsDurable ? affectedRows : durableCount;
                            } catch (QuorateException error) {
                                // PostgreSQL meets a duplicate before it looks at the next row, or
                                // at a foreign key.
                                if ((error.code().fault() == Fault.DATA
                                                || error.code() == ErrorCode.INSUFFICIENT_PRIVILEGE)
                                        && error.code() != ErrorCode.UNIQUE_VIOLATION) {
                                    context.transaction().statement().checkInserts();
                                }
                                throw error;
                            }
                            context.transaction().statement().checkWrites();
                        });
        return rows;
    }

    /// Returns the number of changed rows.
    private long change(CompiledPlan plan, ExecutionContext context, HeldRows rows) {
        ToLongFunction<ExecutionContext> body = statement.body();
        if (body != null) {
            return body.applyAsLong(context);
        }
        try (Execution execution = plan.start(context)) {
            read(execution, rowsMax(plan), rows);
            return execution.affectedRows();
        }
    }

    /// A statement that changes rows, also inside WITH, always runs to its end.
    private int rowsMax(CompiledPlan plan) {
        return plan.physical().changedTables().isEmpty() ? statement.rowsMax() : 0;
    }

    /// @param rowsMax 0 for all
    private static void read(Execution execution, int rowsMax, HeldRows rows) {
        if (rowsMax > 0) {
            execution.expect(rowsMax);
        }
        for (long count = 0; rowsMax == 0 || count < rowsMax; count++) {
            @Nullable Object[] row = execution.next();
            if (row == null) {
                return;
            }
            rows.add(row);
        }
    }

    @Override
    public boolean retryAfter(QuorateException error) {
        return switch (Restart.of(error)) {
            case NEWER_ROW, STALE_PLAN -> restartWithLocks() || restartTransaction(true);
            case NEEDS_SESSION_TRANSACTION -> moveToSessionTransaction();
            // These are for a COPY, a DDL statement or a gateway around this statement.
            case STALE_PARTITION, STALE_CATALOG, NEEDS_GATEWAY, NEEDS_LEADER, NEEDS_SESSION ->
                    restartTransaction(false);
            case null ->
                    restartTransaction(
                            error.code() == ErrorCode.SERIALIZATION_FAILURE
                                    || (error.code() == ErrorCode.DEADLOCK_DETECTED
                                            && ++deadlocks <= DEADLOCK_RETRIES));
        };
    }

    /// Prepares another run in the same transaction, which keeps the row locks of this one. False if the statement's own
    /// transaction has no locks to keep, or has ended in its commit.
    private boolean restartWithLocks() {
        if (commitsItself && (isOptimistic() || isCommitting)) {
            return false;
        }
        restarts++;
        return true;
    }

    private boolean isOptimistic() {
        Transaction transaction = active.current();
        return transaction != null && transaction.isOptimistic();
    }

    /// Prepares another run in the session's transaction, where later runs of the plan then begin.
    private boolean moveToSessionTransaction() {
        if (!commitsItself) {
            return false;
        }
        completion.abandonAlone();
        // Nothing conflicted, so the client expects no gap in its sequences.
        runner.sequences().putBack(runner.sequences().endJournal(), visibleSchema.schema());
        runner.sequences().startJournal();
        statement.note(Fact.NEEDS_SESSION_TRANSACTION);
        commitsItself = false;
        restarts = 0;
        Check.present(statement.lastPlan(), "it has run")
                .contention()
                .noteNeedsSessionTransaction();
        return true;
    }

    /// Rolls back the statement's own transaction, if it has one. True if the statement is to run in a new one.
    private boolean restartTransaction(boolean isConflict) {
        if (!commitsItself) {
            return false;
        }
        boolean isOptimistic = isOptimistic();
        completion.abandonAlone();
        // Another run would take as long, and hold garbage collection back again.
        boolean hasExpired = own != null && own.hasExpired();
        if (!isConflict || hasExpired || ++failedTransactions >= TRANSACTIONS_MAX) {
            return false;
        }
        CompiledPlan plan = statement.lastPlan();
        if (plan != null && isOptimistic && affectedRows == 1) {
            plan.contention().noteConflict();
        }
        statement.noteIf(
                affectedRows > 0 || failedTransactions >= OPTIMISTIC_TRIES, Fact.CONTENDED);
        restarts = 0;
        locks.rollbackTo(0);
        return true;
    }

    @Override
    public Transaction open(Schema schema, CompiledPlan plan) {
        Route route = runner.route(statement, plan);
        // A new plan may have another route, which applies unless a transaction is under way.
        commitsItself &= restarts > 0 || route.commitsItself();
        if (!commitsItself || restarts > 0) {
            return starter.forStatement(schema);
        }
        boolean isOptimistic = route.locks().is(Route.Locks.AT_COMMIT);
        if (!isOptimistic) {
            plan.contention().noteLockingRun();
        }
        Transaction transaction =
                starter.beginAlone(isOptimistic ? LockMode.OPTIMISTIC : active.lockMode());
        own = transaction;
        // Every commit needs this timestamp. Drawn now, it also confirms the schema lease.
        transaction.statement().readTimestamp();
        return transaction;
    }

    @Override
    public void refused() {
        if (commitsItself && restarts == 0) {
            completion.abandonAlone();
        }
    }
}
