package io.quorate.sql.ddl.schema;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.common.internal.PersistentTreeMap.Change;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.CatalogKind;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.largeobject.LargeObject;
import io.quorate.sql.largeobject.RoleLocks;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.lock.SessionLocks.Scope;
import io.quorate.sql.lock.model.LockTag;
import io.quorate.sql.lock.model.TableLockMode;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The locks and write blocks of a [SchemaTransaction]. Locks make others wait, but they can be lost with a node's lease. Safety
/// therefore rests on the blocks and on comparing catalogs. New and temporary objects need neither. There are four races.
///
/// **With another schema change.**
///
/// 1. A statement looks objects up in version 7, without locks, and edits them.
/// 2. Another transaction changes one of them, and commits version 8.
/// 3. The statement locks its [Footprint], and then compares that with the changes since version 7.
/// 4. They conflict, so it [restarts][#restart] on version 8. It keeps its locks, so these objects cannot change again.
///
/// **With a writer.**
///
/// 1. The statement locks the table, which waits for the transactions that have written to it.
/// 2. A writer whose node has lost its lock may still commit. So the statement [publishes a block][#takeOver], and waits until
///    no node has a lease on an earlier version.
/// 3. A writer commits only within the lease of a version that allows its writes, so the table's rows are now final.
/// 4. The statement takes a new snapshot, which has all these rows.
///
/// **With a writer, at REPEATABLE READ or above.**
///
/// 1. The transaction takes its snapshot, and then a writer commits a row.
/// 2. The statement blocks the table, but cannot take a new snapshot. An index that it built would lack the row.
/// 3. So it [compares][#requireRowsInSnapshot] the rows of its snapshot with the newest, and fails with 40001 if they differ.
///
/// **After a lost lock.**
///
/// 1. A statement has ended, and then its node is cut off until its locks expire.
/// 2. Another transaction changes one of its objects. Or a writer gets its table lock, takes the block for that of a dead change, and lifts it.
/// 3. Either commits a version, which this transaction [follows][#follow] at its commit at the latest.
/// 4. It finds a footprint touched or a block gone. The statement cannot run again, so the transaction fails with 40001.
public final class SchemaLocks {
    private static final Logger log = LoggerFactory.getLogger(SchemaLocks.class);

    private final SchemaManager manager;
    private final SchemaPublisher publisher;
    private final Transaction transaction;
    private final boolean keepsSnapshot;
    private final TemporaryObjects temporary;
    private final CatalogOverlay overlay;
    private final Supplier<@Nullable SchemaPin> writes;
    private final SessionLocks locks;

    /// Of the statements so far; all locked.
    private final List<Footprint> footprints = new ArrayList<>();

    /// The tables whose changes rely on their write blocks.
    private final List<Long> takenOver = new ArrayList<>();

    /// By table, the version in which this transaction blocked it; also where that was given up.
    private final Map<Long, Long> blocks = new TreeMap<>();

    private boolean hasLostLock;

    public record Mark(int footprints, int takenOver) {}

    SchemaLocks(
            SchemaManager manager,
            SchemaPublisher publisher,
            Transaction transaction,
            boolean keepsSnapshot,
            TemporaryObjects temporary,
            CatalogOverlay overlay,
            Supplier<@Nullable SchemaPin> writes) {
        this.manager = manager;
        this.publisher = publisher;
        this.transaction = transaction;
        this.keepsSnapshot = keepsSnapshot;
        this.temporary = temporary;
        this.overlay = overlay;
        this.writes = writes;
        locks = publisher.locks();
        publisher.reserveVersion();
    }

    /// The error that makes the running DDL statement begin again on the newest catalog.
    public static QuorateException restart() {
        return Restart.STALE_CATALOG.mark(SchemaPin.schemaChanged());
    }

    // Locks that a statement asks for.

    /// Returns the tables that the transaction has taken over with this call.
    Set<Long> acquire(DdlLock kind, List<Long> relations) {
        if (kind.then() == DdlLock.Then.CHECK_DEFINITION) {
            lockCurrent(relations, kind.mode());
            return Set.of();
        }
        Set<Long> tables = committed(relations);
        if (tables.isEmpty()) {
            return tables;
        }
        lock(tables, kind.mode());
        if (kind.then() == DdlLock.Then.CHECK_DEPENDENTS) {
            restartIfOvertaken(footprintOf(tables), catchUp());
            return Set.of();
        }
        takenOver.forEach(tables::remove);
        if (!tables.isEmpty()) {
            takeOver(tables, kind.then() == DdlLock.Then.BLOCK_AND_READ_ROWS);
        }
        return tables;
    }

