package io.quorate.raftstore.internal;

import io.quorate.common.env.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Connects the layers above a store to its heartbeats and measurements. [ClusterHealth] has the figures.
public interface HealthModel {
    /// Returns the members that can take extra work from this node, which may be among them: their
    /// shortest round trip is at most this long, they answer, have no handicap, and are neither
    /// stopping nor being decommissioned. Never blocks.
    Set<NodeId> healthyWithin(long roundTripMicros);

    /// Sets for how long the log's disk may hang before the node halts, if a majority can take over; zero for no limit.
    void haltAfterStall(Duration timeout);

    /// Sets the listener for members that have stopped answering or whose disk has stalled. It is called with each round of
    /// heartbeats while there are any, and must not block.
    void onUnresponsive(Consumer<Set<NodeId>> listener);

    /// Sets the receiver of the other nodes' wall clocks; null for none.
    void onClocks(@Nullable Clocks listener);

    /// Sets the members that run with the data of another cluster.
    void noteForeign(List<ClusterHealth.Foreign> found);

    interface Clocks {
        /// By how much the oracle is ahead of the wall time; null unless this node leads it.
        @Nullable Long oracleOffsetMillis();

        /// Takes the clock of another node, which was read during a round trip that has just ended.
        void read(
                NodeId node,
                long roundTripNanos,
                long wallMillis,
                @Nullable Long oracleOffsetMillis);

        /// Compares the clocks that were read. Called with each round of heartbeats.
        void compare();

        /// Compares the clocks, and asks the other nodes for new readings. Called once a second while the store sends no
        /// heartbeats, which is until it takes part in placement.
        void poll();
    }
}
