package io.quorate.raftstore.placement.scheduler;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.raftstore.internal.PlacedRegions;
import io.quorate.raftstore.internal.PlacementRule;
import io.quorate.raftstore.internal.PlacementRules;
import io.quorate.raftstore.placement.report.GroupReport;
import io.quorate.raftstore.placement.report.Roster;
import io.quorate.raftstore.placement.report.StoreReport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Everything that the [Scheduler] decides by.
///
/// @param overdue the nodes that have been stopping for as long as makes a silent node dead; no repair waits for them
/// @param reports of the nodes that answered
/// @param rules null while they are unknown; then groups keep their size and zones, and nothing moves for capacity or balance
/// @param goal null if leaders stay where they are
/// @param maySpread whether leaders may be moved for capacity in this round
/// @param isBalanced whether spreading has come to rest although nodes are still short of capacity
public record ClusterState(
        Roster roster,
        Set<NodeId> overdue,
        List<StoreReport> reports,
        PlacementConfig config,
        @Nullable PlacementRules rules,
        PlacedRegions.Limits limits,
        Home.@Nullable Goal goal,
        boolean maySpread,
        boolean isBalanced) {

    private static final long SMALL_BYTES_MAX = 1 << 20;

    /// Selects the operators that a writer of new storage may be waiting for: those of regions that
    /// have to be split between zones, and of small ones with a replica outside their zones.
    public List<Operator> awaitedAmong(List<Operator> operators) {
        if (rules == null || operators.isEmpty() || !rules.hasZones()) {
            return List.of();
        }
        Set<GroupId> awaited = new HashSet<>();
        for (StoreReport report : reports) {
            for (int i = 0; i < report.led().size(); i++) {
                GroupReport group = report.led().get(i);
                if (isAwaited(group, report.sizes().led().get(i).bytes(), rules)) {
                    awaited.add(group.id());
                }
            }
        }
        return operators.stream().filter(each -> awaited.contains(each.group())).toList();
    }

    private boolean isAwaited(GroupReport group, long bytes, PlacementRules known) {
        KeySpan keys = group.keys();
        if (keys == null) {
            return false;
        }
        PlacementRule rule = known.ruleAt(keys.start());
        return !known.haveZonesOf(keys, rule)
                || (bytes <= SMALL_BYTES_MAX
                        && group.members().all().stream()
                                .map(node -> roster.sightOf(node).record().zone())
                                .anyMatch(zone -> !rule.admits(zone)));
    }

    /// Whether every live node reported, so that counts of replicas and leaders can be compared.
    public boolean isComplete() {
        return reports.size()
                >= roster.nodes().values().stream().filter(Roster.Sight::isLive).count();
    }

    /// The decommissioning nodes that no group needs any more. Every key must have a leader that reported: a group
    /// without one may depend on the node.
    public List<NodeId> drained() {
        TreeSet<NodeId> drained = new TreeSet<>();
        roster.nodes()
                .forEach((id, node) -> {
                    if (node.record().state() == NodeRecord.State.DECOMMISSIONING) {
                        drained.add(id);
                    }
                });
        reports.forEach(report -> report.peers().forEach(drained::remove));
        return drained.isEmpty() || !coversAllKeys() ? List.of() : List.copyOf(drained);
    }

    private boolean coversAllKeys() {
        List<KeySpan> spans = new ArrayList<>();
        for (StoreReport report : reports) {
            for (GroupReport group : report.led()) {
                KeySpan keys = group.keys();
                if (keys != null) {
                    spans.add(keys);
                }
            }
        }
        spans.sort(Comparator.comparing(KeySpan::start));
        ByteSlice covered = ByteSlice.EMPTY;
        for (KeySpan span : spans) {
            ByteSlice end = span.end();
            if (span.start().compareTo(covered) > 0) {
                return false;
            }
            if (end == null) {
                return true;
            }
            covered = span.endsAfter(covered) ? end : covered;
        }
        return false;
    }
}
