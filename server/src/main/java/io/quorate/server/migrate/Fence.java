package io.quorate.server.migrate;

import io.quorate.server.migrate.side.DatabaseSetting;
import io.quorate.server.migrate.side.OwnersCode;
import io.quorate.server.migrate.side.SourceTable;
import io.quorate.server.migrate.side.SqlClient;
import io.quorate.sql.internal.replication.MigrationNames;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Makes the database that a switch leaves refuse writes. Subscriptions and the commands still write
/// there, so the way back stays open.
///
/// | Writer | PostgreSQL | Quorate |
/// |---|---|---|
/// | A new session | `default_transaction_read_only` | The guard of a standby |
/// | A session that overrides the default | A statement trigger on each table | The guard |
/// | An open session, such as one that waits for the locks | It is ended under the locks | The same |
///
/// The fence has a record: the comment of its schema in PostgreSQL, and the standby's setting in
/// Quorate. The record commits together with the read-only default, so a fence that was raised
/// in part can be lifted or completed.
///
/// @param sides the fence is in their source
/// @param migration the [MigrationState#name] of the migration that raises the fence
record Fence(Direction sides, String migration) {
    private static final String NAME = MigrationNames.FENCE;
    private static final String NO_DEFAULT = "-";

    private static final String CREATE_FUNCTION =
            """
            CREATE SCHEMA %1$s; CREATE FUNCTION %1$s.refuse() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN
                RAISE read_only_sql_transaction USING MESSAGE = 'cannot write to a database that is read-only since a switch',
                    HINT = 'Connect to the database that has taken over.';
            END$$
            """
                    .formatted(NAME);

    /// Any role with CREATE on the database can make a schema of this name, but then owns it.
    private static final String COMMENT =
            """
            SELECT obj_description(n.oid, 'pg_namespace') FROM pg_namespace n, pg_database
            WHERE nspname = ? AND datname = current_database() AND pg_has_role(nspowner, datdba, 'USAGE')
            """;

    /// Lists the tables without the trigger. A statement fires only the triggers of the table that
    /// it names, so partitioned tables need theirs too.
    private static final String OPEN_TABLES =
            SourceTable.RELATIONS
                    + """
                    SELECT name FROM relation r WHERE relkind IN ('r', 'p')
                        AND NOT EXISTS (SELECT FROM pg_trigger JOIN pg_proc p ON p.oid = tgfoid JOIN pg_namespace n ON n.oid = pronamespace
                            WHERE tgrelid = r.oid AND n.nspname = '%s' AND tgenabled = 'O')
                    """
                            .formatted(NAME);

    /// Finds the fence's function unless a weaker role can change it. A trigger runs with the
    /// writer's privileges, so no table may get such a role's function.
    private static final String TRUSTED_FUNCTION =
            """
            SELECT 1 FROM pg_proc JOIN pg_namespace n ON n.oid = pronamespace
            WHERE nspname = '%s' AND proname = 'refuse' AND pronargs = 0 AND NOT (%s OR %s)
            """
                    .formatted(
                            NAME, OwnersCode.isWeaker("nspowner"), OwnersCode.isWeaker("proowner"));

    private static final String FOREIGN_FUNCTION =
            "the function %1$s.refuse() is missing, or a weaker role can change it; drop the schema %1$s with CASCADE"
                    .formatted(NAME);

    /// @param migration the migration that raised the fence
    /// @param earlierDefault the database's own `default_transaction_read_only`, or [#NO_DEFAULT]
    private record Mark(String migration, String earlierDefault) {
        static @Nullable Mark parse(String text) {
            String[] words = text.split(" ", -1);
            return words.length == 3 && words[0].equals(NAME) ? new Mark(words[1], words[2]) : null;
        }

        String text() {
            return String.join(" ", NAME, migration, earlierDefault);
        }

