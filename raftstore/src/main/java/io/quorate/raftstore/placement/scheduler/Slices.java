package io.quorate.raftstore.placement.scheduler;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.internal.Colocation;
import io.quorate.raftstore.internal.PlacementRules;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Derives the slices of co-location groups from the regions' boundaries, and ties each slice's regions to one of them.
///
/// Slices are not stored. A value is a cut if at least half of the members have a region boundary there. So a cut survives a new
/// index or a rewritten table, and one that fails halfway either counts or leaves ordinary boundaries.
///
/// The *lead* region carries the load and the weight of the whole slice, so the other rules of placement move a slice as they move
/// a region. The *followers* then get the lead's voters and leader. A region with keys of several slices follows none.
final class Slices {
    /// A slice of so many full regions is cut, if there are nodes to spread it over.
    private static final int REGIONS_PER_SLICE = 8;

    /// A slice of so many times that size, which is a single value or has yet to be cut, is placed region by region.
    private static final int UNTIED_FACTOR = 4;

    final List<Slice> all = new ArrayList<>();

    private final Plan plan;

    /// The groups that hold keys, in key order.
    private final List<PlannedGroup> regions = new ArrayList<>();

    Slices(Plan plan, PlacementRules rules) {
        this.plan = plan;
        if (rules.colocations().isEmpty()) {
            return;
        }
        plan.groups.stream().filter(group -> group.report.keys() != null).forEach(regions::add);
        regions.sort(Comparator.comparing(region -> region.keys().start()));
        rules.colocations().forEach(this::derive);
        for (PlannedGroup region : regions) {
            region.parts.sort(Comparator.comparing(part -> part.keys().start()));
            assignSamples(region);
        }
        for (Slice slice : all) {
            tie(slice);
            PlannedGroup reference = slice.reference();
            slice.isTogether =
                    slice.regions.stream()
                            .allMatch(each ->
                                    each.leader == reference.leader
                                            && each.voters.containsAll(reference.voters));
        }
    }

    /// The size from which a slice is cut.
    long bytesMax() {
        return Math.min(plan.limits().regionBytesMax(), Long.MAX_VALUE / 64) * REGIONS_PER_SLICE;
    }

    /// Whether a slice could get nodes of its own. A node that is away for a while counts, or large slices would come and go with it.
    boolean hasSpareNodes(Slice slice) {
        PlannedGroup reference = slice.reference();
        return plan.staying.stream().filter(node -> reference.distanceTo(node) == 0).count()
                > reference.wantedVoters;
    }

    /// Whether a value is a cut if so many members have a boundary there.
    static boolean isCut(int boundaries, Colocation colocation) {
        return 2 * boundaries >= colocation.members().size();
    }

    /// While a region is missing from the reports, as in an election or a split, the cuts are unknown. The group's regions are
    /// then only repaired.
    private void derive(Colocation colocation) {
        List<KeySpan> members = colocation.members();
        List<List<PlannedGroup>> byMember = members.stream().map(this::regionsOf).toList();
        for (int member = 0; member < members.size(); member++) {
            if (!covers(byMember.get(member), members.get(member))) {
                byMember.forEach(each -> each.forEach(region -> region.isHeld = true));
                return;
            }
        }
        List<ByteSlice> cuts = cutsOf(colocation, byMember);
        for (int i = 0; i <= cuts.size(); i++) {
            Slice slice = new Slice(colocation, i == 0 ? null : cuts.get(i - 1), cuts.size() + 1);
            for (int member = 0; member < members.size(); member++) {
                addParts(slice, member, i == cuts.size() ? null : cuts.get(i));
            }
            if (!slice.regions.isEmpty()) {
                all.add(slice);
            }
        }
    }

    private List<PlannedGroup> regionsOf(KeySpan keys) {
        return PlacementRules.overlapping(regions, PlannedGroup::keys, keys);
    }

