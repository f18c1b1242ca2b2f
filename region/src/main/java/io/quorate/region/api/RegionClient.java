package io.quorate.region.api;

import io.quorate.common.bytes.ByteSlice;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Finds the region of a key anywhere in the cluster and talks to its leader.
public interface RegionClient {
    /// Sends a request to the region that holds `key`, following leaders and splits until it is
    /// answered. `request` makes the request for the header it is given, and may be called several
    /// times; it must name keys of one region, given by [#regionOf], or cope with KeyNotInRegion.
    ///
    /// A [cancel][io.quorate.common.env.Cancellation] of the caller's work ends it as the end of its time does.
    ///
    /// Throws a [io.quorate.common.error.QuorateException] (53100) where a prewrite or a pessimistic
    /// lock was not taken because the leader's disk is full.
    SendResult send(
            ByteSlice key, long timeoutNanos, Function<RegionHeader, RegionRequest> request);

    /// As [#send] for a Get, Scan, ScanEach or RunProgram, with the same answer, but from this node's replica if it has
    /// one. That first catches up with its leader, unless the read is not after a [#staleSnapshot].
    default SendResult readNearby(
            ByteSlice key, long timeoutNanos, Function<RegionHeader, RegionRequest> request) {
        return send(key, timeoutNanos, request);
    }

    /// The newest one; null if there is none yet.
    default @Nullable StaleSnapshot staleSnapshot() {
        return null;
    }

    /// The region that holds a key, as far as known now. Its borders may change before a request arrives:
    /// that gets [SendResult.Regroup].
    RegionDescriptor regionOf(ByteSlice key);

    /// The regions that cover a range, in key order, as far as known now.
    List<RegionDescriptor> regionsOf(KeyRange range);

    /// The last of [#regionsOf], for a range that is not empty.
    default RegionDescriptor lastRegionOf(KeyRange range) {
        return regionsOf(range).getLast();
    }

    /// As [#regionsOf], with the leaders as far as known now.
    default List<RegionLocation> locationsOf(KeyRange range) {
        return regionsOf(range).stream().map(region -> new RegionLocation(region, null)).toList();
    }

    /// The regions that cover a range, in key order, asked one by one.
    default List<RegionStatus> describe(KeyRange range) {
        return locationsOf(range).stream()
                .map(each -> new RegionStatus(each.region(), each.leader(), null, 0))
                .toList();
    }

    /// As [#describe], without the sizes, which take a scan to measure.
    default List<RegionLocation> askLeadersOf(KeyRange range) {
        return locationsOf(range);
    }

    /// Announces a commit, so that regions can be split ahead of a bulk load. Failing to split is no error.
    ///
    /// @param mutations in key order
    /// @param bytes about their size
    default void prepareCommit(List<Mutation> mutations, long bytes) {}

    /// Tries to begin a region at a key, as an automatic split would. Failing to split is no error.
    default void splitAhead(ByteSlice key) {}

    /// The size above which a region is split.
    default long regionBytesMax() {
        return Long.MAX_VALUE;
    }

    /// What came of a request after all retries.
    sealed interface SendResult {
        record Answered(RegionReply.Answer answer) implements SendResult {}

        /// The borders changed and the request's keys no longer lie in one region: group again. It
        /// did not run.
        record Regroup() implements SendResult {}

        /// Nobody answered in time, and the request certainly did not run or only reads.
        record Unavailable(String why) implements SendResult {}

        /// It was sent at least once without an answer: it may have run, or may yet run.
        record Unknown(String why) implements SendResult {}
    }
}
