/// Closed timestamps: those at which a store can read its replicas without their leaders.
///
/// Once a second each store draws a timestamp and asks the leaders for read indexes ([TimestampCloser]). A leader calls
/// a region *quiet* if its log is applied to the end, no commit is on its way, and it has a lease ([QuietRegions]). The
/// index of a quiet region holds for later timestamps too, so a round costs only the regions that *woke* since the last.
///
/// For each timestamp the leading store, in this order:
///
/// 1. raises its read floor, which all one-phase and async commits exceed;
/// 2. wakes the regions whose lease has lapsed, and those marked in the store's change feed.
///
/// A commit marks its region before it reads the floor, so it either exceeds the timestamp or wakes the region. The Raft
/// loop marks a region before a new entry or the end of its lease leaves the store. While the lease holds there is no
/// other leader, and a later one starts above every timestamp that was drawn.
@NullMarked
package io.quorate.region.closed;

import org.jspecify.annotations.NullMarked;
