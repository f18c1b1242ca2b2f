package io.quorate.raftstore.internal;

import io.quorate.common.env.NodeId;

/// An estimate of how far a node is in receiving replicas, as when it joins or is rebuilt, or in giving up all of them.
///
/// @param isLeaving whether the node is being decommissioned
/// @param percent at most 99
public record CopyProgress(
        NodeId node, boolean isLeaving, int percent, long bytesLeft, long secondsLeft) {
    private static final int SECONDS_PER_MINUTE = 60;

    /// Returns a sentence such as `node 4: 42 % of its new replicas received, about 1200 MiB and 95 s left`.
    public String describe() {
        return "node %d: %d %% of its %s, about %d MiB and %s left"
                .formatted(
                        node.value(),
                        percent,
                        isLeaving ? "replicas moved away" : "new replicas received",
                        Math.ceilDiv(bytesLeft, 1 << 20),
                        secondsLeft < 2 * SECONDS_PER_MINUTE
                                ? secondsLeft + " s"
                                : secondsLeft / SECONDS_PER_MINUTE + " min");
    }
}
