package io.quorate.raftstore.api;

import java.util.Comparator;
import java.util.List;

/// The keys that need more replicas than [PlacementConfig#replicas]. Placement translates it into its own rules, which also have zones.
///
/// @param rules their spans do not overlap
public record ReplicaPolicy(List<Rule> rules) {
    public static final ReplicaPolicy DEFAULT = new ReplicaPolicy(List.of());

    public record Rule(KeySpan keys, int replicas) {}

    public ReplicaPolicy {
        rules = rules.stream().sorted(Comparator.comparing(rule -> rule.keys().start())).toList();
    }

    /// The most replicas that any rule asks for; 0 without rules.
    public int replicasMax() {
        return rules.stream().mapToInt(Rule::replicas).max().orElse(0);
    }

    /// The most replicas that a rule asks for any of these keys; 0 if none applies.
    public int replicasOf(KeySpan keys) {
        int low = 0;
        int high = rules.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (rules.get(middle).keys().endsAfter(keys.start())) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        int replicas = 0;
        for (int i = low; i < rules.size() && keys.endsAfter(rules.get(i).keys().start()); i++) {
            replicas = Math.max(replicas, rules.get(i).replicas());
        }
        return replicas;
    }
}
