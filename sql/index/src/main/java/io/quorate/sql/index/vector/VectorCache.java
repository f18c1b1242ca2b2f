package io.quorate.sql.index.vector;

import io.quorate.common.cache.CacheBudget;
import io.quorate.common.cache.CacheMap;
import io.quorate.common.memory.HeapBudget;
import io.quorate.sql.row.VectorKeys;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A node's cached directories and postings. They need no invalidation, because a search uses only the versions that the head in
/// its snapshot names. Thread-safe.
public final class VectorCache implements AutoCloseable {
    private record PartitionKey(VectorKeys index, long partition) {}

    private final CacheMap<VectorKeys, Directory> directories = new CacheMap<>(_ -> {});
    private final CacheMap<PartitionKey, PostingBlock> blocks = new CacheMap<>(_ -> {});
    private final CacheBudget budget;

    public VectorCache(HeapBudget heap) {
        budget = new CacheBudget(heap.vectorCache(), heap.vectorCacheBytesMax());
    }

    Directory directory(VectorKeys index) {
        return Objects.requireNonNullElse(directories.get(index), Directory.EMPTY);
    }

    /// Caches a directory unless a later one is cached.
    void offer(VectorKeys index, Directory directory) {
        if (directory.readAt().isAfter(directory(index).readAt())) {
            directories.put(index, directory, directory.heapBytes(), budget);
        }
    }

    @Nullable PostingBlock postings(VectorKeys index, Partition partition) {
        PostingBlock block = blocks.get(new PartitionKey(index, partition.id()));
        return block != null && block.version() == partition.version() ? block : null;
    }

    void put(VectorKeys index, Partition partition, PostingBlock block) {
        blocks.put(new PartitionKey(index, partition.id()), block, block.heapBytes(), budget);
    }

    @Override
    public void close() {
        budget.close();
    }
}
