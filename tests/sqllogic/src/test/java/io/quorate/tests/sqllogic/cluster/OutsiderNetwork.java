package io.quorate.tests.sqllogic.cluster;

import io.quorate.common.env.Network;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.Network.Service;
import io.quorate.common.env.Network.Topic;
import io.quorate.common.env.NodeId;
import java.util.Set;

/// Lets the test call a cluster's services, whose names end in `@` and the cluster's number.
///
/// @param served the full names of the services
record OutsiderNetwork(Network network, Set<String> served) implements Network {
    @Override
    public <Q, R> CallResult<R> call(
            NodeId to, Service<Q, R> service, Q request, long timeoutNanos) {
        String name =
                served.stream()
                        .filter(each -> each.startsWith(service.name() + "@"))
                        .findFirst()
                        .orElseThrow();
        return network.call(
                to,
                new Service<>(name, service.requests(), service.replies()),
                request,
                timeoutNanos);
    }

    @Override
    public <Q, R> void serve(Service<Q, R> service, Handler<Q, R> handler) {
        throw new UnsupportedOperationException("only calls");
    }

    @Override
    public <M> void listen(Topic<M> topic, Receiver<M> receiver) {
        throw new UnsupportedOperationException("only calls");
    }

    @Override
    public <M> void send(NodeId to, Topic<M> topic, M message) {
        throw new UnsupportedOperationException("only calls");
    }
}
