package io.quorate.server.cli.discovery;

import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Env;
import io.quorate.common.env.MachineEnv;
import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.server.net.TcpNetwork;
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

    /// @param nodes the addresses of the first nodes, from node 1 on
    /// @param position of the called node among them, from 1
    /// @param begins false only to ask whether the node would take part
    record Request(List<String> nodes, int position, boolean begins) {}

    /// @param refusal null if the node agrees
    record Reply(@Nullable String refusal) {}

    private final NodeIdentity.Flags flags;
    private final TcpNetwork network;
    private final Env env;
    private final Promise<NodeId> assigned = new Promise<>();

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
        network.serve(INIT, (_, request) -> answer(request));
    }

    /// Waits for the order to bootstrap, and returns this node's id; null if none came in time.
    @Nullable NodeId await(long timeoutNanos) {
        return assigned.await(env, timeoutNanos);
    }

    @Override
    public void close() {
        network.close();
    }

    /// The ids follow from the nodes' own lists, so concurrent commands cannot assign different ones.
    private Reply answer(Request request) {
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
            assigned.complete(position);
        }
        return new Reply(null);
    }
}
