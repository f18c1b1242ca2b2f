package io.quorate.raftstore.placement.scheduler;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.internal.PlacementRule;
import io.quorate.raftstore.internal.PlacementRules;
import io.quorate.raftstore.placement.scheduler.Operator.Reason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Gives each group the zones of its [PlacementRule], splits regions whose keys have different ones, and moves leaders into their zones.
///
/// A preferred zone without a node that may lead counts as no preference, so its leaders are placed like any others until it is back.
/// A group whose proper zones are in doubt is confined to those that it is in, since a copy elsewhere cannot be taken back.
final class Zoning {
    /// The home first, so that leaders stay together, and nodes that are short of capacity last.
    private static final Comparator<StoreTally> BEST_FIRST =
            Comparator.comparing(StoreTally::isShort)
                    .thenComparing(node -> !node.isHome)
                    .thenComparingInt(node -> -node.leaders)
                    .thenComparing(node -> node.id);

    private final Plan plan;
    private final PlacementRules rules;
    private final Map<PlacementRule, PlacementRule> attainable = new HashMap<>();
    private final Map<PlannedGroup, SortedSet<ByteSlice>> borders = new LinkedHashMap<>();

    /// Sets each group's [rule][PlannedGroup#rule], and drops the pins that contradict it.
    ///
    /// @param known null while the rules are unknown
    Zoning(Plan plan, @Nullable PlacementRules known) {
        this.plan = plan;
        rules = Objects.requireNonNullElse(known, PlacementRules.NONE);
        if (known == null) {
            plan.groups.forEach(group -> confineToPresentZones(group, null));
        } else if (rules.hasZones()) {
            plan.groups.forEach(this::read);
        }
        for (PlannedGroup group : plan.groups) {
            if (group.pinned != null && group.distanceTo(group.pinned) > 0) {
                group.pinned = null;
            }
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
        PlacementRule wanted = keys == null ? rules.cluster() : rules.ruleAt(keys.start());
        group.rule = attainable(wanted);
        boolean awaitsSplit = keys != null && findBorders(group, keys);
        if (awaitsSplit || (keys != null && group.bytes > 0 && rules.isVacant(keys))) {
            confineToPresentZones(group, wanted.leaderZone());
            group.mayLeaveZones = !awaitsSplit;
            group.wantedVoters =
                    Math.min(group.wantedVoters, Math.max(plan.votersMin(), group.voters.size()));
        } else {
            group.isAwaited = keys != null && group.bytes == 0 && rules.isClaimed(keys);
        }
    }

    /// Notes where a region has to be split. Returns whether it has to, and some of its keys are confined.
    private boolean findBorders(PlannedGroup group, KeySpan keys) {
        SortedSet<ByteSlice> changes = new TreeSet<>();
        PlacementRule previous = group.rule;
        boolean isConfined = previous.isConfined();
        for (Map.Entry<ByteSlice, PlacementRule> border : rules.bordersIn(keys).entrySet()) {
            PlacementRule next = attainable(border.getValue());
            if (!next.equals(previous)) {
                changes.add(border.getKey());
            }
            isConfined |= next.isConfined();
            previous = next;
        }
        if (!changes.isEmpty()) {
            borders.put(group, changes);
        }
        return isConfined && !changes.isEmpty();
    }

    private void confineToPresentZones(PlannedGroup group, @Nullable String leaderZone) {
        List<String> present =
                Stream.concat(group.voters.stream(), Stream.ofNullable(group.learner))
                        .map(node -> node.zone)
                        .toList();
        group.rule = attainable(new PlacementRule(0, present, leaderZone));
    }

    /// Returns a rule's [locality][PlacementRule#locality], with the cluster's preferred zone or none if its own cannot lead.
    private PlacementRule attainable(PlacementRule rule) {
        return attainable.computeIfAbsent(rule.locality(), this::withAvailableLeaderZone);
    }

    private PlacementRule withAvailableLeaderZone(PlacementRule rule) {
        return Stream.of(rule, rule.withLeaderZone(rules.cluster().leaderZone()))
                .filter(this::canBeLedAsPreferred)
                .findFirst()
                .orElse(rule.withLeaderZone(null));
    }

    private boolean canBeLedAsPreferred(PlacementRule rule) {
        return plan.usable.stream()
                .anyMatch(
                        node -> node.mayLead && rule.prefers(node.zone) && rule.admits(node.zone));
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
