package io.quorate.embedded;

import io.quorate.common.check.Check;
import io.quorate.common.check.InvariantBroken;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Trace;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A network within the JVM that can be partitioned. A handler runs on a thread of its own node, so that calls
/// to a paused or killed node time out as they do between processes.
final class FaultyNetwork {
    private static final Logger log = LoggerFactory.getLogger(FaultyNetwork.class);

    private final Map<NodeId, Port> ports = new ConcurrentHashMap<>();
    private volatile Set<NodeId> separated = Set.of();

    /// A new connection of the node; it has to be [attached][Port#attach] before its first use.
    Port port(NodeId node, NodeThreads threads) {
        return new Port(node, threads);
    }

    /// Cuts these nodes off from all others. The empty set heals the network.
    void separate(Set<NodeId> nodes) {
        separated = nodes;
    }

    boolean connects(NodeId one, NodeId other) {
        Set<NodeId> side = separated;
        return side.contains(one) == side.contains(other);
    }

    final class Port implements Network {
        private final NodeId node;
        private final NodeThreads threads;
        private final Map<String, Handler<?, ?>> handlers = new ConcurrentHashMap<>();
        private final Map<String, Receiver<?>> receivers = new ConcurrentHashMap<>();

        /// Fail the calls from and to this node that have no answer yet.
        private final Set<Runnable> unanswered = ConcurrentHashMap.newKeySet();

        private volatile @Nullable Env env;

        private Port(NodeId node, NodeThreads threads) {
            this.node = node;
            this.threads = threads;
        }

        void attach(Env owner) {
            env = owner;
            ports.put(node, this);
        }

        /// From now on the node reaches nobody, itself included, and nobody reaches it.
        void detach() {
            ports.remove(node, this);
            unanswered.forEach(Runnable::run);
        }

        @Override
        public <Q, R> void serve(Service<Q, R> service, Handler<Q, R> handler) {
            handlers.put(service.name(), handler);
        }

        @Override
        public <M> void listen(Topic<M> topic, Receiver<M> receiver) {
            receivers.put(topic.name(), receiver);
        }

        @Override
        public <Q, R> CallResult<R> call(
                NodeId to, Service<Q, R> service, Q request, long timeoutNanos) {
            threads.checkpoint();
            Port target = ports.get(to);
            Handler<Q, R> handler = target == null ? null : target.handlerOf(service);
            if (target == null || handler == null || !reaches(target)) {
                return new CallResult.NotSent<>("cannot reach " + service.name() + " of " + to);
            }
            if (target == this) {
                return answer(service, () -> handler.handle(node, request));
            }
            Promise<CallResult<R>> result = new Promise<>();
            Cancellation handling = new Cancellation();
            Trace trace = new Trace(Trace.current().levelOfCalls());
            Supplier<R> handle = () -> trace.call(() -> handler.handle(node, request));
            Runnable broken =
                    () -> result.complete(new CallResult.NoAnswer<>("the connection broke"));
            unanswered.add(broken);
            target.unanswered.add(broken);
            Priority.current()
                    .start(
                            target.threads,
                            service.name(),
                            () -> {
                                CallResult<R> reply =
                                        answer(service, () -> handling.call(target.env(), handle));
                                target.threads.checkpoint();
                                if (target.reaches(this)) {
                                    result.complete(reply);
                                }
                            });
            try {
                CallResult<R> reply =
                        Network.await(
                                env(),
                                result,
                                timeoutNanos,
                                () -> handling.cancel("the caller gave up"));
                if (reply instanceof CallResult.Answered<R>) {
                    Trace.current().addReply(env(), trace.roundTrips(), trace.report());
                }
                return reply != null
                        ? reply
                        : new CallResult.NoAnswer<>(to + " does not answer in time");
            } finally {
                unanswered.remove(broken);
                target.unanswered.remove(broken);
            }
        }

        @Override
        public <M> void send(NodeId to, Topic<M> topic, M message) {
            Port target = ports.get(to);
            Receiver<M> receiver = target == null ? null : target.receiverOf(topic);
            // A receiver runs on the sender's thread, which a pause of the target must not hold.
            if (target != null
                    && receiver != null
                    && reaches(target)
                    && !threads.isPaused()
                    && !target.threads.isPaused()) {
                receiver.receive(node, message);
            }
        }

        private <R> CallResult<R> answer(Service<?, R> service, Supplier<R> handler) {
            try {
                return new CallResult.Answered<>(handler.get());
            } catch (InvariantBroken broken) {
                throw broken.fatal();
            } catch (RuntimeException failure) {
                if (ports.get(node) == this && !Cancellation.isCauseOf(failure)) {
                    log.error("handler failed service={}", service.name(), failure);
                }
                return new CallResult.NoAnswer<>(String.valueOf(failure));
            }
        }

        private boolean reaches(Port target) {
            return ports.get(node) == this
                    && ports.get(target.node) == target
                    && connects(node, target.node);
        }

        private Env env() {
            return Check.present(env, "a port is attached before it is used");
        }

        /// A service's name fixes its types.
        @SuppressWarnings("unchecked")
        private <Q, R> @Nullable Handler<Q, R> handlerOf(Service<Q, R> service) {
            return (Handler<Q, R>) handlers.get(service.name());
        }

        @SuppressWarnings("unchecked")
        private <M> @Nullable Receiver<M> receiverOf(Topic<M> topic) {
            return (Receiver<M>) receivers.get(topic.name());
        }
    }
}
