package io.quorate.sql.session.runner;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.NestedTables.Lock;
import io.quorate.sql.exec.PlanLocks;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.lock.model.TableLockMode;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.session.transaction.ActiveTransaction;
import io.quorate.sql.session.transaction.AnalysisLocks;
import io.quorate.sql.session.transaction.SchemaGuard;
import io.quorate.sql.session.transaction.SessionTransaction;
import io.quorate.sql.session.transaction.TransactionStarter;
import io.quorate.sql.session.transaction.VisibleSchema;
import io.quorate.txn.internal.Transaction;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Brings a statement to the point where it may run: planned, with its table locks, in a transaction, and with a plan that
/// is valid at its snapshot. Each step may show that the schema has changed; then all begins again.
final class Admission {
    /// How often a statement gives its locks up before it keeps them while it waits, so that it cannot starve.
    private static final int RELEASES_MAX = 8;

    private final ActiveTransaction active;
    private final VisibleSchema visibleSchema;
    private final TransactionStarter starter;
    private final SchemaGuard guard;
    private final AnalysisLocks analysis;
    private final SessionLocks locks;
    private final Router router;

    /// Gives a statement its transaction.
    interface TransactionSource {
        /// Begins a statement there, with a snapshot that is not older than the schema.
        Transaction open(Schema schema, CompiledPlan plan);

        /// The plan was not valid at that snapshot, and [#open] follows again.
        void refused();
    }

    record Admitted(
            Schema schema, CompiledPlan plan, Transaction transaction, boolean canRestart) {}

    Admission(SessionTransaction transactions, Router router) {
        this.router = router;
        active = transactions.active();
        visibleSchema = transactions.visibleSchema();
        starter = transactions.starter();
        guard = transactions.guard();
        analysis = transactions.analysis();
        locks = transactions.locks();
    }

    /// The session's transaction.
    TransactionSource inSession() {
        return new TransactionSource() {
            @Override
            public Transaction open(Schema schema, CompiledPlan plan) {
                return starter.forStatement(schema);
            }

            @Override
            public void refused() {
                // The next statement in the transaction takes a new snapshot, or finds the schema
                // of the old one.
            }
        };
    }

    /// @param isFirstRun whether the statement may have been bound before it began, against a schema that is outdated
    Admitted admit(RowStatement statement, TransactionSource source, boolean isFirstRun) {
        int mark = locks.mark();
        for (boolean isFirstTry = isFirstRun; ; isFirstTry = false) {
            long waits = locks.waits();
            Schema schema = lockTables(statement);
            CompiledPlan plan = statement.planFor(schema);
            Transaction transaction = source.open(schema, plan);
            if (locks.waits() != waits && statement.canRestart() && !transaction.isOptimistic()) {
                releaseReferenced(plan.locks(), mark);
            }
            boolean isFresh = statement.has(Fact.HAS_FRESH_TIMESTAMP);
            // A delegate's transaction may be optimistic although its session is not.
            if (router.route(statement, plan).view().is(Route.View.RECENT)
                    && isFirstTry
                    && (isFresh || !transaction.isOptimistic())) {
                locks.fence();
                transaction.statement().acceptRecentSnapshot(isFresh);
            }
            if (guard.admit(schema, plan, transaction, isFirstTry)) {
                transaction.statement().setPlanCheck(guard.planCheck(schema, plan, transaction));
                return new Admitted(schema, plan, transaction, statement.canRestart());
            }
            if (visibleSchema.schema() == schema && guard.mustAdvance(schema, plan)) {
                locks.rollbackTo(mark);
                guard.advance(transaction);
            }
            source.refused();
            Cancellation.check();
        }
    }

