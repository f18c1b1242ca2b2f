package io.quorate.server.console;

import io.quorate.sql.internal.NodeHistory.StorageStep;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The points of the charts of the nodes' storage engines.
final class StorageCharts {
    private final Map<Point, StorageStep> steps = new HashMap<>();

    private record Point(int node, long startMillis) {}

    StorageCharts(List<StorageStep> all) {
        all.forEach(step -> steps.put(new Point(step.node(), step.startMillis()), step));
    }

    /// Adds a node's values to its row of a step, if they are known. A step without reads has no
    /// time of a read.
    ///
    /// @param time the start of the step, in seconds since 1970
    void addTo(Map<String, @Nullable Object> row, int node, double time) {
        StorageStep step = steps.get(new Point(node, Math.round(1_000 * time)));
        if (step == null) {
            return;
        }
        double seconds = step.coveredMillis() / 1e3;
        row.put("disk_reads", step.reads() / seconds);
        row.put("disk_read_ms", step.reads() == 0 ? null : step.readMicros() / 1e3 / step.reads());
        row.put("cache_hits", step.cacheHits() / seconds);
        row.put("compacted_bytes", step.compactedBytes() / seconds);
    }
}
