package io.quorate.sql.internal.job;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Priority;
import io.quorate.region.api.RegionClient;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A node's part in the jobs of the cluster: it coordinates some, and runs tasks of any.
public final class Jobs {
    private final Env env;
    private final RegionClient regions;
    private final TaskHost host;

    /// @param processors how many tasks of one job run here at once
    public Jobs(Env env, RegionClient regions, int processors) {
        this.env = env;
        this.regions = regions;
        host = new TaskHost(env, Math.max(1, processors));
    }

    /// Registers the handler of a kind of task on this node.
    public <I, O> void serve(TaskType<I, O> type, TaskType.Handler<I, O> handler) {
        host.serve(type, handler);
    }

    public void start() {
        host.start();
    }

    public void stop() {
        host.stop();
    }

    /// Runs a job on the calling thread at bulk priority, and throws what its body throws. A cancel of the caller's work
    /// ends it. On return its tasks on this node have ended, and those on other nodes are being cancelled.
    public <T> T run(JobSpec spec, Function<Job, T> body) {
        long id = env.random().nextLong() >>> 11;
        HostedJob hosted = host.open(id, env.node());
        Job job = new Job(id, spec, new TaskQueue(env, host, regions, id), hosted.resources());
        Cancellation cancellation = new Cancellation();
        try {
            return cancellation.callNested(env, () -> Priority.BULK.call(() -> body.apply(job)));
        } finally {
            cancellation.cancel("the job has ended");
            for (NodeId node : job.tasks().nodes()) {
                if (!node.equals(env.node())) {
                    env.tasks().start("job-end", () -> host.call(node, new TaskRequest.End(id)));
                }
            }
            hosted.end();
            hosted.released().await();
        }
    }

    /// The resources of a job on this node, for a service that gives them to the tasks of other nodes; null if it has none.
    public @Nullable JobResources resourcesOf(long job) {
        HostedJob hosted = host.find(job);
        return hosted == null ? null : hosted.resources();
    }
}
