package io.quorate.sql.ddl.role;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.RoleDescriptor.Attribute;
import io.quorate.sql.catalog.RoleDescriptor.Membership;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.dialect.Difference;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.Option;
import io.quorate.sql.parse.ast.RoleStatement;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// GRANT and REVOKE of roles.
final class Memberships {
    private Memberships() {}

    static void run(RoleStatement.GrantRoles statement, DdlSession session) {
        Long grantor = grantor(statement, session);
        for (Name group : statement.roles()) {
            for (Name member : statement.grantees()) {
                if (statement.revoke()) {
                    leave(group, member, statement, grantor, session);
                } else {
                    join(group, member, statement.options(), grantor, session);
                }
            }
        }
    }

    /// Returns the role of GRANTED BY, or null without that clause. Throws unless the session may act for the role.
    private static @Nullable Long grantor(RoleStatement.GrantRoles statement, DdlSession session) {
        if (statement.grantor() == null) {
            return null;
        }
        RoleDescriptor grantor = Roles.resolve(statement.grantor(), session);
        if (!session.principal().hasPrivilegesOf(grantor.oid())) {
            String action =
                    statement.revoke() ? "revoke privileges granted by" : "grant privileges as";
            throw Principal.refusal(
                            "permission denied to %s role \"%s\"".formatted(action, grantor.name()))
                    .withDetail(
                            "Only roles with privileges of role \"%s\" may %s this role."
                                    .formatted(grantor.name(), action));
        }
        return grantor.oid();
    }

    /// Returns the grantor that PostgreSQL 16 and later record without GRANTED BY: the nearest of
    /// the session's roles that has the admin option, or else the first superuser.
    private static long impliedGrantor(RoleDescriptor group, DdlSession session) {
        Schema schema = session.changes().known();
        Principal actor = session.principal();
        return RoleDirectory.groups(schema, actor.oid(), false).stream()
                .filter(oid -> {
                    RoleDescriptor role = RoleDirectory.find(schema, oid);
                    return !actor.isSuperuser() && role != null && isAdmin(role, group);
                })
                .findFirst()
                .orElse(RoleDirectory.SUPERUSER);
    }

    static void join(Name group, Name member, boolean admin, DdlSession session) {
        join(
                group,
                member,
                admin ? List.of(new Option("admin", null, 0)) : List.of(),
                null,
                session);
    }

    private static void join(
            Name groupName,
            Name memberName,
            List<Option> options,
            @Nullable Long named,
            DdlSession session) {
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
        checkPredefined(group, session);
        boolean isAs18 = session.changes().known().has(Difference.MEMBERSHIP_OPTIONS);
        Long grantor =
                named == null && isAs18 ? Long.valueOf(impliedGrantor(group, session)) : named;
        Predicate<Membership> isMeant = grantsOf(group, grantor);
        List<Membership> all = new ArrayList<>(member.memberships());
        if (all.stream().noneMatch(isMeant)) {
            Boolean inherit = isAs18 ? member.has(Attribute.INHERIT) : null;
            all.add(
                    new Membership(
                            group.oid(),
                            false,
                            inherit,
                            true,
                            grantor == null ? RoleDirectory.SUPERUSER : grantor));
        }
        all.replaceAll(each -> isMeant.test(each) ? withOptions(each, options) : each);
        if (all.equals(member.memberships())) {
            session.notice("00000", relation(member, "is already a", group));
        } else {
            session.changes().put(member.withMemberships(all));
        }
    }

    private static void checkPredefined(RoleDescriptor group, DdlSession session) {
        if (RoleDirectory.WITHOUT_EFFECT.contains(group)) {
            session.notice("01000", "membership in role \"" + group.name() + "\" has no effect");
        }
    }

    private static Membership withOptions(Membership old, List<Option> options) {
        boolean admin = old.admin();
        Boolean inherit = old.inherit();
        boolean maySet = old.maySet();
        for (Option option : options) {
            switch (option.name()) {
                case "admin" -> admin = option.flag();
                case "inherit" -> inherit = option.flag();
                default -> maySet = option.flag();
            }
        }
        return new Membership(old.role(), admin, inherit, maySet, old.grantor());
    }

