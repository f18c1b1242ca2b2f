package io.quorate.raftstore.placement;

import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.GroupStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Measures the groups that this store leads. One thread samples; any thread reads.
final class LoadMeter {
    private static final double NANOS_PER_SECOND = 1e9;

    /// The weight of a new sample in the moving average.
    private static final double SAMPLE_WEIGHT = 0.3;

    /// A leader is settled after so many samples in one term.
    private static final int SETTLED_SAMPLES = 30;

    private volatile Map<GroupId, Reading> readings = Map.of();

    /// @param operations reads and committed entries so far
    private record Reading(long term, long operations, long atNanos, int samples, double load) {
        Reading next(long total, long nowNanos) {
            double rate = (total - operations) * NANOS_PER_SECOND / Math.max(1, nowNanos - atNanos);
            double average = samples == 0 ? rate : load + SAMPLE_WEIGHT * (rate - load);
            return new Reading(
                    term, total, nowNanos, Math.min(samples + 1, SETTLED_SAMPLES), average);
        }
    }

    void sample(List<? extends LocalGroup> groups, long nowNanos) {
        Map<GroupId, Reading> next = new HashMap<>();
        for (LocalGroup group : groups) {
            GroupStatus status = group.status();
            if (status.leading() && !group.id().equals(GroupId.ORACLE)) {
                long operations = group.reads() + status.commitIndex();
                Reading last = readings.get(group.id());
                next.put(
                        group.id(),
                        last == null || last.term() != status.term()
                                ? new Reading(status.term(), operations, nowNanos, 0, 0)
                                : last.next(operations, nowNanos));
            }
        }
        readings = next;
    }

    /// Reads and log entries per second.
    long loadOf(GroupId group) {
        Reading reading = readings.get(group);
        return reading == null ? 0 : Math.round(reading.load());
    }

    boolean isSettled(GroupId group) {
        Reading reading = readings.get(group);
        return reading != null && reading.samples() == SETTLED_SAMPLES;
    }
}
