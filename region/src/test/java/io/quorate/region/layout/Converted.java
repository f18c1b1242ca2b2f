package io.quorate.region.layout;

import io.quorate.region.api.StorageEngine;
import io.quorate.region.testing.MemoryEngine;
import io.quorate.region.testing.MemoryStorage;
import io.quorate.tso.api.Timestamp;

/// Engines whose conversion is complete.
public final class Converted {
    private Converted() {}

    public static VersionEngine inMemory() {
        return withGenerations(new MemoryEngine(new MemoryStorage()));
    }

    public static VersionEngine over(StorageEngine stored) {
        VersionEngine engine = new VersionEngine(stored);
        while (engine.unconvertedFrom() != null) {
            engine.convert(512);
        }
        return engine;
    }

    /// Returns an engine as at cluster version 6. That of [#over] stays at version 5.
    public static VersionEngine withGenerations(StorageEngine stored) {
        VersionEngine engine = over(stored);
        engine.beginGeneration(Timestamp.ZERO);
        engine.dropOldestGeneration();
        return engine;
    }
}
