package io.quorate.sql.session.runner;

import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.exec.DeferredChecker;
import io.quorate.sql.exec.constraint.CheckReplanner;
import io.quorate.sql.exec.constraint.ConstraintChecks;
import io.quorate.sql.lock.model.TableLockMode;
import io.quorate.sql.nested.TriggerHost;
import io.quorate.sql.session.transaction.SessionTransaction;
import io.quorate.sql.session.transaction.UndoLog;
import io.quorate.sql.session.transaction.VisibleSchema;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.internal.Transaction;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Commits a session's transaction, and runs the deferred checks and triggers that precede that.
public final class Commits {
    private static final @Nullable Object[] NO_PARAMETERS = {};

    /// How often deferred checks run before their conflict is the client's.
    private static final int CHECK_TRIES = 100;

    private final SessionTransaction transactions;
    private final CheckReplanner.Planning planning;
    private final StatementContexts contexts;
    private final RetryLoop retries;
    private final ClientErrors errors;
    private final VisibleSchema visibleSchema;

    Commits(
            SessionTransaction transactions,
            CheckReplanner.Planning planning,
            StatementContexts contexts,
            RetryLoop retries,
            ClientErrors errors) {
        this.transactions = transactions;
        this.planning = planning;
        this.contexts = contexts;
        this.retries = retries;
        this.errors = errors;
        visibleSchema = transactions.visibleSchema();
    }

    /// Commits the session's transaction. False if it had failed, and so was rolled back.
    public boolean commit() {
        return transactions
                .completion()
                .commit(() -> {
                    try {
                        runDeferred(true);
                    } catch (QuorateException error) {
                        throw errors.unlessLockLost(error);
                    }
                    checkOptimisticLocks();
                });
    }

    /// In optimistic mode the prewrites check the row locks, but a transaction without writes sends none. Its client relies
    /// only on those of locking clauses, and not on the lock of a row that a change has skipped.
    private void checkOptimisticLocks() {
        Transaction open = transactions.active().current();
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
        StatementContext parent = contexts.beginUtility();
        transactions
                .deferred()
                .run(
                        isCommit,
                        this::checkDeferred,
                        (call, role) -> {
                            Schema schema = visibleSchema.schema();
                            if (schema.tableWithPart(call.trigger().oid()) != null) {
                                ((TriggerHost) contexts.child(parent, schema).calls())
                                        .fireDeferred(call, role);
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
        StatementContext parent = contexts.beginUtility();
        retries.run(
                UndoLog.Scope.ROW_RETRY,
                new Attempts<Boolean>() {
                    private int tries;

                    @Override
                    public Boolean run() {
                        Schema schema = visibleSchema.schema();
                        StatementContext context = contexts.child(parent, schema);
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
}
