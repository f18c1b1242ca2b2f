package io.quorate.server.migrate;

import io.quorate.common.error.QuorateException;
import io.quorate.server.migrate.Findings.Kind;
import io.quorate.server.migrate.side.SqlClient;
import io.quorate.sql.internal.login.AddressRange;
import io.quorate.sql.internal.login.HostRules;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reports the source's host rules, and the roles that they keep out. The rules are not moved, because
/// they would apply to all databases of the cluster, and could lock the migration out.
final class HostRuleFindings {
    private static final String IS_READABLE =
            """
            SELECT 1 WHERE has_table_privilege(to_regclass('pg_catalog.pg_hba_file_rules'), 'SELECT')
                AND has_function_privilege(to_regprocedure('pg_catalog.pg_hba_file_rules()'), 'EXECUTE') IS NOT FALSE
            """;

    /// Begins a query with `rule`: the rules for TCP connections to databases, numbered in their order.
    private static final String RULES =
            """
            WITH RECURSIVE rule AS (SELECT *, row_number() OVER () AS n FROM pg_hba_file_rules
                WHERE error IS NULL AND type <> 'local' AND database <> '{replication}')
            """;

    /// Each role that can log in, with the rules that name it and this database, and whether each
    /// rule is content with a password. A role without a rule has one row.
    private static final String RULES_OF_ROLES =
            RULES
                    + """
                    , member (login, role) AS (SELECT oid, oid FROM pg_roles WHERE rolcanlogin
                        UNION SELECT login, roleid FROM member JOIN pg_auth_members m ON m.member = role)
                    , login AS (SELECT l.rolname::text, array_agg(g.rolname::text) AS groups, current_database()::text AS db
                        FROM member JOIN pg_roles l ON l.oid = login JOIN pg_roles g ON g.oid = role GROUP BY l.rolname)
                    SELECT rolname, type, address, netmask, (auth_method IN ('trust', 'password', 'md5', 'scram-sha-256')
                        AND NOT EXISTS (SELECT FROM unnest(options) o WHERE o LIKE 'clientcert=%'))::text
                    FROM login LEFT JOIN rule ON EXISTS (SELECT FROM unnest(database) d WHERE CASE
                            WHEN d = 'sameuser' THEN rolname = db WHEN d IN ('samerole', 'samegroup') THEN db = ANY (groups)
                            WHEN d LIKE '/%' THEN db ~ substr(d, 2) ELSE d IN ('all', db) END)
                        AND EXISTS (SELECT FROM unnest(user_name) u WHERE CASE WHEN u LIKE '+%' THEN substr(u, 2) = ANY (groups)
                            WHEN u LIKE '/%' THEN rolname ~ substr(u, 2) ELSE u IN ('all', rolname) END)
                    ORDER BY rolname, n
                    """;

    /// Rebuilds the lines for TCP connections to databases. Of the options other than
    /// `clientcert` it keeps only the names, since their values may be secrets. The text is ASCII,
    /// because the source may have any encoding.
    private static final String LINES =
            RULES
                    + """
                    SELECT concat_ws(' ', type, %s, %s, address, netmask, auth_method,
                        (SELECT string_agg(CASE WHEN o LIKE 'clientcert=%%' THEN o ELSE split_part(o, '=', 1) || '=...' END, ' ') FROM unnest(options) o))
                    FROM rule ORDER BY n
                    """
                            .formatted(listOf("database"), listOf("user_name"));

    /// The connections that a rule is for.
    ///
    /// @param netmask empty if the address is a keyword or a host's name
    private record Origin(String type, String address, String netmask) {
        static Origin of(List<String> fields) {
            return new Origin(fields.get(0), fields.get(1), fields.get(2));
        }

        boolean covers(Origin other) {
            if (!type.equals("host") && !type.equals(other.type)) {
                return false;
            }
            AddressRange own = range();
            AddressRange inner = other.range();
            if (own == null || inner == null) {
                return address.equals("all")
                        || (address.equals(other.address) && netmask.equals(other.netmask));
            }
            // The second range has the masks with all bits of this mask.
            return own.contains(inner.address())
                    && new AddressRange(own.mask(), own.mask()).contains(inner.mask());
        }

        /// Null unless the rule has numbers that `hba_rules` would take.
        private @Nullable AddressRange range() {
            try {
                return new AddressRange(
                        AddressRange.literal(address), AddressRange.literal(netmask));
            } catch (IllegalArgumentException notNumeric) {
                return null;
            }
        }
    }

    private record Rule(Origin origin, boolean takesPassword) {}

    private HostRuleFindings() {}

    private static String listOf(String column) {
        return """
        (SELECT string_agg(regexp_replace(replace(n, '"', '""'), '^([+]?)(.*[\\s,#"].*)$', '\\1"\\2"'), ',') FROM unnest(%s) n)
        """
                .formatted(column);
    }

    static void add(SqlClient source, Findings findings) throws SQLException {
        if (!source.exists(IS_READABLE)) {
            findings.add(
                    Kind.ACCESS,
                    "host rules are not moved, and the source's user cannot read whom they keep out; set those that you need with ALTER SYSTEM SET hba_rules",
                    "pg_hba.conf");
            return;
        }
        for (String role : rolesKeptOut(source)) {
            findings.add(
                    Kind.ACCESS,
                    "host rules keep this role out, wholly or from some addresses, and are not moved; set them with ALTER SYSTEM SET hba_rules",
                    role);
        }
        for (String line : source.column(LINES)) {
            findings.add(Kind.NOTE, adviceFor(line), line);
        }
    }

    /// Lists the roles that cannot enter this database with a password from some origin that any
    /// rule names. Origins that no rule names are closed to all roles alike.
    private static List<String> rolesKeptOut(SqlClient source) throws SQLException {
        List<Origin> origins =
                source.rows(RULES + "SELECT DISTINCT type, address, netmask FROM rule").stream()
                        .map(Origin::of)
                        .toList();
        Map<String, List<Rule>> byRole = new LinkedHashMap<>();
        for (List<String> row : source.rows(RULES_OF_ROLES)) {
            byRole.computeIfAbsent(row.getFirst(), _ -> new ArrayList<>())
                    .add(new Rule(Origin.of(row.subList(1, 4)), Boolean.parseBoolean(row.get(4))));
        }
        return byRole.entrySet().stream()
                .filter(role -> !origins.stream().allMatch(each -> admits(role.getValue(), each)))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static boolean admits(List<Rule> rules, Origin origin) {
        return rules.stream()
                .filter(rule -> rule.origin.covers(origin))
                .findFirst()
                .filter(Rule::takesPassword)
                .isPresent();
    }

    private static String adviceFor(String line) {
        try {
            HostRules.parse(line);
            return "host rules are not moved; after finish, set those that you need with ALTER SYSTEM SET hba_rules";
        } catch (QuorateException unsupported) {
            return "hba_rules cannot take this host rule, so replace it: "
                    + unsupported.message().split(": ", 2)[1];
        }
    }
}
