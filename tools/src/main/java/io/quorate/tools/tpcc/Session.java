package io.quorate.tools.tpcc;

import io.quorate.tools.CommandSessions;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/// A connection without autocommit that keeps its prepared statements. A result stays open until its statement runs
/// again. A row count that the data rules out is a wrong answer, and throws [IllegalStateException].
final class Session implements AutoCloseable {
    private final Connection connection;
    private final Map<String, PreparedStatement> statements = new HashMap<>();

    Session(String url) throws SQLException {
        this(CommandSessions.openForWorkload(url));
    }

    Session(Connection connection) throws SQLException {
        this.connection = connection;
        connection.setAutoCommit(false);
    }

    ResultSet rows(String sql, Object... parameters) throws SQLException {
        return bind(sql, parameters).executeQuery();
    }

    /// The result, at its first row.
    ResultSet row(String sql, Object... parameters) throws SQLException {
        ResultSet rows = rows(sql, parameters);
        expectRows(1, rows.next() ? 1 : 0, sql, parameters);
        return rows;
    }

    /// Changes exactly that many rows.
    void change(int rows, String sql, Object... parameters) throws SQLException {
        expectRows(rows, bind(sql, parameters).executeUpdate(), sql, parameters);
    }

    /// Runs the statement for each set of parameters, in one round trip.
    void batch(String sql, Iterable<Object[]> parameterSets) throws SQLException {
        for (Object[] parameters : parameterSets) {
            bind(sql, parameters).addBatch();
        }
        bind(sql).executeBatch();
    }

    void commit() throws SQLException {
        connection.commit();
    }

    void rollback() throws SQLException {
        connection.rollback();
    }

    static void expectRows(int expected, int actual, String sql, Object... parameters) {
        if (actual != expected) {
            throw new IllegalStateException(
                    "%d rows instead of %d with parameters %s: %s"
                            .formatted(actual, expected, Arrays.toString(parameters), sql));
        }
    }

    private PreparedStatement bind(String sql, Object... parameters) throws SQLException {
        PreparedStatement statement = statements.get(sql);
        if (statement == null) {
            statement = connection.prepareStatement(sql);
            statements.put(sql, statement);
        }
        for (int i = 0; i < parameters.length; i++) {
            statement.setObject(i + 1, parameters[i]);
        }
        return statement;
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
