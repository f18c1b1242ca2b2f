package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import java.util.LinkedHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Keeps the rows that lock requests for several keys have read, so that their commits need not read them
/// again. The leaders of a store share it, and the oldest rows go when it is full.
///
/// A kept row is the newest version of its key for as long as its *owner* lasts, which is one
/// leader's term with unchanged boundaries and no destroyed range. Every command that commits a change of the key takes the
/// row out.
public final class LockedVersions {
    /// What a kept row takes on the heap besides the bytes of its key and entry.
    private static final int OVERHEAD_BYTES = 160;

    private final long bytesMax;
    private final ReentrantLock lock = new ReentrantLock();

    /// By user key, the oldest first. Guarded by `lock`.
    private final LinkedHashMap<ByteSlice, Kept> rows = new LinkedHashMap<>();

    /// Guarded by `lock`.
    private long bytes;

    /// Spares most commits the lock. Written under it.
    private volatile boolean isEmpty = true;

    /// Identifies one leader's term with unchanged boundaries.
    static final class Owner {}

    private record Kept(Owner owner, ByteSlice entry, long bytes) {}

    public LockedVersions(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /// Keeps the newest version of a key, whose latch the caller holds.
    void put(Owner owner, ByteSlice key, ByteSlice entry) {
        long size = (long) OVERHEAD_BYTES + key.length() + entry.length();
        // A slice may keep a whole message or page from being collected.
        Kept kept = new Kept(owner, ByteSlice.wrap(entry.asReadOnlyArray()), size);
        ByteSlice ownKey = ByteSlice.wrap(key.asReadOnlyArray());
        lock.lock();
        try {
            Kept before = rows.put(ownKey, kept);
            bytes += size - (before == null ? 0 : before.bytes());
            while (bytes > bytesMax) {
                bytes -= rows.pollFirstEntry().getValue().bytes();
            }
            isEmpty = rows.isEmpty();
        } finally {
            lock.unlock();
        }
    }

    /// Removes the row of a key. Returns its entry if this owner has kept it, and otherwise null.
    @SuppressWarnings("ReferenceEquality")
    @Nullable ByteSlice take(Owner owner, ByteSlice key) {
        if (isEmpty) {
            return null;
        }
        lock.lock();
        try {
            Kept kept = rows.remove(key);
            if (kept == null) {
                return null;
            }
            bytes -= kept.bytes();
            isEmpty = rows.isEmpty();
            return kept.owner() == owner ? kept.entry() : null;
        } finally {
            lock.unlock();
        }
    }
}
