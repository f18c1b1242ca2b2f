package io.quorate.raftstore.raft.ready;

import org.jspecify.annotations.Nullable;

/// A point in a log as one leader saw it: the log up to `index`, as it was when it last agreed with
/// the leader of `leaderTerm`. Marks order by `leaderTerm`, then `index`. A bare index would not do
/// as an acknowledgement: an entry may be overwritten by a new leader and written again by a third
/// while the first write is still under way.
public record LogMark(long leaderTerm, long index) {
    /// Written out, because the derived method is slow until the optimizing compiler inlines it.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof LogMark that
                && index == that.index
                && leaderTerm == that.leaderTerm;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(31 * leaderTerm + index);
    }
}
