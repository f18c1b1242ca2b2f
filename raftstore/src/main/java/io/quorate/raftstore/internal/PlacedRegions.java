package io.quorate.raftstore.internal;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.raftstore.api.GroupId;
import java.util.List;

/// What placement needs of the layer that splits and merges a store's groups. For any thread. A call for a group that is not led
/// here has no effect.
public interface PlacedRegions {
    /// For a store whose groups hold no keys.
    PlacedRegions NONE =
            new PlacedRegions() {
                @Override
                public Limits limits() {
                    return Limits.NONE;
                }

                @Override
                public List<ByteSlice> sampledKeys(GroupId group) {
                    return List.of();
                }

                @Override
                public void split(GroupId group, List<ByteSlice> keys) {}

                @Override
                public void permitMerge(GroupId group, GroupId partner) {}
            };

    /// @param regionBytesMax the size at which a region splits
    /// @param busyLoad the operations per second from which a node's load is worth splitting
    record Limits(long regionBytesMax, long busyLoad) {
        public static final Limits NONE = new Limits(Long.MAX_VALUE, Long.MAX_VALUE);
    }

    Limits limits();

    /// Keys of recent requests, oldest first. Long ones are truncated.
    List<ByteSlice> sampledKeys(GroupId group);

    /// Splits at boundaries that a merge may remove again. Blocks, and may fail silently.
    ///
    /// @param keys ascending
    void split(GroupId group, List<ByteSlice> keys);

    /// Allows the merge that a group with co-located keys has asked for.
    void permitMerge(GroupId group, GroupId partner);
}
