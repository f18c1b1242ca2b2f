package io.quorate.sql.access;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.RoleDescriptor.Attribute;
import io.quorate.sql.catalog.RoleDescriptor.Membership;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.parse.ast.Name;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The roles of a cluster: the stored ones, and the built-in ones under PostgreSQL's oids.
public final class RoleDirectory {
    /// The first superuser, which owns what no other role does.
    public static final long SUPERUSER = RoleDescriptor.SUPERUSER;

    public static final String SUPERUSER_NAME = "quorate";

    /// Its only member is the owner of the current database.
    public static final long DATABASE_OWNER = RoleDescriptor.DATABASE_OWNER;

    public static final long MONITOR = 3373;
    public static final long READ_ALL_SETTINGS = 3374;
    public static final long READ_ALL_STATS = 3375;
    static final long READ_ALL_DATA = 6181;
    static final long WRITE_ALL_DATA = 6182;
    static final long SIGNAL_BACKEND = 4200;
    public static final long CHECKPOINT = 4544;
    public static final long MAINTAIN = 6337;

    /// They exist so that dumps restore. What they allow in PostgreSQL is absent here, open to all, or for superusers only.
    public static final List<RoleDescriptor> WITHOUT_EFFECT =
            List.of(
                    predefined(3377, "pg_stat_scan_tables"),
                    predefined(4550, "pg_use_reserved_connections"),
                    predefined(4569, "pg_read_server_files"),
                    predefined(4570, "pg_write_server_files"),
                    predefined(4571, "pg_execute_server_program"),
                    predefined(6304, "pg_create_subscription"),
                    predefined(6392, "pg_signal_autovacuum_worker"));

    private static final List<RoleDescriptor> BUILT_IN =
            Stream.concat(
                            Stream.of(
                                    RoleDescriptor.of(
                                            SUPERUSER,
                                            SUPERUSER_NAME,
                                            EnumSet.allOf(Attribute.class)),
                                    predefined(MONITOR, "pg_monitor")
                                            .withMemberships(
                                                    List.of(new Membership(READ_ALL_STATS, false))),
                                    predefined(READ_ALL_SETTINGS, "pg_read_all_settings"),
                                    predefined(READ_ALL_STATS, "pg_read_all_stats"),
                                    predefined(SIGNAL_BACKEND, "pg_signal_backend"),
                                    predefined(DATABASE_OWNER, "pg_database_owner"),
                                    predefined(READ_ALL_DATA, "pg_read_all_data"),
                                    predefined(WRITE_ALL_DATA, "pg_write_all_data"),
                                    predefined(CHECKPOINT, "pg_checkpoint"),
                                    predefined(MAINTAIN, "pg_maintain")),
                            WITHOUT_EFFECT.stream())
                    .toList();

    private RoleDirectory() {}

    public static @Nullable RoleDescriptor find(Schema schema, long oid) {
        RoleDescriptor stored = schema.role(oid);
        return stored != null ? stored : builtIn(role -> role.oid() == oid);
    }

    public static @Nullable RoleDescriptor find(Schema schema, String name) {
        RoleDescriptor stored = schema.role(name);
        return stored != null ? stored : builtIn(role -> role.name().equals(name));
    }

    /// Throws UNDEFINED_OBJECT if there is none.
    public static RoleDescriptor require(Schema schema, String name) {
        RoleDescriptor role = find(schema, name);
        if (role == null) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_OBJECT, "role \"" + name + "\" does not exist");
        }
        return role;
    }

    /// The role that a statement names; the grammar leaves CURRENT_USER and the like as names.
    public static RoleDescriptor resolve(Name name, Schema schema, Principal actor) {
        RoleDescriptor special =
                switch (name.text()) {
                    case "current_user", "current_role" -> find(schema, actor.oid());
                    case "session_user" -> find(schema, actor.sessionUser());
                    default -> null;
                };
        return special != null ? special : require(schema, name.text());
    }

    public static RoleDescriptor superuser(Schema schema) {
        return require(schema, SUPERUSER_NAME);
    }

    /// In order of oid.
    public static Collection<RoleDescriptor> all(Schema schema) {
        Map<Long, RoleDescriptor> all = new TreeMap<>(schema.objects().roles());
        BUILT_IN.forEach(role -> all.putIfAbsent(role.oid(), role));
        return all.values();
    }

    public static boolean isBuiltIn(long oid) {
        return builtIn(role -> role.oid() == oid) != null;
    }

    /// As `pg_get_userbyid` shows it.
    public static String name(Schema schema, long oid) {
        RoleDescriptor role = find(schema, oid);
        return role == null ? "unknown (OID=" + oid + ")" : role.name();
    }

    /// A role and those that it is a member of, directly or not, nearest first.
    ///
    /// @param inheritedOnly whether to follow only memberships that pass privileges on
    public static Set<Long> groups(Schema schema, long role, boolean inheritedOnly) {
        return reach(schema, role, inheritedOnly ? RoleDescriptor::inherits : (_, _) -> true);
    }

    /// A role and those to which it may SET ROLE.
    static Set<Long> settable(Schema schema, long role) {
        return reach(schema, role, (_, membership) -> membership.maySet());
    }

    private static Set<Long> reach(
            Schema schema, long role, BiPredicate<RoleDescriptor, Membership> follows) {
        long databaseOwner = Acls.owner(schema, schema.databaseOid());
        Set<Long> reached = new LinkedHashSet<>();
        Deque<Long> open = new ArrayDeque<>(List.of(role));
        while (!open.isEmpty()) {
            RoleDescriptor next = find(schema, open.remove());
            if (next == null || !reached.add(next.oid())) {
                continue;
            }
            for (Membership membership : next.memberships()) {
                if (follows.test(next, membership)) {
                    open.add(membership.role());
                }
            }
            if (next.oid() == databaseOwner) {
                open.add(DATABASE_OWNER);
            }
        }
        return reached;
    }

    private static @Nullable RoleDescriptor builtIn(Predicate<RoleDescriptor> wanted) {
        for (RoleDescriptor role : BUILT_IN) {
            if (wanted.test(role)) {
                return role;
            }
        }
        return null;
    }

    private static RoleDescriptor predefined(long oid, String name) {
        return RoleDescriptor.of(oid, name, Set.of(Attribute.INHERIT));
    }
}
