package io.quorate.raftstore.founding;

import io.quorate.common.env.Clock;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Tracks the peers that have stopped answering calls. Such a peer must answer a ping before it is sent another request.
///
/// In a one-way partition a node's requests arrive, and their replies do not. The node would otherwise keep renewing its leases
/// and locks without being able to finish a transaction, and so block the majority for ever. For any thread.
final class CircuitBreaker {
    private static final long SILENCE_NANOS_MAX = 3_000_000_000L;

    private final Clock clock;

    /// When the first call failed that has no answered call after it.
    private final Map<NodeId, Long> silentSinceNanos = new ConcurrentHashMap<>();

    CircuitBreaker(Clock clock) {
        this.clock = clock;
    }

    boolean isOpen(NodeId peer) {
        Long sinceNanos = silentSinceNanos.get(peer);
        return sinceNanos != null && clock.nanos() - sinceNanos > SILENCE_NANOS_MAX;
    }

    /// Notes the result of a call, and returns it.
    <R> CallResult<R> observe(NodeId peer, CallResult<R> result) {
        switch (result) {
            case CallResult.Answered<R> _ -> silentSinceNanos.remove(peer);
            case CallResult.NoAnswer<R> _ -> silentSinceNanos.putIfAbsent(peer, clock.nanos());
            case CallResult.NotSent<R> _ -> {}
        }
        return result;
    }
}
