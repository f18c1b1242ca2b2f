package io.quorate.tso.internal;

import io.quorate.common.env.NodeId;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// How the nodes' clocks and the oracle's time relate to the cluster's wall time, which is the median of those clocks.
public interface ClusterClock {
    /// Null for metadata that is not kept by a replicated oracle.
    static @Nullable ClusterClock of(ClusterMeta meta) {
        return meta instanceof ClusterClock clock ? clock : null;
    }

    /// Of the nodes that were heard recently. Asks no other node.
    Map<NodeId, Offsets> offsets();

    /// Asks the oracle.
    @Nullable ClockHistory history();

    /// Asks the oracle how long the cluster has run.
    RunningTime runningTime();

    /// Makes all later timestamps greater than this one. It cannot be undone, and expires locks and leases as a step of the clocks does.
    void advancePast(Timestamp time);

    /// Milliseconds ahead of the cluster's wall time; negative if behind.
    ///
    /// @param oracleMillis null unless the node leads the oracle
    record Offsets(long clockMillis, @Nullable Long oracleMillis) {
        /// Well above what a change of leader usually adds.
        public static final long ORACLE_MILLIS_MAX = 60_000;

        /// The faults that make the cluster degraded.
        public List<String> problems() {
            return oracleMillis == null || Math.abs(oracleMillis) <= ORACLE_MILLIS_MAX
                    ? List.of()
                    : List.of(
                            "the timestamp oracle is %s s %s the clocks"
                                    .formatted(
                                            Math.abs(oracleMillis) / 1_000,
                                            oracleMillis > 0 ? "ahead of" : "behind"));
        }
    }
}
