package io.quorate.raftstore.placement.scheduler;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The nodes that can take a new replica, by zone and emptiest first. A choice costs O(zones), whatever the number of
/// nodes.
final class Targets {
    private static final Comparator<StoreTally> EMPTIEST_FIRST =
            Comparator.<StoreTally>comparingLong(node -> node.weight)
                    .thenComparing(node -> node.id);

    private final int incomingMax;
    private final TreeMap<String, Zone> zones = new TreeMap<>();
    private final List<StoreTally> away = new ArrayList<>();

    private static final class Zone {
        private final String name;
        private int usable;

        /// The usable nodes that are below the limit of incoming replicas, apart from those in `shortOfSpace`.
        private final TreeSet<StoreTally> open = new TreeSet<>(EMPTIEST_FIRST);

        private final TreeSet<StoreTally> shortOfSpace = new TreeSet<>(EMPTIEST_FIRST);

        Zone(String name) {
            this.name = name;
        }

        TreeSet<StoreTally> setOf(StoreTally node) {
            return node.hasSpareRoom ? open : shortOfSpace;
        }
    }

    /// @param nodes those that are not leaving
    Targets(Collection<StoreTally> nodes, int incomingMax) {
        this.incomingMax = incomingMax;
        for (StoreTally node : nodes) {
            if (node.isUsable) {
                zones.computeIfAbsent(node.zone, Zone::new).usable++;
                offer(node);
            } else if (node.isAway) {
                away.add(node);
            }
        }
    }

    int zoneCount() {
        return zones.size();
    }

    boolean isOpen(StoreTally node) {
        return node.isUsable && node.incoming < incomingMax;
    }

    /// Changes a node's counts, by which it is ordered here.
    void adjust(StoreTally node, long weight, int incoming) {
        Zone zone = zones.get(node.zone);
        if (zone != null) {
            zone.setOf(node).remove(node);
        }
        node.weight += weight;
        node.incoming += incoming;
        offer(node);
    }

    /// The least weight of any open node with spare room.
    long weightMin() {
        long least = Long.MAX_VALUE;
        for (Zone zone : zones.values()) {
            least = zone.open.isEmpty() ? least : Math.min(least, zone.open.first().weight);
        }
        return least;
    }

    /// Returns the emptiest node in those zones of the group's rule that spread the group best, or
    /// null if there is none or all are busy. A group that [may leave][PlannedGroup#mayLeaveZones]
    /// its zones gets the nearest other node, unless a nearer one is expected back.
    ///
    /// @param leaving the voter that the new one replaces
    /// @param isNeeded whether a node that is short of space will do
    @Nullable StoreTally choose(
            PlannedGroup group, @Nullable StoreTally leaving, boolean isNeeded) {
        int distanceMin = Integer.MAX_VALUE;
        long crowdingMin = Long.MAX_VALUE;
        StoreTally best = null;
        for (Zone zone : zones.values()) {
            int distance = group.rule.distanceTo(zone.name);
            long crowding = group.crowdingIn(zone.name, leaving);
            int order =
                    distance != distanceMin
                            ? Integer.compare(distance, distanceMin)
                            : Long.compare(crowding, crowdingMin);
            if (order > 0 || !group.mayBeCopiedTo(zone.name) || !hasOutsider(zone, group)) {
                continue;
            }
            StoreTally node = firstOutsider(zone.open, group);
            if (node == null && isNeeded) {
                node = firstOutsider(zone.shortOfSpace, group);
            }
            if (order < 0 || best == null || (node != null && isBetter(node, best))) {
                best = node;
            }
            distanceMin = distance;
            crowdingMin = crowding;
        }
        return isNearerNodeAway(group, distanceMin) ? null : best;
    }

    private boolean isNearerNodeAway(PlannedGroup group, int distance) {
        return distance > 0
                && away.stream()
                        .anyMatch(node ->
                                !group.voters.contains(node) && group.distanceTo(node) < distance);
    }

    private static boolean isBetter(StoreTally node, StoreTally other) {
        return node.hasSpareRoom == other.hasSpareRoom
                ? EMPTIEST_FIRST.compare(node, other) < 0
                : node.hasSpareRoom;
    }

    private void offer(StoreTally node) {
        Zone zone = zones.get(node.zone);
        if (zone != null && isOpen(node)) {
            zone.setOf(node).add(node);
        }
    }

    private static boolean hasOutsider(Zone zone, PlannedGroup group) {
        int inside = 0;
        for (StoreTally voter : group.voters) {
            inside += voter.isUsable && voter.zone.equals(zone.name) ? 1 : 0;
        }
        return zone.usable > inside;
    }

    private static @Nullable StoreTally firstOutsider(
            TreeSet<StoreTally> nodes, PlannedGroup group) {
        for (StoreTally node : nodes) {
            if (!group.contains(node)) {
                return node;
            }
        }
        return null;
    }
}
