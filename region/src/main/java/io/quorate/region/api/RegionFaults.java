package io.quorate.region.api;

import io.quorate.tso.api.Timestamp;
import java.util.Set;

/// Rules that can be switched off on purpose, to show in a test or a demonstration that the damage
/// they prevent is real and is found. A cluster that means to keep its data uses [#NONE].
///
/// @param skipLockCheck readers and prewrites do not look at locks
/// @param disabled rules that order reads and commits
public record RegionFaults(boolean skipLockCheck, Set<Rule> disabled) {
    public static final RegionFaults NONE = new RegionFaults(false);

    /// The *newest read* of a region is the timestamp after which it computes commit timestamps.
    public enum Rule {
        LEADER_READ_RAISES_NEWEST_READ,
        FOLLOWER_READ_RAISES_NEWEST_READ,
        VALIDATION_RAISES_NEWEST_READ,
        NEW_LEADER_RAISES_NEWEST_READ,
        /// Readers wait for a one-phase commit or async prewrite that is not applied yet.
        READ_WAITS_FOR_PREWRITE,
        /// A new leader takes no one-phase commit or async prewrite before it has raised the newest read.
        COMPUTED_COMMIT_WAITS_FOR_NEWEST_READ,
        SPLIT_COPIES_NEWEST_READ,
        MERGE_RAISES_NEWEST_READ,
        FROZEN_REGION_REFUSES_READS,
        /// Before it reads, or takes a timestamp for closed, a follower has applied what its leader had.
        FOLLOWER_WAITS_FOR_READ_INDEX,
        VALIDATION_ON_LEADER,
        /// The locks of a whole commit count as pending versions only after its last region's append.
        RELEASE_WAITS_FOR_ALL_APPENDS,
        /// A queued lock is neither reported as prewritten nor committed before its turn.
        QUEUED_LOCK_IS_NOT_PREWRITTEN,
        /// A first lock that commits above the next one's floor takes the queue with it.
        LATE_COMMIT_ROLLS_QUEUE_BACK,
        /// A reader judges the queued locks of a key, and not only its first lock.
        READER_JUDGES_WHOLE_QUEUE,
        /// A prewrite looks for the commit records of its dependencies, and not only above its floors.
        PREWRITE_CHECKS_DEPENDENCIES,
        /// A read of the newest version waits for the commits that are pending when it arrives.
        POINT_READ_WAITS_FOR_PENDING,
        /// An entry keeps its latches and row locks until the Raft core has appended it.
        RELEASE_WAITS_FOR_APPEND,
        /// An entry that a split or a merge may void keeps them until it is applied.
        RELEASE_STOPS_AT_SPLIT,
        /// So does an entry that a new safe point may void.
        RELEASE_STOPS_AT_COLLECT,
        /// Readers know of all pending commits of a key, and not only of the last.
        KEY_KEEPS_ALL_PUBLICATIONS,
        /// Garbage collection does not take a region with pending entries for idle.
        IDLE_REGION_HAS_NO_TAIL
    }

    public RegionFaults(boolean skipLockCheck) {
        this(skipLockCheck, Set.of());
    }

    public boolean keeps(Rule rule) {
        return !disabled.contains(rule);
    }

    /// What a rule raises the newest read to: nothing where it is disabled.
    public Timestamp raised(Timestamp read, Rule rule) {
        return keeps(rule) ? read : Timestamp.ZERO;
    }
}
