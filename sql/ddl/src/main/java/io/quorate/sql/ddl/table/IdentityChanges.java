package io.quorate.sql.ddl.table;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor.Generation;
import io.quorate.sql.catalog.part.ColumnDescriptor.Identity;
import io.quorate.sql.ddl.drop.Cascade;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.parse.ast.AlterAction;
import java.util.ArrayList;
import java.util.List;

/// What ALTER COLUMN says of identity columns and generated ones. Values that are there stay.
final class IdentityChanges {
    private IdentityChanges() {}

    /// @param builder for the table, to make the sequence
    static void add(
            AlterAction.AddIdentity add,
            TableBuilder builder,
            TableDescriptor found,
            DdlSession session) {
        ColumnDescriptor column = ColumnChanges.columnOf(found, add.column().text());
        if (!column.notNull()) {
            throw wrong(column, found, "must be declared NOT NULL before identity can be added");
        }
        if (column.identity() != Identity.NONE) {
            throw wrong(column, found, "is already an identity column");
        }
        if (column.defaultSql() != null) {
            throw wrong(column, found, "already has a default value");
        }
        session.changes().lock(DdlLock.ALTER, found);
        TableDescriptor table = TableChanges.current(session.changes(), found);
        ColumnDescriptor changed = builder.identity(column, add.identity());
        builder.sequences().forEach(session.changes()::put);
        put(table, changed, session);
    }

    static void set(AlterAction.SetIdentity set, TableDescriptor found, DdlSession session) {
        ColumnDescriptor column = ColumnChanges.columnOf(found, set.column().text());
        if (column.identity() == Identity.NONE) {
            throw wrong(column, found, "is not an identity column");
        }
        for (SequenceDescriptor sequence : session.changes().known().sequencesOf(found.oid())) {
            if (!set.options().isEmpty() && sequence.ownerColumn() == column.id()) {
                new SequenceChanges(session).alter(sequence, set.options());
            }
        }
        if (set.always() == null) {
            return;
        }
        session.changes().lock(DdlLock.ALTER, found);
        Identity identity = set.always() ? Identity.ALWAYS : Identity.BY_DEFAULT;
        put(TableChanges.current(session.changes(), found), column.withIdentity(identity), session);
    }

    /// Its sequence goes, too.
    static void drop(AlterAction.DropIdentity drop, TableDescriptor found, DdlSession session) {
        ColumnDescriptor column = ColumnChanges.columnOf(found, drop.column().text());
        if (column.identity() == Identity.NONE) {
            skipOr(drop.ifExists(), column, found, "is not an identity column", session);
            return;
        }
        SchemaTransaction changes = session.changes();
        changes.lock(DdlLock.ALTER, found);
        put(
                TableChanges.current(changes, found),
                column.withIdentity(Identity.NONE).withDefault(null),
                session);
        for (SequenceDescriptor sequence : changes.known().sequencesOf(found.oid())) {
            if (sequence.ownerColumn() == column.id()) {
                Cascade.drop(sequence.address(), false, session);
            }
        }
    }

    /// DROP EXPRESSION: the column keeps what was computed.
    static void dropExpression(
            AlterAction.DropExpression drop, TableDescriptor found, DdlSession session) {
        ColumnDescriptor column = ColumnChanges.columnOf(found, drop.column().text());
        if (!column.isGenerated()) {
            skipOr(drop.ifExists(), column, found, "is not a stored generated column", session);
            return;
        }
        session.changes().lock(DdlLock.ALTER, found);
        put(
                TableChanges.current(session.changes(), found),
                column.generated(Generation.NONE, null),
                session);
    }

    private static void skipOr(
            boolean mayMiss,
            ColumnDescriptor column,
            TableDescriptor table,
            String why,
            DdlSession session) {
        QuorateException wrong = wrong(column, table, why);
        if (!mayMiss) {
            throw wrong;
        }
        session.notice("00000", wrong.message() + ", skipping");
    }

    private static QuorateException wrong(
            ColumnDescriptor column, TableDescriptor table, String why) {
        return new QuorateException(
                ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                "column \"" + column.name() + "\" of relation \"" + table.name() + "\" " + why);
    }

    private static void put(TableDescriptor table, ColumnDescriptor changed, DdlSession session) {
        List<ColumnDescriptor> columns = new ArrayList<>(table.columns());
        columns.replaceAll(each -> each.id() == changed.id() ? changed : each);
        session.changes().put(table.withColumns(columns, table.nextColumnId()));
    }
}
