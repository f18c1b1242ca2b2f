package io.quorate.raftstore.placement.scheduler;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Tag;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.MemberChange;
import io.quorate.raftstore.api.Membership;
import io.quorate.raftstore.placement.report.GroupReport;
import java.util.List;

/// One step for a group's leader. It is dropped if the group's term or members have changed since the report.
public record Operator(GroupId group, NodeId leader, long term, Membership members, Step step) {
    public sealed interface Step {}

    @Tag(1)
    public record ChangeMembers(MemberChange change) implements Step {}

    @Tag(4)
    public record TransferLeader(NodeId target, Reason reason) implements Step {}

    /// Why a leader moves. The order is that of the bytes in messages.
    public enum Reason {
        UNSTATED("placement asked for it"),
        GATHER("leaders stay together while their node has capacity"),
        SPREAD("this node is short of CPU or disk capacity"),
        PIN("it was placed by hand"),
        DECOMMISSION("this node is being decommissioned"),
        MERGE("the region moves to its neighbour's nodes for a merge"),
        REPLICA_MOVE("this node's replica moves to another node"),
        SLICE("the regions of a slice have one leader"),
        ZONE("another zone is preferred");

        public final String text;

        Reason(String text) {
            this.text = text;
        }
    }

    /// The node missed its removal from the group and still holds a replica.
    @Tag(3)
    public record Evict(NodeId node) implements Step {}

    /// @param keys ascending
    @Tag(5)
    public record Split(List<ByteSlice> keys) implements Step {}

    /// A group with co-located keys may merge with its right neighbour.
    @Tag(6)
    public record PermitMerge(GroupId partner) implements Step {}

    static Operator of(GroupReport group, Step step) {
        return new Operator(group.id(), group.leader(), group.term(), group.members(), step);
    }
}
