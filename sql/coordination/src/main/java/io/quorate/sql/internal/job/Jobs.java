package io.quorate.sql.internal.job;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Priority;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.RegionClient;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.txn.internal.TransactionManager;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A node's part in the jobs of the cluster: it coordinates some, and runs tasks of any.
public final class Jobs {

    private final Env env;
    private final RegionClient regions;
    private final TaskHost host;
    private final JobStore store;
    private final JobRegistry registry;
    private final Supplier<SessionLocks> locks;
    private final List<JobScheduler> schedulers = new CopyOnWriteArrayList<>();

    /// @param processors how many tasks of one job run here at once
    /// @param locks opens locks that belong to no session
    public Jobs(
            Env env,
            RegionClient regions,
            int processors,
            TransactionManager transactions,
            Supplier<List<NodeId>> nodes,
            Supplier<SessionLocks> locks) {
        this.env = env;
        this.regions = regions;
        this.locks = locks;
        store = new JobStore(transactions);
        registry = new JobRegistry(env, nodes);
        host = new TaskHost(env, Math.max(1, processors));
    }

    /// Registers the handler of a kind of task on this node.
    public <I, O> void serve(TaskType<I, O> type, TaskType.Handler<I, O> handler) {
        host.serve(type, handler);
    }

    public void start() {
        host.start();
        registry.start();
    }

    public void stop() {
        registry.abandonAll("the node is stopping");
        schedulers.forEach(JobScheduler::stop);
        host.stop();
    }

    /// Runs a source's due work from now on, until the result is run or the node stops.
    public Runnable schedule(JobSource source) {
        JobScheduler scheduler = new JobScheduler(env, source, store, locks);
        schedulers.add(scheduler);
        scheduler.start();
        return () -> {
            if (schedulers.remove(scheduler)) {
                scheduler.stop();
            }
        };
    }

    public JobRegistry registry() {
        return registry;
    }

    /// Runs a job on the calling thread at bulk priority, and throws what its body throws. A cancel of the caller's work
    /// ends it. On return its tasks on this node have ended, and those on other nodes are being cancelled.
    /// An [abandoned][Job#isAbandoned] job ends with CANNOT_CONNECT_NOW.
    public <T> T run(JobSpec spec, Function<Job, T> body) {
        return runListed(spec, job -> call(job, body));
    }

    /// As [#run], but at the caller's priority, for a job whose bulk work is done by [#runPart].
    public void runInParts(JobSpec spec, Consumer<JobPart> body) {
        runListed(
                spec,
                job ->
                        callCancellable(
                                job,
                                () -> {
                                    body.accept(new JobPart(job, 0, 1));
                                    return job;
                                }));
    }

    /// Runs a part of a job at bulk priority, on that job's thread. The body gets an unlisted job,
    /// whose tasks and resources end with the part. The whole job can so go on after a part has failed.
    public void runPart(JobPart part, Consumer<Job> body) {
        Job whole = part.job();
        Running running = open(whole.spec(), part);
        whole.show(running.job().tasks());
        try {
            call(
                    running.job(),
                    job -> {
                        body.accept(job);
                        return job;
                    });
        } finally {
            whole.show(whole.tasks());
            endTasks(running.job(), running.hosted());
        }
    }

    private <T> T runListed(JobSpec spec, Function<Job, T> body) {
        Running running = begin(spec);
        Throwable failure = null;
        try {
            return body.apply(running.job());
        } catch (RuntimeException | Error thrown) {
            failure = thrown;
            throw thrown;
        } finally {
            end(running, failure);
        }
    }

    /// Prepares a load, which becomes a job only if it turns out large.
    ///
    /// @param newKeys where the keys of a table begin that nobody else uses yet; null for any other table
    /// @param rowsTotal an estimate; 0 if unknown
    public LoadJob load(Supplier<JobSpec> spec, @Nullable ByteSlice newKeys, long rowsTotal) {
        return new LoadJob(this, regions, spec, newKeys, rowsTotal);
    }

    record Running(Job job, TaskGroup<Long, TaskReply> hosted) {}

    Running begin(JobSpec spec) {
        Running running = open(spec, null);
        registry.add(running.job());
        DueRun.adopt(running.job());
        return running;
    }

    private Running open(JobSpec spec, @Nullable JobPart part) {
        long id = env.random().nextLong() >>> 11;
        long number = JobStatus.numberOf(part == null ? id : part.job().id());
        TaskGroup<Long, TaskReply> hosted = host.open(id, env.node());
        TaskQueue tasks = new TaskQueue(env, host, regions, id, number);
        return new Running(new Job(env, id, spec, tasks, hosted.resources(), part), hosted);
    }

    void end(Running running, @Nullable Throwable failure) {
        Job job = running.job();
        try {
            endTasks(job, running.hosted());
        } finally {
            registry.end(job.endStatus(failure));
        }
    }

    <T> T call(Job job, Function<Job, T> body) {
        return callCancellable(job, () -> Priority.BULK.call(() -> body.apply(job)));
    }

    private <T> T callCancellable(Job job, Supplier<T> body) {
        try {
            return job.cancellation().callNested(env, body);
        } catch (QuorateException error) {
            throw job.isAbandoned() && error.code() == ErrorCode.QUERY_CANCELED
                    ? new QuorateException(ErrorCode.CANNOT_CONNECT_NOW, error.message(), error)
                    : error;
        }
    }

    private void endTasks(Job job, TaskGroup<Long, TaskReply> hosted) {
        job.cancellation().cancel("the job has ended");
        for (NodeId node : job.tasks().nodes()) {
            if (!node.equals(env.node())) {
                env.tasks().start("job-end", () -> host.call(node, new TaskRequest.End(job.id())));
            }
        }
        hosted.end();
        hosted.released().await();
    }

    /// The resources of a job on this node, for a service that gives them to the tasks of other nodes; null if it has none.
    public @Nullable JobResources resourcesOf(long job) {
        TaskGroup<Long, TaskReply> hosted = host.find(job);
        return hosted == null ? null : hosted.resources();
    }
}
