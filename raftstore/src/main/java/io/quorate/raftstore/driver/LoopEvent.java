package io.quorate.raftstore.driver;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.MemberChange;
import io.quorate.raftstore.api.ProposeResult;
import io.quorate.raftstore.api.ReadResult;
import io.quorate.raftstore.api.SnapshotSource;
import io.quorate.raftstore.liveness.Probe;
import io.quorate.raftstore.log.LogRead;
import io.quorate.raftstore.placement.ReplicaProgress;
import io.quorate.raftstore.raft.message.Message;
import io.quorate.raftstore.wire.GroupMessages;
import io.quorate.raftstore.wire.SnapshotOrder;
import io.quorate.raftstore.wire.SnapshotRequest.Key;
import java.util.List;
import java.util.Optional;

/// What is posted to a [RaftLoop].
public sealed interface LoopEvent {
    /// A group is to run here from now on.
    record Opened(Replica replica) implements LoopEvent {}

    record Proposed(
            Replica replica,
            long expectedTerm,
            ByteSlice data,
            Promise<ProposeResult> promise,
            Runnable onAppended)
            implements LoopEvent {}

    /// A loop's share of a batch of proposals.
    ///
    /// @param isGated whether the [ProposalGate] counts it, because other loops have shares too
    record ProposedAll(List<Proposed> proposals, boolean isGated) implements LoopEvent {}

    /// @param anywhere whether a follower may ask its leader
    record ReadAsked(Replica replica, boolean anywhere, Promise<ReadResult> promise)
            implements LoopEvent {}

    record MembersAsked(
            Replica replica, long expectedTerm, MemberChange change, Promise<ProposeResult> promise)
            implements LoopEvent {}

    record TransferAsked(Replica replica, NodeId target) implements LoopEvent {}

    record TransferOffered(Replica replica, NodeId target, String reason) implements LoopEvent {}

    record ReelectionAsked(Replica replica) implements LoopEvent {}

    /// A request waits for the group's leader.
    record LeaderWanted(Replica replica) implements LoopEvent {}

    /// The node holds a replica, but is said to be no member.
    record EvictionAsked(Replica replica, NodeId node) implements LoopEvent {}

    /// Another store's messages for groups of this loop.
    record Received(List<GroupMessages> groups) implements LoopEvent {}

    /// Old entries have been read from the disk.
    record Fetched(Replica replica, LogRead read) implements LoopEvent {}

    /// What the task holds is durable.
    record Written(WriteTask task) implements LoopEvent {}

    /// The state machine holds everything up to `appliedIndex`, and would still after a crash up to
    /// `durableIndex`.
    record Applied(Replica replica, long appliedIndex, long durableIndex) implements LoopEvent {}

    /// A transfer is about to begin.
    record SnapshotAsked(
            Replica replica, SnapshotOrder order, Promise<Optional<SnapshotSource>> result)
            implements LoopEvent {}

    record SnapshotTaken(Applier.Work.TakeSnapshot asked, SnapshotSource source)
            implements LoopEvent {}

    /// Sending a snapshot ended.
    record SnapshotSent(Replica replica, SnapshotOrder order, boolean received)
            implements LoopEvent {}

    /// All of a snapshot lies on this node's disk.
    record SnapshotArrived(GroupId group, Message.InstallSnapshot install) implements LoopEvent {}

    /// The state machine was replaced, durably.
    record Installed(Replica replica, Key key) implements LoopEvent {}

    /// This node is no member of the group as of entry `index`.
    record Removed(GroupId group, long index) implements LoopEvent {}

    /// The replica is to be destroyed, whatever its group says.
    record DropAsked(Replica replica) implements LoopEvent {}

    /// The replica is to be destroyed if it is empty and no leader cares for it.
    record DropIfUnwantedAsked(Replica replica) implements LoopEvent {}

    /// A member says that it knows nothing of the group.
    record NewcomerHeard(GroupId group, NodeId from) implements LoopEvent {}

    /// Old entries of the group keep much of the log from being let go.
    record HoldsUpLog(GroupId group) implements LoopEvent {}

    /// The replica may read old entries for its members; see [CatchUp].
    record CatchUpTurn(Replica replica) implements LoopEvent {}

    /// The state machine's data is gone.
    record MachineDestroyed(Replica replica) implements LoopEvent {}

    /// What stores promise each other changed.
    record SupportChanged() implements LoopEvent {}

    /// The loop passes the probe ahead of the events that are queued.
    record Probed(Probe probe) implements LoopEvent {}

    /// The loop queues this itself, so that no replica times out while its answer waits in the queue.
    record Tick() implements LoopEvent {}

    record ProgressAsked(Promise<List<ReplicaProgress>> promise) implements LoopEvent {}

    /// See [io.quorate.raftstore.RaftStore#recordCommits].
    record CommitsAsked(Promise<Boolean> durable) implements LoopEvent {}

    record Stop() implements LoopEvent {}
}
