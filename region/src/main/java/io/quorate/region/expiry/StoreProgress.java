package io.quorate.region.expiry;

import io.quorate.region.api.KeyRange;
import io.quorate.region.layout.Generation;
import io.quorate.region.replica.state.RegionRecords;
import io.quorate.tso.api.Timestamp;
import java.util.List;

/// How far the regions of a store have been written and collected, in one snapshot of its engine.
/// It decides when generations begin and expire.
///
/// @param announced how far all regions of the cluster are collected, as the collector last reported
record StoreProgress(List<RegionRecords.Progress> regions, Timestamp announced) {
    /// An old read seeks in each generation.
    static final int GENERATIONS_MAX = 4;

    /// A generation is closed once it spans this part of the history that is kept.
    private static final double SPAN_SHARE = 0.4;

    /// Returns the greatest timestamp of a record in any region.
    Timestamp newest() {
        return regions.stream()
                .map(region -> region.applied().newest())
                .reduce(Timestamp.ZERO, Timestamp::max);
    }

    List<KeyRange> ranges() {
        return regions.stream().map(region -> region.descriptor().range()).toList();
    }

    /// Returns whether the open generation should be closed, if it has any record.
    boolean wantsNewGeneration(List<Generation> closed) {
        long newestMillis = newest().millis();
        long openedMillis = closed.isEmpty() ? 0 : closed.getLast().newest().millis();
        return closed.size() + 1 < GENERATIONS_MAX
                && newestMillis - openedMillis
                        >= SPAN_SHARE * (newestMillis - collected().millis());
    }

    /// Returns whether no read or command of any region needs a generation. A region whose records
    /// are all older than its last collection is not collected again, and needs none.
    boolean hasExpired(Generation closed) {
        return regions.stream()
                .allMatch(region -> {
                    Timestamp collected = region.retention().collected();
                    return collected.isAfter(closed.newest())
                            || !region.applied().hasRecordSince(collected);
                });
    }

    /// Returns whether the cluster has collected a generation. It [expires][#hasExpired] when the
    /// last replica of this store has learned that.
    boolean isDue(Generation closed) {
        return collected().isAfter(closed.newest());
    }

    private Timestamp collected() {
        return regions.stream()
                .map(region -> region.retention().collected())
                .reduce(announced, Timestamp::max);
    }
}
