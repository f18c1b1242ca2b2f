package io.quorate.sql.ddl.schema;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.map.PersistentTreeMap.Change;
import io.quorate.sql.catalog.store.DestroyedStorage;
import io.quorate.sql.catalog.store.RemovalLog;
import io.quorate.sql.row.Keys;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Transaction;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What a schema change does to storage that it did not fill itself. Its commit logs the tables that it drops or truncates,
/// and makes sure that garbage collection has not taken the storage that it adopts.
///
/// A rollback to a savepoint takes nothing back here. That can cost a later FLASHBACK a copy, but no row.
public final class StorageChanges {
    private final Set<Long> truncated = new HashSet<>();
    private final Map<Long, RemovalLog.Entry> revived = new TreeMap<>();

    /// The earliest time since which adopted storage has been without a name; null if none is adopted.
    private @Nullable Timestamp adoptedSince;

    StorageChanges() {}

    public void noteTruncated(TableDescriptor table) {
        truncated.add(table.oid());
    }

    public boolean hasTruncated(TableDescriptor table) {
        return truncated.contains(table.oid());
    }

    /// The change names the storage of a dropped table again.
    public void revive(long database, TableDescriptor table, Timestamp droppedAt) {
        revived.put(table.oid(), entry(RemovalLog.Kind.REVIVED, database, table));
        adopt(droppedAt);
    }

    /// The change names storage that garbage collection cannot have found without a name before `since`.
    public void adopt(Timestamp since) {
        adoptedSince = adoptedSince == null ? since : Timestamp.min(adoptedSince, since);
    }

    /// @param reader sees `before` as the newest version
    void beforeCommit(Catalog before, Catalog after, Transaction transaction, Transaction reader) {
        Timestamp readAt = reader.readTimestamp();
        if (adoptedSince != null) {
            Timestamp destroyed = DestroyedStorage.read(reader);
            if (destroyed.isAfter(adoptedSince)) {
                throw new QuorateException(
                                ErrorCode.SNAPSHOT_TOO_OLD,
                                "garbage collection may have deleted the rows to restore")
                        .withHint("Restore the table from a backup.");
            }
            DestroyedStorage.write(transaction, destroyed, readAt);
        }
        List<RemovalLog.Entry> entries = new ArrayList<>(revived.values());
        for (Change<Long, TableDescriptor> change : after.tablesChangedSince(before)) {
            TableDescriptor old = change.before();
            RemovalLog.Kind kind = old == null ? null : kindOf(old, change.after(), transaction);
            if (old != null && kind != null) {
                long database = before.databaseOfTable(old.oid(), Catalog.SHARED);
                if (after.database(database) != null) {
                    entries.add(entry(kind, database, old));
                }
            }
        }
        if (!entries.isEmpty()) {
            RemovalLog.append(transaction, entries, readAt);
        }
    }

    private RemovalLog.@Nullable Kind kindOf(
            TableDescriptor old, @Nullable TableDescriptor now, Transaction transaction) {
        if (now == null) {
            return Keys.ofTable(old).stream().anyMatch(transaction::hasTouched)
                    ? RemovalLog.Kind.DROPPED_AFTER_WRITES
                    : RemovalLog.Kind.DROPPED;
        }
        return truncated.contains(old.oid()) && now.primary().storage() != old.primary().storage()
                ? RemovalLog.Kind.TRUNCATED
                : null;
    }

    private static RemovalLog.Entry entry(
            RemovalLog.Kind kind, long database, TableDescriptor table) {
        return new RemovalLog.Entry(kind, database, table.oid(), table.schema(), table.name());
    }
}
