package io.quorate.region.admission;

import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Network.Service;
import io.quorate.region.api.RegionId;

/// Asks a replica for its applied index. It waits a moment if that is below `index`.
record AppliedRequest(RegionId region, long index) {
    static final Service<AppliedRequest, Reply> SERVICE =
            new Service<>(
                    "region-applied",
                    Codecs.versioned(1, AppliedRequest.class),
                    Codecs.versioned(1, Reply.class));

    /// @param index 0 if the store has no data of the region
    /// @param areCommitsSlow always sent as false; only release 0.4.0 reads it
    record Reply(long index, boolean areCommitsSlow) {}
}
