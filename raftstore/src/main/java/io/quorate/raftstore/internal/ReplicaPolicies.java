package io.quorate.raftstore.internal;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.api.ReplicaPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Translates between [PlacementRules] and [ReplicaPolicy], which the stable API takes and returns. For any thread.
public final class ReplicaPolicies {
    private final Supplier<@Nullable ReplicaPolicy> source;
    private volatile Translation last = new Translation(null, toRules(null));

    private record Translation(@Nullable ReplicaPolicy policy, PlacementRules rules) {}

    /// @param source gives null while the policy is unknown
    public ReplicaPolicies(Supplier<@Nullable ReplicaPolicy> source) {
        this.source = source;
    }

    /// Returns the source's present policy as rules, and the same instance while that is unchanged.
    public PlacementRules rules() {
        ReplicaPolicy policy = source.get();
        Translation known = last;
        if (!Objects.equals(known.policy(), policy)) {
            known = new Translation(policy, toRules(policy));
            last = known;
        }
        return known.rules();
    }

    /// Returns the numbers of replicas that rules ask for.
    public static ReplicaPolicy toPolicy(PlacementRules rules) {
        NavigableMap<ByteSlice, PlacementRule> starts =
                new TreeMap<>(rules.bordersIn(new KeySpan(ByteSlice.EMPTY, null)));
        starts.put(ByteSlice.EMPTY, rules.ruleAt(ByteSlice.EMPTY));
        List<ReplicaPolicy.Rule> counts = new ArrayList<>();
        starts.forEach((start, rule) -> {
            if (rule.replicas() > 0) {
                KeySpan keys = new KeySpan(start, starts.higherKey(start));
                counts.add(new ReplicaPolicy.Rule(keys, rule.replicas()));
            }
        });
        return new ReplicaPolicy(counts);
    }

    private static PlacementRules toRules(@Nullable ReplicaPolicy policy) {
        PlacementRule plain = PlacementRule.DEFAULT;
        if (policy == null) {
            PlacementRule present = plain.withReplicas(PlacementRule.PRESENT_REPLICAS);
            return new PlacementRules(List.of(), present, Map.of(), List.of());
        }
        Map<ByteSlice, PlacementRule> borders = new TreeMap<>();
        for (ReplicaPolicy.Rule rule : policy.rules()) {
            borders.put(rule.keys().start(), plain.withReplicas(Math.max(0, rule.replicas())));
            ByteSlice end = rule.keys().end();
            if (end != null) {
                borders.put(end, plain);
            }
        }
        return new PlacementRules(List.of(), plain, borders, List.of());
    }
}
