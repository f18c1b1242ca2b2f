package io.quorate.raftstore.internal;

import io.quorate.common.codec.Added;
import io.quorate.common.codec.OneByte;
import io.quorate.raftstore.api.NodeStatus;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A member as an operator needs to see it. Placement goes by heartbeats alone, which a node answers before it serves.
///
/// @param underReplicated the groups that it leads with too few voters that are up to date; null if it did not say
/// @param unavailable the groups of which it holds a replica and that no node leads with a majority. Each group counts for
///     one node only, so the figures can be summed. Null if it did not say, like `use` and `host`
/// @param led the groups that it leads; null if it did not say
/// @param unmetRules describes the groups that it leads and that break their placement rule
/// @param copy null unless it receives replicas or is being decommissioned
public record NodeHealth(
        NodeStatus status,
        State state,
        @Nullable Integer underReplicated,
        @Nullable Integer unavailable,
        @Nullable Use use,
        @Nullable Host host,
        @Nullable List<ReplicaSet> led,
        List<String> unmetRules,
        @Nullable CopyProgress copy) {
    /// The node's process and machine.
    ///
    /// @param release as `quorate --version` prints it
    /// @param connections of SQL clients
    /// @param memoryBytes resident
    /// @param memoryBytesMax of the machine or container
    public record Host(
            String release,
            int connections,
            long memoryBytes,
            long memoryBytesMax,
            long diskFreeBytes,
            @Added(1) boolean isCertificateExpired) {}

    /// Over the last five seconds.
    ///
    /// @param cpuPercent of the processors that the node may use, by its own process
    /// @param diskPercent of its capacity to read from disk or to apply log entries, whichever is greater
    public record Use(@OneByte int cpuPercent, @OneByte int diskPercent) {}

    /// The order is that of the bytes in messages.
    public enum State {
        /// Serves clients, and has caught up since it last started, lost data or was cut off.
        LIVE,
        /// Does not serve clients yet.
        STARTING,
        /// Serves clients, but some groups cannot count on its replicas yet.
        RECOVERING,
        STOPPING,
        UNREACHABLE,
        DEAD,
        /// Is not ready, and waits for its clients to leave or hands over its leaders.
        DRAINING,
        /// Has no clients, and has handed over what it could. It still replicates.
        DRAINED,
        /// Answers, but its disk has stalled. It ends if that lasts.
        STALLED;

        public boolean isAnswering() {
            return this != UNREACHABLE && this != DEAD;
        }

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// What heartbeats alone say of a node.
    public static NodeHealth of(NodeStatus status) {
        State state =
                switch (status.liveness()) {
                    case LIVE -> State.LIVE;
                    case UNREACHABLE -> State.UNREACHABLE;
                    case DEAD -> State.DEAD;
                };
        return new NodeHealth(status, state, null, null, null, null, null, List.of(), null);
    }
}
