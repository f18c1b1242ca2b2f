package io.quorate.region.split;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.EngineSnapshot.Cursor;
import io.quorate.region.api.KeyGroups;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.LockRecord;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.layout.VersionEngine;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The size of one replica: the bytes of its versions' keys and values. It is the engine's estimate, or the result of
/// the last search for split keys, plus what was written since. Nothing of it is stored.
public final class RegionSize {
    /// So much is counted of a region from which nothing was removed since it was opened.
    private static final long FIRST_COUNT_BYTES = 64 << 10;

    /// So much is counted of a part of a region, unless its estimate exceeds [#SURELY_LARGE_BYTES].
    private static final long PART_COUNT_BYTES = 8 << 20;

    private static final long SURELY_LARGE_BYTES = 32 * PART_COUNT_BYTES;

    /// A region is counted again once expiry has removed this part of it.
    private static final int SWEPT_SHARE = 8;

    /// An approximation lasts until so much was written, or for so many calls: compactions change the estimate too.
    private static final long APPROXIMATION_BYTES = 8 << 20;

    private static final int APPROXIMATION_CALLS = 128;

    private final VersionEngine engine;
    private final AtomicLong written = new AtomicLong();
    private final AtomicLong removals = new AtomicLong();

    /// The bytes that expiry has removed since `removals` last rose.
    private final AtomicLong swept = new AtomicLong();

    /// Written by the thread that calls [#splitKeys].
    private volatile @Nullable Measure measure;

    /// The last result of [#bytes].
    private volatile @Nullable Measure counted;

    /// The last result of [#approximateBytes], and how often that was called.
    private volatile @Nullable Measure approximated;

    private final AtomicLong approximations = new AtomicLong();

    /// @param removals the counter before measuring, as `written`
    private record Measure(long bytes, boolean scanned, long removals, long written) {}

    public RegionSize(VersionEngine engine) {
        this.engine = engine;
    }

    /// The engine's estimate for any range.
    public static long estimate(StorageEngine engine, KeyRange range) {
        return engine.estimateBytes(Family.WRITE, lower(range), upper(range))
                + engine.estimateBytes(Family.DEFAULT, lower(range), upper(range));
    }

    /// Includes the rows of a large transaction whose locks are not resolved yet.
    public static long withLocks(StorageEngine engine, KeyRange range) {
        return estimate(engine, range)
                + engine.estimateBytes(Family.LOCK, range.start(), range.end());
    }

    /// The size of a range that shares its region with other data, such as a table's. The engine estimates by the average
    /// entry size and compression of all data nearby, which is far off for a small range, so that is counted.
    public static long ofPart(StorageEngine engine, KeyRange range) {
        long estimate = estimate(engine, range);
        if (estimate > SURELY_LARGE_BYTES) {
            return estimate;
        }
        long bytes = 0;
        try (EngineSnapshot snapshot = engine.snapshot()) {
            for (Family family : List.of(Family.WRITE, Family.DEFAULT, Family.LOCK)) {
                boolean isLock = family == Family.LOCK;
                try (Cursor cursor =
                        isLock
                                ? snapshot.cursor(family, range.start(), range.end())
                                : snapshot.cursor(family, lower(range), upper(range))) {
                    for (cursor.seekToFirst(); cursor.valid(); cursor.next()) {
                        bytes +=
                                isLock
                                        ? versionBytes(cursor.key(), cursor.value())
                                        : (long) cursor.key().length() + cursor.value().length();
                        if (bytes > PART_COUNT_BYTES) {
                            return Math.max(bytes, estimate);
                        }
                        Cancellation.step();
                    }
                }
            }
        }
        return bytes;
    }

    /// What a key's locks will leave. A client learns of its commit before most of its locks have become versions.
    private static long versionBytes(ByteSlice key, ByteSlice locks) {
        long bytes = 0;
        for (LockRecord lock : LockRecord.decodeAll(locks)) {
            if (lock.kind() == LockKind.PUT) {
                bytes +=
                        (long) VersionKey.encode(key, lock.start()).length()
                                + WriteRecord.committing(lock).encode().length();
            }
        }
        return bytes;
    }

