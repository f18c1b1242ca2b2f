package io.quorate.labs.model;

import java.time.Duration;
import java.util.List;

/// A node of a model. Its fields stand for its disk: a crash keeps them, and ends its timers.
abstract class ModelNode<M extends ModelMessage> {
    private final String name;
    private final ModelNetwork<M> network;

    ModelNode(String name, ModelNetwork<M> network) {
        this.name = name;
        this.network = network;
    }

    /// Runs when the node's machine starts or restarts.
    void start() {}

    abstract void receive(String from, M message);

    /// Describes the node's state for the page.
    abstract List<String> facts();

    final String name() {
        return name;
    }

    final void send(String to, M message) {
        network.send(name, to, message);
    }

    final void after(Duration delay, Runnable action) {
        network.after(name, delay, action);
    }

    final void event(String what) {
        network.timeline().event(name, what);
    }

    /// Records what the node does only because the lab's rule is off.
    final void breaksRule(String what) {
        network.timeline().fault(name, what + " (rule off)");
    }
}
