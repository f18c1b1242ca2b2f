package io.quorate.raftstore.placement;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.MemberChange;
import io.quorate.raftstore.api.Membership;

/// One step for a group's leader. It is dropped if the group's term or members have changed since the report.
record Operator(GroupId group, NodeId leader, long term, Membership members, Step step) {
    sealed interface Step {}

    record ChangeMembers(MemberChange change) implements Step {}

    record TransferLeader(NodeId target) implements Step {}

    /// The node missed its removal from the group and still holds a replica.
    record Evict(NodeId node) implements Step {}

    static Operator of(GroupReport group, Step step) {
        return new Operator(group.id(), group.leader(), group.term(), group.members(), step);
    }
}
