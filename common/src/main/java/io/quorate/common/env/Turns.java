package io.quorate.common.env;

import io.quorate.common.env.scheduler.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Virtual threads that compute for long take turns: so many at a time as there are seats, while the others wait
/// in line. What takes a moment only needs no seat, and finds one of the JVM's carriers free.
///
/// Without it, the JVM lets those wait that a timer or the network woke, as long as others are there that only
/// let them in: a read by key took fifty times as long beside six large queries.
///
/// Bulk threads get every fourth seat that others want too.
///
/// One for all nodes of a process, which share its carriers.
public final class Turns {
    /// How many threads carry the virtual ones; by itself the JVM takes one for each processor.
    private static final String CARRIERS = "jdk.virtualThreadScheduler.parallelism";

    /// Before that nobody looks whether who has a seat still needs it.
    private static final long LOOK_NANOS = 1_000_000;

    /// A turn that lasts this long is probably blocked in native code, such as a read of a stalled disk.
    private static final long BLOCKED_NANOS = 50_000_000;

    /// Who wanted to look out so often while nobody else did is alone.
    private static final int TIMES_ALONE = 32;

    private static final int BULK_OVERTAKEN_MAX = 3;

    private final ReentrantLock lock = new ReentrantLock();

    /// Guarded by `lock`, as are the next three.
    private final @Nullable Seat[] seats;

    private final List<Thread> waiting = new ArrayList<>();
    private final List<Thread> waitingBulk = new ArrayList<>();
    private int bulkOvertaken;

    /// Not with one processor, which has to bring what is looked for.
    private final boolean mayLookOut;

    private final @Nullable Scheduler scheduler;

    /// A thread loses its seat after a turn of this length.
    private final long turnNanosMax;

    /// Who looked out last.
    private volatile @Nullable Thread lookout;

    /// How often nobody else wanted to since. Of no weight: some may be lost.
    private int timesAlone;

    /// @param hasBegun false while the holder has yet to wake up, which may take long under load
    private record Seat(Thread holder, long sinceNanos, boolean hasBegun) {
        /// Who waits for something, or has ended, gives no notice of it.
        boolean isLeft(long turnNanosMax) {
            long nanos = System.nanoTime() - sinceNanos;
            return (hasBegun && nanos >= turnNanosMax)
                    || (nanos >= LOOK_NANOS && holder.getState() != Thread.State.RUNNABLE);
        }
    }

    /// A runnable thread keeps its seat however long its turn takes.
    public Turns(int seatCount) {
        this(seatCount, true, null, Long.MAX_VALUE);
    }

    private Turns(
            int seatCount, boolean mayLookOut, @Nullable Scheduler scheduler, long turnNanosMax) {
        this.scheduler = scheduler;
        this.turnNanosMax = turnNanosMax;
        seats = new @Nullable Seat[seatCount];
        this.mayLookOut = mayLookOut;
    }

    /// Leaves one half of the JVM's carriers to those who need a moment only.
    public static Turns ofThisProcess() {
        int processors = Runtime.getRuntime().availableProcessors();
        int carriers = Integer.getInteger(CARRIERS, processors);
        return new Turns(Math.max(1, carriers / 2), processors > 1, null, BLOCKED_NANOS);
    }

    /// As [#ofThisProcess], with a [Scheduler] where the JVM allows one.
    public static Turns withScheduler() {
        int processors = Runtime.getRuntime().availableProcessors();
        int carriers = Math.max(1, Integer.getInteger(CARRIERS, 2 * processors));
        Scheduler scheduler = Scheduler.create(processors, carriers);
        // A thread that spins would keep its carrier from polling for what it waits for.
        return scheduler == null
                ? ofThisProcess()
                : new Turns(Math.max(1, carriers / 2), false, scheduler, BLOCKED_NANOS);
    }

    /// Null where the JVM schedules virtual threads.
    public @Nullable Scheduler scheduler() {
        return scheduler;
    }

    /// Has the JVM make two carriers for each processor: one half may compute, and calls of RocksDB and of the
    /// network, which keep a carrier, too, leave the processors something to do. Works before the first virtual
    /// thread is started, and not where somebody has chosen their number.
    public static void provideCarriers() {
        if (System.getProperty(CARRIERS) == null) {
            int carriers = 2 * Runtime.getRuntime().availableProcessors();
            System.setProperty(CARRIERS, Integer.toString(carriers));
        }
    }

