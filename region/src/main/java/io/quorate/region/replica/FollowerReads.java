package io.quorate.region.replica;

import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Slack;
import io.quorate.common.internal.Deadline;
import io.quorate.raftstore.api.RaftGroup;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.codec.ReadIndexRequest;
import io.quorate.region.route.RegionServices;
import io.quorate.tso.api.Timestamp;
import java.util.Collections;
import org.jspecify.annotations.Nullable;

/// Answers a read on any replica, with what the leader would answer.
///
/// At or before the [ClosedTimestamp] it reads at once. Otherwise it asks the leader for a read index, waits until that
/// is applied, and reads then. Raft's read index alone is not enough: the leader must also know the read's timestamp,
/// or it could commit below it in one phase.
///
/// The invariant: once it has caught up, the replica has each version of the keys that is or will be
/// committed up to the read's timestamp, or its lock.
///
/// | What the follower could miss | Why it does not |
/// |---|---|
/// | A later one-phase commit, async commit or loaded page | The leader has raised its newest read, and they commit above that |
/// | Such a commit in the log's tail | The leader waits until it is applied, and only then takes the index |
/// | A later two-phase commit | Its lock is applied, or its timestamp is drawn after the read's |
/// | A decision in the leader's memory | The lock is stored, so the read reports it |
/// | A row lock in the leader's memory | It changes nothing, and no read waits for it |
/// | Keys that a split or merge has moved | The leader checks the request's epoch, and the follower checks it after its snapshot |
/// | Collected versions | The follower refuses a read below what it has collected itself |
record FollowerReads(
        Env env,
        RaftGroup group,
        RegionMachine machine,
        ClosedTimestamp closed,
        ReadPipeline reads) {
    /// A follower that needs longer to catch up leaves the read to the leader.
    static final long CATCH_UP_NANOS = 500_000_000L;

    /// Null where the leader has to answer.
    @Nullable RegionReply read(RegionRequest request, Deadline deadline) {
        RegionHeader header = request.header();
        return switch (request) {
            case RegionRequest.Get get -> {
                KeyRange keys =
                        new KeyRange(
                                Collections.min(get.keys()),
                                Collections.max(get.keys()).successor());
                yield catchUp(header, keys, get.read(), deadline)
                        ? reads.get(get, get.read(), deadline)
                        : null;
            }
            case RegionRequest.Scan scan ->
                    catchUp(header, scan.range(), scan.read(), deadline)
                            ? reads.scan(scan, deadline)
                            : null;
            case RegionRequest.ScanEach scan -> {
                KeyRange keys =
                        new KeyRange(
                                scan.ranges().getFirst().start(), scan.ranges().getLast().end());
                yield catchUp(header, keys, scan.read(), deadline)
                        ? reads.scanEach(scan, deadline)
                        : null;
            }
            case RegionRequest.RunProgram run ->
                    catchUp(header, run.range(), run.read(), deadline)
                            ? reads.runProgram(run, deadline)
                            : null;
            case RegionRequest.ExportPages export ->
                    catchUp(header, KeyRange.ALL, export.query().until(), deadline)
                            ? reads.exports().pages(export, deadline)
                            : null;
            default -> null;
        };
    }

    private boolean catchUp(
            RegionHeader header, KeyRange range, Timestamp read, Deadline deadline) {
        if (!read.isAfter(closed.get())) {
            return true;
        }
        NodeId leader = group.status().leader();
        if (leader == null || leader.equals(env.node()) || deadline.leftNanos() == 0) {
            return false;
        }
        ReadIndexRequest request = new ReadIndexRequest(read, header, range);
        long timeoutNanos = Slack.unstretchFor(env, leader, deadline.leftNanos());
        // A bulk call would wait behind the leader's own scans.
        CallResult<Long> result =
                Priority.FOREGROUND.call(() ->
                        env.network()
                                .call(leader, RegionServices.READ_INDEX, request, timeoutNanos));
        if (!(result instanceof CallResult.Answered<Long>(Long index)) || index == 0) {
            return false;
        }
        if (machine.appliedIndex() < index) {
            // Has the leader say at once what is committed, and waits until that is applied.
            group.readIndexAnywhere().await(env, deadline.leftNanos());
        }
        return machine.appliedIndex() >= index;
    }
}
