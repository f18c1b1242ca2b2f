package io.quorate.server.migrate;

import io.quorate.server.migrate.side.DatabaseSetting;
import io.quorate.server.migrate.side.OwnersCode;
import io.quorate.server.migrate.side.SchemaGuard;
import io.quorate.server.migrate.side.SourceTable;
import io.quorate.server.migrate.side.SqlClient;
import io.quorate.server.migrate.side.StreamProbe;
import io.quorate.server.migrate.side.SubscriberConnection;
import io.quorate.server.migrate.side.TableReads;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/// The way back: a subscription by which the source follows the target after the move. It is created disabled while both sides are
/// equal, before the move commits, so its slot has every write of the application.
record ReverseStream(Move move) {
    /// The SQLSTATE by which PostgreSQL refuses a connection that has used no password.
    private static final String NO_PASSWORD = "2F003";

    /// The SQLSTATE by which the target refuses to publish a table that is confined to some zones.
    private static final String NOT_IN_STATE = "55000";

    private static final Pattern NEEDS_WRITES =
            Pattern.compile("target_session_attrs\\s*=\\s*'?(?:read-write|primary)");

    private static final String MAY_SUBSCRIBE =
            "SELECT 1 FROM pg_roles WHERE (rolname = current_user AND rolsuper) OR (rolname IN ('pg_create_subscription', 'rds_superuser') AND pg_has_role(oid, 'USAGE'))";

    private static final String TRIGGERS =
            SourceTable.RELATIONS
                    + "SELECT format('%I on %s', tgname, name) FROM relation r JOIN pg_trigger ON tgrelid = r.oid WHERE tgenabled IN ('A', 'R')";

    private static final String EXHAUSTED_SETTINGS =
            """
            SELECT name FROM pg_settings WHERE name IN ('max_logical_replication_workers', 'max_active_replication_origins')
                AND setting::int <= (SELECT count(pid) FROM pg_stat_subscription)
            """;

    /// Begins a query with `change`: each table with each kind of change.
    private static final String CHANGES =
            SourceTable.RELATIONS
                    + ", change AS (SELECT r.*, verb FROM relation r, unnest(ARRAY['INSERT', 'UPDATE', 'DELETE', 'TRUNCATE']) verb WHERE relkind = 'r') ";

    /// The changes that the user cannot apply.
    private static final String FORBIDDEN_CHANGES =
            CHANGES
                    + "SELECT nspname, relname, verb, name FROM change WHERE row_security_active(oid) OR NOT has_table_privilege(oid, verb)";

    /// The changes that some role may make.
    private static final String GRANTED_CHANGES =
            CHANGES
                    + "SELECT nspname, relname, verb FROM change WHERE relacl IS NULL OR verb IN (SELECT privilege_type FROM aclexplode(CASE WHEN cardinality(relacl) > 0 THEN relacl END))";

    /// From version 16 on, PostgreSQL applies a change as the table's owner. These are the tables for which that fails.
    private static final String CLOSED_TO_OWNER =
            CHANGES
                    + """
                    SELECT DISTINCT name FROM change WHERE (relrowsecurity AND relforcerowsecurity)
                        OR NOT pg_has_role(relowner, 'SET') OR NOT has_table_privilege(relowner, oid, verb) ORDER BY name
                    """;

    Replication replication() {
        return new Replication(move.backward(), name());
    }

