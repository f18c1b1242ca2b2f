package io.quorate.raftstore.placement;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.api.RaftGroup;
import org.jspecify.annotations.Nullable;

/// What placement needs of a replica on this store. For any thread.
public interface LocalGroup extends RaftGroup {
    /// An explicit call of [RaftGroup#transferLeadership].
    record TransferRequest(NodeId target, long atNanos) {}

    /// Transfers leadership without pinning it to the target.
    void handOver(NodeId target);

    /// Tells a node that is no member to destroy its replica.
    void evict(NodeId node);

    /// The last explicit transfer that was asked of this replica.
    @Nullable TransferRequest lastTransferRequest();

    /// How many reads asked this replica whether it may serve them.
    long reads();

    /// As [io.quorate.raftstore.api.StateMachine#keys].
    @Nullable KeySpan keys();

    /// As [io.quorate.raftstore.api.StateMachine#mergePartner].
    @Nullable GroupId mergePartner();
}
