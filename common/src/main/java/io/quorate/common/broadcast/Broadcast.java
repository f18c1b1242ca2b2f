package io.quorate.common.broadcast;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.Network.Service;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Slack;
import io.quorate.common.env.Trace;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Calls a service on several nodes in parallel, under one deadline.
///
/// Nodes that do not answer in time are missing from the result. A [Cancellation] ends the wait as the deadline does, so
/// a statement checks for one afterwards.
///
/// @param local answers for this node on the caller's thread; null to call this node like any other
public record Broadcast<Q, R>(
        Env env, Service<Q, R> service, long timeoutNanos, @Nullable Function<Q, R> local) {

    private static final ScopedValue<Set<NodeId>> PERMITTED = ScopedValue.newInstance();

    public Broadcast(Env env, Service<Q, R> service, long timeoutNanos) {
        this(env, service, timeoutNanos, null);
    }

    /// Runs work whose broadcasts call no other peers than these. The rest count as silent.
    public static <T> T among(Set<NodeId> peers, Supplier<T> work) {
        return ScopedValue.where(PERMITTED, peers).call(work::get);
    }

    /// Whether the calling thread may have a reply of this node; see [#among].
    public boolean permits(NodeId node) {
        return !PERMITTED.isBound() || node.equals(env.node()) || PERMITTED.get().contains(node);
    }

    public SortedMap<NodeId, R> ask(Collection<NodeId> nodes, Q request) {
        return askUntil(nodes, request, _ -> false);
    }

    /// As [#ask], but returns as soon as one reply suffices.
    ///
    /// @param suffices runs on several threads, also for replies that arrive after the return
    public SortedMap<NodeId, R> askUntil(
            Collection<NodeId> nodes, Q request, Predicate<R> suffices) {
        SortedMap<NodeId, Q> requests = new TreeMap<>();
        nodes.forEach(node -> requests.put(node, request));
        return gather(requests, suffices);
    }

    /// As [#ask], with a different request for each node.
    public SortedMap<NodeId, R> askEach(SortedMap<NodeId, Q> requests) {
        return gather(requests, _ -> false);
    }

    private SortedMap<NodeId, R> gather(SortedMap<NodeId, Q> wanted, Predicate<R> suffices) {
        SortedMap<NodeId, Q> requests = new TreeMap<>(wanted);
        requests.keySet().removeIf(node -> !permits(node));
        long deadlineNanos = env.clock().nanos() + Slack.stretch(env, timeoutNanos);
        Map<NodeId, R> replies = new ConcurrentHashMap<>();
        AtomicInteger pending = new AtomicInteger(requests.size());
        Promise<Boolean> done = new Promise<>();
        BiConsumer<NodeId, Q> exchange =
                (node, request) -> {
                    R reply = call(node, request);
                    if (reply != null) {
                        replies.put(node, reply);
                    }
                    if ((reply != null && suffices.test(reply)) || pending.decrementAndGet() == 0) {
                        done.complete(true);
                    }
                };
        List<Trace> forks = new ArrayList<>();
        requests.forEach((node, request) -> {
            if (!node.equals(env.node())) {
                forks.add(start(() -> exchange.accept(node, request)));
            }
        });
        Q own = requests.get(env.node());
        if (own != null) {
            exchange.accept(env.node(), own);
        }
        if (!forks.isEmpty()) {
            done.await(env, deadlineNanos - env.clock().nanos());
            forks.forEach(Trace::join);
        }
        return new TreeMap<>(replies);
    }

    private Trace start(Runnable exchange) {
        Trace fork = Trace.current().fork();
        env.tasks().start(service.name(), Cancellation.shared(env, () -> fork.run(exchange)));
        return fork;
    }

    private @Nullable R call(NodeId node, Q request) {
        if (local != null && node.equals(env.node())) {
            return local.apply(request);
        }
        return env.network().call(node, service, request, timeoutNanos)
                        instanceof CallResult.Answered<R>(R reply)
                ? reply
                : null;
    }
}
