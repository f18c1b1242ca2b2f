package io.quorate.tso.meta;

import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Fixed;
import io.quorate.common.codec.Tag;
import io.quorate.common.env.NodeId;
import io.quorate.tso.api.LockAuthority.Lease;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import io.quorate.tso.internal.ClockHistory;
import io.quorate.tso.nodes.DirectoryClaims;
import io.quorate.tso.nodes.NodeChange;
import java.util.List;

/// One entry of the oracle's Raft log. Each is answered by the [MetaResult] named in its comment.
public sealed interface MetaCommand {
    Codec<MetaCommand> CODEC = Codecs.versioned(1, MetaCommand.class);

    /// The leader may hand out timestamps up to this millisecond. Answered by
    /// [MetaResult.LimitRaised].
    @Tag(1)
    record RaiseLimit(long limitMillis) implements MetaCommand {}

    /// As [RaiseLimit], and adds a sample to the clock history. Cluster version 3.
    @Tag(21)
    record RaiseLimitAt(long limitMillis, ClockHistory.Sample sample) implements MetaCommand {}

    /// Answered by [MetaResult.Ids].
    @Tag(2)
    record AllocateIds(int count) implements MetaCommand {}

    /// Answered by [MetaResult.LeaseGranted] or [MetaResult.LeaseRefused].
    @Tag(3)
    record GrantLease(NodeId node, long version, Timestamp until) implements MetaCommand {}

    /// Forbids leases below `version`. `now` was handed out by the oracle: leases that ended before it
    /// are gone. Answered by [MetaResult.OldLeases].
    @Tag(4)
    record RaiseMinimumVersion(long version, Timestamp now) implements MetaCommand {}

    /// Answered by [MetaResult.Released].
    @Tag(5)
    record ReleaseLeases(NodeId node, long belowVersion) implements MetaCommand {}

    /// Moves a node's leases below `version` to it, and forbids new ones below. Answered by [MetaResult.OldLeases]. Cluster
    /// version 3.
    @Tag(22)
    record TransferLeases(List<NodeId> nodes, long version) implements MetaCommand {}

    /// Answered by [MetaResult.NodesChanged].
    @Tag(6)
    record ChangeNodes(NodeChange change) implements MetaCommand {}

    /// Answered by [MetaResult.Claims]. Cluster version 6.
    @Tag(24)
    record ClaimDirectory(NodeId node, DirectoryClaims.Claim claim) implements MetaCommand {}

    /// Answered by [MetaResult.MarksRaised]. The first one also starts the record of the running
    /// time. Cluster version 7.
    @Tag(25)
    record RaiseMarks(TimestampOracle.Marks marks) implements MetaCommand {}

    /// Answered by [MetaResult.LockLeases].
    @Tag(20)
    record ChangeLockLeases(List<Lease> added, List<@Fixed Long> removed) implements MetaCommand {}
}
