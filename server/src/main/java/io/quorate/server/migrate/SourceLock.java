package io.quorate.server.migrate;

import io.quorate.common.env.Tasks;
import io.quorate.common.error.ErrorCode;
import io.quorate.server.migrate.side.SourceTable;
import io.quorate.server.migrate.side.SqlClient;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Proves that the source is not written, without holding up an application that still runs.
///
/// It first watches the source's counters, and only then takes share locks on its tables. A thread releases those as soon as a writer
/// waits. Its queries also renew a lease: the server ends the locks of a command that has frozen or lost its network.
final class SourceLock implements AutoCloseable {
    /// A busy session of PostgreSQL reports its counters once a second.
    private static final Duration OBSERVATION = Duration.ofSeconds(2);

    /// For all locks together. An automatic VACUUM gives way after a second.
    private static final Duration ACQUISITION_MAX = Duration.ofSeconds(10);

    private static final Duration LEASE = Duration.ofSeconds(30);
    private static final Duration WATCH_INTERVAL = Duration.ofMillis(100);

    /// Begins a query with `writable`: each table that has the application's data.
    private static final String WRITABLE =
            SourceTable.RELATIONS
                    + """
                    , writable AS (SELECT oid, name, relfilenode FROM relation WHERE relkind = 'r'
                        UNION ALL SELECT oid, relname, relfilenode FROM pg_class WHERE oid IN ('pg_largeobject'::regclass, 'pg_largeobject_metadata'::regclass))
                    """;

    private static final String COUNTERS =
            WRITABLE
                    + "SELECT name, n_tup_ins, n_tup_upd, n_tup_del, relfilenode FROM writable JOIN pg_stat_all_tables ON relid = oid";

    private static final String OPEN_WRITES =
            WRITABLE
                    + """
                    SELECT name FROM writable w JOIN pg_locks l ON l.relation = w.oid JOIN pg_database d ON d.oid = l.database
                    WHERE datname = current_database() AND mode = 'RowExclusiveLock'
                        AND (pid IS NULL OR pid IN (SELECT pid FROM pg_stat_activity WHERE backend_xid IS NOT NULL AND usesysid IS NOT NULL))
                    """;

    /// VACUUM and ANALYZE wait too, but are no writers.
    private static final String AWAITED =
            """
            SELECT DISTINCT relation::regclass FROM pg_locks
            WHERE NOT granted AND mode <> 'ShareUpdateExclusiveLock' AND relation IS NOT NULL AND pg_backend_pid() = ANY (pg_blocking_pids(pid))
            """;

    private final Direction sides;
    private final SqlClient holder;
    private final Tasks.Task observation;

    /// The counters and sequences at the start.
    private final Set<List<String>> before;

    /// The tables for which writers waited when the locks were released.
    private volatile List<String> awaited = List.of();

    private volatile @Nullable SQLException lost;
    private volatile boolean isWatching = true;
    private Tasks.@Nullable Task watcher;

    /// Begins to observe the source.
    ///
    /// @param holder a connection of its own, whose end releases the locks
    SourceLock(Direction sides, SqlClient holder) throws SQLException {
        this.sides = sides;
        this.holder = holder;
        before = Set.copyOf(counters());
        observation =
                sides.tasks()
                        .start(
                                "migrate-observation",
                                () -> sides.tasks().sleepNanos(OBSERVATION.toNanos()));
    }

    /// Only this connection can read large objects under the locks, since PostgreSQL locks a read of them like a write.
    SqlClient holder() {
        return holder;
    }

