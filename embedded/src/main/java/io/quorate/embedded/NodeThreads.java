package io.quorate.embedded;

import io.quorate.common.env.Tasks;
import io.quorate.common.env.usage.ThreadTimes;
import io.quorate.common.error.InternalErrors;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// The threads of one run of a node. They can be paused together, and ended after the node has closed.
final class NodeThreads implements Tasks {
    private static final Duration JOIN_STEP = Duration.ofMillis(20);
    private static final int JOIN_STEPS_MAX = 500;

    private final Tasks machine;
    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
    private volatile CountDownLatch running = new CountDownLatch(0);
    private volatile boolean ended;

    /// The thread that starts the node.
    private final Thread starter = Thread.currentThread();

    private volatile boolean isStartAborted;

    /// Unwinds a thread that outlives its node.
    private static final class Ended extends Error implements InternalErrors.NodeStop {
        Ended() {
            super("the node has stopped", null, false, false);
        }
    }

    NodeThreads(Tasks machine) {
        this.machine = machine;
    }

    /// Each thread stops at its next wait or message.
    void pause() {
        if (!isPaused()) {
            running = new CountDownLatch(1);
        }
    }

    void resume() {
        running.countDown();
    }

    boolean isPaused() {
        return running.getCount() > 0;
    }

    /// Ends the threads that still wait for something, such as a retry's timeout.
    void end() {
        ended = true;
        resume();
        try {
            for (int step = 0; !threads.isEmpty(); step++) {
                List<Thread> left = List.copyOf(threads);
                if (step == JOIN_STEPS_MAX) {
                    throw new IllegalStateException(
                            "threads of a stopped node do not end: " + left);
                }
                left.forEach(Thread::interrupt);
                for (Thread thread : left) {
                    if (!thread.join(JOIN_STEP)) {
                        break;
                    }
                }
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while a node stops", interrupted);
        }
    }

    /// Makes the thread that starts the node throw at its next wait.
    void abortStart() {
        isStartAborted = true;
        LockSupport.unpark(starter);
    }

    /// Holds a thread of this node while it is paused.
    void checkpoint() {
        if (isStartAborted && Thread.currentThread() == starter) {
            isStartAborted = false;
            throw new Ended();
        }
        if ((!ended && !isPaused()) || !threads.contains(Thread.currentThread())) {
            return;
        }
        try {
            running.await();
        } catch (InterruptedException interrupted) {
            throw new Ended();
        }
        if (ended) {
            throw new Ended();
        }
    }

    @Override
    public Task start(String name, Runnable body) {
        return machine.start(name, () -> run(body));
    }

    @Override
    public Task startLoop(String name, Runnable body) {
        return machine.startLoop(name, () -> run(body));
    }

    @Override
    public boolean attempt(String name, Runnable round) {
        boolean succeeded = machine.attempt(name, () -> unlessEnded(round));
        checkpoint();
        return succeeded;
    }

    @Override
    public void parkNanos(long nanos) {
        machine.parkNanos(nanos);
        checkpoint();
    }

    @Override
    public void sleepNanos(long nanos) {
        long deadline = System.nanoTime() + nanos;
        for (long left = nanos; left > 0; left = deadline - System.nanoTime()) {
            parkNanos(left);
        }
    }

    @Override
    public ThreadTimes threadTimes() {
        return machine.threadTimes();
    }

    @Override
    public int processors() {
        return machine.processors();
    }

    @Override
    public void letOthersRun() {
        machine.letOthersRun();
        checkpoint();
    }

    @Override
    public void lookOut(BooleanSupplier hasCome, long nanos) {
        machine.lookOut(hasCome, nanos);
        checkpoint();
    }

    private void run(Runnable body) {
        threads.add(Thread.currentThread());
        try {
            unlessEnded(() -> {
                checkpoint();
                body.run();
            });
        } finally {
            threads.remove(Thread.currentThread());
        }
    }

    /// After the end, a failure is only the effect of the interrupt or of closed storage.
    private void unlessEnded(Runnable body) {
        try {
            body.run();
        } catch (RuntimeException | Error failure) {
            if (!ended) {
                throw failure;
            }
        }
    }
}
