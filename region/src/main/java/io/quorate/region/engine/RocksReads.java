package io.quorate.region.engine;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Trace;
import io.quorate.common.trace.BlockCounter;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.disk.DiskReads;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Holder;
import org.rocksdb.ReadOptions;

/// Runs the calls of RocksDB that may read the disk, on the thread that [DiskReads] chooses. It also
/// counts their blocks, if the caller's [Trace] asks for that.
final class RocksReads {
    /// RocksDB itself reads keys in batches of this size.
    private static final int BATCH_KEYS = 32;

    private final RocksEngine engine;

    /// Null for an engine outside a node, which reads inline.
    private final @Nullable DiskReads disk;

    RocksReads(RocksEngine engine, @Nullable DiskReads disk) {
        this.engine = engine;
        this.disk = disk;
    }

    /// See [DiskReads#areSlow].
    boolean areSlow() {
        return disk != null && disk.areSlow();
    }

    /// See [DiskReads#mustHandOver].
    boolean mustHandOver() {
        return disk != null && disk.mustHandOver();
    }

    /// See [DiskReads#tryInline].
    boolean tryInline(Runnable read) {
        if (disk == null) {
            counted(read).run();
            return true;
        }
        return disk.tryInline(counted(read));
    }

    /// Runs a read that has no snapshot, and that cannot be tried in the cache.
    <T> T call(Supplier<T> read) {
        List<T> result = new ArrayList<>(1);
        Runnable reading = () -> result.add(read.get());
        if (!tryInline(reading)) {
            handOver(null, List.of(reading));
        }
        return result.getFirst();
    }

    /// Runs reads on other threads, and waits for them.
    ///
    /// @param snapshot stays open until they end. Without one the wait cannot be cancelled, since such
    ///     reads are of a replica's own records
    void handOver(@Nullable RocksSnapshot snapshot, List<Runnable> reads) {
        List<Runnable> all = reads.stream().map(this::counted).toList();
        if (disk == null) {
            all.forEach(Runnable::run);
        } else if (snapshot == null) {
            Cancellation.ignore(() -> disk.await(all, RocksReads::runAll, () -> {}));
        } else {
            snapshot.retain();
            disk.await(all, RocksReads::runAll, snapshot::release);
        }
    }

    private static void runAll(List<Runnable> reads) {
        reads.forEach(Runnable::run);
    }

    /// Returns a read that counts its blocks for the calling thread's trace, on whichever thread it runs.
    Runnable counted(Runnable read) {
        BlockCounter counter = Trace.current().blocks();
        return counter == null ? read : () -> ReadStatistics.count(engine.db(), counter, read);
    }

    @Nullable ByteSlice get(
            @Nullable RocksSnapshot snapshot, ReadOptions options, Family family, ByteSlice key) {
        @Nullable ByteSlice[] value = new ByteSlice[1];
        return tryInline(() -> value[0] = engine.get(options, family, key))
                ? value[0]
                : getWithoutBlocking(snapshot, options, family, List.of(key)).getFirst();
    }

    /// Looks up keys without asking the cache first, and hands over whole batches. The keys of a batch share
    /// the blocks of filters and indexes, which matters if no read adds those to the cache.
    List<@Nullable ByteSlice> getInBatches(
            RocksSnapshot snapshot, ReadOptions options, Family family, List<ByteSlice> keys) {
        @Nullable ByteSlice[] values = new ByteSlice[keys.size()];
        List<Runnable> batches = new ArrayList<>();
        for (int from = 0; from < keys.size(); from += BATCH_KEYS) {
            int first = from;
            List<ByteSlice> batch = keys.subList(from, Math.min(keys.size(), from + BATCH_KEYS));
            batches.add(() -> {
                Object[] found = engine.getAll(options, family, batch).toArray();
                System.arraycopy(found, 0, values, first, found.length);
            });
        }
        if (!batches.isEmpty() && !tryInline(() -> runAll(batches))) {
            handOver(snapshot, batches);
        }
        return Arrays.asList(values);
    }

    /// Looks up keys in the cache, and hands over those that need the disk.
    List<@Nullable ByteSlice> getWithoutBlocking(
            @Nullable RocksSnapshot snapshot,
            ReadOptions options,
            Family family,
            List<ByteSlice> keys) {
        @Nullable ByteSlice[] values = new ByteSlice[keys.size()];
        List<Runnable> misses = new ArrayList<>();
        Runnable probe =
                () -> {
                    for (int i = 0; i < values.length; i++) {
                        int at = i;
                        ByteSlice key = keys.get(at);
                        if (!getCached(options, family, key, values, at)) {
                            misses.add(() -> values[at] = engine.get(options, family, key));
                        }
                    }
                };
        engine.enter();
        try {
            counted(probe).run();
        } finally {
            engine.leave();
        }
        if (!misses.isEmpty()) {
            handOver(snapshot, misses);
        }
        return Arrays.asList(values);
    }

    /// Sets a key's value if memory alone tells it, and returns whether it does. A lookup with
    /// `BLOCK_CACHE_TIER` would do the same, but report each miss with an exception.
    private boolean getCached(
            ReadOptions options,
            Family family,
            ByteSlice key,
            @Nullable ByteSlice[] values,
            int at) {
        Holder<byte[]> found = new Holder<>();
        if (!engine.db()
                .keyMayExist(engine.handle(family, key), options, key.asReadOnlyArray(), found)) {
            return true;
        }
        // RocksDB reports an empty value when a file's index is not cached.
        byte[] value = found.getValue();
        if (value == null || value.length == 0) {
            return false;
        }
        values[at] = ByteSlice.wrap(value);
        return true;
    }

    /// See [DiskReads#sample].
    void sample(DiskReads.Totals totals) {
        if (disk != null) {
            disk.sample(totals);
        }
    }
}
