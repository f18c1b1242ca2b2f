package io.quorate.region;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.internal.PlacedRegions;
import io.quorate.region.api.RegionId;
import io.quorate.region.replica.RegionReplica;
import java.util.List;
import java.util.Map;

/// A store's regions as placement uses them.
///
/// @param replicas a live view
record StoreRegions(
        Map<RegionId, RegionReplica> replicas, Splitter splitter, Merger merger, SplitConfig config)
        implements PlacedRegions {
    @Override
    public Limits limits() {
        return new Limits(config.regionBytesMax(), config.idlePerSecondMax());
    }

    @Override
    public List<ByteSlice> sampledKeys(GroupId group) {
        RegionReplica replica = replicas.get(new RegionId(group.value()));
        return replica == null ? List.of() : replica.load().sampledKeys();
    }

    @Override
    public void split(GroupId group, List<ByteSlice> keys) {
        RegionReplica replica = replicas.get(new RegionId(group.value()));
        if (replica != null) {
            splitter.splitForPlacement(replica, keys);
        }
    }

    @Override
    public void permitMerge(GroupId group, GroupId partner) {
        merger.permit(new RegionId(group.value()), new RegionId(partner.value()));
    }
}
