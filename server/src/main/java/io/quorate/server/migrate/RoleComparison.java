package io.quorate.server.migrate;

import io.quorate.server.migrate.side.Checksum;
import io.quorate.server.migrate.side.DatabaseSetting;
import io.quorate.server.migrate.side.SqlClient;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/// Compares the roles of both sides, with their attributes, passwords, settings and memberships.
///
/// A cluster has roles of its own, and keeps those that it shares with the source. So the differences that remain after the copy are
/// recorded, and each is left out for as long as the source's value stays the same.
final class RoleComparison {
    private static final String EXISTENCE = "its existence";

    /// Each row has a role, a property and its value. PostgreSQL 15 has no options of memberships but `admin_option`.
    private static final String PROPERTIES =
            """
            WITH r AS (SELECT * FROM pg_roles WHERE rolname !~ '^pg_')
            SELECT rolname, property, value FROM r, LATERAL (VALUES ('its existence', 'true'), ('SUPERUSER', rolsuper::text), ('INHERIT', rolinherit::text),
                ('CREATEROLE', rolcreaterole::text), ('CREATEDB', rolcreatedb::text), ('LOGIN', rolcanlogin::text), ('REPLICATION', rolreplication::text),
                ('BYPASSRLS', rolbypassrls::text), ('CONNECTION LIMIT', rolconnlimit::text), ('VALID UNTIL', rolvaliduntil::text)) p (property, value)
            UNION ALL SELECT rolname, 'the setting ' || lower(split_part(setting, '=', 1)), substr(setting, strpos(setting, '=')) FROM r, unnest(rolconfig) setting
            UNION ALL SELECT r.rolname, 'its membership in ' || g.rolname, concat_ws(' ', bool_or(admin_option),
                    bool_or(coalesce((to_jsonb(m) ->> 'inherit_option')::boolean, r.rolinherit)), bool_or(coalesce((to_jsonb(m) ->> 'set_option')::boolean, true)))
                FROM r JOIN pg_auth_members m ON member = r.oid JOIN pg_roles g ON g.oid = roleid GROUP BY r.rolname, g.rolname
            """;

    /// The salt stands for the verifier. Each new password has another, and its hash reveals nothing.
    private static final String PASSWORDS =
            "UNION ALL SELECT usename, 'its password', 'salt ' || split_part(passwd, '$', 2) FROM pg_shadow";

    private final String query;
    private final Map<Property, String> source;

    private record Property(String role, String name) {}

    /// Reads the source's roles.
    RoleComparison(SqlClient from) throws SQLException {
        query = PROPERTIES + (from.readsPasswords() ? PASSWORDS : "");
        source = read(from);
    }

    /// @param differences takes a role's name and a description
    static void run(Move move, BiConsumer<String, String> differences) throws SQLException {
        RoleComparison roles = new RoleComparison(move.from());
        String recorded = DatabaseSetting.ROLES.read(move.to(), move.target().database());
        for (Property each : roles.differencesFrom(move.to())) {
            if (recorded == null) {
                // Release 0.4.0 began this migration.
                move.out().accept("WARNING: " + each.role + ": " + roles.describe(each));
            } else if (!recorded.contains(roles.hashOf(each))) {
                differences.accept(each.role, roles.describe(each));
            }
        }
    }

    /// Lists and records the differences that later comparisons leave out.
    void record(SqlClient cluster, String database, Findings findings) throws SQLException {
        StringJoiner hashes = new StringJoiner(" ");
        for (Property each : differencesFrom(cluster)) {
            findings.add(
                    Findings.Kind.NOTE,
                    "the roles differ from the start, and later comparisons accept that",
                    each.role + ": " + describe(each));
            hashes.add(hashOf(each));
        }
        DatabaseSetting.ROLES.write(cluster, database, hashes.toString());
    }

    private List<Property> differencesFrom(SqlClient cluster) throws SQLException {
        Map<Property, String> target = read(cluster);
        return Stream.concat(source.keySet().stream(), target.keySet().stream())
                .distinct()
                .filter(each ->
                        !source.getOrDefault(each, "").equals(target.getOrDefault(each, "")))
                .filter(each -> {
                    Property role = new Property(each.role, EXISTENCE);
                    return each.equals(role)
                            || (source.containsKey(role) && target.containsKey(role));
                })
                .toList();
    }

    private Map<Property, String> read(SqlClient side) throws SQLException {
        Map<Property, String> values = new LinkedHashMap<>();
        side.rows(query)
                .forEach(row -> values.put(new Property(row.get(0), row.get(1)), row.get(2)));
        return values;
    }

    private String describe(Property property) {
        return property.name.equals(EXISTENCE)
                ? "only the "
                        + (source.containsKey(property) ? "source" : "target")
                        + " has this role"
                : "the role differs in " + property.name;
    }

    private String hashOf(Property property) {
        return Checksum.of(
                List.of(
                        String.join(
                                "\t",
                                property.role,
                                property.name,
                                source.getOrDefault(property, ""))));
    }
}
