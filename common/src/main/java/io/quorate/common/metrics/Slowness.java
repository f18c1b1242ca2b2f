package io.quorate.common.metrics;

import java.util.Set;

/// What a node has measured of the cluster's speed. Timeouts follow it through `Slack`.
///
/// @param slackNanos how much longer than usual a replicated write may take; 0 while disks and links are fast
/// @param silentNodes the nodes that have stopped answering, for which a longer wait is useless
public record Slowness(long slackNanos, Set<Integer> silentNodes) {
    public static final Slowness NONE = new Slowness(0, Set.of());

    public Slowness {
        silentNodes = Set.copyOf(silentNodes);
    }
}
