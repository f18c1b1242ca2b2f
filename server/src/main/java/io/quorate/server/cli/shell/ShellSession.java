package io.quorate.server.cli.shell;

import io.quorate.tools.CommandSessions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGNotification;
import org.postgresql.copy.CopyOut;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.Field;
import org.postgresql.core.NativeQuery;
import org.postgresql.core.Oid;
import org.postgresql.core.Query;
import org.postgresql.core.QueryExecutor;
import org.postgresql.core.ResultCursor;
import org.postgresql.core.ResultHandlerBase;
import org.postgresql.core.SqlCommand;
import org.postgresql.core.TransactionState;
import org.postgresql.core.Tuple;

/// The shell's connection. It uses the layer of the driver below JDBC, which has the command tags,
/// passes notices on as they arrive, and leaves the text of a statement alone.
final class ShellSession implements AutoCloseable {
    /// The most rows of one result. The driver holds a result in memory.
    static final int ROWS_MAX = 1_000_000;

    private static final int FLAGS =
            QueryExecutor.QUERY_ONESHOT
                    | QueryExecutor.QUERY_SUPPRESS_BEGIN
                    | QueryExecutor.QUERY_BOTH_ROWS_AND_STATUS
                    | QueryExecutor.QUERY_NO_BINARY_TRANSFER;
    private static final Set<Integer> NUMBERS =
            Set.of(Oid.INT2, Oid.INT4, Oid.INT8, Oid.OID, Oid.FLOAT4, Oid.FLOAT8, Oid.NUMERIC);
    private static final int PROBE_SECONDS = 5;

    private final CommandSessions.Opener opener;
    private final Consumer<SQLWarning> notices;
    private volatile BaseConnection connection;

    /// @param table null for a statement without rows
    record Result(@Nullable ResultTable table, String tag) {}

    ShellSession(CommandSessions.Opener opener, Consumer<SQLWarning> notices) throws SQLException {
        this.opener = opener;
        this.notices = notices;
        connection = opener.open().unwrap(BaseConnection.class);
    }

    /// Runs one statement, and returns when its implicit transaction has committed.
    Result execute(String sql) throws SQLException {
        QueryExecutor executor = connection.getQueryExecutor();
        Query query =
                executor.wrap(
                        List.of(
                                new NativeQuery(
                                        sql, null, false, SqlCommand.BLANK, !hasEscapes())));
        var handler =
                new ResultHandlerBase() {
                    @Nullable ResultTable table;
                    String tag = "";

                    @Override
                    public void handleResultRows(
                            Query from,
                            Field[] fields,
                            List<Tuple> rows,
                            @Nullable ResultCursor cursor) {
                        table = tableOf(fields, rows);
                    }

                    @Override
                    public void handleCommandStatus(String status, long count, long oid) {
                        tag = status;
                    }

                    @Override
                    public void handleWarning(SQLWarning notice) {
                        notices.accept(notice);
                    }
                };
        executor.execute(query, null, handler, ROWS_MAX + 1, 0, FLAGS);
        if (handler.table != null && handler.table.rows().size() > ROWS_MAX) {
            throw new SQLException(
                    "the result has more than %d rows, and is not shown; the statement was not undone. Add LIMIT, or use COPY (query) TO STDOUT"
                            .formatted(ROWS_MAX));
        }
        return new Result(handler.table, handler.tag);
    }

    private static ResultTable tableOf(Field[] fields, List<Tuple> tuples) {
        List<List<String>> rows = new ArrayList<>(tuples.size());
        // Each tuple is released once it is decoded.
        while (!tuples.isEmpty()) {
            Tuple tuple = tuples.removeLast();
            String[] row = new String[fields.length];
            Arrays.setAll(row, i -> textOf(tuple.get(i)));
            rows.add(List.of(row));
        }
        return new ResultTable(
                Arrays.stream(fields)
                        .map(field ->
                                new ResultTable.Column(
                                        field.getColumnLabel(), NUMBERS.contains(field.getOID())))
                        .toList(),
                rows.reversed());
    }

    private static String textOf(byte @Nullable [] value) {
        return value == null ? "" : new String(value, StandardCharsets.UTF_8);
    }

    Result copyIn(String sql, InputStream data) throws SQLException, IOException {
        try {
            return new Result(null, "COPY " + connection.getCopyAPI().copyIn(sql, data));
        } finally {
            passNoticesOfCopy();
        }
    }

    void copyOut(String sql, Consumer<byte[]> rows) throws SQLException {
        try {
            CopyOut copy = connection.getCopyAPI().copyOut(sql);
            for (byte[] row = copy.readFromCopy(); row != null; row = copy.readFromCopy()) {
                rows.accept(row);
            }
        } finally {
            passNoticesOfCopy();
        }
    }

    private void passNoticesOfCopy() {
        SQLWarning notice = connection.getQueryExecutor().getWarnings();
        for (; notice != null; notice = notice.getNextWarning()) {
            notices.accept(notice);
        }
    }

    PGNotification[] takeNotifications() throws SQLException {
        return connection.getQueryExecutor().getNotifications();
    }

    /// Writes a text as a string literal.
    String literal(String text) throws SQLException {
        return "'" + connection.escapeLiteral(text) + "'";
    }

    /// Whether `standard_conforming_strings` is off.
    boolean hasEscapes() {
        return !connection.getStandardConformingStrings();
    }

    TransactionState transaction() {
        return isLost() ? TransactionState.IDLE : connection.getTransactionState();
    }

    String database() {
        return connection.getQueryExecutor().getDatabase();
    }

    String address() {
        return connection.getQueryExecutor().getHostSpec().toString();
    }

    boolean isLost() {
        return connection.getQueryExecutor().isClosed();
    }

    /// Marks the connection as lost unless the server answers.
    void probe() throws SQLException {
        if (!connection.isValid(PROBE_SECONDS)) {
            abort();
        }
    }

    void reconnect() throws SQLException {
        Connection opened = opener.open();
        connection = opened.unwrap(BaseConnection.class);
    }

    /// Asks the server to cancel the running statement. Any thread may call it.
    void cancel() throws SQLException {
        connection.getQueryExecutor().sendQueryCancel();
    }

    /// Closes the socket without waiting for the server. Any thread may call it.
    void abort() {
        connection.getQueryExecutor().abort();
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
