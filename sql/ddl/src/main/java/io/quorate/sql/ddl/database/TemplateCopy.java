package io.quorate.sql.ddl.database;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaObjects;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.ddl.backfill.KeyCopies;
import io.quorate.sql.ddl.backfill.Renumbering;
import io.quorate.sql.ddl.backfill.StoredOids;
import io.quorate.sql.ddl.schema.BuildSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.exec.load.PageWriter;
import io.quorate.sql.sequence.Sequences;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.txn.internal.Transaction;
import java.util.Map;

/// Copies the objects and rows of a database into a new one. The objects get new ids. Rows and index
/// entries hold no ids of types, so they are copied as bytes under the new key prefixes.
final class TemplateCopy {
    private final Schema template;
    private final SchemaObjects objects;
    private final Renumbering numbers;

    TemplateCopy(Schema template, ClusterMeta meta) {
        this.template = template;
        objects = template.catalog().objects(template.databaseOid());

        numbers = Renumbering.ofDatabase(template, objects, meta::allocateIds);
    }

    DatabaseDescriptor descriptor(long oid, String name) {
        return template.database().renumbered(numbers).copyAs(oid, name);
    }

    void writeTo(DatabaseDescriptor database, BuildSession session, Sequences sequences) {
        SchemaTransaction changes = session.changes();
        SchemaObjects copies = objects.renumbered(numbers);
        changes.changeIn(database.oid(), _ -> copies);
        changes.loads().placeChanges();
        Transaction transaction = changes.transaction();
        for (SequenceDescriptor sequence : objects.sequences().values()) {
            sequences.copyPosition(
                    sequence, copyOf(sequence.oid(), copies.sequences()), transaction);
        }
        // The transaction's snapshot moves only at the end, so all tables are read at one
        // timestamp.
        changes.locks().admitReads(objects.tables().values());
        PageWriter target = changes.loads().newPageWriter(session.workspace());
        for (TableDescriptor table : objects.tables().values()) {
            KeyCopies.copy(transaction, table, copyOf(table.oid(), copies.tables()), target);
        }
        KeyCopies.copyLargeObjects(transaction, template.databaseOid(), database.oid(), target);
        target.finish();
        StoredOids.translateDatabase(
                database.oid(),
                numbers,
                oid -> template.role(oid) == null ? null : (Long) oid,
                null,
                session);
    }

    private <T> T copyOf(long oid, Map<Long, T> copies) {
        return Check.present(copies.get(numbers.id(oid)), "every object is copied");
    }
}
