package io.quorate.sql.internal.job;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Mailbox;
import io.quorate.common.env.Network;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionClient;
import io.quorate.region.api.RegionLocation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs the tasks of one job, a few at a time on each node. A task whose node is lost runs again on another. For the
/// coordinator's thread, which also runs all callbacks.
public final class TaskQueue {
    /// A node that does not answer polls for so long is taken for lost.
    private static final long SILENCE_NANOS = 15_000_000_000L;

    /// A lost node gets no tasks for so long.
    private static final long AVOID_NANOS = 30_000_000_000L;

    /// A node is also taken for lost after so many refused connections in a row.
    private static final int REFUSALS_MAX = 5;

    /// A task that has waited for so long is placed again, since leaders move.
    private static final long PLACEMENT_NANOS = 60_000_000_000L;

    private static final long RETRY_NANOS = 200_000_000L;
    private static final int ATTEMPTS_MAX = 10;

    /// A task is given up once this many nodes have died under it, because it may be the cause.
    private static final int DEATHS_MAX = 2;

    /// What failures of nodes and regions cause.
    private static final Set<ErrorCode> TRANSIENT =
            Set.of(
                    ErrorCode.CANNOT_CONNECT_NOW,
                    ErrorCode.CONNECTION_FAILURE,
                    ErrorCode.TRANSACTION_RESOLUTION_UNKNOWN,
                    ErrorCode.ADMIN_SHUTDOWN);

    private final Env env;
    private final TaskHost host;
    private final RegionClient regions;
    private final long job;
    private final long jobNumber;
    private final Map<NodeId, Worker> workers = new TreeMap<>();
    private final Mailbox<Ended> ended = new Mailbox<>();
    private volatile List<NodeId> busyNodes = List.of();
    private long started;
    private int running;

    /// Takes the output of a task, and may submit more.
    public interface Callback<O> {
        void done(NodeId node, O output);
    }

    /// @param place gives the preferred node; asked again for each attempt
    /// @param deaths how many of its failures were a [Result.Died]
    private record Pending(
            String type,
            Supplier<NodeId> place,
            Supplier<ByteSlice> input,
            Callback<ByteSlice> callback,
            int failures,
            int deaths) {}

    private record Placed(Pending task, long sinceNanos) {}

    private record Ended(Worker worker, long id, Pending task, Result result) {}

    /// How one attempt of a task has ended.
    private sealed interface Result {
        record Done(int width, ByteSlice output) implements Result {}

        record Failed(QuorateException error) implements Result {}

        /// The node was silent, or did not take the task.
        record Lost() implements Result {}

        /// The node got the task, and then refused connections or no longer knew the task.
        record Died() implements Result {}
    }

    private static final class Worker {
        private final NodeId node;
        private final Deque<Placed> waiting = new ArrayDeque<>();
        private final List<Long> received = new ArrayList<>();
        private volatile int width;
        private int running;
        private @Nullable Long lostNanos;

        Worker(NodeId node, int width) {
            this.node = node;
            this.width = width;
        }
    }

    /// @param jobNumber names the job in errors
    TaskQueue(Env env, TaskHost host, RegionClient regions, long job, long jobNumber) {
        this.env = env;
        this.host = host;
        this.regions = regions;
        this.job = job;
        this.jobNumber = jobNumber;
    }

    /// Adds a task. It runs on this node if its place is lost.
    ///
    /// @param input asked when an attempt starts
    public <I, O> void submit(
            TaskType<I, O> type, Supplier<NodeId> place, Supplier<I> input, Callback<O> callback) {
        Pending task =
                new Pending(
                        type.name(),
                        place,
                        () -> Codecs.encode(type.inputs(), input.get()),
                        (node, output) ->
                                callback.done(node, Codecs.decode(type.outputs(), output)),
                        0,
                        0);
        enqueue(task, false);
    }

