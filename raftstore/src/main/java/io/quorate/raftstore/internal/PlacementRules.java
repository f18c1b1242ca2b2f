package io.quorate.raftstore.internal;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.api.NodeStatus.Liveness;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Which keys stay together, and the [PlacementRule] of every key. Immutable, and compared by identity.
public final class PlacementRules {
    public static final PlacementRules NONE = of(List.of());

    private final List<Colocation> colocations;
    private final PlacementRule cluster;
    private final NavigableMap<ByteSlice, PlacementRule> borders = new TreeMap<>();
    private final List<KeySpan> vacant;
    private final List<KeySpan> claimed;
    private final List<PlacementRule> distinct;

    /// Of all groups, in key order.
    private final List<KeySpan> members = new ArrayList<>();

    /// @param colocations no two have a key in common
    /// @param cluster the rule of the keys before the first border. The oracle has its zones
    /// @param borders the keys at which the rule changes, each with the rule from there on
    /// @param vacant disjoint spans, in key order, whose data may have had another rule: that of a dropped table
    public PlacementRules(
            List<Colocation> colocations,
            PlacementRule cluster,
            Map<ByteSlice, PlacementRule> borders,
            List<KeySpan> vacant) {
        this(colocations, cluster, borders, vacant, List.of());
    }

    /// @param claimed disjoint spans, in key order, of new storage whose writer may be waiting for its placement
    public PlacementRules(
            List<Colocation> colocations,
            PlacementRule cluster,
            Map<ByteSlice, PlacementRule> borders,
            List<KeySpan> vacant,
            List<KeySpan> claimed) {
        this.claimed = List.copyOf(claimed);
        this.colocations = List.copyOf(colocations);
        this.cluster = cluster;
        this.vacant = List.copyOf(vacant);
        PlacementRule previous = cluster;
        for (Map.Entry<ByteSlice, PlacementRule> border : new TreeMap<>(borders).entrySet()) {
            if (!border.getValue().equals(previous)) {
                previous = border.getValue();
                this.borders.put(border.getKey(), previous);
            }
        }
        distinct =
                Stream.concat(Stream.of(cluster), this.borders.values().stream())
                        .distinct()
                        .toList();
        colocations.forEach(colocation -> members.addAll(colocation.members()));
        members.sort(Comparator.comparing(KeySpan::start));
    }

    /// Returns rules that only keep keys together.
    public static PlacementRules of(List<Colocation> colocations) {
        return new PlacementRules(colocations, PlacementRule.DEFAULT, Map.of(), List.of());
    }

    public List<Colocation> colocations() {
        return colocations;
    }

    public PlacementRule cluster() {
        return cluster;
    }

    /// Returns each rule that some key has, once.
    public List<PlacementRule> distinct() {
        return distinct;
    }

    /// Returns the most replicas that any rule asks for.
    public int replicasMax() {
        return distinct.stream().mapToInt(PlacementRule::replicas).max().orElseThrow();
    }

    public PlacementRule ruleAt(ByteSlice key) {
        Map.Entry<ByteSlice, PlacementRule> border = borders.floorEntry(key);
        return border == null ? cluster : border.getValue();
    }

    /// Returns the keys after the first of a span at which the rule changes, each with the rule from there on.
    public NavigableMap<ByteSlice, PlacementRule> bordersIn(KeySpan keys) {
        ByteSlice end = keys.end();
        return Collections.unmodifiableNavigableMap(
                end == null
                        ? borders.tailMap(keys.start(), false)
                        : borders.subMap(keys.start(), false, end, false));
    }

    /// Returns the rule of a group: the zones of its first key, and the most replicas that any of its keys ask for.
    ///
    /// @param keys null for the oracle, which every key needs
    public PlacementRule ruleOf(@Nullable KeySpan keys) {
        if (keys == null) {
            return cluster.withReplicas(replicasMax());
        }
        PlacementRule first = ruleAt(keys.start());
        int replicas = first.replicas();
        for (PlacementRule rule : bordersIn(keys).values()) {
            replicas = Math.max(replicas, rule.replicas());
        }
        return first.withReplicas(replicas);
    }

    /// Whether the rules of all these keys let a node in this zone hold a replica.
    public boolean admits(KeySpan keys, String zone) {
        return rulesOf(keys).allMatch(rule -> rule.admits(zone));
    }

    /// Whether the rules of all these keys have the `replicaZones` of another rule.
    public boolean haveZonesOf(KeySpan keys, PlacementRule other) {
        return rulesOf(keys).allMatch(rule -> rule.replicaZones().equals(other.replicaZones()));
    }

    /// Describes the first rule that a group with these replicas [breaks][PlacementRule#violationBy]; null if it meets all.
    ///
    /// @param keys null for the oracle
    /// @param counts selects the rules to check
    public @Nullable String violationBy(
            @Nullable KeySpan keys,
            List<NodeId> holders,
            ClusterMap map,
            Map<NodeId, Liveness> liveness,
            Predicate<PlacementRule> counts) {
        if (keys != null && isVacant(keys)) {
            return null;
        }
        return (keys == null ? Stream.of(ruleOf(null)) : rulesOf(keys))
                .filter(counts)
                .flatMap(rule -> Stream.ofNullable(rule.violationBy(holders, map, liveness)))
                .findFirst()
                .orElse(null);
    }

    private Stream<PlacementRule> rulesOf(KeySpan keys) {
        return Stream.concat(Stream.of(ruleAt(keys.start())), bordersIn(keys).values().stream());
    }

    /// Whether zones matter to the placement of any key.
    public boolean hasZones() {
        return !vacant.isEmpty()
                || distinct.stream()
                        .anyMatch(rule -> rule.isConfined() || rule.leaderZone() != null);
    }

    /// Whether all these keys lie in one vacant span.
    public boolean isVacant(KeySpan keys) {
        List<KeySpan> touched = overlapping(vacant, span -> span, keys);
        if (touched.size() != 1) {
            return false;
        }
        ByteSlice end = touched.getFirst().end();
        return touched.getFirst().start().compareTo(keys.start()) <= 0
                && (end == null || !keys.endsAfter(end));
    }

    /// Whether any of these keys belongs to new storage that no table has yet.
    public boolean isClaimed(KeySpan keys) {
        return !overlapping(claimed, span -> span, keys).isEmpty();
    }

    /// Whether other rules have the same content.
    public boolean areLike(PlacementRules other) {
        return colocations.equals(other.colocations)
                && cluster.equals(other.cluster)
                && borders.equals(other.borders)
                && vacant.equals(other.vacant)
                && claimed.equals(other.claimed);
    }

    /// Whether any of these keys belongs to a co-location group.
    public boolean isColocated(KeySpan keys) {
        return !overlapping(members, member -> member, keys).isEmpty();
    }

    /// The items whose spans overlap `keys`.
    ///
    /// @param items in key order, with disjoint spans
    public static <T> List<T> overlapping(
            List<T> items, Function<T, KeySpan> spanOf, KeySpan keys) {
        int first = firstEndingAfter(items, spanOf, keys.start());
        int last = first;
        while (last < items.size() && keys.endsAfter(spanOf.apply(items.get(last)).start())) {
            last++;
        }
        return items.subList(first, last);
    }

    private static <T> int firstEndingAfter(
            List<T> items, Function<T, KeySpan> spanOf, ByteSlice key) {
        int low = 0;
        int high = items.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (spanOf.apply(items.get(middle)).endsAfter(key)) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }
}
