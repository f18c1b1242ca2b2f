package io.quorate.sql.ddl.role;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Acls;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.RoleDescriptor.DefaultRights;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.part.RightsDescriptor.Grant;
import io.quorate.sql.catalog.part.RightsDescriptor.Kind;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.RoleStatement;
import io.quorate.sql.parse.ast.RoleStatement.GrantRights;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// ALTER DEFAULT PRIVILEGES, and the privileges that it gives to new objects.
final class DefaultPrivileges {
    private DefaultPrivileges() {}

    static void alter(RoleStatement.DefaultPrivileges statement, DdlSession session) {
        GrantRights grant = statement.grant();
        Kind kind =
                switch (grant.kind()) {
                    case TABLE -> Kind.TABLE;
                    case SEQUENCE -> Kind.SEQUENCE;
                    case TYPE -> Kind.TYPE;
                    case SCHEMA -> Kind.SCHEMA;
                    default -> Kind.FUNCTION;
                };
        Set<Right> rights = rights(grant, kind, session);
        List<Long> grantees = GrantTargets.grantees(grant, session);
        List<Long> namespaces = namespaces(statement, kind, session);
        for (Name name :
                statement.roles().isEmpty()
                        ? List.of(new Name("current_user", 0))
                        : statement.roles()) {
            RoleDescriptor creator = Roles.resolve(name, session);
            if (!session.principal().hasPrivilegesOf(creator.oid())) {
                session.principal().requireMemberOf(creator);
            }
            for (long namespace : namespaces) {
                RoleDescriptor role = Roles.changeable(name, session);
                Schema schema = session.changes().known();
                DefaultRights old = find(role, schema, namespace, kind);
                List<Grant> usual = namespace == 0 ? Acls.usual(kind, role.oid()) : List.of();
                AclEditor acl =
                        new AclEditor(old == null ? usual : old.grants(), role.oid(), schema);
                grantees.forEach(grantee -> acl.apply(grant, role.oid(), grantee, 0, rights));
                List<DefaultRights> all = new ArrayList<>(role.defaultRights());
                all.removeIf(each ->
                        each == old || !each.appliesIn(schema.catalog().schema(each.database())));
                if (!Set.copyOf(acl.grants()).equals(Set.copyOf(usual))) {
                    all.add(
                            new DefaultRights(
                                    old == null ? session.newId() : old.oid(),
                                    schema.databaseOid(),
                                    namespace,
                                    kind,
                                    sorted(acl)));
                }
                session.changes().put(role.withDefaultRights(all));
            }
        }
    }

    /// For an object that a role has just created; null for the usual ones.
    static @Nullable List<Grant> of(Securable object, RoleDescriptor owner, Schema schema) {
        NamespaceDescriptor namespace = schema.namespace(object.namespace());
        DefaultRights everywhere = find(owner, schema, 0, object.kind());
        DefaultRights here =
                namespace == null ? null : find(owner, schema, namespace.oid(), object.kind());
        if (everywhere == null && here == null) {
            return null;
        }
        AclEditor acl =
                new AclEditor(
                        everywhere == null
                                ? Acls.usual(object.kind(), owner.oid())
                                : everywhere.grants(),
                        owner.oid(),
                        schema);
        if (here != null) {
            here.grants().forEach(acl::add);
        }
        return sorted(acl);
    }

    private static Set<Right> rights(GrantRights grant, Kind kind, DdlSession session) {
        Set<Right> rights =
                grant.privileges().isEmpty()
                        ? GrantTargets.all(grant, kind, session)
                        : EnumSet.noneOf(Right.class);
        for (RoleStatement.Privilege privilege : grant.privileges()) {
            if (!privilege.columns().isEmpty()) {
                throw new QuorateException(
                        ErrorCode.INVALID_GRANT_OPERATION,
                        "default privileges cannot be set for columns");
            }
            rights.addAll(GrantTargets.rights(privilege, kind));
        }
        return rights;
    }

    private static List<Long> namespaces(
            RoleStatement.DefaultPrivileges statement, Kind kind, DdlSession session) {
        if (statement.schemas().isEmpty()) {
            return List.of(0L);
        }
        if (kind == Kind.SCHEMA) {
            throw new QuorateException(
                    ErrorCode.INVALID_GRANT_OPERATION,
                    "cannot use IN SCHEMA clause when using GRANT/REVOKE ON SCHEMAS");
        }
        return statement.schemas().stream()
                .map(name ->
                        GrantTargets.object(
                                        ObjectKind.SCHEMA,
                                        new QualifiedName(List.of(name.text()), name.position()),
                                        session)
                                .oid())
                .toList();
    }

    private static @Nullable DefaultRights find(
            RoleDescriptor role, Schema schema, long namespace, Kind kind) {
        return role.defaultRights().stream()
                .filter(each ->
                        each.database() == schema.databaseOid()
                                && each.namespace() == namespace
                                && each.kind() == kind)
                .findAny()
                .orElse(null);
    }

    private static List<Grant> sorted(AclEditor acl) {
        return acl.grants().stream().sorted(Comparator.comparingLong(Grant::grantee)).toList();
    }
}
