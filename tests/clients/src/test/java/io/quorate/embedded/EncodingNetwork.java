package io.quorate.embedded;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.env.Network;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.Network.Service;
import io.quorate.common.env.Network.Topic;
import io.quorate.common.env.NodeId;

/// Encodes and decodes all that a node exchanges with others, as the network between processes does.
record EncodingNetwork(NodeId self, Network network) implements Network {
    @Override
    public <Q, R> CallResult<R> call(
            NodeId to, Service<Q, R> service, Q request, long timeoutNanos) {
        if (to.equals(self)) {
            return network.call(to, service, request, timeoutNanos);
        }
        CallResult<R> result =
                network.call(to, service, copy(service.requests(), request), timeoutNanos);
        return result instanceof CallResult.Answered<R>(R reply)
                ? new CallResult.Answered<>(copy(service.replies(), reply))
                : result;
    }

    @Override
    public <M> void send(NodeId to, Topic<M> topic, M message) {
        network.send(to, topic, copy(topic.messages(), message));
    }

    @Override
    public <Q, R> void serve(Service<Q, R> service, Handler<Q, R> handler) {
        network.serve(service, handler);
    }

    @Override
    public <M> void listen(Topic<M> topic, Receiver<M> receiver) {
        network.listen(topic, receiver);
    }

    private static <T> T copy(Codec<T> codec, T value) {
        ByteWriter out = new ByteWriter(128);
        codec.write(value, out);
        return codec.read(new ByteReader(out.intoSlice()));
    }
}
