package io.quorate.sql.monitor;

import io.quorate.common.broadcast.Broadcast;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.Service;
import io.quorate.common.env.NodeId;
import io.quorate.common.metrics.Event;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;

/// Gathers the recent events of all nodes. Needs no majority.
public final class ClusterEvents {
    private static final long CALL_NANOS = 1_000_000_000L;
    private static final Service<Boolean, List<Event>> SERVICE =
            new Service<>("cluster-events", Codecs.versioned(1, Codecs.NOTHING), Event.LIST);

    private final Env env;
    private final Supplier<List<NodeId>> nodes;

    public ClusterEvents(Env env, Supplier<List<NodeId>> nodes) {
        this.env = env;
        this.nodes = nodes;
        env.network().serve(SERVICE, (_, _) -> env.metrics().events().recent());
    }

    /// Newest first, of the nodes that answer within a second.
    public List<Event> all() {
        Collection<List<Event>> lists =
                new Broadcast<>(env, SERVICE, CALL_NANOS, _ -> env.metrics().events().recent())
                        .ask(nodes.get(), true)
                        .values();
        Cancellation.check();
        return lists.stream()
                .flatMap(List::stream)
                .sorted(Comparator.comparingLong(Event::wallMillis))
                .toList()
                .reversed();
    }
}
