package io.quorate.region.codec;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Network;
import io.quorate.region.api.RegionId;
import io.quorate.tso.api.Timestamp;
import java.util.List;

/// Tells a store that an async commit has succeeded. It has no reply, and may be lost.
///
/// @param parts one for each region that the store is believed to lead
public record CommitNotice(Timestamp start, Timestamp commit, List<Part> parts) {
    public static final Network.Topic<CommitNotice> TOPIC =
            new Network.Topic<>("commit-notice", Codecs.versioned(1, CommitNotice.class));

    /// The keys that the transaction has prewritten in a region.
    public record Part(RegionId region, List<ByteSlice> keys) {}
}
