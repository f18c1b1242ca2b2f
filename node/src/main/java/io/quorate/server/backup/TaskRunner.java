package io.quorate.server.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codecs;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.server.backup.storage.BackupStorage;
import io.quorate.sql.internal.backup.JobControl;
import io.quorate.sql.internal.job.JobSpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The driver's side of a job; see [JobControl]. It offers tasks on a remote storage to the nodes, runs the others and the
/// declined ones in this process, and reports the progress. For one thread, which also runs all callbacks.
final class TaskRunner implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(TaskRunner.class);
    private static final long POLL_NANOS = 25_000_000L;
    private static final long REPORT_NANOS = 500_000_000L;

    /// Neighbouring regions may have one leader, so it takes more tasks than slots to keep all nodes busy.
    private static final int TASKS_PER_SLOT = 4;

    private final JobContext context;
    private final BackupStorage storage;
    private final LocalTasks local;
    private final SortedMap<Long, LocalTasks.Pending> offered = new TreeMap<>();
    private @Nullable Listing listing;
    private JobControl.@Nullable Status status;
    private Progress progress;
    private long lastId;
    private long sentId;
    private long exchangedNanos;

    /// When a task was last submitted or answered.
    private long activeNanos;

    private long doneByNodes;
    private boolean hasWarned;

    private record Listing(ClusterLink link, long driver, JobSpec.Kind kind, String description) {}

    interface Body<T> {
        T run() throws IOException;
    }

    TaskRunner(JobContext context, BackupLocation location) {
        this.context = context;
        storage = location.storage();
        local = new LocalTasks(context, location);
        progress = new Progress(context, "starting", 0);
    }

    /// Runs the body as a job of the cluster.
    ///
    /// @param driver a random number
    <T> T asJob(ClusterLink link, long driver, JobSpec.Kind kind, String description, Body<T> body)
            throws IOException {
        listing = new Listing(link, driver, kind, description);
        try {
            exchange();
            T result = body.run();
            end(null);

            return result;
        } catch (IOException | RuntimeException failure) {
            fail(failure);
            throw failure;
        }
    }

    /// Tells the user how many tasks the nodes ran, if any.
    void reportTasks() {
        if (doneByNodes > 0) {
            context.output().accept("the nodes ran " + doneByNodes + " of " + lastId + " tasks");
        }
    }

    /// Ends the job and its tasks. No call to the cluster is repeated afterwards.
    void fail(Exception failure) {
        end(failure instanceof QuorateException error ? error.message() : failure.toString());
        local.close();
    }

    /// Whether tasks are offered to the nodes. That takes a job, which `restore --check` does not have.
    boolean isDistributed() {
        return listing != null && storage.isRemote();
    }

    /// Begins the next phase of the job.
    Progress begin(String phase, long total) {
        progress = new Progress(context, phase, total);
        return progress;
    }

    /// How many unfinished tasks keep all workers busy.
    int capacity() {
        return Math.max(
                context.parallel(),
                status != null && isDistributed() ? TASKS_PER_SLOT * status.slots() : 0);
    }

    boolean hasRoom() {
        return offered.size() + local.size() < capacity();
    }

    boolean isIdle() {
        return offered.isEmpty() && local.size() == 0;
    }

    void submit(BackupTask task, Consumer<ByteSlice> callback) {
        activeNanos = context.clock().nanos();
        LocalTasks.Pending pending = new LocalTasks.Pending(task, callback);
        if (isDistributed()) {
            offered.put(++lastId, pending);
        } else {
            local.add(pending);
        }
    }

    /// Runs the callbacks of tasks that have ended, or else waits a moment. Throws the failure of a task.
    void advance() throws IOException {
        if (!local.advance()) {
            context.tasks().parkNanos(pollNanos());
        }
        keepAlive();
    }

    /// Does an [#exchange] if one is due.
    void keepAlive() {
        progress.show();
        if (context.clock().nanos() - exchangedNanos
                >= (offered.isEmpty() ? REPORT_NANOS : pollNanos())) {
            exchange();
        }
    }

    /// Slow tasks are polled less often.
    private long pollNanos() {
        return Math.clamp((context.clock().nanos() - activeNanos) / 16, POLL_NANOS, REPORT_NANOS);
    }

    /// Sends the progress and the new tasks, and takes the answers. Throws QUERY_CANCELED after CANCEL JOB.
    void exchange() {
        if (listing == null) {
            return;
        }
        JobControl.Status now;
        try {
            now = listing.link().control().exchange(update(listing));
        } finally {
            exchangedNanos = context.clock().nanos();
        }
        sentId = status == null || status.job() == now.job() ? lastId : 0;
        status = now;
        if (now.cancellation() != null) {
            throw new QuorateException(ErrorCode.QUERY_CANCELED, now.cancellation());
        }
        now.outputs().forEach(this::take);
    }

    boolean isCancelled() {
        return status != null && status.cancellation() != null;
    }

    private JobControl.Update update(Listing job) {
        List<JobControl.Assignment> tasks = new ArrayList<>();
        offered.tailMap(sentId + 1)
                .forEach((id, pending) -> {
                    BackupTask.Offer offer =
                            new BackupTask.Offer(storage.toString(), pending.task());
                    tasks.add(
                            new JobControl.Assignment(
                                    id,
                                    pending.task().key(),
                                    Codecs.encode(BackupTask.Offer.CODEC, offer)));
                });
        List<Long> received = status == null ? List.of() : List.copyOf(status.outputs().keySet());
        return new JobControl.Update(
                job.driver(), job.kind(), job.description(), progress.ofJob(), tasks, received);
    }

    private void take(long id, ByteSlice answer) {
        LocalTasks.Pending pending = offered.remove(id);
        if (pending == null) {
            return;
        }
        activeNanos = context.clock().nanos();
        switch (Codecs.decode(BackupTask.Answer.CODEC, answer)) {
            case BackupTask.Done(ByteSlice output) -> {
                doneByNodes++;
                pending.callback().accept(output);
            }
            case BackupTask.Declined declined -> {
                if (declined.problem() != null && !hasWarned) {
                    hasWarned = true;
                    context.output().accept("warning: taking over tasks of " + declined.problem());
                }
                local.add(pending);
            }
        }
    }

    private void end(@Nullable String error) {
        Listing job = listing;
        listing = null;
        if (job != null) {
            job.link().stopRepeating();
            try {
                job.link().control().end(job.driver(), error);
            } catch (QuorateException unreachable) {
                log.debug("a job is left to expire", unreachable);
            }
        }
    }

    @Override
    public void close() {
        local.close();
    }
}
