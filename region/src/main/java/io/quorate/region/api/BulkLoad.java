package io.quorate.region.api;

import io.quorate.common.bytes.ByteSlice;

/// Fills an empty range of the engine. Keys come family by family, each in ascending order. For one thread.
public interface BulkLoad extends AutoCloseable {
    void put(StorageEngine.Family family, ByteSlice key, ByteSlice value);

    /// Makes all keys visible; some may have been before. They are durable after a flush.
    void finish();

    @Override
    void close();
}
