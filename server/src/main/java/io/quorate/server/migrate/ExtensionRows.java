package io.quorate.server.migrate;

import io.quorate.server.migrate.side.Exclusions;
import io.quorate.server.migrate.side.SqlClient;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;

/// Finds the configuration tables and sequences of extensions, which a move neither copies nor compares.
final class ExtensionRows {
    static final String PROBLEM =
            "the contents of an extension's tables and sequences are not moved; leave them out with these options, and copy them yourself";

    /// The jobs of pg_cron stay behind on purpose, since both sides would run them.
    private static final String CONFIGURED =
            """
            SELECT extname, format('%I.%I', nspname, relname) AS name
            FROM pg_extension JOIN pg_class c ON c.oid = ANY (extconfig) JOIN pg_namespace n ON n.oid = relnamespace
            WHERE extname <> 'pg_cron' AND
            """
                    + Exclusions.IS_MOVED
                    + "ORDER BY name";

    private ExtensionRows() {}

    /// Returns an `--exclude-table` option for each one that is not left out. An extension that the
    /// target lacks does not count, because it is refused as a whole.
    static List<String> missingOptions(SqlClient source, SqlClient target) throws SQLException {
        Set<String> known =
                Set.copyOf(
                        target.column(
                                "SELECT name FROM pg_available_extensions UNION SELECT extname FROM pg_extension"));
        return source.rows(CONFIGURED).stream()
                .filter(row -> known.contains(row.getFirst()))
                .map(row -> "--exclude-table " + row.get(1))
                .toList();
    }
}
