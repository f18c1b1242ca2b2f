package io.quorate.sql.ddl.schema;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.TypeDescriptor.CompositeType;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.ViewDescriptor.ViewColumn;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.reference.Reference;
import io.quorate.sql.type.RangeTypes;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Keeps the copies of a type that descriptors embed in step with the type.
public final class EmbeddedTypes {
    private EmbeddedTypes() {}

    /// Puts a type, and everything that is of it, in the place of the one with the same oid.
    public static void replace(TypeDescriptor changed, CatalogSession session) {
        updateUsers(changed, session);
        session.changes().put(changed);
    }

    /// Descriptors hold copies of the types that they use.
    public static void updateUsers(TypeDescriptor changed, CatalogSession session) {
        SchemaTransaction changes = session.changes();
        SqlType type = changed.type();
        List<TableDescriptor> users = new ArrayList<>();
        for (TableDescriptor table : changes.known().referrersOf(changed, TableDescriptor.class)) {
            boolean uses =
                    table.columns().stream()
                            .anyMatch(column ->
                                    column.domain() == changed.oid()
                                            || !substituted(column.type(), type, type)
                                                    .equals(column.type()));
            if (uses) {
                users.add(table);
            }
        }
        changes.lock(DdlLock.ALTER, users);
        if (changed instanceof TypeDescriptor.DomainType) {
            return;
        }
        if (type.hasKnownFields()) {
            CompositeBounds.requireReadable(type, session);
        }
        for (TableDescriptor user : users) {
            TableDescriptor table = changes.current(user);
            List<ColumnDescriptor> columns = new ArrayList<>(table.columns());
            columns.replaceAll(column -> column.withType(substituted(column.type(), type, type)));
            changes.put(table.withColumns(columns, table.nextColumnId()));
        }
        for (ViewDescriptor view : changes.known().referrersOf(changed, ViewDescriptor.class)) {
            List<ViewColumn> columns = new ArrayList<>(view.columns());
            columns.replaceAll(column -> column.withType(substituted(column.type(), type, type)));
            if (!columns.equals(view.columns())) {
                changes.put(view.withColumns(columns));
            }
        }
        for (TypeDescriptor other : changes.known().referrersOf(changed, TypeDescriptor.class)) {
            if (other instanceof TypeDescriptor.DomainType domain
                    && !substituted(domain.type(), type, type).equals(domain.type())) {
                changes.put(domain.withBase(substituted(domain.type(), type, type)));
            }
            if (other instanceof TypeDescriptor.RangeType range) {
                changes.put(range.withSubtype(substituted(range.subtype(), type, type)));
            }
            if (other instanceof TypeDescriptor.MultirangeType multirange) {
                changes.put(multirange.withRange(substituted(multirange.range(), type, type)));
            }
            if (other instanceof CompositeType composite && other.oid() != changed.oid()) {
                List<SqlType.Field> fields = fieldsWith(composite.fields(), type, type);
                if (!fields.equals(composite.fields())) {
                    changes.put(composite.withFields(fields, composite.nextNumber()));
                }
            }
        }
    }

    public static void refuseStored(TypeDescriptor type, CatalogSession session) {
        for (TableDescriptor table :
                session.changes().known().referrersOf(type, TableDescriptor.class)) {
            for (ColumnDescriptor column : table.columns()) {
                if (!substituted(column.type(), type.type(), SqlType.RECORD)
                        .equals(column.type())) {
                    throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "cannot alter type \""
                                    + type.name()
                                    + "\" because column \""
                                    + table.name()
                                    + "."
                                    + column.name()
                                    + "\" uses it");
                }
            }
        }
    }

    /// A type with another one in the place of `part`, be it the type itself, its elements or a field's.
    static SqlType substituted(SqlType type, SqlType part, SqlType replacement) {
        if (type.sameTypeAs(part)) {
            return replacement.withTypmod(type.typmod());
        }
        SqlType element = type.element();
        if (element != null && element.oid() >= SqlType.FIRST_USER_OID) {
            SqlType changed = substituted(element, part, replacement);
            if (RangeTypes.isRangeOrMultirange(type)) {
                return RangeTypes.withElement(type, changed);
            }
            SqlType array = changed.equals(element) ? null : SqlType.arrayOf(changed);
            return array == null ? type : array;
        }
        return !type.hasKnownFields()
                ? type
                : SqlType.compositeOf(
                        type.oid(),
                        type.name(),
                        type.arrayOid(),
                        fieldsWith(type.fields(), part, replacement));
    }

    private static List<SqlType.Field> fieldsWith(
            List<SqlType.Field> fields, SqlType part, SqlType replacement) {
        return fields.stream()
                .map(field ->
                        new SqlType.Field(
                                field.number(),
                                field.name(),
                                substituted(field.type(), part, replacement)))
                .toList();
    }

    /// The oids of the types whose definitions an object embeds.
    public static Set<Long> in(CatalogObject object) {
        Set<Long> oids = new HashSet<>();
        for (Reference each : object.references()) {
            if (each.type() == Reference.Type.EMBEDDED
                    && each.target() instanceof Reference.Id(CommentTarget type)) {
                oids.add(type.objectOid());
            }
        }
        return oids;
    }
}
