/// The decisions of placement: [Scheduler] is a pure function from a [ClusterState] to [Operator]s.
@NullMarked
package io.quorate.raftstore.placement.scheduler;

import org.jspecify.annotations.NullMarked;