    /// Ends the turn of the calling virtual thread, and returns when its next one begins or its work
    /// is cancelled.
    @SuppressWarnings(
            "ThreadPriorityCheck") // a virtual thread that yields goes to the back of the queue
    void next() {
        Thread self = Thread.currentThread();
        // A first turn may have ended only because the kernel preempted the carrier.
        boolean isComputing = seatOf(self) >= 0;
        int place = requeue(self);
        if (place > 0) {
            waitInLine(place);
        } else if (scheduler == null) {
            // Where there is one carrier only, others wait for this very one.

            LockSupport.parkNanos(1);
        } else if (scheduler.hasReadyThreads()) {
            Thread.yield();
        } else {
            // A yield would only move the thread to another carrier. That one polls instead.
            isComputing = true;
        }
        for (place = placeOf(self); place > 0; place = placeOf(self)) {
            if (Cancellation.isWanted()) {
                withdraw(self);
                return;
            }
            waitInLine(place);
        }
        if (scheduler != null && isComputing) {
            scheduler.beginLongTask();
        }
    }

    /// Parks until the caller gets a seat, is cancelled, or should look for seats that were left.
    private static void waitInLine(int place) {
        Cancellation.beginWait();
        if (!Cancellation.isWanted()) {
            LockSupport.parkNanos(place * LOOK_NANOS);
        }
        Cancellation.endWait();
    }

    /// Takes a thread out of its line, and passes on a seat that it has just been given.
    private void withdraw(Thread self) {
        lock.lock();
        try {
            waiting.remove(self);
            waitingBulk.remove(self);
            vacate(self);
            seatWaiting();
        } finally {
            lock.unlock();
        }
    }

    /// Ends the turn of the calling thread, if it has one. Never parks, for the caller is about to: an unpark that
    /// came before would be used up here.
    void end() {
        Thread self = Thread.currentThread();
        // Who has a seat saw it under the lock. Where that is taken, others find out that the seat
        // is left.
        if (seatOf(self) < 0 || !lock.tryLock()) {
            return;
        }
        try {
            vacate(self);
            seatWaiting();
        } finally {
            lock.unlock();
        }
    }

    /// Looks for something until it has come, `nanos` have passed, or another thread wants to look out. Does
    /// nothing where several do: then the processors have something better to do.
    void lookOut(BooleanSupplier hasCome, long nanos) {
        if (!mayLookOut) {
            return;
        }
        Thread self = Thread.currentThread();
        if (lookout != self) {
            lookout = self;
            timesAlone = 0;
        }
        if (timesAlone < TIMES_ALONE) {
            timesAlone++;
            return;
        }
        long began = System.nanoTime();
        while (lookout == self && !hasCome.getAsBoolean() && System.nanoTime() - began < nanos) {
            Thread.onSpinWait();
        }
    }

    /// Gives up the caller's seat and competes for it again. Returns its [place][#placeOf].
    private int requeue(Thread self) {
        lock.lock();
        try {
            vacate(self);
            return placeOf(self);
        } finally {
            lock.unlock();
        }
    }

    private void vacate(Thread thread) {
        int index = seatOf(thread);
        if (index >= 0) {
            seats[index] = null;
        }
    }

    /// Where the caller stands in the line of its present priority, from 1 on. 0 if it has a seat, whose time then begins.
    private int placeOf(Thread self) {
        boolean isBulk = Priority.current().isBulk();
        List<Thread> line = isBulk ? waitingBulk : waiting;
        lock.lock();
        try {
            if (seatOf(self) < 0 && !line.contains(self)) {
                (isBulk ? waiting : waitingBulk).remove(self);
                line.add(self);
            }
            seatWaiting();
            int seat = seatOf(self);
            if (seat < 0) {
                return 1 + line.indexOf(self);
            }
            seats[seat] = new Seat(self, System.nanoTime(), true);
            return 0;
        } finally {
            lock.unlock();
        }
    }

    /// Negative if it has none.
    private int seatOf(Thread thread) {
        for (int i = 0; i < seats.length; i++) {
            Seat seat = seats[i];
            if (seat != null && seat.holder() == thread) {
                return i;
            }
        }
        return -1;
    }

    private void seatWaiting() {
        if (waiting.isEmpty() && waitingBulk.isEmpty()) {
            return;
        }
        for (int i = 0; i < seats.length; i++) {
            Seat seat = seats[i];
            if (seat != null && seat.isLeft(turnNanosMax)) {
                seats[i] = null;
            }
        }
        long now = System.nanoTime();
        for (int i = 0; i < seats.length; i++) {
            if (seats[i] != null) {
                continue;
            }
            boolean isBulkReady = !waitingBulk.isEmpty();
            if (isBulkReady && (waiting.isEmpty() || bulkOvertaken >= BULK_OVERTAKEN_MAX)) {
                bulkOvertaken = 0;
                seat(i, new Seat(waitingBulk.removeFirst(), now, false));
            } else if (!waiting.isEmpty()) {
                bulkOvertaken += isBulkReady ? 1 : 0;
                seat(i, new Seat(waiting.removeFirst(), now, false));
            } else {
                return;
            }
        }
    }

    private void seat(int index, Seat seat) {
        seats[index] = seat;
        if (seat.holder() != Thread.currentThread()) {
            LockSupport.unpark(seat.holder());
        }
    }
}
