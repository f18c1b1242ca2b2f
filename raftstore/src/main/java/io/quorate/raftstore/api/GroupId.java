package io.quorate.raftstore.api;

import org.jspecify.annotations.Nullable;

/// A Raft group of the cluster. 1 is the oracle's; regions count from 2. Never reused.
public record GroupId(long value) implements Comparable<GroupId> {
    public static final GroupId ORACLE = new GroupId(1);

    @Override
    public int compareTo(GroupId other) {
        return Long.compare(value, other.value);
    }

    /// Written out, because the derived method is slow until the optimizing compiler inlines it.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof GroupId that && value == that.value;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(value);
    }

    @Override
    public String toString() {
        return "g" + value;
    }
}
