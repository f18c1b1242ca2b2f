package io.quorate.sql.internal.job;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/// Runs this node's tasks for the jobs of all coordinators, and calls the hosts of other nodes.
final class TaskHost {
    private static final long POLL_NANOS = 2_000_000_000L;
    private static final long CALL_NANOS = 2 * POLL_NANOS;
    private static final long PROBE_INTERVAL_NANOS = 5_000_000_000L;

    /// A coordinator that is silent for so long is taken for lost.
    private static final long SILENCE_NANOS = 30_000_000_000L;

    private final Env env;
    private final int width;
    private final Map<String, TaskType.Handler<ByteSlice, ByteSlice>> handlers =
            new ConcurrentHashMap<>();
    private final Map<Long, TaskGroup<Long, TaskReply>> jobs = new ConcurrentSkipListMap<>();

    private volatile boolean isStopped;

    TaskHost(Env env, int width) {
        this.env = env;
        this.width = width;
    }

    void start() {
        env.network().serve(TaskRequest.SERVICE, this::handle);
    }

    void stop() {
        isStopped = true;
        jobs.values().forEach(TaskGroup::end);
    }

    int width() {
        return width;
    }

    <I, O> void serve(TaskType<I, O> type, TaskType.Handler<I, O> handler) {
        handlers.put(
                type.name(),
                (input, resources) ->
                        Codecs.encode(
                                type.outputs(),
                                handler.run(Codecs.decode(type.inputs(), input), resources)));
    }

    @Nullable TaskGroup<Long, TaskReply> find(long job) {
        return jobs.get(job);
    }

    /// The job's part on this node, created at its first use.
    TaskGroup<Long, TaskReply> open(long job, NodeId coordinator) {
        TaskGroup<Long, TaskReply> created =
                new TaskGroup<>(env, "job-task", new TaskReply.Unknown(), TaskReply.Failed::of);
        TaskGroup<Long, TaskReply> known = jobs.putIfAbsent(job, created);
        if (known != null) {
            return known;
        }
        created.released().whenDone(_ -> jobs.remove(job, created));
        if (isStopped) {
            created.end();
        } else if (!coordinator.equals(env.node())) {
            env.tasks().start("job-watch", () -> watch(job, created, coordinator));
        }
        return created;
    }

    CallResult<TaskReply> call(NodeId node, TaskRequest request) {
        return node.equals(env.node())
                ? new CallResult.Answered<>(handle(node, request))
                : env.network().call(node, TaskRequest.SERVICE, request, CALL_NANOS);
    }

    private TaskReply handle(NodeId from, TaskRequest request) {
        return switch (request) {
            case TaskRequest.Start start -> startTask(from, start);
            case TaskRequest.Poll(long job, long task) -> poll(job, task);
            case TaskRequest.Probe(long job) ->
                    jobs.containsKey(job) ? new TaskReply.Running(width) : new TaskReply.Unknown();
            case TaskRequest.End(long job) -> {
                TaskGroup<Long, TaskReply> hosted = jobs.get(job);
                if (hosted != null) {
                    hosted.end();
                }
                yield new TaskReply.Unknown();
            }
        };
    }

    private TaskReply startTask(NodeId from, TaskRequest.Start start) {
        TaskType.Handler<ByteSlice, ByteSlice> handler = handlers.get(start.type());
        TaskGroup<Long, TaskReply> hosted =
                from.equals(env.node()) ? find(start.job()) : open(start.job(), from);
        if (handler == null || hosted == null) {
            return new TaskReply.Unknown();
        }
        hosted.forget(start.received());
        hosted.start(
                start.task(),
                () -> {
                    env.metrics().counter("quorate_sql_job_tasks_total").increment();
                    return new TaskReply.Done(
                            width, handler.run(start.input(), hosted.resources()));
                });
        return poll(start.job(), start.task());
    }

    private TaskReply poll(long job, long task) {
        TaskGroup<Long, TaskReply> hosted = jobs.get(job);
        TaskReply reply = hosted == null ? new TaskReply.Unknown() : hosted.poll(task, POLL_NANOS);
        return reply == null ? new TaskReply.Running(width) : reply;
    }

    /// Ends the job here once its coordinator has ended it or is lost.
    private void watch(long job, TaskGroup<Long, TaskReply> hosted, NodeId coordinator) {
        long heardNanos = env.clock().nanos();
        while (hosted.released().await(env, PROBE_INTERVAL_NANOS) == null) {
            hosted.cancelUnpolled(SILENCE_NANOS);
            boolean isOver;
            if (call(coordinator, new TaskRequest.Probe(job))
                    instanceof CallResult.Answered<TaskReply>(TaskReply reply)) {
                heardNanos = env.clock().nanos();
                isOver = reply instanceof TaskReply.Unknown;
            } else {
                isOver = env.clock().nanos() - heardNanos > SILENCE_NANOS;
            }
            if (isOver) {
                hosted.end();
                return;
            }
        }
    }
}
