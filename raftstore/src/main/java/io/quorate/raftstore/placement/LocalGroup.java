package io.quorate.raftstore.placement;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.api.RaftGroup;
import org.jspecify.annotations.Nullable;

/// What placement needs of a replica on this store. For any thread.
public interface LocalGroup extends RaftGroup {
    /// An explicit call of [RaftGroup#transferLeadership].
    ///
    /// @param keys those of the group at that time
    record TransferRequest(NodeId target, long atNanos, @Nullable KeySpan keys) {}

    /// Transfers leadership without pinning it to the target.
    void handOver(NodeId target);

    /// As [#handOver], but only if the target can take over at once: the group takes no writes meanwhile.
    ///
    /// @param reason for the log
    void offerTo(NodeId target, String reason);

    /// Tells a node that is no member to destroy its replica.
    void evict(NodeId node);

    /// The last explicit transfer that was asked of this replica.
    @Nullable TransferRequest lastTransferRequest();

    /// How many reads asked this replica whether it may serve them.
    long reads();

    /// As [io.quorate.raftstore.api.StateMachine#keys].
    @Nullable KeySpan keys();

    /// As [io.quorate.raftstore.api.StateMachine#bytes].
    long bytes();

    /// As [io.quorate.raftstore.api.StateMachine#mergePartner].
    @Nullable GroupId mergePartner();
}
