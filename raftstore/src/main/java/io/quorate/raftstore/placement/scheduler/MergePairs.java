package io.quorate.raftstore.placement.scheduler;

import io.quorate.raftstore.api.GroupId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;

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
            if (source == null || !mayMerge(target, source)) {
                continue;
            }
            pair(target.leadOrSelf(), source.leadOrSelf());
            if ((!target.parts.isEmpty() || !source.parts.isEmpty())
                    && Set.copyOf(target.voters).equals(Set.copyOf(source.voters))) {
                permitted.add(target);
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

    /// A boundary of a slice with several regions goes only if no rule of [SliceCuts] would bring it back.
    private boolean mayMerge(PlannedGroup target, PlannedGroup source) {
        if (target.isHeld || source.isHeld) {
            return false;
        }
        List<Slice> slices =
                List.of(target, source).stream()
                        .flatMap(region -> region.parts.stream())
                        .map(Slice.Part::slice)
                        .distinct()
                        .toList();
        boolean isInsideSlice =
                slices.size() == 1 && !target.parts.isEmpty() && !source.parts.isEmpty();
        if (isInsideSlice || slices.stream().allMatch(each -> each.regions.size() == 1)) {
            return isInsideSlice || slices.isEmpty() || !target.leader.isShort();
        }
        return target.leader == source.leader
                && !target.leader.isShort()
                && slices.stream().allMatch(each -> each.reference().leader == target.leader)
                && slices.stream().mapToLong(Slice::bytes).sum() <= plan.slices.bytesMax() / 2;
    }

    private static void pair(PlannedGroup anchor, PlannedGroup partner) {
        if (anchor != partner
                && mayPair(anchor)
                && mayPair(partner)
                && partner.pinned == null
                && partner.voters.size() == anchor.voters.size()) {
            partner.anchor = anchor;
            partner.isPaired = true;
            anchor.isPaired = true;
        }
    }

    private static boolean mayPair(PlannedGroup group) {
        return !group.isPaired && group.isHealthy() && group.voters.size() == group.wantedVoters;
    }
}
