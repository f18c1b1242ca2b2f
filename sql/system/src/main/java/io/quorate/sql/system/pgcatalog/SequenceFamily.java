package io.quorate.sql.system.pgcatalog;

import static io.quorate.sql.catalog.Schema.PG_CATALOG;

import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.system.view.RowSet;

/// pg_sequence.
public final class SequenceFamily {
    private SequenceFamily() {}

    public static void register(Contents contents) {
        contents.ofSchema(PG_CATALOG, "pg_sequence", SequenceFamily::sequences);
    }

    private static void sequences(Schema schema, RowSet rows) {
        for (SequenceDescriptor sequence : rows.subjects().sequences()) {
            rows.row()
                    .set("seqrelid", sequence.oid())
                    .set("seqtypid", sequence.type().oid())
                    .set("seqstart", sequence.start())
                    .set("seqincrement", sequence.increment())
                    .set("seqmax", sequence.maximum())
                    .set("seqmin", sequence.minimum())
                    .set("seqcache", sequence.cache())
                    .set("seqcycle", sequence.cycles());
        }
    }
}
