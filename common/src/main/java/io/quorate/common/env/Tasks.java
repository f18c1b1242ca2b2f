package io.quorate.common.env;

import io.quorate.common.env.scheduler.Scheduler;
import io.quorate.common.env.usage.ThreadTimes;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Threads and waiting. Two kinds: virtual threads for straight-line code that may block, and a few
/// platform threads for loops. Code of Quorate never calls a timed wait of the JDK: it waits with
/// [#parkNanos], or with [Promise] and [Mailbox], which are made of it, so that a simulation decides
/// when the time has passed. Untimed waits of the JDK (locks, `LockSupport.park`) are fine, but never
/// under a monitor.
public interface Tasks {
    /// Starts a virtual thread. An uncaught [io.quorate.common.check.InvariantBroken] halts the node;
    /// any other uncaught throwable is logged.
    Task start(String name, Runnable body);

    /// Starts a platform thread for a loop that lives as long as its owner.
    Task startLoop(String name, Runnable body);

    /// Starts a thread for a loop that lives as long as its owner, takes microseconds per message and seldom blocks. It
    /// runs ahead of ordinary virtual threads.
    default Task startUrgentLoop(String name, Runnable body) {
        return startLoop(name, body);
    }

    /// The scheduler of these threads, which network servers share; null if that is the JVM's, or a simulation.
    default @Nullable Scheduler scheduler() {
        return null;
    }

    /// How many threads can compute at once.
    default int processors() {
        return 1;
    }

    /// The CPU time so far of each loop and event loop that is measured, by name.
    default Map<String, Long> loopCpuNanos() {
        return Map.of();
    }

    /// Returns how long the threads of the process have run and waited for a processor. This reads a
    /// file for each thread, so it is asked only every few seconds.
    default ThreadTimes threadTimes() {
        return ThreadTimes.UNKNOWN;
    }

    /// Runs one round of a background loop on the calling thread, and returns whether it succeeded. In production a
    /// failure other than a broken invariant is logged, so that the loop goes on. A simulation lets it fail the run.
    default boolean attempt(String name, Runnable round) {
        round.run();
        return true;
    }

    /// Parks the calling thread until it is unparked or `nanos` have passed; may return early for no
    /// reason, as `LockSupport.parkNanos`.
    void parkNanos(long nanos);

    /// Waits that long; wakes early only if the node is stopped.
    void sleepNanos(long nanos);

    /// Lets those run that wait for a processor. Nobody interrupts a virtual thread that computes: what
    /// does so for many milliseconds calls this now and then, or others wait as long.
    void letOthersRun();

    /// Notes that a client's statement begins, for which [maintenance][Cancellation#callAsMaintenance] leaves room.
    default void noteStatement() {}

    /// Counts a step of maintenance, and returns for how many nanoseconds its thread must pause.
    default long chargeMaintenance(long stepNanos) {
        return 0;
    }

    /// Notes that a loop has done one step for one item, such as a Raft group. Code takes no time in
    /// a simulation, so that may charge the calling thread for the step.
    default void noteStep() {}

    /// Offers a platform thread's processor to the operating system's other threads. Does nothing on a
    /// virtual thread, and so nothing in a simulation.
    @SuppressWarnings("ThreadPriorityCheck") // Only speed depends on it.
    default void yieldProcessor() {
        if (!Thread.currentThread().isVirtual()) {
            Thread.yield();
        }
    }

    /// Makes room on the stack for a deep recursion. A virtual thread that gives up its carrier moves
    /// its frames to the heap, from where they come back only as its calls return. The stack of a
    /// platform thread stays as it is.
    @SuppressWarnings("ThreadPriorityCheck") // The yield is not a hint for the scheduler.
    default void spillStack() {
        if (Thread.currentThread().isVirtual()) {
            Thread.yield();
        }
    }

    /// For who waits for what is likely to come within microseconds, and would sleep for longer than that: looks
    /// for it, while nobody else does, at most for `nanos`. Whether it came is to be seen afterwards.
    void lookOut(BooleanSupplier hasCome, long nanos);

    /// A started thread.
    interface Task {
        /// Waits for its end.
        void join();
    }
}
