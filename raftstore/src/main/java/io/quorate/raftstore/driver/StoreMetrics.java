package io.quorate.raftstore.driver;

import io.quorate.common.metrics.Metrics;
import java.util.concurrent.atomic.LongAdder;

/// The counters of a store's loops.
///
/// @param forgetfulReplicas that turned out to lack entries which they had acknowledged
public record StoreMetrics(
        LongAdder proposals, LongAdder leaderChanges, LongAdder forgetfulReplicas) {
    public static StoreMetrics of(Metrics metrics) {
        return new StoreMetrics(
                metrics.counter("quorate_raftstore_proposals_total"),
                metrics.counter("quorate_raftstore_leader_changes_total"),
                metrics.counter("quorate_raftstore_forgetful_replicas_total"));
    }
}
