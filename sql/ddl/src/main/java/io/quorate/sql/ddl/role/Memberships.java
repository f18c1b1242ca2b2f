package io.quorate.sql.ddl.role;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.RoleDescriptor.Attribute;
import io.quorate.sql.catalog.RoleDescriptor.Membership;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.RoleStatement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// GRANT and REVOKE of roles.
final class Memberships {
    private Memberships() {}

    static void run(RoleStatement.GrantRoles statement, DdlSession session) {
        for (Name group : statement.roles()) {
            for (Name member : statement.grantees()) {
                if (statement.revoke()) {
                    leave(group, member, statement.optionOnly(), session);
                } else {
                    join(group, member, statement.withAdminOption(), session);
                }
            }
        }
    }

    static void join(Name groupName, Name memberName, boolean admin, DdlSession session) {
        RoleDescriptor group = administered(groupName, session);
        RoleDescriptor member = Roles.changeable(memberName, session);
        if (group.oid() == RoleDirectory.DATABASE_OWNER) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "role \"" + group.name() + "\" cannot have explicit members");
        }
        if (RoleDirectory.groups(session.changes().known(), group.oid(), false)
                .contains(member.oid())) {
            throw new QuorateException(
                    ErrorCode.INVALID_GRANT_OPERATION, relation(group, "is a", member));
        }
        if (member.memberships().stream()
                .anyMatch(each -> each.role() == group.oid() && (each.admin() || !admin))) {
            session.notice("00000", relation(member, "is already a", group));
            return;
        }
        replace(member, group.oid(), new Membership(group.oid(), admin), session.changes());
    }

    /// Ends all memberships in a role.
    static void dissolve(RoleDescriptor group, SchemaTransaction changes) {
        for (RoleDescriptor member : List.copyOf(changes.known().roles())) {
            if (isDirectMember(member, group)) {
                replace(member, group.oid(), null, changes);
            }
        }
    }

    private static void leave(
            Name groupName, Name memberName, boolean optionOnly, DdlSession session) {
        RoleDescriptor group = administered(groupName, session);
        RoleDescriptor member = Roles.changeable(memberName, session);
        if (isDirectMember(member, group)) {
            replace(
                    member,
                    group.oid(),
                    optionOnly ? new Membership(group.oid(), false) : null,
                    session.changes());
        } else {
            session.warn("01000", relation(member, "is not a", group));
        }
    }

    /// A role whose members the session may change.
    private static RoleDescriptor administered(Name name, DdlSession session) {
        RoleDescriptor group = Roles.resolve(name, session);
        Principal actor = session.principal();
        if (!actor.isSuperuser() && group.has(Attribute.SUPERUSER)) {
            throw Principal.refusal("must be superuser to alter superusers");
        }
        if (!actor.has(Attribute.CREATEROLE) && !actor.isAdminOf(group.oid())) {
            throw Principal.refusal("must have admin option on role \"" + group.name() + "\"");
        }
        return group;
    }

    private static boolean isDirectMember(RoleDescriptor member, RoleDescriptor group) {
        return member.memberships().stream().anyMatch(each -> each.role() == group.oid());
    }

    private static void replace(
            RoleDescriptor member,
            long group,
            @Nullable Membership membership,
            SchemaTransaction changes) {
        List<Membership> all = new ArrayList<>(member.memberships());
        all.removeIf(each -> each.role() == group);
        if (membership != null) {
            all.add(membership);
        }
        changes.put(member.withMemberships(all));
    }

    private static String relation(RoleDescriptor member, String verb, RoleDescriptor group) {
        return "role \"%s\" %s member of role \"%s\"".formatted(member.name(), verb, group.name());
    }
}
