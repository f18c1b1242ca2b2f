package io.quorate.server.backup.schedule;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Tasks;
import io.quorate.common.error.QuorateException;
import io.quorate.common.version.ClusterFeature;
import io.quorate.sql.QuorateSql;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.Transaction;
import io.quorate.txn.api.TransactionManager;
import io.quorate.txn.api.TransactionOptions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node's part in a [BackupSchedule]. It polls the [ScheduleState], and the first node to find a backup due takes a
/// lease there and renews it while the backup runs. The lease only avoids double work: the storage stays consistent
/// if two backups run at once.
public final class BackupScheduler implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(BackupScheduler.class);

    private static final long POLL_MILLIS_MAX = 10_000;
    private static final long LEASE_MILLIS = 60_000;
    private static final long RETRY_MILLIS_MAX = 300_000;
    private static final long STOP_NANOS = 5_000_000_000L;
    private static final long NANOS_PER_MILLI = 1_000_000;

    private static final TransactionOptions OPTIONS =
            new TransactionOptions(Isolation.REPEATABLE_READ, LockMode.OPTIMISTIC, false, false, 0);

    private final Env env;
    private final TransactionManager transactions;
    private final QuorateSql sql;
    private final BackupSchedule schedule;
    private final ByteSlice key;
    private final long retryMillis;
    private final Cancellation closing = new Cancellation();
    private final Tasks.Task loop;

    /// The moment from which the age counts, by this node's monotonic clock. The age grows on without a cluster.
    private volatile long lastGoodNanos;

    /// Owned by the loop, as is `pausedUntilNanos`.
    private @Nullable ScheduledRun running;

    private long pausedUntilNanos;

    /// Starts at once.
    public BackupScheduler(
            Env env, TransactionManager transactions, QuorateSql sql, BackupSchedule schedule) {
        this.env = env;
        this.transactions = transactions;
        this.sql = sql;
        this.schedule = schedule;
        key = ScheduleState.key(schedule.name());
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
        loop = env.tasks().start("backup-schedule", () -> closing.run(env, this::poll));
    }

    private void poll() {
        long pollNanos = Math.min(POLL_MILLIS_MAX, retryMillis) * NANOS_PER_MILLI;
        boolean hasWarned = false;
        while (!closing.isCancelled()) {
            if (ClusterFeature.SCHEDULED_BACKUPS.isActive(env)) {
                env.tasks().attempt("backup-schedule", this::round);
            } else if (!hasWarned) {
                hasWarned = true;
                log.warn("scheduled backups begin when all nodes run this release");
            }
            ScheduledRun run = running;
            if (run == null || run.succeeded().isDone()) {
                Cancellation.sleep(env, pollNanos);
            } else {
                run.succeeded().await(env, pollNanos);
            }
        }
    }

    /// A round that fails, as when two nodes take the lease at once, is repeated at the next poll.
    private void round() {
        try {
            Transaction transaction = transactions.begin(OPTIONS);
            try {
                advance(transaction);
            } finally {
                transaction.rollback();
            }
        } catch (QuorateException failure) {
            log.debug("the state of the backup schedule was not updated", failure);
        }
    }

    private void advance(Transaction transaction) {
        ByteSlice value = transaction.get(key);
        long nowMillis = transaction.start().millis();
        ScheduleState state =
                value == null ? ScheduleState.created(nowMillis) : ScheduleState.decode(value);
        ScheduledRun run = running;
        Boolean succeeded = run == null ? null : run.succeeded().peek();
        long claim = 0;
        if (run != null) {
            state = reported(state.with(run.newest()), run, succeeded, nowMillis);
        } else if (state.isDue(nowMillis, schedule.every())
                && env.clock().nanos() - pausedUntilNanos >= 0) {
            claim = env.random().nextLong() | 1;
            state = state.busy(claim, nowMillis + LEASE_MILLIS);
        }
        lastGoodNanos = env.clock().nanos() - state.ageMillis(nowMillis) * NANOS_PER_MILLI;

        ByteSlice changed = state.encode();
        if (!changed.equals(value)) {
            transaction.put(key, changed);
            transaction.commit(Timestamp.MAX);
        }

        if (claim != 0) {
            ScheduledRun next = new ScheduledRun(env, sql, schedule, claim, state.last());
            running = next;
            next.start();
        } else if (succeeded != null) {
            running = null;
            if (!succeeded) {
                // The other nodes try first: the cause may be this node's disk or credentials.
                pausedUntilNanos = env.clock().nanos() + 2 * retryMillis * NANOS_PER_MILLI;
            }
        }
    }

    /// @param succeeded null while the run goes on
    private ScheduleState reported(
            ScheduleState state, ScheduledRun run, @Nullable Boolean succeeded, long nowMillis) {
        if (state.runner() != run.id()) {
            run.cancel();
            return state;
        }
        if (succeeded == null) {
            return state.busy(run.id(), nowMillis + LEASE_MILLIS);
        }
        return state.busy(0, succeeded ? 0 : nowMillis + retryMillis);
    }

    /// Stops a running backup; another node repeats it when the lease has ended. Does not wait for a storage that
    /// hangs, since the run makes no further call to the node.
    @Override
    public void close() {
        closing.cancel("the node is stopping");
        loop.join();
        ScheduledRun run = running;
        if (run != null) {
            run.cancel();
            run.succeeded().await(env, STOP_NANOS);
        }
    }
}
