package io.quorate.tso.api;

import io.quorate.common.codec.Fixed;
import io.quorate.common.codec.OneByte;
import io.quorate.common.env.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the host of the cluster's table locks and advisory locks needs from the oracle's group. The host is the
/// group's leader and keeps the locks in memory. The group stores only which leases exist, so that the next host knows
/// whose reports to wait for.
public interface LockAuthority {
    /// The leader as far as this node knows.
    @Nullable NodeId leader();

    /// A fresh timestamp, if this node is the leader at some moment during the call; otherwise null.
    @Nullable Reading now();

    /// Replicates a change and returns all leases after it. Null if this node does not lead in `term` or the outcome is
    /// unknown.
    @Nullable List<Lease> change(long term, List<Lease> added, List<Long> removed);

    record Reading(long term, Timestamp time) {}

    /// @param id unique, and greater than that of every lease granted before
    /// @param space the kind of locks that it covers
    record Lease(@Fixed long id, NodeId node, @OneByte int space) {}
}
