package io.quorate.region.internal;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionLocation;
import org.jspecify.annotations.Nullable;

/// A node's route cache, for callers that send other work than region requests to the leaders. No method waits for another node.
public interface KnownRoutes {
    /// Null if the key's region is unknown. It is then looked up in the background.
    @Nullable RegionLocation knownRoute(ByteSlice key);

    /// Takes over what another node knows, unless this one knows a later epoch.
    void learn(RegionLocation route);

    /// The next request to the region finds its leader anew.
    void forgetLeader(RegionDescriptor region);
}
