package io.quorate.sql.exec.distributed;

import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/// The nodes that carry out tasks. One that did not answer is given none until it does: else each query would find
/// out for itself, and wait as long. Heartbeats alone do not tell, because a node may answer them and hang on stage calls.
final class StageNodes {
    private static final long PROBE_NANOS = 500_000_000L;

    /// No query has this number but by chance, and then its node only keeps it a little longer.
    private static final long NO_QUERY = 0;

    private final Env env;
    private final Supplier<List<NodeId>> all;
    private final Supplier<List<NodeId>> unreachable;

    /// With whether it is being asked if it is there.
    private final Map<NodeId, AtomicBoolean> silent = new ConcurrentSkipListMap<>();

    /// @param all of the cluster
    /// @param unreachable those that miss their heartbeats
    StageNodes(Env env, Supplier<List<NodeId>> all, Supplier<List<NodeId>> unreachable) {
        this.env = env;
        this.all = all;
        this.unreachable = unreachable;
    }

    List<NodeId> all() {
        return all.get();
    }

    List<NodeId> unreachable() {
        return unreachable.get();
    }

    void fellSilent(NodeId node) {
        silent.putIfAbsent(node, new AtomicBoolean());
    }

    /// Those that were silent when they were last asked. They are asked again, for the queries that follow.
    Set<NodeId> silent() {
        if (!silent.isEmpty()) {
            silent.keySet().retainAll(all());
        }
        silent.forEach((node, isAsked) -> {
            if (isAsked.compareAndSet(false, true)) {
                env.tasks().start("asking a silent node", () -> ask(node, isAsked));
            }
        });
        return Set.copyOf(silent.keySet());
    }

    private void ask(NodeId node, AtomicBoolean isAsked) {
        CallResult<StageReply> result =
                env.network()
                        .call(
                                node,
                                StageWire.SERVICE,
                                new StageRequest.Keep(NO_QUERY),
                                PROBE_NANOS);
        if (result instanceof CallResult.Answered<StageReply>) {
            silent.remove(node);
        } else {
            isAsked.set(false);
        }
    }
}
