package io.quorate.region.replica;

import io.quorate.common.metrics.Metrics;
import java.util.concurrent.atomic.LongAdder;

/// What the replicas of a store count together.
public record ReplicaMetrics(
        LongAdder reads,
        LongAdder followerReads,
        LongAdder commands,
        LongAdder commandsOnTail,
        LongAdder onePhaseCommits,
        LongAdder lockWaits,
        LongAdder pendingGrants,
        LongAdder queuedCommits,
        LongAdder writeConflicts,
        LongAdder staleEntries,
        LongAdder splits,
        LongAdder sweptVersions,
        LongAdder deadKeys,
        LongAdder exportRequests,
        LongAdder exportedBytes) {
    public static ReplicaMetrics of(Metrics metrics) {
        return new ReplicaMetrics(
                metrics.counter("quorate_region_reads_total"),
                metrics.counter("quorate_region_follower_reads_total"),
                metrics.counter("quorate_region_commands_total"),
                metrics.counter("quorate_region_commands_on_tail_total"),
                metrics.counter("quorate_region_one_phase_commits_total"),
                metrics.counter("quorate_region_lock_waits_total"),
                metrics.counter("quorate_region_pending_grants_total"),
                metrics.counter("quorate_region_queued_commits_total"),
                metrics.counter("quorate_region_write_conflicts_total"),
                metrics.counter("quorate_region_stale_entries_total"),
                metrics.counter("quorate_region_splits_total"),
                metrics.counter("quorate_region_swept_versions_total"),
                metrics.counter("quorate_region_dead_keys_total"),
                metrics.counter("quorate_region_backup_requests_total"),
                metrics.counter("quorate_region_backup_bytes_total"));
    }
}
