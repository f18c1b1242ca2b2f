package io.quorate.server.migrate;

import io.quorate.common.env.Tasks;
import io.quorate.server.migrate.side.Exclusions;
import io.quorate.server.migrate.side.SourceTable;
import io.quorate.server.migrate.side.SourceTable.Streaming;
import io.quorate.server.migrate.side.SqlClient;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The subscription of a migration, with its slot and its two publications: one of all changes, and one without updates
/// and deletes.
final class Replication {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final int POLLS_PER_REPORT = 100;

    /// An error ends the wait only if it outlasts the subscription's next attempt.
    private static final int STUCK_POLLS_MAX = 100;

    /// An outage gets two minutes.
    private static final int OUTAGE_POLLS_MAX = 1_200;

    /// PostgreSQL starts a failed worker again only after seconds, and the application may be waiting.
    private static final int FAILING_POLLS_MAX = 10;

    private static final int DELETED_ROWS_MAX = 50_000;

    private static final String QUORATE_STATUS =
            """
            SELECT state, tables_ready, tables, greatest(0, ?::pg_lsn - coalesce(applied_lsn, '0/0')), error_code, ': ' || error_message
            FROM quorate_internal.subscriptions WHERE name = ?
            """;

    /// PostgreSQL has its errors only in its log. A worker that fails exits, which this reports as an outage.
    private static final String POSTGRES_STATUS =
            """
            SELECT CASE WHEN NOT subenabled THEN 'disabled' WHEN pid IS NULL THEN 'failing' END, n, n, greatest(0, ?::pg_lsn - coalesce(latest_end_lsn, '0/0')),
                '08006', CASE WHEN pid IS NULL THEN ': it has no worker; see the log of PostgreSQL' END
            FROM pg_subscription s JOIN pg_stat_subscription ON subid = s.oid AND relid IS NULL,
                LATERAL (SELECT count(*) FROM pg_subscription_rel WHERE srsubid = s.oid) tables (n)
            WHERE s.subname = ?
            """;

    private final Tasks tasks;
    private final String name;
    private final String inserts;

    private final SqlClient source;
    private final SqlClient target;
    private final Consumer<String> out;

    /// Ends a wait by throwing.
    @FunctionalInterface
    interface Guard {
        void check() throws SQLException;
    }

    Replication(Direction sides, String name) {
        this.name = name;
        inserts = name + "_inserts";
        tasks = sides.tasks();
        source = sides.source();
        target = sides.target();
        out = sides.out();
    }

    boolean exists() throws SQLException {
        return target.exists(
                "SELECT 1 FROM pg_subscription JOIN pg_database d ON d.oid = subdbid WHERE subname = ? AND datname = current_database()",
                name);
    }

    boolean isEnabled() throws SQLException {
        return target.exists(
                "SELECT 1 FROM pg_subscription WHERE subname = ? AND subenabled", name);
    }

    void setEnabled(boolean enabled) throws SQLException {
        target.execute("ALTER SUBSCRIPTION " + name + (enabled ? " ENABLE" : " DISABLE"));
    }

    /// Replaces the connection string, whose password may be outdated. A copy of the source has its publication, but not its slot.
    void renew(String connectionString) throws SQLException {
        if (!hasSlot()) {
            throw new IllegalStateException(
                    "the source has no slot "
                            + name
                            + ", so it is not the source of this migration, or has lost the slot");
        }
        target.execute(
                "ALTER SUBSCRIPTION %s CONNECTION %s"
                        .formatted(name, SqlClient.literal(connectionString)));
    }

    boolean hasSlot() throws SQLException {
        return source.exists(
                "SELECT 1 FROM pg_replication_slots WHERE slot_name = ? AND database = current_database()",
                name);
    }

    boolean isPublished() throws SQLException {
        return source.exists("SELECT 1 FROM pg_publication WHERE pubname = ?", name);
    }

    /// Replaces what an interrupted attempt left in the source.
    ///
    /// @param options of CREATE SUBSCRIPTION
    void create(String connectionString, List<SourceTable> tables, String options)
            throws SQLException {
        drop();
        publish(name, tables, Streaming.ALL, "insert, update, delete, truncate");
        publish(inserts, tables, Streaming.INSERTS, "insert, truncate");
        out.accept(
                "Creating the subscription "
                        + name
                        + ", which waits for the source's open transactions");
        target.execute(
                "CREATE SUBSCRIPTION %s CONNECTION %s PUBLICATION %s, %s WITH (%s)"
                        .formatted(
                                name, SqlClient.literal(connectionString), name, inserts, options));
    }

