package io.quorate.sql.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.InternalErrors;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.sql.internal.backup.JobControl;
import io.quorate.sql.internal.job.Job;
import io.quorate.sql.internal.job.JobSpec;
import io.quorate.sql.internal.job.JobStatus;
import io.quorate.sql.internal.job.Jobs;
import io.quorate.sql.internal.job.TaskQueue;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The jobs that this node coordinates for the drivers of backups and restores; see [JobControl].
public final class DrivenJobs {
    private static final long ROUND_NANOS = 20_000_000L;

    /// A driver that is silent for so long is taken for lost. Its next call starts another job.
    private static final long SILENCE_NANOS = 60_000_000_000L;

    /// How long a cancelled job is remembered for a driver that has not called since.
    private static final long REMEMBERED_NANOS = 86_400_000_000_000L;

    private final Env env;
    private final Jobs jobs;
    private final Supplier<List<NodeId>> nodes;
    private final int processors;
    private final Map<Long, Driven> byDriver = new ConcurrentSkipListMap<>();

    public DrivenJobs(Env env, Jobs jobs, Supplier<List<NodeId>> nodes, int processors) {
        this.env = env;
        this.jobs = jobs;
        this.nodes = nodes;
        this.processors = processors;
    }

    JobControl.Status exchange(JobControl.Update update, long role) {
        Driven created = new Driven(update.kind());
        Driven driven =
                Objects.requireNonNullElse(byDriver.putIfAbsent(update.driver(), created), created);
        if (driven == created) {
            byDriver.values().removeIf(Driven::isForgotten);
            JobSpec spec = new JobSpec(update.kind(), update.description(), 0, role);
            env.tasks().start("backup-job", () -> created.run(spec));
        }
        Job job = Cancellation.await(driven.started);
        driven.heardNanos = env.clock().nanos();
        QuorateException failure = driven.failure;
        if (failure != null && !job.isCancelledByUser()) {
            byDriver.remove(update.driver(), driven);
            throw failure;
        }
        job.report(update.progress().phase(), update.progress().done(), update.progress().total());
        update.received().forEach(driven.outputs::remove);
        driven.arrived.addAll(update.tasks());
        return new JobControl.Status(
                job.id(),
                true,
                nodes.get().size() * Math.max(1, processors),
                job.isCancelledByUser()
                        ? "canceling job " + JobStatus.numberOf(job.id()) + " due to user request"
                        : null,
                new TreeMap<>(driven.outputs));
    }

    void end(long driver, @Nullable String error) {
        Driven driven = byDriver.remove(driver);
        if (driven != null) {
            driven.verdict.complete(Optional.ofNullable(error));
            Cancellation.await(driven.ended);
        }
    }

    private final class Driven {
        private final JobSpec.Kind kind;
        private final Promise<Job> started = new Promise<>();
        private final Promise<Boolean> ended = new Promise<>();

        /// The driver's error, or empty for its success.
        private final Promise<Optional<String>> verdict = new Promise<>();

        private final Queue<JobControl.Assignment> arrived = new ConcurrentLinkedQueue<>();
        private final Map<Long, ByteSlice> outputs = new ConcurrentSkipListMap<>();

        /// Owned by the job's thread.
        private final Set<Long> running = new HashSet<>();

        private volatile long heardNanos = env.clock().nanos();
        private volatile @Nullable QuorateException failure;

        Driven(JobSpec.Kind kind) {
            this.kind = kind;
        }

        boolean isForgotten() {
            return ended.isDone() && env.clock().nanos() - heardNanos > REMEMBERED_NANOS;
        }

        void run(JobSpec spec) {
            try {
                jobs.run(spec, this::coordinate);
            } catch (RuntimeException | Error thrown) {
                failure = InternalErrors.ofStatement(thrown);
            } finally {
                arrived.clear();
                outputs.clear();
                ended.complete(true);
            }
        }

        private boolean coordinate(Job job) {
            started.complete(job);
            while (!verdict.isDone()) {
                if (env.clock().nanos() - heardNanos > SILENCE_NANOS) {
                    throw new QuorateException(
                            ErrorCode.CONNECTION_FAILURE,
                            "the command has stopped, or continues on another node");
                }
                for (JobControl.Assignment task = arrived.poll();
                        task != null;
                        task = arrived.poll()) {
                    submit(job.tasks(), task);
                }
                if (!job.tasks().advance(ROUND_NANOS)) {
                    verdict.await(env, ROUND_NANOS);
                }
            }
            Optional<String> error = verdict.await();
            if (error.isPresent()) {
                throw new QuorateException(ErrorCode.IO_ERROR, error.get());
            }
            return true;
        }

        private void submit(TaskQueue queue, JobControl.Assignment task) {
            if (!outputs.containsKey(task.id()) && running.add(task.id())) {
                queue.submit(
                        JobControl.TASK,
                        () -> placeOf(queue, task),
                        task::input,
                        (_, output) -> {
                            outputs.put(task.id(), output);
                            running.remove(task.id());
                        });
            }
        }

        private NodeId placeOf(TaskQueue queue, JobControl.Assignment task) {
            ByteSlice key = task.key();
            if (key != null) {
                KeyRange range = new KeyRange(key, key.successor());
                return kind == JobSpec.Kind.BACKUP
                        ? queue.backupReplicaOf(range)
                        : queue.leaderOf(range);
            }
            List<NodeId> members = nodes.get();
            return members.get(Math.floorMod(task.id(), members.size()));
        }
    }
}
