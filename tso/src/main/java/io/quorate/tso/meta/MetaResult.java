package io.quorate.tso.meta;

import io.quorate.tso.api.ClusterMeta.OldLease;
import io.quorate.tso.api.LockAuthority.Lease;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import io.quorate.tso.nodes.DirectoryClaims;
import io.quorate.tso.nodes.NodeOutcome;
import java.util.List;

/// What applying a [MetaCommand] gave.
public sealed interface MetaResult {
    /// The limit that holds now, which may be higher than the wanted one.
    record LimitRaised(long limitMillis) implements MetaResult {}

    record Ids(long first) implements MetaResult {}

    record LeaseGranted(long version, Timestamp until) implements MetaResult {}

    record LeaseRefused(long minimumVersion) implements MetaResult {}

    record OldLeases(List<OldLease> leases) implements MetaResult {}

    record Claims(DirectoryClaims claims) implements MetaResult {}

    record MarksRaised(TimestampOracle.Marks marks) implements MetaResult {}

    record Released() implements MetaResult {}

    record NodesChanged(NodeOutcome outcome) implements MetaResult {}

    record LockLeases(List<Lease> leases) implements MetaResult {}

    /// The first entry of a leader's term, which says nothing.
    record Nothing() implements MetaResult {}
}
