package io.quorate.sql.upgrade;

import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.upgrade.ComputedData;
import io.quorate.sql.ddl.recompute.ComputedDataCheck;
import io.quorate.sql.ddl.recompute.Remedies;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.row.IndexRecords;
import java.util.List;

/// Names the indexes that the job of cluster version 6 may have rebuilt under other settings than
/// the application's. It kept no list of them. A table whose [ComputedData#indexesVersion] is above
/// 6 has had its indexes named.
final class EarlierRebuilds {
    private static final int VERSION = 6;

    private EarlierRebuilds() {}

    static boolean isUnmarked(TableDescriptor table) {
        return table.computed().indexesVersion() == VERSION;
    }

    /// Lists the indexes of a table that have been rebuilt, and are yet to be named.
    static List<IndexDescriptor> in(TableDescriptor table) {
        if (!isUnmarked(table) || table.isPartitioned()) {
            return List.of();
        }
        // A rebuild gives an index records and a new storage number. CREATE TABLE gives it no
        // number, and CREATE INDEX the one after its oid.
        return table.secondary().stream()
                .filter(index ->
                        IndexRecords.isRecorded(index)
                                && index.storage() != 0
                                && index.storage() != index.oid() + 1)
                .toList();
    }

    static void name(TableDescriptor table, DdlSession session) {
        ComputedDataCheck check = new ComputedDataCheck(table, session, _ -> {});
        in(table).stream()
                .filter(check::isUnsafeToRebuild)
                .forEach(index -> session.warn("01000", Remedies.ofEarlierRebuild(table, index)));
    }

    /// Marks a table, so that no later rebuild is named. Version 7 has corrected no built-in, so the
    /// mark claims nothing new about the indexes.
    static TableDescriptor marked(TableDescriptor table) {
        return isUnmarked(table)
                ? table.withComputed(table.computed().withIndexesVersion(VERSION + 1))
                : table;
    }
}
