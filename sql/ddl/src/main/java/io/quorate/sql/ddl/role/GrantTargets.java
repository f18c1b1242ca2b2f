package io.quorate.sql.ddl.role;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Acls;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.builtin.ExtensionFunction;
import io.quorate.sql.catalog.dialect.Difference;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor.Kind;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.resolve.UserTypes;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.RoleStatement.GrantRights;
import io.quorate.sql.parse.ast.RoleStatement.Privilege;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// Resolves the objects, grantees and privilege names of GRANT, REVOKE and OWNER TO.
final class GrantTargets {
    private static final Set<String> OF_PARAMETERS = Set.of("SET", "ALTER SYSTEM");

    private GrantTargets() {}

    static List<Long> grantees(GrantRights statement, DdlSession session) {
        List<Long> grantees = new ArrayList<>();
        for (Name grantee : statement.grantees()) {
            boolean isPublic = grantee.text().equals("public");
            if (isPublic && statement.withGrantOption()) {
                throw new QuorateException(
                        ErrorCode.INVALID_GRANT_OPERATION,
                        "grant options can only be granted to roles");
            }
            grantees.add(
                    isPublic ? RightsDescriptor.PUBLIC : Roles.resolve(grantee, session).oid());
        }
        return grantees;
    }

    /// What ALL PRIVILEGES means in a statement. In a database or dump of PostgreSQL 17 or later it includes MAINTAIN.
    static Set<Right> all(GrantRights statement, Kind kind, DdlSession session) {
        return statement.revoke()
                        || session.restoresNewerDump()
                        || session.changes().known().has(Difference.MAINTAIN_IN_ALL)
                ? kind.validRights()
                : kind.rights();
    }

    static Set<Right> rights(Privilege privilege, Kind kind) {
        if (privilege.name().equals("all")) {
            return Acls.OF_COLUMNS;
        }
        String name =
                privilege.name().equals("temp")
                        ? "TEMPORARY"
                        : privilege.name().toUpperCase(Locale.ROOT);
        Right right =
                Arrays.stream(Right.values())
                        .filter(each -> each.name().equals(name))
                        .findAny()
                        .orElse(null);
        if (right == null && !OF_PARAMETERS.contains(name)) {
            throw new QuorateException(
                            ErrorCode.SYNTAX_ERROR,
                            "unrecognized privilege type \"" + privilege.name() + "\"")
                    .withPosition(privilege.position());
        }
        boolean isOfColumns = !privilege.columns().isEmpty();
        if (right == null
                || !(isOfColumns ? Acls.OF_COLUMNS : kind.validRights()).contains(right)) {
            throw new QuorateException(
                    ErrorCode.INVALID_GRANT_OPERATION,
                    "invalid privilege type "
                            + name
                            + " for "
                            + (isOfColumns
                                    ? "column"
                                    : kind.name().toLowerCase(Locale.ROOT).replace('_', ' ')));
        }
        return Set.of(right);
    }