        void restoreDefault(SqlClient client, String database) throws SQLException {
            if (earlierDefault.equals(NO_DEFAULT)) {
                DatabaseSetting.READ_ONLY.reset(client, database);
            } else {
                DatabaseSetting.READ_ONLY.write(client, database, earlierDefault);
            }
        }
    }

    /// Returns what would prevent [#raise]. It changes nothing.
    static List<String> obstacles(SqlClient side) throws SQLException {
        List<String> obstacles = new ArrayList<>();
        if (side.isQuorate()) {
            if (!side.exists("SELECT 1 FROM pg_roles WHERE rolname = session_user AND rolsuper")) {
                obstacles.add("the user of a Quorate source must be a superuser");
            }
            if (markOf(side) == null && isGuarded(side)) {
                obstacles.add("the source is a standby itself; promote or detach it first");
            }
            return obstacles;
        }
        List<String> statements =
                new ArrayList<>(List.of(DatabaseSetting.READ_ONLY.assignment(nameOf(side), "on")));
        if (markOf(side) == null) {
            statements.add(CREATE_FUNCTION);
        } else if (side.exists(OPEN_TABLES) && !side.exists(TRUSTED_FUNCTION)) {
            obstacles.add(FOREIGN_FUNCTION);
        }
        for (String statement : statements) {
            side.execute("BEGIN");
            SQLException failure = side.attempt(statement);
            side.execute("ROLLBACK");
            if (failure != null) {
                obstacles.add("the source answers: " + SqlClient.messageOf(failure));
            }
        }
        side.column(OPEN_TABLES + " AND NOT has_table_privilege(r.oid, 'TRIGGER')")
                .forEach(table -> obstacles.add("the source's user needs TRIGGER on " + table));
        obstacles.addAll(OtherSessions.obstacles(side));
        return obstacles;
    }

    /// Gives a new copy of a fenced database the default that its source had before the fence.
    static void omitFromCopy(SqlClient source, SqlClient cluster, String copy) throws SQLException {
        Mark mark = markOf(source);
        if (mark != null) {
            mark.restoreDefault(cluster, copy);
        }
    }

    /// Whether the database has the fence of any migration, even in part.
    boolean exists() throws SQLException {
        return markOf(sides.source()) != null;
    }

    /// Whether the database has the fence of this migration, even in part.
    boolean isOwn() throws SQLException {
        Mark mark = markOf(sides.source());
        return mark != null && mark.migration.equals(migration);
    }

    /// Whether all parts of the fence are in place.
    boolean holds() throws SQLException {
        SqlClient side = sides.source();
        return exists()
                && isReadOnly(side)
                && (side.isQuorate() ? isGuarded(side) : !side.exists(OPEN_TABLES));
    }

    /// Raises or completes the fence, releases the locks, and fails unless the fence holds and the
    /// source is as it was compared.
    void raise(SourceLock lock) throws SQLException {
        SqlClient side = sides.source();
        lock.keep();
        sides.out().accept("Making the source read-only, and ending its other sessions");
        commitMark(side);
        new OtherSessions(sides, migration).end();
        if (!side.isQuorate()) {
            List<String> tables = side.column(OPEN_TABLES);
            if (!tables.isEmpty() && !side.exists(TRUSTED_FUNCTION)) {
                throw new IllegalStateException(FOREIGN_FUNCTION);
            }
            // Only the holder of the share locks can get the lock that a new trigger needs. The
            // triggers commit as the locks end, so they also stop a writer that has just queued.
            for (String table : tables) {
                lock.holder()
                        .execute(
                                "CREATE OR REPLACE TRIGGER %1$s BEFORE INSERT OR UPDATE OR DELETE OR TRUNCATE ON %2$s EXECUTE FUNCTION %1$s.refuse()"
                                        .formatted(NAME, table));
            }
        }
        lock.release();
        if (!holds()) {
            throw new IllegalStateException(
                    "the source still accepts writes, because another session has added a table or changed the database\nRepeat this command.");
        }
        sides.out().accept("The source refuses writes");
    }

