package io.quorate.sql.ddl;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.table.ConstraintChanges;
import io.quorate.sql.ddl.table.TableChanges;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.kind.ObjectKind;

/// ALTER … RENAME TO and SET SCHEMA, of whatever kind of relation.
final class Renames {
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
    static ObjectKind kindOf(Relation relation) {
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
                            + written.sql().toLowerCase(java.util.Locale.ROOT));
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

        changes.put(Views.current(view, session).withName(view.schema(), to));
    }

    private static void renameIndex(
            TableDescriptor found, String from, String to, DdlSession session) {
        SchemaTransaction changes = session.changes();
        refuseTaken(changes.known(), found.schema(), to);
        changes.lock(DdlLock.ALTER, found);
        TableDescriptor table = TableChanges.current(changes, found);
        if (table.indexes().stream().anyMatch(index -> from.equals(index.constraint()))) {
            ConstraintChanges.refuseTaken(table, to);
        }
        changes.put(ConstraintChanges.renamedIndex(table, from, to));
    }

    private static void renameSequence(SequenceDescriptor found, String to, DdlSession session) {
        refuseTaken(session.changes().known(), found.schema(), to);
        session.changes().put(current(found, session).withName(to));
    }

    private static SequenceDescriptor current(SequenceDescriptor found, DdlSession session) {
        SequenceDescriptor sequence = session.changes().known().sequence(found.oid());
        if (sequence == null) {
            throw dropped(found.name());
        }
        return sequence;
    }

    static QuorateException dropped(String name) {
        return new QuorateException(
                ErrorCode.UNDEFINED_TABLE, "relation \"" + name + "\" does not exist");
    }

    private static void refuseTaken(Schema schema, String schemaName, String name) {
        if (schema.isTaken(schemaName, name)) {
            throw new QuorateException(
                    ErrorCode.DUPLICATE_TABLE, "relation \"" + name + "\" already exists");
        }
    }
}
