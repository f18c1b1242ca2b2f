package io.quorate.raftstore.api;

import io.quorate.common.env.NodeId;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A group as this replica sees it.
///
/// @param heir who is to lead next if the leader is lost; null while no leader was heard of
/// @param returned on a leader that leads because the former one was lost: that one, once it has all again; else null
public record GroupStatus(
        GroupId group,
        long term,
        @Nullable NodeId leader,
        @Nullable NodeId heir,
        @Nullable NodeId returned,
        boolean leading,
        long commitIndex,
        long appliedIndex,
        long lastIndex,
        Membership members) {
    public List<NodeId> voters() {
        return members.voters();
    }

    /// Written out, because the derived method is slow until the optimizing compiler inlines it.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof GroupStatus that
                && lastIndex == that.lastIndex
                && commitIndex == that.commitIndex
                && appliedIndex == that.appliedIndex
                && term == that.term
                && leading == that.leading
                && group.equals(that.group)
                && Objects.equals(leader, that.leader)
                && Objects.equals(heir, that.heir)
                && Objects.equals(returned, that.returned)
                && Objects.equals(members, that.members);
    }

    @Override
    public int hashCode() {
        return 31 * group.hashCode() + Long.hashCode(lastIndex);
    }
}
