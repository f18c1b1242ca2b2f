package io.quorate.tso.rpc;

import io.quorate.common.codec.Tag;
import io.quorate.common.env.NodeId;
import io.quorate.tso.api.TimestampOracle;
import io.quorate.tso.nodes.DirectoryClaims;
import io.quorate.tso.nodes.NodeChange;
import java.util.List;

/// What a node asks the oracle's leader. All may be asked again when no answer came: at worst
/// timestamps and ids are left out.
public sealed interface TsoRequest {
    /// `count` timestamps greater than all that were handed out before. Answered by
    /// [TsoReply.Timestamps].
    @Tag(1)
    record GetTimestamps(int count) implements TsoRequest {}

    /// Answered by [TsoReply.Ids].
    @Tag(2)
    record AllocateIds(int count) implements TsoRequest {}

    /// Answered by [TsoReply.LeaseGranted] or [TsoReply.LeaseRefused].
    @Tag(3)
    record RenewSchemaLease(NodeId node, long version) implements TsoRequest {}

    /// Answered by [TsoReply.OldLeases].
    @Tag(4)
    record RaiseMinimumSchemaVersion(long version) implements TsoRequest {}

    /// Answered by [TsoReply.Released].
    @Tag(5)
    record ReleaseSchemaLeases(NodeId node, long belowVersion) implements TsoRequest {}

    /// Answered by [TsoReply.OldLeases]. Cluster version 3.
    @Tag(22)
    record TransferSchemaLeases(List<NodeId> nodes, long version) implements TsoRequest {}

    /// Answered by [TsoReply.NodesChanged].
    @Tag(6)
    record ChangeNodes(NodeChange change) implements TsoRequest {}

    /// Answered by [TsoReply.CurrentMap].
    @Tag(7)
    record ReadMap() implements TsoRequest {}

    /// Answered by [TsoReply.History]. Cluster version 3.
    @Tag(20)
    record ReadClockHistory() implements TsoRequest {}

    /// Moves the oracle's time past that millisecond. Answered by [TsoReply.Timestamps], with a later timestamp.
    @Tag(23)
    record AdvancePast(long millis) implements TsoRequest {}

    /// Answered by [TsoReply.Claims], which lack the claim if it has lost. Cluster version 6.
    @Tag(24)
    record ClaimDirectory(NodeId node, DirectoryClaims.Claim claim) implements TsoRequest {}

    /// Answered by [TsoReply.MarksRaised]. Cluster version 7.
    @Tag(25)
    record RaiseMarks(TimestampOracle.Marks marks) implements TsoRequest {}

    /// Answered by [TsoReply.Running]. Cluster version 7.
    @Tag(26)
    record ReadRunningTime() implements TsoRequest {}
}
