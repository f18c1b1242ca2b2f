package io.quorate.region.mvcc;

/// The state of a region's sweep after a request for one page.
public enum SweepStep {
    /// More pages follow, and the sweep keeps pace with the region's writes.
    ON_PACE,
    /// More pages follow, and the region is written faster than it is swept.
    BEHIND_WRITES,
    /// No page was swept, because the store is installing a snapshot.
    BLOCKED,
    /// The sweep is complete, or its replica is gone.
    ENDED
}
