package io.quorate.region.api;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.tso.api.Timestamp;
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
    SendResult call(ByteSlice key, long timeoutNanos, Function<RegionHeader, RegionCall> request);

    /// As [#call], for a request without options.
    default SendResult send(
            ByteSlice key, long timeoutNanos, Function<RegionHeader, RegionRequest> request) {
        return call(key, timeoutNanos, request.andThen(RegionCall::of));
    }

    /// Runs tasks on several regions at once, and returns their results in the same order. A router sends the first calls
    /// to the regions of each node as one. A task that has to wait or to try again does not delay the others' further calls.
    ///
    /// @param width how many calls are under way at most
    /// @param timeoutNanos of each first call
    <T> List<T> callAll(
            Env env,
            String name,
            int width,
            long timeoutNanos,
            List<? extends RegionTask<T>> tasks);

    /// Tells the leaders of an async commit's keys that it has succeeded, and waits for nothing.
    ///
    /// @param keys in ascending order
    /// @return false if it has sent nothing, and the caller has to commit the keys by requests
    boolean sendCommitNotices(Timestamp start, Timestamp commit, List<ByteSlice> keys);

    /// Whether a call for this key is expected to run on the caller's thread. Only a hint.
    boolean isLedHere(ByteSlice key);

    /// Whether this node's regions wait long for their disk, so that calls to them are worth their own threads.
    boolean readsSlowly();

    /// As [#send] for a Get, Scan, ScanEach or RunProgram, with the same answer, but from this node's replica if it has
    /// one. That first catches up with its leader, unless the read is not after a [#staleSnapshot].
    SendResult readNearby(
            ByteSlice key, long timeoutNanos, Function<RegionHeader, RegionRequest> request);

    /// As [#send] for a part of a large scan or of a backup, with the same answer, but from the region's
    /// [scan replica][#scanReplicaOf] or [backup replica][#backupReplicaOf]. The leader answers if no follower can.
    SendResult readSpread(
            ByteSlice key, long timeoutNanos, Function<RegionHeader, RegionRequest> request);

    /// Returns the node that serves a region's large scans. Null if that is the leader, and the leader
    /// is unknown.
    @Nullable NodeId scanReplicaOf(RegionLocation location);

    /// Returns the node that a backup of a region asks first, which is a follower if possible. Null if
    /// that is the leader, and the leader is unknown.
    @Nullable NodeId backupReplicaOf(RegionLocation location);

    /// The newest one; null if there is none yet.
    @Nullable StaleSnapshot staleSnapshot();

    /// The region that holds a key, as far as known now. Its borders may change before a request arrives:
    /// that gets [SendResult.Regroup].
    RegionDescriptor regionOf(ByteSlice key);

    /// Returns the cached route of a key without waiting. Null if there is none; it is then looked up
    /// in the background.
    @Nullable RegionLocation knownRoute(ByteSlice key);

    /// Caches a route that another node knows, unless this one knows a later epoch.
    void learn(RegionLocation route);

    /// The next request to the region finds its leader anew.
    void forgetLeader(RegionDescriptor region);

    /// The regions that cover a range, in key order, as far as known now.
    List<RegionDescriptor> regionsOf(KeyRange range);

    /// The last of [#regionsOf], for a range that is not empty.
    RegionDescriptor lastRegionOf(KeyRange range);

    /// As [#regionsOf], with the leaders as far as known now.
    List<RegionLocation> locationsOf(KeyRange range);

    /// The regions that cover a range, in key order, asked one by one.
    List<RegionStatus> describe(KeyRange range);

    /// As [#describe], without the sizes, which take a scan to measure.
    List<RegionLocation> askLeadersOf(KeyRange range);

    /// Announces a commit, so that regions can be split ahead of a bulk load. Failing to split is no error.
    ///
    /// @param mutations in key order
    /// @param bytes about their size
    void prepareCommit(List<Mutation> mutations, long bytes);

    /// Tries to begin a region at a key, as an automatic split would. Failing to split is no error.
    void splitAhead(ByteSlice key);

    /// The size above which a region is split.
    long regionBytesMax();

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
