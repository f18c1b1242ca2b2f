import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/// One connection that times statements and hashes their answers.
final class Client implements AutoCloseable {
    enum Mode {
        /// Literals by the simple protocol, as psycopg2 sends them.
        LITERALS,
        /// Prepared statements, with pgjdbc's default settings.
        JDBC;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// The time ends when the driver has received all rows. Decoding them is not part of it.
    record Outcome(long nanos, long rows, long hash) {
        Outcome plus(Outcome next) {
            return new Outcome(nanos + next.nanos, rows + next.rows, 31 * hash + next.hash);
        }
    }

    private final Connection connection;
    private final Mode mode;

    Client(Connection connection, Mode mode) {
        this.connection = connection;
        this.mode = mode;
    }

    Outcome run(List<Sql> statements) throws SQLException {
        var outcome = new Outcome(0, 0, 0);
        for (Sql sql : statements) {
            try {
                outcome = outcome.plus(mode == Mode.LITERALS ? withLiterals(sql) : prepared(sql));
            } catch (SQLException e) {
                throw new SQLException(
                        connection.getMetaData().getURL() + " failed: " + sql.withLiterals(), e);
            }
        }
        return outcome;
    }

    private Outcome withLiterals(Sql sql) throws SQLException {
        String text = sql.withLiterals();
        try (Statement statement = connection.createStatement()) {
            statement.setEscapeProcessing(false);
            long start = System.nanoTime();
            statement.execute(text);
            return outcome(System.nanoTime() - start, sql, statement);
        }
    }

    private Outcome prepared(Sql sql) throws SQLException {
        if (sql.text().equals("BEGIN") || sql.text().equals("COMMIT")) {
            long start = System.nanoTime();
            connection.setAutoCommit(sql.text().equals("COMMIT"));
            return new Outcome(System.nanoTime() - start, 0, 0);
        }
        try (PreparedStatement statement = connection.prepareStatement(sql.text())) {
            for (int i = 0; i < sql.values().size(); i++) {
                statement.setObject(i + 1, sql.values().get(i));
            }
            long start = System.nanoTime();
            statement.execute();
            return outcome(System.nanoTime() - start, sql, statement);
        }
    }

    /// Reads all results, of which a pipeline has several.
    private static Outcome outcome(long nanos, Sql sql, Statement statement) throws SQLException {
        Outcome outcome = currentResult(nanos, sql, statement);
        while (statement.getMoreResults() || statement.getUpdateCount() != -1) {
            outcome = outcome.plus(currentResult(0, sql, statement));
        }
        return outcome;
    }

    /// The order of the rows counts only if the statement has an ORDER BY.
    private static Outcome currentResult(long nanos, Sql sql, Statement statement)
            throws SQLException {
        ResultSet result = statement.getResultSet();
        if (result == null) {
            return new Outcome(nanos, statement.getUpdateCount(), statement.getUpdateCount());
        }
        boolean ordered = sql.text().toLowerCase(Locale.ROOT).contains("order by");
        boolean[] isText = new boolean[result.getMetaData().getColumnCount()];
        for (int i = 0; i < isText.length; i++) {
            isText[i] = result.getMetaData().getColumnType(i + 1) == Types.VARCHAR;
        }
        long rows = 0;
        long hash = 0;
        while (result.next()) {
            long row = 0;
            for (int i = 0; i < isText.length; i++) {
                // Other types arrive as text or binary, depending on how often the statement ran.
                row +=
                        isText[i]
                                ? Arrays.hashCode(result.getBytes(i + 1))
                                : String.valueOf(result.getObject(i + 1)).hashCode();
                row = Long.rotateLeft(row * 0x9E3779B97F4A7C15L, 29);
            }
            hash = (ordered ? 31 * hash : hash) + row;
            rows++;
        }
        return new Outcome(nanos, rows, hash);
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
