package io.quorate.sql.ddl.type;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.PersistentTreeMap.Change;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.References;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.collation.Collations;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.reference.Reference;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.schema.CatalogSession;
import io.quorate.sql.ddl.schema.CompositeBounds;
import io.quorate.sql.ddl.schema.EmbeddedTypes;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/// Keeps the columns, attributes and domains whose type is a relation's row type in step with that relation.
public final class RowTypeUsers {
    private RowTypeUsers() {}

    /// Runs after a statement that may have changed tables or views.
    ///
    /// @param before the schema as the statement found it
    public static void update(Schema before, CatalogSession session) {
        Schema after = session.changes().known();
        if (after == before) {
            return;
        }

        for (Change<Long, ViewDescriptor> change :
                after.objects().views().changesSince(before.objects().views())) {
            ViewDescriptor old = change.before();
            ViewDescriptor now = change.after();
            if (old == null || now == null || old.rowType().type().equals(now.rowType().type())) {
                continue;
            }
            protectBounds(old, old.rowType().type(), now.rowType().type(), session);
            if (isEmbedded(old, after)) {
                follow(old.asTable(), now.asTable(), session);
            }
        }

        for (Change<Long, TableDescriptor> change :
                after.objects().tables().changesSince(before.objects().tables())) {
            TableDescriptor old = change.before();
            TableDescriptor now = change.after();
            if (old == null
                    || (now != null
                            && old.rowType().type().equals(now.rowType().type())
                            && !changesOrder(old, now, session.changes().known()))) {
                continue;
            }
            if (now != null) {
                protectBounds(old, old.rowType().type(), now.rowType().type(), session);
                protectComputedValues(old, now, session);
            }
            if (!isEmbedded(old, after)) {
                continue;
            }
            if (now == null) {
                throw DdlErrors.unsupported("attaching a table whose row type is in use", 0);
            }
            follow(old, now, session);
        }
    }

    /// A partition key can have the row type through a column, a cast or a function's result.
    private static void protectBounds(
            CatalogObject relation, SqlType old, SqlType now, CatalogSession session) {
        Schema schema = session.changes().known();
        if (isEmbedded(relation, schema)
                || !schema.referrersOf(relation, RoutineDescriptor.class).isEmpty()
                || schema.referrersOf(relation, TableDescriptor.class).stream()
                        .anyMatch(table -> !table.inheritance().keys().isEmpty())) {
            CompositeBounds.requireSameMeaning(old, now, session);
        }
    }

    /// Throws 0A000 if a column's new type or collation could change what a table has computed with a cast to the row type.
    private static void protectComputedValues(
            TableDescriptor old, TableDescriptor now, CatalogSession session) {
        Schema schema = session.changes().known();
        if (!changesType(old, now) && !changesOrder(old, now, schema)) {
            return;
        }
        for (TableDescriptor user : usersOf(now, schema)) {
            if (computesWith(old, user)) {
                throw new QuorateException(
                        ErrorCode.FEATURE_NOT_SUPPORTED,
                        "cannot alter table \"%s\" because an index, generated column or partition key of \"%s\" uses its row type"
                                .formatted(old.name(), user.name()));
            }
        }
    }

    /// The table, and the tables that refer to it or its row type.
    private static List<TableDescriptor> usersOf(TableDescriptor table, Schema schema) {
        List<TableDescriptor> users = new ArrayList<>(List.of(table));
        users.addAll(schema.referrersOf(table, TableDescriptor.class));
        return users;
    }

    /// Whether an index, generated column or partition key of `user` names the table's row type.
    private static boolean computesWith(TableDescriptor table, TableDescriptor user) {
        return Stream.concat(
                        user.inheritance().keys().stream(),
                        user.columns().stream()
                                .filter(ColumnDescriptor::isGenerated)
                                .flatMap(column -> Stream.ofNullable(column.expressionSql())))
                .flatMap(sql -> References.targetsOf(sql).stream())
                .flatMap(target -> References.parse((Reference.Sql) target).stream())
                .anyMatch(target ->
                        target instanceof Reference.Id(CommentTarget to)
                                && to.classOid() != CommentTarget.RELATION
                                && to.objectOid() % TableDescriptor.ARRAY_OID_OFFSET
                                        == table.oid());
    }

    private static boolean changesType(TableDescriptor old, TableDescriptor now) {
        return changesColumn(old, now, (was, is) -> !isStoredAlike(was.type(), is.type()));
    }

    private static boolean isEmbedded(CatalogObject relation, Schema schema) {
        return schema.referrersOf(relation).stream()
                .anyMatch(user -> EmbeddedTypes.in(user).contains(relation.oid()));
    }

    private static void follow(TableDescriptor old, TableDescriptor now, CatalogSession session) {
        if (changesType(old, now) || changesOrder(old, now, session.changes().known())) {
            EmbeddedTypes.refuseStored(old.rowType(), session);
        }
        if (EmbeddedTypes.in(now.rowType()).contains(now.oid())) {
            throw new QuorateException(
                    ErrorCode.INVALID_TABLE_DEFINITION,
                    "composite type " + now.name() + " cannot be made a member of itself");
        }
        EmbeddedTypes.updateUsers(now.rowType(), session);
    }

    /// The constraints and partition bounds over stored rows rely on the collations of their fields.
    private static boolean changesOrder(TableDescriptor old, TableDescriptor now, Schema schema) {
        return changesColumn(
                old,
                now,
                (was, is) ->
                        Collations.differInOrder(
                                is.type(), was.collation(), is.collation(), schema));
    }

    private static boolean changesColumn(
            TableDescriptor old,
            TableDescriptor now,
            BiPredicate<ColumnDescriptor, ColumnDescriptor> differ) {
        for (ColumnDescriptor column : now.visibleColumns()) {
            int position = old.positionOf(column.id());
            if (position >= 0 && differ.test(old.columns().get(position), column)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isStoredAlike(SqlType old, SqlType now) {
        return old.sameTypeAs(now) && old.typmod() == now.typmod();
    }
}
