package io.quorate.sql.system;

import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaObjects;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import java.util.List;

/// Schemas for tests that need no cluster.
public final class TestSchemas {
    private TestSchemas() {}

    /// The first database of a cluster that has nothing but these objects.
    public static Schema of(
            long version,
            List<TableDescriptor> tables,
            List<SequenceDescriptor> sequences,
            Schema.SystemViews views) {
        SchemaObjects objects = SchemaObjects.NONE;
        for (TableDescriptor table : tables) {
            objects = objects.with(table);
        }
        for (SequenceDescriptor sequence : sequences) {
            objects = objects.with(sequence);
        }
        return Catalog.initial(views)
                .withVersion(version)
                .with(DatabaseDescriptor.FIRST_OID, objects)
                .schema(DatabaseDescriptor.FIRST_OID);
    }
}
