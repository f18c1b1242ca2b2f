package io.quorate.txn.collect;

import io.quorate.common.broadcast.Broadcast;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.Service;
import io.quorate.common.env.NodeId;
import io.quorate.tso.api.Timestamp;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The transactions that run on a node, and, by asking, on the others.
public final class RunningTransactions {
    private static final long CALL_NANOS = 1_000_000_000L;
    private static final Service<Question, Timestamp> SERVICE =
            new Service<>(
                    "oldest-transaction",
                    Codecs.versioned(1, Question.class),
                    Codecs.versioned(1, Timestamp.class));

    /// What a node is asked: nothing.
    record Question() {}

    private final Env env;

    /// How many started at each timestamp: stale readers share theirs.
    private final Map<Timestamp, Integer> starts = new ConcurrentHashMap<>();

    public RunningTransactions(Env env) {
        this.env = env;
        env.network().serve(SERVICE, (_, _) -> oldest());
        env.metrics()
                .gauge(
                        "quorate_txn_running",
                        () -> starts.values().stream().mapToLong(count -> count).sum());
    }

    public void began(Timestamp start) {
        starts.merge(start, 1, Integer::sum);
    }

    public void ended(Timestamp start) {
        starts.computeIfPresent(start, (_, count) -> count == 1 ? null : count - 1);
    }

    /// The start of the oldest transaction on each node that answers; [Timestamp#MAX] where none runs.
    Map<NodeId, Timestamp> oldestOn(Collection<NodeId> nodes) {
        return new Broadcast<>(env, SERVICE, CALL_NANOS, _ -> oldest()).ask(nodes, new Question());
    }

    private Timestamp oldest() {
        Timestamp oldest = Timestamp.MAX;
        for (Timestamp start : starts.keySet()) {
            if (start.isBefore(oldest)) {
                oldest = start;
            }
        }
        return oldest;
    }
}