    /// The leader of a range's first region as far as known, or else one of its replicas that is not lost.
    public NodeId leaderOf(KeyRange range) {
        RegionLocation location = regions.locationsOf(range).getFirst();
        NodeId leader = location.leader();
        return leader != null && !isLost(leader)
                ? leader
                : location.region().replicas().stream()
                        .filter(node -> !isLost(node))
                        .findFirst()
                        .orElse(env.node());
    }

    /// Returns the node that reads a range's first region for a backup, or [#leaderOf] if that is lost.
    public NodeId backupReplicaOf(KeyRange range) {
        NodeId replica = regions.backupReplicaOf(regions.locationsOf(range).getFirst());
        return replica == null || isLost(replica) ? leaderOf(range) : replica;
    }

    /// Runs the submitted tasks, and those that their callbacks submit. Throws the first error of a task that another
    /// attempt would not mend; the job must then end.
    public void awaitAll() {
        while (advance(SILENCE_NANOS)) {
            Cancellation.check();
        }
    }

    /// One round of [#awaitAll], which waits at most so long for the end of a task. Returns whether tasks remain.
    public boolean advance(long waitNanos) {
        dispatch();
        List<Ended> batch = new ArrayList<>();
        // A cancel ends the polls, which then post here.
        ended.drain(env, batch, Integer.MAX_VALUE, running == 0 ? 0 : waitNanos);
        Cancellation.check();
        batch.forEach(this::finish);
        dispatch();
        return running > 0;
    }

    /// The nodes that may hold tasks or resources of the job.
    Set<NodeId> nodes() {
        return workers.keySet();
    }

    /// The nodes that run tasks now. From any thread.
    List<NodeId> busyNodes() {
        return busyNodes;
    }

    private void enqueue(Pending task, boolean isFirst) {
        NodeId wanted = task.place().get();
        Worker worker =
                workers.computeIfAbsent(
                        isLost(wanted) ? env.node() : wanted,
                        node -> new Worker(node, host.width()));
        Placed placed = new Placed(task, env.clock().nanos());
        if (isFirst) {
            worker.waiting.addFirst(placed);
        } else {
            worker.waiting.addLast(placed);
        }
    }

    private boolean isLost(NodeId node) {
        Worker worker = workers.get(node);
        return worker != null
                && worker.lostNanos != null
                && env.clock().nanos() - worker.lostNanos < AVOID_NANOS;
    }

    private void placeAgain(Worker worker) {
        List<Placed> moved = List.copyOf(worker.waiting);
        worker.waiting.clear();
        moved.forEach(each -> enqueue(each.task(), false));
    }

    private void dispatch() {
        for (Worker worker : List.copyOf(workers.values())) {
            Placed next = worker.waiting.peekFirst();
            if (next != null && env.clock().nanos() - next.sinceNanos() > PLACEMENT_NANOS) {
                placeAgain(worker);
            }
        }
        for (Worker worker : workers.values()) {
            while (worker.running < worker.width && !worker.waiting.isEmpty()) {
                Pending task = worker.waiting.removeFirst().task();
                TaskRequest.Start start =
                        new TaskRequest.Start(
                                job,
                                ++started,
                                task.type(),
                                task.input().get(),
                                List.copyOf(worker.received));
                worker.received.clear();
                worker.running++;
                running++;
                env.tasks()
                        .start(
                                "job-poll",
                                Cancellation.shared(env, () -> attempt(worker, task, start)));
            }
        }
        busyNodes =
                workers.values().stream()
                        .filter(worker -> worker.running > 0)
                        .map(worker -> worker.node)
                        .toList();
    }

    private void attempt(Worker worker, Pending task, TaskRequest.Start start) {
        Result result = new Result.Lost();
        try {
            if (task.failures() > 0) {
                Cancellation.sleep(env, RETRY_NANOS * task.failures());
            }
            result = poll(worker, start);
        } finally {
            ended.post(new Ended(worker, start.task(), task, result));
        }
    }

