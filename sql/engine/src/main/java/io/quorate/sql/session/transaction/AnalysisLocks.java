package io.quorate.sql.session.transaction;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.NestedTables.Lock;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.lock.model.TableLockMode;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Repeats the analysis of a statement after it has waited for the relations that it names.
///
/// PostgreSQL locks a relation before it reads its definition. Here a statement is analysed first,
/// and its run takes the locks and plans it again. That is too late in two cases:
///
/// - The analysis fails, perhaps for want of a column that an open schema change adds.
/// - Something relies on the analysis before the run: a client on the types of parameters and
///   columns, or a routine on the columns of its cursor.
///
/// No message is sent while the relations are uncontended. A query that cannot write still waits
/// for no schema change.
public final class AnalysisLocks {
    private final ActiveTransaction active;
    private final TransactionBlock block;
    private final VisibleSchema visibleSchema;
    private final TransactionStarter starter;
    private final SchemaGuard guard;
    private final SessionLocks locks;

    /// The last failed analysis, until [#awaitAfter] takes it.
    private @Nullable Failure failure;

    private record Failure(
            QuorateException error, Schema schema, List<Long> relations, boolean writes) {}

    AnalysisLocks(
            ActiveTransaction active,
            TransactionBlock block,
            VisibleSchema visibleSchema,
            TransactionStarter starter,
            SchemaGuard guard,
            SessionLocks locks) {
        this.active = active;
        this.block = block;
        this.visibleSchema = visibleSchema;
        this.starter = starter;
        this.guard = guard;
        this.locks = locks;
    }

    /// Analyses a statement that runs later, and locks its relations until the transaction ends.
    ///
    /// @param planOf returns null for a statement without a plan
    public <T> T lockPrepared(Supplier<T> analysis, Function<T, @Nullable CompiledPlan> planOf) {
        return repeat(
                analysis,
                result -> {
                    CompiledPlan plan = planOf.apply(result);
                    return plan == null ? List.of() : plan.locks().named();
                },
                result -> {
                    CompiledPlan plan = planOf.apply(result);
                    return plan == null
                            || plan.physical().writes()
                            || plan.callsVolatileFunction()
                            || !mayBeWholeTransaction();
                });
    }

    /// Analyses a statement of a routine, and locks its relations if one of them is contended.
    ///
    /// @param isDescribed whether the routine keeps the statement's columns, which always takes locks
    public <T> T lockInRoutine(
            Supplier<T> analysis, Function<T, List<Lock>> locksOf, boolean isDescribed) {
        return repeat(
                analysis,
                result -> {
                    List<Lock> named = locksOf.apply(result);
                    return isDescribed || isAnyContended(named) ? named : List.of();
                },
                _ -> true);
    }

    /// @param mayWrite whether the statement's transaction may write, now or later
    private <T> T repeat(
            Supplier<T> analysis, Function<T, List<Lock>> locksOf, Predicate<T> mayWrite) {
        int mark = locks.mark();
        for (boolean isFirstTry = true; ; isFirstTry = false) {
            long version = visibleSchema.schema().version();
            T result = retrying(analysis);
            List<Lock> named = followsChanges() ? locksOf.apply(result) : List.of();
            if (!isFirstTry) {
                // A name may have passed to another relation.
                locks.releaseSince(
                        mark, (table, mode) -> !named.contains(ReadLocks.asPlanned(table, mode)));
            }
            if (named.isEmpty()) {
                return result;
            }
            long waits = locks.waits();
            lockAll(named, mayWrite.test(result));
            boolean hasWaited = guard.catchUpAfter(waits);
            if (!(isFirstTry || hasWaited) || visibleSchema.schema().version() == version) {
                return result;
            }
            Cancellation.check();
        }
    }

    private void lockAll(List<Lock> named, boolean mayWrite) {
        boolean writes = false;
        for (int i = 0; i < named.size(); i++) {
            writes |= named.get(i).mode() != TableLockMode.READ;
        }
        if (writes ? active.isReadOnly() : starter.mayReadStale()) {
            return;
        }
        for (int i = 0; i < named.size(); i++) {
            lock(named.get(i), mayWrite);
        }
    }

    /// Waits for a lock. READ keeps no schema change out, so it is taken only behind a LOCK TABLE.
    private void lock(Lock lock, boolean mayWrite) {
        if (mayWrite && guard.readLocks().modeOf(lock) != TableLockMode.READ) {
            guard.lock(lock);
        } else if (locks.isContended(lock.tag(), TableLockMode.READ)) {
            locks.lock(lock.tag(), TableLockMode.READ, SessionLocks.Scope.TRANSACTION);
        }
    }

    /// Runs an analysis, again whenever [#awaitAfter] says that it may now succeed.
    public <T> T retrying(Supplier<T> analysis) {
        while (true) {
            try {
                return analysis.get();
            } catch (QuorateException error) {
                if (!awaitAfter(error)) {
                    throw error;
                }
            }
        }
    }

    /// Records the error of an analysis for [#awaitAfter], and returns it.
    ///
    /// @param relations the oids of the tables and views that the statement has named so far
    /// @param writes whether the statement changes or locks rows
    public QuorateException noteFailure(
            QuorateException error, Schema schema, List<Long> relations, boolean writes) {
        failure = new Failure(error, schema, relations, writes);
        return error;
    }

    /// Waits for the contended relations of a failed analysis, and keeps no lock. Returns whether
    /// the schema has changed, so that another analysis may succeed. Returns false at once for an
    /// error that [#noteFailure] has not recorded.
    @SuppressWarnings("ReferenceEquality") // An equal error may come from a statement's run.
    public boolean awaitAfter(QuorateException error) {
        Failure failed = failure;
        failure = null;
        if (failed == null || failed.error() != error || !followsChanges()) {
            return false;
        }
        Cancellation.check();
        boolean writes = failed.writes() && !active.isReadOnly();
        if (!writes && starter.mayReadStale()) {
            return false;
        }
        int mark = locks.mark();
        long waits = locks.waits();
        for (long oid : failed.relations()) {
            Lock lock = new Lock(oid, writes ? TableLockMode.ROW_EXCLUSIVE : TableLockMode.READ);
            if (!isContended(lock)) {
                continue;
            }
            if (starter.isDelegate()) {
                throw Restart.NEEDS_GATEWAY.error();
            }
            lock(lock, writes || !mayBeWholeTransaction());
            locks.rollbackTo(mark);
        }
        boolean hasWaited = guard.catchUpAfter(waits);
        Schema then = failed.schema();
        Schema now = visibleSchema.schema();
        return now.version() > then.version()
                && (hasWaited
                        || failed.relations().stream()
                                .anyMatch(oid ->
                                        !Objects.equals(then.relation(oid), now.relation(oid))));
    }

    private boolean isAnyContended(List<Lock> named) {
        for (int i = 0; i < named.size(); i++) {
            if (isContended(named.get(i))) {
                return true;
            }
        }
        return false;
    }

    private boolean isContended(Lock lock) {
        TableLockMode mode =
                lock.mode() == TableLockMode.READ ? TableLockMode.ACCESS_SHARE : lock.mode();
        return locks.isContended(lock.tag(), mode);
    }

    /// Whether the next statement may be the only one of its transaction.
    private boolean mayBeWholeTransaction() {
        return block.isFresh() && !block.isInBlock();
    }

    /// Whether an analysis after a wait would see what the lock's holder has committed.
    private boolean followsChanges() {
        return visibleSchema.isNewest() && !active.readsPast();
    }
}
