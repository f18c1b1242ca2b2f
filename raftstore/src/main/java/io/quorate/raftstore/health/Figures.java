package io.quorate.raftstore.health;

import io.quorate.raftstore.internal.ClusterHealth.Vitals;

/// The measures by which nodes are compared. Less is better.
///
/// @param delayMicros the round trip in which the node reaches a majority, without what the distance between zones explains
/// @param brokenLinks the peers that are up, but not connected with the node
/// @param unservedPeers those of them that reach a majority. Any other is itself at fault
record Figures(Vitals vitals, long delayMicros, int brokenLinks, int unservedPeers) {
    static final Figures NONE = new Figures(new Vitals(0, 0, 0), 0, 0, 0);
}
