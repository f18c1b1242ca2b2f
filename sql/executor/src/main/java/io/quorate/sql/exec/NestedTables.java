package io.quorate.sql.exec;

import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.lock.model.LockTag;
import io.quorate.sql.lock.model.TableLockMode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The tables that a statement's functions and triggers used in one run, by oid. The lists are sorted.
///
/// @param ranStatements whether they ran any statement, even one without tables
/// @param writes whether one of those writes or locks rows
/// @param locksOnDemand whether one locks further partitions as it routes rows
public record NestedTables(
        boolean ranStatements,
        boolean writes,
        boolean locksOnDemand,
        List<Long> changed,
        List<Long> scanned,
        List<Lock> locks) {
    public static final NestedTables NONE =
            new NestedTables(false, false, false, List.of(), List.of(), List.of());

    public record Lock(long table, TableLockMode mode) {
        public LockTag tag() {
            return LockTag.relation(table);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Lock that && table == that.table && mode == that.mode;
        }

        @Override
        public int hashCode() {
            return 31 * Long.hashCode(table) + mode.ordinal();
        }
    }

    /// Without those that have been dropped, as the next.
    public List<TableDescriptor> changedIn(Schema schema) {
        return find(changed, schema);
    }

    public List<TableDescriptor> scannedIn(Schema schema) {
        return find(scanned, schema);
    }

    private static List<TableDescriptor> find(List<Long> oids, Schema schema) {
        List<TableDescriptor> tables = new ArrayList<>(oids.size());
        for (long oid : oids) {
            TableDescriptor table = schema.table(oid);
            if (table != null) {
                tables.add(table);
            }
        }
        return tables;
    }

    /// Written out, because the derived method is slow until the optimizing compiler inlines it.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NestedTables that
                && ranStatements == that.ranStatements
                && writes == that.writes
                && locksOnDemand == that.locksOnDemand
                && changed.equals(that.changed)
                && scanned.equals(that.scanned)
                && locks.equals(that.locks);
    }

    @Override
    public int hashCode() {
        return 31 * changed.hashCode() + scanned.hashCode();
    }
}
