package io.quorate.region;

import io.quorate.common.env.Env;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.engine.EngineDirectory;
import io.quorate.region.engine.RocksEngine;
import io.quorate.region.testing.MemoryEngine;
import io.quorate.region.testing.MemoryStorage;
import java.nio.file.Path;
import java.util.function.Supplier;

/// Where a node gets its storage engine from.
public final class StorageEngines {
    private StorageEngines() {}

    /// Opens the engine of production, on a directory of its own. Throws
    /// [io.quorate.common.error.QuorateException] if the data is of a newer format or in use.
    ///
    /// @param memoryBytes for the block cache and the memtables together
    public static StorageEngine rocksWithin(Path directory, long memoryBytes) {
        return RocksEngine.open(directory, memoryBytes);
    }

    /// Opens the engine of a running node, which also keeps slow reads off the node's carriers.
    public static StorageEngine rocksWithin(
            Path directory, long memoryBytes, int openFilesMax, Env env) {
        return RocksEngine.open(directory, memoryBytes, openFilesMax, env);
    }

    /// For simulated nodes. Each engine that it gives begins with what the one before had flushed, as after a crash.
    public static Supplier<StorageEngine> inMemory() {
        MemoryStorage storage = new MemoryStorage();
        return () -> new MemoryEngine(storage);
    }

    /// Before opening, on a node with peers: moves data aside in which an earlier run found corruption. True if that
    /// happened at this start or an earlier one. The store then must not [bootstrap][RegionStore#bootstrap]: it
    /// joins its regions as a new replica.
    public static boolean setAsideIfCorrupt(Path directory) {
        return new EngineDirectory(directory).setAsideIfCorrupt();
    }
}
