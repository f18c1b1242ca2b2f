package io.quorate.tests.cluster.patterns;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Random;
import java.util.UUID;

/// One connection of an application, with its own random choices. A statement commits by itself unless [#begin] precedes it.
final class PatternClient implements AutoCloseable {
    /// Only detects a hang.
    private static final String STATEMENT_TIMEOUT = "2min";

    private static final String NO_DATA = "02000";

    private final Connection connection;
    private final Random random;

    PatternClient(String url, String schema, long seed) throws SQLException {
        connection = DriverManager.getConnection(url);
        // The nodes' URLs have a socket timeout, which a slow machine could reach.
        connection.setNetworkTimeout(Runnable::run, 0);
        random = new Random(seed);
        run("SET search_path = " + schema);
        run("SET statement_timeout = '" + STATEMENT_TIMEOUT + "'");
    }

    /// Returns a number from 1 to `max`.
    int pick(int max) {
        return 1 + random.nextInt(max);
    }

    UUID uuid() {
        return new UUID(random.nextLong(), random.nextLong());
    }

    void begin() throws SQLException {
        connection.setAutoCommit(false);
    }

    void commit() throws SQLException {
        connection.commit();
        connection.setAutoCommit(true);
    }

    void run(String sql, Object... parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            execute(statement, sql, parameters);
        }
    }

    /// Returns the first column of the first row. Throws if there is no row, or the value is null.
    Object value(String sql, Object... parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            execute(statement, sql, parameters);
            ResultSet rows = statement.getResultSet();
            Object value = rows.next() ? rows.getObject(1) : null;
            if (value == null) {
                throw new SQLException("no value from " + sql, NO_DATA);
            }
            return value;
        }
    }

    private static void execute(PreparedStatement statement, String sql, Object[] parameters)
            throws SQLException {
        for (int i = 0; i < parameters.length; i++) {
            statement.setObject(i + 1, parameters[i]);
        }
        try {
            statement.execute();
        } catch (SQLException error) {
            throw new SQLException(error.getMessage() + "\nin " + sql, error.getSQLState(), error);
        }
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
