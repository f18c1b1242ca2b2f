package io.quorate.raftstore.placement;

import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.GroupStatus;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Measures the groups that this store leads. One thread samples; any thread reads.
final class LoadMeter {
    private static final double NANOS_PER_SECOND = 1e9;

    /// The weight of a new sample in the moving average.
    private static final double SAMPLE_WEIGHT = 0.3;

    /// A leader is settled after so many samples in one term.
    private static final int SETTLED_SAMPLES = 30;

    private final Map<GroupId, Reading> readings = new ConcurrentHashMap<>();

    /// The groups to sample. A settled leader without load is left out until it is watched again. Owned by the sampling
    /// thread, as the fields below.
    private final Map<GroupId, LocalGroup> watched = new HashMap<>();

    private long sampledNanos;
    private long total;

    /// @param operations reads and committed entries so far
    /// @param meanLoad over about the last [#SETTLED_SAMPLES]
    private record Reading(long term, long operations, int samples, double load, double meanLoad) {
        Reading next(long operationsNow, long nanos) {
            double rate = (operationsNow - operations) * NANOS_PER_SECOND / Math.max(1, nanos);
            double average = samples == 0 ? rate : load + SAMPLE_WEIGHT * (rate - load);
            int count = Math.min(samples + 1, SETTLED_SAMPLES);
            return new Reading(
                    term, operationsNow, count, average, meanLoad + (rate - meanLoad) / count);
        }

        boolean isSettled() {
            return samples == SETTLED_SAMPLES;
        }
    }

    /// For a group that was read or has changed.
    ///
    /// @param group null if it is closed
    void watch(GroupId id, @Nullable LocalGroup group) {
        if (group == null || id.equals(GroupId.ORACLE)) {
            watched.remove(id);
            readings.remove(id);
        } else {
            watched.put(id, group);
        }
    }

    boolean isWatched(GroupId id) {
        return watched.containsKey(id);
    }

    /// Returns whether a leader became settled.
    boolean sample(long nowNanos) {
        long nanos = nowNanos - sampledNanos;
        sampledNanos = nowNanos;
        total = 0;
        boolean hasSettled = false;
        for (Iterator<LocalGroup> groups = watched.values().iterator(); groups.hasNext(); ) {
            LocalGroup group = groups.next();
            GroupStatus status = group.status();
            if (!status.leading()) {
                readings.remove(group.id());
                groups.remove();
                continue;
            }
            long operations = group.reads() + status.commitIndex();
            Reading last = readings.get(group.id());
            if (last == null || last.term() != status.term()) {
                readings.put(group.id(), new Reading(status.term(), operations, 0, 0, 0));
                continue;
            }
            Reading next = last.next(operations, nanos);
            readings.put(group.id(), next);
            long load = Math.round(next.load());
            total += load;
            hasSettled |= next.isSettled() && !last.isSettled();
            if (next.isSettled() && load == 0 && Math.round(next.meanLoad()) == 0) {
                groups.remove();
            }
        }
        return hasSettled;
    }

    /// The load of all groups at the last sample. For the sampling thread.
    long total() {
        return total;
    }

    /// Reads and log entries per second.
    long loadOf(GroupId group) {
        Reading reading = readings.get(group);
        return reading == null ? 0 : Math.round(reading.load());
    }

    /// As [#loadOf], over a longer time.
    long meanLoadOf(GroupId group) {
        Reading reading = readings.get(group);
        return reading == null ? 0 : Math.round(reading.meanLoad());
    }

    boolean isSettled(GroupId group) {
        Reading reading = readings.get(group);
        return reading != null && reading.isSettled();
    }
}
