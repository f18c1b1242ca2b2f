package io.quorate.region.api;

import io.quorate.raftstore.api.GroupId;
import java.util.List;
import java.util.stream.LongStream;

/// A region, and the Raft group of the same number that replicates it.
public record RegionId(long value) implements Comparable<RegionId> {
    /// So many ids from `first` on.
    public static List<RegionId> sequence(long first, int count) {
        return LongStream.range(first, first + count).mapToObj(RegionId::new).toList();
    }

    public GroupId group() {
        return new GroupId(value);
    }

    @Override
    public int compareTo(RegionId other) {
        return Long.compare(value, other.value);
    }

    @Override
    public String toString() {
        return "r" + value;
    }
}
