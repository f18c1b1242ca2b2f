package io.quorate.raftstore.driver;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.raftstore.api.GroupStatus;
import io.quorate.raftstore.api.Membership;
import io.quorate.raftstore.api.SnapshotSource;
import io.quorate.raftstore.log.GroupLog;
import io.quorate.raftstore.member.ReplicaMembers;
import io.quorate.raftstore.placement.ReplicaProgress;
import io.quorate.raftstore.raft.PeerStatus;
import io.quorate.raftstore.raft.Raft;
import io.quorate.raftstore.raft.message.Message;
import io.quorate.raftstore.raft.message.Snapshot;
import io.quorate.raftstore.snapshot.ConfStates;
import io.quorate.raftstore.wire.SnapshotOrder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// The snapshots that one replica orders as a leader, and takes as a sender. Owned by the loop.
///
/// The core gets a placeholder at the last entry given to the applier, and keeps the log from there. The real snapshot is
/// taken when its transfer begins, and is at least as new.
final class OutgoingSnapshots {
    /// With fewer voters that are up to date, one more failure stops a group.
    private static final int VOTERS_SAFE = 3;

    private final Replica replica;
    private final Raft raft;
    private final Replica.Surroundings around;

    /// The one order that counts for each receiver. Two would displace each other there for ever, since each failure brings
    /// a new order. Read by the senders' threads.
    private final Map<NodeId, SnapshotOrder> current = new ConcurrentHashMap<>();

    OutgoingSnapshots(Replica replica, Raft raft, GroupLog log, Replica.Surroundings around) {
        this.replica = replica;
        this.raft = raft;
        this.around = around;
        log.takeSnapshotsFrom(() ->
                new Snapshot(
                        replica.givenIndex(),
                        log.term(replica.givenIndex()),
                        raft.confState(),
                        ByteSlice.EMPTY));
    }

    /// The order asks for all that is given by now: the placeholder may precede the entry that adds the receiver.
    void order(Message.InstallSnapshot install) {
        ReplicaProgress progress = replica.progress();
        SnapshotOrder order =
                new SnapshotOrder(
                        around.env().random().nextLong(),
                        replica.id(),
                        around.env().node(),
                        install.term(),
                        ReplicaMembers.nodeOf(install.to()),
                        replica.givenIndex(),
                        progress.upToDate().size()
                                < Math.max(VOTERS_SAFE, progress.voters().size()));
        current.put(order.to(), order);
        around.snapshots()
                .start(
                        order,
                        progress.upToDate(),
                        () -> isWanted(order),
                        received ->
                                replica.loop()
                                        .post(
                                                new LoopEvent.SnapshotSent(
                                                        replica, order, received)));
    }

    /// For any thread.
    private boolean isWanted(SnapshotOrder order) {
        GroupStatus status = replica.handle().status();
        return status.leading()
                && status.term() == order.term()
                && order.equals(current.get(order.to()));
    }

    /// Withdraws the orders for members that have caught up or left.
    void look(List<PeerStatus> peers) {
        current.keySet()
                .removeIf(to ->
                        peers.stream()
                                .noneMatch(peer ->
                                        peer.peer() == to.value() && peer.awaitsSnapshot()));
    }

    void sent(SnapshotOrder order, boolean received) {
        if (current.remove(order.to(), order) && raft.term() == order.term()) {
            raft.reportSnapshot(order.to().value(), received);
        }
    }

    /// The term must be the leader's: a snapshot of a later one could reach beyond that leader's log. During a replay, the state
    /// may hold files of entries that are not applied again yet.
    void take(SnapshotOrder order, Promise<Optional<SnapshotSource>> result) {
        Membership members = ConfStates.of(raft.confState());
        if (replica.hasState()
                && raft.term() == order.term()
                && replica.givenIndex() >= order.indexMin()
                && members.contains(order.to())
                && (raft.id() == order.leader().value() || !replica.isReplaying())) {
            replica.loop()
                    .apply(
                            new Applier.Work.TakeSnapshot(
                                    replica, members, replica.givenIndex(), result));
        } else {
            result.complete(Optional.empty());
        }
    }

    /// A replica that was dropped meanwhile may have lost its data before the snapshot was taken.
    void taken(Applier.Work.TakeSnapshot asked, SnapshotSource source) {
        boolean isValid =
                replica.hasState()
                        && source.index() == asked.index()
                        && !replica.loop().isStopped();
        if (!isValid || !asked.result().complete(Optional.of(source))) {
            source.close();
            asked.result().complete(Optional.empty());
        }
    }
}
