package io.quorate.server.migrate;

import io.quorate.server.migrate.side.SourceTable;
import io.quorate.server.migrate.side.SqlClient;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/// The way back: a subscription by which the source follows the target after the move. It is created disabled while both sides are
/// equal, before the move commits, so its slot has every write of the application.
record ReverseStream(Move move) {
    private static final String TRIGGERS =
            "SELECT format('%I on %s', tgname, tgrelid::regclass) FROM pg_trigger WHERE tgenabled IN ('A', 'R')";

    Replication replication() {
        return new Replication(move.backward(), move.state().name() + "_back");
    }

    void check() throws SQLException {
        if (!move.from()
                .exists(
                        "SELECT 1 FROM pg_roles WHERE (rolname = current_user AND rolsuper) OR (rolname IN ('pg_create_subscription', 'rds_superuser') AND pg_has_role(oid, 'USAGE'))")) {
            throw new IllegalStateException(
                    "--reverse needs a user of the source who may create subscriptions");
        }
        move.from().execute("BEGIN");
        SQLException refusal = move.from().attempt("SET LOCAL session_replication_role = replica");
        move.from().execute("COMMIT");
        if (refusal != null) {
            throw new IllegalStateException(
                    "--reverse needs a user of the source who may set session_replication_role, as `revert` does",
                    refusal);
        }
        List<String> triggers = move.from().column(TRIGGERS);
        if (!triggers.isEmpty()) {
            throw new IllegalStateException(
                    "the reverse stream would fire these triggers of the source: "
                            + String.join(", ", triggers)
                            + "\nMake them ordinary triggers with ALTER TABLE ... ENABLE TRIGGER.");
        }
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
                                            + " has no usable replica identity, so the source's rows are current only after `quorate migrate revert`");
                }
            }
        }
        try {
            replication().create(connectionString, tables, "enabled = false, copy_data = false");
        } catch (SQLException failure) {
            // A wrong address looks like an outage, and repeating the step would only lengthen the
            // stop.
            drop();
            throw new IllegalStateException(
                    "the source cannot subscribe to the target: "
                            + SqlClient.messageOf(failure)
                            + "\nPass --reverse a connection string by which the source reaches it.",
                    failure);
        }
        return statements;
    }

    /// PostgreSQL finds a row by all its columns only if their types can be compared.
    private boolean hasEquality(SourceTable table) throws SQLException {
        move.from().execute("BEGIN");
        SQLException failure =
                move.from().attempt("SELECT DISTINCT * FROM ONLY " + table.sqlName() + " LIMIT 0");
        move.from().execute("COMMIT");
        return failure == null;
    }

    /// Does nothing unless it was prepared.
    void start() throws SQLException {
        if (replication().exists()) {
            replication().setEnabled(true);
            move.out()
                    .accept(
                            "The source follows the target, until `quorate migrate detach` or `quorate migrate revert`");
        }
    }

    void drop() throws SQLException {
        if (replication().isPublished()) {
            replication().drop();
        }
    }
}
