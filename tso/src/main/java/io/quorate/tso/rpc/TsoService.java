package io.quorate.tso.rpc;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Network.Service;
import io.quorate.common.env.NodeId;
import io.quorate.tso.nodes.NodeOutcome;
import io.quorate.tso.rpc.TsoReply.NodesChanged;
import io.quorate.tso.rpc.TsoReply.NotLeader;

/// The oracle's service, described in `docs/internals/rpc.md`.
public final class TsoService {

    private static final Codec<TsoReply> REPLIES =
            Codecs.tagged(TsoReply.class)
                    .with(
                            7,
                            NotLeader.class,
                            Codecs.of(TsoService::writeHint, TsoService::readHint))
                    .with(
                            9,
                            NodesChanged.class,
                            reply -> reply.outcome() instanceof NodeOutcome.Done,
                            outcome(NodeOutcome.Done.class))
                    .with(10, NodesChanged.class, outcome(NodeOutcome.Refused.class));

    private static final Service<TsoRequest, TsoReply> SERVICE =
            new Service<>(
                    "tso", Codecs.versioned(1, TsoRequest.class), Codecs.versioned(1, REPLIES));

    private TsoService() {}

    public static Service<TsoRequest, TsoReply> service() {
        return SERVICE;
    }

    private static Codec<NodesChanged> outcome(Class<? extends NodeOutcome> type) {
        return Codecs.record(NodesChanged.class).with("outcome", Codecs.of(type));
    }

    /// An unknown leader is node 0.
    private static void writeHint(NotLeader reply, ByteWriter out) {
        NodeId leader = reply.leader();
        out.putVarInt(leader == null ? 0 : leader.value());
    }

    private static NotLeader readHint(ByteReader in) {
        return new NotLeader(in.skipIf(0) ? null : Codecs.of(NodeId.class).read(in));
    }
}
