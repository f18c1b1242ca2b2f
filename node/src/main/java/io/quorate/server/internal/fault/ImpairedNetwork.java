package io.quorate.server.internal.fault;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Promise;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/// A network with slow and cut links. The sender applies the faults to a message, and the caller to both a request and its
/// reply.
final class ImpairedNetwork implements Network {
    /// A call over a cut link fails after at most this long, as it does over a silent TCP connection.
    private static final long SILENCE_NANOS_MAX = 5_000_000_000L;

    private final Env env;
    private final ThrottledTasks throttle;
    private final FaultInjector faults;

    /// Completes when the latest delayed message to a node has left. The next one waits for it, which keeps their order.
    private final Map<NodeId, Promise<Boolean>> lastDelayed = new ConcurrentHashMap<>();

    ImpairedNetwork(Env env, ThrottledTasks throttle, FaultInjector faults) {
        this.env = env;
        this.throttle = throttle;
        this.faults = faults;
    }

    @Override
    public <Q, R> void serve(Service<Q, R> service, Handler<Q, R> handler) {
        env.network()
                .serve(
                        service,
                        (from, request) -> {
                            throttle.awaitRunning();
                            return handler.handle(from, request);
                        });
    }

    @Override
    public <M> void listen(Topic<M> topic, Receiver<M> receiver) {
        env.network().listen(topic, receiver);
    }

    @Override
    public void guardWith(PeerGuard guard) {
        env.network().guardWith(guard);
    }

    @Override
    public void repeatHandshakes(Predicate<NodeId> peers) {
        env.network().repeatHandshakes(peers);
    }

    @Override
    public boolean isDirect() {
        return env.network().isDirect();
    }

    @Override
    public <Q, R> CallResult<R> call(
            NodeId to, Service<Q, R> service, Q request, long timeoutNanos) {
        throttle.awaitRunning();
        long startNanos = env.clock().nanos();
        if (travel(env.node(), to, timeoutNanos)) {
            CallResult<R> result =
                    env.network().call(to, service, request, left(startNanos, timeoutNanos));
            if (!(result instanceof CallResult.Answered<R>)
                    || travel(to, env.node(), left(startNanos, timeoutNanos))) {
                throttle.awaitRunning();
                return result;
            }
        }
        return new CallResult.NoAnswer<>(to + " does not answer in time");
    }

    @Override
    public <M> void send(NodeId to, Topic<M> topic, M message) {
        if (faults.isCut(env.node(), to)) {
            return;
        }
        long delayNanos = faults.delayNanos(env.node(), to) + throttle.stoppedNanos();
        if (delayNanos == 0) {
            env.network().send(to, topic, message);
            return;
        }
        Promise<Boolean> sent = new Promise<>();
        Promise<Boolean> previous = lastDelayed.put(to, sent);
        Priority.current()
                .start(
                        env.tasks(),
                        "delayed-message",
                        () -> {
                            env.tasks().sleepNanos(delayNanos);
                            if (previous != null) {
                                previous.await(env, delayNanos);
                            }
                            env.network().send(to, topic, message);
                            sent.complete(true);
                        });
    }

    /// Waits while a request or reply is under way. False if it is lost or late, or the caller was cancelled.
    private boolean travel(NodeId from, NodeId to, long timeoutNanos) {
        if (faults.isCut(from, to)) {
            awaitRepair(from, to, Math.min(timeoutNanos, SILENCE_NANOS_MAX));
            return false;
        }
        long delayNanos = faults.delayNanos(from, to);
        if (delayNanos == 0) {
            return true;
        }
        Cancellation.sleep(env, Math.min(delayNanos, timeoutNanos));
        return delayNanos < timeoutNanos && !Cancellation.isWanted();
    }

    private void awaitRepair(NodeId from, NodeId to, long timeoutNanos) {
        long startNanos = env.clock().nanos();
        while (faults.isCut(from, to)
                && left(startNanos, timeoutNanos) > 0
                && !Cancellation.isWanted()) {
            Cancellation.sleep(
                    env, Math.min(FaultInjector.POLL_NANOS, left(startNanos, timeoutNanos)));
        }
    }

    private long left(long startNanos, long timeoutNanos) {
        return Math.max(0, timeoutNanos - (env.clock().nanos() - startNanos));
    }
}
