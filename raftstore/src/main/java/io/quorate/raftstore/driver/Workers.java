package io.quorate.raftstore.driver;

import io.quorate.common.env.Env;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Tasks;
import io.quorate.raftstore.liveness.Probe;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// A bounded pool of platform threads for tasks that block on storage. Threads start on demand, tasks start in order,
/// and a task that throws halts the node.
final class Workers {
    /// A task that runs for longer is taken to be stuck.
    static final long STUCK_NANOS = 20_000_000_000L;

    private final Env env;
    private final String name;
    private final int threadsMax;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition hasTask = lock.newCondition();

    /// Guarded by `lock`, as all below.
    private final ArrayDeque<Runnable> queue = new ArrayDeque<>();

    private final List<Tasks.Task> threads = new ArrayList<>();

    /// When the running tasks began, oldest first.
    private final ArrayDeque<Long> runningSinceNanos = new ArrayDeque<>();

    private final List<Probe> probes = new ArrayList<>();
    private boolean isClosed;

    Workers(Env env, String name, int threadsMax) {
        this.env = env;
        this.name = name;
        this.threadsMax = threadsMax;
    }

    void submit(Runnable task) {
        lock.lock();
        try {
            queue.add(task);
            if (threads.size() < Math.min(threadsMax, runningSinceNanos.size() + queue.size())) {
                threads.add(
                        env.tasks()
                                .startLoop(
                                        name + "-" + threads.size(),
                                        () -> Priority.BULK.run(this::work)));
            }
            hasTask.signal();
        } finally {
            lock.unlock();
        }
    }

    boolean isBusy() {
        lock.lock();
        try {
            return !runningSinceNanos.isEmpty();
        } finally {
            lock.unlock();
        }
    }

    boolean isBacklogged() {
        lock.lock();
        try {
            return queue.size() + runningSinceNanos.size() > threadsMax;
        } finally {
            lock.unlock();
        }
    }

    /// Passes the probe as soon as no task is stuck.
    void probe(Probe probe) {
        lock.lock();
        try {
            probes.add(probe);
            passProbes();
        } finally {
            lock.unlock();
        }
    }

    /// Waits for all tasks. None may be submitted any more.
    void close() {
        lock.lock();
        try {
            isClosed = true;
            hasTask.signalAll();
        } finally {
            lock.unlock();
        }
        threads.forEach(Tasks.Task::join);
    }

    private void work() {
        boolean isOpen = true;
        while (isOpen) {
            isOpen = runNext();
        }
    }

    private boolean runNext() {
        Runnable task;
        long beganNanos;
        lock.lock();
        try {
            while (queue.isEmpty()) {
                if (isClosed) {
                    return false;
                }
                hasTask.awaitUninterruptibly();
            }
            task = queue.remove();
            beganNanos = env.clock().nanos();
            runningSinceNanos.add(beganNanos);
        } finally {
            lock.unlock();
        }
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            env.halt("a task of " + name + " failed", e);
        }
        lock.lock();
        try {
            runningSinceNanos.remove(beganNanos);
            passProbes();
        } finally {
            lock.unlock();
        }
        return true;
    }

    private void passProbes() {
        Long oldest = runningSinceNanos.peek();
        if (oldest == null || env.clock().nanos() - oldest < STUCK_NANOS) {
            probes.forEach(probe -> probe.pass(name));
            probes.clear();
        }
    }
}
