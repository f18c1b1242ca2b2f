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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// Chooses the locks on the tables and views that a transaction reads.
///
/// | The transaction | Takes | And a schema change |
/// |---|---|---|
/// | Cannot write: it is READ ONLY, or one query without a volatile function | READ | Ignores it |
/// | May write | ACCESS SHARE | Waits for it and makes it wait, as in PostgreSQL |
///
/// No write may depend on a read that a schema change has outdated. ACCESS SHARE ensures that,
/// except for two kinds of read, which [#beginWriting] checks:
///
/// - The snapshot is older than the lock, as at REPEATABLE READ or in a STABLE function.
/// - The read took READ, and the transaction writes after all. A STABLE function may call a volatile
///   one, and READ ONLY may end with a savepoint.
public final class ReadLocks {
    private final SchemaManager schemas;
    private final SessionLocks locks;
    private final ActiveTransaction active;
    private final long database;

    /// The reads that the next write has to check, by oid.
    private final SequencedMap<Long, Read> unchecked = new LinkedHashMap<>();

    private boolean isWriter;

    /// Whether the client's statement is the whole transaction, and has no volatile function so far.
    private boolean isPlainQuery;

    private Role role = Role.SESSION;

    /// @param relation as the reading statement saw it
    /// @param isLocked whether the statement took ACCESS SHARE
    private record Read(Relation relation, boolean isLocked) {}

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
        if (lock.mode() != TableLockMode.READ || !keepsChangesOut()) {
            return lock.mode();
        }
        LockTag tag = lock.tag();
        return !locks.holds(tag, TableLockMode.ACCESS_SHARE)
                        && (locks.holds(tag, TableLockMode.ALTER)
                                || locks.holds(tag, TableLockMode.ACCESS_EXCLUSIVE))
                ? TableLockMode.READ
                : TableLockMode.ACCESS_SHARE;
    }

    /// Whether the next read locks schema changes out. A leaf leaves that to its root.
    private boolean keepsChangesOut() {
        return isWriter || !(isPlainQuery || role == Role.LEAF || active.isReadOnly());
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
        return new Lock(relation, held == TableLockMode.ACCESS_SHARE ? TableLockMode.READ : held);
    }

    public void setRole(Role newRole) {
        role = newRole;
    }

    /// Begins a statement of the client.
    ///
    /// @param isOnlyPlan whether its transaction consists of one planned statement
    public void beginClientStatement(boolean isOnlyPlan) {
        isPlainQuery = isOnlyPlan;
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
    ///
    /// @param isSnapshotOlder whether the snapshot may precede the locks
    void noteReads(Schema bound, List<Lock> planned, boolean isSnapshotOlder) {
        boolean isLocked = keepsChangesOut();
        if (isWriter || role == Role.LEAF || active.readsPast() || (isLocked && !isSnapshotOlder)) {
            return;
        }
        for (Lock lock : planned) {
            unchecked.computeIfAbsent(
                    lock.table(),
                    oid -> {
                        Relation relation = find(bound.catalog(), oid);
                        return relation == null ? null : new Read(relation, isLocked);
                    });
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

    /// Makes the transaction a writer, before a statement that writes or locks rows, or changes the
    /// schema. Throws SERIALIZATION_FAILURE if a schema change has outdated an earlier read.
    public void beginWriting() {
        if ((active.isReadOnly() && !active.changesStandbySchema()) || active.readsPast()) {
            return;
        }
        if (!unchecked.isEmpty()) {
            checkReads();
        }
        isWriter = true;
    }

    private void checkReads() {
        long waits = locks.waits();
        unchecked.forEach((oid, read) -> {
            if (!read.isLocked()) {
                locks.lock(
                        LockTag.relation(oid),
                        TableLockMode.ACCESS_SHARE,
                        SessionLocks.Scope.TRANSACTION);
            }
        });
        locks.fence();
        Catalog known = schemas.catalog();
        Catalog newest = locks.waits() != waits || mayLackChange(known) ? schemas.reload() : known;
        unchecked.forEach((oid, read) -> {
            if (!isCurrent(read, find(newest, oid))) {
                throw outdated(read.relation());
            }
        });
        // The others stay, because a rollback to a savepoint may release their new locks.
        unchecked.values().removeIf(Read::isLocked);
    }

    /// As [#beginWriting], before a statement is forwarded. Returns false where that might wait.
    public boolean tryBeginWriting() {
        for (Read read : unchecked.values()) {
            if (!read.isLocked()) {
                return false;
            }
        }
        beginWriting();
        return true;
    }

    /// Whether a change of an earlier read may have committed without being announced.
    private boolean mayLackChange(Catalog known) {
        return !schemas.leases().isLeased(known)
                || (known.hasBlockedTables()
                        && unchecked.keySet().stream()
                                .map(known::table)
                                .anyMatch(table -> table != null && table.writesBlocked()));
    }

    /// Whether the relation's name still leads to the rows that were read, apart from ordinary
    /// writes. A materialized view is expected to lag, so a refresh does not count.
    private static boolean isCurrent(Read read, @Nullable Relation newest) {
        Relation seen = read.relation();
        if (newest == null
                || !newest.name().equals(seen.name())
                || !newest.schema().equals(seen.schema())) {
            return false;
        }
        if (seen instanceof TableDescriptor then && newest instanceof TableDescriptor now) {
            // A change that READ has let through may also have updated the rows.
            return now.version() == then.version()
                    || then.query() != null
                    || (keepsRows(then, now)
                            && (read.isLocked() || now.rowsChangedIn() == then.rowsChangedIn()));
        }
        return seen instanceof ViewDescriptor then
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
        return unchecked.size();
    }

    /// Forgets the reads after a savepoint, whose locks are released.
    void rollbackTo(int mark) {
        while (unchecked.size() > mark) {
            unchecked.pollLastEntry();
        }
    }

    void endTransaction() {
        unchecked.clear();
        isWriter = false;
        isPlainQuery = false;
    }
}
