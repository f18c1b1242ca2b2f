package io.quorate.raftstore.founding;

/// The number of an attempt to found the cluster. No two nodes ever use the same.
///
/// @param node who tries; 0 in [#NONE] only
record Ballot(long round, int node) implements Comparable<Ballot> {
    /// Before every attempt.
    static final Ballot NONE = new Ballot(0, 0);

    @Override
    public int compareTo(Ballot other) {
        int byRound = Long.compare(round, other.round);
        return byRound != 0 ? byRound : Integer.compare(node, other.node);
    }
}