    /// The size as [#splitKeys] last found it, and what was written since. Does not touch the engine.
    public long lastMeasured() {
        Measure known = measure;
        return known == null ? 0 : known.bytes() + written.get() - known.written();
    }

    public void grew(long bytes) {
        written.addAndGet(bytes);
    }

    /// Counts the bytes that have expired. Small removals add up first, so that counting costs in proportion to what changed.
    public void shrank(long bytes) {
        Measure known = counted;
        if (known == null || swept.addAndGet(bytes) * SWEPT_SHARE >= known.bytes()) {
            invalidate();
        }
    }

    /// Data left the region or was replaced.
    public void invalidate() {
        swept.set(0);
        removals.incrementAndGet();
    }

    /// The size, for merges. The engine's estimate includes deleted data until that is compacted, so after a removal the
    /// region is counted, up to `countedMax`. For any thread.
    public long bytes(Supplier<KeyRange> region, long countedMax) {
        long removalsNow = removals.get();
        long writtenNow = written.get();
        KeyRange range = region.get();
        Measure known = counted;
        if (known == null || known.removals() != removalsNow) {
            long limit = removalsNow == 0 ? Math.min(FIRST_COUNT_BYTES, countedMax) : countedMax;
            long bytes = count(range, limit);
            known = new Measure(bytes, bytes < limit, removalsNow, writtenNow);
            counted = known;
        }
        return known.scanned()
                ? known.bytes() + Math.max(0, writtenNow - known.written())
                : Math.max(known.bytes(), estimate(engine, range));
    }

    /// The engine's estimate, cached, for placement. For any thread. It is 0 only for an empty
    /// region, since dropped rows must keep a region in their zones.
    public long approximateBytes(Supplier<KeyRange> region) {
        long removalsNow = removals.get();
        long writtenNow = written.get();
        KeyRange range = region.get();
        Measure known = approximated;
        // The hash keeps a store's regions from all expiring in the same report.
        boolean hasExpired =
                (approximations.incrementAndGet() + range.start().hashCode()) % APPROXIMATION_CALLS
                        == 0;
        if (known == null
                || known.removals() != removalsNow
                || (known.bytes() == 0 && writtenNow != known.written())
                || writtenNow - known.written() >= APPROXIMATION_BYTES
                || (hasExpired && known.bytes() >= APPROXIMATION_BYTES)) {
            known = new Measure(estimate(engine, range), false, removalsNow, writtenNow);
            approximated = known;
        }
        return known.bytes();
    }

    private long count(KeyRange range, long limit) {
        try (EngineSnapshot snapshot = engine.snapshot()) {
            long records = snapshot.countBytes(Family.WRITE, lower(range), upper(range), limit);
            return records
                    + snapshot.countBytes(
                            Family.DEFAULT, lower(range), upper(range), limit - records);
        }
    }

    /// Keys that cut the region into parts of half of `bytesMax`; none unless it is larger, with old versions weighed as
    /// [SplitSearch] does. Searches the region when it seems so, and after a search in vain not before a quarter of
    /// `bytesMax` was written.
    public List<ByteSlice> splitKeys(Supplier<KeyRange> region, long bytesMax, KeyGroups groups) {
        long removalsNow = removals.get();
        long writtenNow = written.get();
        KeyRange range = region.get();
        Measure known = measure;
        if (known == null || known.removals() != removalsNow) {
            known = new Measure(estimate(engine, range), false, removalsNow, writtenNow);
            measure = known;
        }
        long grown = writtenNow - known.written();
        if (known.bytes() + grown <= bytesMax || (known.scanned() && grown < bytesMax / 4)) {
            return List.of();
        }
        SplitSearch.Result found = SplitSearch.run(engine, range, bytesMax / 2, groups);
        if (found.weight() > bytesMax && !found.keys().isEmpty()) {
            return found.keys();
        }
        measure = new Measure(found.bytes(), true, removalsNow, writtenNow);
        return List.of();
    }

    private static ByteSlice lower(KeyRange range) {
        return VersionKey.prefix(range.start());
    }

    private static @Nullable ByteSlice upper(KeyRange range) {
        ByteSlice end = range.end();
        return end == null ? null : VersionKey.prefix(end);
    }
}
