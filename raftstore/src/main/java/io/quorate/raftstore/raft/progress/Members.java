package io.quorate.raftstore.raft.progress;

import io.quorate.common.check.Check;
import io.quorate.raftstore.raft.quorum.JointQuorum;
import io.quorate.raftstore.raft.quorum.Majority;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// A configuration: the role that each peer is to have and, while it is joint, the former voters, who keep their vote
/// whatever their new role. Immutable.
public final class Members {
    public enum Role {
        VOTER,
        LEARNER
    }

    public static final Members EMPTY = new Members(Map.of(), Majority.EMPTY, false);

    private final SortedMap<Long, Role> roles;
    private final JointQuorum quorum;
    private final boolean autoLeave;

    /// @param formerVoters empty unless the configuration is joint
    /// @param autoLeave whether the leader ends the joint phase on its own
    public Members(Map<Long, Role> roles, Majority formerVoters, boolean autoLeave) {
        Check.that(!formerVoters.isEmpty() || !autoLeave, "only a joint configuration is left");
        this.roles = Collections.unmodifiableSortedMap(new TreeMap<>(roles));
        this.quorum = new JointQuorum(Majority.of(withRole(Role.VOTER)), formerVoters);
        this.autoLeave = autoLeave;
    }

    public SortedMap<Long, Role> roles() {
        return roles;
    }

    /// In ascending order.
    public List<Long> withRole(Role role) {
        return roles.keySet().stream().filter(peer -> roles.get(peer) == role).toList();
    }

    public JointQuorum quorum() {
        return quorum;
    }

    public boolean autoLeave() {
        return autoLeave;
    }

    /// Whether `peer` receives the log but has no vote at present.
    public boolean isLearner(long peer) {
        return roles.containsKey(peer) && !quorum.contains(peer);
    }

    /// Every peer that receives the log.
    public SortedSet<Long> all() {
        SortedSet<Long> all = new TreeSet<>(roles.keySet());
        Arrays.stream(quorum.outgoing().voters()).forEach(all::add);
        return all;
    }

    @Override
    public String toString() {
        return roles
                + (quorum.isJoint() ? " joint with " + quorum.outgoing() : "")
                + (autoLeave ? " until applied" : "");
    }
}
