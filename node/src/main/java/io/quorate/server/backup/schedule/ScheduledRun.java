package io.quorate.server.backup.schedule;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.event.Events;
import io.quorate.common.version.ClusterFeature;
import io.quorate.server.backup.BackupJob;
import io.quorate.server.backup.BackupLocation;
import io.quorate.server.backup.BackupUpkeep;
import io.quorate.server.backup.JobContext;
import io.quorate.server.backup.NodeTasks;
import io.quorate.server.backup.OwnNode;
import io.quorate.server.backup.Retention;
import io.quorate.server.backup.Taken;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One run of a [Duty] on this node. It runs on platform threads,
/// since compression and file writes would hold up the carriers that also run Raft.
final class ScheduledRun {
    static final String FINISHED = "quorate_server_backups_total";
    static final String FAILURES = "quorate_server_backup_failures_total";

    private static final Logger log = LoggerFactory.getLogger(ScheduledRun.class);
    private static final int PARALLEL = 4;
    private static final String WARNING = "warning: ";

    private final Env env;
    private final OwnNode node;
    private final BackupSchedule schedule;
    private final Duty duty;
    private final long id;
    private final Taken newest;
    private final Cancellation cancellation = new Cancellation();
    private final Promise<Outcome> outcome = new Promise<>();
    private volatile Taken done;

    /// Written only by the run's thread.
    private volatile ChainDamage damage;

    enum Outcome {
        SUCCEEDED,

        /// CANCEL JOB has ended the run, or a restore has kept it from deleting.
        DEFERRED,
        FAILED
    }

    /// @param id not 0
    /// @param newest the schedule's last good backup
    /// @param done as in the duty's row
    ScheduledRun(
            Env env,
            NodeTasks tasks,
            BackupSchedule schedule,
            Duty duty,
            long id,
            Taken newest,
            Taken done,
            ChainDamage damage) {
        this.env = env;
        node = tasks.ownNode(cancellation);
        this.schedule = schedule;
        this.duty = duty;
        this.id = id;
        this.newest = newest;
        this.done = done;
        this.damage = damage;
    }

    long id() {
        return id;
    }

    /// The last backup that the duty has taken or seen to. Final once there is an [#outcome].
    Taken done() {
        return done;
    }

    ChainDamage damage() {
        return damage;
    }

    Promise<Outcome> outcome() {
        return outcome;
    }

    void start() {
        env.tasks()
                .startLoop(
                        "scheduled-backup",
                        () -> {
                            try {
                                env.tasks().attempt("scheduled-backup", this::run);
                            } finally {
                                if (!outcome.isDone()) {
                                    fail(Outcome.FAILED);
                                }
                            }
                        });
    }

    /// The run fails at its next call to the cluster.
    void cancel() {
        cancellation.cancel("the scheduled backup was stopped");
    }

    private void run() {
        JobContext context =
                JobContext.of(node, env.tasks(), env.clock(), env.random(), PARALLEL, this::report);
        try (BackupLocation location = schedule.location().open()) {
            outcome.complete(
                    switch (duty) {
                        case TURN -> takeTurn(context, location);
                        case RENEWAL -> renew(context, location);
                        case MERGE -> {
                            done =
                                    upkeep(context, location)
                                            .merge(newest, done, schedule.mergeEvery());
                            yield Outcome.SUCCEEDED;
                        }
                    });
        } catch (QuorateException failure) {
            logFailure(failure.message(), failure.hint());
            if (failure.code() == ErrorCode.QUERY_CANCELED && !cancellation.isCancelled()) {
                fail(Outcome.DEFERRED);
            }
        } catch (IOException | IllegalArgumentException failure) {
            logFailure(failure.toString(), null);
        }
    }

    private Outcome takeTurn(JobContext context, BackupLocation location) throws IOException {
        new BackupJob(context, location, env.random().nextLong())
                .turn(
                        newest,
                        schedule.keepHistory(),
                        schedule.fullEvery(),
                        this::noteLastGood,
                        at -> {
                            // No renewal would repair the damage before the upgrade is complete.
                            if (ClusterFeature.BACKUP_ORIGIN.isActive(env)) {
                                damage = damage.foundAt(at);
                            }
                        });
        // Until the upgrade is complete, a turn is the only duty.
        if (!ClusterFeature.BACKUP_ORIGIN.isActive(env)) {
            retain(context, location);
        }
        return Outcome.SUCCEEDED;
    }

    private void noteLastGood(Taken backup) {
        if (backup.exists()) {
            countBackup(backup.isFull());
        } else if (done.exists()) {
            warnOfStoredBackups();
        }
        done = backup;
    }

    private Outcome renew(JobContext context, BackupLocation location) throws IOException {
        Duration fullEvery = schedule.hasIncrementals() ? schedule.fullEvery() : null;
        if (upkeep(context, location).renew(newest, fullEvery, damage.found())) {
            countBackup(true);
        }
        damage = damage.asRepaired();
        if (!retain(context, location)) {
            return Outcome.DEFERRED;
        }
        done = newest;
        return Outcome.SUCCEEDED;
    }

    private BackupUpkeep upkeep(JobContext context, BackupLocation location) {
        return new BackupUpkeep(context, location, at -> damage = damage.foundAt(at));
    }

    private boolean retain(JobContext context, BackupLocation location) throws IOException {
        Duration period = schedule.retain();
        return period == null || Retention.apply(context, location, period);
    }

    private void countBackup(boolean isFull) {
        env.metrics().counter(FINISHED).increment();
        if (isFull) {
            Events.info(env, "backup", "a scheduled full backup is complete");
        }
    }

    private void fail(Outcome failure) {
        env.metrics().counter(FAILURES).increment();
        Events.warning(env, "backup", "a scheduled backup failed; see this node's log");
        outcome.complete(failure);
    }

    private void warnOfStoredBackups() {
        Events.warning(env, "backup", "the stored backups need attention; see this node's log");
    }

    private void logFailure(String reason, @Nullable String hint) {
        log.warn(
                "scheduled backup failed location=\"{}\" reason=\"{}\"",
                schedule.name(),
                hint == null ? reason : reason + ". " + hint);
    }

    private void report(String line) {
        if (line.startsWith(WARNING)) {
            log.warn("scheduled backup: {}", line.substring(WARNING.length()));
            if (duty != Duty.TURN) {
                warnOfStoredBackups();
            }
        } else {
            log.info("scheduled backup: {}", line);
        }
    }
}
