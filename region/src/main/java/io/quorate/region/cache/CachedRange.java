package io.quorate.region.cache;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RowPrograms.Memo;
import io.quorate.tso.api.Timestamp;
import java.lang.ref.SoftReference;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// An entry of the column cache: the keys of the rows in a range, what a program decoded from those rows, and the keys
/// that are stale. The decoded data is softly referenced.
///
/// A key of the range that is not stale has no lock, and no record after `newest`. So at every timestamp from `newest` on it
/// has the row that is cached, or none. Readers take the stale keys from their snapshots.
public final class CachedRange {
    /// The size without the memo and the keys of the rows.
    private static final int OWN_BYTES = 400;

    private static final int STALE_KEY_BYTES = 48;

    /// Scanning this many rows costs about as much as reading one by its key.
    private static final int ROWS_PER_POINT_READ = 8;

    private final ReplicaCache region;
    private final KeyRange range;
    private final PackedKeys keys;
    private final Timestamp newest;
    private final SoftReference<Memo> memo;
    private final long filledBytes;

    /// Ascending. Replaced under the replica's lock.
    private volatile List<ByteSlice> stale = List.of();

    private volatile long staleBytes;

    /// How many stale keys scans have read since the entry was filled.
    private final AtomicInteger staleReads = new AtomicInteger();

    private volatile long usedNanos;

    /// Guarded by the cache's lock.
    private boolean isInvalid;

    /// What the cache has counted for it. Guarded by the cache's lock.
    private long bytes;

    CachedRange(ReplicaCache region, ReplicaCache.Candidate candidate, long usedNanos) {
        this.region = region;
        this.range = candidate.range();
        this.keys = new PackedKeys(candidate.keys());
        this.newest = candidate.newest();
        this.memo = new SoftReference<>(candidate.memo());
        this.filledBytes = OWN_BYTES + keys.bytes() + candidate.memo().bytes();
        this.usedNanos = usedNanos;
    }

    public KeyRange range() {
        return range;
    }

    public int rows() {
        return keys.count();
    }

    /// How many cached rows lie before a key.
    ///
    /// @param key null for the end of all keys
    public int rowsBefore(@Nullable ByteSlice key) {
        return key == null ? rows() : keys.countBefore(key);
    }

    /// Returns the front of a part of the range, with at most `rowsMax` cached rows.
    public KeyRange front(KeyRange part, int rowsMax) {
        if (rowsMax >= rows()) {
            return part;
        }
        int end = rowsBefore(part.start()) + rowsMax;
        return end < rowsBefore(part.end()) ? new KeyRange(part.start(), keys.get(end)) : part;
    }

    /// The stale keys in a part of the range, ascending. They include all writes in a snapshot that was taken before the entry
    /// was looked up.
    public List<ByteSlice> staleKeys(KeyRange part) {
        return ChangedKeys.within(stale, part);
    }

    /// Counts reads of stale keys. True, and counts anew, once they have cost about as much as refilling the entry.
    public boolean isDueForRefill(int reads) {
        if (reads == 0 || staleReads.addAndGet(reads) < rows() / 2) {
            return false;
        }
        staleReads.set(0);
        return true;
    }

    /// False if so many keys are stale that the entry must be dropped.
    boolean markStale(Collection<ByteSlice> changed) {
        List<ByteSlice> all = new ArrayList<>(stale);
        long allBytes = staleBytes;
        for (ByteSlice key : changed) {
            int found = Collections.binarySearch(all, key);
            if (found < 0) {
                if (all.size() >= rows() / ROWS_PER_POINT_READ) {
                    return false;
                }
                // The copy does not retain the log entry that the key is part of.
                all.add(-found - 1, ByteSlice.wrap(key.toByteArray()));
                allBytes += STALE_KEY_BYTES + key.length();
            }
        }
        stale = all;
        staleBytes = allBytes;
        return true;
    }

    /// Null if the garbage collector took it: the rows have to be read again.
    public @Nullable Memo memo() {
        return memo.get();
    }

    boolean isValidAt(Timestamp read) {
        return !newest.isAfter(read);
    }

    /// Removes it from its replica.
    void drop() {
        region.drop(this);
    }

    long bytes() {
        return bytes;
    }

    /// Brings [#bytes] up to date, and returns by how much it grew.
    long recount() {
        long growth = filledBytes + staleBytes - bytes;
        bytes += growth;
        return growth;
    }

    long filledBytes() {
        return filledBytes;
    }

    long usedNanos() {
        return usedNanos;
    }

    void use(long nowNanos) {
        usedNanos = nowNanos;
    }

    boolean isInvalid() {
        return isInvalid;
    }

    void invalidate() {
        isInvalid = true;
    }
}
