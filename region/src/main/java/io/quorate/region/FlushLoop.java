package io.quorate.region;

import io.quorate.common.env.Env;
import io.quorate.common.internal.Periodic;
import io.quorate.common.internal.Periodic.Option;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.replica.ReplicaContext;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/// Flushes the engine when much, or something old, is not durable yet, so that the Raft log before it
/// may go. A store that nobody writes to flushes nothing, and has the time to tidy up.
///
/// A busy store tidies up too once its locks stop changing, as with one-phase commits after a load. Until then each read
/// searches the tombstones of the load's locks.
final class FlushLoop implements ReplicaContext.Written {
    private static final long LOOK_NANOS = 1_000_000_000L;

    /// After so many looks without anything new nobody is taken to write.
    private static final int QUIET_LOOKS = 10;

    private final Env env;
    private final StorageEngine engine;
    private final RegionStoreOptions options;
    private final Runnable afterFlush;
    private final AtomicLong unflushedBytes = new AtomicLong();
    private final LongAdder flushes;
    private final Periodic loop;
    private volatile boolean wanted;
    private final AtomicLong looksSinceLockChange = new AtomicLong();

    // Owned by the loop.
    private long flushedAt;
    private int quietLooks;

    /// @param afterFlush called after each flush, on the loop's thread
    FlushLoop(Env env, StorageEngine engine, RegionStoreOptions options, Runnable afterFlush) {
        this.env = env;
        loop = new Periodic(env, "region-flush", Option.PLATFORM_THREAD);
        this.engine = engine;
        this.options = options;
        this.afterFlush = afterFlush;
        flushes = env.metrics().counter("quorate_region_flushes_total");
        env.metrics().gauge("quorate_region_unflushed_bytes", unflushedBytes::get);
    }

    @Override
    public void add(long bytes) {
        unflushedBytes.addAndGet(bytes);
    }

    @Override
    public void flushSoon() {
        wanted = true;
    }

    @Override
    public void locksChanged() {
        looksSinceLockChange.set(0);
    }

    /// On a thread of its own: a flush takes long within RocksDB, and would keep a carrier of virtual threads.
    void start() {
        flushedAt = env.clock().nanos();
        // Not aligned, or the replicas of a region would all flush at the same moment.
        loop.start(() -> LOOK_NANOS, this::look);
    }

    /// Ends the loop and waits for a flush under way.
    void stop() {
        loop.stop();
    }

    private void look() {
        long bytes = unflushedBytes.get();
        boolean old = env.clock().nanos() - flushedAt >= options.flushIntervalNanos();
        boolean hasFlushed = false;
        if (wanted || bytes >= options.flushBytes() || (bytes > 0 && old)) {
            wanted = false;
            if (env.tasks().attempt("region-flush", () -> flush(bytes))) {
                hasFlushed = true;
                flushedAt = env.clock().nanos();
            } else {
                wanted = true;
            }
        }
        quietLooks = bytes == 0 ? quietLooks + 1 : 0;
        boolean areLocksQuiet = looksSinceLockChange.incrementAndGet() > QUIET_LOOKS;
        if (quietLooks == QUIET_LOOKS || (hasFlushed && areLocksQuiet)) {
            env.tasks().attempt("region-compact", engine::tidy);
        }
    }

    private void flush(long bytes) {
        engine.flush();
        unflushedBytes.addAndGet(-bytes);
        flushes.increment();
        afterFlush.run();
    }
}
