package io.quorate.sql.ddl.type;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor.Use;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.TypeDescriptor.CompositeType;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.dependency.Uses;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.reference.Reference;
import io.quorate.sql.catalog.reference.Reference.Target;
import io.quorate.sql.ddl.drop.Cascade;
import io.quorate.sql.ddl.resolve.ColumnCollations;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.TypeResolver;
import io.quorate.sql.ddl.resolve.UserTypes;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.EmbeddedTypes;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.ObjectStatement.AlterComposite;
import io.quorate.sql.parse.ast.ObjectStatement.AttributeAction;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// ALTER TYPE where the type itself changes. Columns tell their whole type, so that those of a changed one
/// change with it; the rows stay as they are.
public final class TypeAlterations {

    private TypeAlterations() {}

    /// RENAME TO and SET SCHEMA, of domains too.
    ///
    /// @param toSchema null for its own
    public static void move(
            QualifiedName name, @Nullable String toSchema, String toName, DdlSession session) {
        Schema known = session.changes().known();
        TypeDescriptor type = find(name, known, session);
        String schema = toSchema == null ? type.schema() : toSchema;
        DdlErrors.requireSchema(schema, known, name.position());
        if (schema.equals(toSchema) && schema.equals(type.schema())) {
            return;
        }
        UserTypes.free(new QualifiedName(List.of(schema, toName), name.position()), schema, known);
        EmbeddedTypes.replace(type.withName(schema, toName), session);
    }

    private static TypeDescriptor find(QualifiedName name, Schema schema, DdlSession session) {
        TypeDescriptor type = UserTypes.find(name, schema, session);
        if (type == null) {
            throw UserTypes.missing(name);
        }
        return type;
    }

    public static void alter(AlterComposite alter, DdlSession session) {
        TypeDescriptor found = find(alter.name(), session.changes().known(), session);
        if (!(found instanceof CompositeType type)) {
            throw new QuorateException(
                    ErrorCode.WRONG_OBJECT_TYPE,
                    "\"" + alter.name().last() + "\" is not a composite type");
        }
        for (AttributeAction action : alter.actions()) {
            CompositeType changed = altered(current(type, session), action, session);
            if (!changed.equals(current(type, session))) {
                EmbeddedTypes.replace(changed, session);
            }
        }
    }

    private static CompositeType current(CompositeType type, DdlSession session) {
        return (CompositeType)
                Check.present(
                        session.changes().known().type(type.oid()), "it outlives its attributes");
    }

    private static CompositeType altered(
            CompositeType type, AttributeAction action, DdlSession session) {
        List<SqlType.Field> fields = new ArrayList<>(type.fields());
        int next = type.nextNumber();
        CompositeType changed = type;
        switch (action) {
            case AttributeAction.Add add -> {
                refuseTaken(type, add.attribute().name());
                SqlType added =
                        TypeResolver.resolve(
                                add.attribute().type(),
                                session.changes().known(),
                                session.searchPath());
                long domain = UserTypes.nestedDomain(add.attribute().type(), session);
                changed =
                        type.withDomain(next, domain)
                                .withCollation(
                                        next,
                                        ColumnCollations.named(
                                                add.attribute().collation(), added, session));
                fields.add(new SqlType.Field(next++, add.attribute().name().text(), added));
            }
            case AttributeAction.Drop drop -> {
                int index = indexOf(type, drop.attribute());
                if (index < 0 && drop.ifExists()) {
                    session.notice("00000", missing(type, drop.attribute()) + ", skipping");
                    return type;
                }
                SqlType.Field field = fields.get(require(index, type, drop.attribute()));
                Cascade.drop(
                        new CommentTarget(
                                CommentTarget.RELATION, type.relationOid(), field.number()),
                        drop.cascade(),
                        session);
                // The cascade may have removed further attributes.
                changed = current(type, session);
                fields = changed.fields();
            }
            case AttributeAction.AlterType alter -> {
                int index = require(indexOf(type, alter.attribute()), type, alter.attribute());
                refuseUsed(type, session);
                SqlType other =
                        TypeResolver.resolve(
                                alter.type(), session.changes().known(), session.searchPath());
                changed =
                        type.withDomain(fields.get(index).number(), 0)
                                .withCollation(fields.get(index).number(), null)
                                .withDomain(next, UserTypes.nestedDomain(alter.type(), session));
                fields.set(index, new SqlType.Field(next++, alter.attribute().text(), other));
            }
            case AttributeAction.Rename rename -> {
                int index = indexOf(type, rename.from());
                if (index < 0) {
                    throw new QuorateException(
                            ErrorCode.UNDEFINED_COLUMN,
                            "column \"" + rename.from().text() + "\" does not exist");
                }
                refuseTaken(type, rename.to());
                SqlType.Field old = fields.get(index);
                fields.set(index, new SqlType.Field(old.number(), rename.to().text(), old.type()));
            }
        }
        if (fields.isEmpty()) {
            throw DdlErrors.unsupported("a type without attributes", 0);
        }
        return changed.withFields(fields, next);
    }

    private static int indexOf(CompositeType type, Name attribute) {
        for (int i = 0; i < type.fields().size(); i++) {
            if (type.fields().get(i).name().equals(attribute.text())) {
                return i;
            }
        }
        return -1;
    }

    private static int require(int index, CompositeType type, Name attribute) {
        if (index < 0) {
            throw new QuorateException(ErrorCode.UNDEFINED_COLUMN, missing(type, attribute));
        }
        return index;
    }

    private static String missing(CompositeType type, Name attribute) {
        return "column \""
                + attribute.text()
                + "\" of relation \""
                + type.name()
                + "\" does not exist";
    }

    private static void refuseTaken(CompositeType type, Name attribute) {
        if (indexOf(type, attribute) >= 0) {
            throw new QuorateException(
                    ErrorCode.DUPLICATE_COLUMN,
                    "column \""
                            + attribute.text()
                            + "\" of relation \""
                            + type.name()
                            + "\" already exists");
        }
    }

    /// Values that are there are not converted.
    private static void refuseUsed(TypeDescriptor type, DdlSession session) {
        EmbeddedTypes.refuseStored(type, session);

        Schema schema = session.changes().known();
        if (schema.referrersOf(type).stream().anyMatch(user -> isUsedInSql(type, user, schema))) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "cannot alter type \""
                            + type.name()
                            + "\" because a view or stored expression uses it");
        }
    }

    private static boolean isUsedInSql(TypeDescriptor type, CatalogObject user, Schema schema) {
        List<Target> targets =
                user.references().stream()
                        .filter(each ->
                                user instanceof ViewDescriptor
                                        || each.from().classOid() == Reference.RULE
                                        || each.target() instanceof Reference.Sql)
                        .filter(each -> each.type() == Reference.Type.NORMAL)
                        .map(Reference::target)
                        .toList();
        return !(user instanceof RoutineDescriptor)
                && Uses.of(targets, schema).contains(new Use(type.oid(), 0));
    }
}
