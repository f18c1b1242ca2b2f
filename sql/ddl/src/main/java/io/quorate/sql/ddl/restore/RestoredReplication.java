package io.quorate.sql.ddl.restore;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Replication.Identity;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.ddl.backfill.Renumbering;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;

/// What restored tables mean to logical replication, which logs none of their rows.
final class RestoredReplication {
    private RestoredReplication() {}

    /// Gives a restored table its replica identity, and warns where consumers will differ from it.
    static void follow(TableDescriptor old, Schema past, Renumbering numbers, DdlSession session) {
        SchemaTransaction changes = session.changes();
        long oid = numbers.id(old.oid());
        Identity was = past.replication().identityOf(old.oid());
        long index = was.indexIn(old) == null ? 0 : numbers.id(was.index());
        changes.put(changes.known().replication().with(new Identity(oid, was.kind(), index)));

        Schema live = changes.known();
        TableDescriptor table = Check.present(live.table(oid), "it is stored");
        String name = "table \"" + table.name() + "\"";
        if (table.partitioning() != null && !live.replication().publications().isEmpty()) {
            // Its partitions are truncated, dropped and upgraded without a log.
            throw new QuorateException(
                            ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            name + " has partitions in the form of an earlier release")
                    .withHint(
                            "Restore it into a database without publications, and run ADMIN UPGRADE PARTITIONS there.");
        }
        if (!isPublished(table, live)) {
            if (isPublished(old, past)) {
                session.notice("00000", name + " is not added to the publications that had it");
            }
        } else if (live.replication().isCapturing()) {
            // A transaction from before the drop may have a schema in which nothing is logged.
            changes.put(table.compatibleWith(table).withoutOlderWriters());
            session.warn("01000", name + " is published, but its restored rows are not streamed");
        }
    }

    private static boolean isPublished(TableDescriptor table, Schema schema) {
        return !schema.replication().routesOf(table, schema).isEmpty();
    }
}