    /// Blocks the writes of locked tables on all nodes.
    private void takeOver(Set<Long> tables, boolean needsRows) {
        Catalog blocking = publisher.block(tables, blocks);
        restartIfOvertaken(footprintOf(tables), blocking);
        if (!keepsSnapshot) {
            transaction.renewSnapshot();
        } else if (needsRows) {
            for (long oid : tables) {
                requireRowsInSnapshot(Check.present(overlay.base().table(oid), "it is committed"));
            }
        }
        takenOver.addAll(tables);
    }

    /// In the caller's order, which is that of their locks: a parent comes before its partitions, as it does for writers.
    private Set<Long> committed(List<Long> tables) {
        Set<Long> oids = new LinkedHashSet<>(tables);
        oids.removeIf(oid -> overlay.base().table(oid) == null);
        return oids;
    }

    static List<Long> oidsOf(Collection<TableDescriptor> tables) {
        return tables.stream().map(TableDescriptor::oid).toList();
    }

    /// Locks relations, and restarts the statement if one has changed since it was looked up.
    public void lockCurrent(Collection<Long> relations, TableLockMode mode) {
        List<Long> committed =
                relations.stream()
                        .filter(oid -> definitionIn(overlay.base(), oid) != null)
                        .toList();
        long waits = locks.waits();
        lock(committed, mode);
        Catalog newest = locks.waits() == waits ? manager.catalog() : catchUp();
        for (long oid : committed) {
            if (!Objects.equals(definitionIn(overlay.base(), oid), definitionIn(newest, oid))) {
                throw restart();
            }
        }
    }

    /// The version of a table, or the descriptor of a view.
    private @Nullable Object definitionIn(Catalog catalog, long relation) {
        TableDescriptor table = catalog.table(relation);
        return table != null
                ? table.version()
                : catalog.objects(temporary.database()).views().get(relation);
    }

    /// Conflicts with every change of the tables and with their new dependents.
    private Footprint footprintOf(Set<Long> tables) {
        Footprint footprint = new Footprint();
        for (long oid : tables) {
            long database = overlay.base().databaseOfTable(oid, Catalog.SHARED);
            footprint.exclusive().add(Footprint.row(CatalogDiff.TABLE, database, oid));
            footprint.exclusive().add(Footprint.object(oid));
        }
        return footprint;
    }

    /// Waits for the transactions that have called `nextval` or `setval` on these sequences, and keeps out new ones.
    public void lockSequences(List<Long> sequences) {
        lock(
                sequences.stream()
                        .filter(
                                overlay.base().objects(temporary.database()).sequences()
                                        ::containsKey)
                        .toList(),
                TableLockMode.SHARE_ROW_EXCLUSIVE);
    }

    /// Keeps out other transactions that lock the same name, until this one ends.
    public void lockExclusively(String name) {
        lockObjects(List.of(name), List.of());
    }

    /// Keeps the roles of a large object from being dropped until this transaction ends.
    public void keepRolesOf(LargeObject object) {
        object.roles()
                .forEach(role ->
                        RoleLocks.keep(
                                role,
                                locks,
                                () -> temporary.over(overlay.over(manager.catalog()))));
    }

    // Locks that follow from its edits.

