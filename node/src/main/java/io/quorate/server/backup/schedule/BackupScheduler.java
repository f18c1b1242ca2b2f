package io.quorate.server.backup.schedule;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.error.QuorateException;
import io.quorate.common.version.ClusterFeature;
import io.quorate.raftstore.internal.health.RecoveryPoint;
import io.quorate.server.backup.NodeTasks;
import io.quorate.server.backup.Taken;
import io.quorate.server.backup.schedule.ScheduledRun.Outcome;
import io.quorate.sql.internal.backup.ScheduledChain;
import io.quorate.sql.internal.job.JobSource;
import io.quorate.sql.internal.job.Jobs;
import io.quorate.txn.internal.OwnTransactions;
import io.quorate.txn.internal.StoredRecord;
import io.quorate.txn.internal.TransactionManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node's part in a [BackupSchedule]. The job scheduler gives each [Duty] to one node, which names
/// its run in the duty's [ScheduleState] and stops once another run is named there. That only avoids
/// double work: the storage stays consistent if two runs overlap.
public final class BackupScheduler implements JobSource, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(BackupScheduler.class);

    private static final long POLL_MILLIS_MAX = 10_000;
    private static final long STOP_NANOS = 5_000_000_000L;
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final Env env;
    private final OwnTransactions transactions;
    private final NodeTasks tasks;
    private final BackupSchedule schedule;
    private final Runnable stop;

    /// Until when this node leaves a duty to the others, by its monotonic clock.
    private final Map<Duty, Long> pausedUntilNanos = new ConcurrentHashMap<>();

    /// The moment from which the age counts, by this node's monotonic clock. The age grows on without a cluster.
    private volatile long lastGoodNanos;

    private volatile Taken lastGood = Taken.NONE;

    /// @param newest the last good backup of the turns
    /// @param nowMillis the oracle's time
    private record Seen(ScheduleState state, Taken newest, ChainDamage damage, long nowMillis) {}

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
        lastGoodNanos = env.clock().nanos();
        env.metrics().counter(ScheduledRun.FINISHED);
        env.metrics().counter(ScheduledRun.FAILURES);
        env.metrics()
                .gauge(
                        RecoveryPoint.AGE,
                        () -> (env.clock().nanos() - lastGoodNanos) / 1_000_000_000);
        env.metrics().gauge(RecoveryPoint.TIMESTAMP, () -> lastGood.at().millis() / 1_000);
        env.metrics().gauge(RecoveryPoint.INTERVAL, () -> schedule.every().toSeconds());
        tasks.allow(schedule.name(), schedule.location()::open);
        stop = jobs.schedule(this);
    }

    @Override
    public Duration interval() {
        return Duration.ofMillis(Math.min(POLL_MILLIS_MAX, Duty.TURN.retryMillis(schedule)));
    }

    @Override
    public int parallelism() {
        return Duty.values().length;
    }

    @Override
    public List<JobSource.Due> due() {
        List<JobSource.Due> due = new ArrayList<>();
        for (Duty duty : Duty.values()) {
            boolean isActive = duty == Duty.TURN || ClusterFeature.BACKUP_ORIGIN.isActive(env);
            if (isActive
                    && duty.isPartOf(schedule)
                    && isDue(duty, update(duty, ChainDamage.NONE, Seen::state))) {
                due.add(new JobSource.Due(duty.lockName(schedule), () -> perform(duty)));
            }
        }
        return due;
    }

    /// A turn is due by the clock. The other duties follow the turns, so they wait for a good backup.
    private boolean isDue(Duty duty, Seen seen) {
        if (duty != Duty.TURN && !seen.newest().exists()) {
            return false;
        }
        long nanos = env.clock().nanos();
        long targetMillis = duty == Duty.TURN ? seen.nowMillis() : seen.newest().at().millis();
        if (duty == Duty.RENEWAL && seen.damage().needsRepair()) {
            targetMillis = Long.MAX_VALUE;
        }
        return nanos - pausedUntilNanos.getOrDefault(duty, nanos) >= 0
                && seen.state().isDue(seen.nowMillis(), targetMillis, duty.periodMillis(schedule));
    }

    private void perform(Duty duty) {
        long id = env.random().nextLong() | 1;
        Seen claimed =
                update(
                        duty,
                        ChainDamage.NONE,
                        seen -> isDue(duty, seen) ? seen.state().busy(id, 0) : seen.state());
        if (claimed.state().runner() != id) {
            return;
        }
        ScheduledRun run =
                new ScheduledRun(
                        env,
                        tasks,
                        schedule,
                        duty,
                        id,
                        claimed.newest(),
                        claimed.state().last(),
                        claimed.damage());
        run.start();
        try {
            supervise(duty, run);
        } finally {
            run.cancel();
            // A run that hangs in the storage makes no further call to the node.
            Cancellation.ignore(() -> run.outcome().await(env, STOP_NANOS));
        }
    }

    /// Returns when the run's outcome is recorded, or this node has lost the duty.
    private void supervise(Duty duty, ScheduledRun run) {
        while (!Cancellation.isWanted()) {
            Outcome outcome = run.outcome().await(env, interval().toNanos());
            if (outcome == Outcome.FAILED) {
                // The other nodes try first: the cause may be this node's disk or credentials.
                pausedUntilNanos.put(
                        duty,
                        env.clock().nanos() + 2 * duty.retryMillis(schedule) * NANOS_PER_MILLI);
            }
            try {
                Seen updated =
                        update(duty, run.damage(), seen -> reported(duty, seen, run, outcome));
                if (updated.state().runner() != run.id()) {
                    return;
                }
            } catch (QuorateException failure) {
                log.debug("the state of the backup schedule was not updated", failure);
                Cancellation.sleep(env, interval().toNanos());
            }
        }
    }

    /// @param outcome null while the run goes on
    private ScheduleState reported(
            Duty duty, Seen seen, ScheduledRun run, @Nullable Outcome outcome) {
        ScheduleState state = seen.state().with(run.done());
        if (state.runner() != run.id() || outcome == null) {
            return state;
        }
        long deferral = duty.deferralMillis(schedule);
        return state.busy(
                0,
                switch (outcome) {
                    case SUCCEEDED -> 0;
                    case DEFERRED -> (seen.nowMillis() / deferral + 1) * deferral;
                    case FAILED -> seen.nowMillis() + duty.retryMillis(schedule);
                });
    }

    private Seen update(Duty duty, ChainDamage reported, Function<Seen, ScheduleState> change) {
        return transactions.call(transaction -> {
            long nowMillis = transaction.start().millis();
            ScheduleState created = ScheduleState.created(nowMillis);
            StoredRecord<ScheduleState> row = ScheduleState.TABLE.row(duty.rowName(schedule));
            ScheduleState stored = row.read(transaction);
            ScheduleState before = Objects.requireNonNullElse(stored, created);
            ScheduleState turns =
                    duty == Duty.TURN
                            ? before
                            : Objects.requireNonNullElse(
                                    ScheduleState.TABLE
                                            .row(Duty.TURN.rowName(schedule))
                                            .read(transaction),
                                    created);
            ChainDamage damage = reported.mergeInto(transaction, schedule);
            ScheduleState state = change.apply(new Seen(before, turns.last(), damage, nowMillis));
            if (duty == Duty.TURN) {
                ScheduleState good =
                        damage.needsRepair() || !state.last().exists()
                                ? ScheduleState.created(state.createdMillis())
                                : state;
                lastGoodNanos = env.clock().nanos() - good.ageMillis(nowMillis) * NANOS_PER_MILLI;
                lastGood = good.last();
                if (state.last().at().isAfter(before.last().at())
                        && ClusterFeature.BACKUP_ORIGIN.isActive(env)) {
                    new ScheduledChain(
                                    state.last().id(),
                                    nowMillis + schedule.keepHistory().toMillis())
                            .write(transaction, schedule.name());
                }
            }
            if (!state.equals(duty == Duty.TURN ? stored : before)) {
                row.write(transaction, state);
            }
            return new Seen(state, turns.last(), damage, nowMillis);
        });
    }

    /// Stops a running backup, which another node then continues.
    @Override
    public void close() {
        stop.run();
    }
}