    private Result poll(Worker worker, TaskRequest.Start start) {
        TaskRequest request = start;
        Result gone = new Result.Lost();
        int refusals = 0;
        long heardNanos = env.clock().nanos();
        while (!Cancellation.isWanted() && env.clock().nanos() - heardNanos < SILENCE_NANOS) {
            CallResult<TaskReply> result = host.call(worker.node, request);
            if (result.isOversized()) {
                return new Result.Failed(oversized());
            }
            switch (result) {
                case CallResult.Answered<TaskReply>(TaskReply.Running(int width)) -> {
                    worker.width = width;
                    heardNanos = env.clock().nanos();
                    refusals = 0;
                    request = new TaskRequest.Poll(job, start.task());
                    gone = new Result.Died();
                }
                case CallResult.Answered<TaskReply>(
                                TaskReply.Done(int width, ByteSlice output)) -> {
                    return new Result.Done(width, output);
                }
                case CallResult.Answered<TaskReply>(TaskReply.Failed failed) -> {
                    return new Result.Failed(failed.error());
                }
                case CallResult.Answered<TaskReply>(TaskReply.Unknown _) -> {
                    return gone;
                }
                case CallResult.NotSent<TaskReply> _ -> {
                    if (++refusals == REFUSALS_MAX) {
                        return gone;
                    }
                    Cancellation.sleep(env, RETRY_NANOS);
                }
                case CallResult.NoAnswer<TaskReply> _ -> {
                    gone = new Result.Died();
                    Cancellation.sleep(env, RETRY_NANOS);
                }
            }
        }
        return new Result.Lost();
    }

    private void finish(Ended end) {
        Worker worker = end.worker();
        Pending task = end.task();
        worker.running--;
        running--;
        switch (end.result()) {
            case Result.Done(int width, ByteSlice output) -> {
                worker.received.add(end.id());
                worker.width = width;
                task.callback().done(worker.node, output);
            }
            case Result.Failed(QuorateException error) ->
                    repeat(worker, task, error, task.deaths());
            case Result.Lost() -> repeat(worker, task, lost(worker), task.deaths());
            case Result.Died() -> {
                if (task.deaths() + 1 == DEATHS_MAX) {
                    throw givenUp(worker);
                }
                repeat(worker, task, lost(worker), task.deaths() + 1);
            }
        }
    }

    /// Places a failed task on another node, or throws its error if another attempt is in vain.
    private void repeat(Worker worker, Pending task, QuorateException error, int deaths) {
        if (!TRANSIENT.contains(error.code()) || task.failures() + 1 == ATTEMPTS_MAX) {
            throw error;
        }
        env.metrics().counter("quorate_sql_job_task_retries_total").increment();
        worker.lostNanos = env.clock().nanos();
        placeAgain(worker);
        enqueue(
                new Pending(
                        task.type(),
                        task.place(),
                        task.input(),
                        task.callback(),
                        task.failures() + 1,
                        deaths),
                true);
    }

    private QuorateException lost(Worker worker) {
        return new QuorateException(
                ErrorCode.CONNECTION_FAILURE,
                "node " + worker.node.value() + " lost a task of job " + jobNumber);
    }

    private QuorateException givenUp(Worker worker) {
        return new QuorateException(
                        ErrorCode.INSUFFICIENT_RESOURCES,
                        "a task of job %s is not repeated, because its node has stopped %d times"
                                .formatted(jobNumber, DEATHS_MAX))
                .withHint(
                        "Look for the cause in the log of node %d before you run the job again."
                                .formatted(worker.node.value()));
    }

    private QuorateException oversized() {
        return new QuorateException(
                        ErrorCode.PROGRAM_LIMIT_EXCEEDED,
                        "a task of job " + jobNumber + " is too large")
                .withDetail("Its input or result cannot be sent: " + Network.OVERSIZED + ".")
                .withHint("Use shorter keys or values.");
    }
}
