package io.quorate.raftstore.wire;

import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Network;
import io.quorate.raftstore.api.GroupId;

/// Tells the leader of a group that the sender knows nothing of it and waits for a snapshot. Repeated
/// until that came. A leader that believes otherwise, because an earlier replica there had
/// acknowledged something, has to take the sender out of the group first.
public record Newcomer(GroupId group) {
    public static final Network.Topic<Newcomer> TOPIC =
            new Network.Topic<>("raft-newcomer", Codecs.versioned(1, Newcomer.class));
}
