package io.quorate.sql.session.transaction;

import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.NestedTables.Lock;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.lock.model.LockTag;
import io.quorate.sql.lock.model.TableLockMode;
import io.quorate.txn.api.Isolation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// Chooses the locks on the tables and views that a transaction reads.
///
/// | The transaction | Takes | And a schema change |
/// |---|---|---|
/// | Cannot write: it is READ ONLY, or one query without a volatile function | READ | Ignores it |
/// | May still write | TIMED_SHARE | Waits for it and makes it wait, up to `ddl_read_wait` |
/// | Has written | ACCESS SHARE | Waits for it and makes it wait, as in PostgreSQL |
///
/// Safety does not rest on the timed wait. The first write upgrades the locks of the earlier reads,
/// and fails if a schema change has meanwhile outdated one of those reads.
///
/// A change that already waits at the first write may hold what the transaction needs next. So the
/// lock in its way becomes YIELDING_SHARE, which the change passes in a deadlock, and the commit
/// repeats the upgrade and the check for that lock. If the transaction also writes to that table, the
/// change cannot pass. The transaction is then the victim of their deadlock, whatever its age.
public final class ReadLocks {
    private final SchemaManager schemas;
    private final SessionLocks locks;
    private final ActiveTransaction active;
    private final long database;

    /// The relations that were read before the first write, by oid, each as its first statement saw it.
    private final SequencedMap<Long, Relation> earlierReads = new LinkedHashMap<>();

    private boolean isWriter;

    /// Whether the transaction holds or has held a YIELDING_SHARE lock.
    private boolean hasYieldingLock;

    /// Whether the client's statement is the whole transaction, and has no volatile function so far.
    private boolean isPlainQuery;

    /// Whether the transaction has given up a wait for a schema change. It then waits for no other.
    private boolean hasGivenUp;

    /// Whether the client's statement has written in an earlier transaction of its own.
    private boolean hasStatementWritten;

    private Role role = Role.SESSION;

    /// Where the client's statement began; null unless it may [run again][#allowRestart].
    private @Nullable RestartPoint restartPoint;

    private record RestartPoint(int reads, int locks, UndoLog.Mark state) {}

    /// Whose statements the session runs.
    public enum Role {
        SESSION,
        /// Those of another session's transaction, which holds the locks that count.
        LEAF,
        /// One statement of another session, with its commit.
        WHOLE
    }

    ReadLocks(SchemaManager schemas, SessionLocks locks, ActiveTransaction active, long database) {
        this.schemas = schemas;
        this.locks = locks;
        this.active = active;
        this.database = database;
    }

    /// The mode in which the transaction takes a lock of a plan. Under its own exclusive lock ACCESS SHARE would add nothing
    /// but a round trip.
    public TableLockMode modeOf(Lock lock) {
        if (lock.mode() != TableLockMode.READ || !(locksAsWriter() || takesTimedLocks())) {
            return lock.mode();
        }
        LockTag tag = lock.tag();
        if (hasYieldingLock && locks.holds(tag, TableLockMode.YIELDING_SHARE)) {
            return TableLockMode.YIELDING_SHARE;
        }
        TableLockMode shared =
                locksAsWriter() ? TableLockMode.ACCESS_SHARE : TableLockMode.TIMED_SHARE;
        return !locks.holds(tag, shared)
                        && (locks.holds(tag, TableLockMode.ALTER)
                                || locks.holds(tag, TableLockMode.ACCESS_EXCLUSIVE))
                ? TableLockMode.READ
                : shared;
    }

    private boolean locksAsWriter() {
        return isWriter || (hasStatementWritten && !active.isReadOnly());
    }

    private boolean takesTimedLocks() {
        return !isPlainQuery
                && !hasGivenUp
                && role != Role.LEAF
                && !active.isReadOnly()
                && active.awaitsSchemaChanges();
    }

    /// Waits for a lock of a plan.
    void lock(Lock lock) {
        TableLockMode mode = modeOf(lock);
        if (mode != TableLockMode.TIMED_SHARE) {
            locks.lock(lock.tag(), mode, SessionLocks.Scope.TRANSACTION);
        } else if (!locks.lockTimed(lock.tag())) {
            hasGivenUp = true;
            locks.lock(lock.tag(), TableLockMode.READ, SessionLocks.Scope.TRANSACTION);
        }
    }

