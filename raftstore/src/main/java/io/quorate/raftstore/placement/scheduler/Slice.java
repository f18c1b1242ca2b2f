package io.quorate.raftstore.placement.scheduler;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.internal.Colocation;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The keys of a co-location group between two adjacent cuts, during one run of the [Scheduler].
final class Slice {
    final Colocation colocation;

    /// The least value; null in the group's first slice.
    final @Nullable ByteSlice from;

    /// How many slices the group has.
    final int siblings;

    /// The regions with keys of the slice, in key order.
    final Set<PlannedGroup> regions = new LinkedHashSet<>();

    final List<Sample> samples = new ArrayList<>();

    /// The region whose placement the others follow; null if no region holds this slice alone.
    @Nullable PlannedGroup lead;

    /// Whether all its regions have the leader and the voters of the [#reference].
    boolean isTogether;

    /// The members with a boundary at the slice's end that no merge is asked for.
    int keptBoundaries;

    private long bytes = -1;

    /// The keys of one member of a slice, as far as they lie in one region.
    record Part(Slice slice, int member, KeySpan keys) {}

    /// A request for a value of the slice.
    ///
    /// @param load the operations per second that it stands for
    /// @param recency from 0 for a region's oldest sample to below 1
    record Sample(ByteSlice value, StoreTally leader, double load, double recency) {}

    Slice(Colocation colocation, @Nullable ByteSlice from, int siblings) {
        this.colocation = colocation;
        this.from = from;
        this.siblings = siblings;
    }

    /// The size of the regions that hold this slice alone.
    long bytes() {
        if (bytes < 0) {
            bytes =
                    regions.stream()
                            .filter(PlannedGroup::isExclusive)
                            .mapToLong(each -> each.bytes)
                            .sum();
        }
        return bytes;
    }

    /// Whether its end is still a cut after the merges that are asked for.
    boolean keepsItsEnd() {
        return Slices.isCut(keptBoundaries, colocation);
    }

    /// The estimated operations per second that a node serves.
    double loadOn(StoreTally node) {
        return samples.stream()
                .filter(each -> each.leader() == node)
                .mapToDouble(Sample::load)
                .sum();
    }

    /// The region whose leader is to lead the slice.
    PlannedGroup reference() {
        return lead != null ? lead : regions.iterator().next();
    }
}
