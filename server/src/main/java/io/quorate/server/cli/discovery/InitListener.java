package io.quorate.server.cli.discovery;

import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Env;
import io.quorate.common.env.MachineEnv;
import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.server.net.TcpNetwork;
import io.quorate.server.node.ClusterPostgresVersion;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Listens for `quorate init` on the port of a node that has an empty directory and finds no cluster. The process has no node id yet,
/// so it takes no part in a bootstrap that others begin.
final class InitListener implements AutoCloseable {
    static final Network.Service<Request, Reply> INIT =
            new Network.Service<>(
                    "cluster-init",
                    Codecs.versioned(1, Request.class),
                    Codecs.versioned(1, Reply.class));

    /// Replaces [#INIT] for a cluster that is not to have the default version of PostgreSQL. A node of
    /// an earlier release does not answer it, and so no bootstrap begins.
    static final Network.Service<VersionedRequest, Reply> INIT_VERSIONED =
            new Network.Service<>(
                    "cluster-init-versioned",
                    Codecs.versioned(1, VersionedRequest.class),
                    Codecs.versioned(1, Reply.class));

    record VersionedRequest(Request request, int postgresVersion) {}

    /// The order to bootstrap a cluster as this node.
    record Order(NodeId id, int postgresVersion) {}

    /// @param nodes the addresses of the first nodes, from node 1 on
    /// @param position of the called node among them, from 1
    /// @param begins false only to ask whether the node would take part
    record Request(List<String> nodes, int position, boolean begins) {}

    /// @param refusal null if the node agrees
    record Reply(@Nullable String refusal) {}

    private final NodeIdentity.Flags flags;
    private final TcpNetwork network;
    private final Env env;
    private final Promise<Order> assigned = new Promise<>();

    InitListener(Path data, NodeIdentity.Flags flags, Guest guest, MachineEnv.Halt onHalt) {
        this.flags = flags;
        network =
                new TcpNetwork(
                        TcpNetwork.UNNUMBERED,
                        guest.networkId(),
                        flags.listen(),
                        Map.of(),
                        guest.tls(),
                        null);
        env = MachineEnv.of(TcpNetwork.UNNUMBERED, data, network, onHalt);
        network.attach(env);
        network.serve(INIT, (_, request) -> answer(request, ClusterPostgresVersion.DEFAULT));
        network.serve(INIT_VERSIONED, (_, call) -> answer(call.request(), call.postgresVersion()));
    }

    /// Waits for the order to bootstrap; null if none came in time.
    @Nullable Order await(long timeoutNanos) {
        return assigned.await(env, timeoutNanos);
    }

    @Override
    public void close() {
        network.close();
    }

    /// The ids follow from the nodes' own lists, so concurrent commands cannot assign different ones.
    private Reply answer(Request request, int postgresVersion) {
        List<String> own = flags.join().stream().map(Addresses::text).toList();
        if (!own.equals(request.nodes())) {
            return new Reply(
                    "it has --join "
                            + String.join(",", own)
                            + "; the first nodes and this command need the same list");
        }
        NodeId position = flags.positionInJoin();
        if (position == null || position.value() != request.position()) {
            return new Reply(
                    "it advertises "
                            + flags.address()
                            + "; give it --advertise with its entry in --join");
        }
        NodeId given = flags.id();
        if (given != null && !given.equals(position)) {
            return new Reply(
                    "it has --id %d, but is entry %d of --join"
                            .formatted(given.value(), position.value()));
        }
        if (flags.bootstrapRefusal() != null) {
            return new Reply(flags.bootstrapRefusal());
        }
        if (request.begins()) {
            assigned.complete(new Order(position, postgresVersion));
        }
        return new Reply(null);
    }
}
