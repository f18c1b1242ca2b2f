package io.quorate.server.console;

import io.quorate.sql.internal.NodeHistory.CpuStep;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How long the nodes waited for a processor in a period. Times are seconds since 1970.
///
/// @param stepSeconds the length of each step
record CpuWaits(List<CpuStep> steps, long stepSeconds) {
    /// The threads of an idle node wait about as long as they run, but far less than this.
    private static final long STARVED_MICROS_PER_MILLI_MIN = 50;

    /// Returns the milliseconds that a node waited per second of a step; null if that is unknown.
    @Nullable Double millisPerSecond(int node, double time) {
        List<CpuStep> found = overlapping(node, time, time);
        return found.isEmpty()
                ? null
                : (double) found.getFirst().waitMicros() / found.getFirst().coveredMillis();
    }

    /// Returns the percentage of their working time that a node's threads waited while a statement
    /// ran there. Returns null unless that explains the statement's duration: they waited longer
    /// than they ran, and for at least half of that duration.
    @Nullable Long starvedPercent(int node, double time, double durationMillis) {
        List<CpuStep> during = overlapping(node, time, time + durationMillis / 1000);
        long waitMicros = during.stream().mapToLong(CpuStep::waitMicros).sum();
        long runMicros = during.stream().mapToLong(CpuStep::runMicros).sum();
        long coveredMillis = during.stream().mapToLong(CpuStep::coveredMillis).sum();
        boolean isStarved =
                waitMicros > runMicros
                        && waitMicros >= STARVED_MICROS_PER_MILLI_MIN * coveredMillis
                        && waitMicros / 1000.0 >= durationMillis / 2;
        return isStarved ? 100 * waitMicros / (waitMicros + runMicros) : null;
    }

    private List<CpuStep> overlapping(int node, double since, double until) {
        return steps.stream()
                .filter(step ->
                        step.node() == node
                                && step.startMillis() / 1000.0 <= until
                                && step.startMillis() / 1000.0 + stepSeconds > since)
                .toList();
    }
}
