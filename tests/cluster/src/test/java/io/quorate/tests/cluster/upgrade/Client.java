package io.quorate.tests.cluster.upgrade;

import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.postgresql.PGConnection;

/// A connection to one node.
final class Client implements AutoCloseable {
    /// The SQLSTATE of success.
    static final String SUCCESS = "00000";

    private final Connection connection;

    Client(String url) throws SQLException {
        connection = DriverManager.getConnection(url);
    }

    void run(String... statements) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    /// The first column of the first row.
    String value(String sql) throws SQLException {
        return column("SELECT * FROM (" + sql + ") q (v)", "v").getFirst();
    }

    List<String> column(String sql, String name) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            List<String> values = new ArrayList<>();
            while (rows.next()) {
                values.add(String.valueOf(rows.getString(name)));
            }
            return values;
        }
    }

    /// Runs a statement on another thread, for its SQLSTATE.
    CompletableFuture<String> begin(String sql) {
        return CompletableFuture.supplyAsync(() -> sqlState(sql), Thread::startVirtualThread);
    }

    String sqlState(String sql) {
        try {
            run(sql);
            return SUCCESS;
        } catch (SQLException error) {
            return String.valueOf(error.getSQLState());
        }
    }

    void copy(String table, String rows) throws SQLException {
        try {
            postgres().getCopyAPI().copyIn("COPY " + table + " FROM STDIN", new StringReader(rows));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Copies rows with their own timeout, in place of the one in the URL.
    void copy(String table, String rows, Duration timeout) throws SQLException {
        int usualMillis = connection.getNetworkTimeout();
        connection.setNetworkTimeout(Runnable::run, Math.toIntExact(timeout.toMillis()));
        copy(table, rows);
        connection.setNetworkTimeout(Runnable::run, usualMillis);
    }

    PGConnection postgres() throws SQLException {
        return connection.unwrap(PGConnection.class);
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
