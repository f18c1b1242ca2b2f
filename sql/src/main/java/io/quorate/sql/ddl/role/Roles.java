package io.quorate.sql.ddl.role;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.RightsDescriptor;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.RoleDescriptor.Attribute;
import io.quorate.sql.catalog.RoleDescriptor.Membership;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.Option;
import io.quorate.sql.parse.ast.RoleStatement;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.encoding.TypeText;
import io.quorate.tso.api.ClusterMeta;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Roles and who is a member of which. The superuser, who is always there and owns what nobody else does,
/// is no descriptor and stays as he is. Nobody else can act in a session yet.
public final class Roles {
    /// The oid of the superuser.
    static final long SUPERUSER = 10;

    private final ClusterMeta meta;
    private final String superuser;

    public Roles(ClusterMeta meta, String superuser) {
        this.meta = meta;
        this.superuser = superuser;
    }

    /// What the options of CREATE ROLE and ALTER ROLE say.
    private static final class Wanted {
        private final Set<Attribute> attributes;
        private int connectionLimit;
        private @Nullable String validUntil;
        private final List<Name> groups = new ArrayList<>();
        private final List<Name> members = new ArrayList<>();
        private final List<Name> admins = new ArrayList<>();

        Wanted(Set<Attribute> attributes, int connectionLimit, @Nullable String validUntil) {
            this.attributes = EnumSet.noneOf(Attribute.class);
            this.attributes.addAll(attributes);
            this.connectionLimit = connectionLimit;
            this.validUntil = validUntil;
        }
    }

    public void create(RoleStatement.CreateRole statement, DdlSession session) {
        String name = statement.name().text();
        refuseReserved(name);
        SchemaTransaction changes = session.changes();
        if (name.equals(superuser) || changes.open().role(name) != null) {
            throw new QuorateException(
                    ErrorCode.DUPLICATE_OBJECT, "role \"" + name + "\" already exists");
        }
        Set<Attribute> usual =
                statement.kind().equals("USER")
                        ? EnumSet.of(Attribute.INHERIT, Attribute.LOGIN)
                        : EnumSet.of(Attribute.INHERIT);
        Wanted wanted = new Wanted(usual, -1, null);
        read(statement.options(), wanted, session);
        RoleDescriptor role =
                new RoleDescriptor(
                        meta.allocateIds(1),
                        name,
                        wanted.attributes,
                        wanted.connectionLimit,
                        wanted.validUntil,
                        List.of());
        changes.put(role);
        addMembers(wanted, statement.name(), session);
    }

    public void alter(RoleStatement.AlterRole statement, DdlSession session) {
        RoleDescriptor role = changeable(statement.name(), session);
        Wanted wanted = new Wanted(role.attributes(), role.connectionLimit(), role.validUntil());
        read(statement.options(), wanted, session);
        session.changes()
                .put(
                        role.withOptions(
                                wanted.attributes, wanted.connectionLimit, wanted.validUntil));
        addMembers(wanted, statement.name(), session);
    }

    private void addMembers(Wanted wanted, Name role, DdlSession session) {
        for (Name group : wanted.groups) {
            join(group, role, false, session);
        }
        for (Name member : wanted.members) {
            join(role, member, false, session);
        }
        for (Name member : wanted.admins) {
            join(role, member, true, session);
        }
    }

    public void rename(RoleStatement.RenameRole statement, DdlSession session) {
        RoleDescriptor role = changeable(statement.from(), session);
        String to = statement.to().text();
        refuseReserved(to);
        if (to.equals(superuser) || session.changes().open().role(to) != null) {
            throw new QuorateException(
                    ErrorCode.DUPLICATE_OBJECT, "role \"" + to + "\" already exists");
        }
        session.changes().put(role.withName(to));
    }

    /// A role that owns something, or has a right, stays.
    public void drop(RoleStatement.DropRole statement, DdlSession session) {
        SchemaTransaction changes = session.changes();
        for (Name name : statement.names()) {
            RoleDescriptor role = changes.open().role(name.text());
            if (role == null) {
                if (isSuperuser(name)) {
                    throw new QuorateException(
                            ErrorCode.OBJECT_IN_USE, "current user cannot be dropped");
                }
                if (!statement.ifExists()) {
                    throw missing(name);
                }
                session.notice("00000", "role \"" + name.text() + "\" does not exist, skipping");
                continue;
            }
            for (RightsDescriptor rights : changes.open().objects().rights().values()) {
                if (concerns(rights, role.oid())) {
                    throw new QuorateException(
                            ErrorCode.DEPENDENT_OBJECTS_STILL_EXIST,
                            "role \""
                                    + role.name()
                                    + "\" cannot be dropped because some objects depend on it");
                }
            }
            for (RoleDescriptor member : List.copyOf(changes.open().roles())) {
                leave(member, each -> each.role() == role.oid(), changes);
            }
            changes.remove(role);
        }
    }

    static boolean concerns(RightsDescriptor rights, long role) {
        List<RightsDescriptor.Grant> grants = rights.grants();
        return rights.owner() == role
                || (grants != null
                        && grants.stream()
                                .anyMatch(
                                        each -> each.grantee() == role || each.grantor() == role));
    }

    /// GRANT and REVOKE of membership.
    public void grant(RoleStatement.GrantRoles statement, DdlSession session) {
        for (Name group : statement.roles()) {
            for (Name member : statement.grantees()) {
                if (!statement.revoke()) {
                    join(group, member, statement.withAdminOption(), session);
                    continue;
                }
                long role = oid(group, session.changes().open());
                RoleDescriptor from = changeable(member, session);
                boolean is = from.memberships().stream().anyMatch(each -> each.role() == role);
                if (!is) {
                    session.notice(
                            "01000",
                            "role \""
                                    + from.name()
                                    + "\" is not a member of role \""
                                    + group.text()
                                    + "\"");
                } else if (statement.optionOnly()) {
                    put(from, new Membership(role, false), session.changes());
                } else {
                    leave(from, each -> each.role() == role, session.changes());
                }
            }
        }
    }

