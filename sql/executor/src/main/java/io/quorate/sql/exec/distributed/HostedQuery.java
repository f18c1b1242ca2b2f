package io.quorate.sql.exec.distributed;

import io.quorate.common.check.InvariantBroken;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Promise;
import io.quorate.common.error.InternalErrors;
import io.quorate.common.memory.MemoryAccount;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.exec.spill.ShuffleOutput;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What a node holds for one query: its tasks and their outputs, until the gateway says that it is over or
/// says nothing for too long.
final class HostedQuery {
    private static final Logger log = LoggerFactory.getLogger(HostedQuery.class);

    /// How long the question how far a task is may wait for its end.
    private static final long PATIENCE_NANOS = 500_000_000L;

    /// Gateways speak several times as often.
    private static final long SILENCE_NANOS = 30_000_000_000L;

    /// For one answer to a [StageRequest.Fetch].
    private static final long FETCH_BYTES = 1L << 20;

    private final StageTask.Surroundings around;
    private final Env env;
    private final Semaphore turns;
    private final Promise<Boolean> end = new Promise<>();
    private final Cancellation cancellation = new Cancellation();
    private volatile long heardNanos;
    private final ReentrantLock lock = new ReentrantLock();

    /// Guarded by `lock`.
    private final Map<TaskId, Task> tasks = new LinkedHashMap<>();

    private static final class Task {
        private final Promise<StageReply> reply = new Promise<>();

        /// Guarded by the query's lock.
        private @Nullable ShuffleOutput output;
    }

    /// @param turns of the node's tasks
    HostedQuery(StageTask.Surroundings around, Semaphore turns) {
        this.around = around;
        this.env = around.env();
        this.turns = turns;
        this.heardNanos = env.clock().nanos();
    }

    void heard() {
        heardNanos = env.clock().nanos();
    }

    void end() {
        end.complete(true);
        cancellation.cancel("the query is not wanted any more");
    }

    boolean isOver() {
        return end.isDone();
    }

    /// Waits until it is over and deletes what there is. Answers whether the gateway said so.
    boolean awaitEnd() {
        long left = SILENCE_NANOS;
        while (left > 0 && end.await(env, left) == null) {
            left = heardNanos + SILENCE_NANOS - env.clock().nanos();
        }
        boolean isTold = isOver();
        end();
        lock.lock();
        try {
            for (Task task : tasks.values()) {
                if (task.output != null) {
                    task.output.close();
                }
            }
            tasks.clear();
        } finally {
            lock.unlock();
        }
        return isTold;
    }

    /// Begins the task if it is new, and waits a little for its end.
    StageReply run(StageRequest.Run request) {
        if (isOver()) {
            return new StageReply.Failed("the query is over");
        }
        heard();
        StageReply reply = begun(request).reply.await(env, PATIENCE_NANOS);
        return reply == null ? new StageReply.Running() : reply;
    }

    private Task begun(StageRequest.Run request) {
        lock.lock();
        try {
            Task known = tasks.get(request.task());
            if (known != null) {
                return known;
            }
            Task task = new Task();
            tasks.put(request.task(), task);
            Priority.BULK.start(
                    env.tasks(), "stage task", () -> carryOut(task, request.assignment()));
            return task;
        } finally {
            lock.unlock();
        }
    }

    private void carryOut(Task task, StageRequest.Assignment assignment) {
        turns.acquireUninterruptibly();
        try (MemoryAccount account = new MemoryAccount(around.memory().heap().clients())) {
            StageTask work = new StageTask(around, assignment);
            StageTask.Result result =
                    cancellation.call(env, () -> new StatementMemory(account).call(work::run));
            if (result.output() != null) {
                around.outputs().increment();
                keep(task, result.output());
            }
            task.reply.complete(result.reply());
        } catch (RuntimeException | Error failure) {
            task.reply.complete(
                    InternalErrors.isBug(failure)
                            ? new StageReply.Crashed(InternalErrors.trace(failure))
                            : new StageReply.Failed(failure.toString()));
        } finally {
            turns.release();
            // Nobody waits for ever for a task that ended in a way it should not.
            task.reply.complete(new StageReply.Failed("it broke off"));
        }
    }

    /// Holds an output that was made elsewhere.
    void hold(TaskId id, ShuffleOutput output) {
        Task task = new Task();
        task.reply.complete(new StageReply.Done(output.rows(), output.bytes()));
        lock.lock();
        try {
            tasks.put(id, task);
        } finally {
            lock.unlock();
        }
        keep(task, output);
    }

    void letGo(TaskId id) {
        lock.lock();
        try {
            Task task = tasks.remove(id);
            if (task != null && task.output != null) {
                task.output.close();
            }
        } finally {
            lock.unlock();
        }
    }

    private void keep(Task task, ShuffleOutput output) {
        lock.lock();
        try {
            if (end.isDone()) {
                output.close();
            } else {
                task.output = output;
            }
        } finally {
            lock.unlock();
        }
    }

    /// An output that cannot be read is as good as lost: its task is carried out again, elsewhere.
    StageReply fetch(StageRequest.Fetch request) {
        ShuffleOutput output = outputOf(request.task());
        if (output == null) {
            return new StageReply.Unknown();
        }
        try {
            ShuffleOutput.Piece piece = output.read(request.part(), request.block(), FETCH_BYTES);
            return piece == null
                    ? new StageReply.Unknown()
                    : new StageReply.Rows(piece.blocks(), piece.isLast());
        } catch (RuntimeException | InvariantBroken failure) {
            if (!isOver() && !Cancellation.isWanted()) {
                log.warn("an output of {} is lost", request.task(), failure);
            }
            return new StageReply.Unknown();
        }
    }

    private @Nullable ShuffleOutput outputOf(TaskId id) {
        lock.lock();
        try {
            Task task = tasks.get(id);
            return task == null ? null : task.output;
        } finally {
            lock.unlock();
        }
    }
}
