package io.quorate.region.engine;

import org.rocksdb.RocksDBException;

/// Measures the block cache, for tests in other packages.
public final class CacheUse {
    private CacheUse() {}

    /// Returns by how many bytes some work grows an engine's block cache.
    public static long bytesAddedBy(RocksEngine engine, Runnable work) throws RocksDBException {
        long before = engine.db().getLongProperty("rocksdb.block-cache-usage");
        work.run();
        return engine.db().getLongProperty("rocksdb.block-cache-usage") - before;
    }
}
