package io.quorate.raftstore.internal;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.api.NodeStatus.Liveness;
import io.quorate.raftstore.api.PlacementConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// How many replicas some keys have, where those are, and where they are led.
///
/// @param replicas 0 for [io.quorate.raftstore.api.PlacementConfig#replicas], which is also the least
/// @param replicaZones the zones that may hold the replicas, with those [inside][ZonePaths] them; sorted, and empty for all
/// @param leaderZone the preferred zone of the leaders; null for none
public record PlacementRule(int replicas, List<String> replicaZones, @Nullable String leaderZone) {
    public static final PlacementRule DEFAULT = new PlacementRule(0, List.of(), null);

    public PlacementRule {
        replicaZones = replicaZones.stream().distinct().sorted().toList();
    }

    public PlacementRule withReplicas(int count) {
        return count == replicas ? this : new PlacementRule(count, replicaZones, leaderZone);
    }

    public PlacementRule withLeaderZone(@Nullable String zone) {
        return new PlacementRule(replicas, replicaZones, zone);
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
        return leaderZone != null && ZonePaths.contains(leaderZone, zone);
    }

    /// Whether every zone that another rule admits is admitted by this rule too.
    public boolean includes(PlacementRule other) {
        return !isConfined()
                || (other.isConfined() && other.replicaZones.stream().allMatch(this::admits));
    }

    /// Lists the active nodes that may hold a replica.
    public List<NodeId> admittedIn(ClusterMap map) {
        return map.nodes().values().stream()
                .filter(node -> node.state() == NodeRecord.State.ACTIVE && admits(node.zone()))
                .map(NodeRecord::id)
                .toList();
    }

    /// Returns how many nodes the rule needs. The default number of replicas shrinks with a
    /// cluster that has fewer nodes.
    public int nodesNeededIn(ClusterMap map) {
        int active = map.nodesIn(NodeRecord.State.ACTIVE).size();
        return Math.max(replicas, Math.min(PlacementConfig.STANDARD.replicas(), active));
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

    /// Describes how a group with these replicas breaks the rule, as in `has 4 of 5 replicas`, and
    /// whether its zones lack the nodes to mend that. Returns null if the group meets the rule. The
    /// preferred zone is only a preference, and does not count.
    public @Nullable String violationBy(
            List<NodeId> holders, ClusterMap map, Map<NodeId, Liveness> liveness) {
        List<String> faults = new ArrayList<>();
        String zones = String.join(",", replicaZones);
        List<NodeRecord> nodes =
                holders.stream().flatMap(id -> Stream.ofNullable(map.nodes().get(id))).toList();
        nodes.stream()
                .filter(node -> !admits(node.zone()))
                .findFirst()
                .ifPresent(node ->
                        faults.add(
                                "has a replica on node %d, outside \"%s\""
                                        .formatted(node.id().value(), zones)));
        if (faults.isEmpty() && holders.size() < replicas) {
            faults.add("has %d of %d replicas".formatted(holders.size(), replicas));
        }
        if (isConfined()) {
            long lasting =
                    nodes.stream()
                            .filter(node -> node.state() == NodeRecord.State.ACTIVE)
                            .filter(node -> liveness.get(node.id()) != Liveness.DEAD)
                            .filter(node -> admits(node.zone()))
                            .count();
            if (lasting < Math.max(replicas, PlacementConfig.STANDARD.replicas())) {
                int needed = nodesNeededIn(map);
                long live =
                        admittedIn(map).stream()
                                .filter(node -> liveness.get(node) == Liveness.LIVE)
                                .count();
                if (live < needed) {
                    faults.add(
                            "needs %d live nodes in \"%s\", which has %d"
                                    .formatted(needed, zones, live));
                }
            }
        }
        return faults.isEmpty() ? null : String.join(", and ", faults);
    }
}
