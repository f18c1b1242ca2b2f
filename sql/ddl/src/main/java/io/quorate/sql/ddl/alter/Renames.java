package io.quorate.sql.ddl.alter;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.table.ConstraintChanges;
import io.quorate.sql.ddl.table.TableChanges;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import java.util.Locale;

/// ALTER … RENAME TO and SET SCHEMA, of whatever kind of relation.
public final class Renames {
    private Renames() {}

    /// RENAME TO; false where there is no relation of that name. As in PostgreSQL, ALTER TABLE takes
    /// any kind, and ALTER INDEX a table.
    static boolean rename(
            ObjectKind kind, QualifiedName name, AlterAction.RenameTo rename, DdlSession session) {
        Schema schema = session.changes().known();
        String schemaName = ObjectNames.schemaOf(name);
        String to = rename.name().text();
        TableDescriptor indexed =
                schema.findTableOfIndex(schemaName, name.last(), session.searchPath());
        SequenceDescriptor sequence =
                schema.findSequence(schemaName, name.last(), session.searchPath());
        Relation relation = schema.find(schemaName, name.last(), session.searchPath());
        if (relation instanceof TableDescriptor table) {
            refuseKind(kind, name, kindOf(table));
            renameTable(table, to, session);
        } else if (relation instanceof ViewDescriptor view) {
            refuseKind(kind, name, kindOf(view));
            renameView(view, to, session);
        } else if (indexed != null) {
            refuseKind(kind, name, ObjectKind.INDEX);
            renameIndex(indexed, name.last(), to, session);
        } else if (sequence != null) {
            refuseKind(kind, name, ObjectKind.SEQUENCE);
            renameSequence(sequence, to, session);
        } else {
            return false;
        }
        return true;
    }

    /// The kind that a statement calls a relation by.
    public static ObjectKind kindOf(Relation relation) {
        if (relation instanceof TableDescriptor table) {
            return table.query() == null ? ObjectKind.TABLE : ObjectKind.MATERIALIZED_VIEW;
        }
        return ObjectKind.VIEW;
    }

    static void refuseKind(ObjectKind written, QualifiedName name, ObjectKind actual) {
        boolean fits =
                written == actual
                        || written == ObjectKind.TABLE
                        || (written == ObjectKind.INDEX && actual == ObjectKind.TABLE);
        if (!fits) {
            String article = written == ObjectKind.INDEX ? "an " : "a ";
            throw new QuorateException(
                    ErrorCode.WRONG_OBJECT_TYPE,
                    "\""
                            + name.last()
                            + "\" is not "
                            + article
                            + written.sql().toLowerCase(Locale.ROOT));
        }
    }

    private static void renameTable(TableDescriptor found, String to, DdlSession session) {
        SchemaTransaction changes = session.changes();
        refuseTaken(changes.known(), found.schema(), to);

        changes.lock(DdlLock.ALTER, found);
        refuseTaken(changes.known(), found.schema(), to);
        changes.put(TableChanges.current(changes, found).withName(to));
    }

    private static void renameView(ViewDescriptor view, String to, DdlSession session) {
        SchemaTransaction changes = session.changes();
        refuseTaken(changes.known(), view.schema(), to);

        changes.put(view.withName(view.schema(), to));
    }

    private static void renameIndex(
            TableDescriptor found, String from, String to, DdlSession session) {
        SchemaTransaction changes = session.changes();
        refuseTaken(changes.known(), found.schema(), to);
        changes.lock(DdlLock.ALTER, found);
        TableDescriptor table = TableChanges.current(changes, found);
        if (ConstraintChanges.hasIndex(from, table)) {
            ConstraintChanges.refuseTaken(table, to);
        }
        changes.put(ConstraintChanges.renamedIndex(table, from, to));
    }

    private static void renameSequence(SequenceDescriptor found, String to, DdlSession session) {
        refuseTaken(session.changes().known(), found.schema(), to);
        session.changes().put(found.withName(to));
    }

    static void refuseTaken(Schema schema, String schemaName, String name) {
        if (schema.isTaken(schemaName, name)) {
            throw new QuorateException(
                    ErrorCode.DUPLICATE_TABLE, "relation \"" + name + "\" already exists");
        }
    }

    /// SET SCHEMA of any kind of relation; false where there is none of that name.
    static boolean move(ObjectKind kind, QualifiedName name, Name schema, DdlSession session) {
        SchemaTransaction changes = session.changes();
        String to = schema.text();
        Relation relation = Relations.find(name, session);
        if (relation == null) {
            return moveSequence(kind, name, schema, session);
        }
        refuseKind(kind, name, kindOf(relation));
        if (!isMove(relation.schema(), schema, session)) {
            changes.lock(DdlLock.MAY_ALTER, relation);
            return true;
        }
        switch (relation) {
            case TableDescriptor table -> moveTable(table, to, session);
            case ViewDescriptor view -> {
                refuseTakenIn(changes.known(), to, view.name());
                changes.put(view.withName(to, view.name()));
            }
            case SystemView view ->
                    throw new QuorateException(
                            ErrorCode.INSUFFICIENT_PRIVILEGE,
                            "permission denied: \"" + view.name() + "\" is a system catalog");
        }
        DdlErrors.requireSchema(to, changes.known(), schema.position());
        return true;
    }

    private static boolean isMove(String from, Name to, DdlSession session) {
        if (Schema.isTemporary(from) || Schema.isTemporary(to.text())) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "cannot move objects into or out of temporary schemas");
        }
        DdlErrors.requireSchema(to.text(), session.changes().known(), to.position());
        return !from.equals(to.text());
    }

    private static boolean moveSequence(
            ObjectKind kind, QualifiedName name, Name schema, DdlSession session) {
        Schema locked = session.changes().known();
        SequenceDescriptor sequence =
                locked.findSequence(ObjectNames.schemaOf(name), name.last(), session.searchPath());
        if (sequence == null) {
            return false;
        }
        refuseKind(kind, name, ObjectKind.SEQUENCE);
        if (sequence.ownerTable() != 0) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "cannot move an owned sequence into another schema");
        }
        if (isMove(sequence.schema(), schema, session)) {
            refuseTakenIn(locked, schema.text(), sequence.name());
        }
        session.changes().put(sequence.withSchema(schema.text()));
        return true;
    }

    /// Its indexes and the sequences it owns go with it.
    private static void moveTable(TableDescriptor found, String to, DdlSession session) {
        SchemaTransaction changes = session.changes();
        changes.lock(DdlLock.ALTER, found);
        TableDescriptor table = TableChanges.current(changes, found);
        Schema locked = changes.known();
        refuseTakenIn(locked, to, table.name());
        table.indexes().forEach(index -> refuseTakenIn(locked, to, index.name()));
        for (SequenceDescriptor sequence : locked.sequencesOf(table.oid())) {
            refuseTakenIn(locked, to, sequence.name());
            changes.put(sequence.withSchema(to));
        }
        changes.put(table.withSchema(to));
    }

    private static void refuseTakenIn(Schema schema, String namespace, String name) {
        if (schema.isTaken(namespace, name)) {
            throw new QuorateException(
                    ErrorCode.DUPLICATE_TABLE,
                    "relation \"" + name + "\" already exists in schema \"" + namespace + "\"");
        }
    }
}
