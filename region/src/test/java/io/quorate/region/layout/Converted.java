package io.quorate.region.layout;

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

    /// Returns an engine as at cluster version 6, whose history has left the first generation.
    public static VersionEngine withGenerations(StorageEngine stored) {
        VersionEngine engine = new VersionEngine(stored);
        engine.beginGeneration(Timestamp.ZERO);
        engine.dropOldestGeneration();
        return engine;
    }
}
