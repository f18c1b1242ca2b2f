package io.quorate.embedded;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;

final class Sql {
    private Sql() {}

    /// The first value of the last result; null if there is none.
    static String run(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            if (!statement.execute(sql)) {
                return null;
            }
            ResultSet rows = statement.getResultSet();
            return rows.next() ? rows.getString(1) : null;
        }
    }

    static String run(DataSource source, String sql) throws SQLException {
        try (Connection connection = source.getConnection()) {
            return run(connection, sql);
        }
    }

    /// The SQLSTATE with which a statement fails.
    static String failure(Connection connection, String sql) {
        return org.junit.jupiter.api.Assertions.assertThrows(
                        SQLException.class, () -> run(connection, sql))
                .getSQLState();
    }
}
