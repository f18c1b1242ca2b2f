package io.quorate.sql.internal.job;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Promise;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The tasks that this node runs for one job, or for one query in stages. Safe for several threads.
///
/// The coordinator starts a task and then polls for its reply. Its messages may be lost, repeated or late, so a second start of a task does
/// nothing, and neither does a start after the [#end].
///
/// @param <K> the id of a task
/// @param <R> the reply to the coordinator
public final class TaskGroup<K, R> {
    private final Env env;
    private final String threadName;
    private final R lost;
    private final Function<Throwable, R> failed;
    private final JobResources resources = new JobResources();
    private final Promise<Boolean> released = new Promise<>();
    private final ReentrantLock lock = new ReentrantLock();

    /// The tasks whose reply is not acknowledged. Guarded by `lock`, as are the next two fields.
    private final Map<K, Task<R>> tasks = new LinkedHashMap<>();

    private int running;
    private boolean isEnded;

    private record Task<R>(Cancellation cancellation, Promise<R> reply, AtomicLong polledNanos) {}

    /// @param lost the reply for a task that is unknown or was cancelled
    /// @param failed gives the reply for a task that threw
    public TaskGroup(Env env, String threadName, R lost, Function<Throwable, R> failed) {
        this.env = env;
        this.threadName = threadName;
        this.lost = lost;
        this.failed = failed;
    }

    JobResources resources() {
        return resources;
    }

    /// Completes once the group has ended and its last task has returned.
    Promise<Boolean> released() {
        return released;
    }

    /// Runs a task on a thread of its own, at bulk priority.
    public void start(K id, Supplier<R> body) {
        Task<R> task =
                new Task<>(
                        new Cancellation(), new Promise<>(), new AtomicLong(env.clock().nanos()));
        lock.lock();
        try {
            if (isEnded || tasks.putIfAbsent(id, task) != null) {
                return;
            }
            running++;
        } finally {
            lock.unlock();
        }
        Priority.BULK.start(env.tasks(), threadName, () -> run(task, body));
    }

    private void run(Task<R> task, Supplier<R> body) {
        try {
            task.reply().complete(task.cancellation().call(env, body));
        } catch (RuntimeException | Error failure) {
            task.reply().complete(failed.apply(failure));
        } finally {
            // There is no reply yet only if the failure stops the node.
            task.reply().complete(lost);
            lock.lock();
            try {
                running--;
                releaseIfIdle();
            } finally {
                lock.unlock();
            }
        }
    }

    /// The task's reply; null if the task is still running after the wait.
    public @Nullable R poll(K id, long waitNanos) {
        Task<R> task;
        lock.lock();
        try {
            task = tasks.get(id);
        } finally {
            lock.unlock();
        }
        if (task == null) {
            return lost;
        }
        task.polledNanos().set(env.clock().nanos());
        return task.reply().await(env, waitNanos);
    }

    /// Drops replies that the coordinator has received.
    void forget(List<K> ids) {
        lock.lock();
        try {
            ids.forEach(tasks::remove);
        } finally {
            lock.unlock();
        }
    }

    /// Cancels the tasks that nobody has polled for so long.
    void cancelUnpolled(long nanos) {
        long now = env.clock().nanos();
        lock.lock();
        try {
            tasks.values().stream()
                    .filter(task -> now - task.polledNanos().get() > nanos)
                    .forEach(this::cancel);
            tasks.values().removeIf(task -> task.cancellation().isCancelled());
        } finally {
            lock.unlock();
        }
    }

    /// Cancels all tasks, and does not wait for them.
    public void end() {
        lock.lock();
        try {
            isEnded = true;
            tasks.values().forEach(this::cancel);
            tasks.clear();
            releaseIfIdle();
        } finally {
            lock.unlock();
        }
    }

    private void cancel(Task<R> task) {
        task.reply().complete(lost);
        task.cancellation().cancel("the task is no longer needed");
    }

    private void releaseIfIdle() {
        if (isEnded && running == 0) {
            try {
                resources.close();
            } finally {
                released.complete(true);
            }
        }
    }
}
