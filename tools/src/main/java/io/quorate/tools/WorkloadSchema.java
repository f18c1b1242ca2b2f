package io.quorate.tools;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/// The schema in which a workload keeps its tables. It is the only one that a command adds to its
/// search path, and no weaker role may be able to put an object into it.
final class WorkloadSchema {
    /// A role that controls the schema or one of its objects, and cannot act as the current user.
    private static final String WEAKER_ROLE =
            """
            SELECT rolname FROM pg_roles r, pg_namespace n
            WHERE nspname = ? AND rolname <> 'pg_database_owner' AND NOT pg_has_role(r.oid, current_user, 'MEMBER')
                AND (has_schema_privilege(r.oid, n.oid, 'CREATE') OR pg_has_role(r.oid, nspowner, 'MEMBER') OR (n.oid, r.oid) IN (
                    SELECT relnamespace, relowner FROM pg_class UNION ALL SELECT typnamespace, typowner FROM pg_type UNION ALL
                    SELECT pronamespace, proowner FROM pg_proc UNION ALL SELECT oprnamespace, oprowner FROM pg_operator))
            ORDER BY rolname ~ '^pg_', rolname LIMIT 1
            """;

    private static final String ADVICE =
            "Create a schema for the command's tables, and add currentSchema=NAME to --url.";

    private WorkloadSchema() {}

    /// Returns the schema in which a new session would create a table.
    static String of(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT pg_catalog.current_schema()")) {
            row.next();
            String schema = row.getString(1);
            if (schema == null) {
                throw new SQLException("the search_path names no schema. " + ADVICE, "3F000");
            }
            return schema;
        }
    }

    /// Puts the schema after the built-ins in the path of a secured session, or throws 42501.
    static void enter(Connection connection, String schema) throws SQLException {
        enter(connection, schema, ADVICE);
    }

    /// Creates the schema if it is missing, and [enters][#enter(Connection, String)] it.
    ///
    /// @param schema a name that needs no quotes
    static void enterOwn(Connection connection, String schema) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            boolean exists;
            try (ResultSet row =
                    statement.executeQuery(
                            "SELECT FROM pg_namespace WHERE nspname = '" + schema + "'")) {
                exists = row.next();
            }
            // IF NOT EXISTS would need CREATE on the database in either case.
            if (!exists) {
                statement.execute("CREATE SCHEMA " + schema);
            }
        }
        enter(connection, schema, "Drop the schema, or use another database.");
    }

    private static void enter(Connection connection, String schema, String advice)
            throws SQLException {
        try (PreparedStatement query = connection.prepareStatement(WEAKER_ROLE)) {
            query.setString(1, schema);
            try (ResultSet role = query.executeQuery()) {
                if (role.next()) {
                    throw new SQLException(
                            "role \"%s\" can create or owns objects in schema \"%s\", so its code could run with this command's privileges. %s"
                                    .formatted(role.getString(1), schema, advice),
                            "42501");
                }
            }
        }
        try (PreparedStatement change =
                connection.prepareStatement(
                        "SELECT set_config('search_path', quote_ident(?) || ', pg_temp', false)")) {
            change.setString(1, schema);
            change.execute();
        }
    }
}
