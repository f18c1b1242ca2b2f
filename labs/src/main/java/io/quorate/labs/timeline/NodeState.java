package io.quorate.labs.timeline;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a node holds at one step.
///
/// @param condition `up`, `paused` or `down`
/// @param facts whatever else the lab shows of it
public record NodeState(String node, String condition, List<Replica> replicas, List<String> facts) {
    /// @param log its last entries
    /// @param locks null in a group that has no rows
    public record Replica(
            String group,
            String role,
            long term,
            long commitIndex,
            List<Entry> log,
            @Nullable List<String> locks) {}

    /// @param content empty if the lab does not show it
    public record Entry(long index, long term, String content) {
        @Override
        public String toString() {
            return "[%d/t%d%s]".formatted(index, term, content.isEmpty() ? "" : " " + content);
        }
    }
}
