package io.quorate.server.migrate;

import io.quorate.common.env.Tasks;
import io.quorate.server.migrate.SourceTable.Streaming;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Consumer;

/// The subscription of a migration, with its slot and its two publications: one of all changes, and one without updates
/// and deletes.
final class Replication {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final int POLLS_PER_REPORT = 40;

    /// An error ends the wait only if it outlasts the subscription's next attempt.
    private static final int STUCK_POLLS_MAX = 40;

    private final Tasks tasks;
    private final String name;
    private final String inserts;
    private final boolean isVerified;
    private final SqlClient source;
    private final SqlClient target;
    private final Consumer<String> out;

    Replication(
            Tasks tasks,
            MigrationState state,
            SqlClient source,
            SqlClient target,
            Consumer<String> out) {
        this.tasks = tasks;
        this.name = state.name();
        this.inserts = name + "_inserts";
        this.isVerified = state.isVerified();
        this.source = source;
        this.target = target;
        this.out = out;
    }

    boolean exists() throws SQLException {
        return target.exists("SELECT 1 FROM pg_subscription WHERE subname = ?", name);
    }

    /// Whether the tables were equal and the stream has stopped. DROP SUBSCRIPTION disables it before it drops the slot.
    boolean isFinished() throws SQLException {
        return isVerified
                && !target.exists(
                        "SELECT 1 FROM pg_subscription WHERE subname = ? AND subenabled", name);
    }

    boolean isPublished() throws SQLException {
        return source.exists("SELECT 1 FROM pg_publication WHERE pubname = ?", name);
    }

    /// Replaces what an interrupted attempt left in the source.
    void create(String connectionString) throws SQLException {
        List<SourceTable> tables = new ArrayList<>();
        for (SourceTable table : SourceTable.all(source)) {
            if (target.hasRelation(table.name())) {
                if (target.exists("SELECT 1 FROM ONLY " + table.name())) {
                    throw new IllegalStateException(
                            table.name()
                                    + " has rows in the target; drop that database to start again");
                }
                tables.add(table);
            }
        }
        drop();
        publish(name, tables, Streaming.ALL, "insert, update, delete, truncate");
        publish(inserts, tables, Streaming.INSERTS, "insert, truncate");
        out.accept(
                "Creating the subscription "
                        + name
                        + ", which waits for the source's open transactions");
        target.execute(
                "CREATE SUBSCRIPTION %s CONNECTION %s PUBLICATION %s, %s"
                        .formatted(name, SqlClient.literal(connectionString), name, inserts));
    }

    private void publish(
            String publication, List<SourceTable> tables, Streaming streaming, String changes)
            throws SQLException {
        StringJoiner members = new StringJoiner(", ", "FOR TABLE ", "").setEmptyValue("");
        tables.stream()
                .filter(table -> table.streaming() == streaming)
                .forEach(table -> members.add("ONLY " + table.name()));
        source.execute(
                "CREATE PUBLICATION %s %s WITH (publish = '%s')"
                        .formatted(publication, members, changes));
    }

    /// The tables of which every change is streamed.
    Set<String> completeTables() throws SQLException {
        return Set.copyOf(
                source.column(
                        "SELECT format('%I.%I', schemaname, tablename) FROM pg_publication_tables WHERE pubname = ?",
                        name));
    }

    /// Waits until all tables are copied, and all that the source has committed by now is applied.
    void catchUp() throws SQLException {
        if (!isPublished()) {
            throw new IllegalStateException(
                    "the source has no publication "
                            + name
                            + ", so it is not the source of this migration");
        }
        String position = source.value("SELECT pg_current_wal_flush_lsn()");
        String reported = "";
        int stuckPolls = 0;
        for (int poll = 0; ; poll++) {
            Status status = status(position);
            boolean isStuck =
                    status.state.equals("failing") && !SqlClient.isTransient(status.errorCode);
            stuckPolls = isStuck ? stuckPolls + 1 : 0;
            if (status.state.equals("disabled") || stuckPolls > STUCK_POLLS_MAX) {
                throw new IllegalStateException(
                        "subscription %s is %s%s\nRemove the cause, and repeat this command."
                                .formatted(name, status.state, status.error));
            }
            String line =
                    "Subscription: %d of %d tables copied%s"
                            .formatted(status.tablesReady, status.tables, status.error);
            boolean isCopied = status.tablesReady == status.tables;
            if (!line.equals(reported) || poll % POLLS_PER_REPORT == 0) {
                out.accept(
                        isCopied
                                ? "%s, %,d bytes of WAL to apply"
                                        .formatted(line, status.bytesBehind)
                                : line);
                reported = line;
            }
            if (isCopied && status.bytesBehind == 0) {
                return;
            }
            tasks.sleepNanos(POLL_INTERVAL.toNanos());
        }
    }

    /// @param error empty, or a colon and the message
    private record Status(
            String state,
            long tablesReady,
            long tables,
            long bytesBehind,
            String errorCode,
            String error) {}

    private Status status(String position) throws SQLException {
        List<String> row =
                target
                        .rows(
                                """
                                SELECT state, tables_ready, tables, greatest(0, ?::pg_lsn - coalesce(latest_end_lsn, '0/0')), error_code, ': ' || error_message
                                FROM quorate_internal.subscriptions LEFT JOIN pg_stat_subscription ON subname = name AND relid IS NULL WHERE name = ?
                                """,
                                position,
                                name)
                        .stream()
                        .findFirst()
                        .orElseThrow(() ->
                                new IllegalStateException("subscription " + name + " was dropped"));
        return new Status(
                row.get(0),
                Long.parseLong(row.get(1)),
                Long.parseLong(row.get(2)),
                Long.parseLong(row.get(3)),
                row.get(4),
                row.get(5));
    }

    /// Drops the parts that exist.
    void drop() throws SQLException {
        target.execute("DROP SUBSCRIPTION IF EXISTS " + name);
        source.rows(
                "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = ?",
                name);
        source.execute("DROP PUBLICATION IF EXISTS " + name + ", " + inserts);
    }
}
