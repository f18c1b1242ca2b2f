package io.quorate.server.node;

import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Tag;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.tso.NodeRegistry;
import java.util.Objects;

/// What a starting process asks a running node, before it opens its own data.
public final class JoinService {

    /// Asks for the map as the node knows it.
    public static final Network.Service<Boolean, ClusterMap> DESCRIBE =
            new Network.Service<>(
                    "cluster-describe",
                    Codecs.versioned(1, Codecs.NOTHING),
                    Codecs.versioned(1, ClusterMap.class));

    /// Asks for a node id.
    public static final Network.Service<Request, Reply> JOIN =
            new Network.Service<>(
                    "cluster-join",
                    Codecs.versioned(1, Request.class),
                    Codecs.versioned(1, Reply.class));

    public record Request(String address, String zone, VersionRange versions) {}

    public sealed interface Reply {}

    @Tag(1)
    public record Admitted(NodeId node, ClusterMap map) implements Reply {}

    /// @param isFinal false if the cluster only could not decide now
    @Tag(0)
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
}
