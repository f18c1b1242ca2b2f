package io.quorate.sql.api;

import io.quorate.common.memory.HeapBudget;

/// What the clients of a node may hold.
///
/// @param connectionsMax `max_connections`
public record ClientLimits(HeapBudget heap, int connectionsMax) {
    public ClientLimits {
        if (connectionsMax < 1) {
            throw new IllegalArgumentException(
                    "max_connections is at least 1, not " + connectionsMax);
        }
    }

    /// `superuser_reserved_connections`: 3 as in PostgreSQL, but at most a quarter of all.
    public int superuserConnections() {
        return Math.min(3, connectionsMax / 4);
    }

    /// The defaults for a heap.
    public static ClientLimits of(HeapBudget heap) {
        return new ClientLimits(heap, heap.connectionsMax());
    }
}
