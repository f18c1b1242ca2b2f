package io.quorate.sql.session.transaction;

import io.quorate.common.internal.PersistentTreeMap;
import io.quorate.common.internal.PersistentTreeMap.Change;
import io.quorate.region.api.KeyRange;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaObjects;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.lock.model.LockTag;
import io.quorate.sql.lock.model.TableLockMode;
import io.quorate.sql.row.Keys;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The schema of a transaction that keeps its snapshot.
///
/// Its statements are bound against the catalog of the snapshot. A write must not use an outdated definition, so the
/// transaction then advances to the newest catalog, which PostgreSQL always uses. Its rows remain those of the snapshot.
final class SnapshotSchema {
    private final SchemaManager schemas;
    private final SessionLocks locks;
    private final long database;

    /// The routines that the client's statement has called, by oid.
    private final Map<Long, RoutineDescriptor> called = new HashMap<>();

    /// The tables that are newer than the snapshot, and have no keys in it.
    private final Set<Long> empty = new HashSet<>();

    /// Provisional until it is confirmed.
    private Catalog ofSnapshot;

    private boolean isConfirmed;

    /// Whether [#ofSnapshot] was read at the snapshot. One that is only leased may be a version behind.
    private boolean isExact;

    private @Nullable Advanced advanced;

    private record Advanced(Catalog catalog, Timestamp snapshot) {}

    SnapshotSchema(
            SchemaManager schemas,
            SessionLocks locks,
            long database,
            Catalog ofSnapshot,
            boolean isConfirmed) {
        this.schemas = schemas;
        this.locks = locks;
        this.database = database;
        this.ofSnapshot = ofSnapshot;
        this.isConfirmed = isConfirmed;
        this.isExact = isConfirmed;
    }

    /// The catalog to bind statements against.
    Catalog catalog() {
        return advanced == null ? ofSnapshot : advanced.catalog();
    }

    boolean hasAdvanced() {
        return advanced != null;
    }

    /// Takes the snapshot, and finds its catalog.
    void confirm(Transaction transaction) {
        if (isConfirmed) {
            return;
        }
        transaction.statement().readTimestamp();
        if (!schemas.leases().isLeased(ofSnapshot) || schemas.mayHaveBlockedTables(ofSnapshot)) {
            load(transaction);
        }
        isConfirmed = true;
    }

    /// After [#confirm], for a statement that uses views. No write block announces their changes.
    ///
    /// @param areLocked whether a schema change may hold one of them
    void confirmViews(Transaction transaction, boolean areLocked) {
        if (!isExact && advanced == null && (areLocked || !schemas.leases().isLeased(ofSnapshot))) {
            load(transaction);
        }
    }

    private void load(Transaction transaction) {
        ofSnapshot = schemas.catalogAt(transaction, ofSnapshot);
        isExact = true;
    }

    /// Whether the snapshot has the rows and index entries that these descriptors name.
    ///
    /// @param areScanned whether to refuse a new table, which may have replaced one with rows. A new partition is empty
    boolean covers(List<TableDescriptor> tables, boolean areScanned) {
        for (TableDescriptor table : tables) {
            if (!isIn(ofSnapshot, table) && !coversNewer(table, areScanned)) {
                return false;
            }
        }
        return true;
    }

    private boolean coversNewer(TableDescriptor table, boolean isScanned) {
        Advanced now = advanced;
        if (now == null || !isIn(now.catalog(), table)) {
            return false;
        }
        TableDescriptor then = ofSnapshot.table(table.oid());
        if (isScanned && then != null && readsRowsOf(table, then)) {
            return true;
        }
        // A partition that shared the storage of its table had rows, but no descriptor.
        if (ofSnapshot.schema(database).holderOf(table.oid()) != null) {
            return table.isPartitioned();
        }
        return (!isScanned || table.inheritance().isPartition())
                && isEmptyAt(now.snapshot(), table);
    }

    /// Whether a plan for the newer version of a table reads the rows and index entries of the older one correctly.
    private static boolean readsRowsOf(TableDescriptor newer, TableDescriptor older) {
        for (ColumnDescriptor column : newer.visibleColumns()) {
            int position = older.positionOf(column.id());
            ColumnDescriptor old = position < 0 ? null : older.columns().get(position);
            boolean hasValues = old == null ? column.missing() != null : old.notNull();
            if ((column.notNull() && !hasValues)
                    || (old != null && !old.type().equals(column.type()))) {
                return false;
            }
        }
        return IndexDescriptor.includes(older.validIndexes(), newer.validIndexes())
                && older.inheritance().parents().equals(newer.inheritance().parents())
                && Objects.equals(older.inheritance().bound(), newer.inheritance().bound())
                && !older.isPartitioned();
    }