    /// Ends all memberships in a role.
    static void dissolve(RoleDescriptor group, SchemaTransaction changes) {
        for (RoleDescriptor member : holders(grantsOf(group, null), changes)) {
            changes.put(without(member, grantsOf(group, null)));
        }
    }

    private static void leave(
            Name groupName,
            Name memberName,
            RoleStatement.GrantRoles statement,
            @Nullable Long grantor,
            DdlSession session) {
        RoleDescriptor group = administered(groupName, session);
        RoleDescriptor member = Roles.changeable(memberName, session);
        // A plain GRANT may not record who ran it, so an unknown grantor must not save the
        // membership.
        Predicate<Membership> isMeant =
                grantsOf(group, holds(member, grantsOf(group, grantor)) ? grantor : null);
        if (!holds(member, isMeant)) {
            session.warn("01000", relation(member, "is not a", group));
            return;
        }
        RoleDescriptor changed =
                statement.options().isEmpty()
                        ? without(member, isMeant)
                        : member.withMemberships(
                                member.memberships().stream()
                                        .map(each ->
                                                isMeant.test(each)
                                                        ? withOptions(each, statement.options())
                                                        : each)
                                        .toList());
        revoke(group, member, changed, statement.cascade(), session);
        if (statement.options().isEmpty() && holds(changed, grantsOf(group, null))) {
            session.warn(
                    "01006", relation(member, "remains a", group) + " through another grantor");
        }
    }

    /// Stores a member after a REVOKE. If it has lost its admin option, the grants in its name
    /// need CASCADE in a database of version 18. In one of 15 they remain, except that CASCADE
    /// revokes those that have the INHERIT or SET option of later versions.
    private static void revoke(
            RoleDescriptor group,
            RoleDescriptor before,
            RoleDescriptor after,
            boolean cascade,
            DdlSession session) {
        SchemaTransaction changes = session.changes();
        changes.put(after);
        if (!isAdmin(before, group)
                || isAdmin(after, group)
                || after.oid() == RoleDirectory.SUPERUSER) {
            return;
        }
        Predicate<Membership> depends = grantsOf(group, after.oid());
        boolean isAs18 = changes.known().has(Difference.MEMBERSHIP_OPTIONS);
        if (isAs18 && !cascade && !holders(depends, changes).isEmpty()) {
            throw new QuorateException(
                            ErrorCode.DEPENDENT_OBJECTS_STILL_EXIST, "dependent privileges exist")
                    .withHint("Use CASCADE to revoke them too.");
        }
        Predicate<Membership> cascades =
                depends.and(
                        each -> cascade && (isAs18 || each.inherit() != null || !each.maySet()));
        for (RoleDescriptor holder : holders(cascades, changes)) {
            RoleDescriptor current = RoleDirectory.require(changes.known(), holder.name());
            revoke(group, current, without(current, cascades), true, session);
        }
        if (!holders(depends, changes).isEmpty()) {
            session.warn(
                    "2BP01",
                    "memberships in role \"%s\" that role \"%s\" granted remain"
                            .formatted(group.name(), after.name()));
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

    /// @param grantor null for any
    private static Predicate<Membership> grantsOf(RoleDescriptor group, @Nullable Long grantor) {
        return each -> each.role() == group.oid() && (grantor == null || each.grantor() == grantor);
    }

    private static boolean isAdmin(RoleDescriptor member, RoleDescriptor group) {
        return holds(member, grantsOf(group, null).and(Membership::admin));
    }

    private static boolean holds(RoleDescriptor member, Predicate<Membership> grants) {
        return member.memberships().stream().anyMatch(grants);
    }

    private static List<RoleDescriptor> holders(
            Predicate<Membership> grants, SchemaTransaction changes) {
        return changes.known().roles().stream().filter(each -> holds(each, grants)).toList();
    }

    private static RoleDescriptor without(RoleDescriptor member, Predicate<Membership> grants) {
        return member.withMemberships(
                member.memberships().stream().filter(grants.negate()).toList());
    }

    private static String relation(RoleDescriptor member, String verb, RoleDescriptor group) {
        return "role \"%s\" %s member of role \"%s\"".formatted(member.name(), verb, group.name());
    }
}
