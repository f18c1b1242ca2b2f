package io.quorate.sql.stored;

import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.upgrade.ComputedData;
import io.quorate.sql.row.IndexRecords;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the indexes that the upgrade to 0.6.0 may have rebuilt under other settings than the
/// application's. That release kept no list of them. The next upgrade names them once, and then
/// raises their table's [ComputedData#indexesVersion].
public final class EarlierRebuilds {
    private static final int VERSION = 6;

    private EarlierRebuilds() {}

    /// Lists the indexes of a table that are yet to be named at a cluster version.
    public static List<IndexDescriptor> in(TableDescriptor table, int clusterVersion) {
        if (clusterVersion <= VERSION
                || table.computed().indexesVersion() != VERSION
                || table.isPartitioned()) {
            return List.of();
        }
        // A rebuild gives an index records and a new storage number. CREATE TABLE gives it none,
        // and
        // CREATE INDEX the number after its oid.
        return table.secondary().stream()
                .filter(index ->
                        IndexRecords.isRecorded(index)
                                && index.storage() != 0
                                && index.storage() != index.oid() + 1)
                .toList();
    }

    /// Returns a table's next descriptor, marked so that an index of this change is not named.
    public static TableDescriptor exempt(
            @Nullable TableDescriptor before, TableDescriptor after, int clusterVersion) {
        return before == null
                        || in(after, clusterVersion).isEmpty()
                        || !in(before, clusterVersion).isEmpty()
                ? after
                : after.withComputed(after.computed().withIndexesVersion(clusterVersion));
    }
}
