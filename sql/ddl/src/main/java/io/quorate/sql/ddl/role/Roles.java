package io.quorate.sql.ddl.role;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.RoleDescriptor.Attribute;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.internal.ClusterDefaults;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.RoleStatement;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The statements about roles and privileges. Each checks what the session's role may do.
public final class Roles {
    private static final Set<String> RESERVED =
            Set.of("public", "none", "current_user", "current_role", "session_user");

    private static final int DEPENDENTS_SHOWN_MAX = 100;

    private Roles() {}

    /// Runs any but ALTER ROLE … SET, and returns the command tag.
    public static String run(RoleStatement statement, OwnedDrops drops, DdlSession session) {
        // What the role may do is read after the wait for other changes.
        session.changes().known();
        return switch (statement) {
            case RoleStatement.CreateRole create -> {
                create(create, session);
                yield "CREATE ROLE";
            }
            case RoleStatement.AlterRole alter -> {
                alter(alter, session);
                yield "ALTER ROLE";
            }
            case RoleStatement.RenameRole rename -> {
                rename(rename, session);
                yield "ALTER ROLE";
            }
            case RoleStatement.DropRole dropRole -> {
                drop(dropRole, session);
                yield "DROP ROLE";
            }
            case RoleStatement.GrantRoles grant -> {
                Memberships.run(grant, session);
                yield grant.revoke() ? "REVOKE ROLE" : "GRANT ROLE";
            }
            case RoleStatement.GrantRights grant -> {
                requireOwnGrant(grant.grantor(), session);
                new Grants(grant, session).run();
                yield grant.revoke() ? "REVOKE" : "GRANT";
            }
            case RoleStatement.Owned owned -> {
                Ownership.owned(owned, drops, session);
                yield owned.receiver() == null ? "DROP OWNED" : "REASSIGN OWNED";
            }
            case RoleStatement.DefaultPrivileges defaults -> {
                DefaultPrivileges.alter(defaults, session);
                yield "ALTER DEFAULT PRIVILEGES";
            }
            case RoleStatement.AlterSetting _ ->
                    throw Check.unreachable("a change of settings has methods of its own");
        };
    }

    /// ALTER ROLE … SET and RESET.
    ///
    /// @param database null for all
    public static void alterSettings(
            Name name,
            @Nullable Name database,
            UnaryOperator<Map<String, String>> change,
            DdlSession session) {
        RoleDescriptor role = changeable(name, session);
        Principal actor = session.principal();
        require(
                actor.isSuperuser() || !role.has(Attribute.SUPERUSER),
                "must be superuser to alter superusers");
        require(actor.has(Attribute.CREATEROLE) || actor.oid() == role.oid(), "permission denied");
        long scope =
                database == null
                        ? 0
                        : session.changes()
                                .known()
                                .catalog()
                                .requireDatabase(database.text())
                                .oid();
        session.changes().put(role.withSettings(scope, change.apply(role.settingsIn(scope))));
    }

    /// ALTER ROLE ALL SET and RESET.
    public static void alterSettingsOfAll(
            UnaryOperator<Map<String, String>> change, DdlSession session) {
        ClusterDefaults level = ClusterDefaults.ALL_ROLES;
        SchemaTransaction changes = session.changes();
        Map<String, String> before = level.in(changes.catalog().settings());
        Map<String, String> after = change.apply(before);
        for (String name : before.keySet()) {
            if (!after.containsKey(name)) {
                changes.putSetting(level.keyOf(name), null);
            }
        }
        after.forEach((name, value) -> {
            if (!value.equals(before.get(name))) {
                changes.putSetting(level.keyOf(name), value);
            }
        });
    }

    /// Throws UNDEFINED_OBJECT if there is no such role.
    public static RoleDescriptor resolve(Name name, DdlSession session) {
        return RoleDirectory.resolve(name, session.changes().known(), session.principal());
    }

    /// The role of COMMENT ON ROLE; throws unless the session may comment on it.
    public static RoleDescriptor commented(String name, DdlSession session) {
        RoleDescriptor role = changeable(new Name(name, 0), session);
        Principal actor = session.principal();
        require(actor.isSuperuser() || !role.has(Attribute.SUPERUSER), "must be superuser");
        require(actor.has(Attribute.CREATEROLE), "must have CREATEROLE privilege");
        // A comment needs a stored object, which the first superuser may not be yet.
        session.changes().put(role);
        return role;
    }

    /// As [#resolve]; the predefined roles are refused.
    static RoleDescriptor changeable(Name name, DdlSession session) {
        RoleDescriptor role = resolve(name, session);
        if (RoleDirectory.isBuiltIn(role.oid()) && role.oid() != RoleDirectory.SUPERUSER) {
            throw reserved(role.name()).withDetail("Cannot alter reserved roles.");
        }
        return role;
    }

    private static void create(RoleStatement.CreateRole statement, DdlSession session) {
        Set<Attribute> usual =
                statement.kind().equals("USER")
                        ? Set.of(Attribute.INHERIT, Attribute.LOGIN)
                        : Set.of(Attribute.INHERIT);
        RoleOptions options =
                new RoleOptions(
                        statement.options(),
                        RoleDescriptor.of(session.newId(), statement.name().text(), usual),
                        session);
        RoleDescriptor role = options.role();
        Principal actor = session.principal();
        if (!actor.isSuperuser()) {
            require(!role.has(Attribute.SUPERUSER), "must be superuser to create superusers");
            require(
                    !role.has(Attribute.REPLICATION),
                    "must be superuser to create replication users");
            require(!role.has(Attribute.BYPASSRLS), "must be superuser to create bypassrls users");
            require(actor.has(Attribute.CREATEROLE), "permission denied to create role");
        }
        requireFree(role.name(), session);
        store(options, statement.name(), session);
    }

