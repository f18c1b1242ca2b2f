package io.quorate.raftstore.internal;

import io.quorate.raftstore.api.KeySpan;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Which keys stay together, and in which zones they are led.
///
/// @param colocations no two have a key in common
/// @param clusterZone the preferred zone of the oracle and of all keys without a rule; null for none
/// @param zones their spans do not overlap
public record PlacementRules(
        List<Colocation> colocations, @Nullable String clusterZone, List<ZoneRule> zones) {
    public static final PlacementRules NONE = new PlacementRules(List.of(), null, List.of());

    public record ZoneRule(KeySpan keys, String zone) {}

    public PlacementRules {
        colocations = List.copyOf(colocations);
        zones = zones.stream().sorted(Comparator.comparing(rule -> rule.keys().start())).toList();
    }
}