    static int column(Name name, Securable object, Schema schema) {
        if (schema.systemView(object.oid()) != null) {
            throw DdlErrors.unsupported(
                    "a privilege on columns of a system catalog", name.position());
        }
        Relation relation = schema.relation(object.oid());
        if (relation == null) {
            throw new QuorateException(
                    ErrorCode.INVALID_GRANT_OPERATION,
                    "column privileges are only valid for relations");
        }
        int column = Acls.column(relation, name.text());
        if (column == 0) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_COLUMN,
                    "column \"%s\" of relation \"%s\" does not exist"
                            .formatted(name.text(), object.name()));
        }
        return column;
    }

    static List<Securable> objects(GrantRights statement, DdlSession session) {
        Schema schema = session.changes().known();
        List<Securable> objects = new ArrayList<>();
        for (QualifiedName name : statement.objects()) {
            if (!statement.allInSchema()) {
                objects.add(find(statement.kind(), name, session));
                continue;
            }
            Kind kind =
                    switch (statement.kind()) {
                        case TABLE -> Kind.TABLE;
                        case SEQUENCE -> Kind.SEQUENCE;
                        case FUNCTION, PROCEDURE, ROUTINE -> Kind.FUNCTION;
                        default -> throw unsupported(statement.kind(), statement.position());
                    };
            DdlErrors.requireSchema(name.last(), schema, 0);
            NamespaceDescriptor namespace = schema.namespace(name.last());
            Collection<CatalogObject> members =
                    namespace == null ? schema.all() : schema.referrersOf(namespace);
            Securable.withPartitions(members.stream(), schema).stream()
                    .filter(each -> each.kind() == kind && each.namespace().equals(name.last()))
                    .filter(each ->
                            kind != Kind.FUNCTION
                                    || statement.kind() == ObjectKind.ROUTINE
                                    || each.noun().equals("procedure")
                                            == (statement.kind() == ObjectKind.PROCEDURE))
                    .forEach(objects::add);
            if (kind == Kind.FUNCTION && statement.kind() != ObjectKind.PROCEDURE) {
                objects.addAll(extensionFunctions(statement, name.last(), session));
            }
            // Release 0.5.0 accepts the statement from every role, and leaves the system relations
            // out. So those that the role cannot grant are skipped.
            if (kind == Kind.TABLE) {
                schema.systemViews().stream()
                        .filter(view -> view.takesGrants() && view.schema().equals(name.last()))
                        .map(Securable::of)
                        .filter(view -> mayGrantAny(session.principal(), view))
                        .forEach(objects::add);
            }
        }
        return objects;
    }

    /// Returns the extensions' functions that ALL FUNCTIONS IN SCHEMA covers. Releases up to 0.5.0
    /// left them out, so one that cannot be changed gets a warning instead of an error.
    private static List<Securable> extensionFunctions(
            GrantRights statement, String namespace, DdlSession session) {
        List<Securable> members =
                ExtensionFunction.all(session.changes().known()).stream()
                        .filter(each -> each.namespace().equals(namespace))
                        .map(Securable::of)
                        .toList();
        List<Securable> changeable = new ArrayList<>();
        for (Securable member : members) {
            if (session.principal().owns(member)
                    || session.principal().has(Right.EXECUTE, member)) {
                changeable.add(member);
            } else {
                Grants.warn(statement.revoke(), true, "\"" + member.name() + "\"", session);
            }
        }
        return changeable;
    }

    private static boolean mayGrantAny(Principal principal, Securable object) {
        return object.kind().rights().stream()
                .anyMatch(right -> principal.mayGrant(right, object, 0));
    }

    /// An object that can get another owner, or a schema that can have default privileges.
    static Securable object(ObjectKind kind, QualifiedName name, DdlSession session) {
        Securable object = find(kind, name, session);
        if (session.changes().known().systemView(object.oid()) != null) {
            throw DdlErrors.unsupported("another owner of a system catalog", name.position());
        }
        if (object.isTemporary() && object.kind() == Kind.SCHEMA) {
            throw DdlErrors.unsupported(
                    "an owner or a default privilege for the temporary schema", name.position());
        }
        return object;
    }

    /// @param kind TABLE takes any relation or sequence
    private static Securable find(ObjectKind kind, QualifiedName name, DdlSession session) {
        Schema schema = session.changes().known();
        return switch (kind) {
            case TABLE, VIEW, MATERIALIZED_VIEW, SEQUENCE -> relation(kind, name, session);
            case DATABASE -> Securable.of(schema.catalog().requireDatabase(name.last()));
            case SCHEMA -> {
                DdlErrors.requireSchema(name.last(), schema, 0);
                NamespaceDescriptor namespace = schema.namespace(name.last());
                if (namespace == null) {
                    throw DdlErrors.unsupported("a privilege on a system schema", name.position());
                }
                yield Securable.of(namespace);
            }
            case TYPE, DOMAIN -> {
                TypeDescriptor type = UserTypes.find(name, schema, session);
                if (type == null) {
                    throw UserTypes.missing(name);
                }
                yield Securable.of(type);
            }
            default -> throw unsupported(kind, name.position());
        };
    }

    private static Securable relation(ObjectKind kind, QualifiedName name, DdlSession session) {
        Schema schema = session.changes().known();
        String namespace = ObjectNames.schemaOf(name);
        Relation relation = schema.find(namespace, name.last(), session.searchPath());
        if (relation instanceof SystemView view && !view.takesGrants()) {
            throw DdlErrors.unsupported(
                    "a privilege on a view of " + view.schema(), name.position());
        }
        if (relation != null && kind == ObjectKind.SEQUENCE) {
            throw DdlErrors.notA(ObjectKind.SEQUENCE, name.last());
        }
        if (relation != null) {
            return Securable.of(relation);
        }
        SequenceDescriptor sequence =
                schema.findSequence(namespace, name.last(), session.searchPath());
        if (sequence == null) {
            throw DdlErrors.noRelation(name);
        }
        return Securable.of(sequence);
    }

    private static QuorateException unsupported(ObjectKind kind, int position) {
        return DdlErrors.unsupported("a privilege on a " + kind.sql(), position);
    }
}
