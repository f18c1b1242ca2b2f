package io.quorate.sql.ddl.lease;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The versions of the tables that a transaction writes, and of those whose reads its commit validates. It may commit
/// only under the lease of a catalog that accepts those writes, and in which writers still maintain what it read.
public final class SchemaPin {
    private final Map<Long, Integer> tableVersions = new TreeMap<>(); // guarded by this
    private final Map<Long, TableDescriptor> read = new TreeMap<>(); // guarded by this

    /// The catalog that [#requireAcceptedBy] last passed, unless the written tables have changed since.
    private @Nullable Catalog accepting; // guarded by this

    /// The commit validates reads of the table as this version has it.
    public synchronized void addRead(TableDescriptor table) {
        read.putIfAbsent(table.oid(), table);
    }

    /// Removes and returns the tables that were only read, and that a schema change has blocked. No lease covers them,
    /// because the next version may replace their keys.
    public synchronized List<Long> takeBlockedReads(Catalog catalog) {
        List<Long> blocked = new ArrayList<>(0);
        for (long oid : read.keySet()) {
            TableDescriptor table = catalog.table(oid);
            if (table != null && table.writesBlocked() && !tableVersions.containsKey(oid)) {
                blocked.add(oid);
            }
        }
        blocked.forEach(read::remove);
        return blocked;
    }

    /// The transaction writes to the table as this version has it.
    public synchronized void add(TableDescriptor table) {
        Integer pinned = tableVersions.get(table.oid());
        if (pinned == null || table.version() < pinned) {
            tableVersions.put(table.oid(), table.version());
            accepting = null;
        }
    }

    /// The versions of the written tables so far, by oid.
    public synchronized Map<Long, Integer> written() {
        return Map.copyOf(tableVersions);
    }

    /// Nothing was written since [#written] gave these.
    public synchronized void restoreWritten(Map<Long, Integer> earlier) {
        accepting = null;
        tableVersions.clear();
        tableVersions.putAll(earlier);
    }

    /// Throws SERIALIZATION_FAILURE if a written table is gone, no longer accepts the writes, or is blocked.
    ///
    /// @param isBlocked which blocks count
    public void requireValidIn(Catalog catalog, Predicate<TableDescriptor> isBlocked) {
        if (!isValidIn(catalog, isBlocked)) {
            throw schemaChanged();
        }
    }

    /// As [#requireValidIn], whatever is blocked.
    @SuppressWarnings("ReferenceEquality")
    public synchronized void requireAcceptedBy(Catalog catalog) {
        if (catalog != accepting) {
            requireValidIn(catalog, _ -> false);
            accepting = catalog;
        }
    }

    /// Throws SERIALIZATION_FAILURE if the catalog's writers may bypass keys that the transaction read.
    public void requireReadsValidIn(Catalog catalog) {
        if (!areReadsValidIn(catalog, _ -> false)) {
            throw schemaChanged();
        }
    }

    boolean mayCommitIn(Catalog catalog) {
        return isValidIn(catalog, TableDescriptor::writesBlocked)
                && areReadsValidIn(catalog, TableDescriptor::writesBlocked);
    }

    /// An index that is valid in one version is still maintained in the next.
    private synchronized boolean areReadsValidIn(
            Catalog catalog, Predicate<TableDescriptor> isBlocked) {
        for (TableDescriptor then : read.values()) {
            TableDescriptor now = catalog.table(then.oid());
            if (now == null
                    || isBlocked.test(now)
                    || (now.version() != then.version()
                            && !(now.acceptsWritesOf(then.version())
                                    && IndexDescriptor.includes(
                                            validIndexes(now), validIndexes(then))))) {
                return false;
            }
        }
        return true;
    }

    private static List<IndexDescriptor> validIndexes(TableDescriptor table) {
        return table.indexes().stream()
                .filter(index -> index.state() == IndexDescriptor.State.VALID)
                .toList();
    }

    private synchronized boolean isValidIn(Catalog catalog, Predicate<TableDescriptor> isBlocked) {
        for (Map.Entry<Long, Integer> written : tableVersions.entrySet()) {
            TableDescriptor table = catalog.table(written.getKey());
            if (table == null
                    || !table.acceptsWritesOf(written.getValue())
                    || isBlocked.test(table)) {
                return false;
            }
        }
        return true;
    }

    /// The error of a transaction that a concurrent schema change overtook.
    public static QuorateException schemaChanged() {
        return new QuorateException(
                        ErrorCode.SERIALIZATION_FAILURE,
                        "could not serialize access due to a concurrent schema change")
                .withHint("Run the transaction again.");
    }
}
