package io.quorate.raftstore.placement.report;

import io.quorate.common.codec.Fixed;
import io.quorate.raftstore.api.ClusterMap;
import org.jspecify.annotations.Nullable;

/// A heartbeat between two stores, or its answer. It also spreads the cluster map.
///
/// @param revision of the sender's map
/// @param map the sender's map if the receiver's is older
public record Greeting(Stats stats, long revision, @Nullable ClusterMap map) {
    /// @param load as [io.quorate.raftstore.api.NodeStatus#load]
    /// @param hasRoom whether the disk has room beyond its reserve
    /// @param hasSpareRoom whether it has enough free space to be given replicas for balance alone
    /// @param isStopping whether the node is handing over its leaders to stop
    /// @param reportStamp changes when the node's [StoreReport] does, apart from its loads
    /// @param usage null until it is measured
    /// @param isExhausted whether the disk's reserve is used up too; sent only with a usage
    public record Stats(
            int replicas,
            int leaders,
            long load,
            boolean votesInOracle,
            boolean hasRoom,
            boolean hasSpareRoom,
            boolean isStopping,
            @Fixed long reportStamp,
            @Nullable Usage usage,
            boolean isExhausted) {
        public static final Stats EMPTY =
                new Stats(0, 0, 0, false, true, true, false, 0, null, false);

        /// With what may have changed since the counts were taken.
        public Stats asOfNow(boolean hasRoomNow, boolean isExhaustedNow, boolean isStoppingNow) {
            return new Stats(
                    replicas,
                    leaders,
                    load,
                    votesInOracle,
                    hasRoomNow,
                    hasSpareRoom,
                    isStoppingNow,
                    reportStamp,
                    usage,
                    isExhaustedNow);
        }
    }
}
