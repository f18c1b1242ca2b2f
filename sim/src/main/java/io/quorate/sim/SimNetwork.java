package io.quorate.sim;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Priority;
import io.quorate.sim.scheduler.Scheduler;
import io.quorate.sim.scheduler.Trace;
import io.quorate.sim.scheduler.Trace.Kind;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// What lies between the machines: how well each link works, and which are cut. Nodes reach it
/// through their [Network].
public final class SimNetwork {
    /// A call to a dead machine that sends no refusal fails after this long, as a real connection attempt does.
    private static final long CONNECT_TIMEOUT_NANOS = 60_000_000_000L;

    /// How often a machine that is down refuses a call at once, rather than staying silent.
    private static final double REFUSED_PROBABILITY = 0.5;

    /// How often a caller learns that a lost request never left, rather than nothing.
    private static final double LOSS_KNOWN_PROBABILITY = 0.3;

    private final Scheduler scheduler;
    private final Trace trace;
    private final SimRandom random;
    private final boolean codecs;
    private final Map<NodeId, SimPort> ports = new TreeMap<>();
    private final Set<Link> cuts = new TreeSet<>();
    private final Map<Link, LinkQuality> qualities = new TreeMap<>();
    private final Map<Link, LinkQueues> queues = new TreeMap<>();
    private LinkQuality quality = LinkQuality.GOOD;
    private long bytesPerSecond;
    private boolean resetsConnections;
    private boolean losesSilently;
    private MessageFilter filter = (_, _, message) -> message;

    /// Loses messages of topics, or parts of them.
    public interface MessageFilter {
        /// Returns what is left of a message, of the same class, or null if all of it is lost.
        @Nullable Object pass(NodeId from, NodeId to, Object message);
    }

    private record Link(NodeId from, NodeId to) implements Comparable<Link> {
        @Override
        public int compareTo(Link other) {
            int byFrom = from.compareTo(other.from);
            return byFrom != 0 ? byFrom : to.compareTo(other.to);
        }
    }

    /// With `codecs`, whatever crosses the network becomes bytes and is read back, as between two
    /// processes.
    SimNetwork(Scheduler scheduler, Trace trace, SimRandom random, boolean codecs) {
        this.scheduler = scheduler;
        this.trace = trace;
        this.random = random;
        this.codecs = codecs;
    }

    // What a test does to the network.

    /// Every link without a quality of its own is this good from now on.
    public void quality(LinkQuality newQuality) {
        quality = newQuality;
    }

    /// One direction of one link is this good from now on, until [#heal].
    public void quality(NodeId from, NodeId to, LinkQuality newQuality) {
        qualities.put(new Link(from, to), newQuality);
    }

    /// Delays both directions of a link, until [#heal].
    public void delay(NodeId one, NodeId other, Duration eachWay) {
        quality(one, other, LinkQuality.delayed(eachWay));
        quality(other, one, LinkQuality.delayed(eachWay));
    }

    /// From now on callers always learn that a process is gone, as when its host stays up. Otherwise some get no answer.
    public void resetConnectionsOfDeadProcesses() {
        resetsConnections = true;
    }

    /// From now on no caller learns that its request was lost. Otherwise some do, at once.
    public void loseRequestsSilently() {
        losesSilently = true;
    }

    /// Limits each direction of every link from now on; 0, the default, is no limit.
    public void bandwidth(long newBytesPerSecond) {
        bytesPerSecond = newBytesPerSecond;
    }

    /// Nothing arrives at `to` from `from` any more, not even what is under way.
    public void cut(NodeId from, NodeId to) {
        cuts.add(new Link(from, to));
    }

    /// Cuts both directions between each machine of one side and each of the other.
    public void partition(Collection<NodeId> side, Collection<NodeId> otherSide) {
        for (NodeId one : side) {
            for (NodeId other : otherSide) {
                cut(one, other);
                cut(other, one);
            }
        }
    }

    /// From now on each message of a topic is lost if it passes this test, which replaces the one before. [#heal] keeps it.
    public void loseMessages(Predicate<Object> test) {
        filterMessages((_, _, message) -> test.test(message) ? null : message);
    }

    /// The general form of [#loseMessages]. Each of the two replaces the other.
    public void filterMessages(MessageFilter newFilter) {
        filter = newFilter;
    }

    /// Undoes every cut and every quality of single links.
    public void heal() {
        cuts.clear();
        qualities.clear();
    }

    // What ports do with it.

    /// The ports of the machines that are up.
    Collection<SimPort> ports() {
        return ports.values();
    }

    void connect(SimPort port) {
        ports.put(port.node(), port);
    }

    /// The port's machine went down. Callers it has not answered learn of the broken connection or
    /// wait for nothing.
    void disconnect(SimPort port) {
        ports.remove(port.node());
        for (PendingCall<?> call : port.unanswered()) {
            if ((resetsConnections || random.chance(REFUSED_PROBABILITY))) {
                later(
                        port.node(),
                        call.caller().node(),
                        () -> call.noAnswer("the connection broke"));
            }
        }
    }

    /// Carries a request to its handler and the answer back.
    <Q, R> void request(NodeId to, Network.Service<Q, R> service, Q request, PendingCall<R> call) {
        NodeId from = call.caller().node();
        traced(Kind.SEND, service.name(), from, to);
        if (lost(from, to)) {
            if (!losesSilently && random.chance(LOSS_KNOWN_PROBABILITY)) {
                later(to, from, () -> call.notSent("cannot reach " + to));
            }
            return;
        }
        Q received = overTheWire(from, to, service.requests(), request);
        if (received == null) {
            call.notSent(Network.OVERSIZED);
            return;
        }
        long sendNanos = sendNanos(from, to, call.priority(), service.requests(), request);
        later(from, to, sendNanos, () -> deliverRequest(to, service, received, call));
    }

