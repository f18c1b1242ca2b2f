package io.quorate.raftstore.raft;

import io.quorate.raftstore.raft.membership.ConfChange;
import io.quorate.raftstore.raft.membership.ConfChange.Change;
import io.quorate.raftstore.raft.membership.ConfChange.ChangeKind;
import io.quorate.raftstore.raft.membership.ConfChange.Transition;
import io.quorate.raftstore.raft.progress.Members;
import io.quorate.raftstore.raft.progress.Members.Role;
import io.quorate.raftstore.raft.quorum.Majority;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;

/// The effect of a membership change on a configuration (thesis, chapter 4).
///
/// A change only edits the table of roles. Its [Step] decides whether the present voters keep a vote beside the new
/// ones. The leader plans a change before it appends it, and every replica plans it again to apply it.
sealed interface Reconfiguration {
    /// @param continuing the peers whose membership is uninterrupted, so that their progress still holds
    record Accepted(Members members, SortedSet<Long> continuing) implements Reconfiguration {}

    enum Refused implements Reconfiguration {
        JOINT_PHASE_OPEN,
        NO_JOINT_PHASE,
        /// A side of the new configuration could never form a majority.
        NO_VOTERS,
        /// An old and a new majority might be disjoint.
        NEEDS_JOINT_PHASE
    }

    enum Step {
        DIRECT,
        ENTER_JOINT,
        ENTER_JOINT_AUTO_LEAVE,
        LEAVE_JOINT
    }

    static Reconfiguration plan(Members before, ConfChange change) {
        return plan(before, stepOf(change), change.changes());
    }

    static Reconfiguration plan(Members before, Step step, List<Change> changes) {
        boolean joint = before.quorum().isJoint();
        if (joint != (step == Step.LEAVE_JOINT)) {
            return joint ? Refused.JOINT_PHASE_OPEN : Refused.NO_JOINT_PHASE;
        }
        boolean enters = !joint && step != Step.DIRECT;
        Majority formerVoters = enters ? before.quorum().incoming() : Majority.EMPTY;
        Map<Long, Role> roles = edit(before.roles(), changes);
        if (!roles.containsValue(Role.VOTER) || (enters && formerVoters.isEmpty())) {
            return Refused.NO_VOTERS;
        }
        Members after = new Members(roles, formerVoters, step == Step.ENTER_JOINT_AUTO_LEAVE);
        if (!enters && !before.quorum().incoming().isAdjacentTo(after.quorum().incoming())) {
            return Refused.NEEDS_JOINT_PHASE;
        }
        SortedSet<Long> continuing = before.all();
        continuing.retainAll(after.all());
        continuing.removeIf(peer ->
                !formerVoters.contains(peer)
                        && changes.contains(new Change(ChangeKind.REMOVE, peer)));
        return new Accepted(after, continuing);
    }

    private static Step stepOf(ConfChange change) {
        if (!change.entersJoint()) {
            return change.leavesJoint() ? Step.LEAVE_JOINT : Step.DIRECT;
        }
        return change.transition() == Transition.JOINT_EXPLICIT
                ? Step.ENTER_JOINT
                : Step.ENTER_JOINT_AUTO_LEAVE;
    }

    private static Map<Long, Role> edit(Map<Long, Role> before, List<Change> changes) {
        Map<Long, Role> roles = new TreeMap<>(before);
        for (Change change : changes) {
            switch (change.kind()) {
                case ADD_VOTER -> roles.put(change.peer(), Role.VOTER);
                case ADD_LEARNER -> roles.put(change.peer(), Role.LEARNER);
                case REMOVE -> roles.remove(change.peer());
                case UPDATE -> {}
            }
        }
        roles.remove(Raft.NONE);
        return roles;
    }
}
