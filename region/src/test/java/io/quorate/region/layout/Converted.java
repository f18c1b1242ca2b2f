package io.quorate.region.layout;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.testing.MemoryEngine;
import io.quorate.region.testing.MemoryStorage;
import io.quorate.tso.api.Timestamp;

/// Engines in the present layout.
public final class Converted {
    private Converted() {}

    public static VersionEngine inMemory() {
        return withGenerations(new MemoryEngine(new MemoryStorage()));
    }

    /// Returns an engine whose history has left the first generation.
    public static VersionEngine withGenerations(StorageEngine stored) {
        VersionEngine engine = new VersionEngine(stored);
        engine.beginGeneration(Timestamp.ZERO);
        engine.dropOldestGeneration();
        return engine;
    }

    /// Deletes the closed generations that no read from a safe point on needs, as a store does.
    /// Returns the number of their records.
    public static int expire(VersionEngine engine, Timestamp safePoint) {
        int records = 0;
        for (Generation closed : engine.closedGenerations()) {
            if (!closed.newest().isBefore(safePoint)) {
                break;
            }
            for (ByteSlice from = ByteSlice.EMPTY; from != null; ) {
                ExpiredPage page = engine.purgePage(new KeyRange(from, null));
                records += page.records();
                from = page.resumeAt();
            }
            engine.dropOldestGeneration();
        }
        return records;
    }
}