    private void join(Name group, Name member, boolean admin, DdlSession session) {
        SchemaTransaction changes = session.changes();
        long role = oid(group, changes.open());
        RoleDescriptor joining = changeable(member, session);
        if (role == SUPERUSER) {
            throw DdlErrors.unsupported("a member of the superuser", group.position());
        }
        if (reaches(role, joining.oid(), changes.open())) {
            throw new QuorateException(
                    ErrorCode.INVALID_GRANT_OPERATION,
                    "role \"" + group.text() + "\" is a member of role \"" + joining.name() + "\"");
        }
        boolean is =
                joining.memberships().stream()
                        .anyMatch(each -> each.role() == role && (each.admin() || !admin));
        if (is) {
            session.notice(
                    "00000",
                    "role \""
                            + joining.name()
                            + "\" is already a member of role \""
                            + group.text()
                            + "\"");
            return;
        }
        put(joining, new Membership(role, admin), changes);
    }

    private static void put(
            RoleDescriptor member, Membership membership, SchemaTransaction changes) {
        List<Membership> all = new ArrayList<>(member.memberships());
        all.removeIf(each -> each.role() == membership.role());
        all.add(membership);
        changes.put(member.withMemberships(all));
    }

    private static void leave(
            RoleDescriptor member, Predicate<Membership> which, SchemaTransaction changes) {
        List<Membership> rest = new ArrayList<>(member.memberships());
        if (rest.removeIf(which)) {
            changes.put(member.withMemberships(rest));
        }
    }

    /// Whether a role is another, or a member of it by whatever way.
    private static boolean reaches(long role, long other, Schema schema) {
        Set<Long> reached = new LinkedHashSet<>(Set.of(role));
        List<Long> open = new ArrayList<>(reached);
        while (!open.isEmpty()) {
            RoleDescriptor next = schema.objects().roles().get(open.removeLast());
            if (next != null) {
                for (Membership each : next.memberships()) {
                    if (reached.add(each.role())) {
                        open.add(each.role());
                    }
                }
            }
        }
        return reached.contains(other);
    }

    private void read(List<Option> options, Wanted wanted, DdlSession session) {
        Set<String> seen = new LinkedHashSet<>();
        for (Option option : options) {
            String word = option.name();
            boolean on = !word.startsWith("no");
            String name = on ? word : word.substring(2);
            if (!seen.add(name)) {
                throw new QuorateException(
                                ErrorCode.SYNTAX_ERROR, "conflicting or redundant options")
                        .withPosition(option.position());
            }
            switch (name) {
                case "connection limit" -> {
                    wanted.connectionLimit = Integer.parseInt(option.text());
                    if (wanted.connectionLimit < -1) {
                        throw new QuorateException(
                                ErrorCode.INVALID_PARAMETER_VALUE,
                                "invalid connection limit: " + wanted.connectionLimit);
                    }
                }
                case "valid until" -> wanted.validUntil = moment(option, session);
                case "in role" -> wanted.groups.addAll(names(option));
                case "role", "user" -> wanted.members.addAll(names(option));
                case "admin" -> wanted.admins.addAll(names(option));
                case "sysid" -> session.notice("00000", "SYSID can no longer be specified");
                case "password" -> {
                    if (option.value() != null) {
                        throw DdlErrors.unsupported("PASSWORD", option.position());
                    }
                }
                default -> {
                    Attribute attribute = Attribute.valueOf(name.toUpperCase(Locale.ROOT));
                    if (on) {
                        wanted.attributes.add(attribute);
                    } else {
                        wanted.attributes.remove(attribute);
                    }
                }
            }
        }
    }

    private static String moment(Option option, DdlSession session) {
        Object value =
                session.evaluate(
                        new Expression.StringLiteral(option.text(), option.position()),
                        SqlType.TIMESTAMPTZ);
        return value == null
                ? ""
                : TypeText.encode(SqlType.TIMESTAMPTZ, value, SessionFormat.DEFAULT);
    }

    private static List<Name> names(Option option) {
        return option.value() instanceof Option.Value.Items items
                ? items.items().stream().map(name -> new Name(name, option.position())).toList()
                : List.of();
    }

    private static void refuseReserved(String name) {
        if (name.startsWith("pg_") || name.equals("public") || name.equals("none")) {
            throw new QuorateException(
                    ErrorCode.RESERVED_NAME, "role name \"" + name + "\" is reserved");
        }
    }

    /// 42704 where there is no such role.
    public long oid(Name name, Schema schema) {
        if (isSuperuser(name)) {
            return SUPERUSER;
        }
        RoleDescriptor role = schema.role(name.text());
        if (role == null) {
            throw missing(name);
        }
        return role.oid();
    }

    /// He is whoever a session's words for its role stand for.
    private boolean isSuperuser(Name name) {
        return switch (name.text()) {
            case "current_user", "current_role", "session_user" -> true;
            default -> name.text().equals(superuser);
        };
    }

    private RoleDescriptor changeable(Name name, DdlSession session) {
        Schema schema = session.changes().open();
        if (oid(name, schema) == SUPERUSER) {
            throw DdlErrors.unsupported("changing the superuser", name.position());
        }
        RoleDescriptor role = schema.role(name.text());
        if (role == null) {
            throw missing(name);
        }
        return role;
    }

    private static QuorateException missing(Name name) {
        return new QuorateException(
                ErrorCode.UNDEFINED_OBJECT, "role \"" + name.text() + "\" does not exist");
    }
}
