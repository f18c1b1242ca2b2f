package io.quorate.server.backup.schedule;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.event.Events;
import io.quorate.server.backup.BackupLocation;
import io.quorate.server.backup.BackupRotation;
import io.quorate.server.backup.BackupRotation.Taken;
import io.quorate.server.backup.JobContext;
import io.quorate.server.backup.NodeTasks;
import io.quorate.server.backup.OwnNode;
import io.quorate.server.backup.Retention;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One turn of a schedule on this node, and the deletion of expired backups after it. It runs on platform threads,
/// since compression and file writes would hold up the carriers that also run Raft.
final class ScheduledRun {
    static final String FINISHED = "quorate_server_backups_total";
    static final String FAILURES = "quorate_server_backup_failures_total";

    private static final Logger log = LoggerFactory.getLogger(ScheduledRun.class);
    private static final int PARALLEL = 2;
    private static final String WARNING = "warning: ";

    private final Env env;
    private final OwnNode node;
    private final BackupSchedule schedule;
    private final long id;
    private final Cancellation cancellation = new Cancellation();
    private final Promise<Boolean> succeeded = new Promise<>();
    private volatile Taken newest;
    private volatile boolean isCancelledByUser;

    /// @param id not 0
    /// @param previous the schedule's last good backup
    ScheduledRun(Env env, NodeTasks tasks, BackupSchedule schedule, long id, Taken previous) {
        this.env = env;
        node = tasks.ownNode(cancellation);
        this.schedule = schedule;
        this.id = id;
        newest = previous;
    }

    long id() {
        return id;
    }

    /// The last good backup that this run knows. Final once [#succeeded] is done.
    Taken newest() {
        return newest;
    }

    Promise<Boolean> succeeded() {
        return succeeded;
    }

    /// Whether CANCEL JOB has ended it.
    boolean isCancelledByUser() {
        return isCancelledByUser;
    }

    void start() {
        env.tasks()
                .startLoop(
                        "scheduled-backup",
                        () -> {
                            try {
                                env.tasks().attempt("scheduled-backup", this::run);
                            } finally {
                                if (!succeeded.isDone()) {
                                    env.metrics().counter(FAILURES).increment();
                                    Events.warning(
                                            env,
                                            "backup",
                                            "a scheduled backup failed; see this node's log");
                                    succeeded.complete(false);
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
                JobContext.of(
                        node,
                        env.tasks(),
                        env.clock(),
                        env.random(),
                        PARALLEL,
                        ScheduledRun::report);
        try (BackupLocation location = schedule.location().open()) {
            BackupRotation rotation = new BackupRotation(context, location, env.random()::nextLong);
            rotation.turn(
                    schedule.every(),
                    schedule.fullEvery(),
                    backup -> {
                        newest = backup;
                        env.metrics().counter(FINISHED).increment();
                        Events.info(env, "backup", "a scheduled backup is complete");
                    });
            Duration retain = schedule.retain();
            if (retain != null) {
                Retention.apply(context, location, retain);
            }
            succeeded.complete(true);
        } catch (QuorateException failure) {
            isCancelledByUser =
                    failure.code() == ErrorCode.QUERY_CANCELED && !cancellation.isCancelled();
            logFailure(failure.message(), failure.hint());
        } catch (IOException | IllegalArgumentException failure) {
            logFailure(failure.toString(), null);
        }
    }

    private void logFailure(String reason, @Nullable String hint) {
        log.warn(
                "scheduled backup failed location=\"{}\" reason=\"{}\"",
                schedule.name(),
                hint == null ? reason : reason + ". " + hint);
    }

    private static void report(String line) {
        if (line.startsWith(WARNING)) {
            log.warn("scheduled backup: {}", line.substring(WARNING.length()));
        } else {
            log.info("scheduled backup: {}", line);
        }
    }
}
