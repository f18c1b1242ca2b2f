package io.quorate.server.migrate;

import io.quorate.common.error.QuorateException;
import io.quorate.server.migrate.Findings.Kind;
import io.quorate.server.migrate.side.SqlClient;
import io.quorate.sql.internal.login.HostRules;
import java.sql.SQLException;

/// Says what to do with the source's `pg_hba.conf`. Its rules are not moved, because they would
/// apply to all databases of the cluster, and could lock the migration out.
final class HostRuleNotes {
    private static final String IS_READABLE =
            """
            SELECT 1 WHERE has_table_privilege(to_regclass('pg_catalog.pg_hba_file_rules'), 'SELECT')
                AND has_function_privilege(to_regprocedure('pg_catalog.pg_hba_file_rules()'), 'EXECUTE')
            """;

    /// Rebuilds the lines for TCP connections to databases. Of the options other than
    /// `clientcert` it keeps only the names, since their values may be secrets. The text is ASCII,
    /// because the source may have any encoding.
    private static final String LINES =
            """
            SELECT concat_ws(' ', type, %s, %s, address, netmask, auth_method,
                (SELECT string_agg(CASE WHEN o LIKE 'clientcert=%%' THEN o ELSE split_part(o, '=', 1) || '=...' END, ' ') FROM unnest(options) o))
            FROM pg_hba_file_rules WHERE error IS NULL AND type <> 'local' AND database <> '{replication}' ORDER BY line_number
            """
                    .formatted(listOf("database"), listOf("user_name"));

    private HostRuleNotes() {}

    private static String listOf(String column) {
        return """
        (SELECT string_agg(regexp_replace(replace(n, '"', '""'), '^([+]?)(.*[\\s,#"].*)$', '\\1"\\2"'), ',') FROM unnest(%s) n)
        """
                .formatted(column);
    }

    static void add(SqlClient source, Findings findings) throws SQLException {
        if (source.isQuorate()) {
            return;
        }
        if (!source.exists(IS_READABLE)) {
            findings.add(
                    Kind.NOTE,
                    "host rules are not moved, and the source's user cannot read them; set those that you need with ALTER SYSTEM SET hba_rules",
                    "pg_hba.conf");
            return;
        }
        for (String line : source.column(LINES)) {
            findings.add(Kind.NOTE, adviceFor(line), line);
        }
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
