package io.quorate.sql.upgrade;

import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.ddl.schema.DdlSession;

/// Runs [NarrowColumns] and [EarlierRebuilds] on a table. Both may find nothing to change, so a
/// mark in the table's descriptor says that they have run.
final class TableChecks {
    private TableChecks() {}

    static boolean isUnmarked(TableDescriptor table) {
        return NarrowColumns.isUnmarked(table) || EarlierRebuilds.isUnmarked(table);
    }

    /// Whether [#run] has anything to examine. Otherwise the table needs only its mark.
    static boolean areNeeded(TableDescriptor table) {
        return !NarrowColumns.candidates(table).isEmpty() || !EarlierRebuilds.in(table).isEmpty();
    }

    static void run(long oid, DdlSession session) {
        TableDescriptor table = session.changes().known().table(oid);
        if (table != null && areNeeded(table)) {
            session.actAsOwnerOf(
                    oid,
                    () -> {
                        EarlierRebuilds.name(table, session);
                        NarrowColumns.run(table, session);
                    });
        }
    }

    static TableDescriptor marked(TableDescriptor table) {
        return EarlierRebuilds.marked(
                NarrowColumns.isUnmarked(table) ? table.withModifiersChecked() : table);
    }
}
