package io.quorate.common.env.scheduler;

import java.util.Deque;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The queues, carriers and event loop of one part of a [Scheduler]. It runs virtual threads and polls sockets
/// on the same platform threads, so that a message reaches its handler, and the reply its socket, without a context switch.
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
/// A thread that has just waited for the disk is *disk-bound*. Its statement takes long anyway, so
/// other threads overtake it, and the sockets are polled between such steps. Disk-bound threads get
/// every fourth contended step.
///
/// No wake-up is lost: a submitter enqueues and then reads `active`; a carrier decrements `active` and then reads the
/// queues. Submitting takes no lock, because the JDK calls it with the virtual thread pinned.
public final class Shard {
    private static final Logger log = LoggerFactory.getLogger(Shard.class);

    private static final long ROUND_NANOS = 1_000_000;

    /// A round of disk-bound threads ends after this time, so that a short statement is seen soon.
    static final long DISK_BOUND_ROUND_NANOS = 100_000;

    private static final int DISK_BOUND_OVERTAKEN_MAX = 3;
    private static final long KEEP_ALIVE_NANOS = 2_000_000_000L;

    /// A task that takes this long is probably blocked, maybe on another one, and gives up its slot.
    private static final long BLOCKED_NANOS = 50_000_000;

    private final int shardCount;
    private final Parallelism parallelism;
    private final int slotsMax;
    private final Watchdog watchdog;

    private final @Nullable CpuMeter pollMeter;

    private final Queue<Strand> ordinary = new ConcurrentLinkedQueue<>();
    private final Queue<Strand> diskBound = new ConcurrentLinkedQueue<>();
    private final Queue<Strand> urgent = new ConcurrentLinkedQueue<>();
    private final AtomicInteger load = new AtomicInteger();
    private final Set<Carrier> carriers = ConcurrentHashMap.newKeySet();
    private final Deque<Carrier> idle = new ConcurrentLinkedDeque<>();
    private final AtomicInteger active = new AtomicInteger();
    private final AtomicInteger slots = new AtomicInteger();

    private final AtomicBoolean isPolling = new AtomicBoolean();
    private final BooleanSupplier lacksWork = this::lacksWork;
    private final ReentrantLock pollerLock = new ReentrantLock();
    private volatile @Nullable Poller poller; // written under pollerLock
    private int pollerUsers; // guarded by pollerLock

    /// A handler may block in a poll on a lock that a ready thread is to get first, so work that a wake-up of the
    /// poller has not started by the next tick gets a carrier of its own. Owned by the watchdog.
    private boolean wasUncovered;

    /// How many steps have passed the first disk-bound thread. Carriers may lose an update.
    private int diskBoundOvertaken;

    Shard(
            int shardCount,
            Parallelism parallelism,
            int slotsMax,
            Watchdog watchdog,
            @Nullable CpuMeter pollMeter) {
        this.shardCount = shardCount;
        this.parallelism = parallelism;
        this.slotsMax = slotsMax;
        this.watchdog = watchdog;
        this.pollMeter = pollMeter;
    }

    /// False if it only polls.
    public boolean runsThreads() {
        return slotsMax > 0;
    }

    /// How many of its threads are ready or running.
    int load() {
        return load.get();
    }

    /// Whether a thread waits for a carrier.
    boolean hasReadyThreads() {
        return !urgent.isEmpty() || !ordinary.isEmpty() || !diskBound.isEmpty();
    }

    void beginLongTask(Carrier carrier) {
        carrier.stepNanos = System.nanoTime();
        deactivate(carrier);
        cover();
    }

    /// The shard's poller, made for its first user. Each call needs a [#releasePoller].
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

