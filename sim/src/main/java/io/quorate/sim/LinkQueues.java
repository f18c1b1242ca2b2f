package io.quorate.sim;

import io.quorate.common.env.Priority;
import java.util.EnumMap;
import java.util.Map;

/// The send queues of one direction of a link: one per [Priority], like the connections between processes. Busy queues
/// share the bandwidth equally, as of the moment at which a message is added.
final class LinkQueues {
    private static final double NANOS_PER_SECOND = 1e9;

    private final Map<Priority, Long> emptyAtNanos = new EnumMap<>(Priority.class);

    /// Queues a message, and returns the time until its last byte has left.
    long add(Priority priority, int bytes, long bytesPerSecond, long nowNanos) {
        emptyAtNanos.values().removeIf(nanos -> nanos <= nowNanos);
        emptyAtNanos.putIfAbsent(priority, nowNanos);
        long nanos = (long) (NANOS_PER_SECOND * bytes * emptyAtNanos.size() / bytesPerSecond);
        return emptyAtNanos.merge(priority, nanos, Long::sum) - nowNanos;
    }
}
