package io.quorate.region.testing;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Trace;
import io.quorate.common.trace.BlockCounter;
import io.quorate.common.trace.BlockReads;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.disk.DiskReads;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// Makes the reads of a [MemoryEngine] wait, through the [DiskReads] that the real engine uses. A
/// small cache holds the keys that were last read or written, each as a block of its own. For
/// simulations only, where one thread runs at a time.
public final class SimulatedDisk {
    private static final int CACHED_BLOCKS_MAX = 128;

    private final Env env;
    private final DiskReads reads;
    private final BiPredicate<Family, ByteSlice> isOnDisk;

    /// The least recently used comes first.
    private final SequencedSet<Block> cache = new LinkedHashSet<>();

    private long readNanos;
    private long readCount;
    private long waitedNanos;
    private long hits;
    private int inFlight;
    private int inFlightMax;

    private record Block(Family family, ByteSlice key) {}

    /// @param isOnDisk selects the keys that can miss the cache
    public SimulatedDisk(Env env, long readNanos, BiPredicate<Family, ByteSlice> isOnDisk) {
        this.env = env;
        this.readNanos = readNanos;
        this.isOnDisk = isOnDisk;
        reads = new DiskReads(env);
    }

    /// Sets the time of the reads that begin from now on.
    public void setReadNanos(long nanos) {
        readNanos = nanos;
    }

    /// Empties the cache.
    public void evict() {
        cache.clear();
    }

    /// Returns the most reads that have been in flight at once.
    public int inFlightMax() {
        return inFlightMax;
    }

    boolean isSlow() {
        return reads.areSlow();
    }

    void sample() {
        reads.sample(new DiskReads.Totals(readCount, waitedNanos / 1_000, 0, hits));
    }

    /// Caches a key without a read.
    void cache(Family family, ByteSlice key) {
        if (isOnDisk.test(family, key)) {
            keep(new Block(family, key));
        }
    }

    /// Waits for a key that is read without a snapshot. As in the real engine, a cancel does not end that.
    void readAlone(Family family, ByteSlice key) {
        Cancellation.ignore(() -> read(family, List.of(key)));
    }

    /// Waits for the keys that are not cached. A test that looks from outside the world waits for nothing.
    void read(Family family, List<ByteSlice> keys) {
        if (!Thread.currentThread().isVirtual()) {
            return;
        }
        BlockCounter counter = Trace.current().blocks();
        List<Block> misses = new ArrayList<>();
        for (ByteSlice key : keys) {
            if (!isOnDisk.test(family, key)) {
                continue;
            }
            Block block = new Block(family, key);
            if (cache.contains(block)) {
                keep(block);
                hits++;
                count(counter, new BlockReads(0, 0, 1));
            } else {
                misses.add(block);
            }
        }
        if (!misses.isEmpty() && !reads.tryInline(() -> load(misses, counter))) {
            reads.await(misses, part -> load(part, counter), () -> {});
        }
    }

    private void load(List<Block> blocks, @Nullable BlockCounter counter) {
        for (Block block : blocks) {
            long nanos = readNanos;
            inFlightMax = Math.max(inFlightMax, ++inFlight);
            env.tasks().sleepNanos(nanos);
            inFlight--;
            readCount++;
            waitedNanos += nanos;
            count(counter, new BlockReads(1, nanos, 0));
            keep(block);
        }
    }

    private static void count(@Nullable BlockCounter counter, BlockReads blocks) {
        if (counter != null) {
            counter.add(blocks);
        }
    }

    private void keep(Block block) {
        cache.addLast(block);
        if (cache.size() > CACHED_BLOCKS_MAX) {
            cache.removeFirst();
        }
    }
}
