package io.quorate.raftstore.founding;

import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Slack;
import io.quorate.common.env.Trace;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/// Services and topics under names that hold the number of the founding. A node of another one serves
/// none of them and listens to none. Number 0 leaves the names as they are.
///
/// All traffic of a running node passes here, whatever the transport, so it is also counted here, and calls get their
/// [Slack].
final class ClusterNetwork implements Network {
    private static final Service<Boolean, Boolean> PING =
            new Service<>(
                    "ping",
                    Codecs.versioned(1, Codecs.NOTHING),
                    Codecs.versioned(1, Codecs.NOTHING));

    /// Passes an open [CircuitBreaker]: it renews nothing, and shows which direction of a link works.
    private static final String HEARTBEAT = "store-heartbeat";

    private final Env env;
    private final Network outer;
    private final NodeId self;
    private final String suffix;
    private final CircuitBreaker breaker;
    private final LongAdder calls;
    private final LongAdder messages;
    private final Map<String, LongAdder> sentByService;
    private final Map<String, LongAdder> servedByService;
    private final ConcurrentHashMap<String, Service<?, ?>> services = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<String, Topic<?>> topics = new ConcurrentHashMap<>();

    ClusterNetwork(Env env, long founding) {
        this.env = env;
        outer = env.network();
        self = env.node();
        suffix = ClusterEnv.suffixOf(founding);
        calls = env.metrics().counter("quorate_network_calls_total");
        messages = env.metrics().counter("quorate_network_messages_total");
        sentByService = env.metrics().countersBy("quorate_network_sent_calls_total", "service");
        servedByService = env.metrics().countersBy("quorate_network_served_calls_total", "service");
        breaker = new CircuitBreaker(env.clock());
        serve(PING, (_, _) -> true);
    }

    @Override
    public <Q, R> void serve(Service<Q, R> service, Handler<Q, R> handler) {
        LongAdder served = counterOf(servedByService, service);
        outer.serve(
                own(service),
                (from, request) -> {
                    if (!from.equals(self)) {
                        served.increment();
                    }
                    Trace trace = Trace.current();
                    trace.openSpan(env);
                    try {
                        return handler.handle(from, request);
                    } finally {
                        trace.closeSpan(env, "serve", service.name());
                    }
                });
    }

    @Override
    public <M> void listen(Topic<M> topic, Receiver<M> receiver) {
        outer.listen(own(topic), receiver);
    }

    @Override
    public <Q, R> CallResult<R> call(
            NodeId to, Service<Q, R> service, Q request, long timeoutNanos) {
        long leftNanos = timeoutNanos;
        if (needsPing(to, service)) {
            long startNanos = env.clock().nanos();
            if (!(breaker.observe(to, transmit(to, PING, true, timeoutNanos))
                    instanceof CallResult.Answered<Boolean>)) {
                return new CallResult.NotSent<>(to + " has stopped answering");
            }
            leftNanos -= Math.min(env.clock().nanos() - startNanos, timeoutNanos / 2);
        }
        return breaker.observe(to, transmit(to, service, request, leftNanos));
    }

    private boolean needsPing(NodeId to, Service<?, ?> service) {
        return breaker.isOpen(to) && !service.name().equals(HEARTBEAT);
    }

    private <Q, R> CallResult<R> transmit(
            NodeId to, Service<Q, R> service, Q request, long timeoutNanos) {
        Trace trace = Trace.current();
        if (!to.equals(self)) {
            calls.increment();
            counterOf(sentByService, service).increment();
            trace.addRoundTrips(outer.isDirect() ? 0 : 1);
        }
        trace.openSpan(env);
        try {
            return outer.call(to, own(service), request, Slack.stretchFor(env, to, timeoutNanos));
        } finally {
            trace.closeSpan(env, "call", service.name());
        }
    }

    @Override
    public boolean isDirect() {
        return outer.isDirect();
    }

    @Override
    public <M> void send(NodeId to, Topic<M> topic, M message) {
        if (!to.equals(self)) {
            messages.increment();
        }
        outer.send(to, own(topic), message);
    }

    private static LongAdder counterOf(Map<String, LongAdder> counters, Service<?, ?> service) {
        return counters.computeIfAbsent(service.name(), _ -> new LongAdder());
    }

    /// A service's name fixes its types.
    @SuppressWarnings("unchecked")
    private <Q, R> Service<Q, R> own(Service<Q, R> service) {
        Service<?, ?> own = services.get(service.name());
        if (own == null) {
            own = new Service<>(service.name() + suffix, service.requests(), service.replies());
            services.put(service.name(), own);
        }
        return (Service<Q, R>) own;
    }

    /// So does a topic's.
    @SuppressWarnings("unchecked")
    private <M> Topic<M> own(Topic<M> topic) {
        Topic<?> own = topics.get(topic.name());
        if (own == null) {
            own = new Topic<>(topic.name() + suffix, topic.messages());
            topics.put(topic.name(), own);
        }
        return (Topic<M>) own;
    }
}
