package io.quorate.region.engine;

import io.quorate.raftstore.internal.DiskWriteLimiter;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RateLimiter;

/// Puts an engine's writes under its store's [DiskWriteLimiter]. Without one, nothing is limited.
///
/// RocksDB's own rate limiter holds flushes and compactions to their share. Files for ingestion cannot
/// wait there: RocksJava's `RateLimiter.request` passes a priority that is outside RocksDB's queues.
final class BackgroundWrites implements AutoCloseable {
    /// More than a job can write. A lower rate takes effect only when the last refill is used up, so the
    /// highest rate is finite.
    private static final long JOB_BYTES_PER_SECOND_MAX = 512 << 20;

    private static final long REFILL_MICROS = 10_000;

    private final long bytesPerSecondMax;
    private final RateLimiter jobs;
    private final LongAdder batchBytes = new LongAdder();
    private volatile @Nullable DiskWriteLimiter limiter;

    // Guarded by this.
    private long bytesPerSecond;
    private int lifts;

    BackgroundWrites(RocksTuning tuning) {
        bytesPerSecondMax = JOB_BYTES_PER_SECOND_MAX * tuning.backgroundJobs();
        bytesPerSecond = bytesPerSecondMax;
        jobs = new RateLimiter(bytesPerSecondMax, REFILL_MICROS);
    }

    /// Returns the rate limiter for RocksDB's options.
    RateLimiter jobs() {
        return jobs;
    }

    void attach(DiskWriteLimiter ofStore) {
        limiter = ofStore;
    }

    /// Ends all limits for good, so that the engine closes quickly.
    void detach() {
        limiter = null;
        lift();
    }

    /// Reports the engine's writes to the limiter, and applies the rate that it returns.
    void adjust(double backlog) {
        DiskWriteLimiter attached = limiter;
        if (attached != null) {
            limitTo(
                    attached.endRound(
                            new DiskWriteLimiter.EngineWrites(
                                    batchBytes.sum(), jobs.getTotalBytesThrough(), backlog)));
        }
    }

    /// Counts a batch that goes to the memtables.
    void addBatch(long bytes) {
        batchBytes.add(bytes);
    }

    /// Charges the file of a log entry. Never waits, because the calling thread applies entries.
    void addEntryFile(long bytes) {
        DiskWriteLimiter attached = limiter;
        if (attached != null) {
            attached.bulk().charge(bytes);
        }
    }

    /// Charges a part of a snapshot's file, and waits for the turn of the next part.
    void paceSnapshot(long bytes) {
        DiskWriteLimiter attached = limiter;
        if (attached != null) {
            attached.snapshots().charge(bytes);
            attached.snapshots().await();
        }
    }

    synchronized boolean isLimited() {
        return lifts == 0 && bytesPerSecond < bytesPerSecondMax;
    }

    /// Lets flushes and compactions run at full speed until the matching [#endLift].
    synchronized void lift() {
        lifts++;
        apply();
    }

    synchronized void endLift() {
        lifts--;
        apply();
    }

    private synchronized void limitTo(long rate) {
        bytesPerSecond = Math.min(rate, bytesPerSecondMax);
        apply();
    }

    private void apply() {
        jobs.setBytesPerSecond(lifts > 0 ? bytesPerSecondMax : bytesPerSecond);
    }

    @Override
    public void close() {
        jobs.close();
    }
}
