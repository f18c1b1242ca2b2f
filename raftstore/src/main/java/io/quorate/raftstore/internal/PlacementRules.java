package io.quorate.raftstore.internal;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.raftstore.api.KeySpan;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Which keys stay together, and in which zones they are led. Immutable, and compared by identity.
public final class PlacementRules {
    public static final PlacementRules NONE = new PlacementRules(List.of(), null, List.of());

    private final List<Colocation> colocations;
    private final @Nullable String clusterZone;
    private final List<ZoneRule> zones;
    private final Set<String> ruleZones;

    /// Of all groups, in key order.
    private final List<KeySpan> members = new ArrayList<>();

    public record ZoneRule(KeySpan keys, String zone) {}

    /// @param colocations no two have a key in common
    /// @param clusterZone the preferred zone of the oracle and of all keys without a rule; null for none
    /// @param zones their spans do not overlap
    public PlacementRules(
            List<Colocation> colocations, @Nullable String clusterZone, List<ZoneRule> zones) {
        this.colocations = List.copyOf(colocations);
        this.clusterZone = clusterZone;
        this.zones =
                zones.stream().sorted(Comparator.comparing(rule -> rule.keys().start())).toList();
        ruleZones = zones.stream().map(ZoneRule::zone).collect(Collectors.toUnmodifiableSet());
        colocations.forEach(colocation -> members.addAll(colocation.members()));
        members.sort(Comparator.comparing(KeySpan::start));
    }

    public List<Colocation> colocations() {
        return colocations;
    }

    public @Nullable String clusterZone() {
        return clusterZone;
    }

    /// In key order.
    public List<ZoneRule> zones() {
        return zones;
    }

    /// The zones that [#zones] name.
    public Set<String> ruleZones() {
        return ruleZones;
    }

    /// The rules that apply to any of these keys, in key order.
    public List<ZoneRule> zonesOf(KeySpan keys) {
        return overlapping(zones, ZoneRule::keys, keys);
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
