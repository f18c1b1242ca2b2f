package io.quorate.labs;

import io.quorate.common.env.Clock;
import io.quorate.common.env.Disk;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.RandomSource;
import io.quorate.common.env.Shortcut;
import io.quorate.common.env.Tasks;
import io.quorate.common.env.usage.ResourceUse;
import io.quorate.common.metrics.Metrics;
import io.quorate.region.internal.RegionCall;
import java.util.function.Supplier;

/// A simulated machine whose outgoing calls a lab can watch and disturb.
record TappedEnv(Env machine, Supplier<Tap> tap) implements Env, Network {
    /// Runs on the caller's thread.
    interface Tap {
        Tap NONE = (_, _, _, _) -> true;

        /// Sees a reply as it arrives. If this returns false the reply is lost, and the call times out.
        boolean passes(NodeId from, NodeId to, Object request, Object reply);

        /// If this returns false the request is lost, and the call times out.
        default boolean sends(NodeId from, NodeId to, Object request) {
            return true;
        }
    }

    @Override
    public <Q, R> CallResult<R> call(
            NodeId to, Service<Q, R> service, Q request, long timeoutNanos) {
        Object shown = request instanceof RegionCall call ? call.request() : request;
        if (tap.get().sends(node(), to, shown)) {
            CallResult<R> result = machine.network().call(to, service, request, timeoutNanos);
            if (!(result instanceof CallResult.Answered<R>(R reply))
                    || tap.get().passes(node(), to, shown, reply)) {
                return result;
            }
        }
        tasks().sleepNanos(timeoutNanos);
        return new CallResult.NoAnswer<>("no answer in time");
    }

    @Override
    public <Q, R> void serve(Service<Q, R> service, Handler<Q, R> handler) {
        machine.network().serve(service, handler);
    }

    @Override
    public <M> void listen(Topic<M> topic, Receiver<M> receiver) {
        machine.network().listen(topic, receiver);
    }

    @Override
    public <M> void send(NodeId to, Topic<M> topic, M message) {
        machine.network().send(to, topic, message);
    }

    @Override
    public Network network() {
        return this;
    }

    @Override
    public ResourceUse resourceUse() {
        return machine.resourceUse();
    }

    @Override
    public NodeId node() {
        return machine.node();
    }

    @Override
    public Clock clock() {
        return machine.clock();
    }

    @Override
    public RandomSource random() {
        return machine.random();
    }

    @Override
    public Disk disk() {
        return machine.disk();
    }

    @Override
    public Tasks tasks() {
        return machine.tasks();
    }

    @Override
    public boolean allows(Shortcut shortcut) {
        return machine.allows(shortcut);
    }

    @Override
    public int clusterVersion() {
        return machine.clusterVersion();
    }

    @Override
    public Metrics metrics() {
        return machine.metrics();
    }

    @Override
    public void halt(String reason, Throwable cause) {
        machine.halt(reason, cause);
    }
}
