package io.quorate.sql.ddl.schema;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.PersistentTreeMap.Change;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaObjects;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.store.DestroyedStorage;
import io.quorate.sql.catalog.store.RemovalLog;
import io.quorate.sql.row.Keys;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What a schema change does to storage that it did not fill itself. Its commit logs the tables that it drops or truncates,
/// and makes sure that garbage collection has not taken the storage that it adopts.
///
/// A rollback to a savepoint takes nothing back here. That can cost a later FLASHBACK a copy, but no row.
public final class StorageChanges {
    private final Set<Long> truncated = new HashSet<>();
    private final Map<Long, RemovalLog.Entry> revived = new TreeMap<>();

    /// The columns that USING clauses have transformed so far, by the storage of the table afterwards. A rollback to a
    /// savepoint returns the table to an earlier storage, and so to its earlier columns.
    private final Map<Long, List<Integer>> transformed = new HashMap<>();

    /// The earliest time since which adopted storage has been without a name; null if none is adopted.
    private @Nullable Timestamp adoptedSince;

    StorageChanges() {}

    public void noteTruncated(TableDescriptor table) {
        truncated.add(table.oid());
    }

    public boolean hasTruncated(TableDescriptor table) {
        return truncated.contains(table.oid());
    }

    /// Records that USING clauses computed these columns while the table moved to new storage.
    public void noteTransformed(TableDescriptor moved, List<Integer> columns) {
        if (!columns.isEmpty()) {
            transformed.put(
                    moved.primary().storage(),
                    Stream.concat(transformedColumns(moved).stream(), columns.stream())
                            .distinct()
                            .sorted()
                            .toList());
        }
    }

    /// Carries the transformed columns of a table over to its next descriptor.
    void noteReplaced(@Nullable TableDescriptor before, TableDescriptor after) {
        if (before != null) {
            noteTransformed(after, transformedColumns(before));
        }
    }

    /// The ids of the columns that this transaction has transformed.
    public List<Integer> transformedColumns(TableDescriptor table) {
        return transformed.getOrDefault(table.primary().storage(), List.of());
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

    /// @param newestAt when `before` was the newest version
    /// @param reader a new transaction, which is used only if storage is adopted
    void beforeCommit(
            Catalog before,
            Catalog after,
            List<RemovalLog.OwnedChange> owned,
            Transaction transaction,
            Timestamp newestAt,
            Transaction reader) {
        if (adoptedSince != null) {
            Timestamp readAt = reader.statement().readTimestamp();
            Timestamp destroyed = DestroyedStorage.read(reader);
            if (destroyed.isAfter(adoptedSince)) {
                throw new QuorateException(
                                ErrorCode.SNAPSHOT_TOO_OLD,
                                "garbage collection may have deleted the rows to restore")
                        .withHint("Restore them from a backup.");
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
            TableDescriptor now = change.after();
            if (now != null && !transformedColumns(now).isEmpty()) {
                entries.add(
                        new RemovalLog.Entry(
                                RemovalLog.Kind.TRANSFORMED,
                                after.databaseOfTable(now.oid(), Catalog.SHARED),
                                now.oid(),
                                now.schema(),
                                now.name(),
                                transformedColumns(now)));
            }
        }
        entries.addAll(droppedContainers(before, after));
        if (!entries.isEmpty() || !owned.isEmpty()) {
            RemovalLog.append(transaction, entries, owned, newestAt);
        }
    }

    /// The entries of the databases and schemas that are gone.
    private static List<RemovalLog.Entry> droppedContainers(Catalog before, Catalog after) {
        List<RemovalLog.Entry> entries = new ArrayList<>();
        for (Change<Long, DatabaseDescriptor> change :
                after.databasesByOid().changesSince(before.databasesByOid())) {
            long database = change.key();
            if (change.before() != null && change.after() == null) {
                entries.add(entry(RemovalLog.Kind.DATABASE_DROPPED, database, change.before()));
            } else if (change.before() != null
                    && change.before().hasInitialPublic()
                    && after.schema(database).object(Schema.PUBLIC_OID) == null) {
                entries.add(
                        entry(
                                RemovalLog.Kind.SCHEMA_DROPPED,
                                database,
                                new NamespaceDescriptor(Schema.PUBLIC_OID, Schema.PUBLIC)));
            }
        }
        for (Change<Long, SchemaObjects> scope : after.scopes().changesSince(before.scopes())) {
            long database = scope.key();
            for (Change<Long, NamespaceDescriptor> change :
                    after.objects(database)
                            .namespaces()
                            .changesSince(before.objects(database).namespaces())) {
                if (change.before() != null
                        && change.after() == null
                        && after.database(database) != null) {
                    entries.add(entry(RemovalLog.Kind.SCHEMA_DROPPED, database, change.before()));
                }
            }
        }
        return entries;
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
            RemovalLog.Kind kind, long database, CatalogObject object) {
        String schema = object instanceof CatalogObject.InSchema member ? member.schema() : "";
        return new RemovalLog.Entry(kind, database, object.oid(), schema, object.name(), List.of());
    }
}
