package io.quorate.region.layout;

import io.quorate.region.api.StorageEngine;
import io.quorate.region.testing.MemoryEngine;
import io.quorate.region.testing.MemoryStorage;

/// Engines whose conversion is complete.
public final class Converted {
    private Converted() {}

    public static VersionEngine inMemory() {
        return over(new MemoryEngine(new MemoryStorage()));
    }

    public static VersionEngine over(StorageEngine stored) {
        VersionEngine engine = new VersionEngine(stored);
        while (engine.unconvertedFrom() != null) {
            engine.convert(512);
        }
        return engine;
    }
}