    private void publish(
            String publication, List<SourceTable> tables, Streaming streaming, String changes)
            throws SQLException {
        StringJoiner members = new StringJoiner(", ", "FOR TABLE ", "").setEmptyValue("");
        tables.stream()
                .filter(table -> table.streaming() == streaming)
                .forEach(table -> members.add("ONLY " + table.sqlName()));
        source.execute(
                "CREATE PUBLICATION %s %s WITH (publish = '%s')"
                        .formatted(publication, members, changes));
    }

    /// Has the subscription copy the named tables again, and those that are new on both sides or have another replica identity. A table
    /// leaves the subscription before it is emptied, so the next call completes one that was interrupted.
    void follow(Set<String> recopied) throws SQLException {
        List<SourceTable> tables = SourceTable.shared(source, target);
        requireKnown(recopied, tables);
        Map<String, String> published = publications();
        Set<String> subscribed = subscribedTables();
        List<SourceTable> due = new ArrayList<>();
        for (SourceTable table : tables) {
            String current = published.get(table.sqlName());
            if (!Objects.equals(current, publicationFor(table))
                    || (current != null
                            && (recopied.contains(table.name())
                                    || !subscribed.contains(table.sqlName())))) {
                due.add(table);
                alterPublication(current, "DROP", table);
            }
        }
        if (due.isEmpty()) {
            return;
        }
        target.execute("ALTER SUBSCRIPTION " + name + " REFRESH PUBLICATION");
        for (SourceTable table : due) {
            if (table.streaming() != Streaming.NONE) {
                out.accept("Copying " + table.name());
                empty(table);
                alterPublication(publicationFor(table), "ADD", table);
            }
        }
        target.execute("ALTER SUBSCRIPTION " + name + " REFRESH PUBLICATION");
    }

    static void requireKnown(Set<String> recopied, List<SourceTable> tables) {
        for (String each : recopied) {
            if (tables.stream().noneMatch(table -> table.name().equals(each))) {
                throw new IllegalArgumentException(
                        "--recopy "
                                + each
                                + " names no table; write it with its schema, as the report does");
            }
        }
    }

    private @Nullable String publicationFor(SourceTable table) {
        return switch (table.streaming()) {
            case ALL -> name;
            case INSERTS -> inserts;
            case NONE -> null;
        };
    }

    private void alterPublication(@Nullable String publication, String verb, SourceTable table)
            throws SQLException {
        if (publication != null) {
            source.execute(
                    "ALTER PUBLICATION %s %s TABLE ONLY %s"
                            .formatted(publication, verb, table.sqlName()));
        }
    }

    private void empty(SourceTable table) throws SQLException {
        String statement =
                table.isReferencedIn(target)
                        ? "DELETE FROM ONLY %1$s WHERE ctid IN (SELECT ctid FROM ONLY %1$s LIMIT %2$d)"
                                .formatted(table.sqlName(), DELETED_ROWS_MAX)
                        : "TRUNCATE ONLY " + table.sqlName();
        while (table.hasRowsIn(target)) {
            target.beginAsSubscriber();
            target.execute(statement + "; COMMIT");
        }
    }

    /// The [SourceTable#sqlName] of each table of which every change is streamed.
    Set<String> completeTables() throws SQLException {
        return subscribedTables().stream()
                .filter(publishedTables()::contains)
                .collect(Collectors.toSet());
    }

