package io.quorate.raftstore.raft.quorum;

import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;

/// Two sets of voters that must both agree (thesis, 4.3). Outside a change of membership the
/// outgoing set is empty.
public record JointQuorum(Majority incoming, Majority outgoing) {

    public boolean isJoint() {
        return !outgoing.isEmpty();
    }

    public boolean contains(long peer) {
        return incoming.contains(peer) || outgoing.contains(peer);
    }

    /// All voters of both sets, ascending.
    public long[] voters() {
        if (outgoing.isEmpty()) {
            return incoming.voters();
        }
        TreeSet<Long> all = new TreeSet<>();
        for (long voter : incoming.voters()) {
            all.add(voter);
        }
        for (long voter : outgoing.voters()) {
            all.add(voter);
        }
        return all.stream().mapToLong(Long::longValue).toArray();
    }

    /// The highest index acknowledged by a majority of each set.
    public long committedIndex(LongUnaryOperator acknowledged) {
        long first = incoming.committedIndex(acknowledged);
        return outgoing.isEmpty() ? first : Math.min(first, outgoing.committedIndex(acknowledged));
    }

    /// Whether the voters that satisfy `agrees` are a majority of each set.
    public boolean isMetBy(LongPredicate agrees) {
        return incoming.isMetBy(agrees) && outgoing.isMetBy(agrees);
    }
}
