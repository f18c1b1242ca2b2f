/// Which nodes hold and lead each group.
///
/// Every store exchanges heartbeats with all others (`Heartbeats`) and runs a [PlacementLoop]. The store that leads the
/// oracle's group is also the [Coordinator]: each round it collects the groups that the stores lead, asks the pure
/// `Scheduler` for operators, and sends each to its group's leader. An `Operator` is one step, valid only for the term
/// and members that were reported. The scheduler remembers nothing between rounds, so a lost operator, a split or a
/// new coordinator needs no recovery.
///
/// Replicas are spread evenly, but leaders are not: a statement is cheapest where one node leads all that it touches, and
/// the oracle. So they stay on one node, the `Home`, until its measured `Usage` says that it is short of capacity.
///
/// A node that lost a replica tells the group's leader, which removes it, because its acknowledgements no longer count.
/// The group then lacks a voter, and the scheduler adds one.
@NullMarked
package io.quorate.raftstore.placement;

import org.jspecify.annotations.NullMarked;