    /// Locks all that the statement has changed or relies on. Tables come first, since there a transaction that already uses one may
    /// pass the queue.
    ///
    /// @param unchanged the rows that it set to the values that they had
    void lockFootprint(Catalog before, List<CatalogDiff.Row> unchanged) {
        Catalog after = overlay.working();
        Footprint footprint = CatalogDiff.ofOwn(before, after, unchanged);
        if (footprint.exclusive().isEmpty()) {
            return;
        }
        long database = temporary.database();
        lockViews(oidsIn(unchanged, CatalogKind.VIEW));
        lockViews(
                after
                        .objects(database)
                        .views()
                        .changesSince(before.objects(database).views())
                        .stream()
                        .map(Change::key)
                        .toList());
        for (Change<Long, TableDescriptor> change : after.tablesChangedSince(before)) {
            TableDescriptor old = overlay.base().table(change.key());
            TableDescriptor now = change.after();
            if (old != null
                    && overlay.hasTable(old.oid())
                    && !takenOver.contains(old.oid())
                    && (now != null || after.database(databaseOf(old)) != null)) {
                requireInSnapshot(old);
                lock(
                        List.of(old.oid()),
                        now != null && now.acceptsWritesOf(old.version())
                                ? TableLockMode.SHARE_UPDATE_EXCLUSIVE
                                : TableLockMode.ALTER);
            }
            lockFormerlyReferenced(change);
        }
        lockSequences(oidsIn(unchanged, CatalogKind.SEQUENCE));
        lockSequences(
                after
                        .objects(database)
                        .sequences()
                        .changesSince(before.objects(database).sequences())
                        .stream()
                        .map(Change::key)
                        .toList());
        lock(
                footprint.tables().stream().filter(oid -> !overlay.hasTable(oid)).toList(),
                TableLockMode.ACCESS_SHARE);
        long waits = locks.waits();
        lockObjects(footprint.exclusiveLocks(), footprint.shared());
        // Other nodes may have loaded rows for the statement. Writers here take the node's last
        // timestamp to be after those.
        locks.passTimestampsBefore(waits);
        restartIfOvertaken(footprint, catchUp());
        footprints.add(footprint);
    }

    private static List<Long> oidsIn(List<CatalogDiff.Row> rows, CatalogKind kind) {
        return rows.stream()
                .filter(row -> row.kind().equals(kind.noun()))
                .map(row -> (Long) row.key())
                .toList();
    }

    /// Locks the tables that dropped foreign keys referred to. Otherwise their writers would wait for the referring table while
    /// they hold rows.
    private void lockFormerlyReferenced(Change<Long, TableDescriptor> change) {
        TableDescriptor old = change.before();
        TableDescriptor now = change.after();
        if (old == null) {
            return;
        }
        Schema known = temporary.over(overlay.working());
        for (ForeignKeyDescriptor key : old.foreignKeys()) {
            TableDescriptor referenced = known.table(key.referencedTable());
            if (referenced != null
                    && old.inheritance().originOf(key.oid()) == 0
                    && (now == null
                            || now.foreignKeys().stream()
                                    .noneMatch(kept -> kept.oid() == key.oid()))) {
                lock(
                        committed(oidsOf(Hierarchy.withPartitions(referenced, known))),
                        TableLockMode.ALTER);
            }
        }
    }

    /// Waits for the transactions that use these views and may write, and keeps out new ones.
    private void lockViews(List<Long> views) {
        lock(
                views.stream()
                        .filter(overlay.base().objects(temporary.database()).views()::containsKey)
                        .toList(),
                TableLockMode.ALTER);
    }

    private long databaseOf(TableDescriptor table) {
        return overlay.base().databaseOfTable(table.oid(), Catalog.SHARED);
    }

    private void lock(Collection<Long> tables, TableLockMode mode) {
        if (!tables.isEmpty()) {
            startBeforeWaiting();
        }
        locks.lockAll(tables.stream().map(LockTag::relation).toList(), mode, Scope.TRANSACTION);
    }

    private void lockObjects(Collection<String> exclusive, Collection<String> shared) {
        Map<LockTag, TableLockMode> modes = new LinkedHashMap<>();
        exclusive.forEach(name -> modes.put(LockTag.object(name), TableLockMode.EXCLUSIVE));
        shared.forEach(name -> modes.putIfAbsent(LockTag.object(name), TableLockMode.SHARE));
        startBeforeWaiting();
        locks.lockAll(modes, Scope.TRANSACTION);
    }

    /// Starts a transaction that has blocked a table. Without a start it would lose every deadlock.
    private void startBeforeWaiting() {
        if (!takenOver.isEmpty()) {
            var _ = transaction.start();
        }
    }

    // What others have committed meanwhile.

    /// Returns a catalog with all that the earlier holders of the transaction's locks have committed.
    private Catalog catchUp() {
        return manager.catchUp(locks).catalog();
    }

    private void restartIfOvertaken(Footprint footprint, Catalog newest) {
        if (newest.version() > overlay.base().version()
                && CatalogDiff.ofCommitted(overlay.base(), newest).conflictsWith(footprint)) {
            throw restart();
        }
    }

