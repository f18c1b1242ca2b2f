package io.quorate.region.api;

import java.util.Set;

/// Rules that can be switched off on purpose, to show in a test or a demonstration that the damage
/// they prevent is real and is found. A cluster that means to keep its data uses [#NONE].
///
/// @param skipLockCheck readers and prewrites do not look at locks
/// @param disabled rules that order computed commit timestamps after reads
public record RegionFaults(boolean skipLockCheck, Set<Rule> disabled) {
    public static final RegionFaults NONE = new RegionFaults(false);

    /// The *newest read* of a region is the timestamp after which it computes commit timestamps.
    public enum Rule {
        LEADER_READ_RAISES_NEWEST_READ,
        FOLLOWER_READ_RAISES_NEWEST_READ,
        VALIDATION_RAISES_NEWEST_READ,
        NEW_LEADER_RAISES_NEWEST_READ,
        /// Readers wait for a one-phase commit or async prewrite that is not applied yet.
        READ_WAITS_FOR_PREWRITE
    }

    public RegionFaults(boolean skipLockCheck) {
        this(skipLockCheck, Set.of());
    }

    public boolean keeps(Rule rule) {
        return !disabled.contains(rule);
    }
}
