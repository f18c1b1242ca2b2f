package io.quorate.server.backup.schedule;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.error.QuorateException;
import io.quorate.server.backup.NodeTasks;
import io.quorate.sql.internal.job.JobSource;
import io.quorate.sql.internal.job.Jobs;
import io.quorate.txn.internal.OwnTransactions;
import io.quorate.txn.internal.StoredRecord;
import io.quorate.txn.internal.TransactionManager;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node's part in a [BackupSchedule]. The job scheduler gives each turn to one node, which names
/// its run in the [ScheduleState] and stops once another run is named there. That only avoids
/// double work: the storage stays consistent if two backups run at once.
public final class BackupScheduler implements JobSource, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(BackupScheduler.class);

    private static final long POLL_MILLIS_MAX = 10_000;
    private static final long RETRY_MILLIS_MAX = 300_000;
    private static final long STOP_NANOS = 5_000_000_000L;
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final Env env;
    private final OwnTransactions transactions;
    private final NodeTasks tasks;
    private final BackupSchedule schedule;
    private final StoredRecord<ScheduleState> row;
    private final long retryMillis;
    private final Runnable stop;

    /// The moment from which the age counts, by this node's monotonic clock. The age grows on without a cluster.
    private volatile long lastGoodNanos;

    private volatile long pausedUntilNanos;

    private record Seen(ScheduleState state, long nowMillis) {}

    /// Starts at once.
    public BackupScheduler(
            Env env,
            TransactionManager transactions,
            Jobs jobs,
            NodeTasks tasks,
            BackupSchedule schedule) {
        this.env = env;
        this.transactions = new OwnTransactions(transactions);
        this.tasks = tasks;
        this.schedule = schedule;
        row = ScheduleState.TABLE.row(schedule.name());
        retryMillis = Math.min(RETRY_MILLIS_MAX, schedule.every().toMillis() / 4);
        lastGoodNanos = env.clock().nanos();
        pausedUntilNanos = lastGoodNanos;
        env.metrics().counter(ScheduledRun.FINISHED);
        env.metrics().counter(ScheduledRun.FAILURES);
        env.metrics()
                .gauge(
                        "quorate_server_backup_age_seconds",
                        () -> (env.clock().nanos() - lastGoodNanos) / 1_000_000_000);
        env.metrics()
                .gauge(
                        "quorate_server_backup_interval_seconds",
                        () -> schedule.every().toSeconds());
        tasks.allow(schedule.name(), schedule.location()::open);
        stop = jobs.schedule(this);
    }

    @Override
    public Duration interval() {
        return Duration.ofMillis(Math.min(POLL_MILLIS_MAX, retryMillis));
    }

    @Override
    public List<JobSource.Due> due() {
        Seen seen = update((state, _) -> state);
        return isDue(seen.state(), seen.nowMillis())
                ? List.of(new JobSource.Due("backup " + schedule.name(), this::takeTurn))
                : List.of();
    }

    private boolean isDue(ScheduleState state, long nowMillis) {
        return env.clock().nanos() - pausedUntilNanos >= 0
                && state.isDue(nowMillis, schedule.every());
    }

    private void takeTurn() {
        long id = env.random().nextLong() | 1;
        ScheduleState claimed =
                update((state, now) -> isDue(state, now) ? state.busy(id, 0) : state).state();
        if (claimed.runner() != id) {
            return;
        }
        ScheduledRun run = new ScheduledRun(env, tasks, schedule, id, claimed.last());
        run.start();
        try {
            supervise(run);
        } finally {
            run.cancel();
            // A run that hangs in the storage makes no further call to the node.
            Cancellation.ignore(() -> run.succeeded().await(env, STOP_NANOS));
        }
    }

    /// Returns when the run's outcome is recorded, or this node has lost its turn.
    private void supervise(ScheduledRun run) {
        while (!Cancellation.isWanted()) {
            Boolean succeeded = run.succeeded().await(env, interval().toNanos());
            if (succeeded != null && !succeeded) {
                // The other nodes try first: the cause may be this node's disk or credentials.
                pausedUntilNanos = env.clock().nanos() + 2 * retryMillis * NANOS_PER_MILLI;
            }
            try {
                Seen seen =
                        update((state, now) ->
                                reported(state.with(run.newest()), run, succeeded, now));
                if (seen.state().runner() != run.id()) {
                    return;
                }
            } catch (QuorateException failure) {
                log.debug("the state of the backup schedule was not updated", failure);
                Cancellation.sleep(env, interval().toNanos());
            }
        }
    }

    /// @param succeeded null while the run goes on
    private ScheduleState reported(
            ScheduleState state, ScheduledRun run, @Nullable Boolean succeeded, long nowMillis) {
        if (state.runner() != run.id() || succeeded == null) {
            return state;
        }
        long period = schedule.every().toMillis();
        long retryAtMillis =
                run.isCancelledByUser()
                        ? (nowMillis / period + 1) * period
                        : nowMillis + retryMillis;
        return state.busy(0, succeeded ? 0 : retryAtMillis);
    }

    /// @param change gets the state and the oracle's time
    private Seen update(BiFunction<ScheduleState, Long, ScheduleState> change) {
        return transactions.call(transaction -> {
            ScheduleState stored = row.read(transaction);
            long nowMillis = transaction.start().millis();
            ScheduleState state =
                    change.apply(
                            stored == null ? ScheduleState.created(nowMillis) : stored, nowMillis);
            lastGoodNanos = env.clock().nanos() - state.ageMillis(nowMillis) * NANOS_PER_MILLI;
            if (!state.equals(stored)) {
                row.write(transaction, state);
            }
            return new Seen(state, nowMillis);
        });
    }

    /// Stops a running backup, which another node then continues.
    @Override
    public void close() {
        stop.run();
    }
}