    private static void alter(RoleStatement.AlterRole statement, DdlSession session) {
        RoleDescriptor role = changeable(statement.name(), session);
        RoleOptions options = new RoleOptions(statement.options(), role, session);
        Principal actor = session.principal();
        if (!actor.isSuperuser()) {
            require(
                    !role.has(Attribute.SUPERUSER) && !options.mentions(Attribute.SUPERUSER),
                    "must be superuser to alter superuser roles or change superuser attribute");
            require(
                    !role.has(Attribute.REPLICATION) && !options.mentions(Attribute.REPLICATION),
                    "must be superuser to alter replication roles or change replication attribute");
            require(
                    !options.mentions(Attribute.BYPASSRLS),
                    "must be superuser to change bypassrls attribute");
            require(
                    actor.has(Attribute.CREATEROLE)
                            || (actor.oid() == role.oid() && options.isPasswordOnly()),
                    "permission denied");
        }
        if (role.oid() == RoleDirectory.SUPERUSER
                && !options.role().attributes().equals(role.attributes())) {
            throw DdlErrors.unsupported(
                    "taking attributes from the first superuser", statement.position());
        }
        store(options, statement.name(), session);
    }

    private static void store(RoleOptions options, Name role, DdlSession session) {
        session.changes().put(options.role());
        options.groups.forEach(group -> Memberships.join(group, role, false, session));
        options.members.forEach(member -> Memberships.join(role, member, false, session));
        options.admins.forEach(member -> Memberships.join(role, member, true, session));
    }

    private static void rename(RoleStatement.RenameRole statement, DdlSession session) {
        RoleDescriptor role = changeable(statement.from(), session);
        Principal actor = session.principal();
        if (role.oid() == actor.sessionUser() || role.oid() == actor.oid()) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    (role.oid() == actor.sessionUser() ? "session" : "current")
                            + " user cannot be renamed");
        }
        requireFree(statement.to().text(), session);
        require(
                actor.isSuperuser() || !role.has(Attribute.SUPERUSER),
                "must be superuser to rename superusers");
        require(actor.has(Attribute.CREATEROLE), "permission denied to rename role");
        if (role.oid() == RoleDirectory.SUPERUSER) {
            throw DdlErrors.unsupported("renaming the first superuser", statement.position());
        }
        session.changes().put(role.withName(statement.to().text()));
    }

    private static void drop(RoleStatement.DropRole statement, DdlSession session) {
        SchemaTransaction changes = session.changes();
        Principal actor = session.principal();
        require(actor.has(Attribute.CREATEROLE), "permission denied to drop role");
        for (Name name : statement.names()) {
            if (statement.ifExists() && RoleDirectory.find(changes.known(), name.text()) == null) {
                session.notice("00000", "role \"" + name.text() + "\" does not exist, skipping");
                continue;
            }
            RoleDescriptor role = resolve(name, session);
            if (role.oid() == actor.oid() || role.oid() == actor.sessionUser()) {
                throw new QuorateException(
                        ErrorCode.OBJECT_IN_USE,
                        (role.oid() == actor.oid() ? "current" : "session")
                                + " user cannot be dropped");
            }
            require(
                    actor.isSuperuser() || !role.has(Attribute.SUPERUSER),
                    "must be superuser to drop superusers");
            if (RoleDirectory.isBuiltIn(role.oid())) {
                throw new QuorateException(
                        ErrorCode.DEPENDENT_OBJECTS_STILL_EXIST,
                        "cannot drop role "
                                + role.name()
                                + " because it is required by the database system");
            }
            Ownership.releaseExtensions(role.oid(), changes);
            List<String> dependents =
                    Ownership.dependents(role.oid(), DEPENDENTS_SHOWN_MAX, session);
            if (!dependents.isEmpty()) {
                throw new QuorateException(
                                ErrorCode.DEPENDENT_OBJECTS_STILL_EXIST,
                                "role \""
                                        + role.name()
                                        + "\" cannot be dropped because some objects depend on it")
                        .withDetail(
                                String.join(
                                        "\n",
                                        dependents.subList(
                                                0,
                                                Math.min(
                                                        dependents.size(), DEPENDENTS_SHOWN_MAX))));
            }
            Memberships.dissolve(role, changes);
            changes.comment(role.address(), null);
            changes.remove(role);
        }
    }

    private static void requireFree(String name, DdlSession session) {
        if (name.startsWith("pg_") || RESERVED.contains(name)) {
            throw reserved(name);
        }
        if (RoleDirectory.find(session.changes().known(), name) != null) {
            throw new QuorateException(
                    ErrorCode.DUPLICATE_OBJECT, "role \"" + name + "\" already exists");
        }
    }

    private static QuorateException reserved(String name) {
        return new QuorateException(
                ErrorCode.RESERVED_NAME, "role name \"" + name + "\" is reserved");
    }

    private static void require(boolean isAllowed, String otherwise) {
        if (!isAllowed) {
            throw Principal.refusal(otherwise);
        }
    }

    private static void requireOwnGrant(@Nullable Name grantor, DdlSession session) {
        Principal current = session.principal();
        if (grantor != null
                && RoleDirectory.resolve(grantor, current.schema(), current).oid()
                        != current.oid()) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED, "grantor must be current user");
        }
    }
}
