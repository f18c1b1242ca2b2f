package io.quorate.raftstore.wire;

import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Network;
import io.quorate.raftstore.api.GroupId;

/// Tells a store that it is no member of a group as of entry `index`, which the sender has applied: a
/// replica there that knows no later entry can go. Said again as long as it makes itself heard.
public record Removed(GroupId group, long index) {
    public static final Network.Topic<Removed> TOPIC =
            new Network.Topic<>("raft-removed", Codecs.versioned(1, Removed.class));
}
