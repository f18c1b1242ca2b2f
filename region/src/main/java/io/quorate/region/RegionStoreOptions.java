package io.quorate.region;

/// @param requestTimeoutNanos how long a request waits for latches, a quorum or the disk; time spent
///     waiting for another transaction's lock is not counted
/// @param flushIntervalNanos unflushed changes older than this are flushed, so that the log may go
/// @param flushBytes as many unflushed bytes are flushed at once
/// @param memoBytesMax the size of the column cache
/// @param memoKeysMin the column cache takes no range with fewer keys
/// @param rowCacheBytesMax how much there may be of rows that were read by their keys
public record RegionStoreOptions(
        long requestTimeoutNanos,
        long flushIntervalNanos,
        long flushBytes,
        long memoBytesMax,
        int memoKeysMin,
        long rowCacheBytesMax) {
    private static final int HEAP_SHARE = 8;

    /// For a node of a process.
    ///
    /// @param nodes how many share the process, and so its heap
    public static RegionStoreOptions of(int nodes) {
        return of(nodes, 0);
    }

    /// As [#of(int)], with flushes as large as the memtables of an engine with so much memory.
    public static RegionStoreOptions of(int nodes, long storageMemoryBytes) {
        long flushBytes = Math.clamp(storageMemoryBytes / 8, 64L << 20, 256L << 20);
        long share = Runtime.getRuntime().maxMemory() / HEAP_SHARE / nodes;
        return new RegionStoreOptions(
                5_000_000_000L, 60_000_000_000L, flushBytes, share, 256, share);
    }
}
