package io.quorate.region.disk;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Clock;
import io.quorate.common.env.Env;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Promise;
import io.quorate.common.env.scheduler.Scheduler;
import io.quorate.raftstore.internal.CacheMisses;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Keeps a store's disk reads off the carriers while reads are slow.
///
/// An engine offers each read to [#tryInline]. If that refuses, the engine looks in its cache, and
/// hands over what is missing there with [#await].
///
/// While reads are quick they run inline, because a hand-over costs more than a read of the page
/// cache. Each takes one of a few *slots*, so a disk that stalls without warning blocks only one
/// carrier for each processor. A platform thread has no carrier, and always reads inline.
public final class DiskReads {
    /// The most threads among which one batch of keys is divided.
    private static final int BATCH_THREADS_MAX = 16;

    /// Reads are slow if they take longer than this on average, about the cost of two hand-overs.
    private static final long SLOW_READ_MICROS = 50;

    /// The page cache copies at least this fast, so long reads are allowed more time.
    private static final long QUICK_BYTES_PER_MICRO = 1_000;

    /// Less waiting than this between two samples does no harm, however slow each read was.
    private static final long SLOW_SAMPLE_MICROS = 2_500;

    /// Reads are quick again after this many samples without a slow one.
    private static final int QUICK_SAMPLES = 8;

    /// Keeps the slots in different cache lines.
    private static final int STRIDE = 32;

    // The states of a slot. A sample turns TAKEN into SEEN, and so finds a read that lasts until
    // the next.
    private static final int FREE = 0;
    private static final int TAKEN = 1;
    private static final int SEEN = 2;

    private final ReaderPool pool;
    private final int slotCount;
    private final AtomicIntegerArray slots;
    private final LongAdder readCount;
    private final LongAdder readMicros;
    private final LongAdder cacheHits;
    private final LongAdder missMicros;
    private final Clock clock;
    private final @Nullable Scheduler scheduler;
    private final AtomicInteger handedOver = new AtomicInteger();
    private volatile boolean areSlow;

    // Owned by the thread that samples.
    private Totals last = new Totals(0, 0, 0, 0);
    private int quickSamples;

    /// What an engine has read since it was opened.
    ///
    /// @param reads of data files, without those of compactions
    /// @param micros the time of those reads
    /// @param bytes at least the bytes of those reads
    public record Totals(long reads, long micros, long bytes, long cacheHits) {}

    public DiskReads(Env env) {
        pool = new ReaderPool(env);
        clock = env.clock();
        scheduler = env.tasks().scheduler();
        missMicros = CacheMisses.waitedMicros(env);
        slotCount = env.tasks().processors();
        slots = new AtomicIntegerArray((slotCount + 1) * STRIDE);
        readCount = env.metrics().counter("quorate_region_disk_reads_total");
        readMicros = env.metrics().counter("quorate_region_disk_read_micros_total");
        cacheHits = env.metrics().counter("quorate_region_block_cache_hits_total");
        env.metrics().gauge("quorate_region_waiting_reads_count", handedOver::get);
    }

    /// Returns whether reads are slow, so that those of a batch are worth running in parallel.
    public boolean areSlow() {
        return areSlow;
    }

    /// Returns whether the calling thread has to keep off the disk.
    public boolean mustHandOver() {
        return areSlow && Thread.currentThread().isVirtual();
    }

    /// Runs a read on the calling thread, or returns false if the thread has to keep off the disk.
    public boolean tryInline(Runnable read) {
        Thread self = Thread.currentThread();
        if (!self.isVirtual()) {
            read.run();
            return true;
        }
        if (areSlow) {
            return false;
        }
        int first = (int) self.threadId() & Integer.MAX_VALUE;
        for (int i = 0; i < slotCount; i++) {
            int slot = (1 + Integer.remainderUnsigned(first + i, slotCount)) * STRIDE;
            if (slots.compareAndSet(slot, FREE, TAKEN)) {
                try {
                    read.run();
                } finally {
                    slots.setRelease(slot, FREE);
                }
                return true;
            }
        }
        return false;
    }

