package io.quorate.raftstore.api;

/// A leader's lease. The leases of groups that rest on the same promises between stores are equal, so one check serves
/// them all. A leader may give up a lease that still holds; its store [marks][GroupFeed] the group before any other
/// node can learn of that.
public interface LeaderLease {
    /// Whether no other leader can have been elected when [io.quorate.common.env.Clock#bootNanos] showed `nowNanos`.
    boolean holds(long nowNanos);
}