    /// Returns the schema of the plan whose locks are held. If a table was being changed, it is the one after the change.
    ///
    /// The relations that the statement names are awaited in PostgreSQL's order. For any other, the statement first gives up
    /// the locks that it has taken: a migration may lock partitions in any order, and without their parent.
    Schema lockTables(RowStatement statement) {
        int mark = locks.mark();
        int releases = 0;
        Lock first = null;
        while (true) {
            Schema schema = visibleSchema.schema();
            CompiledPlan plan;
            try {
                plan = statement.planFor(schema);
            } catch (QuorateException error) {
                if (analysis.awaitAfter(error)) {
                    continue;
                }
                throw error;
            }
            if (active.readsPast()) {
                return schema;
            }
            long waits = locks.waits();
            guard.readLocks().notePlan(plan);
            if (plan.physical().writes()) {
                guard.readLocks().beginWriting();
            }
            List<Lock> named = plan.locks().named();
            if (first != null && !named.contains(first)) {
                // Another relation has taken the name.
                locks.rollbackTo(mark);
            }
            first = named.isEmpty() ? null : named.getFirst();

            Lock refused = take(plan.locks(), statement.canRestart(), releases == 0);
            if (refused != null) {
                if (++releases <= RELEASES_MAX) {
                    locks.rollbackTo(mark);
                }
                guard.lock(refused);
            } else {
                awaitReferenced(plan);
                // PostgreSQL computes a row before it locks it, so it holds none while it waits
                // here.
                lockIfContended(plan.locks().ofSequences(statement.parameters()));
            }
            boolean hasChanged = guard.catchUpAfter(waits) && visibleSchema.schema() != schema;
            if (refused == null && !hasChanged && guard.awaitWritable(plan.physical())) {
                return schema;
            }
            Cancellation.check();
        }
    }

    /// A plain INSERT checks its foreign keys for every row. By waiting for their tables now it avoids a second run, which
    /// would skip sequence values. One that may find no row must not wait, since that could close a cycle.
    private void awaitReferenced(CompiledPlan plan) {
        if (plan.physical().root() instanceof PlanNode.Insert insert
                && insert.conflict() == null
                && hasRows(insert.input())) {
            lockIfContended(plan.locks().ofForeignKeys());
        }
    }

    private static boolean hasRows(PlanNode source) {
        return source instanceof PlanNode.Project project
                ? hasRows(project.input())
                : source instanceof PlanNode.Values values && !values.tuples().isEmpty();
    }

    /// Releases the locks of [#awaitReferenced] until the checks run. The statement may first wait for a key whose holder
    /// goes on to alter one of those tables.
    private void releaseReferenced(PlanLocks wanted, int mark) {
        locks.releaseSince(
                mark,
                (table, mode) -> {
                    Lock lock = new Lock(table, mode);
                    return wanted.ofForeignKeys().contains(lock)
                            && !wanted.named().contains(lock)
                            && !wanted.implied().contains(lock)
                            && mode == TableLockMode.ROW_SHARE;
                });
    }

    private void lockIfContended(List<Lock> wanted) {
        for (int i = 0; i < wanted.size(); i++) {
            lockIfContended(wanted.get(i));
        }
    }

    private void lockIfContended(Lock lock) {
        if (locks.isContended(lock.tag(), lock.mode())) {
            guard.lock(lock);
        }
    }

    /// Returns the first lock that it cannot take without waiting out of turn; null if it holds all.
    private @Nullable Lock take(PlanLocks wanted, boolean locksKeysOnDemand, boolean isInTurn) {
        Lock refused = null;
        if (isInTurn) {
            List<Lock> named = wanted.named();
            for (int i = 0; i < named.size(); i++) {
                guard.lock(named.get(i));
            }
            for (long oid : wanted.routers()) {
                lockIfContended(new Lock(oid, TableLockMode.ROW_EXCLUSIVE));
            }
        } else {
            refused = tryLock(wanted.named());
        }
        if (refused == null) {
            refused = tryLock(wanted.implied());
        }
        return refused != null || locksKeysOnDemand ? refused : tryLock(wanted.ofForeignKeys());
    }

    private @Nullable Lock tryLock(List<Lock> wanted) {
        for (int i = 0; i < wanted.size(); i++) {
            if (!guard.tryLock(wanted.get(i))) {
                return wanted.get(i);
            }
        }
        return null;
    }
}
