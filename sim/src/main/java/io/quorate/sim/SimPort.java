package io.quorate.sim;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Trace;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The network as one life of a machine sees it.
///
/// Each request is handled on a thread of its own. Messages are received one after the other on one
/// thread per life, as by the event loop of a real network.
final class SimPort implements Network {
    private final SimEnv env;
    private final SimNetwork network;
    private final Map<String, Handler<?, ?>> handlers = new TreeMap<>();
    private final Map<String, Receiver<?>> receivers = new TreeMap<>();
    private final Set<PendingCall<?>> unanswered = new LinkedHashSet<>();
    private final Deque<Runnable> arrivals = new ArrayDeque<>();
    private @Nullable Thread receiverThread;
    private boolean receiving;
    private @Nullable PeerGuard guard;

    /// The ports that have accepted a connection from this one.
    private final Map<NodeId, SimPort> connected = new TreeMap<>();

    SimPort(SimEnv env, SimNetwork network) {
        this.env = env;
        this.network = network;
    }

    NodeId node() {
        return env.node();
    }

    /// The calls that came here and were not answered yet, oldest first.
    Set<PendingCall<?>> unanswered() {
        return unanswered;
    }

    @Override
    public <Q, R> void serve(Service<Q, R> service, Handler<Q, R> handler) {
        Check.that(
                handlers.put(service.name(), handler) == null,
                "service %s is served once",
                service.name());
    }

    @Override
    public <M> void listen(Topic<M> topic, Receiver<M> receiver) {
        Check.that(
                receivers.put(topic.name(), receiver) == null,
                "topic %s is listened to once",
                topic.name());
        if (!receiving) {
            receiving = true;
            env.tasks().start("receive", this::receiveArrivals);
        }
    }

    @Override
    public <Q, R> CallResult<R> call(
            NodeId to, Service<Q, R> service, Q request, long timeoutNanos) {
        PendingCall<R> call = new PendingCall<>(this);
        network.request(to, service, request, call);
        CallResult<R> result =
                Network.await(env, call.result(), timeoutNanos, () -> network.giveUp(to, call));
        if (result instanceof CallResult.Answered<R>) {
            Trace.current().addReply(env, call.trace().roundTrips(), call.trace().report());
        }
        return result != null
                ? result
                : new CallResult.NoAnswer<>("no answer from " + to + " in time");
    }

    @Override
    public <M> void send(NodeId to, Topic<M> topic, M message) {
        network.message(this, to, topic, message);
    }

    @Override
    public void guardWith(PeerGuard newGuard) {
        guard = newGuard;
    }

    @Override
    public void repeatHandshakes(Predicate<NodeId> peers) {
        connected.keySet().removeIf(peers);
        for (SimPort other : network.ports()) {
            if (peers.test(other.node())) {
                other.connected.remove(node());
            }
        }
    }

    /// Shakes hands with the target unless a connection stands. Returns whether the target accepts.
    boolean connectTo(SimPort target) {
        if (target.node().equals(node()) || target.equals(connected.get(target.node()))) {
            return true;
        }
        if (target.accepts(this)) {
            connected.put(target.node(), target);
            return true;
        }
        // A refusal carries the credentials of the refusing node.
        if (network.ports().contains(this)) {
            var _ = accepts(target);
        }
        return false;
    }

    private boolean accepts(SimPort peer) {
        ByteSlice credentials = peer.guard == null ? ByteSlice.EMPTY : peer.guard.credentials();
        return guard == null
                || guard.examine(peer.node(), VersionRange.SUPPORTED, credentials) == null;
    }

    /// Starts the handler of a request that arrived; false if there is none.
    @SuppressWarnings("unchecked") // a service's name stands for its types
    <Q, R> boolean handle(Service<Q, R> service, NodeId from, Q request, PendingCall<R> call) {
        Handler<Q, R> handler = (Handler<Q, R>) handlers.get(service.name());
        if (handler == null) {
            return false;
        }
        unanswered.add(call);
        call.priority()
                .start(
                        env.tasks(),
                        service.name(),
                        () -> {
                            Supplier<R> handling =
                                    () ->
                                            call.handling()
                                                    .call(env, () -> handler.handle(from, request));
                            R reply = call.trace().call(handling);
                            unanswered.remove(call);
                            network.reply(node(), service, reply, call);
                        });
        return true;
    }

    /// Takes a message that arrived.
    @SuppressWarnings("unchecked") // a topic's name stands for its type
    <M> void receive(Topic<M> topic, NodeId from, M message) {
        Receiver<M> receiver = (Receiver<M>) receivers.get(topic.name());
        if (receiver != null) {
            arrivals.add(() -> receiver.receive(from, message));
            LockSupport.unpark(receiverThread);
        }
    }

    private void receiveArrivals() {
        receiverThread = Thread.currentThread();
        while (true) {
            Runnable arrival = arrivals.poll();
            if (arrival == null) {
                LockSupport.park(this);
            } else {
                arrival.run();
            }
        }
    }
}
