package io.quorate.region.api;

import io.quorate.common.bytes.ByteSlice;

/// A [BulkLoad] made of ordinary writes.
final class BatchedLoad implements BulkLoad {
    private static final long BATCH_BYTES = 1 << 20;

    private final StorageEngine engine;
    private EngineBatch batch = new EngineBatch();
    private long bytes;

    BatchedLoad(StorageEngine engine) {
        this.engine = engine;
    }

    @Override
    public void put(StorageEngine.Family family, ByteSlice key, ByteSlice value) {
        batch.put(family, key, value);
        bytes += (long) key.length() + value.length();
        if (bytes >= BATCH_BYTES) {
            finish();
        }
    }

    @Override
    public void finish() {
        engine.write(batch);
        batch = new EngineBatch();
        bytes = 0;
    }

    @Override
    public void close() {
        batch = new EngineBatch();
    }
}
