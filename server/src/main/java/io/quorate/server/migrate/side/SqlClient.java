package io.quorate.server.migrate.side;

import io.quorate.server.subscription.Connections;
import io.quorate.sql.internal.replication.DefaultTimeZone;
import io.quorate.sql.internal.replication.LockLease;
import io.quorate.sql.internal.replication.MigrationNames;
import io.quorate.tools.CommandSessions;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;
import org.postgresql.copy.CopyOut;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.TransactionState;
import org.postgresql.replication.PGReplicationStream;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/// A connection to either side. Its settings give a value the same text on both, whatever the defaults of the role and
/// the database are. Row security fails a query instead of hiding rows.
///
/// No user's code runs with the connection's privileges. [CommandSessions] fixes what names mean, and
/// users' views are refused. Quorate runs all other code as its owner. In PostgreSQL, [TableReads]
/// does that for queries, and [OwnersCode] refuses the remaining cases.
public final class SqlClient implements AutoCloseable {
    public static final String APPLICATION = MigrationNames.APPLICATION;

    private static final String SETTINGS =
            """
            SET statement_timeout = 0; SET synchronize_seqscans = off; SET jit = off; SET idle_in_transaction_session_timeout = 0;
            SET row_security = off; SET default_transaction_read_only = off; SET quorate_migrate.maintenance = on;
            SET default_transaction_isolation = 'read committed';
            SET TimeZone = 'UTC'; SET IntervalStyle = postgres; SET extra_float_digits = 3; SET bytea_output = hex;
            SET lc_monetary = 'C'; SET client_min_messages = notice; SET quorate_migrate.code_as_owner = on;
            SELECT set_config(name, '0', false) FROM pg_settings WHERE name IN ('idle_session_timeout', 'transaction_timeout');
            SELECT set_config(name, 'leader', false) FROM pg_settings WHERE name = 'read_consistency'
            """;

    /// PostgreSQL has the setting from 15.8 and 16.4 on.
    private static final String RESTRICT_RELATIONS =
            "SELECT set_config(name, '%s', false) FROM pg_settings WHERE name = 'restrict_nonsystem_relation_kind'";

    private final Connection connection;

    /// Whether the server ends this session when the command stalls.
    private final boolean hasLease;

    private @Nullable CopyOut lastCopy;
    private boolean isQuorate;
    private boolean isInSnapshot;
    private boolean isInLongTransaction;

    private SqlClient(Connection connection, boolean hasLease) {
        this.hasLease = hasLease;
        this.connection = connection;
    }

    /// @param lockWaitMillis 0 for no limit. With one, the locks that the session holds also get a [LockLease]
    static SqlClient open(String url, Properties properties, int lockWaitMillis)
            throws SQLException {
        properties.setProperty("ApplicationName", APPLICATION);
        properties.putIfAbsent("tcpKeepAlive", "true");
        // Otherwise the driver itself would send a SET after the login.
        properties.putIfAbsent("assumeMinServerVersion", "15");
        // A user's function could replace a named statement, and no rollback would undo that.
        properties.setProperty("prepareThreshold", "0");
        // The server, not the driver, divides a text into statements.
        properties.setProperty(
                "preferQueryMode",
                properties.containsKey("replication") ? "simple" : "extendedForPrepared");
        Connection connection =
                CommandSessions.open(
                        () -> Connections.open(url, properties),
                        properties.getProperty("options", ""));
        SqlClient client = new SqlClient(connection, lockWaitMillis > 0);
        try {
            client.execute("SET lock_timeout = " + lockWaitMillis + "; " + SETTINGS);
            client.execute(RESTRICT_RELATIONS.formatted("view, foreign-table"));
            client.isQuorate = client.exists("SELECT 1 WHERE version() LIKE '%(Quorate %'");
            if (!client.isQuorate) {
                OwnersCode.requireNoEventTrigger(client);
            }
            if (client.hasLease) {
                client.execute(LockLease.OF_SESSION);
            }
            return client;
        } catch (SQLException failure) {
            client.close();
            throw failure;
        }
    }

