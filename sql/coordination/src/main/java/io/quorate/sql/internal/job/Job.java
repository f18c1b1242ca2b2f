package io.quorate.sql.internal.job;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A running job, as its coordinator sees it.
public final class Job {
    private static final int ERROR_LENGTH_MAX = 1_000;

    private final Env env;
    private final long id;
    private final JobSpec spec;
    private final TaskQueue tasks;
    private final JobResources resources;
    private final long startMillis;

    /// The part of a listed job that this unlisted job carries out; null if this job is listed.
    private final @Nullable JobPart part;

    /// The job's own tasks, or those of its latest part.
    private volatile TaskQueue shownTasks;

    private final Cancellation cancellation = new Cancellation();
    private volatile Progress progress = new Progress("starting", 0, 0);
    private volatile @Nullable Baseline baseline;
    private volatile boolean isCancelledByUser;
    private volatile boolean isAbandoned;

    /// The report from which the rate is measured. A resumed job does not begin at zero.
    private record Baseline(long nanos, long done) {}

    /// @param done the work of the whole job so far, in any unit that is about proportional to time
    /// @param total an estimate in the same unit; 0 if unknown
    public record Progress(String phase, long done, long total) {}

    Job(
            Env env,
            long id,
            JobSpec spec,
            TaskQueue tasks,
            JobResources resources,
            @Nullable JobPart part) {
        this.env = env;
        startMillis = env.clock().wallMillis();
        this.id = id;
        this.spec = spec;
        this.tasks = tasks;
        this.resources = resources;
        this.part = part;
        shownTasks = tasks;
    }

    public long id() {
        return id;
    }

    public TaskQueue tasks() {
        return tasks;
    }

    /// The resources that the tasks on the coordinator's node get.
    public JobResources resources() {
        return resources;
    }

    /// Records the [Progress].
    public void report(String phase, long done, long total) {
        if (total > 0 && (baseline == null || done < progress.done())) {
            baseline = new Baseline(env.clock().nanos(), done);
        }
        progress = new Progress(phase, done, total);
        if (part != null) {
            part.report(phase, done, total);
        }
    }

    public Progress progress() {
        return progress;
    }

    /// Whether CANCEL JOB has named it.
    public boolean isCancelledByUser() {
        return isCancelledByUser;
    }

    /// Whether it was cancelled because its node stops or another has taken over. It must then undo no resumable work.
    public boolean isAbandoned() {
        return isAbandoned;
    }

    void cancel() {
        isCancelledByUser = true;
        cancellation.cancel("canceling job " + JobStatus.numberOf(id) + " due to user request");
    }

    void abandon(String reason) {
        isAbandoned = true;
        cancellation.cancel(reason);
    }

    JobSpec spec() {
        return spec;
    }

    /// Lists the nodes that run these tasks as the job's nodes.
    void show(TaskQueue running) {
        shownTasks = running;
    }

    Cancellation cancellation() {
        return cancellation;
    }

    JobStatus status() {
        Progress now = progress;
        return new JobStatus(
                id,
                spec,
                env.node(),
                isCancelledByUser ? JobStatus.State.CANCELING : JobStatus.State.RUNNING,
                now,
                leftMillis(now),
                startMillis,
                null,
                null,
                shownTasks.busyNodes());
    }

    JobStatus endStatus(@Nullable Throwable failure) {
        JobStatus.State state =
                failure == null ? JobStatus.State.SUCCEEDED : JobStatus.State.FAILED;
        String error = failure == null ? null : failure.toString();
        if (failure instanceof QuorateException known) {
            state =
                    isCancelledByUser || known.code() == ErrorCode.QUERY_CANCELED
                            ? JobStatus.State.CANCELED
                            : state;
            error = known.message();
        }
        if (error != null && error.codePointCount(0, error.length()) > ERROR_LENGTH_MAX) {
            error = error.substring(0, error.offsetByCodePoints(0, ERROR_LENGTH_MAX));
        }
        return new JobStatus(
                id,
                spec,
                env.node(),
                state,
                progress,
                null,
                startMillis,
                env.clock().wallMillis(),
                error,
                List.of());
    }

    private @Nullable Long leftMillis(Progress now) {
        Baseline from = baseline;
        if (from == null || now.done() <= from.done() || now.done() > now.total()) {
            return null;
        }
        double elapsedMillis = (env.clock().nanos() - from.nanos()) / 1e6;
        return Math.round(elapsedMillis * (now.total() - now.done()) / (now.done() - from.done()));
    }
}
