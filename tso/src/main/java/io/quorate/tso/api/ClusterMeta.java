package io.quorate.tso.api;

import io.quorate.common.env.NodeId;
import io.quorate.tso.internal.ClockHistory;
import io.quorate.tso.internal.ClockOffsets;
import io.quorate.tso.internal.RunningTime;
import java.util.List;
import java.util.Map;

/// What the cluster knows about itself, kept in the oracle's Raft group. Calls block, and throw
/// CANNOT_CONNECT_NOW when the group has no leader for too long.
public interface ClusterMeta {
    /// A schema lease that ends by time counts as ended no sooner than this long, in real time, after a later timestamp was handed out.
    /// So its node may rely on it for a moment after drawing an earlier one. The actual grace is longer, so a
    /// schema change must wait until [#raiseMinimumSchemaVersion] no longer lists the lease.
    long LEASE_GRACE_NANOS = 60_000_000;

    /// The first of `count` ids that nobody else will ever be given. Ids start at 16384, the first
    /// one PostgreSQL leaves to users.
    long allocateIds(int count);

    /// Renews this node's lease on a schema version. Refused if the version lies below the minimum.
    SchemaLease renewSchemaLease(long version);

    /// Forbids new leases below `version` and returns the nodes that still hold one, with its end. A
    /// schema change goes on only when the list is empty: each of these nodes took a lease on
    /// `version` or above and gave up the older one, or its end and the grace have passed.
    List<OldLease> raiseMinimumSchemaVersion(long version);

    /// This node uses no version below `version` any more.
    void releaseSchemaLeasesBelow(long version);

    /// Replaces this node's leases below `version`, which is committed, by one on `version` that ends no earlier. True if it
    /// is then known that no node has, or ever gets again, a lease below `version`.
    boolean transferSchemaLeases(long version);

    /// As [#transferSchemaLeases(long)] in one step for nodes that have each stopped using the versions below `version`.
    boolean transferSchemaLeases(List<NodeId> nodes, long version);

    /// The members of the cluster, as far as this node has heard. They change while it runs.
    List<NodeId> nodes();

    ClusterNodes membership();

    /// The members of the cluster as of this call: any other node began its first transaction later.
    default List<NodeId> currentNodes() {
        return membership().currentMap().members();
    }

    LockAuthority lockAuthority();

    /// Returns the clock offsets of the nodes that were heard recently. Asks no other node.
    Map<NodeId, ClockOffsets> clockOffsets();

    /// Asks the oracle how its time has related to the wall time.
    ClockHistory clockHistory();

    /// Asks the oracle how long the cluster has run.
    RunningTime runningTime();

    /// Makes all later timestamps greater than this one. It cannot be undone, and expires locks and leases as a step of the clocks does.
    void advancePast(Timestamp time);

    /// The answer to a renewal.
    sealed interface SchemaLease {
        /// Transactions planned against the version may commit at timestamps up to `until`.
        record Granted(long version, Timestamp until) implements SchemaLease {}

        /// The version is too old: learn at least `minimumVersion`.
        record Refused(long minimumVersion) implements SchemaLease {}
    }

    record OldLease(NodeId node, long version, Timestamp until) {}
}
