package io.quorate.common.env;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.usage.ResourceUse;
import io.quorate.common.metrics.Metrics;

/// What one node gets from the world. Every node has its own.
public interface Env {
    NodeId node();

    Clock clock();

    RandomSource random();

    Disk disk();

    Network network();

    Tasks tasks();

    Metrics metrics();

    /// The active cluster version, as far as this node knows. Every member reads the messages and formats of that
    /// version, so a newer form is written only once this has reached its number. It can rise at any time and never
    /// falls. Nodes learn of a rise at different times, so applying a log entry must not depend on it.
    ///
    /// Outside a cluster it is the newest version of this release. An `Env` that wraps another must delegate it.
    default int clusterVersion() {
        return VersionRange.SUPPORTED.newest();
    }

    /// What the node has used of its machine so far. Asked about once a second.
    ResourceUse resourceUse();

    /// Asked where a shortcut applies. Only a simulation declines one.
    default boolean allows(Shortcut shortcut) {
        return true;
    }

    /// Stops the node: an invariant broke or the log disk failed. Never returns in production; in a
    /// simulation the node is crashed and the run judges whether that was right.
    void halt(String reason, Throwable cause);
}
