package io.quorate.server.migrate;

import io.quorate.common.error.ErrorCode;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

/// Share locks on the source's tables, which keep writers out until the connection is closed.
///
/// @param holder a connection of its own. Only it can read large objects meanwhile, since PostgreSQL locks a read of them like
///     a write
record SourceLock(SqlClient holder) {
    /// Also bounds the waits of the command's other connections, which may queue behind DDL that waits for these locks.
    static final int WAIT_MILLIS = 30_000;

    /// Begins a query with `writable`: the `oid` and quoted `name` of each table that has the application's data.
    static final String WRITABLE =
            SourceTable.RELATIONS
                    + """
                    , writable AS (SELECT oid, name FROM relation WHERE relkind = 'r'
                        UNION ALL SELECT oid, relname FROM pg_class WHERE oid IN ('pg_largeobject'::regclass, 'pg_largeobject_metadata'::regclass))
                    """;

    /// VACUUM and ANALYZE wait too, but are no writers.
    private static final String AWAITED =
            """
            SELECT DISTINCT relation::regclass FROM pg_locks
            WHERE NOT granted AND mode <> 'ShareUpdateExclusiveLock' AND relation IS NOT NULL AND pg_backend_pid() = ANY (pg_blocking_pids(pid))
            """;

    void acquire(Consumer<String> out) throws SQLException {
        holder.execute("BEGIN; SET LOCAL lock_timeout = " + WAIT_MILLIS);
        for (List<String> table :
                holder.rows(
                        WRITABLE
                                + "SELECT name, has_table_privilege(oid, 'UPDATE, DELETE, TRUNCATE')::text FROM writable")) {
            if (Boolean.parseBoolean(table.get(1))) {
                lock(table.getFirst());
            } else {
                out.accept(
                        "WARNING: the source's user may not lock "
                                + table.getFirst()
                                + ", so a last write to it could be missed");
            }
        }
    }

    private void lock(String table) throws SQLException {
        try {
            holder.execute("LOCK TABLE ONLY " + table + " IN SHARE MODE");
        } catch (SQLException failure) {
            if (ErrorCode.LOCK_NOT_AVAILABLE.sqlState().equals(failure.getSQLState())) {
                throw new IllegalStateException(
                        "a writer or VACUUM holds "
                                + table
                                + " in the source\nEnd it, and repeat this command.",
                        failure);
            }
            throw failure;
        }
    }

    /// Fails if a writer waits, since it would commit after the release, or if the locks were lost with their connection.
    void requireNoWriter() throws SQLException {
        requireNone(holder.column(AWAITED));
    }

    static void requireNone(Collection<String> written) {
        if (!written.isEmpty()) {
            throw new IllegalStateException(
                    "the source is still written: "
                            + String.join(", ", written)
                            + "\nStop the application, and repeat this command.");
        }
    }
}
