package io.quorate.raftstore.internal;

import io.quorate.common.env.NodeId;

/// Releases a leader that was placed by hand.
public final class Unpinned {
    /// The target of a transfer that moves nothing, and leaves the leader to placement again.
    public static final NodeId ANYWHERE = new NodeId(Integer.MAX_VALUE);

    private Unpinned() {}
}
