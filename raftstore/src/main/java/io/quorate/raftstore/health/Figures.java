package io.quorate.raftstore.health;

import io.quorate.raftstore.internal.ClusterHealth.Vitals;

/// The measures by which nodes are compared. Less is better.
///
/// @param majorityMicros the round trip in which the node reaches a majority
/// @param delayMicros its longest round trip to a peer that reaches a majority far sooner, without the distance between zones
/// @param brokenLinks the peers that are up, but not connected with the node
/// @param unservedPeers those of them that reach a majority. Any other is itself at fault
record Figures(
        Vitals vitals, long majorityMicros, long delayMicros, int brokenLinks, int unservedPeers) {
    static final Figures NONE = new Figures(new Vitals(0, 0, 0), 0, 0, 0, 0);
}
