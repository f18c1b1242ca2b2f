package io.quorate.sql;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.api.ClientLimits;

/// Admits sessions up to `max_connections`, of which the last are for superusers, and charges each a fixed amount of
/// client memory. Thread-safe.
final class ConnectionSlots {
    /// An idle session with its socket and thread, and what its accounts leave uncharged.
    private static final long CONNECTION_BYTES = 128 << 10;

    private static final String HINT =
            "Close idle connections, use another node, or raise --max-connections.";

    private final ClientLimits limits;
    private int open;

    ConnectionSlots(ClientLimits limits) {
        this.limits = limits;
    }

    /// Throws 53300 or 53200.
    synchronized void acquire(boolean isSuperuser) {
        if (open == limits.connectionsMax()) {
            throw new QuorateException(
                            ErrorCode.TOO_MANY_CONNECTIONS, "sorry, too many clients already")
                    .withDetail("max_connections is " + open + " on this node.")
                    .withHint(HINT);
        }
        if (!isSuperuser && open >= limits.connectionsMax() - limits.superuserConnections()) {
            throw new QuorateException(
                            ErrorCode.TOO_MANY_CONNECTIONS,
                            "remaining connection slots are reserved for non-replication superuser connections")
                    .withDetail(
                            "max_connections is %d on this node, of which %d are reserved."
                                    .formatted(
                                            limits.connectionsMax(), limits.superuserConnections()))
                    .withHint(HINT);
        }
        limits.heap().clients().take(CONNECTION_BYTES, CONNECTION_BYTES, "a connection");
        open++;
    }

    synchronized void release() {
        open--;
        limits.heap().clients().release(CONNECTION_BYTES);
    }
}
