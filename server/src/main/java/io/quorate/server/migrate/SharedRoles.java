package io.quorate.server.migrate;

import io.quorate.server.migrate.Findings.Kind;
import io.quorate.server.migrate.side.SqlClient;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Compares the roles that exist on both sides. The move merges each pair: the target's role gets the privileges of the source's,
/// whose members, views and routines get the rights of the target's. That is harmless if both are superusers, or if the target's
/// is a copy from an earlier run.
final class SharedRoles {
    private static final String MESSAGE =
            "another role of this name exists in the target, and the two would share their rights; rename one";

    // A row of these queries begins with a role and the description of one of its properties.
    private static final String ATTRIBUTES =
            """
            SELECT rolname, attribute FROM pg_roles, LATERAL (VALUES ('SUPERUSER', rolsuper), ('CREATEROLE', rolcreaterole),
                ('CREATEDB', rolcreatedb), ('LOGIN', rolcanlogin), ('REPLICATION', rolreplication), ('BYPASSRLS', rolbypassrls)) a (attribute, has)
            WHERE has
            """;

    /// Verifiers are salted, so only a copy is equal.
    private static final String PASSWORDS =
            "SELECT usename, 'its password', passwd, valuntil::text FROM pg_shadow WHERE passwd IS NOT NULL";

    /// PostgreSQL 15 has no column `set_option`.
    private static final String MEMBERSHIPS =
            """
            SELECT unnest(ARRAY[m.rolname, g.rolname]), format('the membership of %I in %I', m.rolname, g.rolname),
                admin_option::text, pg_has_role(m.oid, g.oid, 'USAGE')::text, coalesce(to_jsonb(a) ->> 'set_option', 'true')
            FROM pg_auth_members a JOIN pg_roles m ON m.oid = member JOIN pg_roles g ON g.oid = roleid WHERE NOT m.rolsuper
            """;

    private SharedRoles() {}

    static void check(SqlClient source, SqlClient target, Findings findings) throws SQLException {
        Set<String> shared = onBothSides(source, target, "rolname !~ '^pg_'");
        shared.removeAll(onBothSides(source, target, "rolsuper"));
        for (List<List<String>> differences :
                List.of(
                        onlyIn(target, source, ATTRIBUTES),
                        source.exists("SELECT 1 WHERE has_table_privilege('pg_shadow', 'SELECT')")
                                ? onlyIn(target, source, PASSWORDS)
                                : target.rows(PASSWORDS),
                        onlyIn(target, source, MEMBERSHIPS),
                        // A new member gets the role's rights in other databases. A lost one evades
                        // its restrictive policies.
                        onlyIn(source, target, MEMBERSHIPS))) {
            differences.stream()
                    .filter(row -> shared.contains(row.get(0)))
                    .forEach(row ->
                            findings.add(
                                    Kind.ACCESS,
                                    MESSAGE,
                                    row.get(0) + " differs in " + row.get(1)));
        }
    }

    private static Set<String> onBothSides(SqlClient source, SqlClient target, String condition)
            throws SQLException {
        String query = "SELECT rolname FROM pg_roles WHERE " + condition;
        Set<String> roles = new HashSet<>(source.column(query));
        roles.retainAll(Set.copyOf(target.column(query)));
        return roles;
    }

    private static List<List<String>> onlyIn(SqlClient side, SqlClient other, String query)
            throws SQLException {
        Set<List<String>> others = Set.copyOf(other.rows(query));
        return side.rows(query).stream().filter(row -> !others.contains(row)).toList();
    }
}