    void submit(Strand strand, boolean isDiskBound) {
        load.incrementAndGet();
        (strand.isUrgent() ? urgent : isDiskBound ? diskBound : ordinary).add(strand);
        if (active.get() == 0) {
            wakeOne();
            // The polling carrier may be blocked in a handler.
            watchdog.watch();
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
        Carrier fresh = new Carrier(this, this::run);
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

    /// Adds a carrier if there is none to run a ready thread or to poll. The poller may have been given a task while a
    /// carrier still counted as active, so it is woken for that too.
    private void cover() {
        if (active.get() == 0) {
            Poller shared = poller;
            if (hasWork() || (shared != null && shared.hasTasks())) {
                wakeOne();
            } else if (needsPolling()) {
                addCarrier();
            }
        }
    }

    private boolean lacksWork() {
        return !hasWork();
    }

    private boolean hasWork() {
        return hasPromptWork() || (!diskBound.isEmpty() && slots.get() < slotsMax);
    }

    /// Returns whether a thread can run that is not disk-bound.
    private boolean hasPromptWork() {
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
        runDiskBound(self, began);
        do {
            runOrdinary(self, began);
            long urgentBegan = self.stepNanos;
            for (Strand task = urgent.poll(); task != null; task = urgent.poll()) {
                if (runTask(self, task) - urgentBegan >= ROUND_NANOS) {
                    break;
                }
            }
        } while (hasPromptWork() && self.stepNanos - began < ROUND_NANOS);
        if (hasPromptWork() && active.get() < Math.ceilDiv(parallelism.processors(), shardCount)) {
            wakeOne();
        }
    }

    private void runOrdinary(Carrier self, long roundBeganNanos) {
        if (ordinary.isEmpty() || !takeSlot(self)) {
            return;
        }
        try {
            for (Strand task = nextOrdinary(); task != null; task = nextOrdinary()) {
                shareWork();
                if (runTask(self, task) - roundBeganNanos >= ROUND_NANOS) {
                    return;
                }
            }
        } finally {
            releaseSlot(self);
        }
    }

    /// Takes the next ordinary thread, or a disk-bound one that has been overtaken often enough.
    private @Nullable Strand nextOrdinary() {
        if (diskBound.isEmpty() || ordinary.isEmpty()) {
            return ordinary.poll();
        }
        if (diskBoundOvertaken >= DISK_BOUND_OVERTAKEN_MAX) {
            return nextDiskBound();
        }
        diskBoundOvertaken++;
        return ordinary.poll();
    }

    private @Nullable Strand nextDiskBound() {
        diskBoundOvertaken = 0;
        return diskBound.poll();
    }

    /// Runs disk-bound threads for a short time, as long as no ordinary thread is ready.
    private void runDiskBound(Carrier self, long roundBeganNanos) {
        if (diskBound.isEmpty() || !takeSlot(self)) {
            return;
        }
        try {
            while (ordinary.isEmpty()
                    && self.stepNanos - roundBeganNanos < DISK_BOUND_ROUND_NANOS) {
                Strand task = nextDiskBound();
                if (task == null) {
                    return;
                }
                shareWork();
                runTask(self, task);
            }
        } finally {
            releaseSlot(self);
        }
    }

    /// Wakes another carrier if threads wait and the machine has an idle processor.
    private void shareWork() {
        if (active.get() < Math.ceilDiv(parallelism.width(), shardCount) && hasWork()) {
            wakeOne();
        }
    }

    /// Returns the time of its end.
    private long runTask(Carrier self, Strand task) {
        try {
            task.step();
        } finally {
            load.decrementAndGet();
        }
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
        CpuMeter.Span span = null;
        try {
            span = pollMeter == null ? null : pollMeter.begin();
            if (hasWork()) {
                return shared.poll(() -> false);
            }
            deactivate(self);
            return shared.poll(lacksWork);
        } finally {
            self.stepNanos = System.nanoTime();
            activate(self);
            isPolling.set(false);
            if (span != null) {
                span.end();
            }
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

    /// As [Watchdog.Carriers#check].
    boolean check(long nowNanos, long limitNanos) {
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

    boolean hasCarriers() {
        return !carriers.isEmpty();
    }
}