    /// Tells the handler of a call that nobody waits for it any more.
    void giveUp(NodeId to, PendingCall<?> call) {
        NodeId from = call.caller().node();
        if (!lost(from, to)) {
            later(
                    from,
                    to,
                    () -> {
                        if (arrives(from, to, "given-up")) {
                            call.handling().cancel("the caller gave up");
                        }
                    });
        }
    }

    <Q, R> void reply(NodeId from, Network.Service<Q, R> service, R reply, PendingCall<R> call) {
        NodeId to = call.caller().node();
        if (!lost(from, to)) {
            R received = overTheWire(from, to, service.replies(), reply);
            if (received == null) {
                later(from, to, () -> call.noAnswer(Network.OVERSIZED));
                return;
            }
            later(
                    from,
                    to,
                    sendNanos(from, to, call.priority(), service.replies(), reply),
                    () -> {
                        if (arrives(from, to, service.name())) {
                            call.answered(received);
                        }
                    });
        }
    }

    <M> void message(SimPort sender, NodeId to, Network.Topic<M> topic, M sent) {
        NodeId from = sender.node();
        traced(Kind.SEND, topic.name(), from, to);
        @SuppressWarnings("unchecked")
        M message = (M) filter.pass(from, to, sent);
        if (message == null || lost(from, to)) {
            return;
        }
        M received = overTheWire(from, to, topic.messages(), message);
        if (received == null) {
            return;
        }
        long sendNanos = sendNanos(from, to, Priority.current(), topic.messages(), message);
        later(from, to, sendNanos, () -> deliverMessage(sender, to, topic, received));
        if (!from.equals(to) && random.chance(qualityOf(from, to).duplicateProbability())) {
            later(from, to, sendNanos, () -> deliverMessage(sender, to, topic, received));
        }
    }

    private <Q, R> void deliverRequest(
            NodeId to, Network.Service<Q, R> service, Q request, PendingCall<R> call) {
        NodeId from = call.caller().node();
        if (!arrives(from, to, service.name())) {
            return;
        }
        SimPort port = ports.get(to);
        if (port == null) {
            if ((resetsConnections || random.chance(REFUSED_PROBABILITY))) {
                later(to, from, () -> call.notSent(to + " is down"));
            } else {
                scheduler.after(
                        CONNECT_TIMEOUT_NANOS, () -> call.notSent(to + " does not respond"));
            }
        } else if (!call.caller().connectTo(port)) {
            later(to, from, () -> call.noAnswer(to + " refuses the connection"));
        } else if (!port.handle(service, from, request, call)) {
            later(to, from, () -> call.notSent(to + " does not serve " + service.name()));
        }
    }

    private <M> void deliverMessage(SimPort sender, NodeId to, Network.Topic<M> topic, M message) {
        NodeId from = sender.node();
        SimPort port = ports.get(to);
        if (arrives(from, to, topic.name()) && port != null && sender.connectTo(port)) {
            port.receive(topic, from, message);
        }
    }

    /// Queues a value on its link, and returns the time until it has left.
    private <T> long sendNanos(NodeId from, NodeId to, Priority priority, Codec<T> codec, T value) {
        if (bytesPerSecond == 0 || from.equals(to)) {
            return 0;
        }
        ByteWriter out = new ByteWriter();
        codec.write(value, out);
        return queues.computeIfAbsent(new Link(from, to), _ -> new LinkQueues())
                .add(priority, out.length(), bytesPerSecond, scheduler.nowNanos());
    }

    private void later(NodeId from, NodeId to, Runnable arrival) {
        later(from, to, 0, arrival);
    }

    private void later(NodeId from, NodeId to, long sendNanos, Runnable arrival) {
        long latency = from.equals(to) ? 0 : qualityOf(from, to).drawLatencyNanos(random);
        scheduler.after(sendNanos + latency, arrival);
    }

    private boolean lost(NodeId from, NodeId to) {
        if (from.equals(to)) {
            return false;
        }
        boolean lost =
                cuts.contains(new Link(from, to))
                        || random.chance(qualityOf(from, to).lossProbability());
        if (lost) {
            traced(Kind.DROP, "lost", from, to);
        }
        return lost;
    }

    /// False if the link was cut while the message was under way.
    private boolean arrives(NodeId from, NodeId to, String name) {
        boolean arrives = !cuts.contains(new Link(from, to));
        traced(arrives ? Kind.DELIVER : Kind.DROP, name, from, to);
        return arrives;
    }

    private LinkQuality qualityOf(NodeId from, NodeId to) {
        return qualities.isEmpty() ? quality : qualities.getOrDefault(new Link(from, to), quality);
    }

    /// Returns the value as its receiver decodes it; null if it is too large for a message.
    private <T> @Nullable T overTheWire(NodeId from, NodeId to, Codec<T> codec, T value) {
        if (!codecs || from.equals(to)) {
            return value;
        }
        ByteWriter out = new ByteWriter();
        codec.write(value, out);
        if (out.length() > Network.PAYLOAD_BYTES_MAX) {
            return null;
        }
        ByteSlice bytes = out.toSlice();
        trace.add(Kind.BYTES, scheduler.nowNanos(), "", bytes.length(), bytes.hashCode());
        ByteReader in = new ByteReader(bytes);
        T read = codec.read(in);
        in.expectEnd();
        return read;
    }

    private void traced(Kind kind, String name, NodeId from, NodeId to) {
        trace.add(kind, scheduler.nowNanos(), name, from.value(), to.value());
    }
}
