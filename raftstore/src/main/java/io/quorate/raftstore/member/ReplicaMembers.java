package io.quorate.raftstore.member;

import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.MemberChange;
import io.quorate.raftstore.api.Membership;
import io.quorate.raftstore.raft.PeerStatus;
import io.quorate.raftstore.raft.ProposeOutcome;
import io.quorate.raftstore.raft.Raft;
import io.quorate.raftstore.raft.membership.ConfChange;
import io.quorate.raftstore.raft.message.Entry;
import io.quorate.raftstore.snapshot.ConfStates;
import io.quorate.raftstore.wire.Newcomer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Who belongs to a group, as one replica knows it, and what follows for those who come and go. Owned
/// by the loop.
public final class ReplicaMembers {
    private static final Logger logger = LoggerFactory.getLogger(ReplicaMembers.class);

    /// A learner that lags by no more than so many entries may become a voter.
    private static final long PROMOTION_LAG_MAX = 128;

    private final GroupId group;
    private final Raft raft;
    private final Network network;
    private final FormerMembers former;
    private final Newcomers newcomers = new Newcomers();
    private Membership members;

    /// The entry that changed the members last, if that was since the replica was opened.
    private long changedIndex;

    public ReplicaMembers(GroupId group, Raft raft, Network network) {
        this.group = group;
        this.raft = raft;
        this.network = network;
        this.former = new FormerMembers(network, group);
        this.members = ConfStates.of(raft.confState());
    }

    public Membership members() {
        return members;
    }

    /// Whether this replica knows of no members at all: it waits for its first snapshot.
    public boolean isNewcomer() {
        return members.isEmpty();
    }

    /// Whether the members, as known here, leave this node out.
    public boolean isLeftOut() {
        return !members.isEmpty() && !members.contains(nodeOf(raft.id()));
    }

    /// Says to the leader that this node waits for a snapshot.
    public void claim(NodeId leader) {
        network.send(leader, Newcomer.TOPIC, new Newcomer(group));
    }

    /// Whether nobody has to be told anything.
    public boolean isSettled() {
        return !isNewcomer() && former.isEmpty();
    }

    /// A member says that it knows nothing of the group. If the leader knows better, that member lost
    /// its replica and has to leave, to come back as somebody new.
    public void heardNewcomer(NodeId node) {
        for (PeerStatus peer : raft.peers()) {
            if (peer.peer() == node.value() && newcomers.mustLeave(peer)) {
                ProposeOutcome outcome =
                        raft.proposeConfChange(
                                ConfChange.of(ConfChange.ChangeKind.REMOVE, peer.peer()));
                logger.info(
                        "member lost its replica group={} node={} outcome={}",
                        group,
                        node,
                        outcome);
            }
        }
    }

    /// Tells the node that it was removed, unless it is a member.
    public void evict(NodeId node, long appliedIndex) {
        if (!members.contains(node)) {
            former.tell(node, Math.max(appliedIndex, changedIndex));
        }
    }

    /// Now and then: tells those who left that they did.
    public void look(long appliedIndex) {
        former.look(Math.max(appliedIndex, changedIndex));
    }

    /// A committed change takes effect in the core, in its turn.
    public void apply(Entry entry) {
        Membership before = members;
        members = ConfStates.of(raft.applyConfChange(ConfChange.decode(entry.data())));
        changedIndex = entry.index();
        former.changed(before, members);
    }

    /// A snapshot was installed, and with it its members. Some who had left may be back.
    public void installed() {
        members = ConfStates.of(raft.confState());
        former.changed(members, members);
    }

    /// Leadership is lost: the next leader hears for itself.
    public void follow() {
        newcomers.forget();
    }

    /// On a leader: the voters that answer and lag behind the commit index by at most so many entries.
    ///
    /// @param isUp whether a peer's store is; an idle group does not notice that by itself
    public List<NodeId> votersWithin(long entries, LongPredicate isUp) {
        List<NodeId> voters = new ArrayList<>();
        for (PeerStatus peer : raft.peers()) {
            boolean answers = peer.active() && isUp.test(peer.peer());
            boolean hasLog =
                    peer.match() >= Math.max(1, raft.commitIndex() - entries)
                            && !peer.awaitsSnapshot();
            if (!peer.learner() && (peer.peer() == raft.id() || (answers && hasLog))) {
                voters.add(nodeOf(peer.peer()));
            }
        }
        return voters;
    }

    /// Only a learner that is almost up to date becomes a voter: one that is not would leave a group in
    /// which the next failure stops everything.
    public boolean isReady(MemberChange change) {
        return change.parts().stream().allMatch(this::isReady);
    }

    private boolean isReady(MemberChange.Part part) {
        return part.kind() != MemberChange.Kind.ADD_VOTER
                || members.voters().contains(part.node())
                || raft.peers().stream().anyMatch(peer -> isAlmostUpToDate(peer, part.node()));
    }

    private boolean isAlmostUpToDate(PeerStatus peer, NodeId node) {
        return peer.peer() == node.value()
                && peer.active()
                && peer.match() > 0
                && peer.match() + PROMOTION_LAG_MAX >= raft.lastIndex();
    }

    public static NodeId nodeOf(long peer) {
        return new NodeId(Math.toIntExact(peer));
    }
}
