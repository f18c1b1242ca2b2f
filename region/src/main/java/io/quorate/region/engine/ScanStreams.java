package io.quorate.region.engine;

import io.quorate.common.bytes.ByteSlice;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/// Keeps the iterators of long scans between two requests, so that the next request finds what was
/// read ahead. A paused iterator keeps memtables and replaced files, so it expires soon. Callers are
/// inside the engine.
final class ScanStreams {
    private static final int PAUSED_MAX = 8;

    private static final int READAHEAD_BYTES_MIN = 128 << 10;
    private static final int READAHEAD_BYTES_MAX = 2 << 20;

    /// The readahead that all streams share. Each has a native buffer for every sorted run.
    private static final int SHARED_READAHEAD_BYTES = 32 << 20;

    /// A paused stream is freed after this many calls of [#age], which come a few times a second.
    private static final int AGE_MAX = 4;

    private final AtomicReferenceArray<@Nullable Paused> paused =
            new AtomicReferenceArray<>(PAUSED_MAX);

    private final AtomicInteger openCount = new AtomicInteger();
    private final AtomicInteger pausedCount = new AtomicInteger();
    private final AtomicInteger clock = new AtomicInteger();

    /// The iterator of a long run of steps in one direction.
    ///
    /// @param readaheadBytes 0 for a scan backwards, since RocksDB reads ahead only forwards
    /// @param from a key that the scan has passed, or stands on
    record Stream(
            BoundedIterator iterator, int readaheadBytes, boolean fillsCache, ByteSlice from) {
        Stream resumedAt(ByteSlice target) {
            return new Stream(iterator, readaheadBytes, fillsCache, target);
        }

        boolean isForward() {
            return readaheadBytes > 0;
        }
    }

    /// @param at the key on which its cursor stood
    /// @param runBytes the length of the scan so far
    record Paused(Stream stream, ByteSlice at, long runBytes, int since) {
        /// A scan may look further than it answers, so it resumes at or before the cursor's key.
        boolean isResumedBy(BoundedIterator.Scope scope, ByteSlice target) {
            return stream.iterator().scope().endsLike(scope)
                    && stream.from().compareTo(target) < 0
                    && target.compareTo(at.successor()) <= 0;
        }
    }

    /// Returns how far a scan of this length reads ahead. Many scans at once each read less far.
    int readaheadBytes(long runBytes) {
        long share = SHARED_READAHEAD_BYTES / Math.max(1, openCount.get());
        return Math.clamp(
                Long.highestOneBit(Math.min(runBytes, share)),
                READAHEAD_BYTES_MIN,
                READAHEAD_BYTES_MAX);
    }

    /// Returns a stream that counts as open until it is [freed][#free].
    Stream open(BoundedIterator iterator, int readaheadBytes, boolean fillsCache, ByteSlice from) {
        openCount.incrementAndGet();
        return new Stream(iterator, readaheadBytes, fillsCache, from);
    }

    void free(Stream stream) {
        openCount.decrementAndGet();
        stream.iterator().free();
    }

    /// Keeps a forward stream. Without room it frees the shortest scan, which is the least likely to go on.
    void pause(Stream stream, ByteSlice at, long runBytes) {
        Paused entry = new Paused(stream, at, runBytes, clock.get());
        Paused shortest = entry;
        int place = -1;
        for (int i = 0; i < PAUSED_MAX; i++) {
            if (paused.compareAndSet(i, null, entry)) {
                pausedCount.incrementAndGet();
                return;
            }
            Paused other = paused.get(i);
            if (other != null && other.runBytes() < shortest.runBytes()) {
                shortest = other;
                place = i;
            }
        }
        boolean isReplaced = place >= 0 && paused.compareAndSet(place, shortest, entry);
        free(isReplaced ? shortest.stream() : stream);
    }

    /// Takes the stream that a seek continues, or returns null. Its iterator still shows an earlier snapshot.
    @Nullable Paused resume(BoundedIterator.Scope scope, ByteSlice target) {
        for (int i = 0; i < PAUSED_MAX && pausedCount.get() != 0; i++) {
            Paused entry = paused.get(i);
            if (entry != null && entry.isResumedBy(scope, target) && take(i, entry)) {
                return entry;
            }
        }
        return null;
    }

    /// Frees the streams that no request has resumed for a while.
    void age() {
        freeOlderThan(AGE_MAX, clock.incrementAndGet());
    }

    void clear() {
        freeOlderThan(Integer.MIN_VALUE, 0);
    }

    private void freeOlderThan(int age, int now) {
        for (int i = 0; i < PAUSED_MAX; i++) {
            Paused entry = paused.get(i);
            if (entry != null && now - entry.since() >= age && take(i, entry)) {
                free(entry.stream());
            }
        }
    }

    private boolean take(int index, Paused entry) {
        boolean isTaken = paused.compareAndSet(index, entry, null);
        if (isTaken) {
            pausedCount.decrementAndGet();
        }
        return isTaken;
    }
}