    void acquire() throws SQLException {
        observation.join();
        requireUnwritten();
        List<String> tables = lockableTables();
        holder.execute(
                "BEGIN; SET LOCAL idle_in_transaction_session_timeout = %d; SET LOCAL statement_timeout = %d"
                        .formatted(LEASE.toMillis(), ACQUISITION_MAX.toMillis()));
        try {
            if (!tables.isEmpty()) {
                holder.execute(
                        "LOCK TABLE ONLY " + String.join(", ONLY ", tables) + " IN SHARE MODE");
            }
        } catch (SQLException failure) {
            if (ErrorCode.QUERY_CANCELED.sqlState().equals(failure.getSQLState())) {
                throw new IllegalStateException(
                        "a writer or VACUUM holds a table of the source, as pg_locks shows\nEnd it, and repeat this command.",
                        failure);
            }
            throw failure;
        }
        holder.execute("SET LOCAL statement_timeout = " + LEASE.toMillis());
        watcher = sides.tasks().start("migrate-lock-watch", this::watch);
        sides.out().accept("The source is locked against writes");
    }

    private List<String> lockableTables() throws SQLException {
        boolean isQuorate = holder.isQuorate();
        List<String> tables = new ArrayList<>();
        for (List<String> table :
                holder.rows(
                        WRITABLE
                                + "SELECT name, has_table_privilege(oid, 'UPDATE, DELETE, TRUNCATE')::text FROM writable")) {
            String name = table.getFirst();
            // Quorate's writers of large objects take no table lock.
            boolean hasLock = !isQuorate || name.contains(".");
            if (hasLock && Boolean.parseBoolean(table.get(1))) {
                tables.add(name);
            } else if (hasLock || holder.exists("SELECT 1 FROM pg_largeobject_metadata")) {
                sides.out()
                        .accept(
                                (hasLock
                                                ? "WARNING: the source's user may not lock "
                                                : "WARNING: Quorate cannot lock ")
                                        + name
                                        + ", so a last write to it could be missed");
            }
        }
        return tables;
    }

    private void watch() {
        try {
            while (isWatching) {
                awaited = holder.column(AWAITED);
                if (!awaited.isEmpty()) {
                    holder.execute("ROLLBACK");
                    return;
                }
                sides.tasks().sleepNanos(WATCH_INTERVAL.toNanos());
            }
        } catch (SQLException failure) {
            lost = failure;
        }
    }

    /// Fails if the locks were released for a writer, or lost with their connection.
    void requireHeld() throws SQLException {
        requireNone(awaited);
        SQLException failure = lost;
        if (failure != null) {
            throw failure;
        }
    }

    /// Fails if the source was written since it was first observed, or a writer waits.
    void requireUnwritten() throws SQLException {
        Set<String> written = new TreeSet<>(sides.source().column(OPEN_WRITES));
        counters().stream()
                .filter(row -> !before.contains(row))
                .forEach(row -> written.add(row.getFirst()));
        written.addAll(holder.column(AWAITED));
        requireNone(written);
        requireHeld();
    }

    /// Fails if the source was written, and otherwise keeps the locks until [#release], even if
    /// writers wait.
    void keep() throws SQLException {
        stopWatching();
        requireUnwritten();
    }

    /// Commits the holder's transaction, which proves that the locks have lasted. Fails if a
    /// sequence has moved, since no lock prevents that. The tables' counters prove nothing by now: a
    /// session that is ended reports its earlier writes.
    void release() throws SQLException {
        holder.execute("COMMIT");
        requireNone(
                Sequences.read(sides.source()).stream()
                        .filter(row -> !before.contains(row))
                        .map(List::getFirst)
                        .toList());
    }

    private List<List<String>> counters() throws SQLException {
        return Stream.concat(
                        sides.source().rows(COUNTERS).stream(),
                        Sequences.read(sides.source()).stream())
                .toList();
    }

    private static void requireNone(Collection<String> written) {
        if (!written.isEmpty()) {
            throw new IllegalStateException(
                    "the source is still written: "
                            + String.join(", ", written)
                            + "\nStop the application, and repeat this command.");
        }
    }

    @Override
    public void close() {
        stopWatching();
    }

    private void stopWatching() {
        isWatching = false;
        if (watcher != null) {
            watcher.join();
        }
    }
}
