package io.quorate.tests.sqllogic.cluster;

import io.quorate.common.env.Network;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.Network.Service;
import io.quorate.common.env.Network.Topic;
import io.quorate.common.env.NodeId;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionCall;
import io.quorate.region.api.RegionRequest;
import java.util.Set;

/// Shrinks the pages that a node asks regions for, and shows the keys of its requests to a [Reshaper].
///
/// @param served collects the names of services for an [OutsiderNetwork]
/// @param isDirect turns forwarding off
record DisturbingNetwork(Network network, Reshaper reshaper, Set<String> served, boolean isDirect)
        implements Network {
    @Override
    @SuppressWarnings("unchecked")
    public <Q, R> CallResult<R> call(
            NodeId to, Service<Q, R> service, Q request, long timeoutNanos) {
        Q sent =
                request instanceof RegionCall call
                        ? (Q)
                                call.with(
                                        disturb(call.request()),
                                        call.readsNewest(),
                                        call.drawsTimestamp())
                        : request;
        return network.call(to, service, sent, timeoutNanos);
    }

    private RegionRequest disturb(RegionRequest request) {
        return switch (request) {
            case RegionRequest.Get get ->
                    new RegionRequest.Get(
                            get.header(),
                            get.keys(),
                            reshaper.pageSize(get.bytesMax()),
                            get.read(),
                            get.resolved(),
                            get.committed());
            case RegionRequest.Scan scan -> {
                reshaper.beforeRead(scan.range());
                yield new RegionRequest.Scan(
                        scan.header(),
                        scan.range(),
                        scan.reverse(),
                        reshaper.pageSize(scan.limit()),
                        scan.bytesMax(),
                        scan.read(),
                        scan.resolved(),
                        scan.committed());
            }
            case RegionRequest.ScanEach scan -> {
                reshaper.beforeRead(scan.ranges().getFirst());
                yield new RegionRequest.ScanEach(
                        scan.header(),
                        scan.ranges(),
                        scan.limit(),
                        reshaper.pageSize(scan.bytesMax()),
                        scan.read(),
                        scan.resolved());
            }
            case RegionRequest.RunProgram run -> {
                reshaper.beforeRead(run.range());
                yield new RegionRequest.RunProgram(
                        run.header(),
                        run.range(),
                        reshaper.pageSize(run.keysMax()),
                        run.read(),
                        run.resolved(),
                        run.program(),
                        run.committed());
            }
            case RegionRequest.Prewrite prewrite -> {
                reshaper.beforeWrite(prewrite.mutations().stream().map(Mutation::key).toList());
                yield prewrite;
            }
            default -> request;
        };
    }

    @Override
    public <Q, R> void serve(Service<Q, R> service, Handler<Q, R> handler) {
        served.add(service.name());
        network.serve(service, handler);
    }

    @Override
    public <M> void listen(Topic<M> topic, Receiver<M> receiver) {
        network.listen(topic, receiver);
    }

    @Override
    public <M> void send(NodeId to, Topic<M> topic, M message) {
        network.send(to, topic, message);
    }
}
