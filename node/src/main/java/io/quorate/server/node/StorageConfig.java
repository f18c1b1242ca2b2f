package io.quorate.server.node;

import io.quorate.region.SplitConfig;

/// How a node keeps its regions.
///
/// @param memoryBytes for the block cache and the memtables together, outside the heap
public record StorageConfig(SplitConfig split, long memoryBytes) {
    /// For a node with a process of its own.
    public static final StorageConfig STANDARD =
            new StorageConfig(SplitConfig.STANDARD, 512L << 20);

    /// For nodes that share a process. They share its processors too, so a split by load gains nothing.
    public static final StorageConfig SHARED_PROCESS =
            new StorageConfig(
                    new SplitConfig(
                            SplitConfig.STANDARD.regionBytesMax(),
                            0,
                            SplitConfig.STANDARD.roundNanos()),
                    STANDARD.memoryBytes());
}
