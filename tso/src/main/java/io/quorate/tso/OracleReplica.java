package io.quorate.tso;

import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.RaftStore;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.GroupStatus;
import io.quorate.raftstore.api.NodeDirectory;
import io.quorate.raftstore.api.RaftGroup;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.clock.PeerClocks;
import io.quorate.tso.internal.ClockHistory;
import io.quorate.tso.internal.RunningTime;
import io.quorate.tso.meta.MetaStateMachine;
import io.quorate.tso.nodes.DirectoryClaims;
import io.quorate.tso.oracle.LeaderTerm;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// This node's replica of the oracle's group. A node that is no member has one as well, which knows
/// nothing and waits; one that was taken out of the group and is made a member again gets a new one.
final class OracleReplica {
    private final Env env;
    private final RaftStore store;
    private final List<NodeId> firstVoters;
    private final NodeDirectory directory;
    private final Consumer<DirectoryClaims> claims;
    private final PeerClocks clocks;
    private final ReentrantLock beginning = new ReentrantLock();
    private volatile Life life;

    private record Life(RaftGroup group, LeaderTerm term, MetaStateMachine machine) {}

    OracleReplica(
            Env env,
            RaftStore store,
            List<NodeId> firstVoters,
            NodeDirectory directory,
            Consumer<DirectoryClaims> claims,
            PeerClocks clocks) {
        this.env = env;
        this.store = store;
        this.firstVoters = firstVoters;
        this.directory = directory;
        this.claims = claims;
        this.clocks = clocks;
        life = begin();
        store.onUnknownGroup(GroupId.ORACLE, this::invited);
    }

    RaftGroup group() {
        return life.group;
    }

    /// What the replica may hand out while it leads.
    LeaderTerm term() {
        return life.term;
    }

    /// As of the entries applied here.
    ClockHistory clockHistory() {
        return life.machine.clockHistory();
    }

    /// As of the entries applied here.
    RunningTime runningTime() {
        return life.machine.runningTime();
    }

    /// As of the entries applied here; null while none is stored.
    @Nullable Timestamp safePoint() {
        Timestamp stored = life.machine.safePoint();
        return stored.equals(Timestamp.ZERO) ? null : stored;
    }

    /// As of the entries applied here.
    ClusterMap map() {
        return life.machine.map();
    }

    GroupStatus status() {
        return life.group.status();
    }

    /// Null if none is known. A replica that is no member hears of no new leader, so its last one does not count.
    @Nullable NodeId leader() {
        RaftGroup group = life.group;
        GroupStatus status = group.status();
        boolean isMember =
                status.members().contains(env.node()) && group.equals(store.group(GroupId.ORACLE));
        return isMember ? status.leader() : null;
    }

    void stopSaving() {
        life.machine.stopSaving();
    }

    private Life begin() {
        LeaderTerm term = new LeaderTerm(clocks::now);
        MetaStateMachine machine =
                new MetaStateMachine(
                        env.disk(),
                        save -> env.tasks().start("oracle-save", save),
                        term,
                        directory::learn,
                        claims);
        return new Life(store.openOrJoin(GroupId.ORACLE, firstVoters, machine), term, machine);
    }

    private void invited(GroupId group) {
        beginning.lock();
        try {
            if (store.group(group) == null) {
                life = begin();
            }
        } finally {
            beginning.unlock();
        }
    }
}
