package io.quorate.server.node;

import io.quorate.region.SplitConfig;

/// How a node keeps its regions.
public record StorageConfig(SplitConfig split) {
    /// For a node with a process of its own.
    public static final StorageConfig STANDARD = new StorageConfig(SplitConfig.STANDARD);

    /// For nodes that share a process. They share its processors too, so a split by load gains nothing.
    public static final StorageConfig SHARED_PROCESS =
            new StorageConfig(
                    new SplitConfig(
                            SplitConfig.STANDARD.regionBytesMax(),
                            0,
                            SplitConfig.STANDARD.roundNanos()));
}
