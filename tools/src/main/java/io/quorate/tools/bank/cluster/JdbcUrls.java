package io.quorate.tools.bank.cluster;

import io.quorate.tools.CommandSessions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// JDBC URLs of single nodes.
public final class JdbcUrls {
    public static final String LOOPBACK = "127.0.0.1";

    private static final String DATABASE = "quorate";

    /// A node that stopped answering without closing its connections is given up after these.
    public static final String TIMEOUTS = "connectTimeout=2&socketTimeout=20&tcpKeepAlive=true";

    private static final long PROBE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private JdbcUrls() {}

    public static String ofLoopbackPort(int port) {
        return "jdbc:postgresql://%s:%d/%s?user=quorate&%s"
                .formatted(LOOPBACK, port, DATABASE, TIMEOUTS);
    }

    /// Waits until the node behind the URL answers the query with at least one row. The query
    /// must name the schema of a table.
    public static void awaitRow(String url, String query, long withinSeconds) {
        awaitRow(url, () -> CommandSessions.open(url, new Properties()), query, withinSeconds);
    }

    /// Waits for a row on the connections that the opener makes to the URL.
    public static void awaitRow(
            String url, CommandSessions.Opener opener, String query, long withinSeconds) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(withinSeconds);
        String last = "it answers without the row";
        while (System.nanoTime() < deadline) {
            try (Connection connection = opener.open();
                    var statement = connection.createStatement();
                    var rows = statement.executeQuery(query)) {
                if (rows.next()) {
                    return;
                }
            } catch (SQLException notYet) {
                last = notYet.getMessage();
                if (String.valueOf(notYet.getSQLState()).matches("28...|08004")) {
                    throw new IllegalStateException(
                            "cannot log in at " + CommandSessions.shown(url) + ": " + last, notYet);
                }
            }
            LockSupport.parkNanos(PROBE_NANOS);
        }
        throw new IllegalStateException(
                "no answer to \"%s\" from %s within %d s: %s"
                        .formatted(query, CommandSessions.shown(url), withinSeconds, last));
    }
}
