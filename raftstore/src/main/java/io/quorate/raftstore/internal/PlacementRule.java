package io.quorate.raftstore.internal;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.NodeRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How many replicas some keys have, where those are, and where they are led.
///
/// @param replicas 0 for [io.quorate.raftstore.api.PlacementConfig#replicas], which is also the least; or [#PRESENT_REPLICAS]
/// @param replicaZones the zones that may hold the replicas, with those [inside][ZonePaths] them; sorted, and empty for all
/// @param leaderZone the preferred zone of the leaders; null for none
/// @param hasLevels whether spreading and the preferred zone read zones as paths; otherwise a slash is part of a plain name
public record PlacementRule(
        int replicas, List<String> replicaZones, @Nullable String leaderZone, boolean hasLevels) {
    public static final PlacementRule DEFAULT = new PlacementRule(0, List.of(), null);

    /// Stands for as many replicas as a group has, while the wanted number is unknown.
    public static final int PRESENT_REPLICAS = -1;

    public PlacementRule {
        replicaZones = replicaZones.stream().distinct().sorted().toList();
    }

    public PlacementRule(int replicas, List<String> replicaZones, @Nullable String leaderZone) {
        this(replicas, replicaZones, leaderZone, false);
    }

    public PlacementRule withReplicas(int count) {
        return count == replicas
                ? this
                : new PlacementRule(count, replicaZones, leaderZone, hasLevels);
    }

    public PlacementRule withLeaderZone(@Nullable String zone) {
        return new PlacementRule(replicas, replicaZones, zone, hasLevels);
    }

    PlacementRule withLevels() {
        return new PlacementRule(replicas, replicaZones, leaderZone, true);
    }

    /// Whether the rule keeps replicas out of some zones.
    public boolean isConfined() {
        return !replicaZones.isEmpty();
    }

    /// Returns the part of the rule in which keys must agree to share a region. A region gets the most replicas that any of its keys
    /// ask for, which matters only where the additional ones might not fit into the zones.
    public PlacementRule locality() {
        return isConfined() ? this : withReplicas(0);
    }

    /// Whether a node in this zone may hold a replica.
    public boolean admits(String zone) {
        return distanceTo(zone) == 0;
    }

    /// Whether the rule has a preferred zone, and this zone lies in it.
    public boolean prefers(String zone) {
        return leaderZone != null
                && (hasLevels ? ZonePaths.contains(leaderZone, zone) : leaderZone.equals(zone));
    }

    /// Returns how much replicas in two zones [crowd][ZonePaths#crowding] each other.
    public long crowding(String one, String other) {
        return hasLevels || one.equals(other) ? ZonePaths.crowding(one, other) : 0;
    }

    /// Returns 0 for a zone that may hold replicas. Any other is the farther, the fewer levels it shares with one that may.
    public int distanceTo(String zone) {
        int least = isConfined() ? ZonePaths.LEVELS_MAX : 0;
        for (String allowed : replicaZones) {
            if (ZonePaths.contains(allowed, zone)) {
                return 0;
            }
            least = Math.min(least, ZonePaths.LEVELS_MAX - ZonePaths.sharedLevels(allowed, zone));
        }
        return least;
    }

    /// Describes how a group with these replicas breaks the rule, as in `has 4 of 5 replicas`; null if it does not. The preferred
    /// zone is only a preference, and does not count.
    public @Nullable String violationBy(List<NodeId> holders, ClusterMap map) {
        for (NodeId holder : holders) {
            NodeRecord node = map.nodes().get(holder);
            if (node != null && !admits(node.zone())) {
                return "has a replica on node %d, outside \"%s\""
                        .formatted(holder.value(), String.join(",", replicaZones));
            }
        }
        return holders.size() < replicas
                ? "has %d of %d replicas".formatted(holders.size(), replicas)
                : null;
    }
}