    /// Returns the notices.
    public List<String> execute(String sql) throws SQLException {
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

    /// Runs a statement in a savepoint, and returns its error if [#isAboutStatement].
    public @Nullable SQLException attempt(String sql) throws SQLException {
        execute("SAVEPOINT attempt");
        try {
            execute(sql + "; RELEASE attempt");
            return null;
        } catch (SQLException failure) {
            if (!isAboutStatement(failure)) {
                throw failure;
            }
            execute("ROLLBACK TO attempt; RELEASE attempt");
            return failure;
        }
    }

    /// Begins a transaction that may idle without limit while the other side is read.
    public void beginLongTransaction() throws SQLException {
        execute("BEGIN; SET LOCAL idle_in_transaction_session_timeout = 0");
        isInLongTransaction = true;
    }

    public void commitLongTransaction() throws SQLException {
        isInLongTransaction = false;
        execute("COMMIT");
    }

    /// Begins to write as a subscription does: without triggers and foreign keys, and in the database's time zone. That takes a
    /// transaction of its own, unless a [long one][#beginLongTransaction] is open.
    public void beginAsSubscriber() throws SQLException {
        execute(
                (isInLongTransaction ? "" : "BEGIN; ")
                        + "SET LOCAL session_replication_role = replica");
        if (isQuorate() && exists(DefaultTimeZone.READS_FILES)) {
            execute("SELECT set_config('TimeZone', (" + DefaultTimeZone.OF_FILES + "), true)");
        }
        execute(
                "SELECT set_config('TimeZone', name, true) FROM ("
                        + DefaultTimeZone.OF_DATABASE
                        + ") zone (name)");
    }

    /// Commits the transaction of [#beginAsSubscriber]. A long transaction goes on, in the time zone in which rows are compared.
    public void endAsSubscriber() throws SQLException {
        execute(isInLongTransaction ? "SET LOCAL TimeZone = 'UTC'" : "COMMIT");
    }

    /// Takes a snapshot for the rest of the session. It may idle without limit, since it holds locks only from [#beforeRead] to [#afterRead].
    public void beginSnapshot() throws SQLException {
        // Quorate takes the snapshot at the first read of a relation.
        String read = isQuorate() ? "SELECT count(*) FROM pg_database" : "SELECT 1";
        execute(
                "BEGIN ISOLATION LEVEL REPEATABLE READ"
                        + (isQuorate ? ", READ ONLY" : "")
                        + "; SET LOCAL idle_in_transaction_session_timeout = 0; "
                        + read
                        + "; SAVEPOINT unlocked");
        isInSnapshot = true;
    }

    public void beforeRead() throws SQLException {
        if (isInSnapshot && hasLease) {
            execute(LockLease.OF_TRANSACTION);
        }
    }

    public void afterRead() throws SQLException {
        if (isInSnapshot && hasLease) {
            execute("ROLLBACK TO unlocked");
        }
    }

    /// Values as text, and NULL as the empty string.
    public List<List<String>> rows(String sql, Object... parameters) throws SQLException {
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

    public List<String> column(String sql, Object... parameters) throws SQLException {
        return rows(sql, parameters).stream().map(List::getFirst).toList();
    }

    public String value(String sql, Object... parameters) throws SQLException {
        return column(sql, parameters).getFirst();
    }

    public boolean exists(String sql, Object... parameters) throws SQLException {
        return !rows(sql + " LIMIT 1", parameters).isEmpty();
    }

    public boolean hasRelation(String quotedName) throws SQLException {
        return exists("SELECT 1 WHERE to_regclass(?) IS NOT NULL", quotedName);
    }

    /// The second column by the first.
    public Map<String, String> pairs(String sql, Object... parameters) throws SQLException {
        return rows(sql, parameters).stream()
                .collect(Collectors.toMap(List::getFirst, List::getLast));
    }

    public boolean isQuorate() {
        return isQuorate;
    }

    /// Lets statements use users' views, until a rollback or the end of the session. Only for
    /// statements that define objects, or that run the views as their owner.
    public void allowViews() throws SQLException {
        execute(RESTRICT_RELATIONS.formatted(""));
    }

    boolean isInTransaction() throws SQLException {
        return connection.unwrap(BaseConnection.class).getTransactionState()
                != TransactionState.IDLE;
    }

    CopyOut copyOut(String query) throws SQLException {
        CopyOut rows = copies().copyOut("COPY (" + query + ") TO STDOUT");
        lastCopy = rows;
        return rows;
    }

    /// Whether a [#copyOut] has rows left, so that the connection takes no other statement.
    boolean isCopying() {
        return lastCopy != null && lastCopy.isActive();
    }

    public boolean readsPasswords() throws SQLException {
        return exists(
                "SELECT 1 WHERE has_table_privilege('pg_authid', 'SELECT') AND has_table_privilege('pg_shadow', 'SELECT')");
    }

    /// Drops a slot if it exists.
    public void dropSlot(String name) throws SQLException {
        rows(
                "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = ?",
                name);
    }

    /// Streams a slot with the publication of the same name, and confirms nothing.
    public PGReplicationStream stream(String name) throws SQLException {
        return connection
                .unwrap(PGConnection.class)
                .getReplicationAPI()
                .replicationStream()
                .logical()
                .withSlotName(name)
                .withSlotOption("proto_version", 1)
                .withSlotOption("publication_names", name)
                .withAutomaticFlush(false)
                .start();
    }

    public byte[] bytes(String sql, Object... parameters) throws SQLException {
        try (PreparedStatement statement = prepare(sql, parameters);
                ResultSet result = statement.executeQuery()) {
            result.next();
            return result.getBytes(1);
        }
    }

    public CopyManager copies() throws SQLException {
        return connection.unwrap(PGConnection.class).getCopyAPI();
    }

    private PreparedStatement prepare(String sql, Object... parameters) throws SQLException {
        PreparedStatement statement = connection.prepareStatement(sql);
        for (int i = 0; i < parameters.length; i++) {
            statement.setObject(i + 1, parameters[i]);
        }
        return statement;
    }

    public static String identifier(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }

    public static String identifiers(List<String> names) {
        return names.stream().map(SqlClient::identifier).collect(Collectors.joining(", "));
    }

    public static String literal(String text) {
        return "'" + text.replace("'", "''") + "'";
    }

    /// Whether an SQLSTATE stands for a lost connection, a conflict, an object in use or an unavailable server.
    public static boolean isTransient(@Nullable String sqlState) {
        return sqlState != null && sqlState.matches("0800[01367]|25P03|40...|55006|57P0.");
    }

    /// False for a transient error, and for one of the server's resources or operator.
    public static boolean isAboutStatement(SQLException failure) {
        String sqlState = failure.getSQLState();
        return sqlState != null && !isTransient(sqlState) && !sqlState.matches("5[378]...");
    }

    /// Without the detail and the context, which may quote rows.
    public static String messageOf(SQLException failure) {
        ServerErrorMessage sent =
                failure instanceof PSQLException error ? error.getServerErrorMessage() : null;
        return String.valueOf(sent == null ? failure.getMessage() : sent.getMessage());
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
