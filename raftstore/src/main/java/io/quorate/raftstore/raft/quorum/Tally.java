package io.quorate.raftstore.raft.quorum;

import java.util.TreeMap;

/// The votes of one campaign.
public final class Tally {
    private final TreeMap<Long, Boolean> votes = new TreeMap<>();

    /// Only a peer's first vote counts.
    public void record(long peer, boolean granted) {
        votes.putIfAbsent(peer, granted);
    }

    /// Won if that holds though every missing vote is a refusal; lost if it fails though every one is granted.
    public VoteResult result(JointQuorum quorum) {
        if (quorum.isMetBy(peer -> votes.getOrDefault(peer, false))) {
            return VoteResult.WON;
        }
        return quorum.isMetBy(peer -> votes.getOrDefault(peer, true))
                ? VoteResult.PENDING
                : VoteResult.LOST;
    }
}
