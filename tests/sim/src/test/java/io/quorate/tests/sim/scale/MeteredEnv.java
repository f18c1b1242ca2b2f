package io.quorate.tests.sim.scale;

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
import io.quorate.sql.session.forward.ForwardRequest;

/// A simulated machine whose calls take processor time at both ends. Raft messages do not.
record MeteredEnv(Env machine, NodeMeter meter) implements Env, Network {
    @Override
    public <Q, R> void serve(Service<Q, R> service, Handler<Q, R> handler) {
        machine.network().serve(service, isFree(service) ? handler : metered(handler));
    }

    @Override
    public <Q, R> CallResult<R> call(
            NodeId to, Service<Q, R> service, Q request, long timeoutNanos) {
        if (!to.equals(node()) && !isFree(service)) {
            meter.charge(Work.CALL_SENT, 1);
        }
        return machine.network().call(to, service, request, timeoutNanos);
    }

    /// The calls of placement and of snapshots. Rounds are much shorter here than in a real cluster, so their cost would be
    /// out of proportion.
    private static boolean isFree(Service<?, ?> service) {
        return service.name().startsWith("store-") || service.name().startsWith("raft-");
    }

    private <Q, R> Handler<Q, R> metered(Handler<Q, R> handler) {
        return (from, request) -> {
            if (!from.equals(node())) {
                meter.charge(Work.CALL_RECEIVED, 1);
            }
            if (request instanceof ForwardRequest forwarded) {
                meter.charge(Work.FORWARDED_STATEMENT, forwarded.calls().size());
            }
            meter.awaitProcessor();
            R reply = handler.handle(from, request);
            meter.chargeRegionRequests();
            return reply;
        };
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
    public Metrics metrics() {
        return machine.metrics();
    }

    @Override
    public int clusterVersion() {
        return machine.clusterVersion();
    }

    @Override
    public boolean allows(Shortcut shortcut) {
        return machine.allows(shortcut);
    }

    @Override
    public void halt(String reason, Throwable cause) {
        machine.halt(reason, cause);
    }
}
