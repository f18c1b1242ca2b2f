package io.quorate.region.cache;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RowPrograms.Memo;
import io.quorate.tso.api.Timestamp;
import java.lang.ref.SoftReference;
import org.jspecify.annotations.Nullable;

/// An entry of the column cache: a key range that is unchanged since it was read, and what a program decoded from its rows.
/// The decoded data is softly referenced.
public final class CachedRange {
    /// The size without the memo, keys included.
    private static final int OWN_BYTES = 400;

    private final ReplicaCache region;
    private final KeyRange range;
    private final int keys;
    private final Timestamp newest;
    private final SoftReference<Memo> memo;
    private final long bytes;
    private volatile long usedNanos;

    /// Guarded by the cache's lock.
    private boolean isInvalid;

    CachedRange(ReplicaCache region, ReplicaCache.Candidate candidate, long usedNanos) {
        this.region = region;
        this.range = candidate.range();
        this.keys = candidate.keys();
        this.newest = candidate.newest();
        this.memo = new SoftReference<>(candidate.memo());
        this.bytes = OWN_BYTES + candidate.memo().bytes();
        this.usedNanos = usedNanos;
    }

    public KeyRange range() {
        return range;
    }

    /// How many keys were scanned to make the memo.
    public int keys() {
        return keys;
    }

    /// Null if the garbage collector took it: the rows have to be read again.
    public @Nullable Memo memo() {
        return memo.get();
    }

    /// Whether it ends by `end` and has no version newer than `read`.
    ///
    /// @param end null for the end of all keys
    boolean isFor(@Nullable ByteSlice end, Timestamp read) {
        ByteSlice own = range.end();
        return !newest.isAfter(read) && (end == null || own != null && own.compareTo(end) <= 0);
    }

    /// Removes it from its replica.
    void drop() {
        region.drop(this);
    }

    long bytes() {
        return bytes;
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
