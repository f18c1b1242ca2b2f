package io.quorate.server.migrate.side;

import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Runs the queries that read users' tables and sequences, so that no owner's code runs with the
/// command's privileges.
///
/// PostgreSQL's planner evaluates the constant parts of a table's index and statistics expressions,
/// as the role that sends the query. Even `SELECT FROM t LIMIT 0` can therefore call a function of
/// the table's owner. A query of a table that a [weaker role][OwnersCode] controls takes these steps:
///
/// 1. A temporary view of the query binds its names, so a later rename changes nothing. The view
///    reads with the command's privileges, whatever the owner has revoked from itself.
/// 2. A temporary SECURITY DEFINER function of the table's owner plans and reads the view. SET ROLE
///    would not do, because the owner's code could reset the role.
/// 3. A rollback removes both, with whatever that code has written or set.
///
/// Quorate needs none of this, since [SqlClient] has it run all code as its owner.
public final class TableReads {
    private static final String VIEW = "pg_temp.quorate_read";

    /// The weaker owners of the relations that the view reads. A relation that is newer than the
    /// transaction's snapshot gives NULL.
    private static final String OWNERS =
            """
            SELECT DISTINCT relowner::regrole FROM pg_rewrite w
                JOIN pg_depend ON classid = 'pg_rewrite'::regclass AND objid = w.oid AND refclassid = 'pg_class'::regclass AND refobjid <> ev_class
                LEFT JOIN pg_class c ON c.oid = refobjid
            WHERE ev_class = '%s'::regclass AND (c.oid IS NULL OR (relkind <> 'S' AND %s))
            """
                    .formatted(VIEW, OwnersCode.isWeaker("relowner"));

    /// Only a superuser can give a function to a role that could not create it.
    private static final String LACKS_TEMPORARY =
            "SELECT 1 FROM pg_roles WHERE rolname = current_user AND NOT rolsuper AND NOT has_database_privilege(?::regrole, current_database(), 'TEMPORARY')";

    /// In a select list the function streams its rows. In FROM it would store them all first.
    private static final String THROUGH_FUNCTION =
            "SELECT (r).* FROM (SELECT %s() AS r OFFSET 0) called".formatted(VIEW);

    /// Sends a query, and reads all of its result.
    public interface Reader<T extends @Nullable Object> {
        T read(String query) throws SQLException;
    }

    private TableReads() {}

    /// Tells whether a query of one table returns a row.
    public static boolean exists(SqlClient side, String table, String query) throws SQLException {
        return run(side, List.of(table), query + " LIMIT 1", sent -> !side.rows(sent).isEmpty());
    }

    /// Gives the reader a query with the same result as `query`. The transaction, if there is one,
    /// must not be read-only.
    ///
    /// @param relations the quoted names of the one table, or of the sequences, that the query reads
    public static <T extends @Nullable Object> T run(
            SqlClient side, List<String> relations, String query, Reader<T> reader)
            throws SQLException {
        if (side.isQuorate() || !isExposed(side, relations)) {
            return reader.read(query);
        }
        boolean isNested = side.isInTransaction();
        String rollback = isNested ? "ROLLBACK TO table_read; RELEASE table_read" : "ROLLBACK";
        side.execute(isNested ? "SAVEPOINT table_read" : "BEGIN");
        T result;
        try {
            result = reader.read(confined(side, relations, query));
        } catch (SQLException failure) {
            // An unfinished COPY would block the rollback. Its caller closes the connection.
            if (!side.isCopying() && !SqlClient.isTransient(failure.getSQLState())) {
                side.execute(rollback);
            }
            throw failure;
        }
        side.execute(rollback);
        return result;
    }

    /// Tells whether a weaker role could give one of the names to a table of its own.
    private static boolean isExposed(SqlClient side, List<String> relations) throws SQLException {
        return side.exists(
                """
                SELECT 1 FROM (VALUES %s) named (name) LEFT JOIN pg_class c ON c.oid = to_regclass(name)
                    LEFT JOIN pg_namespace n ON n.oid = relnamespace
                WHERE n.oid IS NULL OR %s OR %s
                """
                        .formatted(
                                relations.stream()
                                        .map(name -> "(" + SqlClient.literal(name) + ")")
                                        .collect(Collectors.joining(", ")),
                                OwnersCode.isWeaker("relowner"),
                                OwnersCode.isWeaker("nspowner")));
    }

    private static String confined(SqlClient side, List<String> relations, String query)
            throws SQLException {
        // An event trigger's writes would count as the application's, although they are undone.
        side.execute(
                "SELECT set_config('session_replication_role', 'replica', true) WHERE has_parameter_privilege('session_replication_role', 'SET')");
        side.allowViews();
        side.execute("CREATE VIEW " + VIEW + " AS " + query);
        List<String> owners = side.column(OWNERS);
        if (owners.isEmpty()) {
            return "SELECT * FROM " + VIEW;
        }
        if (owners.size() > 1 || owners.contains("")) {
            throw new SQLException(
                    "a relation was replaced while it was read: " + String.join(", ", relations),
                    "40001");
        }
        String owner = owners.getFirst();
        if (side.exists(LACKS_TEMPORARY, owner)) {
            throw new SQLException(
                    "tables are read as their owner, so %s needs TEMPORARY on the source's database"
                            .formatted(owner),
                    "42501");
        }
        side.execute(
                """
                GRANT SELECT ON %1$s TO %2$s;
                CREATE FUNCTION %1$s() RETURNS SETOF %1$s LANGUAGE sql STABLE SECURITY DEFINER AS 'SELECT * FROM %1$s';
                ALTER FUNCTION %1$s() OWNER TO %2$s
                """
                        .formatted(VIEW, owner));
        return THROUGH_FUNCTION;
    }
}