    /// Takes the locks of a forwarded statement. False at the first contended table, which is left to the gateway's own run, so that
    /// the lock's host is asked only once.
    public boolean tryLockUncontended(List<Lock> wanted) {
        for (Lock lock : wanted) {
            TableLockMode mode = modeOf(lock);
            if ((!locks.holds(lock.tag(), mode) && locks.isContended(lock.tag(), mode))
                    || !locks.tryLock(lock.tag(), mode, SessionLocks.Scope.TRANSACTION)) {
                return false;
            }
        }
        return true;
    }

    /// The lock of a plan that a held lock stands for.
    public static Lock asPlanned(long relation, TableLockMode held) {
        boolean isOfRead =
                held.isOfReader()
                        || held == TableLockMode.ACCESS_SHARE
                        || held == TableLockMode.YIELDING_SHARE;
        return new Lock(relation, isOfRead ? TableLockMode.READ : held);
    }

    public void setRole(Role newRole) {
        role = newRole;
    }

    /// Begins a statement of the client.
    ///
    /// @param isOnlyPlan whether its transaction consists of one planned statement
    public void beginClientStatement(boolean isOnlyPlan) {
        isPlainQuery = isOnlyPlan;
        hasStatementWritten = false;
        restartPoint = null;
    }

    /// Notes that a procedure is about to end its transaction. The statement cannot run again
    /// afterwards, so once it has written, its later transactions lock their reads as writers do.
    public void beforeEndInProcedure() {
        hasStatementWritten |= isWriter;
    }

    /// Lets the client's statement run again if its routines write after an outdated read of its
    /// own. That ends with the statement, or with a COMMIT inside it.
    public void allowRestart(UndoLog undo) {
        if (!isWriter && !active.isReadOnly() && active.isolation() == Isolation.READ_COMMITTED) {
            restartPoint =
                    new RestartPoint(mark(), locks.mark(), undo.mark(UndoLog.Scope.ROW_RETRY));
        }
    }

    /// Undoes the client's statement after [Restart#OUTDATED_READ]. False after any other error.
    public boolean undoAfter(QuorateException error) {
        RestartPoint point = restartPoint;
        if (point == null || Restart.of(error) != Restart.OUTDATED_READ) {
            return false;
        }
        point.state().restore();
        locks.rollbackTo(point.locks());
        rollbackTo(point.reads());
        return true;
    }

    /// Whether the session runs another session's statement as a whole transaction.
    public boolean runsWhole() {
        return role == Role.WHOLE;
    }

    /// Notes a plan before its locks are taken. A volatile function may write, or may store what the
    /// statement reads in a sequence.
    public void notePlan(CompiledPlan plan) {
        isPlainQuery &= !plan.callsVolatileFunction();
    }

    /// Records the reads of a statement that holds these locks, and whose snapshot has the relations of `bound`.
    public void noteReads(Schema bound, List<Lock> planned) {
        if (isWriter || active.readsPast()) {
            return;
        }
        for (Lock lock : planned) {
            earlierReads.computeIfAbsent(lock.table(), oid -> find(bound.catalog(), oid));
        }
    }

    /// Throws if a writer's snapshot is older than its lock, and a table has been dropped, truncated or
    /// rewritten in between. At READ COMMITTED the snapshot is that of a calling statement, which runs again if it can.
    void requireCurrentStorage(List<TableDescriptor> tables) {
        if (!isWriter || active.readsPast()) {
            return;
        }
        for (TableDescriptor table : tables) {
            TableDescriptor now = schemas.catalog().table(table.oid());
            if (table.query() == null && (now == null || !sharesStorage(table, now))) {
                throw active.isolation() == Isolation.READ_COMMITTED
                        ? Restart.STALE_PLAN.error(
                                "table \""
                                        + table.name()
                                        + "\" has changed while the statement ran")
                        : outdated(table);
            }
        }
    }

    /// Makes the transaction a writer, before a statement that writes or locks rows, or changes the schema. Waits for open
    /// schema changes of the relations that it has read, and throws SERIALIZATION_FAILURE if one has outdated a read.
    public void beginWriting() {
        if (isWriter
                || (active.isReadOnly() && !active.changesStandbySchema())
                || active.readsPast()) {
            return;
        }
        long waits = locks.waits();
        locks.upgradeReads(
                tag -> tag instanceof LockTag.Relation(long oid) && earlierReads.containsKey(oid),
                () -> requireCurrent(earlierReads.values(), locks.waits() != waits));
        isWriter = true;
        restartPoint = null;
        hasYieldingLock = !yieldingReads().isEmpty();
        if (hasYieldingLock) {
            locks.setPreferredVictim(true);
        } else {
            earlierReads.clear();
        }
    }

