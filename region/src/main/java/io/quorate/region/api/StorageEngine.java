package io.quorate.region.api;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Promise;
import io.quorate.raftstore.internal.DiskWriteLimiter;
import java.io.Closeable;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The ordered store under all regions of a node: four families of keys, no log of its own (the Raft
/// log is the log), and flushes that make one consistent point of all families durable.
public interface StorageEngine extends Closeable {
    /// The families, in the order of their numbers, which are persisted.
    enum Family {
        DEFAULT,
        LOCK,
        WRITE,
        /// Region descriptors and applied indexes.
        STATE
    }

    /// Applies the batch as one, visible to snapshots taken afterwards. Durable after a flush.
    void write(EngineBatch batch);

    /// Deletes all keys from `lower` (inclusive) to `upper` (exclusive; null: no bound). Durable after a
    /// flush, together with what else was written.
    void deleteRange(Family family, ByteSlice lower, @Nullable ByteSlice upper);

    /// As [#deleteRange], for keys that nobody will ask for again, so that their files may simply be deleted.
    default void discardRange(Family family, ByteSlice lower, @Nullable ByteSlice upper) {
        deleteRange(family, lower, upper);
    }

    /// Says that many of the keys from `lower` (inclusive) to `upper` (exclusive) were just deleted one by one.
    default void markGarbage(Family family, ByteSlice lower, ByteSlice upper) {}

    /// The same for any number of keys, which had about so many bytes with their values.
    default void markGarbage(Family family, ByteSlice lower, ByteSlice upper, long bytes) {
        markGarbage(family, lower, upper);
    }

    /// Whether deleted data waits for [#reclaimSpace].
    default boolean hasGarbage() {
        return false;
    }

    /// Frees the disk space of deleted ranges and marked garbage, and merges small files. May take long. For one thread,
    /// every few seconds.
    default void reclaimSpace() {}

    /// Rewrites the files with keys from `lower` to `upper` (null: no bound) without what was deleted. May take long.
    ///
    /// @param cancelled ends it early once it is completed
    default void compact(
            Family family,
            ByteSlice lower,
            @Nullable ByteSlice upper,
            Promise<Boolean> cancelled) {}

    /// Returns the bytes that flushes and compactions have written since the engine was opened.
    default long compactedBytes() {
        return 0;
    }

    /// Puts flushes, compactions and the files for ingestion under a limiter. Call it before the first write.
    default void limitWritesBy(DiskWriteLimiter limiter) {}

    /// Ends a round of that limiter, and applies its new rate. One thread calls it, four times a second.
    ///
    /// @param backlog the current [#backlog]
    default void adjustWriteRate(double backlog) {}

    /// Runs work whose flushes hold up requests. Flushes and compactions are not limited meanwhile.
    default void withoutWriteLimit(Runnable work) {
        work.run();
    }

    /// How much disk space the next flush needs, at most.
    default long unflushedBytes() {
        return 0;
    }

    /// Keeps routine compactions from taking more disk space than this; [Long#MAX_VALUE] lifts the
    /// limit. Flushes and [#reclaimSpace] go on. For one thread.
    default void limitCompactions(long roomBytes) {}

    /// Before closing: ends [#reclaimSpace], and fails the calls that wait for disk space, now and from now on.
    default void stopWaiting() {}

    /// Begins to load a snapshot. Close it.
    default BulkLoad bulkLoad() {
        return new BatchedLoad(this);
    }

    /// All engines of a cluster have the same format.
    SstFormat sstFormat();

    /// The newest value.
    @Nullable ByteSlice get(Family family, ByteSlice key);

    /// Returns whether reads that miss the cache wait long, so that several are worth running in parallel.
    boolean readsSlowly();

    /// Counts the recent reads, and decides whether reads are slow. One thread calls it, a few times a second.
    void sampleReads();

    /// A consistent view of all families as of now. Close it.
    EngineSnapshot snapshot();

    /// As [#snapshot], for reads that add nothing to the engine's cache.
    default EngineSnapshot uncachedSnapshot() {
        return snapshot();
    }

    /// Returns ascending keys that cut a range into parts of roughly `partBytes` on disk, or more. It reads
    /// no data, so it may find fewer keys, or none.
    default List<ByteSlice> cutKeys(
            Family family, ByteSlice lower, @Nullable ByteSlice upper, long partBytes) {
        return List.of();
    }

    /// About how many bytes the keys and values from `lower` to `upper` have before compression.
    default long estimateBytes(Family family, ByteSlice lower, @Nullable ByteSlice upper) {
        try (EngineSnapshot snapshot = snapshot()) {
            return snapshot.countBytes(family, lower, upper, Long.MAX_VALUE);
        }
    }

    /// Makes everything written so far durable. Waits while the disk has no room for that.
    void flush();

    /// Makes reading cheaper, where that is worth it. Takes a while, and slows down who writes meanwhile.
    void tidy();

    /// The value that would survive a crash now.
    @Nullable ByteSlice persisted(Family family, ByteSlice key);

    /// Whether writes get through. Throws [io.quorate.common.error.QuorateException] once the engine
    /// has met corruption, or a background error from which it does not recover.
    default Health health() {
        return Health.OK;
    }

    /// How far flushes and compactions are behind: 0 when they keep up, 1 when no more should be written.
    double backlog();

    enum Health {
        OK,
        /// Flushes and compactions must catch up before more is written.
        STALLED,
        /// Writes block until the disk has room.
        DISK_FULL
    }

    @Override
    void close();
}
