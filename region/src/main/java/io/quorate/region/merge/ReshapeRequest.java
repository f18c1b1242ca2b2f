package io.quorate.region.merge;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Tag;
import io.quorate.common.env.Network.Service;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionId;
import java.util.List;

/// What stores ask of each other when they change boundaries by themselves. Answered by whether it was done.
public sealed interface ReshapeRequest {
    Service<ReshapeRequest, Boolean> SERVICE =
            new Service<>(
                    "region-reshape",
                    Codecs.versioned(1, ReshapeRequest.class),
                    Codecs.versioned(1, Boolean.class));

    /// To a leader. Done once the step is committed, whether or not it is void.
    @Tag(1)
    record Log(RegionHeader region, MergeStep step) implements ReshapeRequest {}

    /// To each store: whether it holds both regions at these epochs, and a frozen source durably.
    @Tag(2)
    record Confirm(RegionHeader target, RegionHeader source, boolean isFrozen)
            implements ReshapeRequest {}

    /// To a leader: a split at boundaries that are not manual.
    @Tag(3)
    record Split(RegionHeader region, List<ByteSlice> at) implements ReshapeRequest {}

    /// To the leader of a new region: moves a replica to an emptier node, if there is one, before a load fills it.
    @Tag(4)
    record Scatter(RegionId region) implements ReshapeRequest {}
}
