package io.quorate.common.env.scheduler;

import java.util.Deque;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs virtual threads and polls sockets on the same platform threads, so that a message reaches its handler, and the
/// reply its socket, without a context switch.
///
/// A carrier works in rounds: it runs the threads that are ready, then polls. What a round sends to another node leaves
/// in one write. Making a thread ready wakes no carrier while one is *active*, that is, about to look at the queues.
/// More carriers join in three cases:
///
/// - threads are waiting and the machine has idle processors ([Parallelism]);
/// - a round ends by its time limit with threads still waiting;
/// - a task computes or blocks for long. Its carrier then no longer counts as active ([Watchdog], [#beginLongTask]).
///
/// Only so many carriers run ordinary threads at once. *Urgent* threads and polling are exempt, so that heavy queries
/// do not delay consensus. Carriers end when idle, and a scheduler needs no closing.
///
/// No wake-up is lost: a submitter enqueues and then reads `active`; a carrier decrements `active` and then reads the
/// queues. Submitting takes no lock, because the JDK calls it with the virtual thread pinned.
public final class Scheduler {
    private static final Logger log = LoggerFactory.getLogger(Scheduler.class);

    private static final long ROUND_NANOS = 1_000_000;
    private static final long KEEP_ALIVE_NANOS = 2_000_000_000L;

    /// A task that takes this long is probably blocked, maybe on another one, and gives up its slot.
    private static final long BLOCKED_NANOS = 50_000_000;

    private final JdkInternals jdk;
    private final Parallelism parallelism;
    private final int slotsMax;
    private final Watchdog watchdog;

    private final Queue<Runnable> ordinary = new ConcurrentLinkedQueue<>();
    private final Queue<Runnable> urgent = new ConcurrentLinkedQueue<>();
    private final ThreadFactory ordinaryThreads;
    private final ThreadFactory urgentThreads;

    private final Set<Carrier> carriers = ConcurrentHashMap.newKeySet();
    private final Deque<Carrier> idle = new ConcurrentLinkedDeque<>();
    private final AtomicInteger active = new AtomicInteger();
    private final AtomicInteger slots = new AtomicInteger();

    private final AtomicBoolean isPolling = new AtomicBoolean();
    private final ReentrantLock pollerLock = new ReentrantLock();
    private volatile @Nullable Poller poller; // written under pollerLock
    private int pollerUsers; // guarded by pollerLock

    Scheduler(JdkInternals jdk, Parallelism parallelism, int slotsMax) {
        this.jdk = jdk;
        this.parallelism = parallelism;
        this.slotsMax = slotsMax;
        watchdog = new Watchdog(new Supervision(), parallelism);
        ordinaryThreads = jdk.virtualThreads(task -> submit(ordinary, task));
        urgentThreads = jdk.virtualThreads(task -> submit(urgent, task));
    }

    /// Null if the JVM does not allow a custom scheduler.
    ///
    /// @param slotsMax how many carriers may run ordinary threads at once
    public static @Nullable Scheduler create(int processors, int slotsMax) {
        JdkInternals jdk = JdkInternals.find();
        return jdk == null
                ? null
                : new Scheduler(jdk, Parallelism.ofThisMachine(processors), slotsMax);
    }

    public Thread start(String name, Runnable body) {
        return start(ordinaryThreads, name, body);
    }

    /// Starts one of a few long-lived threads that run in every round in which they are ready.
    public Thread startUrgent(String name, Runnable body) {
        return start(urgentThreads, name, () -> watchdog.runWithAlarm(body));
    }

    private static Thread start(ThreadFactory factory, String name, Runnable body) {
        Thread thread = factory.newThread(body);
        thread.setName(name);
        thread.start();
        return thread;
    }

    /// A timed park for an urgent thread, which may end a few milliseconds late. False, at once, for any other thread.
    public boolean parkIfUrgent(long nanos) {
        return watchdog.park(nanos);
    }

    /// Whether a thread waits for a carrier.
    public boolean hasReadyThreads() {
        return !urgent.isEmpty() || !ordinary.isEmpty();
    }

    /// The calling thread will compute for a millisecond or so, which other threads and the sockets are not to wait for.
    public void beginLongTask() {
        if (jdk.currentCarrier() instanceof Carrier carrier && carriers.contains(carrier)) {
            carrier.stepNanos = System.nanoTime();
            deactivate(carrier);
            cover();
        }
    }

    /// The scheduler's poller, made for its first user. Each call needs a [#releasePoller].
    public Poller acquirePoller(Supplier<Poller> factory) {
        pollerLock.lock();
        try {
            Poller shared = poller;
            if (shared == null) {
                shared = factory.get();
                poller = shared;
            }
            pollerUsers++;
            return shared;
        } finally {
            pollerLock.unlock();
        }
    }

    /// The last user closes the poller.
    public void releasePoller() {
        pollerLock.lock();
        try {
            Poller shared = poller;
            if (--pollerUsers == 0 && shared != null) {
                shared.close();
                poller = null;
            }
        } finally {
            pollerLock.unlock();
        }
    }

    /// Has a carrier poll soon, after the poller was given a task.
    public void requestPoll() {
        if (active.get() == 0) {
            wakeOne();
        }
    }

    private void submit(Queue<Runnable> queue, Runnable task) {
        queue.add(task);
        if (active.get() == 0) {
            wakeOne();
        }
    }

    /// Prefers the carrier that is blocked in a poll.
    private void wakeOne() {
        Poller shared = poller;
        if (shared != null && isPolling.get()) {
            shared.wakeUp();
        } else {
            addCarrier();
        }
    }