    /// The record of another migration stays, so that a failure of this one does not lift its fence.
    private void commitMark(SqlClient side) throws SQLException {
        String database = nameOf(side);
        boolean isNew = !exists();
        String earlier = DatabaseSetting.READ_ONLY.read(side, database);
        String mark = new Mark(migration, Objects.requireNonNullElse(earlier, NO_DEFAULT)).text();
        List<String> statements = new ArrayList<>();
        if (isNew && side.isQuorate()) {
            statements.add(DatabaseSetting.STANDBY.assignment(database, mark));
        } else if (isNew) {
            statements.add(CREATE_FUNCTION);
            statements.add("COMMENT ON SCHEMA " + NAME + " IS " + SqlClient.literal(mark));
        }
        statements.add(DatabaseSetting.READ_ONLY.assignment(database, "on"));
        // The statements of one text are one transaction.
        side.execute(String.join("; ", statements));
    }

    /// Lifts the fence if this migration has raised it. For a switch that has not taken place.
    void withdraw() throws SQLException {
        if (isOwn()) {
            lift();
        }
    }

    /// Like [#withdraw], for a switch that has just failed under the lock.
    void withdrawAfter(Exception failure, SourceLock lock) {
        try {
            lock.holder().close();
            withdraw();
        } catch (SQLException | IllegalStateException another) {
            failure.addSuppressed(another);
            sides.out()
                    .accept(
                            "WARNING: the source may refuse writes until you repeat this command or run `quorate migrate detach`");
        }
    }

    /// Fails unless the user has the rights for [#lift].
    void requireLiftable() throws SQLException {
        if (exists()
                && !sides.source()
                        .exists(
                                """
                                SELECT 1 FROM pg_database WHERE datname = current_database() AND pg_has_role(datdba, 'USAGE')
                                    AND NOT EXISTS (SELECT FROM pg_namespace WHERE nspname = ? AND NOT pg_has_role(nspowner, 'USAGE'))
                                """,
                                NAME)) {
            throw new IllegalStateException(
                    "the source's user must own the database and its schema %s, to let it accept writes again"
                            .formatted(NAME));
        }
    }

    /// Lets the database accept writes, if it has a fence.
    void lift() throws SQLException {
        SqlClient side = sides.source();
        Mark mark = markOf(side);
        if (mark == null) {
            return;
        }
        boolean isQuorate = side.isQuorate();
        sides.out().accept("Lifting the fence in " + (isQuorate ? "Quorate" : "PostgreSQL"));
        String database = nameOf(side);
        OtherSessions sessions = new OtherSessions(sides, migration);
        // Dropping a trigger waits for the table's readers.
        sessions.end();
        side.execute("BEGIN");
        if (isQuorate) {
            DatabaseSetting.STANDBY.reset(side, database);
        } else {
            side.execute("DROP SCHEMA " + NAME + " CASCADE");
        }
        mark.restoreDefault(side, database);
        side.execute("COMMIT");
        // A session keeps the read-only default with which it began.
        sessions.end();
    }

    private static @Nullable Mark markOf(SqlClient side) throws SQLException {
        if (!side.isQuorate()) {
            return Mark.parse(String.join("", side.column(COMMENT, NAME)));
        }
        // Without the default, the setting has no effect: an operator has lifted the fence.
        String recorded = DatabaseSetting.STANDBY.read(side, nameOf(side));
        return recorded != null && isReadOnly(side) ? Mark.parse(recorded) : null;
    }

    private static boolean isReadOnly(SqlClient side) throws SQLException {
        return "on".equals(DatabaseSetting.READ_ONLY.read(side, nameOf(side)));
    }

    private static boolean isGuarded(SqlClient quorate) throws SQLException {
        return quorate.value("SHOW in_hot_standby").equals("on");
    }

    private static String nameOf(SqlClient side) throws SQLException {
        return side.value("SELECT current_database()");
    }
}
