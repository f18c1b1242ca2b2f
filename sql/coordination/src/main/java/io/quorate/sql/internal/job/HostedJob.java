package io.quorate.sql.internal.job;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Promise;
import io.quorate.common.error.InternalErrors;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The tasks and resources of one job on one node.
final class HostedJob {
    private final Env env;
    private final JobResources resources = new JobResources();
    private final Promise<Boolean> released = new Promise<>();
    private final ReentrantLock lock = new ReentrantLock();

    /// The tasks whose reply is not acknowledged. Guarded by `lock`, as are the next two fields.
    private final Map<Long, Task> tasks = new TreeMap<>();

    private int running;
    private boolean isEnded;

    private record Task(
            Cancellation cancellation, Promise<TaskReply> reply, AtomicLong polledNanos) {}

    HostedJob(Env env) {
        this.env = env;
    }

    JobResources resources() {
        return resources;
    }

    /// Completes once the job has ended and its last task has returned.
    Promise<Boolean> released() {
        return released;
    }

    void start(long id, Supplier<TaskReply> body) {
        Task task =
                new Task(new Cancellation(), new Promise<>(), new AtomicLong(env.clock().nanos()));
        lock.lock();
        try {
            if (isEnded || tasks.putIfAbsent(id, task) != null) {
                return;
            }
            running++;
        } finally {
            lock.unlock();
        }
        env.metrics().counter("quorate_sql_job_tasks_total").increment();
        env.tasks().start("job-task", () -> run(task, body));
    }

    private void run(Task task, Supplier<TaskReply> body) {
        try {
            task.reply().complete(task.cancellation().call(env, () -> Priority.BULK.call(body)));
        } catch (RuntimeException | Error failure) {
            task.reply().complete(TaskReply.Failed.of(InternalErrors.ofStatement(failure)));
        } finally {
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
    @Nullable TaskReply poll(long id, long waitNanos) {
        Task task;
        lock.lock();
        try {
            task = tasks.get(id);
        } finally {
            lock.unlock();
        }
        if (task == null) {
            return new TaskReply.Unknown();
        }
        task.polledNanos().set(env.clock().nanos());
        return task.reply().await(env, waitNanos);
    }

    /// Drops replies that the coordinator has received.
    void forget(List<Long> ids) {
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
                    .forEach(HostedJob::cancel);
            tasks.values().removeIf(task -> task.cancellation().isCancelled());
        } finally {
            lock.unlock();
        }
    }

    void end() {
        lock.lock();
        try {
            isEnded = true;
            tasks.values().forEach(HostedJob::cancel);
            tasks.clear();
            releaseIfIdle();
        } finally {
            lock.unlock();
        }
    }

    private static void cancel(Task task) {
        task.reply().complete(new TaskReply.Unknown());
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
