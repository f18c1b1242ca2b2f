package io.quorate.server.migrate;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;
import org.postgresql.ds.PGSimpleDataSource;
import org.postgresql.jdbc.PreferQueryMode;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/// A connection to either side. Its settings give a value the same text on both, whatever the defaults of the role and
/// the database are. Row security fails a query instead of hiding rows.
final class SqlClient implements AutoCloseable {
    static final String APPLICATION = "quorate migrate";

    private static final String SETTINGS =
            """
            SET statement_timeout = 0; SET lock_timeout = 0; SET idle_in_transaction_session_timeout = 0;
            SET search_path = pg_catalog; SET standard_conforming_strings = on; SET row_security = off;
            SET default_transaction_read_only = off; SET default_transaction_isolation = 'read committed';
            SET TimeZone = 'UTC'; SET IntervalStyle = postgres; SET extra_float_digits = 3; SET bytea_output = hex;
            SET lc_monetary = 'C'; SET client_min_messages = notice;
            SELECT set_config(name, '0', false) FROM pg_settings WHERE name IN ('idle_session_timeout', 'transaction_timeout')
            """;

    private final Connection connection;

    private SqlClient(Connection connection) {
        this.connection = connection;
    }

    static SqlClient open(PGSimpleDataSource driver) throws SQLException {
        driver.setApplicationName(APPLICATION);
        driver.setTcpKeepAlive(true);
        // The server, not the driver, divides a text into statements.
        driver.setPreferQueryMode(PreferQueryMode.EXTENDED_FOR_PREPARED);
        SqlClient client = new SqlClient(driver.getConnection());
        try {
            client.execute(SETTINGS);
            return client;
        } catch (SQLException failure) {
            client.close();
            throw failure;
        }
    }

    /// Returns the notices.
    List<String> execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.setEscapeProcessing(false);
            statement.execute(sql);
            List<String> notices = new ArrayList<>();
            for (SQLWarning each = statement.getWarnings();
                    each != null;
                    each = each.getNextWarning()) {
                notices.add(messageOf(each));
            }
            return notices;
        }
    }

    /// Values as text, and NULL as the empty string.
    List<List<String>> rows(String sql, Object... parameters) throws SQLException {
        try (PreparedStatement statement = prepare(sql, parameters);
                ResultSet result = statement.executeQuery()) {
            List<List<String>> rows = new ArrayList<>();
            while (result.next()) {
                List<String> row = new ArrayList<>();
                for (int column = 1; column <= result.getMetaData().getColumnCount(); column++) {
                    row.add(Objects.requireNonNullElse(result.getString(column), ""));
                }
                rows.add(row);
            }
            return rows;
        }
    }

    List<String> column(String sql, Object... parameters) throws SQLException {
        return rows(sql, parameters).stream().map(List::getFirst).toList();
    }

    String value(String sql, Object... parameters) throws SQLException {
        return column(sql, parameters).getFirst();
    }

    boolean exists(String sql, Object... parameters) throws SQLException {
        return !rows(sql + " LIMIT 1", parameters).isEmpty();
    }

    boolean hasRelation(String quotedName) throws SQLException {
        return exists("SELECT 1 WHERE to_regclass(?) IS NOT NULL", quotedName);
    }

    byte[] bytes(String sql, Object... parameters) throws SQLException {
        try (PreparedStatement statement = prepare(sql, parameters);
                ResultSet result = statement.executeQuery()) {
            result.next();
            return result.getBytes(1);
        }
    }

    CopyManager copies() throws SQLException {
        return connection.unwrap(PGConnection.class).getCopyAPI();
    }

    private PreparedStatement prepare(String sql, Object... parameters) throws SQLException {
        PreparedStatement statement = connection.prepareStatement(sql);
        for (int i = 0; i < parameters.length; i++) {
            statement.setObject(i + 1, parameters[i]);
        }
        return statement;
    }

    static String identifier(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }

    static String literal(String text) {
        return "'" + text.replace("'", "''") + "'";
    }

    /// Whether an SQLSTATE stands for a lost connection, a conflict, an object in use or an unavailable server.
    static boolean isTransient(@Nullable String sqlState) {
        return sqlState != null && sqlState.matches("0800[01367]|40...|55006|57P0.");
    }

    /// Without the detail and the context, which may quote rows.
    static String messageOf(SQLException failure) {
        ServerErrorMessage sent =
                failure instanceof PSQLException error ? error.getServerErrorMessage() : null;
        return String.valueOf(sent == null ? failure.getMessage() : sent.getMessage());
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
