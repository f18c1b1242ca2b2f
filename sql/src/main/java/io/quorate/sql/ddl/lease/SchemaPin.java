package io.quorate.sql.ddl.lease;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.TableDescriptor;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/// The versions of the tables that a transaction writes. It may commit only under the lease of a catalog
/// that accepts those writes.
public final class SchemaPin {
    private final Map<Long, Integer> tableVersions = new TreeMap<>(); // guarded by this

    /// The transaction writes to the table as this version has it.
    public synchronized void add(TableDescriptor table) {
        tableVersions.merge(table.oid(), table.version(), Math::min);
    }

    /// Throws SERIALIZATION_FAILURE if a written table is gone, no longer accepts the writes, or is blocked.
    ///
    /// @param isBlocked which blocks count
    public void requireValidIn(Catalog catalog, Predicate<TableDescriptor> isBlocked) {
        if (!isValidIn(catalog, isBlocked)) {
            throw schemaChanged();
        }
    }

    boolean mayCommitIn(Catalog catalog) {
        return isValidIn(catalog, TableDescriptor::writesBlocked);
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