    private static boolean covers(List<PlannedGroup> regions, KeySpan member) {
        if (regions.isEmpty() || regions.getFirst().keys().start().compareTo(member.start()) > 0) {
            return false;
        }
        for (int i = 1; i < regions.size(); i++) {
            if (!regions.get(i).keys().start().equals(regions.get(i - 1).keys().end())) {
                return false;
            }
        }
        ByteSlice end = regions.getLast().keys().end();
        return end == null || !member.endsAfter(end);
    }

    private static List<ByteSlice> cutsOf(
            Colocation colocation, List<List<PlannedGroup>> byMember) {
        Map<ByteSlice, Integer> counts = new TreeMap<>();
        for (int member = 0; member < byMember.size(); member++) {
            List<PlannedGroup> regions = byMember.get(member);
            for (PlannedGroup region : regions.subList(1, regions.size())) {
                ByteSlice boundary = region.keys().start();
                ByteSlice value = colocation.valueOf(member, boundary);
                if (value != null && colocation.keyOf(member, value).equals(boundary)) {
                    counts.merge(value, 1, Integer::sum);
                }
            }
        }
        counts.values().removeIf(count -> !isCut(count, colocation));
        return List.copyOf(counts.keySet());
    }

    private void addParts(Slice slice, int member, @Nullable ByteSlice to) {
        KeySpan whole = slice.colocation.members().get(member);
        ByteSlice start =
                slice.from == null ? whole.start() : slice.colocation.keyOf(member, slice.from);
        ByteSlice end =
                to == null
                        ? Check.present(whole.end(), "a member has an end")
                        : slice.colocation.keyOf(member, to);
        if (start.compareTo(end) >= 0) {
            return;
        }
        for (PlannedGroup region : regionsOf(new KeySpan(start, end))) {
            KeySpan held = region.keys();
            KeySpan keys =
                    new KeySpan(
                            held.start().compareTo(start) > 0 ? held.start() : start,
                            held.endsAfter(end) ? end : held.end());
            region.addPart(new Slice.Part(slice, member, keys));
            slice.regions.add(region);
            if (end.equals(held.end()) && region.report.mergePartner() == null) {
                slice.keptBoundaries++;
            }
        }
    }

    private static void assignSamples(PlannedGroup region) {
        int count = region.parts.isEmpty() ? 0 : region.sampledKeys.size();
        for (int i = 0; i < count; i++) {
            ByteSlice key = region.sampledKeys.get(i);
            KeySpan point = new KeySpan(key, key.successor());
            for (Slice.Part part :
                    PlacementRules.overlapping(region.parts, Slice.Part::keys, point)) {
                ByteSlice value = part.slice().colocation.valueOf(part.member(), key);
                if (value != null) {
                    double load = (double) region.load / count;
                    part.slice()
                            .samples
                            .add(new Slice.Sample(value, region.leader, load, (double) i / count));
                }
            }
        }
    }

    /// A region that was placed by hand is the lead. One that was placed on another node, or has other needs, follows none.
    /// No region follows another out of its zones, or onto a node that is short of space, if it can be the other way round.
    private void tie(Slice slice) {
        List<PlannedGroup> own =
                slice.regions.stream().filter(each -> each.isExclusive() && !each.isHeld).toList();
        if (own.isEmpty() || (hasSpareNodes(slice) && slice.bytes() > UNTIED_FACTOR * bytesMax())) {
            return;
        }
        PlannedGroup lead =
                own.stream()
                        .min(
                                Comparator.<PlannedGroup, Boolean>comparing(
                                                each -> each.pinned == null)
                                        .thenComparingInt(each -> each.wantedVoters)
                                        .thenComparingInt(PlannedGroup::misplacement)
                                        .thenComparingLong(Slices::votersShortOfSpace))
                        .orElseThrow();
        slice.lead = lead;
        for (PlannedGroup region : own) {
            if (region != lead
                    && (region.pinned == null || region.pinned == lead.pinned)
                    && region.hasReplicaZonesOf(lead)
                    && region.wantedVoters >= lead.wantedVoters) {
                lead.addFollower(region);
            }
        }
    }

    private static long votersShortOfSpace(PlannedGroup region) {
        return region.voters.stream().filter(node -> node.isLive && !node.hasSpareRoom).count();
    }
}
