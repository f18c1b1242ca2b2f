package io.quorate.region;

import io.quorate.common.env.NodeId;
import java.util.List;
import java.util.function.IntToLongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What a store needs of its cluster to manage regions.
///
/// @param nodes all nodes that may hold regions now, this one too
/// @param directoryHost the node that keeps the region directory, as far as known here
/// @param allocateIds gives the first of so many unused ids
public record RegionManagement(
        Supplier<List<NodeId>> nodes,
        Supplier<@Nullable NodeId> directoryHost,
        IntToLongFunction allocateIds,
        SplitConfig split) {}
