package io.quorate.raftstore.placement.scheduler;

import io.quorate.raftstore.api.GroupId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Pairs the neighbours that want to merge, so that they get the same voters, and permits the merges of co-located regions.
final class MergePairs {
    private final Plan plan;
    private final List<PlannedGroup> permitted = new ArrayList<>();

    /// A group is in one pair at a time, so that no group follows an anchor that moves itself. Repairs and pins go first.
    MergePairs(Plan plan, Map<GroupId, PlannedGroup> byId) {
        this.plan = plan;
        List<PlannedGroup> targets =
                plan.groups.stream()
                        .filter(group -> group.report.mergePartner() != null)
                        .sorted(Comparator.comparing(group -> group.report.id()))
                        .toList();
        for (PlannedGroup target : targets) {
            PlannedGroup source = byId.get(target.report.mergePartner());
            if (source != null && !target.isHeld && !source.isHeld) {
                consider(target, source);
            }
        }
    }

    void permit() {
        for (PlannedGroup target : permitted) {
            GroupId partner = target.report.mergePartner();
            if (!target.isBusy && partner != null) {
                plan.permitMerge(target, partner);
            }
        }
    }

    /// A merge that joins slices needs them on one leader, with all their regions, or [SliceCuts] would split it again.
    private void consider(PlannedGroup target, PlannedGroup source) {
        List<Slice> slices =
                Stream.concat(target.parts.stream(), source.parts.stream())
                        .map(Slice.Part::slice)
                        .distinct()
                        .toList();
        boolean isInsideSlice =
                slices.size() == 1 && !target.parts.isEmpty() && !source.parts.isEmpty();
        if (!slices.isEmpty() && !isInsideSlice && target.leader.isShort()) {
            return;
        }
        boolean joinsSlices =
                !isInsideSlice && slices.stream().anyMatch(each -> each.regions.size() > 1);
        if (joinsSlices && !mayJoin(target, source, slices)) {
            return;
        }
        PlannedGroup partner = source.leadOrSelf();
        if (pair(target.leadOrSelf(), partner) && joinsSlices) {
            partner.takesAnchorsLeader = true;
            partner.belongsHome = false;
        }
        boolean isReady =
                !joinsSlices
                        || (source.leader == target.leader
                                && slices.stream().allMatch(each -> isOn(each, target.leader)));
        if (!slices.isEmpty()
                && isReady
                && target.isHealthy()
                && Set.copyOf(target.voters).equals(Set.copyOf(source.voters))) {
            permitted.add(target);
        }
    }

    /// The right slice changes its leader for a merge only if it is idle, or could be gathered.
    private boolean mayJoin(PlannedGroup target, PlannedGroup source, List<Slice> slices) {
        PlannedGroup partner = source.leadOrSelf();
        return (source.leader == target.leader || partner.load == 0 || partner.belongsHome)
                && !source.leader.isShort()
                && !leavesCut(target, source)
                && slices.stream().mapToLong(Slice::bytes).sum() <= plan.slices.bytesMax() / 2;
    }

    /// Whether the merged region would hold two slices that stay, and would be split again when one of them moves.
    private static boolean leavesCut(PlannedGroup target, PlannedGroup source) {
        if (target.parts.isEmpty() || source.parts.isEmpty()) {
            return false;
        }
        Slice.Part left = target.parts.getLast();
        Slice.Part right = source.parts.getFirst();
        if (left.slice() == right.slice()
                || (left.slice().siblings == 1 && right.slice().siblings == 1)) {
            return false;
        }
        boolean isAtCut =
                left.member() == right.member()
                        && left.slice().colocation.equals(right.slice().colocation);
        return !isAtCut || left.slice().keepsItsEnd();
    }

    private static boolean isOn(Slice slice, StoreTally leader) {
        return slice.siblings == 1
                ? slice.samples.isEmpty() || slice.reference().leader == leader
                : slice.isTogether && slice.reference().leader == leader;
    }

    private static boolean pair(PlannedGroup anchor, PlannedGroup partner) {
        boolean pairs =
                anchor != partner
                        && mayPair(anchor)
                        && mayPair(partner)
                        && partner.pinned == null
                        && partner.hasReplicaZonesOf(anchor)
                        && partner.voters.size() == anchor.voters.size();
        if (pairs) {
            partner.anchor = anchor;
            partner.isPaired = true;
            anchor.isPaired = true;
        }
        return pairs;
    }

    private static boolean mayPair(PlannedGroup group) {
        return !group.isPaired
                && group.misplacement() == 0
                && group.voters.stream().allMatch(node -> node.isUsable)
                && group.voters.size() == group.wantedVoters;
    }
}