    /// Returns what would keep the stream from working. It changes neither side.
    ///
    /// @param to the new database, or the source itself until that exists
    static List<String> obstacles(
            SqlClient from, SqlClient to, SubscriberConnection connection, Consent consent)
            throws SQLException {
        List<String> obstacles = new ArrayList<>();
        if (!from.exists(MAY_SUBSCRIBE)) {
            obstacles.add("the source's user must be allowed to create subscriptions");
        } else {
            SQLException failure = connection.tryFrom(from);
            if (failure != null) {
                obstacles.add(cannotSubscribe(failure));
            }
        }
        if (NEEDS_WRITES.matcher(connection.text()).find()) {
            obstacles.add(
                    "`revert` makes the target read-only, so leave target_session_attrs out of --reverse");
        }
        from.execute("BEGIN");
        SQLException refusal = from.attempt("SET LOCAL session_replication_role = replica");
        from.execute("COMMIT");
        if (refusal != null) {
            obstacles.add(
                    "the source's user must be allowed to set session_replication_role, as `revert` does");
        }
        for (String setting : from.column(EXHAUSTED_SETTINGS)) {
            obstacles.add("the source has no room for a subscription; raise " + setting);
        }
        for (String trigger : from.column(TRIGGERS)) {
            obstacles.add(
                    "the stream would fire the source's trigger %s; make it an ordinary one with ALTER TABLE ... ENABLE TRIGGER"
                            .formatted(trigger));
        }
        if (new DatabaseSetting("role").read(from, from.value("SELECT current_database()"))
                != null) {
            obstacles.add(
                    "the stream would write as the role that the source's database sets; run ALTER DATABASE ... RESET role");
        }
        if (writesAsUser(from)) {
            obstacles.addAll(writersObstacles(from, consent));
        }
        List<List<String>> forbidden = from.rows(FORBIDDEN_CHANGES);
        Set<List<String>> granted =
                forbidden.isEmpty() ? Set.of() : Set.copyOf(to.rows(GRANTED_CHANGES));
        for (List<String> change : forbidden) {
            if (granted.contains(change.subList(0, 3))) {
                obstacles.add(
                        "the source's user must be allowed to %s all rows of %s"
                                .formatted(change.get(2), change.get(3)));
            }
        }
        return obstacles;
    }

    private static boolean writesAsUser(SqlClient from) throws SQLException {
        return !from.isQuorate() && (!appliesAsOwners(from) || from.exists(CLOSED_TO_OWNER));
    }

    /// Returns the ways in which a weaker role could use a stream that writes as the source's user.
    private static List<String> writersObstacles(SqlClient from, Consent consent)
            throws SQLException {
        List<String> obstacles = new ArrayList<>(OwnersCode.inWrites(from));
        SchemaGuard trial = new SchemaGuard(from, "quorate_migrate_trial");
        if (!consent.acceptsWiderAccess() && trial.isNeeded() && !trial.isPossible()) {
            obstacles.add(
                    "the stream would write as the source's user, who cannot create the event trigger that keeps the tables' owners from adding code to it; use a superuser, or pass --accept-wider-access");
        }
        return obstacles;
    }

    private static String cannotSubscribe(SQLException failure) {
        return "the source cannot subscribe to the target: "
                + SqlClient.messageOf(failure)
                + (NO_PASSWORD.equals(failure.getSQLState())
                        ? "; give the target's user a password, which PostgreSQL demands unless the source's user is a superuser"
                        : "; pass --reverse a connection string by which the source reaches it");
    }

    /// Drops what an interrupted step has left of the stream, and fails if a new one would not work.
    void check(String connectionString) throws SQLException {
        drop();
        List<String> obstacles =
                obstacles(
                        move.from(),
                        move.to(),
                        new SubscriberConnection(connectionString),
                        move.consent());
        if (!obstacles.isEmpty()) {
            throw new IllegalStateException(
                    "--reverse would fail:\n" + String.join("\n", obstacles));
        }
    }

    /// Sends a change through a stream without the application's tables, and drops that stream.
    void rehearse(String connectionString) throws SQLException {
        check(connectionString);
        subscribe(connectionString, List.of());
        try {
            if (!probe().send()) {
                throw new IllegalStateException(
                        "--reverse would fail: no change arrives in the source; see the log of PostgreSQL");
            }
        } finally {
            drop();
        }
        move.out().accept("A change has arrived through a trial of the reverse stream");
    }

    /// Returns the statements that must commit with the move. They give a replica identity to the tables that are published without one.
    List<String> prepare(String connectionString) throws SQLException {
        List<SourceTable> tables = new ArrayList<>();
        List<String> statements = new ArrayList<>();
        for (SourceTable table : SourceTable.shared(move.to(), move.from())) {
            if (table.needsFullIdentity() && hasEquality(table)) {
                move.out().accept(table.name() + " gets REPLICA IDENTITY FULL in the target");
                statements.add("ALTER TABLE ONLY " + table.sqlName() + " REPLICA IDENTITY FULL");
                tables.add(table.withFullIdentity());
            } else {
                tables.add(table);
                if (table.streaming() != SourceTable.Streaming.ALL) {
                    move.out()
                            .accept(
                                    "WARNING: "
                                            + table.name()
                                            + (table.isLogged()
                                                    ? " has no usable replica identity"
                                                    : " is unlogged")
                                            + ", so the source's rows are current only after `quorate migrate revert`");
                }
            }
        }
        subscribe(connectionString, tables);
        return statements;
    }

