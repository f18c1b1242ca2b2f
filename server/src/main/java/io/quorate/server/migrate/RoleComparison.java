package io.quorate.server.migrate;

import io.quorate.server.migrate.consent.Difference;
import io.quorate.server.migrate.side.Baseline;
import io.quorate.server.migrate.side.Checksum;
import io.quorate.server.migrate.side.DatabaseSetting;
import io.quorate.server.migrate.side.SqlClient;
import io.quorate.sql.QuorateSql;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Compares the roles of both sides, with their attributes, passwords, settings and memberships.
///
/// A cluster has roles of its own, and keeps those that it shares with the source. So the differences that remain after the copy are
/// recorded, and each is left out for as long as the source's value stays the same.
final class RoleComparison {
    private static final String EXISTENCE = "its existence";
    private static final String PASSWORD = "its password";

    /// Every target has this role, so that is no difference.
    private static final Property BUILT_IN_ROLE = new Property(QuorateSql.SUPERUSER, EXISTENCE);

    /// The properties, with a pattern of their values, by which operators shut an application out of the source.
    private static final Map<String, String> SHUT_OUT =
            Map.of(
                    "LOGIN",
                    "false",
                    "CONNECTION LIMIT",
                    "0",
                    "the setting default_transaction_read_only",
                    "(?i)=(on|true|yes|1)");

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

    private final String user;
    private final Map<Property, String> source;
    private final Map<Property, String> target;

    private record Property(String role, String name) {
        String key() {
            return role + "\t" + name;
        }
    }

    RoleComparison(SqlClient from, SqlClient cluster) throws SQLException {
        boolean withPasswords = from.readsPasswords();
        user = from.value("SELECT session_user");
        source = read(from, withPasswords);
        target = read(cluster, withPasswords);
    }

    /// The source's roles as they are now.
    static Baseline baselineOf(SqlClient from) throws SQLException {
        Map<String, String> values = new LinkedHashMap<>();
        read(from, from.readsPasswords())
                .forEach((property, value) -> values.put(property.key(), value));
        return Baseline.of(values);
    }

    /// Reports each difference that `start` has not recorded.
    ///
    /// @param toleratesRevoke whether a membership that only the target has is tolerable
    static void run(Move move, boolean toleratesRevoke, Consumer<Difference> differences)
            throws SQLException {
        RoleComparison roles = new RoleComparison(move.from(), move.to());
        String database = move.target().database();
        String recorded = DatabaseSetting.ROLES.read(move.to(), database);
        Baseline copied = Baseline.read(DatabaseSetting.COPIED_ROLES, move.to(), database);
        for (Property each : roles.differences()) {
            if (recorded == null || !recorded.contains(roles.hashOf(each))) {
                differences.accept(roles.differenceOf(each, copied, toleratesRevoke));
            }
        }
    }

    private Difference differenceOf(
            Property property, @Nullable Baseline copied, boolean toleratesRevoke) {
        boolean shutsOut = isShutOut(property) || (toleratesRevoke && isRevoked(property));
        boolean isTolerable = shutsOut || copied == null || isTolerable(property, copied);
        Difference.Kind kind = Difference.Kind.UNFOLLOWED;
        if (shutsOut) {
            kind = Difference.Kind.HARMLESS;
        } else if (isTolerable || isRevoked(property)) {
            kind = Difference.Kind.INTENDED;
        }
        return new Difference(
                property.role,
                describe(property),
                String.join(
                        "\t",
                        property.key(),
                        source.getOrDefault(property, ""),
                        target.getOrDefault(property, "")),
                kind,
                isTolerable);
    }

    private boolean isRevoked(Property property) {
        return property.name.startsWith("its membership in ") && !source.containsKey(property);
    }

    private boolean isTolerable(Property property, Baseline copied) {
        String key = property.key();
        String value = source.get(property);
        if (copied.matches(key, value)) {
            // Only the target has changed.
            return true;
        }
        if (property.name.equals(PASSWORD)) {
            // The same password gets another verifier on each side. The operator knows that of the
            // command's own user.
            return property.role.equals(user)
                    || (copied.isStable(key) && !copied.matches(key, target.get(property)));
        }
        return false;
    }

    private boolean isShutOut(Property property) {
        String value = source.get(property);
        String shutOut = SHUT_OUT.get(property.name);
        return shutOut != null && value != null && value.matches(shutOut);
    }

    /// Lists and records the differences that later comparisons leave out. A change of the source during the copy is not one of them.
    void record(Baseline copied, SqlClient cluster, String database, Findings findings)
            throws SQLException {
        copied.write(DatabaseSetting.COPIED_ROLES, cluster, database);
        StringJoiner hashes = new StringJoiner(" ");
        for (Property each : differences()) {
            if (!copied.matches(each.key(), source.get(each))) {
                continue;
            }
            findings.add(
                    Findings.Kind.NOTE,
                    "the roles differ from the start, and later comparisons accept that",
                    each.role + ": " + describe(each));
            hashes.add(hashOf(each));
        }
        DatabaseSetting.ROLES.write(cluster, database, hashes.toString());
    }

    private List<Property> differences() {
        return Stream.concat(source.keySet().stream(), target.keySet().stream())
                .distinct()
                .filter(each -> !each.equals(BUILT_IN_ROLE))
                .filter(each ->
                        !source.getOrDefault(each, "").equals(target.getOrDefault(each, "")))
                .filter(each -> {
                    Property role = new Property(each.role, EXISTENCE);
                    return each.equals(role)
                            || (source.containsKey(role) && target.containsKey(role));
                })
                .toList();
    }

    private static Map<Property, String> read(SqlClient side, boolean withPasswords)
            throws SQLException {
        Map<Property, String> values = new LinkedHashMap<>();
        side.rows(PROPERTIES + (withPasswords ? PASSWORDS : ""))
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
        return Checksum.of(List.of(property.key() + "\t" + source.getOrDefault(property, "")));
    }
}
