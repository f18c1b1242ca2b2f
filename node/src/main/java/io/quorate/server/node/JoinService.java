package io.quorate.server.node;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.codec.VersionedFields;
import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.tso.NodeRegistry;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Function;

/// What a starting process asks a running node, before it opens its own data. The bytes are
/// described in `docs/internals/rpc.md`.
public final class JoinService {
    private static final int VERSION = 1;

    /// Asks for the map as the node knows it.
    public static final Network.Service<Boolean, ClusterMap> DESCRIBE =
            new Network.Service<>(
                    "cluster-describe",
                    codec((_, _) -> {}, _ -> true),
                    codec(ClusterMap::write, ClusterMap::read));

    /// Asks for a node id.
    public static final Network.Service<Request, Reply> JOIN =
            new Network.Service<>(
                    "cluster-join",
                    codec(JoinService::writeRequest, JoinService::readRequest),
                    codec(JoinService::writeReply, JoinService::readReply));

    public record Request(String address, String zone, VersionRange versions) {}

    public sealed interface Reply {}

    public record Admitted(NodeId node, ClusterMap map) implements Reply {}

    /// @param isFinal false if the cluster only could not decide now
    public record Refused(String message, String hint, boolean isFinal) implements Reply {}

    private JoinService() {}

    static Reply admit(NodeRegistry registry, Request request) {
        try {
            NodeId node = registry.admit(request.address(), request.zone(), request.versions());
            return new Admitted(node, registry.map());
        } catch (QuorateException e) {
            return new Refused(
                    e.message(),
                    Objects.requireNonNullElse(e.hint(), ""),
                    e.code() != ErrorCode.CANNOT_CONNECT_NOW);
        }
    }

    private static void writeRequest(Request request, ByteWriter out) {
        out.putString(request.address());
        out.putString(request.zone());
        request.versions().write(out);
    }

    private static Request readRequest(ByteReader in) {
        return new Request(in.getString(), in.getString(), VersionRange.read(in));
    }

    private static void writeReply(Reply reply, ByteWriter out) {
        out.putBoolean(reply instanceof Admitted);
        switch (reply) {
            case Admitted(NodeId node, ClusterMap map) -> {
                out.putVarInt(node.value());
                map.write(out);
            }
            case Refused(String message, String hint, boolean isFinal) -> {
                out.putString(message);
                out.putString(hint);
                out.putBoolean(isFinal);
            }
        }
    }

    private static Reply readReply(ByteReader in) {
        return in.getBoolean()
                ? new Admitted(new NodeId(in.getVarInt()), ClusterMap.read(in))
                : new Refused(in.getString(), in.getString(), in.getBoolean());
    }

    private static <T> Codec<T> codec(
            BiConsumer<T, ByteWriter> writer, Function<ByteReader, T> reader) {
        return new VersionedFields<>("a join message", VERSION, writer, reader);
    }
}
