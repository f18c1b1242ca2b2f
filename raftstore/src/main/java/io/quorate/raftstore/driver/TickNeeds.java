package io.quorate.raftstore.driver;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.driver.TickSlots.Need;
import io.quorate.raftstore.raft.Raft;
import io.quorate.raftstore.raft.ready.RaftRole;
import org.jspecify.annotations.Nullable;

/// Decides how soon a replica campaigns, and for what it needs one of the [TickSlots]. Owned by the loop.
final class TickNeeds {
    private final Raft raft;

    /// Whether this replica is to be the group's first leader.
    private final boolean isEager;

    private int ticksSinceOpened;

    /// Whether a request waits for the group to get a leader.
    private boolean isLeaderWanted;

    /// Whether the core has had no output since the replica last fell asleep.
    private boolean isUndisturbed;

    /// @param eager who should lead first; null if nobody in particular
    TickNeeds(Raft raft, @Nullable NodeId eager) {
        this.raft = raft;
        isEager = eager != null && eager.value() == raft.id();
    }

    /// Has an eager replica campaign in its first ticks, so that a new group need not wait for an
    /// election timeout. Pre-votes make that harmless where there is a leader.
    void tick(int eagerTicks) {
        if (ticksSinceOpened < eagerTicks) {
            ticksSinceOpened++;
            if (isEager && raft.leader() == Raft.NONE && raft.role() != RaftRole.CANDIDATE) {
                raft.campaign();
            }
        }
    }

    void wantLeader() {
        isLeaderWanted = raft.leader() == Raft.NONE;
    }

    /// Forgets the requests so far, since they may have given up. One that still waits is soon repeated.
    void slotExpired() {
        isLeaderWanted = false;
    }

    void fellAsleep() {
        isUndisturbed = true;
    }

    /// Notes that the core had output. Every change of its leader is some.
    void hadOutput() {
        isUndisturbed = false;
        isLeaderWanted &= raft.leader() == Raft.NONE;
    }

    /// Returns what the replica needs a slot for, or null if it needs none.
    ///
    /// @param held the need for which it has a slot. A leader keeps that until its work is done
    @Nullable Need need(@Nullable Need held) {
        if (raft.leader() == Raft.NONE) {
            return isLeaderWanted ? Need.URGENT_ELECTION : Need.ELECTION;
        }
        if (raft.role() != RaftRole.LEADER) {
            return null;
        }
        if (held != null && held != Need.RENEWAL) {
            return raft.committedInTerm() ? null : held;
        }
        return (isUndisturbed || held != null) && !raft.isQuiet() ? Need.RENEWAL : null;
    }

    /// Whether the other replicas leave the first campaign to this one.
    boolean campaignsFirst() {
        return raft.heir() == Raft.NONE ? isEager : raft.heir() == raft.id();
    }
}
