package io.quorate.sql.monitor;

import io.quorate.common.broadcast.Broadcast;
import io.quorate.common.broadcast.SharedRounds;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.Service;
import io.quorate.common.env.NodeId;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// A list that each node computes, gathered from those that answer.
final class NodeLists<Q, T> {
    private final Env env;
    private final Supplier<List<NodeId>> nodes;
    private final Broadcast<Q, List<T>> broadcast;

    NodeLists(
            Env env,
            Supplier<List<NodeId>> nodes,
            Service<Q, List<T>> service,
            long timeoutNanos,
            Function<Q, List<T>> own) {
        this.env = env;
        this.nodes = nodes;
        broadcast = new Broadcast<>(env, service, timeoutNanos, own);
        env.network().serve(service, (_, question) -> own.apply(question));
    }

    /// Asks once for all statements that wait at the same time. A list can take megabytes, so a copy for each could fill the heap.
    Supplier<Stream<T>> shared(Q question) {
        SharedRounds<Map<NodeId, List<T>>> rounds =
                new SharedRounds<>(
                        env, Integer.MAX_VALUE, _ -> broadcast.ask(nodes.get(), question));
        return () -> {
            SharedRounds.Share<Map<NodeId, List<T>>> share = rounds.join();
            if (share == null) {
                throw Cancellation.error();
            }
            // Another caller may have run the round, and asked more nodes than this one may.
            return share.result().entrySet().stream()
                    .filter(reply -> broadcast.permits(reply.getKey()))
                    .flatMap(reply -> reply.getValue().stream());
        };
    }

    Stream<T> ask(Q question) {
        return broadcast.ask(nodes.get(), question).values().stream().flatMap(List::stream);
    }
}
