package io.quorate.tso.api;

import io.quorate.common.env.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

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
    default boolean transferSchemaLeases(long version) {
        renewSchemaLease(version);
        releaseSchemaLeasesBelow(version);
        return false;
    }

    /// As [#transferSchemaLeases(long)] in one step for nodes that have each stopped using the versions below `version`. From
    /// cluster version 3. By default the leases are left to expire.
    default boolean transferSchemaLeases(List<NodeId> nodes, long version) {
        return false;
    }

    /// The members of the cluster, as far as this node has heard. They change while it runs.
    List<NodeId> nodes();

    /// Null where the list of nodes is fixed.
    default @Nullable ClusterNodes membership() {
        return null;
    }

    /// The members of the cluster as of this call: any other node began its first transaction later.
    default List<NodeId> currentNodes() {
        ClusterNodes membership = membership();
        return membership == null ? nodes() : membership.currentMap().members();
    }

    /// Null where this node is the only one, so that its locks need no leases that outlive it.
    default @Nullable LockAuthority lockAuthority() {
        return null;
    }

    /// The answer to a renewal.
    sealed interface SchemaLease {
        /// Transactions planned against the version may commit at timestamps up to `until`.
        record Granted(long version, Timestamp until) implements SchemaLease {}

        /// The version is too old: learn at least `minimumVersion`.
        record Refused(long minimumVersion) implements SchemaLease {}
    }

    record OldLease(NodeId node, long version, Timestamp until) {}
}