    /// Moves the changes on top of a newer catalog, unless that shows that a lock was lost.
    void follow(Catalog newer) {
        if (hasLostLock || newer.version() <= overlay.base().version()) {
            return;
        }
        if (!footprints.isEmpty()) {
            Footprint others = CatalogDiff.ofCommitted(overlay.base(), newer);
            hasLostLock =
                    footprints.stream().anyMatch(others::conflictsWith)
                            || !takenOver.stream()
                                    .map(newer::table)
                                    .allMatch(table ->
                                            table != null
                                                    && SchemaPublisher.isOneOf(blocks, table));
        }
        if (!hasLostLock) {
            overlay.rebase(newer);
        }
    }

    /// Throws SERIALIZATION_FAILURE if another change got past one of this transaction's locks.
    public void requireValid() {
        if (hasLostLock) {
            throw SchemaPin.schemaChanged();
        }
        SchemaPin pin = writes.get();
        if (pin != null) {
            pin.requireValidIn(overlay.base(), _ -> false);
        }
    }

    /// Before a DDL statement reads tables at the transaction's current snapshot: makes sure that their
    /// descriptors are those of that snapshot.
    public void admitReads(Collection<TableDescriptor> tables) {
        Set<Long> oids = committed(oidsOf(tables));
        takenOver.forEach(oids::remove);
        if (oids.isEmpty()) {
            return;
        }
        Catalog atSnapshot = manager.catalogAt(transaction.statement().readTimestamp());
        for (long oid : oids) {
            TableDescriptor table = Check.present(overlay.base().table(oid), "it is committed");
            if (!hasVersionOf(table, atSnapshot)) {
                throw keepsSnapshot ? SnapshotCheck.changedSinceSnapshot(table) : restart();
            }
        }
    }

    private static boolean hasVersionOf(TableDescriptor table, Catalog catalog) {
        TableDescriptor found = catalog.table(table.oid());
        return found != null && found.version() == table.version();
    }

    /// The transaction goes on to read a table that it changed through its own descriptor, which must
    /// therefore derive from the snapshot's.
    private void requireInSnapshot(TableDescriptor table) {
        if (keepsSnapshot
                && !hasVersionOf(
                        table, manager.catalogAt(transaction.statement().readTimestamp()))) {
            throw SnapshotCheck.changedSinceSnapshot(table);
        }
    }

    private void requireRowsInSnapshot(TableDescriptor table) {
        Timestamp snapshot = transaction.statement().readTimestamp();
        TableDescriptor then = manager.catalogAt(snapshot).table(table.oid());
        if (then != null && SchemaPublisher.isOneOf(blocks, then)) {
            return;
        }
        requireInSnapshot(table);
        Transaction now = manager.begin(true);
        try {
            SnapshotCheck.requireSameRows(table, manager.readAt(snapshot), now);
        } finally {
            now.rollback();
        }
    }

    /// Sets [TableDescriptor#rowsChangedIn] of the tables that the transaction has altered. Another
    /// transaction may have read such a table without ACCESS SHARE. The field makes its write fail.
    void outdatePassedReads() {
        locks.forEachTableLock((oid, mode) -> {
            TableDescriptor table = overlay.working().table(oid);
            if (mode == TableLockMode.ALTER && table != null && overlay.hasTable(oid)) {
                overlay.put(table.withChangedRows());
            }
        });
    }

    // Giving up.

    Mark mark() {
        return new Mark(footprints.size(), takenOver.size());
    }

    void rollbackTo(Mark mark) {
        footprints.subList(mark.footprints(), footprints.size()).clear();
        takenOver.subList(mark.takenOver(), takenOver.size()).clear();
    }

    boolean isBlockedByOther(TableDescriptor table) {
        return table.writesBlocked() && !SchemaPublisher.isOneOf(blocks, table);
    }

    /// The commit has replaced the tables that were taken over, and with them their blocks.
    void noteCommitted() {
        takenOver.forEach(blocks::remove);
    }

    /// Lifts the remaining blocks, or throws.
    void unblock() {
        if (!blocks.isEmpty()) {
            publisher.unblock(blocks);
            blocks.clear();
        }
    }

    /// Lifts the remaining blocks if it can. Goes on in the background if the session is cancelled.
    void tryUnblock() {
        if (blocks.isEmpty()) {
            return;
        }
        Cancellation.seeThrough(
                manager.env(),
                "unblock-writes",
                () -> {
                    try {
                        manager.inBackground(background -> background.unblock(blocks));
                    } catch (QuorateException unreachable) {
                        log.info(
                                "tables are left to their next writer to unblock oids={}",
                                blocks.keySet(),
                                unreachable);
                    }
                });
    }
}
