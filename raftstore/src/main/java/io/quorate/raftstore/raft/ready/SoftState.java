package io.quorate.raftstore.raft.ready;

import org.jspecify.annotations.Nullable;

/// What need not survive a restart.
///
/// @param leader who leads the current term, or `Raft.NONE` when unknown
public record SoftState(long leader, RaftRole role) {
    /// Written out, because the derived method is slow until the optimizing compiler inlines it.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SoftState that && leader == that.leader && role == that.role;
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(leader) + role.ordinal();
    }
}
