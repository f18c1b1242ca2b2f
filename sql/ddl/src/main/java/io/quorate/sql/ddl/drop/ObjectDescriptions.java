package io.quorate.sql.ddl.drop;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.CastDescriptor;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.CollationDescriptor;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.OperatorDescriptor;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.builtin.ExtensionFunction;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.reference.Reference;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.inverted.opclass.GistClass;
import io.quorate.sql.stored.CollationNames;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/// Describes objects and their parts for messages about dependencies: `column n of table t`.
public record ObjectDescriptions(Schema schema, DdlSession session) {
    public String of(CatalogObject object) {
        return switch (object) {
            case RoutineDescriptor routine ->
                    "function " + RoutineTypes.signature(routine, schema, session.searchPath());
            case CollationDescriptor collation ->
                    "collation "
                            + CollationNames.quoted(
                                    collation.collation(), schema, session.searchPath());
            case TypeDescriptor type -> type(type.oid());
            case OperatorDescriptor operator ->
                    "operator " + operator.signature(schema, session.searchPath());
            case CastDescriptor cast ->
                    "cast from %s to %s"
                            .formatted(
                                    RoutineTypes.format(
                                            cast.source(), schema, session.searchPath()),
                                    RoutineTypes.format(
                                            cast.target(), schema, session.searchPath()));
            case DatabaseDescriptor.Extension extension -> "extension " + extension.name();
            default -> object.noun() + " " + shown(object, object.name());
        };
    }

    /// Describes an object, or a part of it.
    public String of(CommentTarget address, CatalogObject holder) {
        if (address.equals(holder.address())) {
            return of(holder);
        }
        long oid = address.objectOid();
        return switch ((int) address.classOid()) {
            case (int) CommentTarget.TYPE -> type(oid);
            case (int) CommentTarget.ROUTINE ->
                    "function "
                            + Check.present(
                                            ExtensionFunction.find(oid, schema),
                                            "only a member is a part")
                                    .signature(schema, session.searchPath());
            case (int) CommentTarget.RELATION ->
                    address.subId() != 0 ? column(holder, address.subId()) : relation(oid, holder);
            case (int) Reference.DEFAULT -> "default value for " + column(holder, address.subId());
            case (int) Reference.RULE -> "rule _RETURN on " + of(holder);
            case (int) CommentTarget.CONSTRAINT ->
                    "constraint "
                            + partName(oid, holder)
                            + (holder instanceof Relation ? " on " + of(holder) : "");
            case (int) CommentTarget.TRIGGER ->
                    "trigger " + partName(oid, holder) + " on " + of(holder);
            case (int) CommentTarget.POLICY ->
                    "policy " + partName(oid, holder) + " on " + of(holder);
            case (int) Reference.DICTIONARY -> "text search dictionary " + holder.name();
            case (int) Reference.OPERATOR_CLASS ->
                    "operator class %s for access method gist"
                            .formatted(
                                    GistClass.ALL.stream()
                                            .filter(each -> each.oid() == oid)
                                            .findAny()
                                            .orElseThrow()
                                            .name());
            default -> of(holder);
        };
    }

    private String type(long oid) {
        return "type " + RoutineTypes.format(oid, schema, session.searchPath());
    }

    private String relation(long oid, CatalogObject holder) {
        IndexDescriptor index = holder instanceof TableDescriptor table ? table.index(oid) : null;
        if (index != null) {
            return "index " + shown(holder, index.name());
        }
        Relation relation = schema.relation(oid);
        return relation != null
                ? session.described(relation)
                : "composite type " + shown(holder, holder.name());
    }

    private String column(CatalogObject holder, int number) {
        TypeDescriptor type =
                holder instanceof TypeDescriptor own ? own : tableOf(holder).rowType();
        String name =
                type.type().fields().stream()
                        .filter(field -> field.number() == number)
                        .findAny()
                        .orElseThrow()
                        .name();
        return "column " + name + " of " + relation(holder.oid(), holder);
    }

    private static String partName(long oid, CatalogObject holder) {
        Map<Long, String> names = new HashMap<>();
        if (holder instanceof TypeDescriptor.DomainType domain) {
            domain.checks().forEach(each -> names.put(each.oid(), each.name()));
        } else {
            TableDescriptor table = tableOf(holder);
            table.checks().forEach(each -> names.put(each.oid(), each.name()));
            table.notNulls().forEach(each -> names.put(each.oid(), each.name()));
            table.foreignKeys().forEach(each -> names.put(each.oid(), each.name()));
            table.triggers().forEach(each -> names.put(each.oid(), each.name()));
            table.rowSecurity().policies().forEach(each -> names.put(each.oid(), each.name()));
            table.indexes()
                    .forEach(each ->
                            names.put(
                                    each.oid(),
                                    Objects.requireNonNullElse(each.constraint(), each.name())));
        }
        return Check.present(names.get(oid), "the holder has the part");
    }

    private static TableDescriptor tableOf(CatalogObject relation) {
        return relation instanceof ViewDescriptor view
                ? view.asTable()
                : (TableDescriptor) relation;
    }

    private String shown(CatalogObject holder, String name) {
        String namespace = holder.schemaIn(schema);
        return namespace.isEmpty() ? name : session.shown(namespace, name);
    }
}
