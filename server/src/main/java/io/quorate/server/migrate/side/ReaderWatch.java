package io.quorate.server.migrate.side;

import io.quorate.common.env.Tasks;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/// Ends a session of the migration for which the source's DDL has waited five seconds, because the application's queries queue behind
/// that DDL. The step or the subscription then connects again, and repeats its copy or comparison.
public final class ReaderWatch implements AutoCloseable {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final int BLOCKING_POLLS_MAX = 5;

    /// Each session of the migration that blocks another's exclusive lock, with the table.
    private static final String BLOCKERS =
            """
            WITH own AS (SELECT pid FROM pg_stat_activity WHERE datname = current_database() AND usename = session_user AND application_name IN (?, ?))
            SELECT own.pid, min(relation::regclass::text) FROM pg_locks waiter, own
            WHERE NOT granted AND mode = 'AccessExclusiveLock' AND relation IS NOT NULL AND waiter.pid NOT IN (SELECT pid FROM own)
                AND own.pid = ANY (pg_blocking_pids(waiter.pid))
            GROUP BY own.pid
            """;

    private final Tasks tasks;
    private final Source source;
    private final Consumer<String> out;
    private volatile String subscription = SqlClient.APPLICATION;
    private volatile boolean isClosed;

    private ReaderWatch(Tasks tasks, Source source, Consumer<String> out) {
        this.tasks = tasks;
        this.source = source;
        this.out = out;
    }

    public static ReaderWatch start(Tasks tasks, Source source, Consumer<String> out) {
        ReaderWatch watch = new ReaderWatch(tasks, source, out);
        tasks.start("migrate-reader-watch", watch::run);
        return watch;
    }

    /// Also watches the sessions by which the nodes copy tables for this subscription.
    public void include(String name) {
        subscription = name;
    }

    private void run() {
        boolean hasWarned = false;
        while (awaitNextPoll()) {
            try (SqlClient client = source.connect()) {
                watch(client);
            } catch (SQLException failure) {
                // The step reports an outage itself.
                if (!isClosed && !hasWarned && !SqlClient.isTransient(failure.getSQLState())) {
                    out.accept(
                            "WARNING: DDL in the source may wait for this step: "
                                    + SqlClient.messageOf(failure));
                    hasWarned = true;
                }
            }
        }
    }

    private void watch(SqlClient client) throws SQLException {
        Map<String, Integer> polls = new HashMap<>();
        do {
            Map<String, String> blockers =
                    client.pairs(BLOCKERS, SqlClient.APPLICATION, subscription);
            polls.keySet().retainAll(blockers.keySet());
            for (Map.Entry<String, String> blocker : blockers.entrySet()) {
                if (polls.merge(blocker.getKey(), 1, Integer::sum) >= BLOCKING_POLLS_MAX) {
                    out.accept(
                            "Giving way to a statement that waits for "
                                    + blocker.getValue()
                                    + " in the source");
                    client.rows("SELECT pg_terminate_backend(?::int)", blocker.getKey());
                }
            }
        } while (awaitNextPoll());
    }

    private boolean awaitNextPoll() {
        tasks.sleepNanos(POLL_INTERVAL.toNanos());
        return !isClosed;
    }

    /// The thread ends before its next poll.
    @Override
    public void close() {
        isClosed = true;
    }
}