    /// Throws SERIALIZATION_FAILURE if a schema change has passed a YIELDING_SHARE lock, and has
    /// outdated its read. No change passes afterwards.
    void beforeCommit() {
        if (hasYieldingLock) {
            List<Relation> reads = yieldingReads();
            long waits = locks.waits();
            locks.upgradeYielding(() -> requireCurrent(reads, locks.waits() != waits));
        }
    }

    private List<Relation> yieldingReads() {
        List<Relation> reads = new ArrayList<>(0);
        for (Relation read : earlierReads.values()) {
            if (locks.holds(LockTag.relation(read.oid()), TableLockMode.YIELDING_SHARE)) {
                reads.add(read);
            }
        }
        return reads;
    }

    /// As [#beginWriting], before a statement is forwarded. Returns false where that might wait, or
    /// if the transaction is the preferred victim of deadlocks, which a delegate would not know.
    public boolean tryBeginWriting() {
        if (!isWriter && locks.hasContendedRead()) {
            return false;
        }
        beginWriting();
        return !hasYieldingLock;
    }

    private void requireCurrent(Collection<Relation> reads, boolean hasWaited) {
        if (reads.isEmpty() && !hasWaited) {
            return;
        }
        locks.fence();
        Catalog known = schemas.catalog();
        Catalog newest = hasWaited || mayLackChange(known) ? schemas.reload() : known;
        int earlier = 0;
        for (Relation read : reads) {
            if (!isCurrent(read, find(newest, read.oid()))) {
                // The reads are in their order, so all outdated ones then belong to the statement.
                boolean isOfStatement = restartPoint != null && earlier >= restartPoint.reads();
                throw isOfStatement ? Restart.OUTDATED_READ.mark(outdated(read)) : outdated(read);
            }
            earlier++;
        }
    }

    /// Whether a change of an earlier read may have committed without being announced.
    private boolean mayLackChange(Catalog known) {
        return !schemas.leases().isLeased(known)
                || (known.hasBlockedTables()
                        && earlierReads.keySet().stream()
                                .map(known::table)
                                .anyMatch(table -> table != null && table.writesBlocked()));
    }

    /// Whether the relation's name still leads to the rows that were read, apart from ordinary writes. A materialized view is
    /// expected to lag, so a refresh does not count.
    static boolean isCurrent(Relation read, @Nullable Relation newest) {
        if (newest == null
                || !newest.name().equals(read.name())
                || !newest.schema().equals(read.schema())) {
            return false;
        }
        if (read instanceof TableDescriptor then && newest instanceof TableDescriptor now) {
            return now.version() == then.version() || then.query() != null || keepsRows(then, now);
        }
        return read instanceof ViewDescriptor then
                && newest instanceof ViewDescriptor now
                && now.query().equals(then.query());
    }

    private static boolean keepsRows(TableDescriptor then, TableDescriptor now) {
        for (ColumnDescriptor column : then.visibleColumns()) {
            ColumnDescriptor named = now.column(column.name());
            if (named != null && named.id() != column.id()) {
                return false;
            }
        }
        return sharesStorage(then, now)
                && now.rowsChangedIn() == then.rowsChangedIn()
                && now.inheritance().parents().containsAll(then.inheritance().parents());
    }

    /// Whether the table was neither truncated nor rewritten in between.
    private static boolean sharesStorage(TableDescriptor then, TableDescriptor now) {
        return now.primary().storage() == then.primary().storage()
                && now.primary().keyId() == then.primary().keyId();
    }

    /// Null for a temporary relation.
    private @Nullable Relation find(Catalog catalog, long oid) {
        TableDescriptor table = catalog.table(oid);
        return table != null ? table : catalog.objects(database).views().get(oid);
    }

    private static QuorateException outdated(Relation read) {
        return SchemaPin.schemaChanged()
                .withDetail(
                        "The transaction writes, and its read of \""
                                + read.name()
                                + "\" is outdated.");
    }

    int mark() {
        return earlierReads.size();
    }

    /// Forgets the reads after a savepoint, whose locks are released.
    void rollbackTo(int mark) {
        while (earlierReads.size() > mark) {
            earlierReads.pollLastEntry();
        }
    }

    void endTransaction() {
        earlierReads.clear();
        isWriter = false;
        isPlainQuery = false;
        if (hasYieldingLock) {
            locks.setPreferredVictim(false);
        }
        hasYieldingLock = false;
        restartPoint = null;
        hasGivenUp = false;
    }
}