    /// Reads items on other threads, several at once, and waits for that. Throws what a read has
    /// thrown, or QUERY_CANCELED as soon as the caller's work is cancelled. Reads that have begun
    /// then go on, so what they use must stay valid until `whenEnded` runs.
    ///
    /// @param items at least one
    /// @param read gets consecutive parts of the items
    /// @param whenEnded runs once, when no read is running any more, and before a normal return
    public <T> void await(List<T> items, Consumer<List<T>> read, Runnable whenEnded) {
        int parts = Math.min(items.size(), BATCH_THREADS_MAX);
        Batch batch = new Batch(parts, whenEnded);
        boolean isBulk = Priority.current().isBulk();
        boolean isMiss = areSlow && !isBulk;
        handedOver.addAndGet(parts);
        for (int i = 0; i < parts; i++) {
            List<T> part = items.subList(i * items.size() / parts, (i + 1) * items.size() / parts);
            Runnable reading = () -> read.accept(part);
            pool.submit(() -> batch.run(isMiss ? () -> timeMiss(reading) : reading), isBulk);
        }
        if (scheduler != null) {
            scheduler.noteDiskWait();
        }
        batch.await();
    }

    private void timeMiss(Runnable read) {
        long beganNanos = clock.nanos();
        read.run();
        missMicros.add((clock.nanos() - beganNanos) / 1_000);
    }

    /// Counts what the engine has read since the last sample, and decides whether reads are slow.
    /// One thread calls it, a few times a second.
    public void sample(Totals now) {
        long reads = Math.max(0, now.reads() - last.reads());
        long micros = Math.max(0, now.micros() - last.micros());
        long waitedMicros = micros - (now.bytes() - last.bytes()) / QUICK_BYTES_PER_MICRO;
        readCount.add(reads);
        readMicros.add(micros);
        cacheHits.add(now.cacheHits() - last.cacheHits());
        last =
                new Totals(
                        last.reads() + reads, last.micros() + micros, now.bytes(), now.cacheHits());
        boolean isStalled = hasStuckSlot() || (reads == 0 && areSlow && handedOver.get() > 0);
        if (isStalled || waitedMicros >= Math.max(SLOW_SAMPLE_MICROS, reads * SLOW_READ_MICROS)) {
            quickSamples = 0;
            areSlow = true;
        } else if (areSlow && ++quickSamples == QUICK_SAMPLES) {
            areSlow = false;
        }
    }

    private boolean hasStuckSlot() {
        boolean isStuck = false;
        for (int i = 1; i <= slotCount; i++) {
            isStuck |= slots.compareAndExchange(i * STRIDE, TAKEN, SEEN) == SEEN;
        }
        return isStuck;
    }

    /// The reads for which one thread waits.
    private final class Batch {
        private final AtomicInteger unfinished;
        private final Runnable whenEnded;
        private final Promise<Boolean> end = new Promise<>();
        private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        private volatile boolean isAbandoned;

        Batch(int parts, Runnable whenEnded) {
            unfinished = new AtomicInteger(parts);
            this.whenEnded = whenEnded;
        }

        void run(Runnable read) {
            try {
                if (!isAbandoned) {
                    read.run();
                }
            } catch (RuntimeException | Error thrown) {
                failure.compareAndSet(null, thrown);
            }
            handedOver.decrementAndGet();
            if (unfinished.decrementAndGet() == 0) {
                whenEnded.run();
                end.complete(true);
            }
        }

        void await() {
            if (end.awaitUnlessCancelled() == null) {
                isAbandoned = true;
                throw Cancellation.error();
            }
            if (failure.get() instanceof RuntimeException thrown) {
                throw thrown;
            }
            if (failure.get() instanceof Error thrown) {
                throw thrown;
            }
        }
    }
}
