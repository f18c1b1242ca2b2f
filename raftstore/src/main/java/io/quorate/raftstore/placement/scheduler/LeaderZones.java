package io.quorate.raftstore.placement.scheduler;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.internal.PlacementRules;
import io.quorate.raftstore.placement.scheduler.Operator.Reason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Moves leaders into their preferred zones, and splits regions whose keys prefer different ones. A zone without a node that may lead
/// counts as no preference, so its leaders are placed like any others until it is back.
final class LeaderZones {
    /// The home first, so that leaders stay together, and nodes that are short of capacity last.
    private static final Comparator<StoreTally> BEST_FIRST =
            Comparator.comparing(StoreTally::isShort)
                    .thenComparing(node -> !node.isHome)
                    .thenComparingInt(node -> -node.leaders)
                    .thenComparing(node -> node.id);

    private final Plan plan;
    private final PlacementRules rules;
    private final Set<String> available = new HashSet<>();
    private final Map<PlannedGroup, SortedSet<ByteSlice>> borders = new LinkedHashMap<>();

    /// Sets each group's [zone][PlannedGroup#zone].
    LeaderZones(Plan plan, PlacementRules rules) {
        this.plan = plan;
        this.rules = rules;
        plan.usable.stream().filter(node -> node.mayLead).forEach(node -> available.add(node.zone));
        if (rules.clusterZone() != null || !rules.zones().isEmpty()) {
            plan.groups.forEach(this::read);
        }
    }

    void plan() {
        borders.forEach((group, keys) -> {
            if (!group.isBusy) {
                plan.split(group, keys);
            }
        });
        for (PlannedGroup group : plan.groups) {
            if (!group.isBusy
                    && group.isIndependent()
                    && group.pinned == null
                    && !group.mayBeLedBy(group.leader)) {
                move(group);
            }
        }
    }

    private void read(PlannedGroup group) {
        KeySpan keys = group.report.keys();
        String fallback = ifAvailable(rules.clusterZone(), null);
        group.zone = fallback;
        if (keys == null) {
            return;
        }
        SortedSet<ByteSlice> changes = new TreeSet<>();
        String zone = fallback;
        ByteSlice end = keys.start();
        for (PlacementRules.ZoneRule rule : rules.zonesOf(keys)) {
            ByteSlice start = rule.keys().start();
            String next = ifAvailable(rule.zone(), fallback);
            if (start.compareTo(keys.start()) <= 0) {
                group.zone = next;
            } else {
                if (end != null && !end.equals(start) && !Objects.equals(zone, fallback)) {
                    changes.add(end);
                    zone = fallback;
                }
                if (!Objects.equals(zone, next)) {
                    changes.add(start);
                }
            }
            zone = next;
            end = rule.keys().end();
        }
        if (end != null && keys.endsAfter(end) && !Objects.equals(zone, fallback)) {
            changes.add(end);
        }
        if (!changes.isEmpty()) {
            borders.put(group, changes);
        }
    }

    private @Nullable String ifAvailable(@Nullable String zone, @Nullable String otherwise) {
        return zone != null && available.contains(zone) ? zone : otherwise;
    }

    /// A voter that has just returned leads once it is steady. Without a voter in the zone, a replica moves there first.
    private void move(PlannedGroup group) {
        List<StoreTally> voters = inZone(group, group.voters);
        if (!voters.isEmpty()) {
            voters.stream()
                    .filter(node -> node.isSteady && group.isReadyOn(node))
                    .min(BEST_FIRST)
                    .ifPresent(node -> plan.transfer(group, node, Reason.ZONE));
        } else if (group.isHealthy() && group.anchor == null && plan.canFill(group)) {
            inZone(group, plan.usable).stream()
                    .filter(node -> node.hasSpareRoom && plan.targets.isOpen(node))
                    .filter(node -> !group.contains(node))
                    .min(Comparator.comparingLong(group::weightOf))
                    .ifPresent(node -> plan.addLearner(group, node, group.leaverFor(node)));
        }
    }

    private static List<StoreTally> inZone(PlannedGroup group, List<StoreTally> nodes) {
        List<StoreTally> found = new ArrayList<>(nodes);
        found.removeIf(node -> !node.mayLead || !group.mayBeLedBy(node));
        return found;
    }
}
