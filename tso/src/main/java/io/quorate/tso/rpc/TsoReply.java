package io.quorate.tso.rpc;

import io.quorate.common.codec.Added;
import io.quorate.common.codec.Tag;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.tso.api.ClusterMeta.OldLease;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import io.quorate.tso.internal.ClockHistory;
import io.quorate.tso.internal.RunningTime;
import io.quorate.tso.nodes.DirectoryClaims;
import io.quorate.tso.nodes.NodeOutcome;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the oracle's leader answers.
public sealed interface TsoReply {
    /// `first` and those after it in steps of two.
    ///
    /// @param safePoint the stored one; null until there is one, which needs cluster version 7
    @Tag(1)
    record Timestamps(Timestamp first, int count, @Added(1) @Nullable Timestamp safePoint)
            implements TsoReply {}

    @Tag(2)
    record Ids(long first) implements TsoReply {}

    @Tag(3)
    record LeaseGranted(long version, Timestamp until) implements TsoReply {}

    @Tag(4)
    record LeaseRefused(long minimumVersion) implements TsoReply {}

    @Tag(5)
    record OldLeases(List<OldLease> leases) implements TsoReply {}

    @Tag(6)
    record Released() implements TsoReply {}

    record NodesChanged(NodeOutcome outcome) implements TsoReply {}

    @Tag(11)
    record CurrentMap(ClusterMap map) implements TsoReply {}

    @Tag(20)
    record History(ClockHistory history) implements TsoReply {}

    @Tag(24)
    record Claims(DirectoryClaims claims) implements TsoReply {}

    @Tag(25)
    record MarksRaised(TimestampOracle.Marks marks) implements TsoReply {}

    @Tag(26)
    record Running(RunningTime time) implements TsoReply {}

    /// The asked node does not lead; `leader` does, as far as it knows.
    record NotLeader(@Nullable NodeId leader) implements TsoReply {}

    /// It leads but could not do it: ask again after a moment.
    @Tag(8)
    record TryAgain(String why) implements TsoReply {}
}
