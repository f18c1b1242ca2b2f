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
/// Until it writes, a transaction takes [TableLockMode#READ], which does not conflict with schema changes. Its first write
/// upgrades those locks to ACCESS SHARE, and fails if a schema change has meanwhile outdated what it read. Later reads take
/// ACCESS SHARE at once, as in PostgreSQL.
public final class ReadLocks {
    private final SchemaManager schemas;
    private final SessionLocks locks;
    private final ActiveTransaction active;
    private final long database;

    /// The relations that were read before the first write, by oid, each as its first statement saw it.
    private final SequencedMap<Long, Relation> earlierReads = new LinkedHashMap<>();

    private boolean isWriter;

    /// Whether the client's statement has called a routine that contains a write.
    private boolean expectsWrite;

    ReadLocks(SchemaManager schemas, SessionLocks locks, ActiveTransaction active, long database) {
        this.schemas = schemas;
        this.locks = locks;
        this.active = active;
        this.database = database;
    }

    /// The mode in which the transaction takes a lock of a plan. Under its own exclusive lock ACCESS SHARE would add nothing
    /// but a round trip.
    public TableLockMode modeOf(Lock lock) {
        if (lock.mode() != TableLockMode.READ || !(isWriter || expectsWrite)) {
            return lock.mode();
        }
        LockTag tag = lock.tag();
        return !locks.holds(tag, TableLockMode.ACCESS_SHARE)
                        && (locks.holds(tag, TableLockMode.ALTER)
                                || locks.holds(tag, TableLockMode.ACCESS_EXCLUSIVE))
                ? TableLockMode.READ
                : TableLockMode.ACCESS_SHARE;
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

    /// Makes the rest of the client's statement lock as a writer does, so that a write finds no outdated read.
    public void expectWrite() {
        expectsWrite = !active.isReadOnly();
    }

    void beginClientStatement() {
        expectsWrite = false;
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
        if (isWriter || active.isReadOnly() || active.readsPast()) {
            return;
        }
        long waits = locks.waits();
        locks.upgradeReads(() -> requireReadsCurrent(locks.waits() != waits));
        isWriter = true;
        earlierReads.clear();
    }

    /// As [#beginWriting], but returns false where that might wait.
    public boolean tryBeginWriting() {
        if (!isWriter && locks.hasContendedRead()) {
            return false;
        }
        beginWriting();
        return true;
    }

    private void requireReadsCurrent(boolean hasWaited) {
        if (earlierReads.isEmpty() && !hasWaited) {
            return;
        }
        locks.fence();
        Catalog known = schemas.catalog();
        Catalog newest = hasWaited || mayLackChange(known) ? schemas.reload() : known;
        for (Relation read : earlierReads.values()) {
            if (!isCurrent(read, find(newest, read.oid()))) {
                throw outdated(read);
            }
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
    private static boolean isCurrent(Relation read, @Nullable Relation newest) {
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
    }
}
