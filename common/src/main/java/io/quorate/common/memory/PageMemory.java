package io.quorate.common.memory;

import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Decides whether a scan has room for a full page. Thread-safe.
///
/// A reply can be counted only once it exists, so many scans at once would pass any limit. A scan
/// therefore reserves a page's bytes before it asks for the page. Without room it *narrows*: it
/// asks for [#NARROW_BYTES] and reads nothing ahead. It never waits, because the memory may belong
/// to idle cursors.
///
/// A reservation is an upper bound that most replies stay far below, so it only narrows other
/// scans, and fails no statement.
public final class PageMemory {
    /// The size of a narrow page. The fixed charge of a connection covers one that is on its way.
    public static final int NARROW_BYTES = 32 << 10;

    /// For work outside a statement, whose concurrency no client controls.
    static final PageMemory UNLIMITED = new PageMemory(null, null);

    /// The bytes to reserve for each row of a request for few rows.
    private static final long ROW_BYTES = 64 << 10;

    private final @Nullable MemoryPool pool;
    private final @Nullable MemoryPool sessionState;

    /// @param sessionState counts the pages of the session's open cursors
    PageMemory(@Nullable MemoryPool pool, @Nullable MemoryPool sessionState) {
        this.pool = pool;
        this.sessionState = sessionState;
    }

    /// Returns the bytes to reserve for a page that has these two limits.
    public static long bytesFor(int rowsMax, long bytesMax) {
        return Math.min(rowsMax * ROW_BYTES, bytesMax);
    }

    /// Reads a batch under a reservation. The reader gets the bytes that it may keep, which are
    /// `bytesMax` or a narrow page, and must count them before it returns.
    public <T extends @Nullable Object> T read(int rowsMax, long bytesMax, LongFunction<T> reader) {
        long bytes = bytesFor(rowsMax, bytesMax);
        // A single row cannot be narrowed, and touches no shared counter.
        if (rowsMax <= 1) {
            return reader.apply(bytesMax);
        }
        if (!tryReserve(bytes)) {
            return reader.apply(NARROW_BYTES);
        }
        try {
            return reader.apply(bytesMax);
        } finally {
            release(bytes);
        }
    }

    /// Reserves a full page until [#release]. Full pages end at a third of the pool, so that they
    /// still fit the session state if cursors keep them, beside a narrow page for each connection.
    public boolean tryReserve(long bytes) {
        if (sessionState != null && sessionState.heldBytes() > sessionState.bytesMax() / 2) {
            return false;
        }
        return pool == null || pool.tryExpect(bytes, pool.bytesMax() / 3);
    }

    /// Reserves memory until [#release], for a request that keeps at most a narrow page.
    public boolean tryReserveTransient(long bytes) {
        return pool == null || pool.tryExpect(bytes, pool.bytesMax() / 3 * 2);
    }

    public void release(long bytes) {
        if (pool != null) {
            pool.endExpecting(bytes);
        }
    }

    /// Counts pages that have arrived and wait for their reader. Negative bytes release them.
    public void addBuffered(long bytes) {
        if (pool != null && bytes != 0) {
            pool.force(bytes);
        }
    }
}
