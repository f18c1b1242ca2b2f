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
    /// @param areCommitsSlow always false and never read; release 0.5.0 expects it in the message
    record Reply(long index, boolean areCommitsSlow) {}
}
