package io.quorate.tools;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.postgresql.PGConnection;

/// Detects a pooler that shares server sessions among its clients. The settings and advisory locks
/// of a command would stay in such a session, and reach the application. The check only reads.
final class PoolerCheck {
    /// A busy pool can give two clients their previous sessions by chance, but not this often.
    private static final int ROUNDS = 8;

    private PoolerCheck() {}

    /// Throws 08004 unless the connection has a server session of its own.
    static void requireOwnSession(Connection connection, CommandSessions.Opener opener)
            throws SQLException {
        int process = processOf(connection);
        if (process == connection.unwrap(PGConnection.class).getBackendPID()) {
            return;
        }
        // A proxy has made up the cancel key. It is harmless if each client keeps its session.
        try (Connection other = opener.open()) {
            for (int round = 0; round < ROUNDS; round++) {
                if (processOf(connection) != process || processOf(other) == process) {
                    throw new SQLException(
                            CommandSessions.shown(connection.getMetaData().getURL())
                                            .replaceFirst("^jdbc:", "")
                                    + " leads to a connection pooler, which shares its sessions among clients. "
                                    + CommandSessions.POOLER_ADVICE,
                            "08004");
                }
            }
        }
    }

    private static int processOf(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT pg_catalog.pg_backend_pid()")) {
            row.next();
            return row.getInt(1);
        }
    }
}
