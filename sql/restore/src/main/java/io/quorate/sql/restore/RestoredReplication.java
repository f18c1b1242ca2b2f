package io.quorate.sql.restore;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Replication.Identity;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.changelog.TableCapture;
import io.quorate.sql.ddl.backfill.Backfill;
import io.quorate.sql.ddl.backfill.Renumbering;
import io.quorate.sql.ddl.schema.BuildSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import java.util.Collection;
import java.util.List;

/// Gives restored tables their replica identities, and streams the rows of published ones.
final class RestoredReplication {
    private RestoredReplication() {}

    /// Gives a restored table its replica identity.
    static void follow(
            TableDescriptor old, Schema past, Renumbering numbers, BuildSession session) {
        SchemaTransaction changes = session.changes();
        long oid = numbers.id(old.oid());
        Identity was = past.replication().identityOf(old.oid());
        long index = was.indexIn(old) == null ? 0 : numbers.id(was.index());
        changes.put(changes.known().replication().with(new Identity(oid, was.kind(), index)));

        Schema live = changes.known();
        TableDescriptor table = Check.present(live.table(oid), "it is stored");
        String name = "table \"" + table.name() + "\"";
        if (!isPublished(table, live)) {
            if (isPublished(old, past)) {
                session.notice("00000", name + " is not added to the publications that had it");
            }
        } else if (live.replication().isCapturing()) {
            // A transaction from before the drop may have a schema in which nothing is logged.
            changes.put(table.compatibleWith(table).withoutOlderWriters());
        }
    }

    /// Logs the rows of the published tables as insertions, as CREATE TABLE AS does.
    ///
    /// @param wereDropped whether consumers may still have the rows, so that a TRUNCATE comes first
    static void logRows(
            Collection<TableDescriptor> restored, boolean wereDropped, BuildSession session) {
        Schema live = session.changes().known();
        if (!live.replication().isCapturing()) {
            return;
        }
        List<TableDescriptor> tables =
                restored.stream()
                        .map(each -> session.changes().current(each))
                        // The upgrade may have given a table its partitions.
                        .flatMap(each -> Hierarchy.withPartitions(each, live).stream())
                        .distinct()
                        .toList();
        if (wereDropped) {
            session.captured().truncated(tables, live, false, false);
        }
        for (TableDescriptor table : tables) {
            TableCapture capture = session.captured().of(table, live, session.format()::names);
            if (capture != null && !table.isPartitioned()) {
                Backfill.forEachRow(table, session.changes(), capture::inserted);
            }
        }
    }

    private static boolean isPublished(TableDescriptor table, Schema schema) {
        return !schema.replication().routesOf(table, schema).isEmpty();
    }
}
