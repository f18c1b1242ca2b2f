package io.quorate.sql.upgrade;

import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import java.util.List;
import java.util.stream.Stream;

/// Converts the old forms that a restore or FLASHBACK has brought into a database that is open.
/// A new database needs none of this, since [CatalogUpgrade] runs before its first session.
public final class RestoreUpgrade {
    private RestoreUpgrade() {}

    /// @param restored the oids of the objects that the running statement has added
    public static void run(List<Long> restored, DdlSession session) {
        SchemaTransaction changes = session.changes();
        restored.forEach(oid -> PartitionUpgrade.run(oid, session, _ -> {}));
        Schema schema = changes.known();
        TextBodies.convert(
                restored.stream().flatMap(oid -> Stream.ofNullable(schema.routine(oid))).toList(),
                session);
        for (long oid : restored) {
            TableDescriptor table = schema.table(oid);
            if (table != null && TableChecks.isUnmarked(table)) {
                TableChecks.run(oid, session);
                changes.put(TableChecks.marked(changes.current(table)));
            }
        }
    }
}