    /// A bulk load writes keys before its table is committed.
    private boolean isEmptyAt(Timestamp snapshot, TableDescriptor table) {
        if (!empty.contains(table.oid())) {
            for (KeyRange range : Keys.ofTable(table)) {
                try (Transaction.RowCursor keys =
                        schemas.readAt(snapshot).statement().scan(range, false, 1)) {
                    if (keys.next() != null) {
                        return false;
                    }
                }
            }
            empty.add(table.oid());
        }
        return true;
    }

    static boolean isIn(Catalog catalog, TableDescriptor table) {
        TableDescriptor found = catalog.table(table.oid());
        return found != null && found.version() == table.version();
    }

    void noteCall(RoutineDescriptor routine) {
        if (!Schema.isTemporary(routine.schema())) {
            called.putIfAbsent(routine.oid(), routine);
        }
    }

    void forgetCalls() {
        called.clear();
    }

    /// Before a write that may come from a running routine. Throws SERIALIZATION_FAILURE if another transaction has replaced one.
    void requireCallsCurrent(Catalog newest) {
        for (RoutineDescriptor routine : called.values()) {
            if (routine.equals(catalog().objects(database).routines().get(routine.oid()))
                    && !routine.equals(newest.objects(database).routines().get(routine.oid()))) {
                throw SchemaPin.schemaChanged()
                        .withDetail(
                                "Function \""
                                        + routine.name()
                                        + "\" has changed since the transaction's snapshot.");
            }
        }
    }

    /// Whether a routine, type or view has been changed or dropped. Only a run shows which of them a routine's body uses.
    boolean mayOutdateRoutines(Catalog newest) {
        SchemaObjects then = catalog().objects(database);
        SchemaObjects now = newest.objects(database);
        return !redefined(then.routines(), now.routines()).isEmpty()
                || !redefined(then.types(), now.types()).isEmpty()
                || !redefined(then.views(), now.views()).isEmpty();
    }

    /// Throws SERIALIZATION_FAILURE if a relation that the transaction has used would change under it.
    void advance(Catalog newest, Timestamp snapshot) {
        Catalog old = catalog();
        List<Long> changed =
                new ArrayList<>(
                        redefined(old.objects(database).views(), newest.objects(database).views()));
        for (Change<Long, TableDescriptor> change : newest.tablesChangedSince(old)) {
            TableDescriptor before = change.before();
            TableDescriptor after = change.after();
            if (before != null
                    && (after == null || !identityOf(before).equals(identityOf(after)))) {
                changed.add(change.key());
            }
        }
        if (changed.stream().anyMatch(this::isUsed)) {
            throw SchemaPin.schemaChanged();
        }
        advanced = new Advanced(withoutNewIndexes(newest), snapshot);
        empty.clear();
    }

    /// Hides from the planner the indexes that have no entries in the snapshot. Unique ones stay, since foreign keys and ON
    /// CONFLICT look for them.
    private Catalog withoutNewIndexes(Catalog newest) {
        Catalog result = newest;
        for (Change<Long, TableDescriptor> change :
                newest.objects(database)
                        .tables()
                        .changesSince(ofSnapshot.objects(database).tables())) {
            TableDescriptor then = change.before();
            TableDescriptor now = change.after();
            if (then == null || now == null || now.isPartitioned()) {
                continue;
            }
            List<IndexDescriptor> indexes =
                    now.secondary().stream()
                            .map(index ->
                                    index.isValid()
                                                    && !index.unique()
                                                    && !then.secondary().contains(index)
                                            ? index.withState(IndexDescriptor.State.WRITE_ONLY)
                                            : index)
                            .toList();
            if (!indexes.equals(now.secondary())) {
                result =
                        result.with(
                                database,
                                result.objects(database)
                                        .with(
                                                now.change()
                                                        .version(now.version())
                                                        .secondary(indexes)
                                                        .build()));
            }
        }
        return result;
    }

    /// How statements reach a table. After any other change they still find it, and [#covers] decides.
    private static List<Object> identityOf(TableDescriptor table) {
        return List.of(table.schema(), table.name(), table.inheritance().parents());
    }

    private boolean isUsed(long relation) {
        return Stream.of(
                        TableLockMode.READ,
                        TableLockMode.ACCESS_SHARE,
                        TableLockMode.ROW_SHARE,
                        TableLockMode.ROW_EXCLUSIVE)
                .anyMatch(mode -> locks.holds(LockTag.relation(relation), mode));
    }

    private static <V> List<Long> redefined(
            PersistentTreeMap<Long, V> then, PersistentTreeMap<Long, V> now) {
        return now.changesSince(then).stream()
                .filter(change ->
                        change.before() != null && !change.before().equals(change.after()))
                .map(Change::key)
                .toList();
    }
}