    private void addCarrier() {
        Carrier sleeper = idle.poll();
        if (sleeper != null) {
            activate(sleeper);
            sleeper.isWoken = true;
            LockSupport.unpark(sleeper);
            return;
        }
        Carrier fresh = new Carrier(this::run);
        carriers.add(fresh);
        activate(fresh);
        try {
            fresh.start();
        } catch (OutOfMemoryError noThread) {
            deactivate(fresh);
            carriers.remove(fresh);
            if (carriers.isEmpty()) {
                throw noThread;
            }
            // The watchdog tries again at its next tick.
        }
    }

    /// Adds a carrier if there is none to run a ready thread or to poll.
    private void cover() {
        if (active.get() == 0) {
            if (hasWork()) {
                wakeOne();
            } else if (needsPolling()) {
                addCarrier();
            }
        }
    }

    private boolean hasWork() {
        return !urgent.isEmpty() || (!ordinary.isEmpty() && slots.get() < slotsMax);
    }

    private boolean needsPolling() {
        return poller != null && !isPolling.get();
    }

    private void run(Carrier self) {
        do {
            try {
                do {
                    runRound(self);
                } while (poll(self) || hasWork());
            } catch (RuntimeException | Error failure) {
                // A virtual thread's own failures never get here.
                log.error("carrier failed", failure);
            }
        } while (sleep(self));
        carriers.remove(self);
    }

    /// Urgent threads run after ordinary ones, so that they take all that those gave them in one batch.
    private void runRound(Carrier self) {
        long began = System.nanoTime();
        self.stepNanos = began;
        watchdog.watch();
        do {
            runOrdinary(self, began);
            long urgentBegan = self.stepNanos;
            for (Runnable task = urgent.poll(); task != null; task = urgent.poll()) {
                if (runTask(self, task) - urgentBegan >= ROUND_NANOS) {
                    break;
                }
            }
        } while (hasWork() && self.stepNanos - began < ROUND_NANOS);
        if (hasWork() && active.get() < parallelism.processors()) {
            wakeOne();
        }
    }

    private void runOrdinary(Carrier self, long roundBeganNanos) {
        if (ordinary.isEmpty() || !takeSlot(self)) {
            return;
        }
        try {
            for (Runnable task = ordinary.poll(); task != null; task = ordinary.poll()) {
                if (active.get() < parallelism.width() && hasWork()) {
                    wakeOne();
                }
                if (runTask(self, task) - roundBeganNanos >= ROUND_NANOS) {
                    return;
                }
            }
        } finally {
            releaseSlot(self);
        }
    }

    /// Returns the time of its end.
    private long runTask(Carrier self, Runnable task) {
        task.run();
        long now = System.nanoTime();
        self.stepNanos = now;
        activate(self);
        return now;
    }

    /// Polls unless another carrier does, and returns whether it did.
    private boolean poll(Carrier self) {
        Poller shared = poller;
        if (shared == null) {
            return false;
        }
        if (!isPolling.compareAndSet(false, true)) {
            if (shared.hasTasks()) {
                shared.wakeUp();
            }
            return false;
        }
        try {
            if (hasWork()) {
                return shared.poll(() -> false);
            }
            deactivate(self);
            return shared.poll(() -> !hasWork());
        } finally {
            self.stepNanos = System.nanoTime();
            activate(self);
            isPolling.set(false);
        }
    }

    /// Returns false if the carrier is to end.
    private boolean sleep(Carrier self) {
        deactivate(self);
        self.isWoken = false;
        idle.push(self);
        Poller shared = poller;
        if (shared != null && shared.hasTasks()) {
            shared.wakeUp();
        }
        if ((hasWork() || (active.get() == 0 && needsPolling())) && idle.remove(self)) {
            activate(self);
            return true;
        }
        long deadline = System.nanoTime() + KEEP_ALIVE_NANOS;
        while (!self.isWoken) {
            if (System.nanoTime() - deadline >= 0 && idle.remove(self)) {
                return false;
            }
            LockSupport.parkNanos(KEEP_ALIVE_NANOS);
        }
        return true;
    }

    private void activate(Carrier carrier) {
        if (!carrier.isActive.get() && carrier.isActive.compareAndSet(false, true)) {
            carrier.stepNanos = System.nanoTime();
            active.incrementAndGet();
        }
    }

    private void deactivate(Carrier carrier) {
        if (carrier.isActive.compareAndSet(true, false)) {
            active.decrementAndGet();
        }
    }

    private boolean takeSlot(Carrier carrier) {
        for (int taken = slots.get(); taken < slotsMax; taken = slots.get()) {
            if (slots.compareAndSet(taken, taken + 1)) {
                carrier.hasSlot.set(true);
                return true;
            }
        }
        return false;
    }

    private void releaseSlot(Carrier carrier) {
        if (carrier.hasSlot.compareAndSet(true, false)) {
            slots.decrementAndGet();
        }
    }

    private final class Supervision implements Watchdog.Carriers {
        /// A handler may block in a poll on a lock that a ready thread is to get first, so work that a wake-up of the
        /// poller has not started by the next tick gets a carrier of its own. Owned by the watchdog.
        private boolean wasUncovered;

        @Override
        public boolean check(long nowNanos, long limitNanos) {
            for (Carrier carrier : carriers) {
                long stepNanos = nowNanos - carrier.stepNanos;
                if (stepNanos >= limitNanos) {
                    deactivate(carrier);
                }
                if (stepNanos >= BLOCKED_NANOS) {
                    releaseSlot(carrier);
                }
            }
            boolean isUncovered = active.get() == 0 && hasWork();
            if (isUncovered && wasUncovered) {
                addCarrier();
            } else {
                cover();
            }
            wasUncovered = isUncovered;
            return isUncovered || active.get() > 0 || slots.get() > 0;
        }

        @Override
        public boolean exist() {
            return !carriers.isEmpty();
        }
    }
}
