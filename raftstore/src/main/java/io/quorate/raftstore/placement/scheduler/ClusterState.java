package io.quorate.raftstore.placement.scheduler;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.api.PlacementConfig;
import io.quorate.raftstore.internal.PlacedRegions;
import io.quorate.raftstore.internal.PlacementRules;
import io.quorate.raftstore.placement.report.GroupReport;
import io.quorate.raftstore.placement.report.Roster;
import io.quorate.raftstore.placement.report.StoreReport;
import java.util.ArrayList;
import java.util.Comparator;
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
