package io.quorate.raftstore.raft.ready;

import org.jspecify.annotations.Nullable;

/// What a replica must find again after a restart, besides its log. Written as one record, so that
/// a vote is never durable without the term it was given in.
///
/// @param term the latest term seen; zero before the first election
/// @param vote the peer voted for in `term`, or `Raft.NONE`
/// @param commit the highest index known to be committed
/// @param leaderTerm the term of the latest leader of whose log ours is known to be a prefix
public record HardState(long term, long vote, long commit, long leaderTerm) {
    public static final HardState INITIAL = new HardState(0, 0, 0, 0);

    /// Written out, because the derived method is slow until the optimizing compiler inlines it.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof HardState that
                && commit == that.commit
                && term == that.term
                && vote == that.vote
                && leaderTerm == that.leaderTerm;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(31 * term + commit);
    }
}
