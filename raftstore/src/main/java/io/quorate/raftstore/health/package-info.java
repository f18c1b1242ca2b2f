/// The model of health: each node's disk and pauses, and each link's reachability and round-trip time.
///
/// A node measures itself ([VitalsMeter]) and its links ([Peers]), compares its figures with those of the others ([Judge]),
/// and publishes the result in its [Heartbeats]. So all nodes go by the same verdict, and a round is linear in the number of
/// nodes. [HealthMonitor] drives these parts.
///
/// The model is advice for placement, routing and operators. No lease or vote depends on it.
@NullMarked
package io.quorate.raftstore.health;

import org.jspecify.annotations.NullMarked;
