package io.quorate.sql.ddl.lease;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.TableDescriptor;
import java.util.Map;
import java.util.TreeMap;

/// The versions of the tables that a transaction writes, and the newest schema that allows those
/// writes. While the pin is registered with its [io.quorate.sql.ddl.schema.SchemaManager], the node keeps its lease on that
/// schema, so changes to these tables wait for the transaction.
public final class SchemaPin {
    private final Map<Long, Integer> tableVersions = new TreeMap<>(); // guarded by this
    private volatile Catalog schema;

    public SchemaPin(Catalog schema) {
        this.schema = schema;
    }

    Catalog schema() {
        return schema;
    }

    /// The transaction writes to the table as this version has it.
    synchronized void wrote(TableDescriptor table) {
        tableVersions.merge(table.oid(), table.version(), Math::min);
    }

    /// Throws SERIALIZATION_FAILURE if a written table has another version in `other`, or is gone.
    public synchronized void requireUnchangedIn(Catalog other) {
        tableVersions.forEach((oid, version) -> {
            TableDescriptor now = other.table(oid);
            if (now == null || now.version() != version) {
                throw schemaChanged();
            }
        });
    }

    synchronized boolean isGoodFor(Catalog other) {
        return tableVersions.entrySet().stream()
                .allMatch(wrote -> allowsWrites(other, wrote.getKey(), wrote.getValue()));
    }

    synchronized void moveTo(Catalog newer) {
        if (isGoodFor(newer)) {
            schema = newer;
        }
    }

    /// Whether the pinned schema allows writes to the table, even if a newer one blocks them.
    public boolean allowsWrites(TableDescriptor table) {
        return allowsWrites(schema, table.oid(), table.version());
    }

    static boolean allowsWrites(Catalog schema, long oid, int version) {
        TableDescriptor table = schema.table(oid);
        return table != null && table.version() == version && !table.writesBlocked();
    }

    /// The error of a transaction that a concurrent schema change overtook.
    public static QuorateException schemaChanged() {
        return new QuorateException(
                        ErrorCode.SERIALIZATION_FAILURE,
                        "could not serialize access due to a concurrent schema change")
                .withHint("Run the transaction again.");
    }
}
