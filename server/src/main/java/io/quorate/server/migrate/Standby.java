package io.quorate.server.migrate;

import io.quorate.server.migrate.rows.ChangeTracker;
import io.quorate.server.migrate.side.DatabaseSetting;
import io.quorate.server.migrate.side.OlderLocales;
import io.quorate.server.migrate.side.SourceTable;
import io.quorate.server.migrate.side.SqlClient;
import io.quorate.server.migrate.side.Target;
import io.quorate.sql.internal.replication.SchemaOutline;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/// A standby is a migration that stays unfinished. Its database is read-only, its nodes watch the primary's schema, and it keeps what
/// it needs to finish without the primary.
public final class Standby {
    /// The tables whose rows may be older than the stream's position.
    private static final String UNCOPIED =
            SourceTable.RELATIONS
                    + "SELECT name FROM relation WHERE relkind = 'r' AND oid NOT IN (SELECT srrelid FROM pg_subscription_rel WHERE srsubstate = 'r')";

    private Standby() {}

    /// Lets all changes of tables without a key be streamed, since a lost primary cannot be copied from.
    static void addIdentities(Move move) throws SQLException {
        for (SqlClient side : List.of(move.to(), move.from())) {
            for (SourceTable table : SourceTable.all(side)) {
                if (table.needsFullIdentity()) {
                    side.execute(
                            "BEGIN; SET LOCAL lock_timeout = '5s'; ALTER TABLE ONLY "
                                    + table.sqlName()
                                    + " REPLICA IDENTITY FULL; COMMIT");
                    move.out()
                            .accept(
                                    "%s has no key, and gets REPLICA IDENTITY FULL on the %s"
                                            .formatted(
                                                    table.name(),
                                                    side == move.to() ? "standby" : "primary"));
                }
            }
        }
    }

    /// Requires equal definitions, and records the primary's, against which the nodes check from then on.
    static LastStatements record(Move move) throws SQLException, IOException, InterruptedException {
        // It is read first, so that a change during the comparison shows later.
        SchemaOutline outline = new SchemaOutline();
        move.from()
                .rows(SchemaOutline.query(SqlClient.literal(move.state().name())))
                .forEach(row -> outline.add(row.get(0), row.get(1)));
        LastStatements last =
                LastStatements.of(Definitions.strict(move).requireEqual(), move.forward());
        Set<String> unstreamed = new TreeSet<>(incompleteTables(move.from()));
        unstreamed.removeAll(move.consent().rows());
        SqlClient to = move.to();
        to.execute("BEGIN");
        last.store(to, move.state().name());
        DatabaseSetting.STANDBY.write(
                to,
                move.target().database(),
                move.state().name()
                        + " "
                        + outline.hashes(unstreamed, move.source().exclusions().names()));
        DatabaseSetting.READ_ONLY.write(to, move.target().database(), "on");
        to.execute("COMMIT");
        OlderLocales.of(move.from())
                .differencesFrom(OlderLocales.of(to))
                .forEach(object ->
                        move.out()
                                .accept(
                                        "WARNING: "
                                                + object
                                                + " sorts differently or has other character classes than on the primary; detach and drop the standby, and create it again"));
        incompleteTables(move.from())
                .forEach(table ->
                        move.out()
                                .accept(
                                        "WARNING: "
                                                + table
                                                + " is not streamed completely; it must be logged and have a primary key"));
        return last;
    }

    static void makeWritable(SqlClient target, String database) throws SQLException {
        DatabaseSetting.STANDBY.reset(target, database);
        DatabaseSetting.READ_ONLY.reset(target, database);
    }

    /// Promotes without contacting the primary, and reports what is missing. It can be repeated until it has committed.
    public static void promoteAlone(Target target, Consumer<String> lines) throws SQLException {
        Consumer<String> out = Migration.printable(lines);
        String database = target.database();
        try (SqlClient to = target.connect(database)) {
            Migration.lock(to);
            MigrationState state = MigrationState.read(to, database);
            if (state == null || !state.isStandby(to, database)) {
                throw new IllegalStateException(database + " is not a standby");
            }
            String name = state.name();
            to.execute("ALTER SUBSCRIPTION " + name + " DISABLE");
            ChangeTracker.drop(to, name);
            Consumer<String> missing = what -> out.accept("NOT BROUGHT: " + what);
            reportGaps(to, name, missing);
            Sequences.addMargin(to, out);
            LastStatements last = LastStatements.stored(to, name);
            last.refreshViews(to, out);

            to.execute("BEGIN");
            last.completeSchema(to, _ -> true, out);
            makeWritable(to, database);
            new MigrationState(name, state.schemaDigest(), true).write(to, database);
            to.execute(
                    "ALTER SUBSCRIPTION %1$s SET (slot_name = NONE); DROP SUBSCRIPTION %1$s; COMMIT"
                            .formatted(name));
            out.accept(
                    "If the primary returns, keep its clients out, and run there: SELECT pg_drop_replication_slot('%1$s'); DROP PUBLICATION %1$s, %1$s_inserts"
                            .formatted(name));
            out.accept("Promoted. Connect the application to " + database + ".");
        }
    }

    private static void reportGaps(SqlClient to, String name, Consumer<String> missing)
            throws SQLException {
        List<String> status =
                to.rows(
                                "SELECT date_trunc('second', now() - lag_seconds * interval '1 s'), '; the last error was: ' || error_message, unfollowed FROM quorate_internal.subscriptions WHERE name = ?",
                                name)
                        .getFirst();
        missing.accept("transactions that committed after " + status.get(0) + status.get(1));
        if (!status.get(2).isEmpty()) {
            missing.accept("changes on the primary: " + status.get(2));
        }
        Set<String> tables = new TreeSet<>(to.column(UNCOPIED));
        tables.addAll(incompleteTables(to));
        tables.forEach(table ->
                missing.accept("rows of " + table + ", which was not streamed completely"));
        missing.accept(
                "any change of large objects or passwords since the last `quorate standby create`");
    }

    private static List<String> incompleteTables(SqlClient side) throws SQLException {
        return SourceTable.all(side).stream()
                .filter(table -> table.streaming() != SourceTable.Streaming.ALL)
                .map(SourceTable::name)
                .toList();
    }
}
