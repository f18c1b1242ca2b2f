package io.quorate.tests.sim.slices;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.internal.Colocation;
import io.quorate.raftstore.internal.PlacementRules;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionLocation;
import io.quorate.tests.sim.Cluster;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Where the keys of a cluster's first co-location group are at one moment, as the regions' leaders see it.
public final class GroupLayout {
    /// Stands for the values below the first boundary.
    private static final ByteSlice LEAST = ByteSlice.EMPTY;

    private final Colocation group;

    /// By their first keys.
    private final NavigableMap<ByteSlice, RegionLocation> regions;

    /// The values at which a region of any member begins.
    private final SortedSet<ByteSlice> values = new TreeSet<>(Set.of(LEAST));

    private GroupLayout(Colocation group, NavigableMap<ByteSlice, RegionLocation> regions) {
        this.group = group;
        this.regions = regions;
        for (ByteSlice start : regions.keySet()) {
            for (int member = 0; member < group.members().size(); member++) {
                ByteSlice value = group.valueOf(member, start);
                if (value != null) {
                    values.add(value);
                }
            }
        }
    }

    /// Null unless there is a group, and every key has exactly one leader.
    public static @Nullable GroupLayout of(Cluster cluster) {
        Colocation group = groupOf(cluster);
        NavigableMap<ByteSlice, RegionLocation> regions = new TreeMap<>();
        for (Cluster.Node node : cluster.running()) {
            for (RegionLocation each : cluster.regionsOf(node.id()).locate(KeyRange.ALL)) {
                if (node.id().equals(each.leader())
                        && regions.put(each.region().range().start(), each) != null) {
                    return null;
                }
            }
        }
        ByteSlice end = ByteSlice.EMPTY;
        for (Map.Entry<ByteSlice, RegionLocation> region : regions.entrySet()) {
            if (!region.getKey().equals(end)) {
                return null;
            }
            end = region.getValue().region().range().end();
        }
        return group == null || end != null ? null : new GroupLayout(group, regions);
    }

    /// The first group that a running node knows of.
    public static @Nullable Colocation groupOf(Cluster cluster) {
        for (Cluster.Node node : cluster.running()) {
            PlacementRules rules = node.raft().regionPlacement().rules();
            if (rules != null && !rules.colocations().isEmpty()) {
                return rules.colocations().getFirst();
            }
        }
        return null;
    }

    /// Of the whole cluster.
    public int regionCount() {
        return regions.size();
    }

    /// The values at which every member has a boundary.
    public List<ByteSlice> cuts() {
        return values.stream()
                .filter(value -> !value.equals(LEAST) && regions.keySet().containsAll(keys(value)))
                .toList();
    }

    /// The nodes that lead any keys of the group.
    public Set<NodeId> leaders() {
        Set<NodeId> leaders = new TreeSet<>();
        values.forEach(value -> regionsOf(value).forEach(each -> leaders.add(leaderOf(each))));
        return leaders;
    }

    /// Whether each value has one leader and the same replicas in all members.
    public boolean isTogether() {
        return ifUniform(values, GroupLayout::leaderOf).size() == values.size()
                && ifUniform(values, GroupLayout::replicasOf).size() == values.size();
    }

    /// By the least value of each slice that has one leader.
    Map<ByteSlice, NodeId> sliceLeaders() {
        return ifUniform(sliceStarts(), GroupLayout::leaderOf);
    }

    /// By the least value of each slice whose regions have the same replicas.
    Map<ByteSlice, Set<NodeId>> sliceReplicas() {
        return ifUniform(sliceStarts(), GroupLayout::replicasOf);
    }

    List<ByteSlice> sliceStarts() {
        List<ByteSlice> starts = new ArrayList<>(cuts());
        starts.addFirst(LEAST);
        return starts;
    }

    /// A property of each value whose regions agree in it.
    private <T> Map<ByteSlice, T> ifUniform(
            Collection<ByteSlice> asked, Function<RegionLocation, T> property) {
        Map<ByteSlice, T> found = new TreeMap<>();
        for (ByteSlice value : asked) {
            List<T> distinct = regionsOf(value).stream().map(property).distinct().toList();
            if (distinct.size() == 1) {
                found.put(value, distinct.getFirst());
            }
        }
        return found;
    }

    private static Set<NodeId> replicasOf(RegionLocation region) {
        return Set.copyOf(region.region().replicas());
    }

    private static NodeId leaderOf(RegionLocation region) {
        return Check.present(region.leader(), "only leaders are asked");
    }

    private List<RegionLocation> regionsOf(ByteSlice value) {
        return keys(value).stream().map(key -> regions.floorEntry(key).getValue()).toList();
    }

    private List<ByteSlice> keys(ByteSlice value) {
        return value.equals(LEAST)
                ? group.members().stream().map(KeySpan::start).toList()
                : IntStream.range(0, group.members().size())
                        .mapToObj(member -> group.keyOf(member, value))
                        .toList();
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        regions.forEach((start, each) ->
                text.append(
                        "%n%s: %s of %s"
                                .formatted(start, each.leader(), each.region().replicas())));
        return text.toString();
    }
}