    private void subscribe(String connectionString, List<SourceTable> tables) throws SQLException {
        try {
            replication().create(connectionString, tables, "enabled = false, copy_data = false");
        } catch (SQLException failure) {
            // A wrong address looks like an outage, and repeating the step would only lengthen the
            // stop.
            drop();
            throw new IllegalStateException(
                    NOT_IN_STATE.equals(failure.getSQLState())
                            ? "--reverse would fail: " + SqlClient.messageOf(failure)
                            : cannotSubscribe(failure),
                    failure);
        }
    }

    /// PostgreSQL finds a row by all its columns only if their types can be compared.
    private boolean hasEquality(SourceTable table) throws SQLException {
        String query = "SELECT DISTINCT * FROM ONLY " + table.sqlName() + " LIMIT 0";
        try {
            TableReads.run(move.from(), List.of(table.sqlName()), query, move.from()::rows);
            return true;
        } catch (SQLException failure) {
            if (!SqlClient.isAboutStatement(failure)) {
                throw failure;
            }
            return false;
        }
    }

    /// Enables the stream, and fails unless a change arrives through it. Does nothing unless it was prepared.
    void start() throws SQLException {
        if (!replication().exists()) {
            return;
        }
        chooseWriter();
        if (!probe().send()) {
            throw new IllegalStateException(
                    """
                    the move has finished, but no change arrives through the reverse stream; see the log of PostgreSQL
                    The application can use %s. Remove the cause and repeat this command, or run `quorate migrate revert` or `quorate migrate detach`.\
                    """
                            .formatted(move.target().database()));
        }
        move.out()
                .accept(
                        "The source follows the target, until `quorate migrate detach` or `quorate migrate revert`");
    }

    /// Whether [#start] has begun, and no change has been seen to arrive.
    boolean isUnconfirmed() throws SQLException {
        return replication().exists() && probe().isPending();
    }

    /// Lets the stream write as the source's user if a table's owner cannot. That is not the default, because the owners' code
    /// would run with that user's rights.
    private void chooseWriter() throws SQLException {
        SqlClient from = move.from();
        if (!writesAsUser(from)) {
            return;
        }
        keepOwnersCodeOut();
        if (appliesAsOwners(from)) {
            from.execute("ALTER SUBSCRIPTION " + name() + " SET (run_as_owner = true)");
            move.out()
                    .accept(
                            "The reverse stream writes as the source's user, because it cannot write as the owner of "
                                    + from.value(CLOSED_TO_OWNER));
        }
    }

    /// Raises the guard, and then looks for the code that was added since [#check].
    private void keepOwnersCodeOut() throws SQLException {
        SchemaGuard guard = guard();
        if (!guard.isNeeded()) {
            return;
        }
        if (guard.isPossible()) {
            guard.create();
            new OtherSessions(move.forward(), move.state().name()).end();
            move.out()
                    .accept("Only the source's user can change its schema while the stream exists");
        } else {
            move.out()
                    .accept(
                            "WARNING: code that an owner adds to a table of the source will run as the source's user; keep the owners out until you detach");
        }
        List<String> obstacles = writersObstacles(move.from(), move.consent());
        if (!obstacles.isEmpty()) {
            throw new IllegalStateException(
                    "the move has finished, but the reverse stream was not started:\n"
                            + String.join("\n", obstacles)
                            + "\nRemove the cause and repeat this command, or run `quorate migrate detach`.");
        }
    }

    private static boolean appliesAsOwners(SqlClient postgres) throws SQLException {
        return Integer.parseInt(postgres.value("SHOW server_version_num")) >= 160_000;
    }

    void drop() throws SQLException {
        Replication replication = replication();
        if (replication.isPublished()) {
            if (!replication.isRunning()) {
                // The source may be unable to connect, as it would to drop the slot.
                replication.unsubscribe();
            }
            probe().drop();
            replication.drop();
        }
        if (!replication.exists()) {
            guard().drop();
        }
    }

    private SchemaGuard guard() {
        return new SchemaGuard(move.from(), move.state().name());
    }

    private StreamProbe probe() {
        return new StreamProbe(move.tasks(), move.to(), move.from(), name());
    }

    private String name() {
        return move.state().name() + "_back";
    }
}
