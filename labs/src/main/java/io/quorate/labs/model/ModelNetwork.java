package io.quorate.labs.model;

import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Tasks;
import io.quorate.labs.timeline.NodeState;
import io.quorate.labs.timeline.Step.Action;
import io.quorate.labs.timeline.Step.Kind;
import io.quorate.labs.timeline.Timeline;
import io.quorate.sim.LinkQuality;
import io.quorate.sim.SimMachine;
import io.quorate.sim.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// Runs the nodes of a model on simulated machines, and records their messages and states. A world
/// has one open network at a time.
final class ModelNetwork<M extends ModelMessage> implements AutoCloseable {
    /// A message takes 5 to 10 ms, so the seed decides which of two arrives first.
    private static final LinkQuality LINK = new LinkQuality(5_000_000, 10_000_000, 0, 0, 0, 0);

    private final SimWorld world;
    private final Timeline timeline;
    private final Map<String, SimMachine> machines = new LinkedHashMap<>();

    /// All messages so far. A packet carries a position in this list, so models need no codecs.
    private final List<Sent<M>> sent = new ArrayList<>();

    private final Network.Topic<Integer> topic;
    private final List<Delay<M>> delays = new ArrayList<>();

    private record Sent<T>(T message, Action action) {}

    private record Delay<T>(Predicate<T> which, long arrivalNanos) {}

    ModelNetwork(SimWorld world, Timeline timeline) {
        this.world = world;
        this.timeline = timeline;
        // The name keeps out the late packets of an earlier network.
        this.topic =
                new Network.Topic<>(
                        "model-" + world.nowNanos(),
                        Codecs.<Integer>of(
                                (position, out) -> out.putVarInt(position), ByteReader::getVarInt));
        world.network().quality(LINK);
    }

    /// Gives each node a machine, and shows these nodes from now on.
    void start(List<? extends ModelNode<M>> nodes) {
        for (ModelNode<M> node : nodes) {
            SimMachine machine = world.machine(new NodeId(machines.size() + 1));
            machines.put(node.name(), machine);
            machine.start(env -> {
                env.network().listen(topic, (_, position) -> deliver(node, sent.get(position)));
                node.start();
            });
        }
        timeline.readStateFrom(() -> nodes.stream().map(this::stateOf).toList());
    }

    Timeline timeline() {
        return timeline;
    }

    void send(String from, String to, M message) {
        Kind kind = message.isReply() ? Kind.REPLY : Kind.REQUEST;
        Action action = new Action(kind, from, to, message.text(), false);
        timeline.sent(action);
        sent.add(new Sent<>(message, action));
        world.network().quality(id(from), id(to), linkFor(from, message));
        machine(from).env().network().send(id(to), topic, sent.size() - 1);
    }

    /// Runs an action on a node after a delay, unless the node crashes first.
    void after(String node, Duration delay, Runnable action) {
        Tasks tasks = machine(node).env().tasks();
        tasks.start(
                "timer",
                () -> {
                    tasks.sleepNanos(delay.toNanos());
                    action.run();
                });
    }

    /// Holds up the next matching message, so that it arrives this long from now.
    void delayNext(Predicate<M> which, Duration untilArrival) {
        delays.add(new Delay<>(which, world.nowNanos() + untilArrival.toNanos()));
    }

    /// Loses all messages between the two sides, also those under way, until [#heal].
    void partition(List<String> side, List<String> otherSide) {
        world.network()
                .partition(
                        side.stream().map(this::id).toList(),
                        otherSide.stream().map(this::id).toList());
    }

    void heal() {
        world.network().heal();
    }

    void kill(String node) {
        machine(node).kill();
        timeline.fault(node, "is killed");
    }

    void restart(String node) {
        machine(node).restart();
        timeline.event(node, "has restarted");
    }

    @Override
    public void close() {
        machines.values().stream().filter(SimMachine::up).forEach(SimMachine::kill);
        heal();
    }

    private LinkQuality linkFor(String from, M message) {
        for (int i = 0; i < delays.size(); i++) {
            if (delays.get(i).which().test(message)) {
                long nanos = delays.remove(i).arrivalNanos() - world.nowNanos();
                timeline.fault(from, "sends " + message.text() + ", which the network holds up");
                return LinkQuality.delayed(Duration.ofNanos(nanos));
            }
        }
        return LINK;
    }

    private void deliver(ModelNode<M> receiver, Sent<M> packet) {
        timeline.arrived(packet.action());
        receiver.receive(packet.action().from(), packet.message());
    }

    private NodeState stateOf(ModelNode<M> node) {
        return new NodeState(
                node.name(), machine(node.name()).up() ? "up" : "down", List.of(), node.facts());
    }

    private NodeId id(String node) {
        return machine(node).node();
    }

    private SimMachine machine(String node) {
        return Check.present(machines.get(node), "a node that is used was started");
    }
}
