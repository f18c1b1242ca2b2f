package io.quorate.sql.ddl.schema;

import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.lock.SessionLocks.Scope;
import io.quorate.sql.lock.model.LockTag;
import io.quorate.sql.lock.model.TableLockMode;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Decides what a migration leaves to the readers that it has passed, once it has to wait for them.
///
/// 1. A request reads `t`. A migration that already holds another table adds a column to `t`. That
///    keeps the read valid, and a wait could deadlock, so the migration passes the request.
/// 2. The migration is about to update `t`, after which the request could not write any more.
/// 3. So it steps back to a weaker lock, and waits for the request.
///
/// The request may then write to `t` too, unless the migration has used the rows of `t`: it has read,
/// written, validated or indexed them. Otherwise the result is that of a request that committed before
/// the migration's first statement on `t`. A statement that keeps writers out counts as using the
/// rows unless it [declares otherwise][#ignoreRowsOf]. A rollback to a savepoint takes no use back.
///
/// Nor may the request write to any other table that the migration has read since it passed the
/// request. In PostgreSQL that read would have seen the write, so the migration
/// [keeps out the writers][#tryKeepScannedRows] of those tables during the wait.
public final class DeferredReaders {
    /// The lock during the wait that keeps out only other schema changes.
    static final TableLockMode ADMITS_WRITES = TableLockMode.SHARE_UPDATE_EXCLUSIVE;

    private final SessionLocks locks;
    private final CatalogOverlay overlay;
    private final boolean keepsSnapshot;

    /// The tables whose rows the transaction has used.
    private final Set<Long> used = new HashSet<>();

    /// The committed tables that the transaction has read while a wait was deferred.
    private final Set<Long> scanned = new TreeSet<>();

    /// The tables whose rows the running statement does not use.
    private final Set<Long> ignored = new HashSet<>();

    DeferredReaders(SessionLocks locks, CatalogOverlay overlay, boolean keepsSnapshot) {
        this.locks = locks;
        this.overlay = overlay;
        this.keepsSnapshot = keepsSnapshot;
    }

    void endStatement() {
        ignored.clear();
    }

    /// Declares that the running statement has the same effect whatever rows these tables hold.
    public void ignoreRowsOf(Collection<TableDescriptor> tables) {
        ignored.addAll(SchemaLocks.oidsOf(tables));
    }

    public void noteRowsUsed(Collection<TableDescriptor> tables) {
        noteUsed(SchemaLocks.oidsOf(tables));
    }

    /// Records that a statement reads these tables, which is a use of their rows.
    public void noteRowsScanned(Collection<TableDescriptor> tables) {
        noteRowsUsed(tables);
        if (relations().isEmpty()) {
            scanned.clear();
            return;
        }
        SchemaLocks.oidsOf(tables).stream()
                .filter(oid -> !ignored.contains(oid) && overlay.base().table(oid) != null)
                .forEach(scanned::add);
    }

    /// Locks the tables that were read since a reader was passed against writers. Returns false if
    /// one has a writer, since a wait for that could deadlock. The caller releases the locks.
    boolean tryKeepScannedRows() {
        Set<Long> open = new TreeSet<>(scanned);
        locks.forEachTableLock((oid, mode) -> {
            if (blocksWrites(mode)) {
                open.remove(oid);
            }
        });
        return open.stream()
                .map(LockTag::relation)
                .allMatch(tag -> locks.tryLock(tag, TableLockMode.SHARE, Scope.TRANSACTION));
    }

    static boolean blocksWrites(TableLockMode mode) {
        return (mode.conflicts() & TableLockMode.ROW_EXCLUSIVE.bit()) != 0;
    }

    private void noteUsed(Collection<Long> relations) {
        relations.stream().filter(oid -> !ignored.contains(oid)).forEach(used::add);
    }

    /// Returns the relations whose readers the transaction has passed and not yet awaited.
    public Set<Long> relations() {
        return locks.deferredReaders().keySet();
    }

    /// Records that the running statement locks relations, and returns the locks to take. It leaves
    /// out those that ALTER covers and that would later stand in a reader's way without need.
    List<LockTag> noteLocks(Collection<Long> relations, TableLockMode mode) {
        if (blocksWrites(mode)) {
            noteUsed(relations);
        }
        return relations.stream()
                .filter(oid -> !(ignored.contains(oid) && relations().contains(oid)))
                .map(LockTag::relation)
                .toList();
    }

    /// Returns the mode to hold during the wait for each relation at which a reader of the outdated
    /// ones was passed. The reader's first write needs all the relations that it has read.
    ///
    /// A relation that also has a reader whose reads stay valid admits no writes. That reader could
    /// write there and then deadlock at the next table, whereas it commits if it comes second.
    Map<LockTag, TableLockMode> locksToKeep(Collection<Long> outdated) {
        Map<Long, List<Integer>> passed = locks.deferredReaders();
        Set<Integer> readers = new HashSet<>();
        outdated.forEach(oid -> readers.addAll(passed.getOrDefault(oid, List.of())));
        Map<LockTag, TableLockMode> kept = new LinkedHashMap<>();
        passed.forEach((oid, sessions) -> {
            if (!Collections.disjoint(sessions, readers)) {
                boolean isOpen = readers.containsAll(sessions) && admitsWrites(oid);
                kept.put(
                        LockTag.relation(oid),
                        isOpen ? ADMITS_WRITES : TableLockMode.SHARE_ROW_EXCLUSIVE);
            }
        });
        return kept;
    }

    /// A statement that ignores the rows by its syntax may still have rewritten them, rebuilt an
    /// index, or checked them against a domain.
    private boolean admitsWrites(long oid) {
        TableDescriptor old = overlay.base().table(oid);
        TableDescriptor now = overlay.working().table(oid);
        return !keepsSnapshot
                && !used.contains(oid)
                && old != null
                && now != null
                && now.primary().storage() == old.primary().storage()
                && now.primary().keyId() == old.primary().keyId()
                && storagesOf(old).containsAll(storagesOf(now))
                && now.visibleColumns().stream()
                        .noneMatch(
                                column -> old.positionOf(column.id()) < 0 && column.domain() != 0);
    }

    private static List<Long> storagesOf(TableDescriptor table) {
        return table.indexes().stream().map(IndexDescriptor::storage).toList();
    }
}