    /// The [SourceTable#sqlName] of each table of which every change is published.
    Set<String> publishedTables() throws SQLException {
        return publications().entrySet().stream()
                .filter(table -> table.getValue().equals(name))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /// The publication of each table.
    private Map<String, String> publications() throws SQLException {
        Map<String, String> published = new HashMap<>();
        source.rows(
                        "SELECT schemaname, tablename, pubname FROM pg_publication_tables WHERE pubname IN (?, ?)",
                        name,
                        inserts)
                .forEach(row ->
                        published.put(SourceTable.sqlName(row.get(0), row.get(1)), row.get(2)));
        return published;
    }

    /// Lists the subscription's tables that the exclusions name.
    List<String> excludedTables() throws SQLException {
        return target.column(
                """
                SELECT format('%%I.%%I', nspname, relname) FROM pg_subscription s JOIN pg_subscription_rel ON srsubid = s.oid
                    JOIN pg_class c ON c.oid = srrelid JOIN pg_namespace n ON n.oid = relnamespace
                WHERE subname = ? AND NOT (%s) ORDER BY 1
                """
                        .formatted(Exclusions.IS_MOVED),
                name);
    }

    private Set<String> subscribedTables() throws SQLException {
        return target
                .rows(
                        SourceTable.RELATIONS
                                + "SELECT nspname, relname FROM relation r JOIN pg_subscription_rel ON srrelid = r.oid JOIN pg_subscription s ON s.oid = srsubid WHERE subname = ?",
                        name)
                .stream()
                .map(row -> SourceTable.sqlName(row.get(0), row.get(1)))
                .collect(Collectors.toSet());
    }

    void catchUp() throws SQLException {
        catchUp(() -> {});
    }

    /// Waits until all tables are copied, and all that the source has committed by now is applied.
    void catchUp(Guard guard) throws SQLException {
        String position = currentPosition();
        // Quorate's positions are timestamps.
        boolean countsBytes = !source.isQuorate();
        String reported = "";
        long bytesBehind = Long.MAX_VALUE;
        int stuckPolls = 0;
        for (int poll = 0; ; poll++) {
            guard.check();
            Status status = status(position);
            if (status.state.equals("failing")) {
                stuckPolls++;
            } else if (status.bytesBehind < bytesBehind || status.tablesReady < status.tables) {
                bytesBehind = status.bytesBehind;
                stuckPolls = 0;
            }
            int pollsMax =
                    status.errorCode.isEmpty() || SqlClient.isTransient(status.errorCode)
                            ? OUTAGE_POLLS_MAX
                            : STUCK_POLLS_MAX;
            if (status.state.equals("disabled") || stuckPolls > pollsMax) {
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
                        isCopied && countsBytes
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

    /// Like [#catchUp(Guard)], for a subscription without a copy. Returns false soon if it is missing, stopped or stuck.
    boolean tryCatchUp(Guard guard) throws SQLException {
        if (!exists()) {
            return false;
        }
        String position = currentPosition();
        long bytesBehind = Long.MAX_VALUE;
        int stuckPolls = 0;
        while (true) {
            guard.check();
            Status status = status(position);
            if (status.isRunning() && status.bytesBehind == 0) {
                return true;
            }
            stuckPolls =
                    status.isRunning() && status.bytesBehind < bytesBehind ? 0 : stuckPolls + 1;
            bytesBehind = Math.min(bytesBehind, status.bytesBehind);
            if (stuckPolls > (status.isRunning() ? STUCK_POLLS_MAX : FAILING_POLLS_MAX)) {
                return false;
            }
            tasks.sleepNanos(POLL_INTERVAL.toNanos());
        }
    }

    boolean isRunning() throws SQLException {
        return exists() && status("0/0").isRunning();
    }

    /// An asynchronous commit may not be flushed yet. With an id, this transaction writes a commit record after the position, so that
    /// the stream gets there.
    private String currentPosition() throws SQLException {
        return source.value("SELECT pg_current_wal_insert_lsn(), txid_current()");
    }

    /// @param error empty, or a colon and the message
    private record Status(
            String state,
            long tablesReady,
            long tables,
            long bytesBehind,
            String errorCode,
            String error) {
        boolean isRunning() {
            return !state.equals("failing") && !state.equals("disabled");
        }
    }

    private Status status(String position) throws SQLException {
        String query = target.isQuorate() ? QUORATE_STATUS : POSTGRES_STATUS;
        List<String> row =
                target.rows(query, position, name).stream()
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

    /// Drops the subscription if it exists, and so ends its worker. The target does not connect to the source, whose slot stays.
    void unsubscribe() throws SQLException {
        if (exists()) {
            setEnabled(false);
            target.execute("ALTER SUBSCRIPTION " + name + " SET (slot_name = NONE)");
            target.execute("DROP SUBSCRIPTION " + name);
        }
    }

    /// Drops the parts that exist.
    void drop() throws SQLException {
        if (!hasSlot() && isPublished()) {
            // PostgreSQL refuses to drop a subscription whose slot is gone.
            unsubscribe();
        }
        target.execute("DROP SUBSCRIPTION IF EXISTS " + name);
        source.dropSlot(name);
        source.execute("DROP PUBLICATION IF EXISTS " + name + ", " + inserts);
    }
}
