package io.quorate.raftstore.raft;

import io.quorate.common.check.Check;
import io.quorate.raftstore.raft.membership.ConfChange;
import io.quorate.raftstore.raft.membership.ConfState;
import io.quorate.raftstore.raft.message.EntryKind;
import io.quorate.raftstore.raft.progress.Members;
import java.util.List;

/// Changes of membership: which may be proposed, and what they bring about when applied.
///
/// A change takes effect when it is applied, not when it is appended. What keeps this safe: at most
/// one change is between proposal and application, and nobody campaigns while a committed one is
/// not applied.
final class ConfChanges {
    private final RaftState replica;
    private final Replication replication;

    ConfChanges(RaftState replica, Replication replication) {
        this.replica = replica;
        this.replication = replication;
    }

    /// Whether a leader may append this change now: no other is pending, and every replica will be able to apply it.
    boolean admits(ConfChange change) {
        return !replica.config.validateConfChanges()
                || (replica.pendingConfIndex <= replica.log.applied()
                        && Reconfiguration.plan(replica.tracker.members(), change)
                                instanceof Reconfiguration.Accepted);
    }

    /// Puts a committed change into effect.
    ConfState apply(ConfChange change) {
        Reconfiguration plan = Reconfiguration.plan(replica.tracker.members(), change);
        Check.that(
                plan instanceof Reconfiguration.Accepted,
                "a committed membership change is applicable: %s",
                plan);
        Reconfiguration.Accepted accepted = (Reconfiguration.Accepted) plan;
        replica.tracker.switchTo(
                accepted.members(), accepted.continuing(), Math.max(replica.log.lastIndex(), 1));
        replica.leases.membersChanged();
        if (replica.isLeader() && replica.tracker.isVoter(replica.id)) {
            replication.membersChanged();
        } else if (replica.isLeader() && replica.config.stepDownOnRemoval()) {
            // Otherwise a leader without a vote stays, so that the others learn of the change.
            replica.becomeFollower(replica.term(), Raft.NONE);
        }
        return ConfState.of(accepted.members());
    }

    /// Takes over a persisted membership, at start or with a snapshot.
    void restore(ConfState state) {
        long lastIndex = replica.log.lastIndex();
        replica.tracker.switchTo(state.toMembers(), List.of(), Math.max(lastIndex, 1));
        replica.tracker.restart(replica.id, lastIndex);
    }

    /// Leaves a joint configuration that wants to be left, once entering it has been applied.
    void maybeAutoLeave() {
        Members members = replica.tracker.members();
        if (members.autoLeave()
                && replica.isLeader()
                && replica.transferee == Raft.NONE
                && replica.log.applied() >= replica.pendingConfIndex) {
            propose(ConfChange.LEAVE_JOINT, EntryKind.CONF_CHANGE);
        }
    }

    /// Appends a change that was not refused. Returns whether it was taken.
    boolean propose(ConfChange change, EntryKind kind) {
        Check.that(admits(change), "only a fitting change is proposed");
        if (!replication.append(kind, List.of(change.encode()))) {
            return false;
        }
        replica.pendingConfIndex = replica.log.lastIndex();
        replication.broadcastAppend();
        return true;
    }
}
